import type { V1ObjectMeta, V1PodSpec, V1ResourceRequirements } from '@kubernetes/client-node'
import type { PodFields } from '../api/pod.ts'
import { type Wire, withoutUndefined } from '../api/schema/wire.ts'

type PodScheduling = Omit<Wire<V1PodSpec>, 'containers'>
type Quantities = V1ResourceRequirements['limits']

/** Metadata of a pod template: the user's, with the operator's labels taking precedence. */
export function podMetadata(
  { podMetadata: wanted }: PodFields,
  own: Readonly<Record<string, string>>,
): Wire<V1ObjectMeta> {
  return withoutUndefined<Wire<V1ObjectMeta>>({ ...wanted, labels: { ...wanted?.labels, ...own } })
}

/**
 * The user's scheduling and image pull fields. Unset ones are omitted, so that values set by others
 * are not drift.
 */
export function podScheduling(pod: PodFields): PodScheduling {
  const { priorityClassName, imagePullSecrets, nodeSelector, tolerations, affinity } = pod
  return withoutUndefined<PodScheduling>({
    priorityClassName,
    // Server-side apply refuses a name twice.
    imagePullSecrets: imagePullSecrets?.filter(
      ({ name }, index, all) => all.findIndex((other) => other.name === name) === index,
    ),
    nodeSelector,
    // An API server does not store an empty value, which would then look like drift.
    tolerations: tolerations?.map(({ value = '', ...rest }) => {
      return value === '' ? rest : { ...rest, value }
    }),
    affinity,
  })
}

/**
 * A Testnet's pod fields for a pod that is no validator. It may run on the validators' nodes,
 * without their resources or anti-affinity. Node constraints are dropped in a cluster that has no
 * validators.
 */
export function auxiliaryPodFields(spec: PodFields, hasValidatorsHere: boolean): PodFields {
  const { imagePullSecrets, priorityClassName, nodeSelector, tolerations } = spec
  const pod = { imagePullSecrets, podMetadata: spec.podMetadata, resources: {} }
  if (!hasValidatorsHere) return pod
  const { nodeAffinity } = spec.affinity ?? {}
  const affinity = nodeAffinity && { nodeAffinity }
  return { ...pod, priorityClassName, nodeSelector, tolerations, affinity }
}

/** CPU and memory of a pod's only container. */
export function podResources({
  resources: { requests, limits },
}: PodFields): Wire<V1ResourceRequirements> {
  // An API server also takes a whole number as a quantity; the client's model has only text.
  return withoutUndefined<Wire<V1ResourceRequirements>>({
    requests: requests as Quantities,
    limits: limits as Quantities,
  })
}
