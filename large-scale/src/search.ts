import {
  afterTrial,
  CONFIDENCE,
  type Search,
  type SearchOptions,
  searchResult,
  startSearch,
  trendOf,
  type Trial,
  trialFiguresOf,
  trialMsOf,
  withVerdict,
} from '@shardnet/load-generator/counting'
import { must } from '@shardnet/protocol/primitives'
import { type LargeScalePlan, scaleOf, warmUpMsOf } from './plan.ts'
import type { LargeScaleResult } from './result.ts'
import { type RunOptions, runLargeScale } from './run.ts'

/** A backlog that grows by this part of the offered rate does not do so by chance. */
const FAST_GROWTH_SHARE = 0.1

/** The highest rate that was carried and the lowest that was missed; null if there is none. */
export interface RateBounds {
  readonly carried: number | null
  readonly missed: number | null
}

type RateRange = Pick<SearchOptions, 'rateMin' | 'rateMax' | 'precision'>

/** Whether a run has violated an invariant. */
export const isViolated = ({ load }: LargeScaleResult) => load.safety.kind !== 'passed'

/**
 * Finds the highest rate that meets the objective, beginning with the plan's, and returns the trial
 * at that rate with `search` filled in. Trials are judged as real ones are, but a simulation has no
 * noise of a machine, so none is repeated.
 */
export async function searchLargeScale(
  plan: LargeScalePlan,
  search: SearchOptions,
  options: RunOptions & { readonly onTrial?: (trial: Trial) => void },
): Promise<LargeScaleResult> {
  let state = startSearch(search)
  let bounds: RateBounds = { carried: null, missed: null }
  const runs = new Map<number, LargeScaleResult>()
  let fromMs = 0
  const ended = (run: LargeScaleResult, ending: Ending): LargeScaleResult => {
    const found = searchResult(state, ending, null)
    return { ...run, load: withVerdict({ ...run.load, elapsedMs: fromMs, search: found }) }
  }
  for (let rate: number | null = plan.rate; rate !== null; rate = nextRateOf(bounds, search)) {
    const loadMs = 1_000 * Math.ceil(trialMsOf(state) / 1_000)
    const trialPlan = { ...plan, rate, loadMs, warmUpMs: warmUpMsOf(loadMs) }
    const run = await runLargeScale(trialPlan, options)
    if (isViolated(run))
      return ended(run, { limit: 'spoilt', knee: null, endedBecause: 'An invariant was violated.' })
    const purpose = bounds.carried === null || bounds.missed === null ? 'ramp' : 'narrow'
    state = afterTrial(
      state,
      { rate, purpose, fromMs },
      {
        ...trialFiguresOf(run.load),
        backlogPerSecond: backlogGrowthOf(run),
        // Blocks are never so slow that a trial must be repeated for longer.
        blockIntervalMs: null,
        overflowed: run.load.counts.failed,
      },
    )
    fromMs += run.load.elapsedMs
    const trial = must(state.trials.at(-1), 'a trial was added')
    options.onTrial?.(trial)
    runs.set(rate, run)
    bounds = trial.outcome === 'met' ? { ...bounds, carried: rate } : { ...bounds, missed: rate }
  }
  const shown = must(runs.get(bounds.carried ?? bounds.missed ?? 0), 'a search has a trial')
  const reason = state.trials.find(({ rate }) => rate === bounds.missed)?.reason
  const limit = runs.get(bounds.missed ?? 0)?.load.bottleneck.text
  return ended(shown, endingOf(bounds, `${reason}. ${limit}`))
}

/**
 * The growth of a run's backlog, in transfers a second of the whole network. The count of open
 * transfers rises and falls with every block and with the chance of arrivals, which a short trial
 * mistakes for a trend, so it is believed only if it grows fast. A slow growth shows more surely in
 * latency: if that gains at least g seconds a second, g / (1 + g) of what is offered is left over.
 */
function backlogGrowthOf({ plan, load }: LargeScaleResult): number {
  const { series, window, offeredPerSecond, steadyState } = load
  const counted = scaleOf(plan) * (steadyState.backlogTrend?.perSecond ?? 0)
  if (counted > FAST_GROWTH_SHARE * offeredPerSecond) return counted
  const { latencyByKind, intervalMs } = series
  // The last kind is the slowest: a transfer across shards waits wherever one inside does.
  const p99Ms = latencyByKind.at(-1)?.p99Ms ?? []
  const measured = p99Ms.slice(window.fromMs / intervalMs, window.toMs / intervalMs)
  const trend = trendOf(measured.filter((ms) => ms !== null))
  const gain = Math.max(0, trend?.low ?? 0) / intervalMs
  return (offeredPerSecond * gain) / (1 + gain)
}

type Ending = Pick<Search, 'limit' | 'knee' | 'endedBecause'>

function endingOf({ carried, missed }: RateBounds, whyMissed: string): Ending {
  const missedText = `${missed?.toLocaleString('en')}/s missed the objective: ${whyMissed}`
  if (carried === null) return { limit: 'floor', knee: null, endedBecause: `Even ${missedText}` }
  const knee = { value: carried, low: carried, high: missed ?? carried, confidence: CONFIDENCE }
  if (missed !== null) return { limit: 'testnet', knee, endedBecause: missedText }
  const endedBecause = `The highest rate asked for, ${carried.toLocaleString('en')}/s, met the objective.`
  return { limit: 'ceiling', knee, endedBecause }
}

/** Doubles or halves the rate until one is carried and one missed, then bisects; null: the end. */
export function nextRateOf({ carried, missed }: RateBounds, range: RateRange): number | null {
  const { rateMin, rateMax, precision } = range
  if (carried === null)
    return missed === null || missed <= rateMin ? null : Math.max(rateMin, Math.floor(missed / 2))
  if (missed === null) return carried >= rateMax ? null : Math.min(rateMax, 2 * carried)
  if (missed <= Math.max(carried * (1 + precision), carried + 1)) return null
  return Math.round(Math.sqrt(carried * missed))
}
