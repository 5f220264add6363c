import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  estimatePairedChange,
  findSmallestDetectableChange,
  type Pair,
} from '../../src/analysis/paired.ts'
import { compareRuns, Comparison } from '../../src/report/compare.ts'
import type { NamedResult } from '../../src/report/compared-runs.ts'
import type { LoadResult } from '../../src/result/result.ts'
import { normals } from './synthetic-run.ts'
import { exampleResult, exampleSearchResult } from '../example-result.ts'

const BASE: LoadResult = exampleResult()
const OPTIONS = { tolerance: 0.05 }

/** The rounds of one side, whose median latency varies by a share around `p50Ms`. */
function runs(seed: number, p50Ms: number, noise = 0.005, rounds = 6): NamedResult[] {
  const normal = normals(1_000_003 * seed)
  return Array.from({ length: rounds }, (_, round) => {
    const value = p50Ms * Math.exp(noise * normal())
    const estimate = { value, low: 0.99 * value, high: 1.01 * value, confidence: 0.95 }
    const byKind = BASE.latency.byKind.map((each) => ({ ...each, p50Ms: estimate }))
    const result = { ...BASE, round: String(round), latency: { ...BASE.latency, byKind } }
    return { name: `run ${round} of ${seed}`, result }
  })
}

function change(side: readonly NamedResult[], edit: (result: LoadResult) => Partial<LoadResult>) {
  return side.map(({ name, result }) => ({ name, result: { ...result, ...edit(result) } }))
}

function judge(before: readonly NamedResult[], after: readonly NamedResult[]) {
  return compareRuns(before, after, OPTIONS).outcome
}

test('the interval of a ratio is that of Student on the logarithms', () => {
  // The logarithms have a mean of 0.1165 and an error of 0.0287, and t(3) is 3.182.
  const { value, low, high } = estimatePairedChange([
    [10, 11],
    [20, 23],
    [30, 36],
    [40, 42],
  ])
  assert.deepEqual(
    [value, low, high].map((each) => each.toFixed(3)),
    ['1.124', '1.025', '1.231'],
  )
  assert.deepEqual(estimatePairedChange([[10, 11]]), {
    kind: 'ratio',
    value: 1.1,
    low: 0,
    high: Infinity,
  })
  assert.equal(
    estimatePairedChange([
      [0, 5],
      [1, 6],
    ]).kind,
    'difference',
  )
})

test('the change that some rounds would show is found in four of five comparisons', () => {
  const normal = normals(1)
  const draw = (rounds: number, share: number) =>
    Array.from({ length: rounds }, (): Pair => [1, (1 + share) * Math.exp(0.1 * normal())])
  const pairs = [1, -1, 1, -1, 1, -1].map((sign): Pair => [
    1,
    Math.exp(0.1 * Math.sqrt(5 / 6) * sign),
  ])
  const { share, smallerShare, roundsNeeded } =
    findSmallestDetectableChange(pairs, 0.05) ?? assert.fail()
  for (const [rounds, planted] of [
    [6, share],
    [roundsNeeded ?? 0, smallerShare],
  ] as const) {
    const found = Array.from({ length: 1_000 }, () => estimatePairedChange(draw(rounds, planted)))
    const { length } = found.filter(({ low }) => low > 1)
    assert.ok(length > 750 && length < 870, `${length} of 1,000 in ${rounds} rounds`)
  }
})

test('rounds are better, worse, the same within the tolerance, or undecided', () => {
  const base = runs(1, 300)
  assert.deepEqual(
    [200, 400, 306].map((p50Ms) => judge(base, runs(2, p50Ms))),
    ['better', 'worse', 'same'],
  )
  assert.equal(compareRuns(base, runs(2, 306), { tolerance: 0 }).outcome, 'worse')
  const noisy = compareRuns(runs(1, 300, 0.4), runs(2, 330, 0.4), OPTIONS)
  assert.equal(noisy.outcome, 'undecided')
  assert.deepEqual(Comparison.parse(JSON.parse(JSON.stringify(noisy))), noisy)
})

test('equal sides are called different in at most 5 % of the cases, whatever the tolerance', () => {
  const outcomes = Array.from(
    { length: 100 },
    (_, i) =>
      compareRuns(runs(2 * i + 1, 300, 0.2), runs(2 * i + 2, 300, 0.2), { tolerance: 0 }).outcome,
  )
  assert.ok(outcomes.filter((each) => each === 'better' || each === 'worse').length <= 5)
})

/** Runs of no sweep, one for each median latency. */
function stored(...medians: readonly number[]): NamedResult[] {
  return medians.flatMap((p50Ms, index) =>
    change(runs(index, p50Ms, 0, 1), () => ({ round: undefined, elapsedMs: 30_000 + index })),
  )
}

const HISTORY = stored(280, 290, 300, 310, 320)

test('against few stored runs, only a factor of two is better or worse', () => {
  const few = stored(300)
  assert.equal(compareRuns(few, stored(590), OPTIONS).rule, 'factor')
  assert.deepEqual(
    [149, 160, 590, 601, 3_000].map((p50Ms) => judge(few, stored(p50Ms))),
    ['better', 'expected', 'expected', 'worse', 'worse'],
  )
  assert.equal(judge(HISTORY.slice(1), stored(500)), 'expected')
})

test('against five stored runs, a figure is worse outside their prediction interval', () => {
  const options = { ...OPTIONS, judged: ['insideP50Ms'] }
  const comparison = compareRuns(HISTORY, stored(500), options)
  assert.deepEqual([comparison.rule, comparison.outcome], ['history', 'worse'])
  // The logarithms deviate by 0.0528, and t(4) is 2.601 at 97 %: exp(2.601 · 0.0528 · √1.2).
  const findEnd = ({ metrics }: Comparison) =>
    metrics.find(({ name }) => name === 'insideP50Ms')?.expected?.high ?? assert.fail()
  assert.equal(findEnd(comparison).toFixed(2), '1.16')
  assert.ok(findEnd(compareRuns(HISTORY, stored(500), OPTIONS)) > 1.19, 'widened for two figures')
  assert.equal(judge(HISTORY, stored(330)), 'expected')
  assert.equal(judge(stored(300, 300, 300, 300, 300), stored(312)), 'expected', 'the tolerance')
  assert.deepEqual(Comparison.parse(JSON.parse(JSON.stringify(comparison))), comparison)
})

test('an outlier among the earlier runs hides no tripled figure', () => {
  assert.equal(judge(stored(280, 290, 300, 310, 320, 3_000), stored(1_000)), 'worse')
})

test('the history is the other runs of the same setup that passed', () => {
  const slow = stored(500)
  const failed = change(stored(900), ({ verdict }) => ({ verdict: { ...verdict, kind: 'failed' } }))
  const large = change(stored(901), ({ configuration }) => ({
    configuration: { ...configuration, shards: 9 },
  }))
  const all = [...HISTORY, ...slow, ...failed, ...large]
  const { before, outcome, warnings } = compareRuns(all, slow, OPTIONS)
  assert.deepEqual([before.length, outcome], [5, 'worse'])
  assert.match(warnings.join(), /on both sides.*another testnet or load.*did not pass/)
})

test('stored runs that are invalid, or lack a judged figure, leave the outcome undecided', () => {
  const invalid = change(stored(300), ({ verdict }) => ({
    verdict: { ...verdict, kind: 'invalid' },
  }))
  assert.equal(judge(invalid, stored(3_000)), 'undecided')
  assert.equal(
    compareRuns(HISTORY, stored(300), { ...OPTIONS, judged: ['dealP50Ms'] }).outcome,
    'undecided',
  )
})

test('a run without a latency that its history has is undecided, whatever its CPU time is', () => {
  const keeping = (side: readonly NamedResult[], count: number) =>
    change(side, ({ latency }) => ({
      latency: { ...latency, byKind: latency.byKind.slice(0, count) },
    }))
  const none = keeping(stored(301), 0)
  assert.equal(judge(HISTORY, keeping(stored(301), 1)), 'undecided')
  assert.equal(judge(HISTORY, none), 'undecided')
  assert.equal(judge(HISTORY, [...stored(302), ...none]), 'undecided')
  assert.equal(judge(keeping(HISTORY, 0), none), 'undecided')
  assert.equal(judge(keeping(HISTORY, 1), keeping(stored(301), 1)), 'expected')
  const oneShard = change(keeping(stored(301), 1), ({ configuration }) => ({
    configuration: { ...configuration, shards: 1 },
  }))
  assert.equal(judge(HISTORY, oneShard), 'expected', 'it has no transfers across shards')
})

test('no run is judged against itself', () => {
  const { outcome, warnings } = compareRuns(stored(300), stored(300), OPTIONS)
  assert.equal(outcome, 'undecided')
  assert.match(warnings.join(), /no other run/)
  assert.equal(judge(runs(1, 300), runs(1, 300)), 'undecided')
  assert.equal(judge([...runs(1, 300), ...runs(2, 400)], runs(2, 400)), 'worse')
})

test('the history of a testnet has no runs of another one of the same size', () => {
  const others = change(stored(600, 700, 800, 900, 1_000), () => ({ name: 'other' }))
  const { before, outcome } = compareRuns([...HISTORY, ...others], stored(500), OPTIONS)
  assert.deepEqual([before.length, outcome], [5, 'worse'])
  assert.match(compareRuns(others, stored(800), OPTIONS).warnings.join(), /testnet other/)
  const eachNew = change(HISTORY, ({ elapsedMs }) => ({ name: `local-${elapsedMs}` }))
  assert.equal(compareRuns(eachNew, stored(500), OPTIONS).rule, 'history')
})

test('faults are shown where the runs differ in them', () => {
  const withFault = (name: string) =>
    change(stored(300), () => {
      const text = `delay of 400ms on 0/2 (Fault ${name}, which does not belong to this load test)`
      return { events: [{ kind: 'fault', atMs: 0, text }] }
    })
  const calm = change(stored(300), () => ({ events: [] }))
  assert.deepEqual(compareRuns(calm, withFault('a'), OPTIONS).differences, [
    { name: 'faults', before: ['none'], after: ['delay of 400ms on 0/2'] },
  ])
  assert.deepEqual(compareRuns(withFault('a'), withFault('b'), OPTIONS).differences, [])
})

test('one round decides nothing, also if it is given three times', () => {
  const thrice = (p50Ms: number) => [0, 1, 2].flatMap(() => runs(1, p50Ms, 0, 1))
  const { outcome, before, warnings } = compareRuns(thrice(300), thrice(900), OPTIONS)
  assert.deepEqual([outcome, before.length], ['undecided', 1])
  assert.match(warnings.join(), /it repeats another run/)
})

test('only the judged metrics decide, and one that a side lacks leaves it undecided', () => {
  const judgeBy = (...judged: string[]) =>
    compareRuns(runs(1, 300), runs(2, 600), { ...OPTIONS, judged }).outcome
  assert.equal(judgeBy('committedPerSecond'), 'same')
  assert.equal(judgeBy('committedPerSecond', 'acrossP50Ms'), 'worse')
  assert.equal(judgeBy('committedPerSecond', 'dealP50Ms'), 'undecided')
})

test('a slower side is worse, also if a run of the other one failed', () => {
  const flaky = change(runs(1, 300), ({ round, verdict }) =>
    round === '0' ? { verdict: { ...verdict, kind: 'failed' } } : {},
  )
  assert.deepEqual([judge(flaky, runs(2, 600)), judge(flaky, runs(2, 300))], ['worse', 'better'])
})

test('a CPU time that only one side has leaves the outcome undecided', () => {
  const using = (seed: number, perCoreSecondUsed: number | null) =>
    change(runs(seed, 300), ({ counting }) => ({
      resources: null,
      counting: { ...counting, perCoreSecondUsed },
    }))
  const outcomes = [900, 300, null].map((each) => judge(using(1, 900), using(2, each)))
  assert.deepEqual(outcomes, ['same', 'worse', 'undecided'])
})

test('a side that lost transactions is never better, however quick the others were', () => {
  const losing = change(runs(2, 100), ({ counts }) => ({ counts: { ...counts, lost: 109 } }))
  assert.equal(judge(runs(1, 300), losing), 'undecided')
  assert.equal(judge(runs(1, 30), losing), 'worse')
  assert.match(compareRuns(runs(1, 300), losing, OPTIONS).warnings.join(), /it lost 109 of \d+/)
})

test('recovery is compared by differences, and a side that never recovered is worse', () => {
  let elapsedMs = 30_000
  const side = (catchUpMs: number | null, rounds = 6) =>
    change(runs(1, 300), ({ round }) => {
      const own = Number(round) < rounds ? catchUpMs : 0
      const effect = { lowestPerSecond: 5, blockGapMs: 2_000, catchUpMs: own }
      return { elapsedMs: elapsedMs++, events: [{ kind: 'fault', atMs: 0, text: '', effect }] }
    })
  const { metrics } = compareRuns(side(0), side(9_000), OPTIONS)
  assert.partialDeepStrictEqual(
    metrics.find(({ name }) => name === 'catchUpMs'),
    { outcome: 'worse', change: { kind: 'difference', value: 9_000 } },
  )
  assert.equal(judge(side(9_000), side(null)), 'worse')
  assert.equal(judge(side(9_000), side(null, 1)), 'undecided')
  assert.equal(judge(side(null, 1), side(null)), 'undecided')
})

test('a search that did not find the limit is only a lower bound', () => {
  const searches = (value: number, limit: 'testnet' | 'ceiling') =>
    change(runs(1, 300), () => {
      const { search } = exampleSearchResult()
      const knee = { value, carried: value, missed: 1.02 * value }
      return { search: search && { ...search, knee, limit } }
    })
  const found = searches(2_000, 'testnet')
  assert.equal(judge(found, searches(1_000, 'testnet')), 'worse')
  const byLatency = { ...OPTIONS, judged: ['insideP50Ms'] }
  assert.equal(compareRuns(found, searches(1_000, 'testnet'), byLatency).outcome, 'worse')
  assert.equal(judge(found, searches(4_000, 'ceiling')), 'better')
  assert.equal(judge(searches(4_000, 'ceiling'), found), 'worse')
  assert.equal(judge(found, searches(1_000, 'ceiling')), 'undecided')
  assert.equal(judge(found, searches(2_000, 'ceiling')), 'undecided')
  assert.equal(judge(searches(1_000, 'ceiling'), found), 'undecided')
})

test('a comparison warns of other offered rates, and of figures that were not steady', () => {
  const other = change(runs(2, 300, 0, 1), ({ configuration, steadyState }) => ({
    steadyState: { ...steadyState, kind: 'notSteady' },
    configuration: {
      ...configuration,
      arrivals: { process: 'poisson', schedule: [{ rate: 20, forMs: 30_000 }] },
    },
  }))
  const { warnings } = compareRuns(runs(1, 300, 0, 1), other, OPTIONS)
  assert.match(
    warnings.join('\n'),
    /in doubt \(not steady\)\n.*different rates \(.* against 20\/s\)/,
  )
})

test('a comparison warns of a run that did not pass, and of different sizes and modes', () => {
  const [run] = runs(1, 300)
  assert.ok(run)
  const other: LoadResult = {
    ...run.result,
    verdict: { ...run.result.verdict, kind: 'notSteady' },
    configuration: { ...run.result.configuration, shards: 9, mode: 'dense' },
  }
  const { warnings } = compareRuns([run], [{ name: 'other', result: other }], OPTIONS)
  assert.match(warnings.join('\n'), /other: its verdict is notSteady/)
  assert.match(warnings.join('\n'), /The runs differ in size/)
  assert.match(warnings.join('\n'), /The runs differ in mode/)
})

test('facts that are not the same in all runs are listed with the values of each side', () => {
  const run = (facts: Readonly<Record<string, string>>) => {
    const result = exampleResult()
    const listed = Object.entries(facts).map(([name, value]) => ({ name, value }))
    return {
      name: '',
      result: { ...result, configuration: { ...result.configuration, facts: listed } },
    }
  }
  const { differences } = compareRuns(
    [run({ image: 'a', Kubernetes: '1.34' })],
    [
      run({ image: 'b', Kubernetes: '1.34', limits: '1Gi' }),
      run({ image: 'c', Kubernetes: '1.34' }),
    ],
    OPTIONS,
  )
  assert.deepEqual(differences, [
    { name: 'image', before: ['a'], after: ['b', 'c'] },
    { name: 'limits', before: ['not recorded'], after: ['1Gi', 'not recorded'] },
  ])
})
