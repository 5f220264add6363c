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
  /** The result of {@link starvationOf}; null or absent unless its validators lack CPU. */
  readonly starvation?: number | null
}

/** Whether a shard commits. It is `unknown` if the observation shows neither blocks nor a stall. */
export type CommitState = 'committing' | 'noQuorum' | 'stalled' | 'unknown'

/** The number of recent rises that show a shard's pace. */
export const RISES_KEPT = 5
/** A shard may take this many times the longest of its recent gaps between blocks. */
const GAP_FACTOR = 1.5
/** A gap of more than this many usual stall limits was an outage, and says nothing about pace. */
const OUTAGE_FACTOR = 3
/** The share of its time that a validator may wait for a processor before it counts as starved. */
const STARVED_FROM = 0.5

/**
 * The share of their time that a shard's validators wait for a processor, if more than a third of
 * them wait at least half of it; otherwise null.
 */
export function starvationOf(cpuWaits: readonly number[]): number | null {
  const share = reachedByAThird(cpuWaits, (each) => each) ?? 0
  return share >= STARVED_FROM ? Math.min(1, share) : null
}

/** The sentence that names a lack of CPU, without advice. */
export function starvationText(share: number): string {
  return `Its validators are short of CPU: they wait for a processor ${10 * Math.round(10 * share)} % of the time.`
}

/**
 * A time limit for a shard's blocks or answers. Starved validators get three times as long, so that
 * a slow shard is not reported as stopped and running in turns.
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
  { answeredAtMs, sinceMs, riseTimesMs, starvation }: ShardObservation,
  usualLimitMs: number,
): Exclude<CommitState, 'noQuorum'> {
  if (answeredAtMs === null) return 'unknown'
  const atLeastMs = (riseTimesMs[0] ?? sinceMs) + patienceMsOf(usualLimitMs, starvation)
  if (answeredAtMs > Math.max(atLeastMs, stallsAtMs({ sinceMs, riseTimesMs }, usualLimitMs)))
    return 'stalled'
  return riseTimesMs.length > 0 ? 'committing' : 'unknown'
}

/** The time after which a shard counts as stalled, unless its height rises again. */
export function stallsAtMs(
  { sinceMs, riseTimesMs }: Pick<ShardObservation, 'sinceMs' | 'riseTimesMs'>,
  usualLimitMs: number,
): number {
  const recentMs = riseTimesMs.slice(0, RISES_KEPT)
  const gapsMs = recentMs
    .map((atMs, index) => atMs - (recentMs[index + 1] ?? atMs))
    .filter((gapMs) => gapMs <= OUTAGE_FACTOR * usualLimitMs)
  return (recentMs[0] ?? sinceMs) + Math.max(usualLimitMs, GAP_FACTOR * Math.max(0, ...gapsMs))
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
