import assert from 'node:assert/strict'
import { test } from 'node:test'
import { mergeSliceLatencies } from '../../src/analysis/kind-latency.ts'
import { chooseRiseMsMin, measureLagGrowth, measureLags } from '../../src/analysis/lag.ts'
import { assessSteadyState } from '../../src/analysis/steady-state.ts'
import { Search } from '../../src/result/search-shape.ts'
import { checkTrial, type Objective, type TrialFigures } from '../../src/search/objective.ts'
import {
  computeTrialMs,
  recordSearchTrial,
  planSearchStep,
  summarizeSearch,
  startSearch,
  type SearchOptions,
  type SearchState,
} from '../../src/search/search.ts'
import { QueueServer, type ServerOptions } from '../analysis/queue-server.ts'
import { observed } from '../analysis/synthetic-run.ts'

const OBJECTIVE: Objective = { p50MaxMs: null, p99MaxMs: 2_000, committedShareMin: 0.98 }
const OPTIONS: SearchOptions = {
  objective: OBJECTIVE,
  rateMin: 200,
  rateMax: 50_000,
  trialMs: 15_000,
  trialsMax: 24,
  precision: 0.05,
}

const TOGETHER = { p50Ms: 100, p99Ms: 300, maxMs: 9_000 }
const inside = (p99Ms: number | null) => [{ kind: 'inside' as const, p50Ms: 100, p99Ms }]

const GOOD: TrialFigures = {
  offeredPerSecond: 1_000,
  committedPerSecond: 1_000,
  latencyByKind: inside(300),
  latency: TOGETHER,
  backlogPerSecond: 0,
  generatorReasons: [],
  lost: 0,
}

/** One trial as a run measures it. */
function trialOn(server: QueueServer, rate: number, forMs: number): TrialFigures {
  const columns = observed(server.load(rate, forMs), forMs)
  const state = assessSteadyState({ columns, warmUpMs: forMs / 5, generatorReasons: [] })
  const first = Math.round(state.warmUpMs / columns.sliceMs)
  const seconds = ((columns.latency.length - first) * columns.sliceMs) / 1_000
  const after = (counts: readonly number[]): number =>
    counts.slice(first * 5).reduce((sum, count) => sum + count, 0) / seconds
  const latency = mergeSliceLatencies(columns, first).mergeKinds().summary()
  const lags = measureLags({ ...columns, intervalMs: columns.sliceMs / 5 }).slice(first * 5)
  return {
    offeredPerSecond: after(columns.offered),
    committedPerSecond: after(columns.committed),
    latencyByKind: latency === null ? [] : inside(latency.p99Ms),
    latency,
    backlogPerSecond: rate * measureLagGrowth(lags, 0, chooseRiseMsMin(1_000 * seconds)),
    generatorReasons: [],
    lost: 0,
  }
}

function searched(server: QueueServer, options = OPTIONS) {
  let state: SearchState = startSearch(options)
  for (;;) {
    const step = planSearchStep(state)
    if (step.kind === 'end') return { state, step }
    assert.ok(state.trials.length < options.trialsMax, 'trials are bounded')
    const trial = { rate: step.rate, purpose: step.purpose, fromMs: server.nowMs }
    state = recordSearchTrial(state, trial, trialOn(server, step.rate, computeTrialMs(state, step)))
  }
}

/** The knee by brute force: long loads, percentiles by sorting, nothing of the code under test. */
function kneeByForce(options: ServerOptions): number {
  const carries = (rate: number, seed: number): boolean => {
    const seconds = 400
    const served = new QueueServer({ ...options, seed }).load(rate, seconds * 1_000, 60_000)
    const waits = served
      .filter(({ scheduledMs }) => scheduledMs > 20_000)
      .map(({ scheduledMs, committedMs }) => (committedMs ?? Number.MAX_VALUE) - scheduledMs)
      .sort((a, b) => a - b)
    return (waits[Math.floor(0.99 * waits.length)] ?? 0) <= 2_000
  }
  let low = 0.8 * options.capacity
  let high = 1.1 * options.capacity
  while (high / low > 1.015) {
    const middle = Math.sqrt(low * high)
    const votes = [101, 102, 103].filter((seed) => carries(middle, seed)).length
    if (votes >= 2) low = middle
    else high = middle
  }
  return Math.sqrt(low * high)
}

test('the knee of a moody, drifting server in a retry storm is found to 8 % below and 3.5 % above', () => {
  const base = { noise: 0.05, drift: 0.02, driftPeriodSeconds: 60, retryAfterMs: 3_000 }
  const truth = kneeByForce({ seed: 0, capacity: 1_000, ...base }) / 1_000
  for (let seed = 1; seed <= 10; seed++) {
    const capacity = 600 + 250 * seed
    const { state, step } = searched(new QueueServer({ seed, capacity, ...base }))
    assert.equal(step.limit, 'testnet', `seed ${seed}: ${step.because}`)
    const knee = step.knee
    assert.ok(knee !== null)
    const share = knee.value / (truth * capacity)
    // The truth is known to 1.5 %, and a trial may fall on the 2 % peak of the drift.
    // The knee is also the lower end of a bisection that stops within 5 %.
    assert.ok(share >= 0.92 && share <= 1.035, `seed ${seed}: ${share}`)
    const result = summarizeSearch(
      state,
      { limit: step.limit, knee, endedBecause: step.because },
      null,
    )
    assert.deepEqual(Search.parse(result), result)
  }
})

test('a search ends with floor if the lowest rate misses, and with ceiling if the highest meets', () => {
  const weak = searched(new QueueServer({ seed: 1, capacity: 50, noise: 0.05 }))
  assert.deepEqual([weak.step.limit, weak.step.knee], ['floor', null])
  const strong = searched(new QueueServer({ seed: 1, capacity: 1e5, noise: 0.05 }), {
    ...OPTIONS,
    rateMax: 3_000,
  })
  assert.equal(strong.step.limit, 'ceiling')
  assert.equal(strong.step.knee?.carried, 3_000, 'no higher rate was tried')
})

/** A search without noise, by a generator that is late in the trials for which `isLate` holds. */
function searchedBy(
  isLate: (rate: number, trial: number) => boolean,
  capacity = Number.POSITIVE_INFINITY,
  options = OPTIONS,
) {
  let state = startSearch(options)
  for (let step = planSearchStep(state); ; step = planSearchStep(state)) {
    if (step.kind === 'end') return { state, step }
    assert.ok(state.trials.length < options.trialsMax, 'trials are bounded')
    const { rate, purpose } = step
    const figures: TrialFigures = {
      offeredPerSecond: rate,
      committedPerSecond: Math.min(rate, capacity),
      latencyByKind: inside(rate > capacity ? 9_000 : 200),
      latency: TOGETHER,
      backlogPerSecond: Math.max(0, rate - capacity),
      generatorReasons: isLate(rate, state.trials.length) ? ['late'] : [],
      lost: 0,
    }
    state = recordSearchTrial(state, { rate, purpose, fromMs: 0 }, figures)
  }
}

test('a generator that cannot offer more ends the search and is named, wherever its limit lies', () => {
  for (let offersMax = 3_200; offersMax < 6_400; offersMax += 100) {
    const { state, step } = searchedBy((rate) => rate > offersMax)
    assert.equal(step.limit, 'generator', `${offersMax}: ${step.because}`)
    assert.ok((step.knee?.value ?? 0) > 0.85 * offersMax, `${step.knee?.value} of ${offersMax}`)
    const met = state.trials.filter(({ outcome }) => outcome === 'met')
    assert.equal(step.knee?.value, Math.max(...met.map(({ rate }) => rate)))
  }
})

test('a search that runs out of trials has no knee above the rates that met', () => {
  const late = searchedBy((rate) => rate > 3_300, 1e6, { ...OPTIONS, trialsMax: 8 }).step
  assert.deepEqual([late.limit, late.knee?.value], ['trials', 3_200])
  const missed = searchedBy(() => false, 2_000, { ...OPTIONS, trialsMax: 5 }).step
  assert.deepEqual([missed.limit, missed.knee?.value], ['trials', 1_600])
})

test('a late trial does not count against the generator once it has made that rate', () => {
  for (let first = 0; first < 5; first++) {
    for (let second = first + 2; second < 8; second++) {
      const { step } = searchedBy((_, trial) => trial === first || trial === second, 5_000)
      assert.equal(step.limit, 'testnet', `${first} and ${second}: ${step.because}`)
      assert.ok(Math.abs((step.knee?.value ?? 0) / 5_000 - 1) < 0.05, `${step.knee?.value}`)
    }
  }
})

test('the knee is not said to lie higher than a rate that the testnet missed', () => {
  for (let capacity = 400; capacity < 480; capacity += 8) {
    const { state, step } = searchedBy((rate) => rate > 480, capacity)
    const hasMissed = state.trials.some(({ outcome }) => outcome === 'missed')
    assert.ok(!hasMissed || step.limit !== 'generator', `${capacity}: ${step.because}`)
  }
})

test('a trial in which the generator was late once is repeated at the same rate', () => {
  let state = startSearch(OPTIONS)
  const server = new QueueServer({ seed: 3, capacity: 1_500, noise: 0.05 })
  for (let step = planSearchStep(state); ; step = planSearchStep(state)) {
    if (step.kind === 'end') {
      assert.equal(step.limit, 'testnet', step.because)
      break
    }
    const figures = trialOn(server, step.rate, OPTIONS.trialMs)
    const isLate = state.trials.length === 6
    state = recordSearchTrial(
      state,
      { rate: step.rate, purpose: step.purpose, fromMs: server.nowMs },
      isLate ? { ...figures, generatorReasons: ['late'] } : figures,
    )
  }
  assert.equal(state.trials.filter(({ outcome }) => outcome === 'generatorLimited').length, 1)
  assert.equal(state.trials[7]?.rate, state.trials[6]?.rate)
})

test('trials that contradict each other for ever end when they are used up', () => {
  let state = startSearch({ ...OPTIONS, trialsMax: 12 })
  let isMet = false
  for (let step = planSearchStep(state); ; step = planSearchStep(state)) {
    if (step.kind === 'end') {
      assert.equal(state.trials.length, 12)
      assert.equal(step.limit, 'trials')
      return
    }
    isMet = !isMet
    const figures: TrialFigures = {
      offeredPerSecond: step.rate,
      committedPerSecond: step.rate,
      latencyByKind: inside(isMet ? 1_990 : 2_010),
      latency: TOGETHER,
      backlogPerSecond: 0,
      generatorReasons: [],
      lost: 0,
    }
    state = recordSearchTrial(state, { rate: step.rate, purpose: step.purpose, fromMs: 0 }, figures)
  }
})

test('a trial that misses by chance costs trials, and does not spoil the result', () => {
  for (let unlucky = 0; unlucky < 10; unlucky++) {
    let state = startSearch(OPTIONS)
    let step = planSearchStep(state)
    for (; step.kind === 'trial'; step = planSearchStep(state)) {
      const { rate, purpose } = step
      const committedPerSecond = Math.min(rate, state.trials.length === unlucky ? rate / 2 : 5_000)
      const figures = {
        ...GOOD,
        offeredPerSecond: rate,
        committedPerSecond,
        backlogPerSecond: rate - committedPerSecond,
      }
      state = recordSearchTrial(state, { rate, purpose, fromMs: 0 }, figures)
    }
    const value = step.knee?.value ?? 0
    assert.ok(value > 4_750 && value <= 5_000, `trial ${unlucky}: ${value}`)
  }
})

test('a search reaches a high rate by short probes, and needs at most five full trials there', () => {
  for (let capacity = 13_000; capacity < 26_000; capacity += 500) {
    const { state, step } = searchedBy(() => false, capacity)
    const { value = 0, missed } = step.knee ?? {}
    assert.ok(value <= capacity && (missed ?? Infinity) <= 1.05 * value, `${value} of ${capacity}`)
    const full = state.trials.filter(({ forMs }) => forMs === OPTIONS.trialMs)
    assert.ok(full.length <= 1 + 5, `${capacity}: ${full.map(({ rate }) => rate).join()}`)
  }
})

test('a generator that is late in every overload costs a search no more full trials', () => {
  for (let capacity = 13_500; capacity < 23_000; capacity += 500) {
    const { state, step } = searchedBy((rate) => rate > capacity, capacity)
    const value = step.knee?.value ?? 0
    assert.equal(step.limit, 'generator')
    assert.ok(value <= capacity && value > capacity / 1.05, `${value} of ${capacity}`)
    const full = state.trials.filter(({ forMs }) => forMs === OPTIONS.trialMs)
    assert.ok(full.length <= 1 + 5, `${capacity}: ${full.map(({ rate }) => rate).join()}`)
  }
})

test('a probe that falls short while its latency settles is repeated at full length', () => {
  let state = startSearch({ ...OPTIONS, rateMax: 1_000_000 })
  let step = planSearchStep(state)
  for (; step.kind === 'trial'; step = planSearchStep(state)) {
    const { rate, purpose } = step
    const isSettling = purpose === 'probe' && rate === 25_600
    const committedPerSecond = isSettling ? 20_000 : Math.min(rate, 34_000)
    const backlogPerSecond = rate - committedPerSecond
    const figures = { ...GOOD, offeredPerSecond: rate, committedPerSecond, backlogPerSecond }
    state = recordSearchTrial(state, { rate, purpose, fromMs: 0 }, figures)
  }
  const full = state.trials.filter(({ forMs }) => forMs === OPTIONS.trialMs).map(({ rate }) => rate)
  assert.deepEqual(full.slice(0, 2), [200, 25_600])
  assert.ok(full.length <= 6 && (step.knee?.value ?? 0) > 34_000 / 1.05, full.join())
})

test('no rate counts by a probe, even on a chain that carries every short load', () => {
  for (let trialsMax = 2; trialsMax <= 24; trialsMax++) {
    let state = startSearch({ ...OPTIONS, trialsMax })
    let step = planSearchStep(state)
    for (; step.kind === 'trial'; step = planSearchStep(state)) {
      const { rate, purpose } = step
      const committedPerSecond = Math.min(rate, purpose === 'probe' ? 8_000 : 3_000)
      const backlogPerSecond = rate - committedPerSecond
      const figures = { ...GOOD, offeredPerSecond: rate, committedPerSecond, backlogPerSecond }
      state = recordSearchTrial(state, { rate, purpose, fromMs: 0 }, figures)
    }
    const carried = step.knee?.carried ?? 0
    assert.ok(carried <= 3_000, `${trialsMax}: ${carried}`)
    assert.ok(step.limit === 'trials' || carried > 2_850, `${trialsMax}: ${carried}`)
  }
})

test('a trial is decided by its worst figure', () => {
  const checked = (change: Partial<TrialFigures>) => checkTrial(OBJECTIVE, { ...GOOD, ...change })
  assert.equal(checked({}).outcome, 'met')
  assert.deepEqual(
    [
      checked({ latencyByKind: inside(2_001) }).outcome,
      checked({ latencyByKind: inside(2_001) }).reason,
    ],
    ['missed', 'p99 2001 ms'],
  )
  assert.match(
    checked({ backlogPerSecond: 400, committedPerSecond: 600 }).reason,
    /backlog|commits/,
  )
  assert.match(checked({ committedShare: 0.97 }).reason, /^97\.0 % of the offered/)
  assert.equal(checked({ lost: 1 }).outcome, 'missed')
  assert.equal(
    checked({ generatorReasons: ['late'], latencyByKind: inside(9_000) }).outcome,
    'generatorLimited',
  )
  assert.equal(checked({ latencyByKind: [], latency: null }).outcome, 'missed')
  const few = { latencyByKind: inside(null), latency: { ...TOGETHER, p99Ms: null } }
  assert.equal(checked(few).reason, 'longest latency 9000 ms')
  assert.equal(checked({ offeredPerSecond: 0 }).outcome, 'unclear')
  const latencyByKind = [...inside(300), { kind: 'across' as const, p50Ms: 900, p99Ms: 2_500 }]
  assert.equal(checked({ latencyByKind }).reason, 'p99 2500 ms across shards')
  const median = { ...OBJECTIVE, p50MaxMs: 500, p99MaxMs: null }
  assert.equal(checkTrial(median, { ...GOOD, latencyByKind }).reason, 'p50 900 ms across shards')
})
