import type { KubernetesObject } from '../../api/kubernetes-object.ts'
import type { ClusterSession } from '../../client/cluster-session.ts'
import { RESOURCES } from '../../client/resource.ts'
import { COMPONENT, LABEL } from '../../objects/labels.ts'
import { describeEviction } from '../../plan/loads/generator-end.ts'

/** The number of Jobs whose eviction is remembered. */
const JOBS_MAX = 1_000

/**
 * Remembers the first eviction among the pods of each Job. An evicted pod is gone within seconds,
 * and its Job does not say why it failed, so only a watch sees the cause.
 */
export class JobEvictions {
  readonly #byJob = new Map<string, string>()

  constructor(session: ClusterSession) {
    const components = `app.kubernetes.io/component in (${COMPONENT.load},${COMPONENT.safety})`
    const pods = session.follow(RESOURCES.pods, { labelSelector: `${LABEL.testnet},${components}` })
    pods.onChange((_key, pod) => this.#record(pod))
  }

  /** The eviction of one of a Job's pods, from `describeEviction`; null if none was seen. */
  find(job: KubernetesObject | undefined): string | null {
    return this.#byJob.get(job?.metadata.uid ?? '') ?? null
  }

  #record(pod: KubernetesObject): void {
    const job = pod.metadata.ownerReferences?.find(({ kind }) => kind === 'Job')
    const eviction = describeEviction(pod)
    if (job === undefined || eviction === null || this.#byJob.has(job.uid)) return
    this.#byJob.set(job.uid, eviction)
    const [oldest = ''] = this.#byJob.keys()
    if (this.#byJob.size > JOBS_MAX) this.#byJob.delete(oldest)
  }
}
