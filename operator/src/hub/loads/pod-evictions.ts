import type { V1Pod } from '@kubernetes/client-node'
import {
  type KubernetesObject,
  objectKey,
  type ObjectMetadata,
} from '../../api/kubernetes-object.ts'
import { type Wire, withoutUndefined } from '../../api/schema/wire.ts'
import type { ClusterSession } from '../../client/cluster-session.ts'
import { RESOURCES } from '../../client/resource.ts'
import { COMPONENT, LABEL } from '../../objects/labels.ts'
import { describeEviction, type Eviction, readEviction } from '../../plan/loads/generator-end.ts'

/** The number of Jobs, and of validators, whose eviction is remembered. */
const REMEMBERED_MAX = 1_000

/**
 * Remembers the first eviction among the pods of each Job, and the last one of each validator, in
 * the hub's own cluster. An evicted pod is gone within seconds, and its owner does not say why, so
 * only a watch sees the cause.
 */
export class PodEvictions {
  readonly #byJob = new Map<string, string>()
  readonly #byValidator = new Map<string, Eviction>()

  constructor(session: ClusterSession) {
    const components = `app.kubernetes.io/component in (${COMPONENT.load},${COMPONENT.safety},${COMPONENT.validator})`
    const labelSelector = `${LABEL.testnet},${components}`
    const pods = session.follow(RESOURCES.pods, { labelSelector, project: keepIfEvicted })
    pods.onChange((_key, pod) => this.#record(pod))
  }

  /** The eviction of one of a Job's pods, from `describeEviction`; null if none was seen. */
  find(job: KubernetesObject | undefined): string | null {
    return this.#byJob.get(job?.metadata.uid ?? '') ?? null
  }

  /** The last eviction of each validator in a namespace, by the name of its pod. */
  listOfValidators(namespace: string): ReadonlyMap<string, Eviction> {
    const prefix = `${namespace}/`
    const here = [...this.#byValidator].filter(([key]) => key.startsWith(prefix))
    return new Map(here.map(([key, eviction]) => [key.slice(prefix.length), eviction]))
  }

  #record(pod: KubernetesObject): void {
    const job = pod.metadata.ownerReferences?.find(({ kind }) => kind === 'Job')
    if (job === undefined)
      remember(this.#byValidator, objectKey(pod), readValidatorEviction(pod as Wire<V1Pod>))
    else if (!this.#byJob.has(job.uid)) remember(this.#byJob, job.uid, describeEviction(pod))
  }
}

/** The eviction of a validator's pod; null if it was only begun, and the pod still runs. */
export function readValidatorEviction(pod: Wire<V1Pod>): Eviction | null {
  const isLeaving = pod.metadata?.deletionTimestamp !== undefined || pod.status?.phase === 'Failed'
  return isLeaving ? readEviction(pod) : null
}

function remember<Value>(known: Map<string, Value>, key: string, value: Value | null): void {
  if (value === null) return
  known.delete(key)
  known.set(key, value)
  const [oldest = ''] = known.keys()
  if (known.size > REMEMBERED_MAX) known.delete(oldest)
}

/** Reduces a pod that is not evicted to its name, since there may be thousands. */
function keepIfEvicted(pod: KubernetesObject): KubernetesObject {
  if (readEviction(pod) !== null) return pod
  const { name, namespace, uid, resourceVersion } = pod.metadata
  const metadata = withoutUndefined<ObjectMetadata>({ name, namespace, uid, resourceVersion })
  return { apiVersion: pod.apiVersion, kind: pod.kind, metadata }
}
