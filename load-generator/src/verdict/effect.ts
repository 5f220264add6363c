import { meanOf } from '../analysis/moments.ts'
import { EFFECT_DELAY_MS, findLoadEndMs, findRecoveryMs } from '../analysis/recovery.ts'
import type { RunEvent } from '../result/event-shape.ts'
import { rateText, timeText } from '../result/number-text.ts'
import type { LoadFigures } from '../result/result.ts'

/** Fewer intervals of load after an event cannot show that blocks have stopped. */
const EFFECT_INTERVALS_MIN = 3

/**
 * What the load saw of an event; undefined without an interval of load before it, and three after.
 * @param events all of the run. What begins after this one has ended is not its effect.
 */
export function effectOf(
  { atMs, untilMs = atMs }: RunEvent,
  figures: LoadFigures,
  events: readonly RunEvent[] = [],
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
  const later = events.filter((each) => each.kind === 'fault' && each.atMs > untilMs)
  const nextMs = Math.min(...later.map((each) => each.atMs))
  const during = after.filter(
    ({ endMs }, i) =>
      i === 0 || (endMs - intervalMs <= untilMs + EFFECT_DELAY_MS && endMs <= nextMs),
  )
  const caughtUpMs = findRecoveryMs(figures, { atMs, untilMs, nextCauseMs: nextMs })
  const affected = after.filter(
    ({ endMs }, i) => i < during.length || endMs <= (caughtUpMs ?? Infinity),
  )
  // A gap that is open at the end of these intervals counts to its own end.
  const isOpenAfter = (row: number) =>
    (gapsMs[row + 1] ?? Infinity) > Math.max(intervalMs, gapsMs[row] ?? 0)
  let last = before.length + during.length - 1
  // One that opens with the next fault is that fault's.
  const isOwn = (row: number) =>
    (rows[row]?.endMs ?? 0) + intervalMs <= nextMs || (gapsMs[row] ?? 0) > intervalMs
  while (last < rows.length - 1 && isOpenAfter(last) && isOwn(last)) last++
  // The last intervals alone do not show that blocks have stopped.
  const hasStopped = isOpenAfter(last) && (gapsMs[last] ?? 0) > 2 * intervalMs
  return {
    lowestPerSecond: (Math.min(...affected.map(({ count }) => count)) * 1_000) / intervalMs,
    blockGapMs: hasStopped ? null : Math.max(...gapsMs.slice(before.length, last + 1)),
    catchUpMs: hasStopped || caughtUpMs === null ? null : caughtUpMs - atMs,
  }
}

/** The lowest rate, the longest gap between blocks and the time to catch up, in words. */
export function effectTexts(effect: NonNullable<RunEvent['effect']>) {
  const { lowestPerSecond, blockGapMs, catchUpMs } = effect
  const never = 'not before the load ended'
  return [
    `${rateText(lowestPerSecond)}/s`,
    blockGapMs === null ? 'until the load ended' : timeText(blockGapMs),
    catchUpMs === null ? never : catchUpMs === 0 ? 'no backlog' : `after ${timeText(catchUpMs)}`,
  ]
}
