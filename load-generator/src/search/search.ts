/**
 * Finds the highest rate at which a trial meets the objective (`objective.ts`). The
 * search doubles the rate until a trial misses, and then narrows the gap between the highest rate
 * that was carried and the lowest above it that was not. It first tries the rate that an overloaded
 * trial committed, which is usually close, and bisects if that does not close the gap.
 *
 * Most of the doubling is far below the result, so its trials are short probes. A probe only steers
 * the search: no rate counts as carried by one.
 *
 * Plain bisection never recovers from a wrong answer, which cold validators or a busy moment can
 * give. So the latest trial at a rate decides on it, and the search ends only when the lower bound
 * has met the objective twice, and the upper has been tried again. Latency need not rise with the
 * rate either: a trial that meets a burst of a trace can be slower than one at a higher rate. So a
 * miss by latency alone ends the doubling only if the next rate misses too.
 *
 * This file is pure: `planSearchStep` chooses the next trial, and `recordSearchTrial` takes the
 * figures. `run-search.ts` runs the trials through the engine, and can then test the recovery from
 * an overload (`overload.ts`). The model records its trials with
 * `recordSearchTrial` too. `search-spec.ts` has the schema of `spec.search` and its defaults.
 */
import { advisedRunMs, BLOCKS_MIN } from '../analysis/steady-state.ts'
import { formatCount, formatMs } from '../result/number-text.ts'
import type { Search, Trial } from '../result/search-shape.ts'
import type { PlacedTransfers } from '../workload/api/profile.ts'
import { hasAccountMoves } from '../workload/moves.ts'
import { checkTrial, type Objective, type TrialFigures, type TrialOutcome } from './objective.ts'

/** The options of a search. */
export interface SearchOptions {
  readonly objective: Objective
  /** The lowest rate that a search tries, per second; `rateMax` is the highest. */
  readonly rateMin: number
  readonly rateMax: number
  /** Set if the length of a trace has lowered `rateMax`. */
  readonly isBoundByTrace?: boolean
  /**
   * The length of a trial. Trials last longer where blocks are slow: see {@link computeTrialMs}.
   */
  readonly trialMs: number
  readonly trialsMax: number
  /**
   * The gap between the highest sustained and the lowest missed rate, as a fraction of the former,
   * at which the search ends.
   */
  readonly precision: number
}

/** The immutable state of a search. */
export interface SearchState {
  readonly options: SearchOptions
  readonly trials: readonly Trial[]
  /** For each trial, the rate that its commits suggest as the capacity if it was an overload. */
  readonly capacities: readonly number[]
  /**
   * The shortest block interval of a search's trials so far, as overload slows blocks; null before
   * the first trial.
   */
  readonly blockIntervalMs: number | null
}

/** The next step of a search: a trial, or the end. */
export type SearchStep =
  | { readonly kind: 'trial'; readonly rate: number; readonly purpose: Trial['purpose'] }
  | {
      readonly kind: 'end'
      readonly limit: Search['limit']
      readonly knee: Search['knee']
      readonly because: string
    }

/** The factor by which the rate grows while no trial has missed. */
const RAMP_FACTOR = 2
/** The least length of a probe, and the least number of its transactions. */
const PROBE_MIN = { ms: 4_000, transactions: 2_000 }
/** The share of a probe's load by which its commits may fall short: one late block of many. */
const PROBE_SHORTFALL_MAX = 0.08
/** The share by which they may fall short just because the latency is rising to its level. */
const PROBE_SHORTFALL_UNCLEAR_MAX = 0.3
/** The most trials that aim at an estimate before the search bisects. */
const AIMED_TRIALS_MAX = 3

/** The state of a search before its first trial. */
export function startSearch(options: SearchOptions): SearchState {
  return { options, trials: [], capacities: [], blockIntervalMs: null }
}

/** The longest block interval for which trials are lengthened. */
export const BLOCK_INTERVAL_MS_MAX = 15_000

type PlannedTrial = Pick<Trial, 'rate' | 'purpose'>

/**
 * Returns the length of the next trial: the requested one or that of a probe, and at least twenty
 * blocks.
 */
export function computeTrialMs(
  { options, blockIntervalMs }: SearchState,
  trial?: PlannedTrial,
): number {
  const blockMs = Math.min(blockIntervalMs ?? 0, BLOCK_INTERVAL_MS_MAX)
  const probeMs =
    trial?.purpose === 'probe'
      ? Math.max(PROBE_MIN.ms, 1_000 * Math.ceil(PROBE_MIN.transactions / trial.rate))
      : Infinity
  return Math.max(Math.min(options.trialMs, probeMs), advisedRunMs(blockMs))
}

/** A rate that a search has tried, with the outcome that counts among its trials. */
interface Bound {
  readonly rate: number
  readonly outcome: Exclude<Trial['outcome'], 'unclear'>
  readonly isSettled: boolean
  readonly isOnlySlow: boolean
  readonly isOnlyProbed: boolean
}

type Tried = Pick<Trial, 'rate' | 'outcome' | 'isOnlySlow'> & Partial<Pick<Trial, 'purpose'>>

/** Whether a trial is a probe that met the objective, which does not prove its rate. */
function isUnproven({ purpose, outcome }: Tried): boolean {
  return purpose === 'probe' && outcome === 'met'
}

function hasFailedAbove(trials: readonly Tried[], rate: number): boolean {
  return trials.some(
    (one) => one.rate > rate && (one.outcome === 'missed' || one.outcome === 'generatorLimited'),
  )
}

/**
 * Finds the highest rate that a search's trials sustained, and the rates above it that they did
 * not, the lowest first.
 */
export function findSearchRateBounds(trials: readonly Tried[]) {
  const rates = [...Map.groupBy(trials, ({ rate }) => rate)].flatMap(([rate, own]): Bound[] => {
    // A late trial says nothing against a rate that the generator has made at another time.
    const latest =
      own.findLast(({ outcome }) => outcome === 'met' || outcome === 'missed') ??
      own.findLast(({ outcome }) => outcome === 'generatorLimited')
    if (latest === undefined || latest.outcome === 'unclear') return []
    const { outcome, isOnlySlow = false } = latest
    const count = (...answers: readonly Trial['outcome'][]): number =>
      own.filter((trial) => answers.includes(trial.outcome) && !isUnproven(trial)).length
    // A late trial is repeated at once. Unless a higher rate has failed too, it takes a third to
    // show that the lateness lasts.
    const lateMin = hasFailedAbove(trials, rate) ? 2 : 3
    const isSettled =
      (outcome === 'met' ? count('met') : count('met', 'missed')) >= 2 ||
      count('generatorLimited') >= lateMin
    return [{ rate, outcome, isSettled, isOnlySlow, isOnlyProbed: isUnproven(latest) }]
  })
  rates.sort((a, b) => a.rate - b.rate)
  const carried = rates.findLast(({ outcome }) => outcome === 'met')
  return { carried, above: rates.filter(({ rate }) => rate > (carried?.rate ?? 0)) }
}

/**
 * Returns a higher rate to try if a search's only miss was by latency alone, which may be a passing
 * spike; otherwise null.
 */
export function findRateAboveLatencyMiss(trials: readonly Tried[], rateMax: number): number | null {
  const [only, ...others] = findSearchRateBounds(trials).above
  if (only?.isOnlySlow !== true || others.length > 0 || only.rate >= rateMax) return null
  return Math.min(rateMax, RAMP_FACTOR * only.rate)
}

/**
 * Finds the highest rate among a search's trials so far; null if none has met
 * the objective at full length.
 */
export function findHighestSustainedRate(all: readonly Trial[]): Search['knee'] {
  const trials = all.filter((trial) => !isUnproven(trial))
  const { carried, above } = findSearchRateBounds(trials)
  if (carried === undefined) return null
  const committed = trials
    .filter(({ rate, outcome }) => rate === carried.rate && outcome === 'met')
    .map(({ committedPerSecond }) => committedPerSecond)
  return {
    // Random arrivals can exceed their schedule.
    value: Math.min(carried.rate, ...committed),
    carried: carried.rate,
    missed: above.find(({ outcome }) => outcome === 'missed')?.rate ?? null,
  }
}

/**
 * Decides on the next trial of a search, or on its end. Pure; the same state gives the same step.
 */
export function planSearchStep(state: SearchState): SearchStep {
  const { trials, options } = state
  const wanted = chooseTrial(state)
  if (wanted !== null && trials.length < options.trialsMax) return { kind: 'trial', ...wanted }
  const knee = findHighestSustainedRate(trials)
  const end = (limit: Search['limit'], because: string): SearchStep => {
    return { kind: 'end', limit, knee, because }
  }
  const { carried, above } = findSearchRateBounds(trials)
  const [bound] = above
  if (wanted !== null) {
    const isFound =
      wanted.purpose === 'confirm' && carried?.isOnlyProbed === false && knee?.missed !== null
    return end(isFound ? 'testnet' : 'trials', `All ${options.trialsMax} trials were used.`)
  }
  if (bound === undefined) return end('ceiling', describeSearchCeiling(options))
  const explain = (rate: number) =>
    trials.findLast((trial) => trial.rate === rate && trial.outcome === 'missed')?.reason
  if (knee === null && bound.outcome === 'missed')
    return end(
      'floor',
      `Even ${bound.rate}/s missed the objective twice: ${explain(bound.rate)}.${explainFloor(state)}`,
    )
  if (typeof knee?.missed !== 'number')
    return end(
      'generator',
      `The generator could not offer ${bound.rate}/s: the testnet may carry more.`,
    )
  return end('testnet', `At ${formatCount(knee.missed)}/s: ${explain(knee.missed)}.`)
}

/**
 * Lowers a search's highest rate so that a trial does not run out of transfers, if it replays a
 * trace with account moves.
 */
export function limitSearchToTrace(
  search: SearchOptions,
  replay: PlacedTransfers | undefined,
): SearchOptions {
  if (!hasAccountMoves(replay)) return search
  const transfers = replay.pairs.length / 2
  // Random arrivals may be more than their mean, and the model rounds a trial up to seconds.
  const rate = Math.floor(
    (transfers - 5 * Math.sqrt(transfers)) / Math.ceil(search.trialMs / 1_000),
  )
  if (rate >= search.rateMax) return search
  return { ...search, rateMax: Math.max(search.rateMin, rate), isBoundByTrace: true }
}

/**
 * Returns the reason for the end of a rate search in which no trial missed: it reached the highest
 * rate that the user or the length of the trace allows.
 */
export function describeSearchCeiling({ rateMax, isBoundByTrace }: SearchOptions): string {
  const rate = `${formatCount(rateMax)}/s`
  return isBoundByTrace === true
    ? `The trace is too short for more than ${rate}, since a trial with moves sends it only once.`
    : `The highest rate asked for, ${rate}, met the objective.`
}

/**
 * Chooses the rate and purpose of a search's next trial; null once the highest sustained and the
 * lowest missed rate are close and confirmed.
 */
function chooseTrial(state: SearchState): PlannedTrial | null {
  const { trials, options } = state
  const { rateMin, rateMax, precision } = options
  const last = trials.at(-1)
  if (last === undefined) return { rate: rateMin, purpose: 'ramp' }
  const { carried, above } = findSearchRateBounds(trials)
  const [bound] = above
  if (carried?.isOnlyProbed === true && trials.length >= options.trialsMax - 1)
    return { rate: carried.rate, purpose: 'confirm' }
  const isFirstLate = last.outcome === 'generatorLimited' && trials.at(-2)?.rate !== last.rate
  if (last.outcome === 'unclear' && last.purpose === 'probe')
    return { rate: last.rate, purpose: 'ramp' }
  if (last.outcome === 'unclear' || (isFirstLate && !isOverload(last)))
    return { rate: last.rate, purpose: last.purpose }
  const beyondBurst = findRateAboveLatencyMiss(trials, rateMax)
  // A probe has a shorter warm-up, so it may meet a burst that a full trial does not.
  if (beyondBurst !== null) return { rate: beyondBurst, purpose: 'ramp' }
  if (carried !== undefined && bound === undefined && carried.rate < rateMax)
    return planDoubling(state, Math.min(rateMax, RAMP_FACTOR * carried.rate))
  if (carried !== undefined && bound !== undefined) {
    const isWide = bound.rate > Math.max(carried.rate * (1 + precision), carried.rate + 1)
    if (isWide) return planNarrowing(state, carried, bound)
  }
  const unsettled = [bound, carried].find((each) => each?.isSettled === false)
  return unsettled === undefined ? null : { rate: unsettled.rate, purpose: 'confirm' }
}

/** Plans a trial of the doubling: a probe, unless a full trial is due or no longer. */
function planDoubling(state: SearchState, rate: number): PlannedTrial {
  const { trials, options } = state
  const probe = { rate, purpose: 'probe' } as const
  const isLast = rate >= options.rateMax || trials.length >= options.trialsMax - 1
  const isShorter = computeTrialMs(state, probe) < computeTrialMs(state)
  return isShorter && !isLast ? probe : { rate, purpose: 'ramp' }
}

/**
 * Whether a trial has shown what testnet and generator can commit at most. A generator that shares
 * its cores with the validators is late in every overload.
 */
function isOverload({ outcome, isOnlySlow, rate, committedPerSecond }: Trial): boolean {
  if (outcome === 'generatorLimited') return committedPerSecond < (1 - PROBE_SHORTFALL_MAX) * rate
  return outcome === 'missed' && isOnlySlow !== true
}

/** Plans a trial that narrows the gap between the highest carried rate and the next one tried. */
function planNarrowing(
  { trials, capacities, options }: SearchState,
  low: Bound,
  high: Bound,
): PlannedTrial {
  const middle = { rate: Math.round(Math.sqrt(low.rate * high.rate)), purpose: 'narrow' } as const
  const [overloaded] = trials
    .filter((trial) => trial.rate >= high.rate && isOverload(trial))
    .toSorted((a, b) => a.rate - b.rate)
  const capacity = overloaded && capacities[trials.indexOf(overloaded)]
  if (capacity === undefined) return middle
  if (low.isOnlyProbed && capacity < low.rate) return { rate: low.rate, purpose: 'confirm' }
  const step = 1 + options.precision
  // Some chains commit much less under overload than they can carry.
  if (capacity * step ** 2 < low.rate) return middle
  const narrowing = trials.slice(trials.findLastIndex(({ purpose }) => purpose === 'probe') + 1)
  if (narrowing.filter(({ purpose }) => purpose === 'narrow').length >= AIMED_TRIALS_MAX) {
    // A rate at the capacity has been carried, so the limit is likely to be just above it.
    const near = capacity <= low.rate ? Math.ceil(low.rate * step ** 2) : Infinity
    return { ...middle, rate: Math.min(middle.rate, near) }
  }
  // Either of these closes the gap, if the capacity lies on its near side.
  const least = Math.max(low.rate + 1, Math.floor(low.rate * step))
  const most = Math.min(high.rate - 1, Math.ceil(high.rate / step))
  if (least >= most) return middle
  // Just below the capacity, so that the next step is clearly above it.
  const aimed = Math.round(capacity / Math.cbrt(step))
  return { rate: Math.min(most, Math.max(least, aimed)), purpose: 'narrow' }
}

/**
 * Judges a trial at the rate that `planSearchStep` asked for, and returns the new state of the
 * search.
 */
export function recordSearchTrial(
  state: SearchState,
  trial: PlannedTrial & { readonly fromMs: number },
  figures: TrialFigures,
): SearchState {
  const trialMs = computeTrialMs(state, trial)
  const seen = [state.blockIntervalMs, figures.blockIntervalMs ?? null].filter((ms) => ms !== null)
  const blockIntervalMs = seen.length === 0 ? null : Math.min(...seen)
  const check = trial.purpose === 'probe' ? checkProbe : checkTrial
  const judged =
    checkTrialLength(trialMs, blockIntervalMs ?? 0) ?? check(state.options.objective, figures)
  const entry: Trial = {
    number: state.trials.length + 1,
    ...trial,
    forMs: trialMs,
    offeredPerSecond: figures.offeredPerSecond,
    committedPerSecond: figures.committedPerSecond,
    latencyByKind: [...figures.latencyByKind],
    backlogPerSecond: figures.backlogPerSecond,
    ...judged,
  }
  const { committedPerSecond, offeredPerSecond, slowestShard } = figures
  const capacity = Math.min(
    committedPerSecond,
    slowestShard ? slowestShard.share * offeredPerSecond : Infinity,
  )
  const capacities = [...state.capacities, capacity]
  return { ...state, trials: [...state.trials, entry], capacities, blockIntervalMs }
}

/** Checks a probe. It is too short for a trend of the lag, so its commits show an overload. */
function checkProbe(objective: Objective, figures: TrialFigures): TrialOutcome {
  const { offeredPerSecond, committedPerSecond, slowestShard } = figures
  const shortfall = offeredPerSecond - committedPerSecond
  const isShardSlight = 1 - (slowestShard?.share ?? 1) <= PROBE_SHORTFALL_MAX
  const others = { ...figures, slowestShard: isShardSlight ? undefined : slowestShard }
  const judged = checkTrial(objective, { ...others, backlogPerSecond: 0 })
  if (shortfall <= PROBE_SHORTFALL_MAX * offeredPerSecond)
    return judged.outcome === 'met' ? { ...judged, reason: 'no overload in a short probe' } : judged
  if (judged.outcome === 'met' && shortfall <= PROBE_SHORTFALL_UNCLEAR_MAX * offeredPerSecond)
    return { outcome: 'unclear', reason: 'too short to tell an overload from a rising latency' }
  return checkTrial(objective, { ...others, backlogPerSecond: shortfall })
}

function checkTrialLength(trialMs: number, blockIntervalMs: number): TrialOutcome | null {
  if (trialMs >= BLOCKS_MIN * Math.min(blockIntervalMs, BLOCK_INTERVAL_MS_MAX)) return null
  const reason = `too short for blocks that are ${formatMs(blockIntervalMs)} apart`
  return { outcome: 'unclear', reason }
}

/**
 * Returns a hint if blocks are too far apart for the latency objective. A transaction waits half a
 * block interval on average, and a whole one at worst.
 */
function explainFloor({ options: { objective }, blockIntervalMs }: SearchState): string {
  if (blockIntervalMs === null) return ''
  const { p50MaxMs, p99MaxMs } = objective
  const canBeMet =
    (p50MaxMs === null || p50MaxMs > blockIntervalMs / 2) &&
    (p99MaxMs === null || p99MaxMs > blockIntervalMs)
  const apart = formatMs(blockIntervalMs)
  return canBeMet ? '' : ` Blocks are ${apart} apart: the search needs a longer latency objective.`
}

/** Builds the record of a search as the result reports it. */
export function summarizeSearch(
  state: SearchState,
  ending: Pick<Search, 'limit' | 'knee' | 'endedBecause'>,
  overload: Search['overload'],
): Search {
  const { objective, trialsMax } = state.options
  return {
    objective: { ...objective },
    trials: [...state.trials],
    trialsMax,
    ...ending,
    overload,
  }
}
