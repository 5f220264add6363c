import type { Testnet } from '../../src/api/index.ts'
import { mergeConditions } from '../../src/plan/kubernetes/conditions.ts'
import type { HubSnapshot, ObservedCluster } from '../../src/plan/testnet/hub-plan.ts'
import type { ObservedTestnet } from '../../src/plan/network/observed.ts'
import { placementKey } from '../../src/plan/network/shard-plan.ts'

/** The conditions of a Shard that commits. */
export const COMMITTING = [
  ...mergeConditions(
    [],
    [{ type: 'Available', status: 'True', reason: 'Committing', message: '' }],
    1,
    0,
  ),
]

/**
 * The clusters that a testnet names, and the hub's own; all of them can be reached unless a name is
 * in `away`.
 */
export function clustersOf(
  testnet: Testnet,
  away: readonly string[] = [],
): readonly ObservedCluster[] {
  const names = [null, ...testnet.spec.placement.clusters.map(({ name }) => name)]
  return names.map((name) => {
    return { name, isReachable: !away.includes(name ?? ''), capacity: null }
  })
}

/**
 * What a hub sees of an observed testnet. A set is settled when all of its validators are ready.
 */
export function hubSnapshot(
  observed: ObservedTestnet,
  clusters: readonly ObservedCluster[],
): HubSnapshot {
  const progress = observed.generations.flatMap(({ network, shards }) =>
    shards.map(({ plan, readyValidators }) => ({
      place: placementKey(plan),
      generation: network.generation,
      isSettled: readyValidators >= plan.ordinals.count,
    })),
  )
  const shards = observed.generations.flatMap((each) => each.shards)
  const placed = new Set(shards.map(({ plan }) => plan.cluster))
  return { observed, clusters, progress, placed }
}
