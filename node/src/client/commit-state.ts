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
  /** The validators' CPU wait from {@link starvationOf}; null or absent if they have enough CPU. */
  readonly starvation?: number | null
}

/** Whether a shard commits. It is `unknown` if the observation shows neither blocks nor a stall. */
export type CommitState = 'committing' | 'noQuorum' | 'stalled' | 'unknown'

/** A shard's state in `shardnet status` and on the page. It is `paused` by a resharding. */
export type ShardState = CommitState | 'starting' | 'paused'

/** The reason that a status gives first for a shard that does not commit, before any cause. */
export const SYMPTOM_OF = { noQuorum: 'QuorumMissing', stalled: 'NotCommitting' } as const

/** How `notReady` begins for a validator that votes, but whose execution is behind its chain. */
export const LAGGING = 'executing:'

/** The number of recent rises that show a shard's pace. */
export const RISES_KEPT = 5
/** A shard may take this many times the longest of its recent gaps between blocks. */
const GAP_FACTOR = 1.5
/** A gap of more than this many usual stall limits was an outage, and says nothing about pace. */
const OUTAGE_FACTOR = 3
/** The fraction of time spent waiting for a processor from which a validator counts as starved. */
const STARVED_FROM = 0.5

/**
 * Decides whether a shard is short of CPU. Returns the fraction of time that more than a third of
 * its validators wait for a processor, or null if that is below one half.
 */
export function starvationOf(cpuWaits: readonly number[]): number | null {
  const share = reachedByAThird(cpuWaits, (each) => each) ?? 0
  return share >= STARVED_FROM ? Math.min(1, share) : null
}

/** The sentence that reports a shard's lack of CPU, for a result of {@link starvationOf}. */
export function starvationText(share: number): string {
  return `Its validators are short of CPU: they wait for a processor ${10 * Math.round(10 * share)} % of the time.`
}

/**
 * The time limit for a shard's blocks or answers: `usualMs`, or three times that if its validators
 * are short of CPU. The longer limit keeps the state of a slow shard from flapping.
 */
export function patienceMsOf(usualMs: number, starvation: number | null = null): number {
  return starvation === null ? usualMs : OUTAGE_FACTOR * usualMs
}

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
  seen: ShardObservation,
  usualLimitMs: number,
): Exclude<CommitState, 'noQuorum'> {
  const { answeredAtMs, riseTimesMs } = seen
  if (answeredAtMs === null) return 'unknown'
  if (answeredAtMs > stallsAtMs(seen, usualLimitMs)) return 'stalled'
  return riseTimesMs.length > 0 ? 'committing' : 'unknown'
}

/** The time after which a shard counts as stalled, unless its height rises again. */
export function stallsAtMs(
  {
    sinceMs,
    riseTimesMs,
    starvation,
  }: Pick<ShardObservation, 'sinceMs' | 'riseTimesMs' | 'starvation'>,
  usualLimitMs: number,
): number {
  const recentMs = riseTimesMs.slice(0, RISES_KEPT)
  const gapsMs = recentMs
    .map((atMs, index) => atMs - (recentMs[index + 1] ?? atMs))
    .filter((gapMs) => gapMs <= OUTAGE_FACTOR * usualLimitMs)
  const limitMs = patienceMsOf(usualLimitMs, starvation)
  return (recentMs[0] ?? sinceMs) + Math.max(limitMs, GAP_FACTOR * Math.max(0, ...gapsMs))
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
