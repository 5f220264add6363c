/** When a stack's machines end. */
export interface End {
  /** The value of `expires` that it was made of. */
  readonly setting: string
  /** In UTC, on a full minute: `2026-12-01T18:00:00Z`. */
  readonly at: string
  /** How often the machines were started: 1, and one more after each end that came. */
  readonly starts: number
  /** When `starts` last grew, or 0. Timers before that are those of machines already replaced. */
  readonly restartedMs: number
}

/** What earlier runs of `up` left of the end. */
export interface EndBefore {
  readonly end: End | null
  /** What the clouds' timers are set to, which after a failed `up` is not `end.at`. */
  readonly timersMs: readonly number[]
}

const MINUTE_MS = 60_000
const UNIT_MS = { h: 60 * MINUTE_MS, d: 24 * 60 * MINUTE_MS } as const
/** An `up` has to be over before its timers fire. */
const MINUTES_MIN = 45
/** Also keeps Cloud Scheduler, whose schedules have no year, from firing a year early. */
const DAYS_MAX = 90

/** A number of hours or days. */
export const DURATION = /^([1-9]\d{0,3})([hd])$/

/**
 * The end that `expires` asks for, or why there can be none. A duration counts from the `up` that
 * first sees it, so the same value gives the same end.
 */
export function endOf(setting: string, before: EndBefore, nowMs: number): End | string {
  const kept = before.end?.setting === setting ? before.end : null
  const atMs = kept === null ? timeOf(setting, nowMs) : Date.parse(kept.at)
  const at = new Date(atMs).toISOString().replace('.000', '')
  const cure =
    'Set another value, such as 12h (from now), or remove the stack with `pulumi destroy`'
  if (atMs <= nowMs)
    return kept === null
      ? `${at} is in the past: set a later time, or a duration such as 8h`
      : `the machines expired at ${at}. ${cure}`
  if (atMs < nowMs + MINUTES_MIN * MINUTE_MS)
    return `the machines expire at ${at}, and an \`up\` needs up to ${MINUTES_MIN} minutes. ${cure}`
  if (atMs > nowMs + DAYS_MAX * UNIT_MS.d + MINUTE_MS)
    return `at most ${DAYS_MAX} days from now; a later \`up\` can extend it`
  const { starts, restartedMs } = before.end ?? { starts: 1, restartedMs: 0 }
  return before.timersMs.some((timerMs) => restartedMs < timerMs && timerMs <= nowMs)
    ? { setting, at, starts: starts + 1, restartedMs: nowMs }
    : { setting, at, starts, restartedMs }
}

function timeOf(setting: string, nowMs: number): number {
  const [, count, unit] = DURATION.exec(setting) ?? []
  const ms =
    unit === 'h' || unit === 'd' ? nowMs + Number(count) * UNIT_MS[unit] : Date.parse(setting)
  return Math.ceil(ms / MINUTE_MS) * MINUTE_MS
}
