/** One pod of a set as it was found. */
export interface ObservedPod {
  readonly name: string
  /** Tells it from a later pod of the same name. */
  readonly uid: string
  readonly isReady: boolean
  readonly isLeaving: boolean
  /** It runs what the set wants now. */
  readonly isUpdated: boolean
  /**
   * Its eviction was granted and never carried out, and takes up the budget of its set meanwhile.
   */
  readonly isHalfEvicted: boolean
  /** Newest committed height that it told; null when it was not asked or did not answer. */
  readonly height: number | null
  /** The shard of its seat, whose chain that height is of. */
  readonly shard?: number | undefined
}

/** Blocks that a validator may be behind the fastest of its shard and count as caught up. */
const CAUGHT_UP_BLOCKS = 30

/**
 * Which pods to replace now so that the set comes to run what it wants. At most `unavailableMax` of
 * the set are away at a time, and one that came back counts as away until it has caught up, ready
 * or not. A pod that is down already goes first: replacing it takes nothing away. Of the others,
 * one that is half evicted does: no other eviction may be granted.
 */
export function planRollout(
  pods: readonly ObservedPod[],
  wanted: number,
  unavailableMax: number,
): readonly ObservedPod[] {
  const tips = new Map<number | undefined, number>()
  for (const { shard, height } of pods) tips.set(shard, Math.max(tips.get(shard) ?? 0, height ?? 0))
  const isCaughtUp = ({ shard, height }: ObservedPod) =>
    height === null || height >= (tips.get(shard) ?? 0) - CAUGHT_UP_BLOCKS
  const isServing = (pod: ObservedPod) => pod.isReady && !pod.isLeaving && isCaughtUp(pod)
  const outdated = pods.filter((pod) => !pod.isUpdated && !pod.isLeaving)
  const down = outdated.filter((pod) => !pod.isReady)
  const away = wanted - pods.filter(isServing).length
  const available = Math.max(0, unavailableMax - away)
  const serving = outdated.filter(isServing)
  const halfEvicted = serving.filter((pod) => pod.isHalfEvicted)
  const others = serving.filter((pod) => !pod.isHalfEvicted)
  return [...down, ...[...halfEvicted, ...others].slice(0, available)]
}
