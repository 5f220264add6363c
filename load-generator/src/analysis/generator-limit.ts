import type { Tally } from '../counting/tally.ts'

/** The largest fraction of the schedule that may be unsent if rate and latency are to be judged. */
export const UNSENT_SHARE_MAX = 0.01
/** When transactions leave later than this, the generator or its machine was the limit. */
export const LATENESS_P99_MAX_MS = 100

/** The fraction of scheduled transactions that were never sent, apart from those of a pause. */
function unsentShareOf({ scheduled, sent, unsentInPause }: Tally): number {
  return scheduled > 0 ? (scheduled - sent - unsentInPause) / scheduled : 0
}

/**
 * Why figures of rate and latency would be the generator's and not the testnet's; empty when it
 * held its schedule.
 */
export function generatorReasons(tally: Tally): string[] {
  const reasons: string[] = []
  if (unsentShareOf(tally) > UNSENT_SHARE_MAX) {
    const unsent = tally.scheduled - tally.sent - tally.unsentInPause
    reasons.push(`${unsent} of ${tally.scheduled} scheduled transactions could not be sent in time`)
  }
  const lateness = tally.lateness.percentileMs(99)
  if (lateness !== null && lateness > LATENESS_P99_MAX_MS) {
    reasons.push(
      `1 % of the transactions were sent more than ${Math.round(lateness)} ms late (limit ${LATENESS_P99_MAX_MS} ms)`,
    )
  }
  return reasons
}

/** How well the generators of a run kept to the schedule; `reasons` is empty if well enough. */
export interface ScheduleAdherence {
  readonly reasons: readonly string[]
  readonly latenessP99Ms: number | null
  readonly unsentShare: number
}

/** The adherence of one generator. */
export function adherenceOf(tally: Tally): ScheduleAdherence {
  return {
    reasons: generatorReasons(tally),
    latenessP99Ms: tally.lateness.percentileMs(99),
    unsentShare: unsentShareOf(tally),
  }
}

/** The adherence of several generators: one that falls behind invalidates the whole run. */
export function worstAdherence(parts: readonly ScheduleAdherence[]): ScheduleAdherence {
  const [only, ...others] = parts
  if (only !== undefined && others.length === 0) return only
  const lateness = parts.flatMap(({ latenessP99Ms }) => latenessP99Ms ?? [])
  return {
    reasons: parts.flatMap(({ reasons }, index) =>
      reasons.map((reason) => `generator ${index} of ${parts.length}: ${reason}`),
    ),
    latenessP99Ms: lateness.length === 0 ? null : Math.max(...lateness),
    unsentShare: Math.max(0, ...parts.map(({ unsentShare }) => unsentShare)),
  }
}
