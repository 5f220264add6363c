/**
 * Finds the highest rate that a simulated testnet carries, within a given range. Trials are costly,
 * so the search jumps ahead to the rate at which a resource should be full, judging by how busy the
 * validators were and the cost of one more transfer (bottleneck.ts). Once it has both a carried and
 * a missed rate, it narrows the gap between them.
 *
 * The load generator's code judges each trial, but none is repeated, since the same plan gives the
 * same figures.
 */
import {
  chooseEntryCount,
  describeSearchCeiling,
  recordSearchTrial,
  findSearchRateBounds,
  findHighestSustainedRate,
  findRateAboveLatencyMiss,
  type Search,
  type SearchOptions,
  summarizeSearch,
  startSearch,
  type Trial,
  type TrialFigures,
  extractTrialFigures,
  judgeRun,
} from '@shardnet/load-generator/counting'
import { must } from '@shardnet/protocol/primitives'
import { findModelBottleneck, estimateSaturationRate } from './bottleneck.ts'
import { type LargeScalePlan, chooseWarmUpMs } from './plan.ts'
import type { LargeScaleResult } from './result.ts'
import { type RunOptions, simulateOnThreads } from './run.ts'
import { Threads } from './threads.ts'

/**
 * The factor by which a rate search first steps away from the estimated rate. One bisection narrows
 * it to 5 %.
 */
const FIRST_STEP = 1.1
const STEP_MAX = 2
/** The time that a trial waits for its last transfers, as a multiple of its p99 limit. */
const DRAIN_LIMITS = 1.5
const DRAIN_MS_MIN = 5_000

type Tried = Pick<Trial, 'rate' | 'outcome'>
type RateRange = Pick<SearchOptions, 'rateMin' | 'rateMax' | 'precision'>
type Ending = Pick<Search, 'limit' | 'knee' | 'endedBecause'>
type Options = RunOptions & {
  readonly onTrial?: (trial: Trial) => void
}

/**
 * Searches for the highest rate that meets the objective, starting at the plan's rate. It returns
 * the trial at that rate, with `search` filled in and the bottleneck of the lowest rate that was
 * missed. Trials are judged as real ones are, but none is repeated, since they are deterministic.
 */
export async function searchHighestSimulatedRate(
  plan: LargeScalePlan,
  search: SearchOptions,
  options: Options,
): Promise<LargeScaleResult> {
  const threads = new Threads()
  const runTrial = (rate: number) =>
    simulateOnThreads(threads, planTrial(plan, search, rate), options)
  try {
    return await runTrials(plan, search, runTrial, options)
  } finally {
    await threads.end()
  }
}

async function runTrials(
  plan: LargeScalePlan,
  search: SearchOptions,
  runTrial: (rate: number) => Promise<LargeScaleResult>,
  { onTrial }: Options,
): Promise<LargeScaleResult> {
  let state = startSearch(search)
  let elapsedMs = 0
  const runs = new Map<number | null, LargeScaleResult>()
  const buildSearchResult = (
    run: LargeScaleResult,
    ending: Ending,
    bottleneck = run.load.bottleneck,
  ) => {
    const found = summarizeSearch(state, ending, null)
    const figures = { ...run.figures, bottleneck, elapsedMs, search: found }
    return { ...run, figures, load: judgeRun(figures, [], run.load.safety) }
  }
  for (let rate: number | null = plan.rate; rate !== null;) {
    const run = await runTrial(rate)
    if (run.load.safety.kind === 'failed')
      return buildSearchResult(run, {
        limit: 'spoilt',
        knee: null,
        endedBecause: 'An invariant was violated.',
      })
    const purpose = Object.values(findRateBounds(state.trials)).includes(null) ? 'ramp' : 'narrow'
    state = recordSearchTrial(
      state,
      { rate, purpose, fromMs: elapsedMs },
      buildModelTrialFigures(run),
    )
    elapsedMs += run.load.elapsedMs
    onTrial?.(must(state.trials.at(-1), 'a trial was added'))
    runs.set(rate, run)
    // Only a trace has bursts, and a trial at twice the rate is costly.
    const beyondBurst =
      plan.workload.replay?.facts && findRateAboveLatencyMiss(state.trials, search.rateMax)
    rate = beyondBurst ?? chooseNextTrialRate(state.trials, search, estimateSaturationRate(run))
  }
  const { carried, missed } = findRateBounds(state.trials)
  const shown = must(runs.get(carried ?? missed), 'a search has a trial')
  const over = runs.get(missed)
  const bottleneck = over ? findModelBottleneck(over.busy, over.load, true) : shown.load.bottleneck
  const reason = state.trials.find(({ rate }) => rate === missed)?.reason
  const ending = chooseEnding(search, state.trials, `${reason}. ${bottleneck.text}`)
  return buildSearchResult(shown, ending, bottleneck)
}

/**
 * Plans one trial. A p99 limit shortens its final wait, since later commits miss the limit anyway.
 */
function planTrial(
  plan: LargeScalePlan,
  { trialMs, objective }: SearchOptions,
  rate: number,
): LargeScalePlan {
  const loadMs = 1_000 * Math.ceil(trialMs / 1_000)
  const limitedMs = Math.max(DRAIN_MS_MIN, DRAIN_LIMITS * (objective.p99MaxMs ?? 0))
  const drainMs = objective.p99MaxMs === null ? plan.drainMs : limitedMs
  const arrivals = { process: 'poisson', schedule: [{ rate, forMs: loadMs }] } as const
  const warmUpMs = chooseWarmUpMs(arrivals)
  const entries = chooseEntryCount(plan.size, rate / plan.shards, plan.entriesWanted)
  return { ...plan, entries, arrivals, rate, loadMs, warmUpMs, drainMs }
}

function buildModelTrialFigures(run: LargeScaleResult): TrialFigures {
  return {
    ...extractTrialFigures(run.load),
    // A block interval would make a trial of few blocks `unclear`, and this search repeats none.
    blockIntervalMs: null,
    overflowed: run.load.counts.failed,
  }
}

/**
 * Finds the highest rate that a search's trials carried and the lowest that they missed; each is
 * null if there is none.
 */
function findRateBounds(trials: readonly Tried[]): Record<'carried' | 'missed', number | null> {
  const { carried, above } = findSearchRateBounds(trials)
  return { carried: carried?.rate ?? null, missed: above[0]?.rate ?? null }
}

function chooseEnding(search: SearchOptions, trials: readonly Trial[], whyMissed: string): Ending {
  const { carried, missed } = findRateBounds(trials)
  const missedText = `${missed?.toLocaleString('en')}/s missed the objective: ${whyMissed}`
  if (carried === null) return { limit: 'floor', knee: null, endedBecause: `Even ${missedText}` }
  const knee = findHighestSustainedRate(trials)
  if (missed !== null) return { limit: 'testnet', knee, endedBecause: missedText }
  return { limit: 'ceiling', knee, endedBecause: describeSearchCeiling(search) }
}

/**
 * Chooses the rate of a search's next trial; null when the search is done. The search jumps to an
 * estimated rate, moves in growing steps until it has both a carried and a missed rate, and then
 * bisects between them.
 */
export function chooseNextTrialRate(
  trials: readonly Tried[],
  range: RateRange,
  guess: number,
): number | null {
  const { rateMin, rateMax, precision } = range
  const { carried, missed } = findRateBounds(trials)
  const step = Math.min(STEP_MAX, FIRST_STEP ** (2 ** Math.max(0, trials.length - 2)))
  if (missed === null) {
    const highest = must(carried, 'a trial was made')
    return highest >= rateMax ? null : Math.min(rateMax, Math.ceil(Math.max(guess, step * highest)))
  }
  const lower = Math.floor(missed / step)
  if (carried === null) return missed <= rateMin ? null : Math.max(rateMin, lower)
  if (missed <= Math.max(carried * (1 + precision), carried + 1)) return null
  return Math.max(lower, Math.round(Math.sqrt(carried * missed)))
}
