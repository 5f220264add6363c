import { buildCometbft, withCometbft } from '@shardnet/bench/peers'
import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { until } from '@shardnet/node/until'
import { User, WAIT_MS } from './user.ts'

type Plan = Parameters<typeof withCometbft>[0]

async function planOf({ signal }: TestContext, validators: number, settings = {}): Promise<Plan> {
  // The limit of a batch is CometBFT's own default.
  const all = { 'rpc.max_request_batch_size': 10, ...settings }
  return { program: await buildCometbft(signal), validators, settings: all, signal }
}

/** Of all blocks, by the node's other RPC and with no code of the load generator. */
async function transactionsAt(address = ''): Promise<readonly string[]> {
  const all: string[] = []
  for (let height = 1; ; height++) {
    const response = await fetch(`http://${address}/block?height=${height}`)
    const { result } = (await response.json()) as {
      result?: { block: { data: { txs: string[] } } }
    }
    if (result === undefined) return all
    all.push(...result.block.data.txs)
  }
}

test('with one of four validators killed, each transaction counts once', async (context) => {
  // Without gossip, what the killed one held is gone with it.
  const plan = await planOf(context, 4, { 'mempool.broadcast': false })
  await withCometbft(plan, async ({ rpcAddresses, kill }) => {
    const load = new User(context).load(
      `--chain cometbft --target ${rpcAddresses.join(' ')} --rate 20 --duration 20s`,
    )
    const onChain = async () => new Set(await transactionsAt(rpcAddresses[1])).size
    await until('the load', async () => (await onChain()) > 40, { withinMs: WAIT_MS })
    kill(0)
    const { code, counts, output } = await load.report()
    assert.equal(code, 0)
    assert.deepEqual([counts.committed, await onChain()], [counts.sent, counts.sent])
    assert.match(output, /Meanwhile.*stopped answering.*the same blocks at \d+ heights/s)
  })
})

test('a file commits, and what the application refuses makes no rate', async (context) => {
  await withCometbft(await planOf(context, 1), async ({ rpcAddresses: [address] }) => {
    const user = new User(context)
    const send = (textOf: (index: number) => string) => {
      const lines = Array.from({ length: 200 }, (_, i) => JSON.stringify({ raw: btoa(textOf(i)) }))
      user.write('signed', lines.join('\n'))
      const file = '--profile signed --file signed --rate 20 --duration 6s'
      return user.load(`--chain cometbft --target ${address} ${file}`).report()
    }
    const refused = await send((index) => `no pair ${index}`)
    assert.deepEqual([refused.code, refused.committedPerSecond], [1, 0])
    assert.deepEqual(refused.counts.refusedByCode, { 'code 2': refused.counts.sent })
    const run = await send((index) => `key=${index}`)
    assert.deepEqual([run.code, run.counts.committed], [0, (await transactionsAt(address)).length])
    user.write('key', '1'.repeat(64))
    const { code, output } = await user.load(`--chain evm --target ${address} --key-file key`).ended
    assert.match(`${code} ${output}`, /^2 .*expected the JSON-RPC of a node of kind evm/)
  })
})

test('a full mempool is named, and the rate is that of the blocks', async (context) => {
  const plan = await planOf(context, 1, { 'mempool.size': 30 })
  await withCometbft(plan, async ({ rpcAddresses: [address] }) => {
    const flags = `--chain cometbft --target ${address} --rate 90 --duration 10s`
    const run = await new User(context).load(flags).report()
    assert.equal(run.counts.committed, (await transactionsAt(address)).length)
    assert.ok(run.committedPerSecond < 40)
    assert.equal(run.bottleneck.kind, 'pool')
  })
})

test('a node that discards results is refused', async (context) => {
  const plan = await planOf(context, 1, { 'storage.discard_abci_responses': true })
  await withCometbft(plan, async ({ rpcAddresses: [address] }) => {
    const { code, output } = await new User(context).load(`--chain cometbft --target ${address}`)
      .ended
    assert.match(`${code} ${output}`, /^2 .*expected nodes that keep transaction results/)
  })
})
