import {
  patienceMsOf,
  reachedByAThird,
  RISES_KEPT,
  type ShardObservation,
  starvationOf,
} from '@shardnet/node/commit-state'

/** The committed heights that some validators of a set gave at one time. */
export interface Heights {
  readonly atMs: number
  /** The heights by validator name; null for one that did not answer. */
  readonly of: ReadonlyMap<string, number | null>
  /** Those that refuse transactions for lack of disk space. They may still commit empty blocks. */
  readonly lowOnDisk?: readonly string[]
  /** For each validator that answered, the fraction of time in which it waits for a processor. */
  readonly cpuWaits?: readonly number[]
  /** Ready pods of the set at that time. */
  readonly ready: number
}

/**
 * What is known of whether a shard commits. Ready pods do not tell: a validator is ready while it
 * is connected, and a pod on a dead node stays ready until Kubernetes notices.
 */
export interface CommitWatch {
  readonly last: Heights
  /** The shard's height at the last answer, and when that was; null before the first. */
  readonly answered: { readonly height: number; readonly atMs: number } | null
  /** By name, the highest that each validator has given since watching began. */
  readonly peaks: ReadonlyMap<string, number>
  /** When watching began. */
  readonly sinceMs: number
  /** The times of the last polls that found a greater height, newest first. */
  readonly riseTimesMs: readonly number[]
  /** The most pods that were ready while the height last rose; undefined before that. */
  readonly readyAtRise?: number | undefined
  /** The validators' CPU wait at the last answer (`starvationOf`); null if they had enough CPU. */
  readonly starvation: number | null
  /** Whether no validator has answered for longer than the shard's stall limit. */
  readonly isSilent: boolean
  /** Validators that did not answer, were behind or were low on disk, the last time. */
  readonly suspects: ReadonlyMap<string, Suspicion>
}

interface Suspicion {
  readonly reason: 'NoAnswer' | 'ValidatorsBehind' | 'DiskLow'
  /** Whether it was a suspect in the previous poll too. A single time may be a busy machine. */
  readonly isRepeated: boolean
}

/** What is known after one more round of answers. */
export function commitWatchAfter(
  before: CommitWatch | null,
  now: Heights,
  stalledMs: number,
): CommitWatch {
  const { atMs } = now
  const height = heightOf(now)
  const known = before?.answered ?? null
  const suspects = suspectsAfter(before, now)
  const starvation =
    height === null ? (before?.starvation ?? null) : starvationOf(now.cpuWaits ?? [])
  const isOverdue = known === null || atMs - known.atMs > patienceMsOf(stalledMs, starvation)
  const isSilent = height === null && isOverdue && suspects.values().some((one) => one.isRepeated)
  const seen = { last: now, suspects, starvation, isSilent, peaks: peaksAfter(before, now) }
  const anew = { ...seen, sinceMs: atMs, riseTimesMs: [] }
  if (height === null) return before === null ? { ...anew, answered: null } : { ...before, ...seen }
  const answered = { height, atMs }
  if (before === null || known === null || (isOverdue && height < known.height))
    return { ...anew, answered, peaks: peaksAfter(null, now) }
  // The height of a shard that stands still goes up and down with who answers, and how truly.
  const peaks = [...now.of].map(([name, given]) => {
    return [name, given === null ? null : (before.peaks.get(name) ?? known.height)] as const
  })
  const earlier = Math.max(known.height, heightOf({ of: new Map(peaks) }) ?? 0)
  if (height <= earlier) return { ...before, ...seen, answered }
  const riseTimesMs = [atMs, ...before.riseTimesMs].slice(0, RISES_KEPT)
  const readyAtRise = Math.max(before.last.ready, now.ready)
  return { ...before, ...seen, answered, riseTimesMs, readyAtRise }
}

/** The height that more than a third of the answering validators have reached. */
function heightOf({ of }: Pick<Heights, 'of'>): number | null {
  const heights = [...of.values()].flatMap((height) => height ?? [])
  return reachedByAThird(heights, (height) => height) ?? null
}

function peaksAfter(before: CommitWatch | null, { of }: Heights): CommitWatch['peaks'] {
  const peaks = new Map(before?.peaks)
  for (const [name, height] of of)
    if (height !== null) peaks.set(name, Math.max(height, peaks.get(name) ?? 0))
  return peaks
}

function suspectsAfter(before: CommitWatch | null, now: Heights): CommitWatch['suspects'] {
  const earlier = before?.answered?.height ?? 0
  return new Map(
    [...now.of].flatMap(([name, height]) => {
      const isLow = now.lowOnDisk?.includes(name) === true
      if (height !== null && height >= earlier && !isLow) return []
      const reason = height === null ? 'NoAnswer' : isLow ? 'DiskLow' : 'ValidatorsBehind'
      // When pods came or went in between, it may have been one of those.
      const isRepeated = before?.suspects.has(name) === true && before.last.ready === now.ready
      return [[name, { reason, isRepeated }] as const]
    }),
  )
}

/**
 * The observation of a shard in a cluster, as input to `commitStateOf`.
 * @param watch null if no validator was polled.
 */
export function observationOfWatch(
  watch: CommitWatch | null,
  pods: Pick<ShardObservation, 'needed' | 'ready'>,
): ShardObservation {
  const answeredAtMs = watch === null || watch.isSilent ? null : (watch.answered?.atMs ?? null)
  const { sinceMs = 0, riseTimesMs = [], readyAtRise, starvation = null } = watch ?? {}
  return { ...pods, unseen: 0, answeredAtMs, sinceMs, riseTimesMs, readyAtRise, starvation }
}
