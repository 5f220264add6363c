import type { ObservedTestnet } from '../network/observed.ts'
import { countExposedValidators } from '../network/budget.ts'
import { NODE_PORTS_DEFAULT } from '../network/placement.ts'
import type { Plan } from './plan-testnet.ts'
import { placementKey, type ShardPlan } from '../network/shard-plan.ts'

/** A cluster's capacity in validators, and the part of it that other testnets use. */
export interface ClusterCapacity {
  /** The Cluster's name; null for the hub's own cluster. */
  readonly name: string | null
  /** Maximum number of validators that may be placed in the cluster; null for no limit. */
  readonly capacity: number | null
  /** The number of validators that other testnets have in the cluster, or are being given there. */
  readonly others?: number
  readonly nodePorts?: number | undefined
  /** Whether the cluster is another one than that in which the hub runs. */
  readonly isRemote?: boolean
}

/** A cluster has too little capacity for the plan. */
interface CapacityBlocker {
  readonly reason: 'InsufficientCapacity'
  readonly message: string
}

/**
 * Counts a testnet's validators in each cluster while its plan is carried out. Older generations
 * count too, since they serve until the wanted one is ready.
 */
export function countCapacityUsed(
  plan: Plan,
  observed: ObservedTestnet,
): ReadonlyMap<string | null, number> {
  const all = [...plan.shards, ...olderShards(plan, observed)]
  const names = new Set(all.map(({ cluster }) => cluster))
  return new Map([...names].map((name) => [name, countInCluster(name, all)]))
}

/**
 * Returns a blocker for each cluster in which the plan's new sets do not fit beside the existing
 * and reserved validators, or lack NodePorts.
 */
export function findCapacityBlockers(
  plan: Plan,
  { clusters, observed }: { clusters: readonly ClusterCapacity[]; observed: ObservedTestnet },
): readonly CapacityBlocker[] {
  const older = olderShards(plan, observed)
  return clusters
    .filter(({ name }) => isAnyNew(name, plan, observed))
    .flatMap((cluster) => [
      ...checkValidators(cluster, plan.shards, older),
      ...checkNodePorts(cluster, [...plan.shards, ...older]),
    ])
    .map((message) => ({ reason: 'InsufficientCapacity', message }))
}

function checkValidators(
  { name, capacity, others = 0 }: ClusterCapacity,
  sets: readonly ShardPlan[],
  older: readonly ShardPlan[],
): string[] {
  const wanted = countInCluster(name, sets)
  const replaced = countInCluster(name, older)
  if (capacity === null || wanted + replaced + others <= capacity) return []
  const beside = [
    ...(replaced === 0 ? [] : [`${replaced} of the generation that it replaces`]),
    ...(others === 0 ? [] : [`${others} of other testnets`]),
  ]
  const text = beside.length === 0 ? '' : ` beside ${beside.join(' and ')}`
  return [
    `Cluster "${name ?? ''}" has capacity for ${capacity} validators, and ${wanted} are wanted${text}: ` +
      `raise its capacity, or delete ${others === 0 ? 'the testnet first' : 'a testnet there'}.`,
  ]
}

function checkNodePorts(
  { name, nodePorts = NODE_PORTS_DEFAULT, isRemote = false }: ClusterCapacity,
  sets: readonly ShardPlan[],
): string[] {
  const needed = sets
    .filter(({ cluster }) => cluster === name)
    .reduce((sum, set) => sum + 2 * countExposedValidators(set, sets, isRemote), 0)
  if (needed <= nodePorts) return []
  return [
    `Cluster "${name ?? ''}" has ${nodePorts} NodePorts, and the exposed validators of all generations need ${needed}: ` +
      'add clusters or lower its weight, or widen its range of NodePorts and set spec.nodePorts of the Cluster.',
  ]
}

function isAnyNew(name: string | null, plan: Plan, { generations }: ObservedTestnet): boolean {
  const { generation } = plan.network
  const found = generations.find(({ network }) => network.generation === generation)
  const there = new Set(found?.shards.map((shard) => placementKey(shard.plan)))
  return plan.shards.some((shard) => shard.cluster === name && !there.has(placementKey(shard)))
}

function olderShards(plan: Plan, { generations }: ObservedTestnet): readonly ShardPlan[] {
  return generations
    .filter(({ network }) => network.generation !== plan.network.generation)
    .flatMap(({ shards }) => shards.map((each) => each.plan))
}

function countInCluster(name: string | null, shards: readonly ShardPlan[]): number {
  return shards
    .filter(({ cluster }) => cluster === name)
    .reduce((sum, { ordinals }) => sum + ordinals.count, 0)
}
