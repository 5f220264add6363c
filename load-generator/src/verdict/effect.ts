import { meanOf } from '../analysis/moments.ts'
import { EFFECT_DELAY_MS, findRecoveryMs } from '../analysis/recovery.ts'
import type { RunEvent } from '../result/event-shape.ts'
import { formatRate, formatMs } from '../result/number-text.ts'
import { findLoadEndMs, type LoadFigures } from '../result/result.ts'

/**
 * The number of intervals of the time series that must have load after an event, such as a fault,
 * to show whether blocks have stopped.
 */
const EFFECT_INTERVALS_MIN = 3

/**
 * Measures an event's effect on the load: the lowest rate, the longest gap between blocks and the
 * time to catch up. Returns undefined without one interval of load before the event and three
 * after.
 * @param events the run's events, in order. The effect ends where a later fault begins.
 */
export function measureEventEffect(
  { atMs, untilMs = atMs }: RunEvent,
  figures: LoadFigures,
  events: readonly RunEvent[],
): RunEvent['effect'] {
  const { timeMs, intervalMs, committed, blockGapMs: gapsMs } = figures.series
  const loadEndMs = findLoadEndMs(figures)
  // Between slow blocks an interval has no commit, so a rate is a mean over at least two blocks.
  const width = Math.max(
    1,
    Math.ceil((2 * (figures.steadyState.blockIntervalMs ?? 0)) / intervalMs),
  )
  const rows = timeMs
    .map((ms, i) => ({
      endMs: ms + intervalMs,
      count: meanOf(committed.slice(Math.max(0, i + 1 - width), i + 1)),
    }))
    .filter(({ endMs }) => endMs <= loadEndMs)
  const before = rows.filter(({ endMs }) => endMs <= atMs)
  const after = rows.slice(before.length)
  if (before.length === 0 || after.length < EFFECT_INTERVALS_MIN) return undefined
  const next = events.find((each) => each.atMs > untilMs && each.kind === 'fault')
  const nextMs = next?.atMs ?? Infinity
  const during = after.filter(
    ({ endMs }, i) =>
      i === 0 || (endMs - intervalMs <= untilMs + EFFECT_DELAY_MS && endMs <= nextMs),
  )
  const caughtUpMs = findRecoveryMs(figures, { atMs, untilMs, nextCauseMs: nextMs })
  const affected = after.filter(
    ({ endMs }, i) => i < during.length || endMs <= (caughtUpMs ?? Infinity),
  )
  // A gap that is open at the end of these intervals counts to its own end.
  const doesGapContinue = (row: number) =>
    (gapsMs[row + 1] ?? Infinity) > Math.max(intervalMs, gapsMs[row] ?? 0)
  let last = before.length + during.length - 1
  // A gap that opens with the next fault belongs to that fault.
  const isOwn = (row: number) =>
    (rows[row]?.endMs ?? 0) + intervalMs <= nextMs || (gapsMs[row] ?? 0) > intervalMs
  while (last < rows.length - 1 && doesGapContinue(last) && isOwn(last)) last++
  const longestMs = Math.max(...gapsMs.slice(before.length, last + 1))
  // The last intervals alone do not show that blocks have stopped.
  const hasStopped =
    doesGapContinue(last) && gapsMs[last] === longestMs && longestMs > 2 * intervalMs
  return {
    lowestPerSecond: (Math.min(...affected.map(({ count }) => count)) * 1_000) / intervalMs,
    blockGapMs: hasStopped ? null : longestMs,
    catchUpMs: hasStopped || caughtUpMs === null ? null : caughtUpMs - atMs,
  }
}

/**
 * Formats an event's effect as three texts: lowest rate, longest gap between blocks, time to catch
 * up.
 */
export function formatEventEffect(effect: NonNullable<RunEvent['effect']>) {
  const { lowestPerSecond, blockGapMs, catchUpMs } = effect
  const never = 'not before the load ended'
  return [
    `${formatRate(lowestPerSecond)}/s`,
    blockGapMs === null ? 'until the load ended' : formatMs(blockGapMs),
    catchUpMs === null ? never : catchUpMs === 0 ? 'no backlog' : `after ${formatMs(catchUpMs)}`,
  ]
}
