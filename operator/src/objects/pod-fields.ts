import type { PodFields } from '../api/pod.ts'

/**
 * Metadata of a pod's template: what people want, and then our own labels, by which the pods are
 * found.
 */
export function podMetadata({ podMetadata: wanted }: PodFields, own: object): object {
  return { ...wanted, labels: { ...wanted?.labels, ...own } }
}

/**
 * What people say of where pods run. What they leave out is not named: somebody else may have set
 * it on purpose.
 */
export function podScheduling(pod: PodFields): object {
  const { priorityClassName, imagePullSecrets, nodeSelector, tolerations, affinity } = pod
  const fields = { priorityClassName, imagePullSecrets, nodeSelector, tolerations, affinity }
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined))
}

/** Processor time and memory of a container that is alone in its pod. */
export function podResources({ resources: { requests, limits } }: PodFields): object {
  return {
    ...(requests === undefined ? {} : { requests }),
    ...(limits === undefined ? {} : { limits }),
  }
}
