import { documentOf, statusOf } from '../api/cluster-object.ts'
import { ShardStatus } from '../api/testnet-status.ts'
import type { KubernetesObject } from '../objects/kubernetes-object.ts'
import { LABEL, TESTNET_UID } from '../objects/labels.ts'
import { shardPlanOf } from '../plan/shard-object.ts'
import type { TestnetHere } from '../plan/fault-actions.ts'
import type { ShardPlan } from '../plan/shard-plan.ts'
import type { KindInformers } from './kind-informers.ts'

/**
 * The newest generation of a testnet, as far as it runs in the cluster of these Shards. A successor
 * counts beside its predecessor only once some of its validators are ready.
 */
export function shardsHere(
  shards: KindInformers,
  { namespace }: KubernetesObject['metadata'],
  testnet: string,
): readonly ShardPlan[] {
  const sets = shards.all().flatMap((object) => {
    const isOurs =
      object.metadata.namespace === namespace && object.metadata.labels?.[LABEL.testnet] === testnet
    const shard = isOurs ? documentOf(object) : null
    if (shard?.kind !== 'Shard') return []
    const { activated = false, readyValidators = 0 } = statusOf(ShardStatus, object)
    return [{ plan: shardPlanOf(shard), hasBegun: activated || readyValidators > 0 }]
  })
  const plans = sets.map(({ plan }) => plan)
  const here = new Set<number | undefined>(plans.map(({ network }) => network.generation))
  const begun = sets.filter(
    ({ plan, hasBegun }) => hasBegun || !here.has(plan.network.predecessor?.generation),
  )
  const newest = Math.max(0, ...begun.map(({ plan }) => plan.network.generation))
  return plans
    .filter(({ network }) => network.generation === newest)
    .sort((one, other) => one.shard - other.shard)
}

/**
 * Which Testnet a set of this cluster belongs to, and since when the set is there; null without
 * one.
 */
export function testnetHere(
  shards: KindInformers,
  { namespace }: KubernetesObject['metadata'],
  part: ShardPlan | undefined,
): TestnetHere | null {
  const object = part === undefined ? undefined : shards.get(`${namespace ?? ''}/${part.name}`)
  if (object === undefined) return null
  const { annotations, creationTimestamp = '' } = object.metadata
  return { uid: annotations?.[TESTNET_UID] ?? '', sinceMs: Date.parse(creationTimestamp) }
}
