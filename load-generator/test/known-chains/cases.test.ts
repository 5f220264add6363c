import assert from 'node:assert/strict'
import { test } from 'node:test'
import { compareRuns } from '../../src/report/compare.ts'
import type { LoadResult } from '../../src/result/result.ts'
import { describeOverloadRecovery } from '../../src/result/search-shape.ts'
import { formatVerdictMessage } from '../../src/result/verdict-shape.ts'
import { findKnee } from '../../src/search/run-search.ts'
import { planSearch, resolveSearchRequest, SearchSpec } from '../../src/search/search-spec.ts'
import { listVerdictCaveats } from '../../src/verdict/caveats.ts'
import { verdictExitCode, judgeRun } from '../../src/verdict/verdict.ts'
import {
  idealChain,
  type IdealChain,
  idealOptions,
  useSimulatedTime,
} from '../analysis/ideal-chain.ts'
import { runScenario, type Scenario, sortForPercentile, stop } from './catalogue.ts'

const CHAIN = { blockMs: 100, seed: 1 }
const MINUTE = [{ rate: 50, forMs: 60_000 }]

/** Runs a minute at a quarter of the capacity, unless the changes say otherwise. */
async function run(chain: Partial<IdealChain>, changes: Partial<Scenario> = {}) {
  return (await runScenario({ chain: { ...CHAIN, ...chain }, schedule: MINUTE, ...changes })).result
}

function assertVerdict({ verdict }: LoadResult, kind: string, words = /./): void {
  assert.equal(verdict.kind, kind, formatVerdictMessage(verdict))
  assert.match(formatVerdictMessage(verdict), words)
}

async function search(chain: IdealChain, spec: object): Promise<NonNullable<LoadResult['search']>> {
  const plan = planSearch(resolveSearchRequest(SearchSpec.parse({ overload: false, ...spec })))
  const options = { ...idealOptions(chain.seed, chain.shards, {}), ...plan }
  return judgeRun(await findKnee(idealChain(chain), options)).search ?? assert.fail()
}

test('a stall at minute two of five is in the p99, and misses its limit', async (t) => {
  useSimulatedTime(t)
  const outcome = await runScenario({
    chain: { ...CHAIN, stalls: [{ fromMs: 120_000, untilMs: 128_000 }] },
    schedule: [{ rate: 50, forMs: 300_000 }],
    criteria: { p99Max: '500ms' },
  })
  assert.ok(sortForPercentile(outcome, 99, 30_000) > 5_000)
  assertVerdict(outcome.result, 'failed', /^The p99 latency was [56]\.\d+ s/)
})

test('a stall in the warm-up is named, and fails a run by its own limit', async (t) => {
  useSimulatedTime(t)
  const stalls = [{ fromMs: 2_000, untilMs: 6_000 }]
  const named = await run({ stalls })
  assertVerdict(named, 'passed', /warm-up, in which the median latency reached 3\./)
  assert.match(listVerdictCaveats(named).join(), /with a gap of 4\.\d+ s/)
  const limited = await run({ stalls }, { criteria: { blockGapMax: '3s' } })
  assertVerdict(limited, 'failed', /no block for 4\.\d+ s from .*blockGapMax allows 3s/)
})

test('allowed losses are no backlog, unless a fifth of the load is lost', async (t) => {
  useSimulatedTime(t)
  const criteria = { lostMax: 1e6 }
  const lose = (untilMs: number) => [{ fromMs: 20_000, untilMs, kind: 'lost' as const }]
  const schedule = [
    { rate: 150, forMs: 30_000 },
    { rate: 1.5, forMs: 90_000 },
  ]
  for (const shards of [1, 2]) {
    const result = await run({ shards, drops: lose(21_000) }, { schedule, criteria })
    assertVerdict(result, 'passed', /Allowed by criteria.lostMax: 1\d\d lost/)
  }
  const drops = Array.from({ length: 60 }, (_, second) => {
    return { fromMs: 1_000 * second, untilMs: 1_000 * second + 300, kind: 'lost' as const }
  })
  assertVerdict(await run({ drops }, { criteria }), 'overloaded', /committed only (?:6|7)\d/)
  assertVerdict(await run({ drops: lose(55_000) }, { criteria }), 'failed', /for 3\d\.\d s/)
  assert.notEqual(
    (await run({ drops: [{ fromMs: 48_000, untilMs: 60_000, kind: 'lost' }] }, { criteria }))
      .verdict.kind,
    'passed',
  )
})

test('a drift decides only if it nears a limit, or if steadiness is asked for', async (t) => {
  useSimulatedTime(t)
  const drifting = { delayMs: (atMs: number) => 20 + atMs / 1_000 }
  const far = await run(drifting, { criteria: { p99Max: '1500ms' } })
  assertVerdict(far, 'passed', /Note: .*median latency rises/)
  assertVerdict(await run(drifting, { criteria: { steady: true } }), 'notSteady', /latency rises/)
  const leaking = { delayMs: (atMs: number) => atMs / 60 }
  assertVerdict(await run(leaking, { criteria: { p99Max: '1500ms' } }), 'notSteady', /would cross/)
})

test('a rising schedule that is carried meets its limit', async (t) => {
  useSimulatedTime(t)
  const schedule = [{ rate: 10, toRate: 150, forMs: 40_000 }]
  const result = await run({ delayMs: () => 2_000 }, { schedule, criteria: { p99Max: '4s' } })
  assertVerdict(result, 'passed')
})

test('expired transactions are excused only beyond f, in that shard and in transfers to it', async (t) => {
  useSimulatedTime(t)
  const drops = [{ shard: 0, fromMs: 20_000, untilMs: 24_000, kind: 'expired' } as const]
  const kindWith = async (crossShare: number, ...events: ReturnType<typeof stop>[]) =>
    (await run({ shards: 2, crossShare, drops }, { events })).verdict.kind
  assert.equal(await kindWith(0, stop(['0/1'], 15_000, 25_000)), 'failed')
  assert.equal(await kindWith(0, stop(['0/1', '0/2'], 15_000, 25_000)), 'passed')
  assert.equal(await kindWith(0, stop(['1/1', '1/2'], 15_000, 25_000)), 'failed')
  assert.equal(await kindWith(1, stop(['1/1', '1/2'], 15_000, 25_000)), 'passed')
  assert.equal(await kindWith(0, stop(['0/1', '0/2'], 35_000, 45_000)), 'failed', 'it came later')
})

test('an outage of one shard does not excuse the overload or the backlog of another', async (t) => {
  useSimulatedTime(t)
  const schedule = [{ rate: 100, forMs: 60_000 }]
  const outage = { shard: 1, fromMs: 10_000, untilMs: 100_000 }
  const events = [stop(['1/0', '1/1'], outage.fromMs, outage.untilMs)]
  const runAt = (capacity: number, crossShare = 0) => {
    const slowdowns = [{ shard: 0, fromMs: 0, untilMs: 60_000, capacity }]
    const chain = { shards: 2, crossShare, slowdowns, stalls: [outage] }
    return run(chain, { schedule, events, criteria: { steady: true } })
  }
  assertVerdict(await runAt(25), 'overloaded')
  assertVerdict(await runAt(43), 'notSteady', /shards without a fault were behind by \d+/)
  assertVerdict(await runAt(200, 0.7), 'passed')
})

test('a brief outage does not make an overloaded run pass', async (t) => {
  useSimulatedTime(t)
  const changes = {
    schedule: [{ rate: 300, forMs: 20_000 }],
    events: [stop(['0/0', '0/1'], 4_000, 5_000)],
  }
  const stalls = [{ fromMs: 4_000, untilMs: 5_000 }]
  assertVerdict(await run({ capacity: 120, stalls }, changes), 'undecided', /from an overload/)
  assertVerdict(await run({ capacity: 330, stalls }, changes), 'passed')
})

test('a short run that ends during a view change is overloaded only if it was before', async (t) => {
  useSimulatedTime(t)
  const stalls = [{ fromMs: 14_500, untilMs: 20_500 }]
  const runAt = (capacity: number) =>
    run({ blockMs: 1_000, capacity, stalls }, { schedule: [{ rate: 100, forMs: 20_000 }] })
  assertVerdict(await runAt(1_000), 'passed', /no block for [67]\.\d+ s/)
  assertVerdict(await runAt(70), 'overloaded')
})

test('a queue from the warm-up does not raise the rate', async (t) => {
  useSimulatedTime(t)
  const stalls = [{ fromMs: 3_000, untilMs: 12_000 }]
  const { committedPerSecond, offeredPerSecond } = await run({ stalls })
  assert.ok(Math.abs(committedPerSecond / offeredPerSecond - 1) < 0.02, `${committedPerSecond}`)
  const slowdowns = [{ fromMs: 38_000, untilMs: 60_000, capacity: 20 }]
  assertVerdict(await run({ stalls, slowdowns }), 'overloaded')
})

test('a few stalls in a row do not pass for slow blocks', async (t) => {
  useSimulatedTime(t)
  const stalls = [1_500, 31_000].map((fromMs) => ({ fromMs, untilMs: fromMs + 28_500 }))
  assertVerdict(await run({ blockMs: 1_000, capacity: 1e5, stalls }), 'undecided', /from stalls/)
  const schedule = [{ rate: 10, forMs: 180_000 }]
  assertVerdict(await run({ blockMs: 12_000 }, { schedule }), 'passed')
})

test('a backlog that grows late or behind a stall keeps a limit from being met', async (t) => {
  useSimulatedTime(t)
  const changes = { criteria: { committedPerSecondMin: 40 } }
  const slowdowns = [{ fromMs: 51_000, untilMs: Infinity, capacity: 15 }]
  assertVerdict(await run({ slowdowns }, changes), 'notSteady', /backlog grows/)
  const delayMs = (atMs: number) => 0.054 * atMs
  for (const fromMs of [5_000, 18_000, 30_000, 42_000]) {
    const stalls = [{ fromMs, untilMs: fromMs + 7_000 }]
    assertVerdict(await run({ delayMs, stalls }, changes), 'notSteady', /backlog grows/)
  }
})

test('the queue that a stall leaves does not hide a slow growth of the backlog', async (t) => {
  useSimulatedTime(t)
  const changes = {
    schedule: [{ rate: 50, forMs: 30_000 }],
    criteria: { committedPerSecondMin: 40 },
  }
  const table = [
    { chain: { seed: 86, capacity: 48.9 }, stall: { fromMs: 0, untilMs: 4_600 } },
    {
      chain: { seed: 47, delayMs: (atMs: number) => 0.0439 * atMs },
      stall: { fromMs: 14_900, untilMs: 21_100 },
    },
  ]
  for (const { chain, stall } of table) {
    assertVerdict(await run(chain, changes), 'notSteady', /backlog grows/)
    assertVerdict(await run({ ...chain, stalls: [stall] }, changes), 'notSteady', /backlog grows/)
  }
})

test('a limit on gaps below two seconds is missed by a stall, and met without one', async (t) => {
  useSimulatedTime(t)
  const changes = { criteria: { blockGapMax: '1s' } }
  assertVerdict(await run({}, changes), 'passed')
  const stalls = [{ fromMs: 20_000, untilMs: 21_500 }]
  assertVerdict(await run({ stalls }, changes), 'failed', /no block for 1\.\d+ s .*allows 1s/)
})

test('a burst near the end is no trend', async (t) => {
  useSimulatedTime(t)
  const burst = { rate: 200, everyMs: 25_000, forMs: 1_000 }
  const changes = { schedule: [{ rate: 50, forMs: 60_000, burst }], criteria: { p99Max: '1600ms' } }
  for (const seed of [1, 2, 3]) assertVerdict(await run({ seed, capacity: 100 }, changes), 'passed')
})

test('a shard for which nothing waits has no gap', async (t) => {
  useSimulatedTime(t)
  const stalls = [{ shard: 1, fromMs: 3_000, untilMs: 50_000 }]
  const result = await run({ shards: 2, burst: { first: 10, count: Infinity }, stalls })
  assertVerdict(result, 'passed')
  assert.deepEqual(result.blockGaps, [])
})

test('a shard that does not resume is excused for 10 s after its fault', async (t) => {
  useSimulatedTime(t)
  const changes = {
    schedule: [{ rate: 20, forMs: 150_000 }],
    events: [stop(['0/0', '0/1'], 5_000, 10_000)],
  }
  assertVerdict(await run({ stalls: [{ fromMs: 5_000, untilMs: 39_000 }] }, changes), 'passed')
  const late = await run({ stalls: [{ fromMs: 5_000, untilMs: 75_000 }] }, changes)
  assertVerdict(late, 'failed', /no block for 55\.\d s from 20\.0 s/)
})

test('a crash fails a run, an eviction is named, and evictions beyond f make it invalid', async (t) => {
  useSimulatedTime(t)
  const times = { fromMs: 10_000, untilMs: 50_000 }
  const crash = await run({}, { events: [{ kind: 'restart', ...times }] })
  assertVerdict(crash, 'failed', /^A validator ended unasked at 10\.0 s/)
  const evict = (id: string) => ({ kind: 'eviction' as const, stopped: [id], ...times })
  assertVerdict(await run({}, { events: [evict('0/1')] }), 'passed', /Meanwhile, at 10\.0 s: evict/)
  assertVerdict(await run({ stalls: [times] }, { events: [evict('0/1')] }), 'failed')
  for (const other of [evict('0/2'), stop(['0/2'], 10_000, 50_000)])
    assertVerdict(await run({ stalls: [times] }, { events: [evict('0/1'), other] }), 'invalid')
})

test('a run that commits less than 80 % is overloaded without any criterion', async (t) => {
  useSimulatedTime(t)
  const runAt = (capacity: number, forMs: number) =>
    run({ capacity }, { schedule: [{ rate: 600, forMs }] })
  const overloaded = await runAt(130, 10_000)
  assertVerdict(overloaded, 'overloaded', /committed only 2\d[.\d]* % of what was offered/)
  assert.equal(verdictExitCode(overloaded.verdict), 3)
  assertVerdict(await runAt(460, 30_000), 'overloaded')
  assertVerdict(await runAt(500, 30_000), 'notSteady', /the backlog grows by 1\d/)
  const slow = { capacity: 450, delayMs: () => 3_000 }
  assertVerdict(await run(slow, { schedule: [{ rate: 600, forMs: 10_000 }] }), 'overloaded')
  const brief = await run({ delayMs: () => 4_000 }, { schedule: [{ rate: 50, forMs: 8_000 }] })
  assertVerdict(brief, 'passed')
})

test('a p99 of too few transactions is neither given nor judged', async (t) => {
  useSimulatedTime(t)
  const few = await run({}, { schedule: [{ rate: 3, forMs: 60_000 }], criteria: { p99Max: '5s' } })
  assertVerdict(few, 'undecided', /A p99 needs 299 transactions/)
  assert.equal(few.latency.summary?.p99Ms, null)
  assert.ok(few.series.latencyByKind.every(({ p99Ms }) => p99Ms.every((ms) => ms === null)))
})

test('a comparison goes by the verdicts first', async (t) => {
  useSimulatedTime(t)
  const options = { tolerance: 0.05 }
  const passed = [{ name: 'a', result: await run({}) }]
  const events = [{ kind: 'restart', fromMs: 1_000, untilMs: 2_000 } as const]
  const failed = [{ name: 'b', result: await run({}, { events }) }]
  assert.equal(compareRuns(passed, failed, options).outcome, 'worse')
  assert.equal(compareRuns(failed, passed, options).outcome, 'better')
  const overloaded = [{ name: 'c', result: await run({ capacity: 30 }) }]
  assert.equal(compareRuns(failed, overloaded, options).outcome, 'undecided')
})

test('a harmless fault has no backlog to catch up on, however slow the blocks are', async (t) => {
  useSimulatedTime(t)
  for (const blockMs of [100, 1_000, 1_030, 5_000]) {
    const changes = {
      schedule: [{ rate: 50, forMs: 100_000 }],
      events: [stop(['0/1'], 30_000, 40_000)],
    }
    const catchUpMs = async (chain: Partial<IdealChain>) =>
      (await run({ blockMs, capacity: 100, ...chain }, changes)).events[0]?.effect?.catchUpMs ?? NaN
    for (const seed of [1, 2, 3]) assert.equal(await catchUpMs({ seed }), 0, `${blockMs} ms`)
    // At twice the offered rate, the backlog of a 15 s stall takes 15 s to commit.
    const ms = await catchUpMs({ stalls: [{ fromMs: 30_000, untilMs: 45_000 }] })
    assert.ok(Math.abs(ms - 30_000) <= 2_500 + blockMs, `${blockMs} ms: ${ms} ms`)
  }
})

test('a queue that still holds an overload has not recovered', async (t) => {
  useSimulatedTime(t)
  const { overload } = await search(CHAIN, { overload: true })
  assert.equal(overload?.recoveredAfterMs, null)
  assert.ok((overload.backlogAfter ?? 0) > 14_000)
  assert.match(describeOverloadRecovery(overload), /^not recovered: .* shrinking by [3-6]\d\/s$/)
})

test('a search is not decided by the slowest of a few transfers', async (t) => {
  useSimulatedTime(t)
  const delayMs = (_: number, isCredit: boolean) => (isCredit ? 2_500 : 0)
  const chain = { ...CHAIN, shards: 2, delayMs }
  const rare = await search({ ...chain, crossShare: 0.002 }, {})
  assert.ok((rare.knee?.value ?? 0) > 350, JSON.stringify(rare.knee))
  const common = await search({ ...chain, crossShare: 0.5 }, {})
  assert.equal(common.limit, 'floor')
})

test('a search goes on beyond a rate whose trial meets a burst of the trace', async (t) => {
  useSimulatedTime(t)
  // At 400/s the burst falls into the window, and at 800/s into the warm-up.
  const chain = { ...CHAIN, shards: 8, burst: { first: 1_250, count: 320 } }
  const { knee, trials } = await search(chain, { p99Max: '700ms' })
  assert.partialDeepStrictEqual(trials[2], { rate: 400, outcome: 'missed' })
  assert.ok(
    (knee?.value ?? 0) > 800,
    JSON.stringify(trials.map(({ rate, reason }) => [rate, reason])),
  )
})

test('every trial of a search is signed before it starts', async (t) => {
  useSimulatedTime(t)
  const plan = planSearch(resolveSearchRequest(SearchSpec.parse({ rateMin: 20, rateMax: 40 })))
  const signsBefore = new Set<boolean>()
  await findKnee(
    (context) => {
      signsBefore.add(context.demand.mode === 'open' && context.demand.signsBefore)
      return idealChain(CHAIN)(context)
    },
    { ...idealOptions(1), ...plan },
  )
  assert.deepEqual([...signsBefore], [true])
})

test('empty blocks while transactions wait are named, and fail a run like a gap', async (t) => {
  useSimulatedTime(t)
  const slowdowns = [{ fromMs: 20_000, untilMs: 29_000, capacity: 0 }]
  const named = await run({ slowdowns })
  assertVerdict(
    named,
    'passed',
    /made blocks, but left its transactions waiting for 8\.00 s from 21\.0 s/,
  )
  assert.match(listVerdictCaveats(named).join(), /with a gap of 8\.00 s/)
  const limited = await run({ slowdowns }, { criteria: { blockGapMax: '5s' } })
  assertVerdict(limited, 'failed', /transactions waiting .*blockGapMax allows 5s/)
  const stalls = [{ fromMs: 23_000, untilMs: 27_000 }]
  const divided = await run({ slowdowns, stalls }, { criteria: { blockGapMax: '5s' } })
  assertVerdict(divided, 'failed', /transactions waiting for 8\.00 s/)
  const late = await run({ delayMs: () => 8_000 }, { criteria: { blockGapMax: '5s' } })
  assertVerdict(late, 'passed')
})

test('stragglers do not divide a time of empty blocks, but a cleared queue does', async (t) => {
  useSimulatedTime(t)
  const changes = { schedule: [{ rate: 30, forMs: 180_000 }] }
  const empty = (fromMs: number, untilMs: number) => ({ fromMs, untilMs, capacity: 0 })
  // The stall holds the second halves of some transfers back until the blocks are empty.
  const stalls = [{ fromMs: 40_000, untilMs: 60_000 }]
  const chain = { shards: 2, crossShare: 0.3, delayMs: () => 300, stalls }
  const held = await run({ ...chain, slowdowns: [empty(50_000, 85_000)] }, changes)
  assertVerdict(held, 'failed', /transactions waiting for 4\d\.0 s/)
  const trickle = await run({ slowdowns: [empty(40_000, 60_000), empty(60_100, 80_000)] }, changes)
  assertVerdict(trickle, 'failed', /transactions waiting for 3\d\.0 s/)
  const cleared = await run({ slowdowns: [empty(40_000, 60_000), empty(65_000, 85_000)] }, changes)
  assertVerdict(cleared, 'passed', /transactions waiting for 1\d\.0 s/)
})

test('blocks that stay far apart after an outage, until the load ends, leave a run undecided', async (t) => {
  useSimulatedTime(t)
  const events = [stop(['0/0', '0/1'], 20_000, 35_000)]
  const stallUntil = (count: number) => [
    { fromMs: 20_000, untilMs: 35_000 },
    ...Array.from({ length: count }, (_, i) => {
      return { fromMs: 35_150 + 7_000 * i, untilMs: 42_000 + 7_000 * i }
    }),
  ]
  const slow = await run({ capacity: 10_000, stalls: stallUntil(4) }, { events })
  assertVerdict(slow, 'undecided', /still made blocks 6\.\d+ s apart.*caught up: not before/s)
  const recovered = await run({ capacity: 10_000, stalls: stallUntil(2) }, { events })
  assertVerdict(recovered, 'passed', /caught up: after (29|30)\.0 s/)
})

test('a search fails by a loss or a stall at a rate that it carries in another trial', async (t) => {
  useSimulatedTime(t)
  const defects = {
    '\\d+ lost': { drops: [{ fromMs: 4_000, untilMs: 4_200, kind: 'lost' as const }] },
    'no block for 3\\d': { stalls: [{ fromMs: 4_000, untilMs: 40_000 }] },
  }
  for (const [words, defect] of Object.entries(defects)) {
    const plan = planSearch(
      resolveSearchRequest(SearchSpec.parse({ overload: false, rateMin: 50 })),
    )
    let trials = 0
    const figures = await findKnee(
      (context) => idealChain({ ...CHAIN, ...(trials++ === 0 && defect) })(context),
      { ...idealOptions(1, 1, {}), ...plan },
    )
    assertVerdict(judgeRun(figures), 'failed', new RegExp(words))
  }
})

test('refusals that cluster in the window are no overload', async (t) => {
  useSimulatedTime(t)
  const drops = [{ fromMs: 12_000, untilMs: 55_000, kind: 'refused' as const }]
  const result = await run({ drops }, { criteria: { failedMax: '80%' } })
  assertVerdict(result, 'passed', /Allowed by criteria.failedMax/)
  const carried = result.verdict.criteria.find(({ name }) => name === 'carried')
  assert.match(carried?.measured ?? '', /^(9\d|100).* not counting what failed/)
})

test('a chain that has stopped gets no advice to lower the rate', async (t) => {
  useSimulatedTime(t)
  const { verdict } = await run({ stalls: [{ fromMs: 20_000, untilMs: Infinity }] })
  assert.equal(verdict.kind, 'failed')
  assert.doesNotMatch(formatVerdictMessage(verdict), /lower/i)
})

test('a shorter gap at the end of the load does not hide the longest gap of a fault', async (t) => {
  useSimulatedTime(t)
  const stalls = [
    { fromMs: 45_000, untilMs: 53_000 },
    { fromMs: 55_000, untilMs: 61_000 },
  ]
  const { events } = await run({ stalls }, { events: [stop(['0/1'], 45_000, 52_000)] })
  assert.equal(Math.round((events[0]?.effect?.blockGapMs ?? 0) / 1_000), 8)
})

test('a suspension decides a run unless it is a hiccup, and is named as the cause', async (t) => {
  useSimulatedTime(t)
  const suspend = (forMs: number, changes = {}) =>
    run({ suspension: { fromMs: 20_000, untilMs: 20_000 + forMs } }, changes)
  for (const forMs of [5_000, 35_000, 90_000])
    assertVerdict(await suspend(forMs), 'generatorLimited', /^The load generator did not run for/)
  assertVerdict(await suspend(1_300), 'passed', /Note: The load generator did not run for 1\.3/)
  assertVerdict(
    await suspend(1_300, { criteria: { blockGapMax: '1s' } }),
    'undecided',
    /if it stood still/,
  )
})

test('a suspension after the schedule loses no transaction', async (t) => {
  useSimulatedTime(t)
  const suspension = { fromMs: 60_100, untilMs: 130_000 }
  const result = await run({ suspension, stalls: [{ fromMs: 59_000, untilMs: 131_000 }] })
  assert.equal(result.counts.lost, 0)
  assertVerdict(result, 'generatorLimited')
})

test('events keep their times across a jump of the clock, and a crash is never dropped', async (t) => {
  useSimulatedTime(t)
  for (const byMs of [600_000, -600_000]) {
    const clockJump = { atMs: 4_000, byMs }
    const outage = { fromMs: 10_000, untilMs: 45_000 }
    const events = [stop(['0/0', '0/1'], outage.fromMs, outage.untilMs)]
    const excused = await run({ clockJump, stalls: [outage] }, { events })
    assertVerdict(excused, 'clockJumped', /Meanwhile, at 10\.0 s/)
    const crash = { kind: 'restart', fromMs: 7_000, untilMs: 8_000 } as const
    assertVerdict(await run({ clockJump }, { events: [crash] }), 'failed', /unasked at 7\.00 s/)
  }
  const late = { kind: 'restart', fromMs: 900_000, untilMs: 901_000 } as const
  assertVerdict(await run({}, { events: [late] }), 'failed')
})

test('an outage that begins when a partition heals has no excuse', async (t) => {
  useSimulatedTime(t)
  const changes = { events: [stop(['0/0', '0/1'], 20_000, 28_000)] }
  const stalls = [{ fromMs: 27_900, untilMs: 31_100 }]
  const named = await run({ stalls }, changes)
  assertVerdict(named, 'passed', /no block for 3\.\d+ s from 28\.0 s/)
  assert.doesNotMatch(formatVerdictMessage(named.verdict), /than it tolerates/)
  const limited = await run({ stalls }, { ...changes, criteria: { blockGapMax: '2s' } })
  assertVerdict(limited, 'failed')
})

test('a recovery is excused while the lag falls', async (t) => {
  useSimulatedTime(t)
  const stalls = [{ fromMs: 5_000, untilMs: 25_000 }]
  const drops = [{ fromMs: 40_000, untilMs: 41_000, kind: 'expired' } as const]
  const changes = {
    schedule: [{ rate: 50, forMs: 100_000 }],
    events: [stop(['0/0', '0/1'], 5_000, 25_000)],
  }
  assertVerdict(await run({ stalls, drops, capacity: 75 }, changes), 'passed')
  assertVerdict(await run({ stalls, drops, capacity: 500 }, changes), 'failed', /expired/)
})

test('empty blocks in one of several shards fail a run', async (t) => {
  useSimulatedTime(t)
  const slowdowns = [{ shard: 2, fromMs: 20_000, untilMs: 55_000, capacity: 0 }]
  const result = await run({ shards: 8, slowdowns }, { schedule: [{ rate: 50, forMs: 120_000 }] })
  assertVerdict(result, 'failed', /^Shard 2 made blocks, but left its transactions waiting for 3/)
})

test('a latency that steps up once is no growing backlog', async (t) => {
  useSimulatedTime(t)
  for (const stepMs of [20_000, 35_000, 45_000, 52_000])
    assertVerdict(await run({ delayMs: (atMs) => (atMs < stepMs ? 50 : 1_900) }), 'passed')
})

test('another client on the load’s nonces never fails the chain', async (t) => {
  useSimulatedTime(t)
  const displace = (untilMs: number) =>
    run({ drops: [{ fromMs: 20_000, untilMs, kind: 'displaced' }] })
  assertVerdict(await displace(20_200), 'passed', /Note: .*another client/)
  assertVerdict(await displace(40_000), 'invalid', /another client/)
})

const LONG = { schedule: [{ rate: 50, forMs: 150_000 }] }

test('transfers between shards that stand still fail a run, unless a fault excuses it', async (t) => {
  useSimulatedTime(t)
  const delayMs = (atMs: number, isCredit: boolean) =>
    isCredit && atMs > 30_000 && atMs < 90_000 ? 90_000 - atMs : 20
  const held = { shards: 2, crossShare: 0.3, delayMs }
  assertVerdict(await run(held, LONG), 'failed', /transfers from shard \d to others waiting for 5/)
  const events = [stop(['1/0', '1/1'], 30_000, 90_000)]
  assertVerdict(await run(held, { ...LONG, events }), 'passed')
  const slowdowns = [{ shard: 2, fromMs: 30_000, untilMs: 90_000, capacity: 0 }]
  const starved = await run({ shards: 8, crossShare: 1, slowdowns }, LONG)
  assertVerdict(starved, 'failed', /transfers from shard 2 to others/)
})

test('an empty block does not divide a stall', async (t) => {
  useSimulatedTime(t)
  const slowdowns = [{ fromMs: 40_000, untilMs: 85_000, capacity: 0 }]
  const stalls = [
    { fromMs: 40_000, untilMs: 62_000 },
    { fromMs: 62_300, untilMs: 85_000 },
  ]
  assertVerdict(await run({ slowdowns, stalls }, LONG), 'failed', /waiting for 4\d/)
})

test('empty blocks fail a run also in its last second, and in the coarse series of a long run', async (t) => {
  useSimulatedTime(t)
  const last = [{ fromMs: 59_000, untilMs: 110_000, capacity: 0 }]
  for (const seed of [1, 2, 3, 4])
    assertVerdict(await run({ seed, slowdowns: last }), 'failed', /waiting for [45]\d/)
  const slowdowns = [{ shard: 2, fromMs: 1_001_000, untilMs: 1_054_000, capacity: 0 }]
  const schedule = [{ rate: 8, forMs: 2_100_000 }]
  const result = await run({ blockMs: 1_000, shards: 32, slowdowns }, { schedule })
  assert.equal(result.series.byShard?.[2]?.intervalMs, 8_000)
  assertVerdict(result, 'failed', /^Shard 2/)
})

test('empty blocks fail a run although its backlog no longer grows', async (t) => {
  useSimulatedTime(t)
  const slowdowns = [{ fromMs: 59_900, untilMs: 110_000, capacity: 0 }]
  for (const seed of [1, 2, 3, 4])
    assertVerdict(await run({ seed, blockMs: 500, slowdowns }), 'failed', /waiting for [45]\d/)
})

test('the pause of a resharding does not excuse a stall that began before it', async (t) => {
  useSimulatedTime(t)
  const stalls = [{ fromMs: 20_000, untilMs: 61_000 }]
  const pause = { fromMs: 60_000, untilMs: 63_000 }
  assertVerdict(await run({ stalls, pause }, LONG), 'failed', /stage 1 confirmed no block for 40/)
})

test('a shard’s recovery is excused while another shard’s outage raises the whole lag', async (t) => {
  useSimulatedTime(t)
  const stalls = [
    { shard: 0, fromMs: 20_000, untilMs: 50_000 },
    { shard: 1, fromMs: 45_000, untilMs: 90_000 },
  ]
  const events = stalls.map(({ shard, fromMs, untilMs }) =>
    stop([`${shard}/0`, `${shard}/1`], fromMs, untilMs),
  )
  const drops = [{ shard: 0, fromMs: 65_000, untilMs: 67_000, kind: 'expired' } as const]
  const chain = { shards: 2, capacity: 45, stalls, drops }
  assertVerdict(await run(chain, { ...LONG, events }), 'passed')
})

test('the overload of a short load shows while its queue drains', async (t) => {
  useSimulatedTime(t)
  const cases = [
    { blockMs: 100, forMs: 2_000, capacity: 40 },
    { blockMs: 100, forMs: 3_000, capacity: 60 },
    { blockMs: 100, forMs: 5_000, capacity: 10 },
    { blockMs: 1_000, forMs: 5_000, capacity: 25 },
    { blockMs: 2_000, forMs: 8_000, capacity: 60 },
  ]
  for (const { blockMs, forMs, capacity } of cases) {
    const load = { schedule: [{ rate: 100, forMs }] }
    assertVerdict(await run({ blockMs, capacity }, load), 'overloaded')
    assertVerdict(await run({ blockMs, capacity: 120 }, load), 'passed')
  }
})

test('slow transfers between shards that finish after a short load are no queue', async (t) => {
  useSimulatedTime(t)
  const delayMs = (_: number, isCredit: boolean) => (isCredit ? 3_000 : 0)
  const load = { schedule: [{ rate: 100, forMs: 4_000 }] }
  assertVerdict(await run({ shards: 4, crossShare: 0.3, delayMs }, load), 'passed')
})

test('an overload does not pass for lack of judged time', async (t) => {
  useSimulatedTime(t)
  const brief = { schedule: [{ rate: 50, forMs: 5_000 }] }
  const slowdowns = [{ fromMs: 0, untilMs: 9_000, capacity: 1 }]
  assertVerdict(await run({ capacity: 500, slowdowns }, brief), 'undecided', /too short/)
  assertVerdict(await run({ delayMs: () => 4_000 }, brief), 'passed')
  const events = [stop(['0/0', '0/1'], 1_000, 2_000)]
  const excused = { schedule: [{ rate: 50, forMs: 12_000 }], events }
  const stalls = [{ fromMs: 1_000, untilMs: 6_000 }]
  assertVerdict(await run({ capacity: 25, stalls }, excused), 'undecided', /from an overload/)
  assertVerdict(await run({ stalls }, excused), 'passed')
})

test('rare arrivals in each of many shards are no overload', async (t) => {
  useSimulatedTime(t)
  const chain = { shards: 64, blockMs: 1_000, crossShare: 0.3, delayMs: () => 500 }
  const schedule = [{ rate: 64, forMs: 12_000 }]
  for (const seed of [1, 2, 3]) assertVerdict(await run({ ...chain, seed }, { schedule }), 'passed')
})

test('a search stops where one of many shards is overloaded, whatever latency it allows', async (t) => {
  useSimulatedTime(t)
  const slowdowns = [{ shard: 2, fromMs: 0, untilMs: Infinity, capacity: 5 }]
  const chain = { blockMs: 400, seed: 1, shards: 32, capacity: 50, slowdowns }
  const { knee } = await search(chain, { rateMin: 100, p99Max: '60s' })
  // That shard is full at 160/s.
  assert.ok(knee !== null && knee.value > 120 && knee.value < 260, JSON.stringify(knee))
})

test('one of many shards that carries half of its transfers to others is overloaded', async (t) => {
  useSimulatedTime(t)
  const slowdowns = [{ shard: 2, fromMs: 0, untilMs: Infinity, capacity: 2.5 }]
  const load = { schedule: [{ rate: 320, forMs: 40_000 }] }
  const chain = { shards: 64, blockMs: 400, crossShare: 1 }
  assertVerdict(await run({ ...chain, slowdowns }, load), 'overloaded', /from shard 2 to others/)
  assertVerdict(await run(chain, load), 'passed')
})

test('a chain that falls far behind does not pass by catching up later', async (t) => {
  useSimulatedTime(t)
  const slowFor = (ms: number) => {
    const slowdowns = [{ fromMs: 20_000, untilMs: 20_000 + ms, capacity: 10 }]
    return run({ capacity: 1_000, slowdowns }, LONG)
  }
  assertVerdict(await slowFor(90_000), 'overloaded', /fell .* behind with its load/)
  assertVerdict(await slowFor(15_000), 'passed')
})

test('an outage that outlasts the run is not told as the chain’s loss', async (t) => {
  useSimulatedTime(t)
  const stalls = [{ fromMs: 30_000, untilMs: Infinity }]
  const events = [stop(['0/0', '0/1'], 30_000, 3_600_000)]
  assertVerdict(await run({ stalls }, { events }), 'undecided', /still beyond its tolerance/)
  assertVerdict(await run({ stalls }), 'failed')
})
