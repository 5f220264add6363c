/**
 * Whether a run was getting worse when it ended. A test for a trend answers that badly, because an
 * early stall can hide a trend, and a rising schedule makes one. These functions cut the window
 * into fifths, and compare the last with earlier ones by figures that a passing stall hardly moves.
 */
import { STEPS_PER_SLICE, type SliceColumns } from '../counting/slices.ts'
import { mergedLatency } from './kind-latency.ts'
import { meanOf } from './moments.ts'

const PARTS = 5
/** The smallest trend of the backlog that matters, as a fraction of the offered rate. */
export const BACKLOG_SHARE_MAX = 0.02
/** The smallest change of the latency over the window that matters, as a fraction of it. */
export const LATENCY_CHANGE_MAX = 0.25
/** The standard deviations by which random arrivals may move a backlog. */
const BACKLOG_SIGMAS = 3

/** The bounds of the fifths of the indexes from `first` up to before `end`. */
function cutIntoParts(first: number, end: number): (readonly [number, number])[] {
  const bound = (part: number): number => first + Math.round((part * (end - first)) / PARTS)
  return Array.from({ length: PARTS }, (_, part) => [bound(part), bound(part + 1)])
}

/**
 * The growth of the backlog in transactions per second, if the lowest backlog of the last fifth
 * lies above that of the first by enough to matter, and it is still growing: it also lies above
 * that of the third, or has a rising trend. Otherwise 0.
 * @param slackMs a change by less than what arrives in this time is no growth.
 */
export function measureBacklogGrowth(
  { backlog, offered, sliceMs }: SliceColumns,
  firstSlice: number,
  slackMs: number,
  hasRisingTrend: boolean,
): number {
  const firstStep = firstSlice * STEPS_PER_SLICE
  if (backlog.length - firstStep < PARTS) return 0
  const stepMs = sliceMs / STEPS_PER_SLICE
  const partMs = ((backlog.length - firstStep) * stepMs) / PARTS
  const [first, , third, , last] = cutIntoParts(firstStep, backlog.length).map(([from, to]) => ({
    lowest: Math.min(...backlog.slice(from, to)),
    offeredPerMs: meanOf(offered.slice(from, to)) / stepMs,
  }))
  if (first === undefined || third === undefined || last === undefined) return 0
  const hasGrown = (earlier: typeof last, spanMs: number): boolean => {
    // The usual backlog grows with a schedule's rate.
    const scale = Math.max(1, last.offeredPerMs / (earlier.offeredPerMs || Infinity))
    const usual = earlier.lowest > 0 ? scale * earlier.lowest : earlier.lowest
    const mattering = last.offeredPerMs * Math.max(BACKLOG_SHARE_MAX * spanMs, slackMs)
    const byChance = BACKLOG_SIGMAS * Math.sqrt(2 * (Math.max(0, usual) + 1))
    return last.lowest - usual > Math.max(mattering, byChance)
  }
  if (!hasGrown(first, 4 * partMs)) return 0
  if (hasGrown(third, 2 * partMs)) return (1_000 * (last.lowest - third.lowest)) / (2 * partMs)
  return hasRisingTrend ? (1_000 * (last.lowest - first.lowest)) / (4 * partMs) : 0
}

/**
 * The rise of the p90 latency from the quickest fifth to the last in ms; 0 if it does not matter.
 */
export function measureLatencyRiseMs(columns: SliceColumns, firstSlice: number): number {
  const p90sMs = cutIntoParts(firstSlice, columns.latency.length).flatMap(
    ([from, to]) => mergedLatency(columns, from, to).together().percentileMs(90) ?? [],
  )
  const lowestMs = Math.min(...p90sMs)
  const riseMs = (p90sMs.at(-1) ?? 0) - lowestMs
  return riseMs > LATENCY_CHANGE_MAX * lowestMs ? riseMs : 0
}
