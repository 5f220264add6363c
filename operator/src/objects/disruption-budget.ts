import type { V1PodDisruptionBudget } from '@kubernetes/client-node'
import { hasDrawnSeats } from '../plan/network/network-plan.ts'
import { shardNameOf, type ShardPlan } from '../plan/network/shard-plan.ts'
import { type BuildContext, metadataOf } from './build-context.ts'
import type { Manifest } from '../api/kubernetes-object.ts'
import { LABEL, shardLabels, shardSelector } from './labels.ts'

/**
 * How many validators of a set may be taken down on purpose. Our own rollouts ask the same budget,
 * by eviction, so the API server itself keeps drains and rollouts together from exceeding it. One
 * that is down already may always go. With reconfiguration any two validators may be of one
 * committee, so the budget covers the whole network.
 */
export function disruptionBudget(
  shard: ShardPlan,
  maxUnavailable: number,
  context: BuildContext,
): Manifest<V1PodDisruptionBudget> {
  const { [LABEL.shard]: _, ...ofNetwork } = shardSelector(shard)
  return {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: metadataOf(shard.name, shardLabels(shard), context),
    spec: {
      maxUnavailable,
      unhealthyPodEvictionPolicy: 'AlwaysAllow',
      selector: { matchLabels: hasDrawnSeats(shard.network) ? ofNetwork : shardSelector(shard) },
    },
  }
}

/** The set that owns the budget of a set's pods. A pod under two budgets cannot be evicted. */
export function budgetOwnerOf({ name, network }: ShardPlan): string {
  return hasDrawnSeats(network) ? shardNameOf(network, 0) : name
}
