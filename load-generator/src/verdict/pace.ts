/**
 * Measures how each track of a run kept up, by its lag (`analysis/lag.ts`) in the judged time after
 * the warm-up. A track is overloaded if its lag rose by a fifth of that time. A smaller shortfall
 * shows as a lag that is still growing at the end.
 */
import { chooseRiseMsMin, measureLagGrowth, measureLagRiseMs } from '../analysis/lag.ts'
import { sumOf } from '../analysis/moments.ts'
import { lengthMs, overlaps, type Span, subtractSpans } from '../common/spans.ts'
import type { LoadFigures } from '../result/result.ts'
import type { Track } from './account.ts'
import { selectForShard } from './tolerance.ts'

/** The minimum share of a run's offered load that has to commit. */
export const CARRIED_SHARE_MIN = 0.8
/** The rises of the lag that a hiccup of a busy machine explains, in a short run and at its end. */
const HICCUP_MS = { overload: 500, growth: 1_000 }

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
  /** The end of the judged time, and the lag then. */
  readonly judgedUntilMs: number
  readonly lagMs: number
}

/**
 * Measures the pace of a track; null if too little of its time is judged.
 * @param isStrict whether figures are judged, which even a small growth spoils.
 */
export function measurePace(track: Track, figures: LoadFigures, isStrict: boolean): Pace | null {
  const { stage, shard, blockMs } = track
  const { fromMs, toMs } = stage.window
  // The criterion on progress judges the waits. One that has passed must have been made up for.
  const waits = [...track.waits, ...selectForShard(stage.blockGaps ?? [], shard)]
  const last = waits.filter((wait) => wait.untilMs >= toMs - blockMs)
  const stretches = listJudgedLags(track, last).filter((lags) => lags.length > 1)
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
  const { intervalMs, offered: rows } = figures.series
  const due = spans.flatMap((span) =>
    rows.slice(span.fromMs / intervalMs, span.untilMs / intervalMs),
  )
  const offered = Math.max(1, sumOf(due))
  const overdueShare = shard === null ? sumOf(overdue.map(({ count }) => count)) / offered : 0
  const lostMs = Math.min(judgedMs, riseMs + overdueShare * judgedMs)
  const share = 1 - lostMs / judgedMs
  const riseMsMin = isStrict ? chooseRiseMsMin(toMs - fromMs) : HICCUP_MS.growth
  return {
    track,
    share,
    overdueShare,
    isOverloaded: share < CARRIED_SHARE_MIN && lostMs > HICCUP_MS.overload + blockMs / 2,
    growth: measureLagGrowth(listJudgedLags(track, waits).flat(), blockMs, riseMsMin),
    judgedUntilMs: end.untilMs,
    lagMs: end.lagMs,
  }
}

/** Lists the lags of each judged stretch of a track's window, without the given times. */
function listJudgedLags(track: Track, without: readonly Span[]) {
  const { stage, lags, usualMs, excuses, unobserved } = track
  // Nothing is due before the first transactions have had their time.
  const fromMs = Math.max(stage.window.fromMs, stage.fromMs + usualMs)
  const holes = [...excuses, ...unobserved, ...without]
  return subtractSpans([{ fromMs, untilMs: stage.window.toMs }], holes).map((span) =>
    lags.filter(
      (lag) => lag.fromMs + lag.untilMs >= 2 * span.fromMs && lag.untilMs <= span.untilMs,
    ),
  )
}
