/** The rule that decides whether a shard commits, for local testnets and for clusters. */

/** What was observed of one shard. Times are wall-clock milliseconds. */
export interface ShardObservation {
  /** When its validators last answered; null if none answers. */
  readonly answeredAtMs: number | null
  /** The time from which a rise of its height would have been noticed. */
  readonly sinceMs: number
  /** The last few times at which its height rose, newest first. */
  readonly riseTimesMs: readonly number[]
  /** The number of ready validators that a block needs; 0 where readiness does not tell. */
  readonly needed: number
  readonly ready: number
  /** The number of validators that may or may not be ready. */
  readonly unseen: number
  /**
   * The number of ready validators when the height last rose, if known. If it is less than
   * `needed`, validators vote that do not count as ready.
   */
  readonly readyAtRise?: number | undefined
}

/** Whether a shard commits. It is `unknown` if the observation shows neither blocks nor a stall. */
export type CommitState = 'committing' | 'noQuorum' | 'stalled' | 'unknown'

/** A shard may take this many times the longest of its recent gaps between blocks. */
const GAP_FACTOR = 1.5
/** A gap of more than this many usual stall limits was an outage, and says nothing about pace. */
const OUTAGE_FACTOR = 3

/**
 * Decides whether a shard commits. It does while its height keeps rising, however old the blocks
 * are when they commit.
 * @param stallAfterMs the usual stall limit, from `stallAfterMsOf`. A slow shard gets more time.
 */
export function commitStateOf(seen: ShardObservation, stallAfterMs: number): CommitState {
  const { needed, ready, unseen, readyAtRise = needed } = seen
  const progress = progressOf(seen, stallAfterMs)
  if (progress === 'committing' && (ready >= needed || readyAtRise < needed)) return progress
  if (ready + unseen < needed) return 'noQuorum'
  return progress === 'stalled' ? progress : 'unknown'
}

function progressOf(
  { answeredAtMs, sinceMs, riseTimesMs }: ShardObservation,
  usualLimitMs: number,
): Exclude<CommitState, 'noQuorum'> {
  if (answeredAtMs === null) return 'unknown'
  const gapsMs = riseTimesMs
    .map((atMs, index) => atMs - (riseTimesMs[index + 1] ?? atMs))
    .filter((gapMs) => gapMs <= OUTAGE_FACTOR * usualLimitMs)
  const limitMs = Math.max(usualLimitMs, GAP_FACTOR * Math.max(0, ...gapsMs))
  if (answeredAtMs - (riseTimesMs[0] ?? sinceMs) > limitMs) return 'stalled'
  return riseTimesMs.length > 0 ? 'committing' : 'unknown'
}

/**
 * The highest answer that more than a third of the validators' answers reach, so that a faulty
 * minority cannot raise it. Undefined if there is no answer.
 */
export function reachedByAThird<Answer>(
  answers: readonly Answer[],
  valueOf: (answer: Answer) => number,
): Answer | undefined {
  const descending = answers.toSorted((one, other) => valueOf(other) - valueOf(one))
  return descending[Math.floor(answers.length / 3)]
}
