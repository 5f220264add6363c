import { until } from '@shardnet/node/until'
import { must } from '@shardnet/protocol/primitives'
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { test, type TestContext } from 'node:test'
import { refundSenders, runChainLoad, runChainLoadShare } from '../../src/runs/chain-load.ts'
import type { ChainSpec } from '../../src/workload/profiles/chain-spec.ts'
import { Follower } from '../../src/drivers/chain/follower.ts'
import { TimeLine } from '../../src/drivers/chain/time-line.ts'
import { evmChain } from '../../src/drivers/evm/evm-chain.ts'
import { type Hex, Key, parsePrivateKey } from '../../src/drivers/evm/signing.ts'
import { alone } from '../../src/runs/rendezvous.ts'
import { hasRefundFailed, describeFunderMoney } from '../../src/verdict/chain-text.ts'
import { resolveCriteria, CriteriaSpec } from '../../src/analysis/criteria.ts'
import { FeeNode, GWEI, hashAt } from './fee-node.ts'

const ETHER = 10n ** 18n
const SECRET = '46'.repeat(32)
const FUNDER = new Key(parsePrivateKey(SECRET), 1)
const SENDER = FUNDER.derive(0)

/** A node with a rich funder, and a load that is interrupted when it says `lastWords`. */
async function setUp(context: TestContext, lastWords: RegExp, spec: Partial<ChainSpec> = {}) {
  const node = new FeeNode({})
  const stop = new AbortController()
  node.balances.set(FUNDER.address, ETHER)
  const endpoint = must((await node.listen(context)).endpoints[0], 'the node has an endpoint')
  const options = {
    spec: { kind: 'evm', accounts: 2, chainId: '1', spendMax: '1ether', ...spec },
    inputs: { endpoints: [endpoint.name], funder: SECRET },
    arrivals: { process: 'constant', schedule: [{ rate: 2, forMs: 1_000 }] },
    criteria: resolveCriteria(CriteriaSpec.parse({})),
    seed: 1,
    search: null,
    signal: stop.signal,
    say: (text: string): void => {
      if (lastWords.test(text)) stop.abort(new Error('interrupted'))
    },
  } as const
  return { node, endpoint, options, stop }
}

for (const method of ['eth_chainId', 'eth_getBalance', 'eth_sendRawTransaction'])
  test(`before any sender is paid, an interruption ends the pause for ${method}`, async (context) => {
    const { node, options } = await setUp(context, /limits requests/)
    let rejected = 0
    node.rejects = (each) =>
      each === method ? { status: 429, retryAfter: rejected++ === 0 ? '5' : '999' } : null
    await assert.rejects(runChainLoad(options), /interrupted/)
    assert.equal(rejected, 1)
  })

test('a real network on loopback gets no transaction without a chain id and spendMax', async (context) => {
  const { node, options } = await setUp(context, /^Funding/)
  const unguarded = { ...options, spec: { kind: 'evm' } } as const
  const both = /^chainId: .* money of chain 1 may be real, got none\nspendMax: .*, got none$/
  await assert.rejects(runChainLoad(unguarded), { message: both })
  const named = { ...options, spec: { kind: 'evm', chainId: '1' } } as const
  await assert.rejects(runChainLoad(named), { message: /^spendMax: [^\n]*$/ })
  await assert.rejects(refundSenders(unguarded), { message: /^chainId: [^\n]*$/ })
  assert.deepEqual([node.balanceOf(FUNDER.address), node.pool], [ETHER, []])
  const inputs = { ...options.inputs, isOneNetwork: true }
  await assert.rejects(runChainLoad({ ...unguarded, inputs }), /interrupted/)
})

test('the refund after an interruption waits for a limit', async (context) => {
  const { node, options } = await setUp(context, /limits requests/)
  let rejected = 0
  node.rejects = () =>
    node.balanceOf(SENDER.address) > 0n && rejected++ < 2 ? { status: 429, retryAfter: '1' } : null
  await assert.rejects(runChainLoad(options), /interrupted/)
  assert.ok(rejected > 2 && node.balanceOf(SENDER.address) <= 21_000n * 4n * GWEI)
})

test('replacing the transactions of an earlier load counts against spendMax', async (context) => {
  const spendMax = 2_000_000n * GWEI
  const outcomeWith = async (waiting: number) => {
    const spec = { spendMax: `${spendMax}wei`, feeCap: '10gwei' }
    const { node, options } = await setUp(context, /^Funding/, spec)
    const draft = { to: FUNDER.address, gas: 21_000n, fee: { cap: GWEI / 2n, tip: 0n } }
    node.balances.set(SENDER.address, ETHER)
    for (let nonce = 0; nonce < waiting; nonce++) node.take(SENDER.sign(draft, nonce).wire)
    // The transactions count as stuck after a wait, which this clock shortens.
    const now = performance.now.bind(performance)
    let aheadMs = 0
    context.mock.method(performance, 'now', () => now() + aheadMs)
    const say = (text: string): void => {
      if (text.startsWith('Waiting for earlier')) aheadMs += 100_000
      options.say(text)
    }
    const load = runChainLoad({ ...options, say, spec: { ...options.spec, accounts: 1 } })
    const message = await load.then(
      () => 'it ran',
      (error: Error) => error.message,
    )
    const spent = 2n * ETHER - [...node.balances.values()].reduce((sum, wei) => sum + wei)
    assert.ok(spent <= spendMax, `${spent} wei were spent`)
    return message
  }
  assert.match(await outcomeWith(60), /could not be replaced.*--spend-max/)
  assert.equal(await outcomeWith(2), 'interrupted')
})

test('a long pause that a limit asks for is that endpoint’s outage, and no stall', async (context) => {
  const node = new FeeNode({})
  const network = await node.listen(context)
  const startMs = performance.now()
  const ignore = () => undefined
  const events = { isAwaited: () => false, onBlock: ignore, onRewind: ignore, onFinal: ignore }
  const follower = await Follower.start(network, () => performance.now() - startMs, events)
  context.after(() => follower.close())
  node.rejects = () => ({ status: 429, retryAfter: '60' })
  await until('an outage', () => follower.outages()[0] !== null)
  const timeLine = new TimeLine({ ...network, isIdle: false })
  timeLine.onEndpoints(4_000, follower.outages())
  const header = { height: 1, hash: '', parent: '', transactions: 0, gas: null }
  timeLine.onBlock({ header, seenMs: 60_000 })
  assert.deepEqual(
    [timeLine.events.map(({ text }) => text.replace(/^\S+ /, '')), timeLine.unseen.length],
    [['limits requests (HTTP 429)'], 1],
  )
})

test('optional methods that a proxy forbids count as missing', async (context) => {
  const { node, endpoint, options } = await setUp(context, /never/)
  const forbidden = ['eth_maxPriorityFeePerGas', 'eth_estimateGas', 'eth_getBlockReceipts']
  node.rejects = (method) => (forbidden.includes(method) ? { status: 403 } : null)
  const draft = { to: SENDER.address, value: ETHER / 2n, gas: 21_000n, fee: { cap: GWEI, tip: 0n } }
  const id = node.take(FUNDER.sign(draft, 0).wire) as Hex
  assert.equal((await refundSenders(options))?.problem, null)
  const hash = hashAt(1)
  const header = { height: 1, hash, parent: hash, transactions: 1, ids: [id], gas: null }
  const outcome = { id, failure: null, logs: [], created: undefined }
  assert.deepEqual(await evmChain.outcomes(endpoint, [header]), [[outcome]])
  forbidden.push('eth_getTransactionReceipt')
  await assert.rejects(runChainLoad(options), /expected nodes that give receipts.*HTTP 403/)
})

test('further generators take the timing that the first has measured', async (context) => {
  const { options, stop } = await setUp(context, /never/)
  let note = '{}'
  const present = async (own = '') => ((note = own), stop.abort(), own)
  const first = { share: { index: 0, of: 2 }, rendezvous: { ...alone, present } }
  const results = [await runChainLoadShare(options, first)]
  const second = { share: { index: 1, of: 2 }, rendezvous: { ...alone } }
  const late = new AbortController()
  second.rendezvous.present = async () => (late.abort(), note)
  results.push(await runChainLoadShare({ ...options, signal: late.signal }, second))
  const [pollMs, ...others] = results.map((result) => result?.chain?.pollMs)
  assert.deepEqual(others, [pollMs])
  assert.notEqual(pollMs, undefined)
})

test('the advice to refund names every flag that gives access to a node', () => {
  const advice = describeFunderMoney({ funder: FUNDER.address, wei: null, problem: 'no answer' })
  for (const flag of ['target', 'target-file', 'header', 'chain-id', 'key-file'])
    assert.match(advice, new RegExp(`--${flag}[ ,]`))
})

test('a refund that no sender can pay for says how to get the money later', async (context) => {
  const { node, options } = await setUp(context, /never/)
  node.balances.set(SENDER.address, ETHER / 100n)
  node.baseFee = 10_000n * GWEI
  const money = must(await refundSenders(options), 'a refund has a result')
  assert.match(
    describeFunderMoney(money),
    /0.01ether left with the senders .*--refund when they are lower/,
  )
  assert.ok(hasRefundFailed(money))
  node.baseFee = GWEI
  assert.ok(!hasRefundFailed(must(await refundSenders(options), 'a refund has a result')))
})

test('a node that does not answer is named while the load waits for it', async (context) => {
  const { options } = await setUp(context, /never/)
  const server = createServer(() => undefined).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const said: string[] = []
  const hangUp = () => server.close().closeAllConnections()
  context.after(hangUp)
  const say = (text: string) => {
    said.push(text)
    hangUp()
  }
  const inputs = { ...options.inputs, endpoints: [url] }
  await assert.rejects(runChainLoad({ ...options, inputs, say }), /does not answer/)
  assert.deepEqual(said, [`Waiting for an answer from ${url}.`])
})
