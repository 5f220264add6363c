import assert from 'node:assert/strict'
import { test } from 'node:test'
import { findRunProblems } from '../../src/drivers/shardnet/feasibility.ts'
import type { OpenDriver } from '../../src/engine/driver.ts'
import type { ChainObservation } from '../../src/result/chain-shape.ts'
import { addRollCall } from '../../src/runs/roll-call.ts'
import { findKnee } from '../../src/search/run-search.ts'
import { planSearch, resolveSearchRequest, SearchSpec } from '../../src/search/search-spec.ts'
import { judgeRun } from '../../src/verdict/verdict.ts'
import {
  createDraftSource,
  type Workload,
  resolveWorkload,
  WorkloadSpec,
} from '../../src/workload/workload.ts'
import { idealChain, idealOptions, useSimulatedTime } from '../analysis/ideal-chain.ts'

const OPTIONS = {
  ...idealOptions(1),
  ...planSearch(
    resolveSearchRequest(SearchSpec.parse({ rateMin: 20, rateMax: 40, overload: false })),
  ),
}

const OBSERVED: ChainObservation = {
  setting: {
    kind: 'evm',
    chainId: '1',
    endpoints: [],
    quorum: 1,
    finality: 'latest',
    isFinal: true,
    isIdle: false,
    pollMs: 25,
    profile: 'transfer',
    call: null,
    senders: null,
  },
  blocks: [],
  events: [],
  findings: [],
  compared: 0,
  openFork: null,
  reorganisations: 0,
  dropped: 0,
  limits: [],
  lostByCause: {},
  answerP90Ms: 1,
  repeated: 0,
  testnet: { shards: 1, chains: [0], behindShare: 0 },
}

/** The shard and index of the account that a workload pays most often. */
function hottestPayeeOf(workload: Workload): string | undefined {
  const source = createDraftSource(workload, { shards: 8, accountsPerShard: 10_000 })
  const drafts = Array.from({ length: 300 }, () => source.next(0))
  const groups = Map.groupBy(drafts, (each) => `${each.payeeShard}/${each.payeeIndex}`)
  return [...groups].sort(([, a], [, b]) => b.length - a.length)[0]?.[0]
}

test('the trials of a search draw other transactions for the same hot account', async (t) => {
  useSimulatedTime(t)
  for (const profile of ['synthetic-ethereum', 'hot-account']) {
    const chain = idealChain({ blockMs: 100, seed: 1 })
    const trials = [] as Workload[]
    const workload = resolveWorkload(WorkloadSpec.parse({ profile }))
    await findKnee((context) => (trials.push(context.workload), chain(context)), {
      ...OPTIONS,
      workload,
    })
    assert.ok(new Set(trials.map(({ seed }) => seed)).size > 1)
    assert.deepEqual(new Set(trials.map(hottestPayeeOf)), new Set([hottestPayeeOf(workload)]))
  }
})

test('a search is aborted by a resharding that only an event of its chain shows', async (t) => {
  useSimulatedTime(t)
  const chain = idealChain({ blockMs: 100, seed: 1 })
  const paused: OpenDriver = (context) => {
    const driver = chain(context)
    const events = [{ kind: 'pause', atMs: 1_000, untilMs: 1_200, text: 'Resharding' } as const]
    const end = driver.end.bind(driver)
    driver.end = (ms) => ({ ...end(ms), chain: { ...OBSERVED, events } })
    return driver
  }
  const { verdict, search } = judgeRun(await findKnee(paused, OPTIONS))
  assert.equal(verdict.kind, 'aborted')
  assert.match(verdict.reasons[0] ?? '', /a search measures one network$/)
  assert.equal(search?.knee, null)
})

test('a search does not pass if a validator fell silent after the trial that it shows', async (t) => {
  useSimulatedTime(t)
  const searched = await findKnee(idealChain({ blockMs: 100, seed: 1 }), OPTIONS)
  assert.equal(judgeRun(searched, []).verdict.kind, 'passed')
  // A socket cannot follow simulated time.
  t.mock.method(globalThis, 'fetch', () => Promise.resolve(new Response('', { status: 503 })))
  const targets = [{ shard: 0, validator: 1, httpAddress: 'validator-1.invalid:1' }]
  const figures = await addRollCall(searched, targets, OPTIONS.signal)
  const { kind, reasons } = judgeRun(figures, []).verdict
  assert.equal(kind, 'undecided')
  assert.match(reasons.join(), /Validator 0\/1 did not answer/)
})

test('a signed file that the first trial would use up is refused before the start', () => {
  const place = { shards: 1, accountsPerShard: 2, payloadBytesMax: 0, blockIntervalMs: 1, cores: 1 }
  const pathsWith = (lines: number) => {
    const signed = '{"raw":"0x01"}\n\n'.repeat(lines)
    const workload = { ...OPTIONS.workload, profile: 'signed', signed } as const
    const load = { workload, arrivals: { process: 'constant', schedule: [] } } as const
    return findRunProblems(load, OPTIONS.search, { ...place, hasEvm: true }).map(({ path }) => path)
  }
  assert.deepEqual(pathsWith(200), ['spec.workload.file'])
  assert.deepEqual(pathsWith(400), [])
})

test('a search finds the limit of one slow shard among many', async (t) => {
  useSimulatedTime(t)
  const shards = 32
  const slow = { shard: 7, fromMs: -1, untilMs: Infinity, capacity: 50 }
  const chain = idealChain({ blockMs: 100, seed: 1, shards, slowdowns: [slow] })
  // As late a limit on latency as such a testnet has by default.
  const spec = SearchSpec.parse({ rateMin: 600, p99Max: '5200ms', overload: false })
  const options = { ...idealOptions(1, shards), ...planSearch(resolveSearchRequest(spec)) }
  const { search } = await findKnee(chain, options)
  const share = (search?.knee?.value ?? 0) / (shards * slow.capacity)
  assert.ok(share > 0.9 && share < 1.05, `${share}`)
  assert.match(search?.endedBecause ?? '', /shard 7 keeps up with only/)
})
