import { toolFolder } from '@shardnet/bench/peers'
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout as delay } from 'node:timers/promises'
import { until } from '@shardnet/node/until'
import { evm, startNode } from './evm.ts'
import { ROOT, WAIT_MS } from './user.ts'

const ROOM_FOR_100 = '--block-time 1 --gas-limit 2100000'
const CONTRACT = `0x${'c0'.repeat(20)}`

function assertNear(value: number | null | undefined, wanted: number, share: number): void {
  assert.ok(Math.abs((value ?? 0) / wanted - 1) <= share, `${value} is not near ${wanted}`)
}

test('a steady load waits half a block, and is not judged against itself', async (context) => {
  const chain = await evm(context, 'anvil', '--block-time 1')
  const run = await chain.load('--rate 100 --duration 30s').report()
  assert.equal(run.code, 0)
  assert.equal(run.counts.committed, run.counts.sent)
  await chain.recount(run)
  assert.equal((await chain.user.type('report diff run1 run1').ended).code, 3)
  assert.equal(run.steadyState.kind, 'steady')
  assertNear(run.latency.summary?.p50Ms, 600, 1 / 6)
})

test('a search finds the rate at a level fee, beside that of full blocks', async (context) => {
  const chain = await evm(context, 'anvil', ROOM_FOR_100)
  const run = await chain.load('--search').report()
  await chain.recount(run)
  await chain.mustBePaidBack()
  assertNear(run.search?.knee?.value, 50, 0.1)
  assertNear(run.chain?.gas?.fullBlocksPerSecond, 100, 0.1)
  assert.equal(run.bottleneck.kind, 'baseFee')
  assertNear(run.search?.overload?.goodputDuringPerSecond, 100, 0.15)
  assert.equal(run.search?.overload?.lost, 0)
})

test('a rising base fee is no steady state', async (context) => {
  const chain = await evm(context, 'anvil', ROOM_FOR_100)
  const run = await chain.load('--rate 90 --duration 24s --slo p99=10s').report()
  assert.equal(run.code, 3)
  assert.equal(run.steadyState.causes[0], 'baseFeeRises')
  assert.match(run.output, /did not reach a steady state.*the base fee/)
  await chain.recount(run)
})

test('what anvil drops at the fee cap commits when the fee has fallen', async (context) => {
  const chain = await evm(context, 'anvil', ROOM_FOR_100)
  const load = chain.load('--rate 150 --duration 12s --fee-cap 10gwei')
  await chain.loaded(200)
  await chain.node.call('anvil_setNextBlockBaseFeePerGas', `0x${(15e9).toString(16)}`)
  const run = await load.report()
  assert.match(run.output, /Warning: 150\/s is more than blocks hold: 2,100,000 gas/)
  assert.equal(run.chain?.gas?.baseFee?.trend, 'atCap')
  assert.equal(run.counts.committed, run.counts.sent)
  await chain.recount(run)
  await chain.mustBePaidBack()
})

test('a node that is stopped for five seconds shows in the latency', async (context) => {
  const chain = await evm(context, 'anvil', '--block-time 1')
  const load = chain.load('--rate 50 --duration 30s')
  await chain.loaded(850)
  chain.node.child.kill('SIGSTOP')
  await delay(5_000) // The length of the fault.
  chain.node.child.kill('SIGCONT')
  const run = await load.report()
  assert.equal(run.counts.committed, run.counts.scheduled)
  assert.ok((run.latency.summary?.p99Ms ?? 0) >= 4_700)
  assert.match(run.output, /No block was seen for/)
  await chain.recount(run)
})

test('a node that hangs for most of a run is not said to have stalled', async (context) => {
  const chain = await evm(context, 'anvil', '--block-time 0.5')
  const load = chain.load('--rate 20 --duration 20s')
  await chain.loaded(20)
  chain.node.child.kill('SIGSTOP')
  await delay(17_000) // The length of the fault.
  chain.node.child.kill('SIGCONT')
  const run = await load.report()
  assert.deepEqual([run.verdict.kind, run.counts.committed], ['undecided', run.counts.sent])
  assert.match(run.verdict.reasons.join('\n'), /not (always )?observed/)
  await chain.recount(run)
})

test('dropped transactions are sent again, with the nonces behind them', async (context) => {
  const chain = await evm(context, 'anvil', '--block-time 1')
  const load = chain.load('--rate 50 --duration 20s --accounts 20')
  let dropped = 0
  await until(
    'ten drops',
    async () => {
      type Pool = { pending: Record<string, Record<string, Parameters<typeof chain.isOfLoad>[0]>> }
      const { pending } = await chain.node.call<Pool>('txpool_content')
      const one = Object.values(pending)
        .flatMap((each) => Object.values(each))
        .find(chain.isOfLoad)
      if (one !== undefined && (await chain.node.call('anvil_dropTransaction', one.hash))) dropped++
      return dropped === 10
    },
    { withinMs: WAIT_MS, everyMs: 50 },
  )
  const run = await load.report()
  assert.equal(run.counts.committed, run.counts.sent)
  // One that is dropped while its block is made is mined all the same.
  assert.ok((run.chain?.dropped ?? 0) >= 5 && run.admission.resent >= 10)
  await chain.recount(run)
})

test('a reorganisation takes transactions back, and the counts are those of the last chain', async (context) => {
  const chain = await evm(context, 'anvil', '--block-time 1')
  const load = chain.load('--rate 30 --duration 15s')
  await chain.loaded(130)
  await chain.node.call('anvil_reorg', 2, [])
  const run = await load.report()
  assert.equal(run.code, 0)
  assert.match(run.output, /A reorganisation .* reverted [1-9]/)
  assert.equal(run.counts.committed, run.counts.sent)
  await chain.recount(run)
})

test('a block that changes after its confirmations fails the run', async (context) => {
  const chain = await evm(context, 'anvil', '--block-time 1')
  const load = chain.load('--rate 20 --duration 60s --confirmations 1')
  await chain.loaded(150)
  await chain.node.call('anvil_reorg', 4, [])
  const run = await load.report()
  assert.equal(run.code, 1)
  assert.match(run.output, /final block \d+ changed/)
  await chain.mustBePaidBack()
})

test('a node that is back at its genesis is noticed', async (context) => {
  const chain = await evm(context, 'anvil', '--block-time 0.5')
  await chain.node.call('anvil_mine', 300)
  const load = chain.load('--rate 20 --duration 10s')
  await until('the load', async () => (await chain.loadOnChain(300)).length > 40, {
    withinMs: WAIT_MS,
  })
  await chain.node.call('anvil_reset')
  const run = await load.report()
  assert.notEqual(run.code, 0)
  assert.match(run.output, /Agreement +unknown: at the end, the head had fallen/)
})

test('under a finality tag, latency includes its lag', async (context) => {
  const chain = await evm(context, 'anvil', '--block-time 0.5 --slots-in-an-epoch 2')
  const run = await chain.load('--rate 20 --duration 12s --finality finalized').report()
  assert.equal(run.code, 0)
  assert.ok((run.latency.summary?.p50Ms ?? 0) >= 2_000)
  await chain.recount(run)
})

test('a call that reverts is failed, and one that succeeds is committed', async (context) => {
  const chain = await evm(context, 'anvil', '--block-time 0.5')
  // Reverts without input, and stops with any.
  await chain.node.call('anvil_setCode', CONTRACT, '0x36600857600080fd5b00')
  const call = `--rate 20 --duration 5s --profile call --contract ${CONTRACT}`
  assert.match((await chain.load(call).ended).output, /--data: expected a call that succeeds/)
  const reverted = await chain.load(`${call} --gas 50000`).report()
  assert.equal(reverted.code, 1)
  assert.deepEqual(reverted.counts.failedByCode, { reverted: reverted.counts.sent })
  assert.match(reverted.output, /One that failed has\s+the\s+hash\s+0x[\da-f]{64}/)
  await chain.recount(reverted)
  const run = await chain.load(`${call} --data 0x01`).report()
  assert.equal(run.code, 0)
  await chain.recount(run)
  await chain.mustBePaidBack()
})

test('two nodes with one genesis that diverge fail agreement', async (context) => {
  const flags = '--block-time 0.5 --timestamp 1700000000'
  // The node that has the funds starts first, since a load reads from the one that is ahead.
  const chain = await evm(context, 'anvil', flags)
  const other = await startNode(context, 'anvil', flags)
  const run = await chain.load(`--target ${other.url} --rate 20 --duration 30s`).report()
  assert.equal(run.code, 1)
  const [, height, ...hashes] = /block (\d+) is (\w+) at \S+ and (\w+)/.exec(run.output) ?? []
  for (const [index, node] of [chain.node, other].entries()) {
    const block = await node.call('eth_getBlockByNumber', `0x${Number(height).toString(16)}`, false)
    assert.partialDeepStrictEqual(block, { hash: hashes[index] })
  }
  await chain.mustBePaidBack()
})

test('a node that dies leaves outcomes unobserved, and the output names the funds not paid back', async (context) => {
  const chain = await evm(context, 'anvil', '--block-time 0.5')
  const load = chain.load('--rate 20 --duration 10s')
  await chain.loaded(40)
  chain.node.child.kill('SIGKILL')
  const { code, counts, output } = await load.report()
  assert.deepEqual([code, counts.lost, counts.committed + counts.unobserved], [3, 0, counts.sent])
  assert.match(output, /NOT PAID BACK.*--refund/)
})

test('tokens move, also on a chain without EIP-1559', async (context) => {
  const chain = await evm(context, 'anvil', '--block-time 0.5 --hardfork berlin')
  const run = await chain.load('--rate 20 --duration 5s --profile erc20').report()
  assert.equal(run.code, 0)
  await chain.recount(run)
  const logs = await chain.node.call<{ data: string }[]>('eth_getLogs', { fromBlock: '0x0' })
  assert.equal(logs.filter(({ data }) => BigInt(data) === 1n).length, run.counts.committed)
  assert.partialDeepStrictEqual(run.chain?.money?.wei, await chain.mustBePaidBack())
})

test('the bytecode of the token is that of its source', async ({ signal }) => {
  const read = (name: string) => readFileSync(join(ROOT, name), 'utf8')
  const solc = createRequire(`${await toolFolder('anvil', signal)}/`)('solc')
  const settings = {
    evmVersion: 'berlin',
    optimizer: { enabled: true },
    metadata: { appendCBOR: false },
    outputSelection: { token: { Token: ['evm.bytecode.object'] } },
  }
  const input = {
    language: 'Solidity',
    sources: { token: { content: read('verification/e2e/test/chains/token.sol') } },
    settings,
  }
  const { object } = JSON.parse(solc.compile(JSON.stringify(input))).contracts.token.Token.evm
    .bytecode
  assert.equal(/'0x(\w*)'/.exec(read('load-generator/src/drivers/evm/token-code.ts'))?.[1], object)
})

test('a file of transactions that the node signed commits once', async (context) => {
  const { node, user, ...chain } = await evm(context, 'anvil', '--block-time 0.5')
  const [to, ...senders] = await node.call<string[]>('eth_accounts')
  const lines: string[] = []
  for (let nonce = 0; nonce < 20; nonce++)
    for (const from of senders) {
      const fields = {
        from,
        to,
        nonce: `0x${nonce.toString(16)}`,
        gas: '0x5208',
        gasPrice: '0xffffffff',
      }
      lines.push(
        JSON.stringify({ raw: await node.call('eth_signTransaction', fields), sender: from }),
      )
    }
  user.write('signed', lines.join('\n'))
  const load = (time: string) =>
    user.load(
      `--chain evm --target ${node.url} --profile signed --file signed --rate 20 --duration ${time}`,
    )
  const short = await load('1m').ended
  assert.match(`${short.code} ${short.output}`, /^2 .*--file: expected enough .* got 180,/s)
  const run = await load('5s').report()
  assert.equal(run.code, 0)
  await chain.recount(run)
  const { counts } = await load('2s').report()
  assert.deepEqual(counts.refusedByCode, { 'nonce too low': counts.sent })
})
