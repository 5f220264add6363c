import type { V1Pod } from '@kubernetes/client-node'
import { type Wire, withoutUndefined } from '../api/schema/wire.ts'
import type { KindInformers } from '../client/kind-informers.ts'
import type { KubernetesObject, ObjectMetadata } from '../api/kubernetes-object.ts'
import type { PodReport } from '../plan/kubernetes/pod-problem.ts'
import type { ObservedPod } from '../plan/shard/rollout.ts'
import { type ShardPlan, listShardValidators } from '../plan/network/shard-plan.ts'

/** The cached summary of a validator's pod. It takes a few hundred bytes for a healthy pod. */
export interface Pod
  extends KubernetesObject, Pick<PodReport, 'status' | 'isOnLostNode' | 'claims'> {
  /** The revision of the StatefulSet from which the pod was created. */
  readonly revision: string | undefined
  /** The name of the pod's node; undefined until the pod is scheduled. */
  readonly machine: string | undefined
  readonly isReady: boolean
  /** Whether all containers are ready. Unlike `isReady`, this stays true when the node is lost. */
  readonly areContainersReady: boolean
  readonly isUnscheduled: boolean
}

/**
 * Reduces a pod to its cached summary. Only a pod that is unscheduled or has a waiting container
 * keeps the parts of its status that say why.
 */
export function summarisePod(pod: KubernetesObject): Pod {
  const { name, namespace, uid, resourceVersion, creationTimestamp, deletionTimestamp, labels } =
    pod.metadata
  const { spec, status } = pod as Wire<V1Pod>
  const { conditions = [], containerStatuses = [], initContainerStatuses = [] } = status ?? {}
  const unscheduled = conditions.filter((each) => matchesCondition(each, 'PodScheduled', 'False'))
  const waiting = containerStatuses.flatMap(({ state, lastState = {} }) =>
    state?.waiting === undefined ? [] : [{ state, lastState }],
  )
  const inits = initContainerStatuses.length > 0 && {
    initContainerStatuses: initContainerStatuses.map(
      ({ name: own, state = {}, lastState = {} }) => ({
        name: own,
        state,
        lastState,
      }),
    ),
  }
  const isSuspect = deletionTimestamp === undefined && unscheduled.length + waiting.length > 0
  const claims = (spec?.volumes ?? []).flatMap(
    (each) => each.persistentVolumeClaim?.claimName ?? [],
  )
  const times = { creationTimestamp, deletionTimestamp }
  const areContainersReady =
    containerStatuses.length > 0 && containerStatuses.every(({ ready }) => ready)
  const isMarkedUnready = conditions.some(
    (each) => matchesCondition(each, 'Ready', 'False') && each.reason !== 'ReadinessGatesNotReady',
  )
  return {
    apiVersion: pod.apiVersion,
    kind: pod.kind,
    metadata: withoutUndefined<ObjectMetadata>({ name, namespace, uid, resourceVersion, ...times }),
    revision: labels?.['controller-revision-hash'],
    machine: spec?.nodeName,
    isReady: conditions.some((each) => matchesCondition(each, 'Ready', 'True')),
    areContainersReady,
    ...(areContainersReady && isMarkedUnready && { isOnLostNode: true }),
    isUnscheduled: unscheduled.length > 0,
    ...(unscheduled.length > 0 && { claims }),
    ...(isSuspect && { status: { conditions: unscheduled, containerStatuses: waiting, ...inits } }),
  }
}

function matchesCondition(
  condition: { type: string; status: string },
  type: string,
  status: string,
): boolean {
  return condition.type === type && condition.status === status
}

/**
 * The cached pods of a shard's StatefulSet, in the order of their ordinals.
 * @param pods informers that project with {@link summarisePod}.
 */
export function listShardPods(
  pods: KindInformers,
  namespace: string,
  shard: ShardPlan,
): readonly Pod[] {
  return listShardValidators(shard).flatMap(
    ({ name }) => (pods.get(`${namespace}/${name}`) as Pod | undefined) ?? [],
  )
}

/** The node of each scheduled pod, by the pod's name. */
export function mapPodsToNodes(pods: readonly Pod[]): ReadonlyMap<string, string> {
  return new Map(
    pods.flatMap(({ metadata, machine }) =>
      machine === undefined ? [] : [[metadata.name, machine] as const],
    ),
  )
}

/**
 * The facts about a validator's pod that come from its StatefulSet, its validator and its
 * disruption budget.
 */
export interface PodContext {
  readonly updateRevision: string
  readonly height: number | null
  /**
   * The time at which the PodDisruptionBudget last granted the eviction of a pod of a validator's
   * name; null if it records none.
   */
  readonly evictedAt: string | null
}

/** Converts a cached pod to the input of `planRollout`. */
export function toObservedPod(
  { metadata, isReady, revision }: Pod,
  { updateRevision, height, evictedAt }: PodContext,
): ObservedPod {
  return {
    name: metadata.name,
    uid: metadata.uid ?? '',
    isReady,
    isLeaving: metadata.deletionTimestamp !== undefined,
    isUpdated: revision === updateRevision,
    // A pod that was created after the eviction replaces the evicted one.
    isHalfEvicted: Date.parse(metadata.creationTimestamp ?? '') < Date.parse(evictedAt ?? ''),
    height,
  }
}
