import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { test } from 'node:test'
import { until } from '@shardnet/node/until'
import { z } from 'zod'
import { findChainBottleneck } from '../../src/analysis/chain-limit.ts'
import { Endpoint } from '../../src/drivers/chain/endpoint.ts'
import { mergeChainEvents } from '../../src/drivers/chain/block-gaps.ts'
import { askAnyEndpoint } from '../../src/drivers/chain/network.ts'
import { evmChain } from '../../src/drivers/evm/evm-chain.ts'
import { RpcNodeWatch } from '../../src/drivers/evm/rpc-node-watch.ts'
import { TimeLine } from '../../src/drivers/chain/time-line.ts'
import { discoverNetwork } from '../../src/drivers/shardnet/discover-network.ts'
import type { ChainResult } from '../../src/result/chain-shape.ts'
import { listVerdictCaveats } from '../../src/verdict/caveats.ts'
import { findOutages } from '../../src/verdict/tolerance.ts'
import { judgeRun } from '../../src/verdict/verdict.ts'
import { chainWith, exampleFigures } from '../example-result.ts'
import { resultOf, type RunScript } from '../scripted-run.ts'

test('a testnet’s RPC node is the bottleneck while it lags, after a full processor', () => {
  const limitOf = (cpu: number, behindShare: number) => {
    const loads = [{ kind: 'cpu' as const, load: cpu, limit: 0.9, text: 'busy' }]
    const result = exampleFigures({ bottleneck: { kind: 'none', text: '', loads } })
    const testnet = { shards: 1, chains: [0], behindShare }
    return findChainBottleneck(result, { ...chainWith(40), testnet })
  }
  assert.match(limitOf(0.5, 0.6).text, /^The RPC node.* behind the validators for 60/)
  assert.match(limitOf(0.95, 0.6).text, /^The processor: busy\. The RPC node/)
  assert.notEqual(limitOf(0.5, 0.1).kind, 'rpc')
})

test('a fault excuses only the Ethereum chains that its validators serve at the time', async (t) => {
  let committees = ['0/0 0/1 1/2 0/3', '1/0 1/1 0/2 1/3']
  let chainShards = [0, 1, 0]
  const server = createServer((_, response) => {
    const shards = committees.map((ids) => ({
      validators: ids.split(' ').map((name) => ({ name })),
    }))
    const chains = chainShards.map((shard) => ({ shard, head: null, confirmed: 0 }))
    response.end(JSON.stringify({ nowMs: 0, shards, chains, periods: [] }))
  }).listen(0, '127.0.0.1')
  t.after(() => server.close())
  await once(server, 'listening')
  const { port } = z.object({ port: z.int() }).parse(server.address())
  let nowMs = 0
  const clock = { isStarted: true, nowMs: () => nowMs }
  const watch = new RpcNodeWatch(`http://127.0.0.1:${port}`, [1, 2], clock)
  const awaitRecords = (count: number) =>
    until('the committees are recorded', () => {
      watch.sweep()
      return watch.committees.length === count
    })
  await awaitRecords(2)
  committees = ['0/0 0/1 0/2 0/3 0/4 0/5 0/6']
  chainShards = [0, 0, 0]
  nowMs = 10_000
  await awaitRecords(4)
  const chain = { ...chainWith(40), testnet: { shards: 2, chains: [1, 2], behindShare: 0 } }
  const placesOut = (atMs: number, ...stopped: string[]) => {
    const events = [{ kind: 'fault' as const, atMs, untilMs: atMs + 2_000, text: '', stopped }]
    const figures = exampleFigures({ chain, events, committees: watch.committees })
    return findOutages(figures).map(({ shard }) => shard)
  }
  assert.deepEqual(placesOut(1_000, '0/1', '0/2'), [], 'they sit in different shards')
  assert.deepEqual(placesOut(1_000, '1/1', '0/2'), [0])
  assert.deepEqual(placesOut(1_000, '0/1', '1/2'), [1])
  assert.deepEqual(placesOut(12_000, '0/1', '0/2'), [], 'a committee of seven tolerates two')
  assert.deepEqual(placesOut(12_000, '0/1', '0/2', '0/6'), [0, 1])
})

test('a verdict that depends on stakes which a program does not tell is undecided', () => {
  const judge = (stopped: string[], script: RunScript, tolerates?: 'third') => {
    const program = { ends: [], upgrades: [], votingPowers: [], ...(tolerates && { tolerates }) }
    const events = [{ kind: 'fault' as const, atMs: 5_000, untilMs: 45_000, text: '', stopped }]
    return resultOf({ seconds: 180, chain: { ...chainWith(40), program }, events, ...script })
      .verdict
  }
  const stall = { withoutBlocks: [5, 45] } as const
  const one = ['1/0']
  const two = [...one, '1/1']
  const all = [...two, '1/2', '1/3']
  // One node may have most of the stake, and two may have little.
  assert.deepEqual([judge(one, stall).kind, judge(two, stall).kind], ['undecided', 'undecided'])
  assert.match(judge(two, stall).reasons.join(), /no block for 41.* set program\.tolerates/)
  assert.deepEqual([judge(two, {}).kind, judge(all, stall).kind], ['passed', 'passed'])
  assert.equal(judge(two, { withoutBlocks: [100, 140] }).kind, 'failed', 'nobody is away then')
  assert.equal(judge(one, { withoutBlocks: [5, 120] }).kind, 'failed', 'it outlasts the fault')
  const counted = [one, two].map((stopped) => judge(stopped, stall, 'third').kind)
  assert.deepEqual(counted, ['failed', 'passed'])
})

test('a late generator is the bottleneck only while blocks have room', () => {
  const late = exampleFigures({ generator: { ...exampleFigures().generator, wasLimit: true } })
  assert.equal(findChainBottleneck(late, chainWith(40)).kind, 'generator')
  assert.equal(findChainBottleneck(late, chainWith(100)).kind, 'gasLimit')
  const unseen = { ...late, counts: { ...late.counts, unobserved: 315 } }
  assert.equal(findChainBottleneck(unseen, chainWith(40)).kind, 'unknown')
})

test('a late generator is not blamed where a testnet’s processor was full, or may have been', () => {
  const late = exampleFigures({ generator: { ...exampleFigures().generator, wasLimit: true } })
  const chain = { ...chainWith(40), testnet: { shards: 1, chains: [0], behindShare: 0 } }
  const kindAt = (load: number) => {
    const loads = [{ kind: 'cpu' as const, load, limit: 0.9, text: 'busy' }]
    return findChainBottleneck({ ...late, bottleneck: { kind: 'none', text: '', loads } }, chain)
      .kind
  }
  assert.deepEqual([kindAt(0.5), kindAt(0.99)], ['generator', 'cpu'])
  assert.equal(findChainBottleneck({ ...late, resources: null }, chain).kind, 'unknown')
})

test('gaps between blocks are one event if they follow each other or overlap on several chains', () => {
  const chainSeenAt = (seconds: readonly number[], index: number) => {
    const network = { endpoints: [], quorum: 1, blockMs: 500, isIdle: false }
    const timeLine = new TimeLine(network)
    for (const [height, second] of seconds.entries()) {
      const header = { height, transactions: 0, gas: null }
      timeLine.onBlock({ header, seenMs: second * 1_000 } as Parameters<TimeLine['onBlock']>[0])
    }
    return { index, events: timeLine.events }
  }
  const textsOf = (...chains: readonly (readonly number[])[]) =>
    mergeChainEvents(chains.map(chainSeenAt)).map(({ text }) => text)
  assert.deepEqual(textsOf([1, 6, 6, 11, 11.1, 18, 19, 20, 21, 26]), [
    'Chain 0: Blocks were seen late or in bursts for 17.0 s',
    'Chain 0: No block was seen for 5.00 s',
  ])
  assert.deepEqual(textsOf([1, 21], [1, 2], [1.5, 22]), [
    'Chains 0, 2: No block was seen for 19.5 s',
  ])
  assert.deepEqual(textsOf([1, 6, 12], [4, 9, 15]), [
    'Chains 0, 1: Blocks were seen late or in bursts for 15.0 s',
  ])
})

test('a run that a limit shaped, or that overloaded the chain, does not pass', () => {
  const verdictWith = (chain: ChainResult, share: number) => {
    const base = exampleFigures()
    const offered = base.series.offered.map((count) => Math.round(count / share))
    const backlog = offered.map((count, second) => (1 - share) * count * (second + 0.5))
    const run = { ...base, chain, series: { ...base.series, offered, backlog } }
    return judgeRun({ ...run, bottleneck: findChainBottleneck(run, chain) }).verdict
  }
  const limit = { endpoint: 'http://a', words: 'slow down', sends: 597, reads: 0, waitedMs: 0 }
  assert.equal(verdictWith({ ...chainWith(40), limits: [limit] }, 1).kind, 'passed')
  const limited = verdictWith({ ...chainWith(40), limits: [{ ...limit, waitedMs: 20_000 }] }, 1)
  assert.equal(limited.kind, 'invalid')
  assert.match(limited.reasons.join(), /not the chain’s.*597 sends.*slow down/)
  assert.equal(verdictWith(chainWith(100), 0.3).kind, 'overloaded')
  const delaying = { ...chainWith(40), answerP90Ms: 6_000 }
  assert.equal(verdictWith(delaying, 0.6).kind, 'overloaded')
})

test('the user hears once that an endpoint is lost or behind, and once that it is back', () => {
  const said: string[] = []
  const endpoints = [new Endpoint(new URL('http://127.0.0.1:1/?token=secret'), 1)]
  const network = { endpoints, quorum: 1, blockMs: 1_000, isIdle: false }
  const timeLine = new TimeLine(network, (text) => said.push(text))
  const down = { kind: 'silent', sinceMs: 1, reason: 'ECONNREFUSED' } as const
  const behind = { kind: 'behind', sinceMs: 5, reason: 'at block 1' } as const
  for (const [nowMs, problem] of [null, down, down, null, null, behind, behind, null].entries())
    timeLine.onEndpoints(nowMs, [problem])
  assert.deepEqual(said, [
    'Warning: http://127.0.0.1:1 stopped answering (ECONNREFUSED).',
    'http://127.0.0.1:1 answers again.',
    'Warning: http://127.0.0.1:1 fell behind (at block 1).',
    'http://127.0.0.1:1 has caught up.',
  ])
  const spans = timeLine.events.map(({ atMs, untilMs }) => `${atMs}-${untilMs}`)
  assert.deepEqual([spans, timeLine.unseen.length], [['1-3', '5-7'], 1])
  for (const nowMs of [8, 9]) timeLine.onEndpoints(nowMs, [{ ...behind, sinceMs: 6 }])
  assert.deepEqual(
    timeLine.events.slice(1).map(({ atMs, untilMs }) => [atMs, untilMs]),
    [[5, 9]],
  )
})

test('a closed endpoint is not asked again, so that a load that failed ends at once', async () => {
  const endpoint = new Endpoint(new URL('http://127.0.0.1:1'), 1)
  let tries = 0
  const asking = askAnyEndpoint({ chain: evmChain, endpoints: [endpoint], quorum: 1 }, (each) => {
    if (++tries === 2) each.close()
    return each.read(z.string(), 'eth_chainId', [])
  })
  await assert.rejects(asking, /does not answer \(closed\)/)
  assert.equal(tries, 2)
})

test('a node of another chain in place of a validator is bad input that names --chain', async (t) => {
  const error = { code: -32_601, message: 'Method not found' }
  const server = createServer((_, response) =>
    response.end(JSON.stringify({ jsonrpc: '2.0', id: 1, error })),
  )
  t.after(() => server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const address = server.address()
  assert.ok(address !== null && typeof address === 'object')
  const host = `127.0.0.1:${address.port}`
  const targets = [host, `http://${host}/v2/secret-token`]
  const found = await discoverNetwork(targets, t.signal, () => assert.fail())
  assert.ok(found.kind === 'problems')
  assert.match(found.problems.join(), /--chain evm/)
  assert.doesNotMatch(found.problems.join(), /secret/)
})

test('finality that stops fails a run, and one that is too short to tell says so', () => {
  /** Judges a chain at block 1,000 whose final block was `behind` it at the start. */
  const judge = (blockMs: number, behind: number, rise: number, longestPauseMs: number) => {
    const base = exampleFigures()
    const heightFirst = 1_000 - behind
    const finalized = { heightFirst, heightLast: heightFirst + rise, head: 0, longestPauseMs }
    const result = judgeRun({
      ...base,
      chain: { ...chainWith(40), finalized },
      shards: base.shards.map((shard) => ({ ...shard, heightFirst: 1_000, heightLast: 2_000 })),
      steadyState: { ...base.steadyState, blockIntervalMs: blockMs },
    })
    const isUnchecked = listVerdictCaveats(result).includes('finality not checked')
    return [result.verdict.kind, isUnchecked]
  }
  assert.deepEqual(judge(250, 4, 8, 43_000), ['failed', false])
  assert.deepEqual(judge(250, 4, 160, 1_000), ['passed', false])
  assert.deepEqual(judge(250, 1_000, 0, 45_000), ['failed', false], 'it never finalized')
  assert.deepEqual(judge(2_000, 600, 192, 384_000), ['passed', false], 'a rollup')
  assert.deepEqual(judge(2_000, 80, 0, 60_000), ['passed', true])
})
