import type { RunEvent } from '../result/event-shape.ts'
import { rateText, timeText } from '../result/number-text.ts'
import type { LoadFigures } from '../result/result.ts'

/** How long after its end a fault may begin to show. */
const EFFECT_DELAY_MS = 5_000

/** What the load saw of an event; undefined without an interval of load before and after it. */
export function effectOf(
  { atMs, untilMs = atMs }: RunEvent,
  figures: LoadFigures,
): RunEvent['effect'] {
  const { timeMs, intervalMs, committed, backlog, heights } = figures.series
  // After the schedule, the rate falls and the backlog drains whatever the fault does.
  const loadEndMs = (figures.resharding?.stages.at(-1) ?? figures).window.toMs
  const rows = timeMs
    .map((ms, i) => ({ endMs: ms + intervalMs, count: committed[i] ?? 0, open: backlog[i] ?? 0 }))
    .filter(({ endMs }) => endMs <= loadEndMs)
  const before = rows.filter(({ endMs }) => endMs <= atMs).map(({ open }) => open)
  const recent = before.slice(-10).toSorted((a, b) => a - b)
  const median = recent[Math.floor(recent.length / 2)]
  const after = rows.slice(before.length)
  if (median === undefined || after.length === 0) return undefined
  // The constant keeps random arrivals at a low rate from counting as an effect.
  const isHigh = ({ open }: { readonly open: number }) => open > 2 * median + 5
  const during = after.filter(({ endMs }) => endMs - intervalMs <= untilMs + EFFECT_DELAY_MS)
  const lastHigh = during.findLastIndex(isHigh)
  const recovery = after.findIndex((row, i) => i > lastHigh && !isHigh(row))
  const affected = lastHigh < 0 ? during : after.slice(0, recovery < 0 ? undefined : recovery)
  const caughtUpMs = lastHigh < 0 ? atMs : after[recovery]?.endMs
  const later = heights.slice(before.length - 1, rows.length)
  const waits = figures.shards
    .filter(({ sent }) => sent > 0)
    .map(({ shard }) =>
      longestWaitOf(
        later.map((row) => row[shard]),
        during.length,
      ),
    )
  const wait = Math.max(1, ...waits)
  return {
    lowestPerSecond: (Math.min(...affected.map(({ count }) => count)) * 1_000) / intervalMs,
    nextBlockMs: wait === Infinity ? null : wait * intervalMs,
    catchUpMs: caughtUpMs === undefined ? null : caughtUpMs - atMs,
  }
}

/** The most intervals from one of the first `starts` heights to another height. */
function longestWaitOf(heights: readonly (number | undefined)[], starts: number): number {
  const waits = heights.slice(0, starts).map((height, from) => {
    // A shard that a resharding adds or removes has no height on one side of it.
    if (height === undefined) return 0
    const next = heights.findIndex((other, i) => i > from && other !== height)
    // The last intervals alone do not show that blocks have stopped.
    return next >= 0 ? next - from : heights.length - from > 2 ? Infinity : 0
  })
  return Math.max(0, ...waits)
}

/** The lowest rate, the time to the next block and the time to catch up, in words. */
export function effectTexts(effect: NonNullable<RunEvent['effect']>, intervalMs: number) {
  const { lowestPerSecond, nextBlockMs, catchUpMs } = effect
  const never = 'not before the load ended'
  return [
    `${rateText(lowestPerSecond)}/s`,
    nextBlockMs === null
      ? never
      : nextBlockMs <= intervalMs
        ? 'no stall'
        : `after ${timeText(nextBlockMs)}`,
    catchUpMs === null ? never : catchUpMs === 0 ? 'no backlog' : `after ${timeText(catchUpMs)}`,
  ]
}
