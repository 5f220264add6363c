import { countValidatorsToExpose } from './placement.ts'
import type { ShardPlan } from './shard-plan.ts'
import { countTolerated, hasDrawnSeats } from './network-plan.ts'

/**
 * Computes how many validators of one part of a shard may be taken down on purpose. The parts of a
 * shard together get f, because clusters cannot ask each other: with more parts than f, some parts
 * get none.
 */
export function computeDisruptionBudget(part: ShardPlan, parts: readonly ShardPlan[]): number {
  const ofShard = parts.filter(({ shard }) => shard === part.shard)
  const f = countTolerated(part.network)
  const index = ofShard.findIndex(({ cluster }) => cluster === part.cluster)
  const share = Math.floor(f / ofShard.length)
  return Math.min(part.ordinals.count, share + (index < f % ofShard.length ? 1 : 0))
}

/**
 * Counts the validators of a shard's part in one cluster that are exposed to other clusters; 0 if
 * no other cluster calls them.
 * @param sets of its network, and of a successor, whose validators fetch the ledger by them.
 * @param isRemote its cluster is not the hub's, where load generators run.
 */
export function countExposedValidators(
  part: ShardPlan,
  sets: readonly ShardPlan[],
  isRemote: boolean,
): number {
  const { generation, validatorsPerShard } = part.network
  const isAsked = sets.some(({ cluster, network }) => {
    const isCaller = [network.generation, network.predecessor?.generation].includes(generation)
    return isCaller && cluster !== part.cluster
  })
  if (!isAsked && !isRemote) return 0
  // A load watches every validator of a program.
  if (part.network.setup !== undefined) return part.ordinals.count
  return countValidatorsToExpose(
    part.ordinals.count,
    validatorsPerShard,
    hasDrawnSeats(part.network),
  )
}
