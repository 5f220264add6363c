import assert from 'node:assert/strict'
import { test } from 'node:test'
import { compare, Comparison, type NamedResult } from '../../src/report/compare.ts'
import type { LoadResult } from '../../src/result/result.ts'
import { normals } from './synthetic-run.ts'
import { exampleResult, exampleSearchResult } from '../example-result.ts'
import { steadySection } from '../example-sections.ts'

const BASE: LoadResult = exampleResult()

/** A run of some rate and p99 whose batches vary by a share. */
function run(seed: number, rate: number, p99Ms: number, noise: number): NamedResult {
  const normal = normals(seed)
  const vary = (value: number): number => value * (1 + noise * normal())
  const rates = Array.from({ length: 20 }, () => vary(rate))
  const p99s = Array.from({ length: 20 }, () => vary(p99Ms))
  const mean = (values: readonly number[]): number =>
    values.reduce((sum, value) => sum + value) / values.length
  const around = (value: number) => {
    const half = (2.09 * noise * value) / Math.sqrt(20)
    return { value, low: value - half, high: value + half, confidence: 0.95 }
  }
  assert.ok(steadySection.batches !== null)
  return {
    name: `run-${seed}`,
    result: {
      ...BASE,
      committedPerSecond: mean(rates),
      counting: { ...BASE.counting, perCoreSecondUsed: null },
      steadyState: {
        ...steadySection,
        batches: { ...steadySection.batches, count: 20, committedPerSecond: rates },
        committedPerSecond: around(mean(rates)),
      },
      latency: {
        ...BASE.latency,
        byKind: BASE.latency.byKind.map((each) => ({
          ...each,
          p50Ms: around(mean(p99s) / 3),
          p99Ms: around(mean(p99s)),
        })),
      },
    },
  }
}

function runs(
  count: number,
  from: number,
  rate: number,
  of: { p99Ms?: number; noise?: number } = {},
): NamedResult[] {
  const { p99Ms = 300, noise = 0.02 } = of
  return Array.from({ length: count }, (_, i) => run(from + i, rate, p99Ms, noise))
}

test('twice as fast is better, half as fast is worse, the same is the same', () => {
  const base = runs(3, 1, 1_000, { p99Ms: 300, noise: 0.005 })
  const outcome = (after: NamedResult[]) => compare(base, after).outcome
  assert.equal(outcome(runs(3, 10, 2_000, { p99Ms: 200, noise: 0.005 })), 'better')
  assert.equal(outcome(runs(3, 10, 500, { p99Ms: 300, noise: 0.005 })), 'worse')
  assert.equal(
    outcome(runs(3, 10, 1_000, { p99Ms: 600, noise: 0.005 })),
    'worse',
    'latency counts as well',
  )
  assert.equal(outcome(runs(3, 10, 1_000, { p99Ms: 300, noise: 0.005 })), 'same')
  assert.equal(compare(base, base).outcome, 'same')
})

test('each kind of transaction is compared by itself, if both sides have it', () => {
  const [a, slow] = [run(1, 1_000, 300, 0.005), run(1, 1_000, 600, 0.005)]
  const outcomes = (byKind: NamedResult['result']['latency']['byKind']) => {
    const result = { ...a.result, latency: { ...a.result.latency, byKind } }
    const { metrics } = compare([a], [{ name: 'b', result }])
    return metrics.flatMap(({ name, outcome }) =>
      name.endsWith('P50Ms') ? [[name.slice(0, -5), outcome]] : [],
    )
  }
  const inside = a.result.latency.byKind.slice(0, 1)
  assert.deepEqual(outcomes([...inside, ...slow.result.latency.byKind.slice(1)]), [
    ['inside', 'cannotTell'],
    ['across', 'worse'],
  ])
  assert.deepEqual(outcomes(inside), [['inside', 'cannotTell']])
})

test('a side that committed nothing is worse than one that committed', () => {
  const silent = (name: string): NamedResult => ({
    name,
    result: {
      ...BASE,
      committedPerSecond: 0,
      latency: { ...BASE.latency, byKind: [], summary: null },
      steadyState: { ...BASE.steadyState, batches: null },
    },
  })
  assert.equal(compare(runs(1, 1, 1_000), [silent('b')]).outcome, 'worse')
  assert.equal(compare([silent('a')], runs(1, 1, 1_000)).outcome, 'better')
  assert.equal(compare([silent('a')], [silent('b')]).outcome, 'cannotTell')
})

test('figures at different offered rates are not judged, but the knees of searches are', () => {
  const offered = (rate: number, { search } = BASE, forMs = 30_000): NamedResult[] =>
    runs(3, 1, rate, { noise: 0.001 }).map(({ name, result }) => {
      const arrivals = { process: 'poisson' as const, schedule: [{ rate, forMs }] }
      const knee = { value: rate, carried: rate, missed: rate }
      const configuration = { ...result.configuration, arrivals }
      return { name, result: { ...result, configuration, search: search && { ...search, knee } } }
    })
  const lower = compare(offered(40), offered(20))
  assert.equal(lower.outcome, 'cannotTell')
  assert.ok(lower.metrics.every(({ outcome }) => outcome !== 'better' && outcome !== 'worse'))
  assert.match(lower.warnings.join(), /different rates \(40\/s against 20\/s\)/)
  assert.equal(compare(offered(20), offered(40)).outcome, 'cannotTell')
  assert.equal(compare(offered(40), offered(40, BASE, 70_000)).outcome, 'same')
  const search = exampleSearchResult()
  assert.equal(compare(offered(40, search), offered(20, search)).outcome, 'worse')
  assert.equal(compare(offered(20, search), offered(40, search)).outcome, 'better')
})

test('a difference within the noise has the outcome cannotTell', () => {
  const comparison = compare(
    runs(2, 1, 1_000, { p99Ms: 300, noise: 0.4 }),
    runs(2, 20, 1_100, { p99Ms: 300, noise: 0.4 }),
  )
  assert.equal(comparison.outcome, 'cannotTell')
  assert.deepEqual(Comparison.parse(JSON.parse(JSON.stringify(comparison))), comparison)
})

test('false alarms: two sides of the same are called worse at most 4 times of 100', () => {
  const worse = Array.from({ length: 100 }, (_, i) =>
    compare(
      runs(4, 100 * i + 1, 1_000, { p99Ms: 300, noise: 0.05 }),
      runs(4, 100 * i + 50, 1_000, { p99Ms: 300, noise: 0.05 }),
    ),
  ).filter(({ outcome }) => outcome === 'worse')
  assert.ok(worse.length <= 4, `${worse.length}`)
})

test('with one run on each side, its batch means are the sample, and only a large change is told', () => {
  const small = compare(runs(1, 1, 1_000, { noise: 0.01 }), runs(1, 2, 900, { noise: 0.01 }))
  assert.equal(small.outcome, 'cannotTell')
  const comparison = compare(
    runs(1, 1, 1_000, { p99Ms: 300, noise: 0.01 }),
    runs(1, 2, 700, { p99Ms: 300, noise: 0.01 }),
  )
  assert.equal(comparison.metrics[0]?.outcome, 'worse')
  assert.equal(comparison.metrics[0]?.before.runs, 1)
  const [bare] = runs(1, 3, 1_000)
  assert.ok(bare)
  const without = {
    ...bare,
    result: { ...bare.result, steadyState: { ...bare.result.steadyState, batches: null } },
  }
  const unsure = compare([without], [without])
  assert.equal(
    unsure.metrics.find(({ name }) => name === 'committedPerSecond')?.outcome,
    'cannotTell',
  )
  assert.deepEqual(Comparison.parse(JSON.parse(JSON.stringify(unsure))).metrics[0]?.effect.low, -1)
})

test('a significant change below the tolerance counts as the same, but not with tolerance 0', () => {
  const [before, after] = [
    runs(4, 1, 1_000, { p99Ms: 300, noise: 0.001 }),
    runs(4, 9, 990, { p99Ms: 300, noise: 0.001 }),
  ]
  assert.equal(compare(before, after).metrics[0]?.outcome, 'same')
  assert.equal(compare(before, after, 0).metrics[0]?.outcome, 'worse')
})

test('no interval has a figure fall by more than all of it', () => {
  const { metrics } = compare([run(1, 1_000, 3_000, 1)], [run(2, 1_000, 30, 1)])
  assert.equal(Math.min(...metrics.map(({ effect }) => effect.low)), -1)
})

test('a comparison warns of a run that did not pass, and of different sizes and modes', () => {
  const [run] = runs(1, 1, 1_000)
  assert.ok(run)
  const other: LoadResult = {
    ...run.result,
    verdict: { ...run.result.verdict, kind: 'notSteady' },
    configuration: { ...run.result.configuration, shards: 9, mode: 'dense' },
  }
  const { warnings } = compare([run], [{ name: 'other', result: other }])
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
  const { differences } = compare(
    [run({ image: 'a', Kubernetes: '1.34' })],
    [
      run({ image: 'b', Kubernetes: '1.34', limits: '1Gi' }),
      run({ image: 'c', Kubernetes: '1.34' }),
    ],
  )
  assert.deepEqual(differences, [
    { name: 'image', before: ['a'], after: ['b', 'c'] },
    { name: 'limits', before: ['not recorded'], after: ['1Gi', 'not recorded'] },
  ])
})

test('a side that lost transactions is worse, however quick the others were', () => {
  const whole = runs(3, 1, 1_000)
  const losing = runs(3, 4, 1_000, { p99Ms: 100 }).map(({ name, result }) => ({
    name,
    result: { ...result, counts: { ...result.counts, lost: 109 } },
  }))
  const outcomes = (a: readonly NamedResult[], b: readonly NamedResult[]) => {
    const { outcome, metrics } = compare(a, b)
    return [outcome, metrics.find(({ name }) => name === 'insideP99Ms')?.outcome]
  }
  assert.deepEqual(outcomes(whole, losing), ['worse', 'cannotTell'])
  assert.deepEqual(outcomes(losing, whole), ['better', 'cannotTell'])
  assert.deepEqual(outcomes(runs(3, 7, 1_000, { p99Ms: 30 }), losing), ['worse', 'worse'])
  assert.notEqual(compare(losing, losing).outcome, 'worse')
  assert.match(compare(whole, losing).warnings.join(), /run-4: it lost 109 of \d+ transactions/)
})

test('a passed run that was not steady gets a warning, and a run without batches has no interval', () => {
  const steadyState = { ...BASE.steadyState, kind: 'notSteady', batches: null } as const
  const unsettled = { name: 'b', result: { ...BASE, steadyState } }
  const { warnings, metrics } = compare([{ name: 'a', result: BASE }], [unsettled])
  assert.deepEqual(warnings, ['b: its figures are in doubt (not steady)'])
  assert.equal(metrics[0]?.text, '+0.0 % (no interval from one run)')
})

test('skewed intervals of single runs are compared by the ends that face each other', () => {
  const side = ([low = 0, value = 0, high = 0]: readonly number[]) => {
    const p99Ms = { low, value, high, confidence: 0.95 }
    const byKind = BASE.latency.byKind.map((each) => ({ ...each, p99Ms }))
    return [{ name: 'run', result: { ...BASE, latency: { ...BASE.latency, byKind } } }]
  }
  const outcomeOf = (a: readonly number[], b: readonly number[]) =>
    compare(side(a), side(b)).metrics.find(({ name }) => name === 'insideP99Ms')?.outcome
  assert.equal(outcomeOf([11, 12, 28], [13, 28, 29]), 'cannotTell')
  assert.equal(outcomeOf([11, 12, 13], [90, 100, 900]), 'worse')
})

test('a run that is given three times counts once', () => {
  const thrice = (rate: number) => Array.from({ length: 3 }, () => run(1, rate, 300, 0.01))
  const { outcome, before, warnings } = compare(thrice(1_000), thrice(950))
  assert.deepEqual([outcome, before.length], ['cannotTell', 1])
  assert.match(warnings.join(), /run-1: it repeats another run/)
})

test('recovery is compared, also from none, and the only side that did not recover is worse', () => {
  const side = (catchUpMs: number | null) =>
    runs(3, 1, 1_000).map(({ name, result }) => {
      const effect = { lowestPerSecond: 5, blockGapMs: 2_000, catchUpMs }
      const events = [{ kind: 'fault' as const, atMs: 0, text: '', effect }]
      return { name, result: { ...result, events } }
    })
  const slower = compare(side(0), side(9_000)).metrics.find(({ name }) => name === 'catchUpMs')
  assert.deepEqual([slower?.outcome, slower?.text], ['worse', 'from 0'])
  assert.equal(compare(side(9_000), side(null)).outcome, 'worse')
  assert.equal(compare(side(null), side(null)).outcome, 'cannotTell')
})

test('a search that did not find the limit is only a lower bound in a comparison', () => {
  const searches = (value: number, limit: 'testnet' | 'ceiling') =>
    [0, 1, 2].map((run) => {
      const result = exampleSearchResult()
      const knee = { value, carried: value, missed: 1.02 * value }
      const search = result.search && { ...result.search, knee, limit }
      const startedAt = new Date(1_000 * value + run).toISOString()
      return { name: `${limit} ${value} ${run}`, result: { ...result, startedAt, search } }
    })
  const [found, low, high] = [
    searches(2_000, 'testnet'),
    searches(1_000, 'ceiling'),
    searches(4_000, 'ceiling'),
  ]
  assert.equal(compare(found, high).outcome, 'better')
  assert.equal(compare(high, found).outcome, 'worse')
  assert.equal(compare(found, low).outcome, 'cannotTell')
  assert.equal(compare(low, found).outcome, 'cannotTell')
  assert.equal(compare(low, searches(1_001, 'ceiling')).outcome, 'cannotTell')
  assert.equal(compare(found, searches(2_000, 'ceiling')).outcome, 'cannotTell')
  const effectOf = (before: typeof found, after: typeof found) =>
    compare(before, after).metrics.find(({ name }) => name === 'carriedPerSecond')?.effect
  assert.equal(effectOf(found, high)?.high, 1e6)
  assert.equal(effectOf(high, found)?.low, -1)
})
