import type { Shard } from '../../api/shard.ts'
import { disruptionBudgetOf, exposedCountOf } from './budget.ts'
import { shardObject } from './shard-object.ts'
import { setsOfNetwork, type ShardPlan } from './shard-plan.ts'

/** Network id and neighbours of a set: what a member cluster cannot know by itself. */
export interface HubKnowledge {
  /** The network id; null during a ceremony. */
  readonly networkId: string | null
  /** All sets of the plan: of its network, and of the other one in a resharding. */
  readonly parts: readonly ShardPlan[]
  /** Whether the set is in another cluster than the hub. */
  readonly isAbroad?: boolean
  /** The set's disruption budget; by default its part of f. */
  readonly maxUnavailable?: number | undefined
}

/** The Shard object that the hub applies to a member cluster. */
export function hubShard(shard: ShardPlan, knowledge: HubKnowledge): Shard {
  const object = shardObject(shard)
  return {
    ...object,
    spec: {
      ...object.spec,
      ...(knowledge.networkId !== null && { networkId: knowledge.networkId }),
      maxUnavailable:
        knowledge.maxUnavailable ??
        disruptionBudgetOf(shard, setsOfNetwork(knowledge.parts, shard.network)),
      exposedValidators: exposedCountOf(shard, knowledge.parts, knowledge.isAbroad ?? false),
    },
  }
}
