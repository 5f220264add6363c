/**
 * Compares the fifths of a run's window, by figures that a passing stall hardly moves. A test for a
 * trend does that badly, because an early stall can hide a trend, and a rising schedule makes one.
 */
import { STEPS_PER_SLICE, type SliceColumns } from '../counting/slices.ts'
import { mergeSliceLatencies } from './kind-latency.ts'

const PARTS = 5
/** The smallest change of the latency over the window that matters, as a fraction of it. */
export const LATENCY_CHANGE_MAX = 0.25
/** The standard deviations by which random arrivals may move a backlog. */
const BACKLOG_SIGMAS = 3

/**
 * Divides a range of indexes, such as those of a run's measured window, into fifths, and returns
 * their bounds.
 */
function cutIntoParts(first: number, end: number): (readonly [number, number])[] {
  const bound = (part: number): number => first + Math.round((part * (end - first)) / PARTS)
  return Array.from({ length: PARTS }, (_, part) => [bound(part), bound(part + 1)])
}

/**
 * Counts the transactions that a stall or a burst in the warm-up left for the window to commit: the
 * backlog at the window's start, minus the peak of its calmest fifth.
 */
export function measureWarmUpBacklog({ backlog }: SliceColumns, firstSlice: number): number {
  const firstStep = firstSlice * STEPS_PER_SLICE
  if (backlog.length - firstStep < PARTS) return 0
  const parts = cutIntoParts(firstStep, backlog.length)
  const usual = Math.min(...parts.map(([from, to]) => Math.max(...backlog.slice(from, to))))
  const surplus = Math.max(...backlog.slice(Math.max(0, firstStep - 1), firstStep + 1)) - usual
  return surplus > BACKLOG_SIGMAS * Math.sqrt(Math.max(0, usual) + 1) ? surplus : 0
}

/**
 * Measures the rise of the median latency from the window's fastest fifth to its last, in ms; 0 if
 * it is too small to matter.
 */
export function measureLatencyRiseMs(columns: SliceColumns, firstSlice: number): number {
  const mediansMs = cutIntoParts(firstSlice, columns.latency.length).flatMap(
    ([from, to]) => mergeSliceLatencies(columns, from, to).mergeKinds().percentileMs(50) ?? [],
  )
  const lowestMs = Math.min(...mediansMs)
  const riseMs = (mediansMs.at(-1) ?? 0) - lowestMs
  return riseMs > LATENCY_CHANGE_MAX * lowestMs ? riseMs : 0
}
