/**
 * Finds the knee: the highest rate at which a trial meets the objective. Trials near the knee are
 * noisy, and plain bisection never recovers from a wrong answer. Probabilistic bisection keeps a
 * posterior distribution of the knee instead, and a trial moves probability to one side of its
 * rate. `objective.ts` judges a trial, and trusts it more the further it is from the objective's
 * limits.
 *
 * The search ramps the rate up, and after a miss follows the posterior's median. Once the 95 %
 * interval is narrow enough, it tries to confirm that with a trial near the lower end. A trial in
 * which the generator fell behind, or which was too short for the chain's block interval, leaves
 * the posterior as it is.
 *
 * This file is pure: `nextStep` says what to try, and `afterTrial` takes the figures.
 * `run-search.ts` runs the trials through the engine, and can then test the recovery from an
 * overload (`overload.ts`). The model in `large-scale` records its trials with `afterTrial` too.
 * `search-spec.ts` has the schema of `spec.search` and its defaults.
 */
import { CONFIDENCE } from '../analysis/distributions.ts'
import { advisedRunMs, BLOCKS_MIN } from '../analysis/steady-state.ts'
import { timeText } from '../result/number-text.ts'
import type { Search, Trial } from '../result/search-shape.ts'
import { checkTrial, type Objective, type TrialFigures, type TrialOutcome } from './objective.ts'

/** The options of a search. */
export interface SearchOptions {
  readonly objective: Objective
  /** Lowest and highest rate that is tried, per second. */
  readonly rateMin: number
  readonly rateMax: number
  /** Trials last longer where blocks are slow: see {@link trialMsOf}. */
  readonly trialMs: number
  readonly trialsMax: number
  /** The half-width of the knee's interval, as a fraction of the knee, at which the search ends. */
  readonly precision: number
}

/** The immutable state of a search. */
export interface SearchState {
  readonly options: SearchOptions
  readonly posterior: KneePosterior
  readonly trials: readonly Trial[]
  /** The shortest block interval of any trial, as overload slows blocks; null before the first. */
  readonly blockIntervalMs: number | null
}

/** What comes next: a trial, or the end. */
export type SearchStep =
  | { readonly kind: 'trial'; readonly rate: number; readonly purpose: Trial['purpose'] }
  | {
      readonly kind: 'end'
      readonly limit: Search['limit']
      readonly knee: Search['knee']
      readonly because: string
    }

/** While nothing has been missed, the rate grows by this. */
const RAMP_FACTOR = 2
/** The prior is wider than the rates: the knee may lie a little beyond them. */
const BEYOND = 1.3
/** The quantile of the knee's posterior at which the confirming trial runs. */
const CONFIRM_PROBABILITY = 0.1

/** The state of a search before its first trial. */
export function startSearch(options: SearchOptions): SearchState {
  const posterior = uniformPrior(options.rateMin / BEYOND, options.rateMax * BEYOND)
  return { options, posterior, trials: [], blockIntervalMs: null }
}

/** Trials are not lengthened for blocks that are further apart. */
export const BLOCK_INTERVAL_MS_MAX = 15_000

/** How long the next trial lasts: as it was asked for, and at least twenty blocks. */
export function trialMsOf({ options, blockIntervalMs }: SearchState): number {
  const blockMs = Math.min(blockIntervalMs ?? 0, BLOCK_INTERVAL_MS_MAX)
  return Math.max(options.trialMs, advisedRunMs(blockMs))
}

/** What to do next. Pure; the same state gives the same step. */
export function nextStep(state: SearchState): SearchStep {
  const { options, trials } = state
  const generatorLimit = generatorLimitOf(state)
  const { rateMin, rateMax, trialsMax, precision } = options
  const last = trials.at(-1)
  if (last === undefined) return { kind: 'trial', rate: rateMin, purpose: 'ramp' }
  const met = trials.filter(({ outcome }) => outcome === 'met')
  const missed = trials.filter(({ outcome }) => outcome === 'missed')
  if (missed.filter(({ rate }) => rate <= rateMin).length >= 2 && met.length === 0)
    return end(
      state,
      'floor',
      `Even ${rateMin}/s missed the objective twice: ${last.reason}.${whyFloor(state)}`,
    )
  if (met.filter(({ rate }) => rate >= rateMax).length >= 2)
    return end(
      state,
      'ceiling',
      `The highest rate asked for, ${rateMax}/s, met the objective twice.`,
    )
  const known = knownInterval(state)
  const isNarrow = known.high / known.low - 1 <= 2 * precision
  const isBounded = missed.some(({ rate }) => met.every((each) => each.rate < rate))
  if (generatorLimit !== null && !isBounded && known.low >= generatorLimit * 0.9)
    return end(
      state,
      'generator',
      `The generator could not offer ${Math.round(generatorLimit)}/s: the knee lies higher.`,
    )
  if (trials.length >= trialsMax)
    return end(state, isNarrow ? 'testnet' : 'trials', `All ${trialsMax} trials were used.`)
  if (isNarrow) {
    if (last.purpose === 'confirm' && last.outcome === 'met')
      return end(state, 'testnet', `The knee is known to within ± ${100 * precision} %.`)
    return trialStepAt(state, quantileRate(state.posterior, CONFIRM_PROBABILITY), 'confirm')
  }
  if (missed.length === 0 && generatorLimit === null)
    return trialStepAt(state, last.outcome === 'met' ? last.rate * RAMP_FACTOR : last.rate, 'ramp')
  const median = quantileRate(state.posterior, 0.5)
  // Rates are whole. Of a knee between two of them, one alone would bound only one side.
  const step = { met: 1, missed: -1, generatorLimited: 0, unclear: 0 }[last.outcome]
  return trialStepAt(state, Math.round(median) === last.rate ? last.rate + step : median, 'narrow')
}

/** The search after a trial at the rate that `nextStep` asked for. */
export function afterTrial(
  state: SearchState,
  trial: { readonly rate: number; readonly purpose: Trial['purpose']; readonly fromMs: number },
  figures: TrialFigures,
): SearchState {
  const trialMs = trialMsOf(state)
  const seen = [state.blockIntervalMs, figures.blockIntervalMs ?? null].filter((ms) => ms !== null)
  const blockIntervalMs = seen.length === 0 ? null : Math.min(...seen)
  const { outcome, reason, trust } =
    tooShort(trialMs, blockIntervalMs ?? 0) ?? checkTrial(state.options.objective, figures)
  const entry: Trial = {
    number: state.trials.length + 1,
    ...trial,
    forMs: trialMs,
    offeredPerSecond: figures.offeredPerSecond,
    committedPerSecond: figures.committedPerSecond,
    latencyByKind: [...figures.latencyByKind],
    backlogPerSecond: figures.backlogPerSecond,
    outcome,
    reason,
  }
  const next = { ...state, trials: [...state.trials, entry], blockIntervalMs }
  if (outcome === 'generatorLimited' || outcome === 'unclear') return next
  const posterior = learned(state.posterior, trial.rate, outcome === 'met', trust)
  return { ...next, posterior }
}

function tooShort(trialMs: number, blockIntervalMs: number): TrialOutcome | null {
  if (trialMs >= BLOCKS_MIN * Math.min(blockIntervalMs, BLOCK_INTERVAL_MS_MAX)) return null
  const reason = `too short for blocks that are ${timeText(blockIntervalMs)} apart`
  return { outcome: 'unclear', reason, trust: 0.5 }
}

/** A transaction waits half a block interval on average, and the unlucky ones a whole one. */
function whyFloor({ options: { objective }, blockIntervalMs }: SearchState): string {
  if (blockIntervalMs === null) return ''
  const { p50MaxMs, p99MaxMs } = objective
  const canBeMet =
    (p50MaxMs === null || p50MaxMs > blockIntervalMs / 2) &&
    (p99MaxMs === null || p99MaxMs > blockIntervalMs)
  const apart = timeText(blockIntervalMs)
  return canBeMet ? '' : ` Blocks are ${apart} apart: the search needs a longer latency objective.`
}

/** The search as the result reports it. */
export function searchResult(
  state: SearchState,
  ending: Pick<Search, 'limit' | 'knee' | 'endedBecause'>,
  overload: Search['overload'],
): Search {
  const { objective, trialsMax } = state.options
  return {
    objective: { ...objective },
    trials: state.trials.map((trial) => ({ ...trial })),
    trialsMax,
    ...ending,
    overload,
  }
}

function knownInterval({ posterior }: SearchState): {
  readonly low: number
  readonly high: number
} {
  const outside = (1 - CONFIDENCE) / 2
  return { low: quantileRate(posterior, outside), high: quantileRate(posterior, 1 - outside) }
}

function ratesOf({ trials }: SearchState, outcomes: readonly Trial['outcome'][]): number[] {
  return trials.filter(({ outcome }) => outcomes.includes(outcome)).map(({ rate }) => rate)
}

function end(state: SearchState, limit: Search['limit'], because: string): SearchStep {
  const { low, high } = knownInterval(state)
  // Trials have whole rates, and the next one above the median may have been missed.
  const median = Math.max(1, Math.floor(quantileRate(state.posterior, 0.5)))
  // Above the rates that were tried, the posterior only repeats the prior.
  const tried = ratesOf(state, limit === 'testnet' ? ['met', 'missed'] : ['met'])
  const value = Math.min(median, Math.max(...tried))
  const knee =
    ratesOf(state, ['met']).length > 0
      ? { value, low: Math.min(low, value), high: Math.max(high, value), confidence: CONFIDENCE }
      : null
  return { kind: 'end', limit, knee, because }
}

/**
 * The rate that the generator cannot reach: of those above all that it has made, the second lowest
 * at which it fell behind, since one such trial may be chance. Null before there are two.
 */
function generatorLimitOf(state: SearchState): number | null {
  const late = ratesOf(state, ['generatorLimited']).filter((rate) => rate > highestMade(state))
  return late.toSorted((a, b) => a - b)[1] ?? null
}

/** The highest rate that the generator has offered on schedule; 0 if there is none. */
function highestMade(state: SearchState): number {
  return Math.max(0, ...ratesOf(state, ['met', 'missed']))
}

function trialStepAt(state: SearchState, wanted: number, purpose: Trial['purpose']): SearchStep {
  const { rateMin, rateMax } = state.options
  const generatorLimit = generatorLimitOf(state)
  const ceiling = generatorLimit === null ? rateMax : ceilingBelow(generatorLimit, state)
  const rate = Math.round(Math.max(rateMin, Math.min(rateMax, ceiling, wanted)))
  return { kind: 'trial', rate, purpose }
}

/**
 * The highest rate to try below one that the generator cannot make. Such trials leave the posterior
 * as it is, so this bisects between that rate and the highest that the generator has made.
 */
function ceilingBelow(generatorLimit: number, state: SearchState): number {
  const highest = Math.max(state.options.rateMin, highestMade(state))
  return Math.min(0.95 * generatorLimit, Math.sqrt(highest * generatorLimit))
}

/**
 * The Bayesian posterior of the knee: a probability for each cell of a logarithmic grid of rates.
 * In probabilistic bisection each trial moves probability to one side, as far as it can be trusted,
 * so that a wrong answer costs more trials and does not spoil the result.
 *
 * M. Horstein, "Sequential transmission using noiseless feedback", IEEE Trans. Inf. Theory 9, 1963;
 * R. Waeber, P. I. Frazier, S. G. Henderson, "Bisection search with noisy responses", SIAM J.
 * Control Optim. 51(3), 2013.
 */
export interface KneePosterior {
  readonly rateMin: number
  readonly rateMax: number
  /** Logarithmic weights, one per cell; their maximum is 0. */
  readonly weights: readonly number[]
}

/** Cells per factor of e: each is half a percent wide. */
const CELLS_PER_UNIT = 200

/** The prior: uniform in the logarithm of the rate, between the two bounds. */
export function uniformPrior(rateMin: number, rateMax: number): KneePosterior {
  const cells = Math.max(2, Math.ceil(Math.log(rateMax / rateMin) * CELLS_PER_UNIT))
  return { rateMin, rateMax, weights: Array.from({ length: cells }, () => 0) }
}

/**
 * The Bayesian update after one trial. `trust`, from 0.5 to 1, is the probability that it is right.
 */
export function learned(
  posterior: KneePosterior,
  rate: number,
  isMet: boolean,
  trust: number,
): KneePosterior {
  const at = cellOf(posterior, rate)
  const right = Math.log(trust)
  const wrong = Math.log(1 - trust)
  const weights = posterior.weights.map((weight, cell) => {
    const isAbove = cell + 0.5 > at
    return weight + (isAbove === isMet ? right : wrong)
  })
  const most = weights.reduce((max, weight) => Math.max(max, weight), Number.NEGATIVE_INFINITY)
  return { ...posterior, weights: weights.map((weight) => weight - most) }
}

/** The rate that the knee lies below with a probability. */
export function quantileRate(posterior: KneePosterior, probability: number): number {
  const masses = posterior.weights.map((weight) => Math.exp(weight))
  const total = masses.reduce((sum, mass) => sum + mass, 0)
  let below = 0
  for (const [cell, mass] of masses.entries()) {
    if (below + mass >= probability * total) {
      const part = mass > 0 ? (probability * total - below) / mass : 0
      return rateOf(posterior, cell + part)
    }
    below += mass
  }
  return posterior.rateMax
}

function cellOf({ rateMin, rateMax, weights }: KneePosterior, rate: number): number {
  const share = Math.log(rate / rateMin) / Math.log(rateMax / rateMin)
  return Math.max(0, Math.min(weights.length, share * weights.length))
}

function rateOf({ rateMin, rateMax, weights }: KneePosterior, cell: number): number {
  return rateMin * (rateMax / rateMin) ** (cell / weights.length)
}
