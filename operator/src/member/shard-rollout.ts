import { Poller } from '@shardnet/node/observe'
import type { Shard } from '../api/shard.ts'
import type { KindInformers } from '../client/kind-informers.ts'
import type { Writer } from '../client/writer.ts'
import type { KubernetesObject } from '../api/kubernetes-object.ts'
import { budgetIn } from '../objects/shard-children.ts'
import { type ObservedPod, planRollout } from '../plan/shard/rollout.ts'
import { shardPlanOf } from '../plan/network/shard-object.ts'
import { setsMixedWith, type ShardPlan, validatorsOf } from '../plan/network/shard-plan.ts'
import { evictionsIn, hasOutdatedPods, setStatus } from './set-report.ts'
import { observedPod, podsOfShard } from './shard-pods.ts'
import { pollTargetsOf } from './shard-sampler.ts'

interface RolloutParts {
  readonly writer: Writer
  readonly sets: KindInformers
  readonly pods: KindInformers
  /** The PodDisruptionBudget that covers the Shard. */
  readonly budget: KubernetesObject | undefined
}

/**
 * Replaces as many outdated pods of a Shard as may be away. Sets whose validators share committees
 * take turns: the first outdated one counts the pods of all, and the others replace only what is
 * down.
 * @throws ApiError
 */
export async function rollOut(object: KubernetesObject, shard: Shard, parts: RolloutParts) {
  const { namespace = '' } = object.metadata
  const plan = shardPlanOf(shard)
  const mixed = setsMixedWith(plan)
  const isWaiting = mixed
    .filter((set) => set.shard < plan.shard)
    .flatMap(({ name }) => parts.sets.get(`${namespace}/${name}`) ?? [])
    .some(hasOutdatedPods)
  const pods: ObservedPod[] = []
  for (const set of isWaiting ? [plan] : mixed) {
    const found = await observePods(set, namespace, parts)
    pods.push(...found.map((pod) => (set.shard === plan.shard ? pod : { ...pod, isUpdated: true })))
  }
  const wanted = mixed.length * plan.ordinals.count
  const replaced = planRollout(pods, wanted, isWaiting ? 0 : budgetIn(shard))
  for (const { name, uid, isHalfEvicted } of replaced) {
    const metadata = { name, namespace, uid }
    if (isHalfEvicted) await parts.writer.remove({ apiVersion: 'v1', kind: 'Pod', metadata })
    else if (!(await parts.writer.evict(metadata))) continue
    // The next reconcile has to count this pod as unavailable, even if its watch event is late.
    await parts.pods.refresh(metadata)
  }
}

async function observePods(
  plan: ShardPlan,
  namespace: string,
  { pods, sets, budget }: RolloutParts,
): Promise<readonly ObservedPod[]> {
  const set = sets.get(`${namespace}/${plan.name}`)
  const { updateRevision = '' } = set === undefined ? {} : setStatus(set)
  const evictions = budget === undefined ? {} : evictionsIn(budget)
  const names = validatorsOf(plan).map(({ name }) => name)
  const poller = new Poller()
  await poller.poll(pollTargetsOf(names, namespace))
  return podsOfShard(pods, namespace, plan).map((pod) => {
    const { committedHeight: height = null, shard } = poller.answerOf(pod.metadata.name) ?? {}
    const evictedAt = evictions[pod.metadata.name] ?? null
    return { ...observedPod(pod, { updateRevision, height, evictedAt }), shard }
  })
}
