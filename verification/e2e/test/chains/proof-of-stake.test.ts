/**
 * Four nodes of a current geth, for which `proof-of-stake/driver.ts` plays the consensus clients.
 */
import { until } from '@shardnet/node/until'
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { type Scenario, start } from './program.ts'
import { WAIT_MS } from './user.ts'

/** The second account of Foundry's and Hardhat's public test mnemonic. */
const KEY = '59c6995e998f97a5a0044966f0945389dc9e86dae88c7a8412f4603b6b78690d'
const ADDRESS = '0x70997970C51812dc3A010C7d01b50e0d17dc79C8'

const run = async (context: Parameters<typeof start>[0], scenario: Scenario) =>
  (await start(context, { example: 'proofOfStake', ...scenario })).report()

describe('a chain of proof of stake', { concurrency: 2 }, () => {
  for (const finality of ['latest', 'finalized'])
    test(`passes a partition with a reorganisation, counted by ${finality}`, async (context) => {
      const { code, output, counts, events, chain } = await run(context, {
        flags: `--set program.chain.finality=${finality}`,
        // The pauses let the load follow the side of 0 and 1 at first, and then make it the
        // shorter.
        faults: [
          'action: partition, selector: { validators: [2, 3] }, at: 10s, for: 30s',
          'action: pause, selector: { validators: [3] }, at: 9s, for: 6s',
          'action: pause, selector: { validators: [1] }, at: 22s, for: 18s',
        ],
      })
      assert.deepEqual([code, counts.committed], [0, counts.sent], output)
      assert.match(events.map(({ text }) => text).join(), /A reorganisation .* reverted [1-9]/)
      const fork = events.find(({ text }) => text.startsWith('A fork'))
      assert.ok((fork?.untilMs ?? 0) - (fork?.atMs ?? 0) > 15_000, output)
      assert.deepEqual(chain?.recovery?.finality?.stuck, [])
      assert.match(output, /PASSED, votes not checked.*4 of 4 nodes/s)
      assert.doesNotMatch(output, /quorum/)
    })

  test('passes a kill, after which geth is back at an old state', async (context) => {
    const { code, output, counts } = await run(context, {
      flags: '--duration 30s',
      faults: ['action: kill, selector: { validators: [0] }, at: 10s'],
    })
    assert.deepEqual([code, counts.committed], [0, counts.sent], output)
  })

  test('fails when it has stopped finalizing, and makes blocks', async (context) => {
    const { code, output, missed, verdict } = await run(context, {
      flags: '--duration 45s --set program.catchUp=25s',
      upgrades: [2, 3].map(
        (index) => `validators: [${index}], at: ${7 * index}s, env: { VOTES: 'no' }`,
      ),
    })
    assert.deepEqual([code, missed], [1, ['finality']], output)
    assert.match(verdict.reasons[0] ?? '', /^Finality did not advance beyond block \d+/)
  })

  test('has the rate and gaps of its blocks, and the latency of its finality', async (context) => {
    const { code, output, steadyState, latency, committedPerSecond } = await run(context, {
      flags: '--set program.chain.finality=finalized --duration 110s --slo p99=30s',
    })
    assert.equal(code, 0, output)
    assert.ok((steadyState.blockIntervalMs ?? 0) < 1_500 && committedPerSecond > 9, output)
    assert.ok((latency.summary?.p50Ms ?? 0) > 8_000, output)
    assert.match(output, /Finality +the finalized block rose from/)
    assert.doesNotMatch(output, /No block has been seen|try a lower rate/)
  })
})

test('a node that stands still holds up no money, wherever its URL is', async (context) => {
  const { user, kill, ended } = await start(context, {
    example: 'proofOfStake',
    flags: '--duration 10m --set program.chain.profile=none',
    edit: ['$FUNDER', ADDRESS],
    hasNamespaces: false,
  })
  const urls = [0, 1, 2, 3].map((index) => `http://127.0.0.1:${28_545 + 10 * index}`)
  const readNonce = async () => {
    const params = [ADDRESS, 'latest']
    const body = JSON.stringify({
      jsonrpc: '2.0',
      id: 1,
      method: 'eth_getTransactionCount',
      params,
    })
    const headers = { 'content-type': 'application/json' }
    const response = await fetch(urls[3] ?? '', { method: 'POST', headers, body }).catch(() => null)
    return Number(Reflect.get(Object(await response?.json()), 'result') ?? -1)
  }
  await until('the nodes', async () => (await readNonce()) === 0, { withinMs: WAIT_MS })
  user.write('key', KEY)
  const money = '--key-file key --chain-id 4242 --spend-max 100ether'
  const flags = `--chain evm --target ${urls.join(' ')} ${money} --rate 10 --duration 20s`
  const first = user.load(flags)
  await until('the payments', async () => (await readNonce()) > 5, { withinMs: WAIT_MS })
  user.write('.programs/proof-of-stake/net/0/stand-still', '')
  // The second load finds the node standing still from its start.
  for (const load of [() => first, () => user.load(flags)]) {
    const { code, output, counts, chain } = await load().report()
    assert.deepEqual(
      [code, counts.committed, chain?.money?.problem],
      [0, counts.sent, null],
      output,
    )
    assert.ok(
      BigInt(chain?.money?.wei?.refunded ?? 0) > BigInt(chain?.money?.wei?.left ?? 0),
      output,
    )
  }
  kill('SIGINT')
  await ended
})
