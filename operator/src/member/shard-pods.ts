import { LABEL } from '../objects/labels.ts'
import type { ObjectMetadata } from '../objects/kubernetes-object.ts'
import type { PodReport } from '../plan/pod-problem.ts'
import type { ObservedPod } from '../plan/rollout.ts'
import type { ShardPlan } from '../plan/shard-plan.ts'
import type { ApiClient } from '../client/api-client.ts'
import { collectionPath, RESOURCES } from '../client/resource.ts'

/** A pod as far as the operator reads it. */
export interface Pod extends PodReport {
  readonly metadata: ObjectMetadata
}

const REVISION_LABEL = 'controller-revision-hash'

/** The page size of pod listings. */
const PAGE = '100'

/** Chooses the pods of a set. */
export function podsSelector({ network, shard }: ShardPlan): string {
  return [
    `${LABEL.testnet}=${network.testnet}`,
    `${LABEL.generation}=${network.generation}`,
    `${LABEL.shard}=${shard}`,
    'app.kubernetes.io/component=validator',
  ].join(',')
}

/**
 * The pods of a set as they are now, for decisions about them; `surveyPods` tells less, and costs
 * less.
 */
export async function podsOfShard(
  client: ApiClient,
  namespace: string,
  shard: ShardPlan,
): Promise<readonly Pod[]> {
  const labelSelector = podsSelector(shard)
  const path = collectionPath(RESOURCES.pods, namespace)
  const pods: Pod[] = []
  let next = ''
  do {
    const query = { labelSelector, limit: PAGE, ...(next === '' ? {} : { continue: next }) }
    const page = (await client.request({ verb: 'list', path, query })) as {
      readonly items?: readonly Pod[]
      readonly metadata?: { readonly continue?: string }
    }
    for (const pod of page.items ?? []) pods.push(readPart(pod))
    next = page.metadata?.continue ?? ''
  } while (next !== '')
  return pods
}

/** Copies only the fields of a pod that the operator reads, to save memory. */
export function readPart({ metadata, status }: Pod): Pod {
  const { name, uid, labels, creationTimestamp, deletionTimestamp } = metadata
  const { conditions, containerStatuses } = status ?? {}
  return {
    metadata: {
      name,
      ...(uid === undefined ? {} : { uid }),
      ...(labels === undefined ? {} : { labels }),
      ...(creationTimestamp === undefined ? {} : { creationTimestamp }),
      ...(deletionTimestamp === undefined ? {} : { deletionTimestamp }),
    },
    status: {
      ...(conditions === undefined ? {} : { conditions }),
      ...(containerStatuses === undefined ? {} : { containerStatuses }),
    },
  }
}

/** What the StatefulSet, the validator and the disruption budget report about a pod. */
export interface PodContext {
  readonly updateRevision: string
  readonly height: number | null
  /**
   * When the eviction of a pod of its name was granted last, as its budget tells; null when it does
   * not.
   */
  readonly evictedAt: string | null
}

/** A pod as a rollout sees it. */
export function observedPod(
  pod: Pod,
  { updateRevision, height, evictedAt }: PodContext,
): ObservedPod {
  const ready = pod.status?.conditions?.find(({ type }) => type === 'Ready')
  return {
    name: pod.metadata.name,
    uid: pod.metadata.uid ?? '',
    isReady: ready?.status === 'True',
    isLeaving: pod.metadata.deletionTimestamp !== undefined,
    isUpdated: pod.metadata.labels?.[REVISION_LABEL] === updateRevision,
    // One that was made later is its successor.
    isHalfEvicted: Date.parse(pod.metadata.creationTimestamp ?? '') < Date.parse(evictedAt ?? ''),
    height,
  }
}
