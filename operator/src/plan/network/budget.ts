import { faultyMax, exposedAmong } from './placement.ts'
import type { ShardPlan } from './shard-plan.ts'
import { hasDrawnSeats } from './network-plan.ts'

/**
 * How many validators of each part of a shard may be taken down on purpose. All parts of a shard
 * together come to f, because clusters cannot ask each other: with more parts than f, some parts
 * get none.
 */
export function disruptionBudgetOf(part: ShardPlan, parts: readonly ShardPlan[]): number {
  const ofShard = parts.filter(({ shard }) => shard === part.shard)
  const f = faultyMax(part.network.validatorsPerShard)
  const index = ofShard.findIndex(({ cluster }) => cluster === part.cluster)
  const share = Math.floor(f / ofShard.length)
  return Math.min(part.ordinals.count, share + (index < f % ofShard.length ? 1 : 0))
}

/**
 * How many validators of a part other clusters reach: none where nobody calls from there.
 * @param sets of its network, and of a successor, whose validators fetch the ledger by them.
 * @param isAbroad its cluster is not the hub's, where load generators run.
 */
export function exposedCountOf(
  part: ShardPlan,
  sets: readonly ShardPlan[],
  isAbroad: boolean,
): number {
  const { generation, validatorsPerShard } = part.network
  const isAsked = sets.some(({ cluster, network }) => {
    const isCaller = [network.generation, network.predecessor?.generation].includes(generation)
    return isCaller && cluster !== part.cluster
  })
  if (!isAsked && !isAbroad) return 0
  return exposedAmong(part.ordinals.count, validatorsPerShard, hasDrawnSeats(part.network))
}
