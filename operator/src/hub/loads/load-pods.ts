import type { V1JobSpec, V1JobStatus } from '@kubernetes/client-node'
import { isIPv6 } from 'node:net'
import type { Wire } from '../../api/schema/wire.ts'
import {
  isOwnedBy,
  type KubernetesObject,
  type ObjectMetadata,
} from '../../api/kubernetes-object.ts'
import { COMPONENT, LABEL } from '../../objects/labels.ts'
import type { Cause } from '../../plan/kubernetes/conditions.ts'
import { COMPLETION_INDEX } from '../../plan/loads/generator-end.ts'
import type { ObservedJob } from '../../plan/loads/load-test-plan.ts'
import {
  describePodProblem,
  findWorstPodProblem,
  podsNotCreatedProblem,
} from '../../plan/kubernetes/pod-problem.ts'
import type { ApiClient } from '../../client/api-client.ts'
import type { FailedCreateEvents } from '../../client/failed-create-events.ts'
import { objectPath, RESOURCES } from '../../client/resource.ts'

/**
 * Lists the pods of a LoadTest's or a cut check's Job. It filters by owner, since an earlier Job of
 * the same name may have left pods.
 */
export async function listJobPods(
  client: ApiClient,
  job: ObjectMetadata,
): Promise<readonly KubernetesObject[]> {
  const label = job.labels?.[LABEL.cut] === undefined ? LABEL.loadTest : LABEL.cut
  const labelSelector = `${label}=${job.labels?.[label] ?? ''}`
  const pods = await client.list(RESOURCES.pods, job.namespace ?? '', { labelSelector })
  return pods.filter((pod) => isOwnedBy(pod, job))
}

/** Finds the first pod of a load Job, which dates the run and combines its result. */
export async function findFirstLoadPod(
  client: ApiClient,
  job: ObjectMetadata,
): Promise<KubernetesObject | undefined> {
  const pods = await listJobPods(client, job)
  return pods.find((pod) => pod.metadata.labels?.[COMPLETION_INDEX] === '0')
}

/** The URL of a generator pod's HTTP server; null while the pod has no address. */
export function findGeneratorUrl(pod: KubernetesObject, port: number): string | null {
  const { podIP } = (pod['status'] ?? {}) as { podIP?: string }
  if (podIP === undefined) return null
  return `http://${isIPv6(podIP) ? `[${podIP}]` : podIP}:${port}`
}

/**
 * Fetches the log of a load Job's first pod, which has the combined result; null if that pod is
 * gone.
 */
export async function fetchLoadLog(client: ApiClient, job: ObjectMetadata): Promise<string | null> {
  const first = await findFirstLoadPod(client, job)
  if (first === undefined) return null
  return client.text({ verb: 'get', path: `${objectPath(RESOURCES.pods, first.metadata)}/log` })
}

/**
 * Why the pods of a Job do not start, or are not created; null if no cause is known.
 * @param field see `podsNotCreatedProblem`.
 */
export async function diagnoseJobStartProblem(
  client: ApiClient,
  failedCreates: FailedCreateEvents,
  job: KubernetesObject,
  field?: string,
): Promise<Cause | null> {
  const pods = await listJobPods(client, job.metadata)
  const podProblem = findWorstPodProblem(pods, Date.now())
  if (podProblem !== null) return describePodProblem(podProblem)
  if (pods.length >= countPodsNeeded(job)) return null
  const refusal = await failedCreates.findLatest(job.metadata)
  return refusal === null ? null : podsNotCreatedProblem(refusal, field)
}

export function readCompletions(job: KubernetesObject): number {
  return ((job['spec'] ?? {}) as Wire<V1JobSpec>).completions ?? 1
}

/** Generators have to run together, and the pods of a safety check can take turns. */
function countPodsNeeded(job: KubernetesObject): number {
  const isCheck = job.metadata.labels?.['app.kubernetes.io/component'] === COMPONENT.safety
  return isCheck ? 1 : readCompletions(job)
}

export function hasJobEnded({ isOurs, isComplete, failure }: ObservedJob): boolean {
  return isOurs && (isComplete || failure !== null)
}

/**
 * Converts a Job to the input of `planLoadTest`. `podProblem` is left null;
 * `diagnoseJobStartProblem` finds it.
 */
export function toObservedJob(object: KubernetesObject, owner: KubernetesObject): ObservedJob {
  const status = (object['status'] ?? {}) as Wire<V1JobStatus>
  const trueCondition = (type: string) =>
    status.conditions?.find((each) => each.type === type && each.status === 'True')
  const failed = trueCondition('Failed')
  return {
    isOurs: isOwnedBy(object, owner.metadata),
    generation: Number(object.metadata.labels?.[LABEL.generation] ?? 0),
    isUnderWay: (status.ready ?? 0) >= countPodsNeeded(object),
    isComplete: trueCondition('Complete') !== undefined,
    failure:
      failed === undefined ? null : `${failed.message ?? failed.reason ?? 'the Job failed'}.`,
    podProblem: null,
    ageMs: measureAgeMs(object),
  }
}

function measureAgeMs({ metadata }: KubernetesObject): number {
  return Date.now() - Date.parse(metadata.creationTimestamp ?? new Date().toISOString())
}
