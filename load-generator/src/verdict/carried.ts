import { movingAverage } from '../analysis/block-average.ts'
import { isWatchOnlyRun } from '../result/chain-shape.ts'
import type { Stage } from '../result/resharding-shape.ts'
import type { LoadFigures } from '../result/result.ts'
import { countUncommittable } from './failures.ts'
import { findLowestMedianMs } from './idle-periods.ts'
import { STALL_MS } from './progress.ts'
import { lengthMs, overlaps, type Span, subtractSpans } from './spans.ts'
import { type ExcusedDowntime, selectShardDowntimes, RECOVERY_MS } from './tolerance.ts'

/** The minimum share of a run's offered load that has to commit. */
export const CARRIED_SHARE_MIN = 0.8
/** The standard deviations by which random arrivals may move the number in flight. */
const IN_FLIGHT_SIGMAS = 3
/**
 * The time that the committed rate gets to recover once a shard makes blocks again after an outage.
 * It is also the shortest period in which that recovery is judged.
 */
const RESUMED_MS = 5_000

/**
 * The share of its offered load that a run committed after the warm-up, and whether that is enough.
 */
export interface CommittedShare {
  readonly share: number
  /**
   * Whether enough of the offered load committed: `missed` if the committed share is below
   * `CARRIED_SHARE_MIN` by more than chance explains, and `unknown` if it is so only in the time
   * that a shard has to recover, although it made blocks again.
   */
  readonly outcome: 'met' | 'missed' | 'unknown'
}

/**
 * Measures the share of the offered load that committed. It compares the commits in the window with
 * the arrivals one usual latency earlier, which allows for the transactions in flight. Excused
 * periods are left out, and so are transactions that could not commit at any rate. Shards without
 * an excuse are also judged by themselves. It returns the worst of these figures over all stages.
 * @returns null if no time is left, and for a run that overloads on purpose or sends nothing.
 */
export function measureCommittedShare(
  figures: LoadFigures,
  excuses: readonly ExcusedDowntime[],
): CommittedShare | null {
  const { search, configuration } = figures
  if (search !== null || configuration.arrivals.process === 'saturation' || isWatchOnlyRun(figures))
    return null
  const all = (figures.resharding?.stages ?? [figures]).flatMap((stage): CommittedShare[] => {
    const outside = judgeWindow(figures, stage, excuses, figures.series.intervalMs)
    const others = measureHealthyShardsShare(figures, stage, excuses, stage.window.fromMs)
    const outages = excuses.map((excuse) => endWithResumption(excuse, stage))
    const resumed = judgeWindow(figures, stage, outages, RESUMED_MS)
    const doubt = resumed?.outcome === 'missed' ? { ...resumed, outcome: 'unknown' as const } : null
    return [outside, others, doubt].filter((each) => each !== null)
  })
  const rank = ({ outcome }: CommittedShare): number =>
    ['missed', 'unknown', 'met'].indexOf(outcome)
  return all.sort((a, b) => rank(a) - rank(b) || a.share - b.share)[0] ?? null
}

/**
 * Shortens the period for which an outage excuses a shard, so that it ends `RESUMED_MS` after the
 * shard has made a block again.
 */
function endWithResumption(
  excuse: ExcusedDowntime,
  { blockGaps = [] }: Pick<Stage, 'blockGaps'>,
): Span {
  if (excuse.cause === 'pause') return excuse
  const endsMs = blockGaps.filter((gap) => overlaps(gap, excuse)).map(({ untilMs }) => untilMs)
  const resumedMs = Math.max(excuse.untilMs - RECOVERY_MS, ...endsMs)
  return { fromMs: excuse.fromMs, untilMs: Math.min(excuse.untilMs, resumedMs + RESUMED_MS) }
}

/**
 * Compares the committed with the offered load in a measured window. A window that ends in a view
 * change is also judged up to its last block: the transactions that wait for the next proposer are
 * in flight, and show no overload.
 */
function judgeWindow(
  figures: LoadFigures,
  stage: Pick<Stage, 'window' | 'steadyState' | 'committedPerSecond' | 'blockGaps'>,
  excused: readonly Span[],
  judgedMsMin: number,
): CommittedShare | null {
  const whole = compareWithOffered(figures, stage, excused, judgedMsMin)
  if (whole?.outcome !== 'missed') return whole
  const { fromMs, toMs } = stage.window
  const blockMs = stage.steadyState.blockIntervalMs ?? 0
  const last = stage.blockGaps?.find(
    (gap) => lengthMs(gap) <= STALL_MS && overlaps(gap, { fromMs: toMs - blockMs, untilMs: toMs }),
  )
  if (last === undefined) return whole
  const end = { fromMs: last.fromMs + blockMs + figures.series.intervalMs, untilMs: toMs }
  const earlier = compareWithOffered(figures, stage, [...excused, end], (toMs - fromMs) / 2)
  return earlier !== null && earlier.share >= CARRIED_SHARE_MIN ? earlier : whole
}

/**
 * Compares the committed with the offered load in a measured window, without the `excused` times;
 * null if less than `judgedMsMin` is left of it.
 */
function compareWithOffered(
  figures: LoadFigures,
  stage: Pick<Stage, 'window' | 'steadyState' | 'committedPerSecond'>,
  excused: readonly Span[],
  judgedMsMin: number,
): CommittedShare | null {
  const { series, counts } = figures
  const { window, steadyState } = stage
  const { intervalMs } = series
  const blockMs = steadyState.blockIntervalMs ?? 0
  const delayMs = findLowestMedianMs(series) + blockMs
  // The interval in which an excuse begins has fewer commits too.
  const holes = excused.map(({ fromMs, untilMs }) => ({ fromMs: fromMs - intervalMs, untilMs }))
  // Nothing is due before the first transactions have had their time.
  const start = { fromMs: -Infinity, untilMs: delayMs }
  const spans = subtractSpans([{ fromMs: window.fromMs, untilMs: window.toMs }], [start, ...holes])
  const sum = (column: readonly number[], earlierMs: number): number =>
    spans.reduce((total, { fromMs, untilMs }) => {
      const cumulativeCount = (ms: number) => sumRows(column, (ms - earlierMs) / intervalMs)
      return total + cumulativeCount(untilMs) - cumulativeCount(fromMs)
    }, 0)
  const judgedMs = spans.reduce((total, span) => total + lengthMs(span), 0)
  const offered = sum(series.offered, delayMs)
  // Failures may cluster in the window. Under overload they are counted late, after its end.
  const failedShare = Math.max(
    offered / Math.max(1, counts.sent),
    sum(series.failed, 0) / Math.max(1, counts.failed + counts.refused + counts.expired),
  )
  const due = offered - failedShare * countUncommittable(figures)
  if (judgedMs < judgedMsMin || due <= 0) return null
  // The window's rate leaves out the backlog that it inherits from the warm-up.
  const committed =
    judgedMs === window.toMs - window.fromMs
      ? (stage.committedPerSecond * judgedMs) / 1_000
      : sum(movingAverage(series.committed, blockMs / intervalMs), 0)
  const byChance = IN_FLIGHT_SIGMAS * Math.sqrt(2 * (1 + (offered * delayMs) / judgedMs))
  const isOverloaded = committed < CARRIED_SHARE_MIN * due && due - committed > byChance
  return { share: Math.min(1, committed / due), outcome: isOverloaded ? 'missed' : 'met' }
}

/**
 * Measures the share of their load that the shards without an excuse from `fromMs` on had finished
 * when the schedule ended. Transactions in flight and transfers to the excused shards do not count.
 * @returns null if all shards or none have an excuse.
 */
export function measureHealthyShardsShare(
  { series }: LoadFigures,
  { shards, window, steadyState }: Pick<Stage, 'shards' | 'window' | 'steadyState'>,
  excuses: readonly ExcusedDowntime[],
  fromMs: number,
): CommittedShare | null {
  const relevant = excuses.filter((excuse) => overlaps(excuse, { fromMs, untilMs: window.toMs }))
  const judged = shards.filter(({ shard }) => selectShardDowntimes(relevant, shard).length === 0)
  const excused = shards.filter(({ shard }) => selectShardDowntimes(relevant, shard).length > 0)
  const sent = judged.reduce((sum, shard) => sum + shard.sent, 0)
  if (excused.length === 0 || sent === 0) return null
  const open =
    judged.reduce((sum, { openAtEnd }) => sum + (openAtEnd?.sent ?? 0), 0) -
    excused.reduce((sum, { openAtEnd }) => sum + (openAtEnd?.credits ?? 0), 0)
  const delayMs = findLowestMedianMs(series) + (steadyState.blockIntervalMs ?? 0)
  const inFlight = (sent * delayMs) / window.toMs
  const behind = open - inFlight - IN_FLIGHT_SIGMAS * Math.sqrt(1 + inFlight)
  const share = 1 - Math.max(0, behind) / sent
  return { share, outcome: share < CARRIED_SHARE_MIN ? 'missed' : 'met' }
}

/**
 * Sums the first `rows` counts of a time series, with a part of the last one if `rows` is a
 * fraction.
 */
function sumRows(counts: readonly number[], rows: number): number {
  if (rows <= 0) return 0
  const whole = Math.floor(rows)
  const sum = counts.slice(0, whole).reduce((total, count) => total + count, 0)
  return sum + (rows - whole) * (counts[whole] ?? 0)
}
