import { pickValidatorPod, type Testnet, type ValidatorPod } from '../../api/testnet.ts'
import { hasDrawnSeats, type NetworkPlan } from './network-plan.ts'
import { type Part, computePlacement } from './placement.ts'

/**
 * A set: the validators of one shard in one cluster. On Kubernetes it becomes a Shard and its
 * StatefulSet; locally, a group of processes.
 */
export interface ShardPlan extends Part, ValidatorPod {
  /**
   * The name of a shard's set of validators. With an ordinal appended, it is the name of a
   * validator and of its pod.
   */
  readonly name: string
  readonly network: NetworkPlan
  /** Set while the testnet is suspended, so that the set has no pods. */
  readonly suspend?: true
}

/** The name and id of one planned validator. */
export interface ValidatorPlan {
  /** The validator's name, such as `demo-g1-shard-0-2`. */
  readonly name: string
  readonly shard: number
  /** A validator's index within its shard, which is also its pod's ordinal. */
  readonly validator: number
}

/** Name of the set of a shard, the same in every cluster that holds a part of it. */
export function formatShardSetName(
  network: Pick<NetworkPlan, 'testnet' | 'generation'>,
  shard: number,
): string {
  return `${network.testnet}-g${network.generation}-shard-${shard}`
}

/** Plans all sets of validators of a network, one for each shard and cluster. */
export function planShardSets(
  testnet: Testnet,
  network: NetworkPlan,
  parts: readonly Part[] = computePlacement(testnet),
): readonly ShardPlan[] {
  const pod = pickValidatorPod(testnet.spec)
  return parts.map((part) => {
    return { ...pod, ...part, name: formatShardSetName(network, part.shard), network }
  })
}

/** Selects the plans of the validator sets that belong to one generation. */
export function setsOfNetwork(
  sets: readonly ShardPlan[],
  { generation }: Pick<NetworkPlan, 'generation'>,
): readonly ShardPlan[] {
  return sets.filter(({ network }) => network.generation === generation)
}

/** Whether any of these validator sets is suspended, and so is to have no pods. */
export function hasSuspendedSet(sets: readonly { readonly plan: ShardPlan }[]): boolean {
  return sets.some(({ plan }) => plan.suspend === true)
}

/** The validators of a set (one shard's part in one cluster), in the order of their indexes. */
export function listShardValidators(plan: ShardPlan): readonly ValidatorPlan[] {
  return Array.from({ length: plan.ordinals.count }, (_, index) => {
    const validator = plan.ordinals.start + index
    return { name: `${plan.name}-${validator}`, shard: plan.shard, validator }
  })
}

/**
 * Lists the sets whose validators may share a committee with those of this set, including the set
 * itself.
 */
export function listSetsSharingCommittees(plan: ShardPlan): readonly ShardPlan[] {
  const { network } = plan
  if (!hasDrawnSeats(network)) return [plan]
  return Array.from({ length: network.shards }, (_, shard) => {
    return { ...plan, shard, name: formatShardSetName(network, shard) }
  })
}

/**
 * A key that identifies a validator set by shard, cluster and ordinals. Disks never move, so it is
 * fixed.
 */
export function placementKey(plan: Part): string {
  return `${plan.shard}/${plan.cluster ?? ''}/${plan.ordinals.start}+${plan.ordinals.count}`
}
