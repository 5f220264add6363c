/**
 * Measures how each track of a run kept up, by its lag (`analysis/lag.ts`) in the judged time after
 * the warm-up. A track is overloaded if its lag rose by a fifth of that time. A smaller shortfall
 * shows as a lag that is still growing at the end. A short load's overload shows in its drain.
 */
import {
  chooseRiseMsMin,
  measureLagGrowth,
  measureLagPeakMs,
  measureLagRiseMs,
} from '../analysis/lag.ts'
import { sumOf } from '../analysis/moments.ts'
import { lengthMs, overlaps, type Span, subtractSpans } from '../common/spans.ts'
import type { LoadFigures } from '../result/result.ts'
import { isRecovering, type Track } from './account.ts'

/** The minimum share of a run's offered load that has to commit. */
export const CARRIED_SHARE_MIN = 0.8
/** The rises of the lag that a hiccup of a busy machine explains, in a short run and at its end. */
const HICCUP_MS = { overload: 500, growth: 1_000 }
/** The largest backlog that counts as drained: a share of all commits or a count, if larger. */
const DRAINED = { share: 0.1, count: 10 }

/** How a track kept up with its load. */
export interface Pace {
  readonly track: Track
  /** The share of the offered load that committed, without what could not at any rate. */
  readonly share: number
  /** The share of the offered load that expired, or failed for lack of time or room. */
  readonly overdueShare: number
  readonly isOverloaded: boolean
  /** The growth of the lag at the end, in seconds per second; 0 if it did not grow. */
  readonly growth: number
  /** Whether the judged time ends during the recovery from an outage. */
  readonly isRecovering: boolean
  /** The lag at the end of the judged time. */
  readonly lagMs: number
  /** The largest rise of the lag without a wait, even if it was made up for. */
  readonly peakMs: number
}

/**
 * Measures the pace of a track; null if too little of its time is judged.
 * @param isStrict whether figures are judged, which even a small growth spoils.
 */
export function measurePace(track: Track, figures: LoadFigures, isStrict: boolean): Pace | null {
  const { toMs } = track.stage.window
  const pace = measurePaceUntil(toMs, track, figures, isStrict)
  const drainedMs = findDrainedMs(track)
  if (pace?.isOverloaded || drainedMs <= toMs) return pace
  // The slower transactions of a mix finish last, which is no queue. Each kind has its own track.
  if (isWhole(track) && figures.series.latencyByKind.length > 1) return pace
  // The drain can show an overload, but cannot make up for what happened under load.
  const drain = measurePaceUntil(drainedMs, track, figures, isStrict)
  return drain?.isOverloaded ? drain : pace
}

/** Whether a track has all transactions of the network, and not those of one shard. */
function isWhole({ shard, payer }: Track): boolean {
  return shard === null && payer === undefined
}

function measurePaceUntil(
  endMs: number,
  track: Track,
  figures: LoadFigures,
  isStrict: boolean,
): Pace | null {
  const { stage, shard, blockMs, excuses } = track
  const { fromMs, toMs } = stage.window
  // The criterion on progress judges the waits. One that has passed must have been made up for.
  const waits = [...track.waits, ...(shard === null ? (stage.blockGaps ?? []) : [])]
  const last = waits.filter((wait) => wait.untilMs >= toMs - blockMs)
  const healedMs = Math.max(...excuses.map((excuse) => excuse.healedMs))
  const listStretches = (holes: readonly Span[]) =>
    listJudgedLags(track, endMs, [...holes, ...last]).filter((lags) => lags.length > 1)
  let stretches = listStretches(excuses)
  // Without other time, the recovery has to show that the load can be carried.
  if (stretches.length === 0 && isRecovering(track, toMs))
    stretches = listStretches([{ fromMs: 0, untilMs: healedMs }])
  const end = stretches.at(-1)?.at(-1)
  if (end === undefined) return null
  const spans = stretches.map((lags) => {
    return { fromMs: lags[0]?.fromMs ?? 0, untilMs: lags.at(-1)?.fromMs ?? 0 }
  })
  const judgedMs = sumOf(spans.map(lengthMs))
  const riseMs = sumOf(stretches.map(measureLagRiseMs))
  const overdue = figures.counts.overdue.filter(({ scheduledMs }) =>
    spans.some((span) => overlaps(span, { fromMs: scheduledMs, untilMs: scheduledMs })),
  )
  const { intervalMs, offered, lost = [] } = figures.series
  const sumJudged = (rows: readonly number[]) =>
    sumOf(spans.flatMap((span) => rows.slice(span.fromMs / intervalMs, span.untilMs / intervalMs)))
  const toShare = (count: number) => (isWhole(track) ? count / (sumJudged(offered) || 1) : 0)
  const overdueShare = toShare(sumOf(overdue.map((of) => of.count)))
  // What an overload leaves in its queue is lost too, and counts once.
  const behindMs = Math.max(riseMs, toShare(sumJudged(lost)) * judgedMs)
  const lostMs = Math.min(judgedMs, behindMs + overdueShare * judgedMs)
  const share = 1 - lostMs / judgedMs
  const calm = listJudgedLags(track, endMs, [...excuses, ...waits])
  const riseMsMin = isStrict ? chooseRiseMsMin(toMs - fromMs) : HICCUP_MS.growth
  return {
    track,
    share,
    overdueShare,
    isOverloaded: share < CARRIED_SHARE_MIN && lostMs > HICCUP_MS.overload + blockMs / 2,
    growth: measureLagGrowth(calm.flat(), blockMs, riseMsMin),
    peakMs: Math.max(0, ...calm.map(measureLagPeakMs)),
    isRecovering: isRecovering(track, toMs) && end.untilMs > healedMs,
    lagMs: end.lagMs,
  }
}

/**
 * Finds when a track's queue has nearly drained. The overload of a short run shows only after the
 * load's end, because it also lengthens the first latencies.
 */
function findDrainedMs({ lags }: Track): number {
  const all = sumOf(lags.map(({ committed }) => committed))
  const open = Math.max(DRAINED.count, DRAINED.share * all)
  return lags.findLast(({ backlog, committed }) => committed > 0 && backlog > open)?.untilMs ?? 0
}

/**
 * Lists a track's lags from the end of the warm-up until `endMs`. The `holes` and the times that
 * were not observed are left out, and divide the lags into one list for each unbroken stretch.
 */
function listJudgedLags(track: Track, endMs: number, holes: readonly Span[]) {
  const { stage, lags, usualMs, unobserved } = track
  // Nothing is due before the first transactions have had their time.
  const dueMs = Math.max(stage.window.fromMs, stage.fromMs + usualMs)
  const spans = subtractSpans([{ fromMs: dueMs, untilMs: endMs }], holes.concat(unobserved))
  return spans.map(({ fromMs, untilMs }) =>
    lags.filter((lag) => lag.fromMs + lag.untilMs >= 2 * fromMs && lag.untilMs <= untilMs),
  )
}
