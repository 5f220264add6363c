import type { Tally } from '../counting/tally.ts'

/** The largest fraction of the schedule that may be unsent if rate and latency are to be judged. */
export const UNSENT_SHARE_MAX = 0.01
/** The lowest lateness limit: a generator at most this late never counts as the bottleneck. */
export const LATENESS_LIMIT_MS_MIN = 100
/** A lateness below this fraction of the median latency cannot explain a run's figures. */
const LATENCY_SHARE_MIN = 0.25

/** Returns the p99 lateness in milliseconds above which the generator counts as the bottleneck. */
function chooseLatenessLimitMs({ latency, warmUpLatency }: Tally): number {
  const medianMs =
    latency.mergeKinds().percentileMs(50) ?? warmUpLatency.mergeKinds().percentileMs(50) ?? 0
  return Math.max(LATENESS_LIMIT_MS_MIN, Math.round(LATENCY_SHARE_MIN * medianMs))
}

/** How well the generators of a run kept to the schedule; `reasons` is empty if well enough. */
export interface ScheduleAdherence {
  readonly reasons: readonly string[]
  readonly latenessP99Ms: number | null
  readonly latenessLimitMs: number
  readonly unsentShare: number
  /** Whether the generator was late because a slow testnet kept it at its in-flight limit. */
  readonly isHeldBack: boolean
}

/** Measures how well one generator kept to its schedule. */
export function measureScheduleAdherence(tally: Tally): ScheduleAdherence {
  const { lateness, scheduled, sent, unsentInPause, heldBackSweeps } = tally
  const unsent = scheduled - sent - unsentInPause
  const unsentShare = scheduled > 0 ? unsent / scheduled : 0
  // With too few samples for the p99, a lower percentile is a lower bound.
  const latenessP99Ms =
    lateness.percentileMs(99) ?? lateness.percentileMs(90) ?? lateness.percentileMs(50)
  const latenessLimitMs = chooseLatenessLimitMs(tally)
  const reasons: string[] = []
  if (unsentShare > UNSENT_SHARE_MAX)
    reasons.push(`${unsent} of ${scheduled} scheduled transactions could not be sent in time`)
  if (latenessP99Ms !== null && latenessP99Ms > latenessLimitMs)
    reasons.push(
      `1 % of the transactions were sent more than ${Math.round(latenessP99Ms)} ms late (limit ${latenessLimitMs} ms)`,
    )
  const isHeldBack = reasons.length > 0 && heldBackSweeps > 0
  return { reasons, isHeldBack, latenessP99Ms, latenessLimitMs, unsentShare }
}

/**
 * Combines the schedule adherence of several generators by taking the worst, since one that falls
 * behind invalidates the whole run.
 */
export function worstAdherence(parts: readonly ScheduleAdherence[]): ScheduleAdherence {
  if (parts.length === 1 && parts[0] !== undefined) return parts[0]
  const relativeLateness = (part: ScheduleAdherence) =>
    (part.latenessP99Ms ?? -1) / part.latenessLimitMs
  const [latest] = parts.toSorted((a, b) => relativeLateness(b) - relativeLateness(a))
  return {
    reasons: parts.flatMap(({ reasons }, index) =>
      reasons.map((reason) => `generator ${index} of ${parts.length}: ${reason}`),
    ),
    isHeldBack: parts.some(({ isHeldBack }) => isHeldBack),
    latenessP99Ms: latest?.latenessP99Ms ?? null,
    latenessLimitMs: latest?.latenessLimitMs ?? LATENESS_LIMIT_MS_MIN,
    unsentShare: Math.max(0, ...parts.map(({ unsentShare }) => unsentShare)),
  }
}
