import { compareQuantities } from '../api/schema/quantity.ts'
import type { Shard } from '../api/shard.ts'
import type { ApiClient } from '../client/api-client.ts'
import { isApiError } from '../client/api-error.ts'
import type { KindInformers } from '../client/kind-informers.ts'
import { RESOURCES } from '../client/resource.ts'
import type { Writer } from '../client/writer.ts'
import {
  listVolumeClaimNames,
  buildClaimResizePatch,
  readDiskSize,
} from '../objects/disk-claims.ts'
import type { KubernetesObject } from '../api/kubernetes-object.ts'
import { shardSelector } from '../objects/labels.ts'
import {
  disksCannotGrowProblem,
  type PodProblem,
  type PodReport,
} from '../plan/kubernetes/pod-problem.ts'
import { toShardPlan } from '../plan/network/shard-object.ts'
import type { NodeAddresses } from './node-addresses.ts'

interface Claim extends KubernetesObject {
  readonly spec: { readonly resources: { readonly requests: { readonly storage: string } } }
  readonly status?: { readonly phase?: string }
}

/** A Shard with the disk size that can be applied now, and the problem if its disks cannot grow. */
interface Allowed {
  readonly shard: Shard
  readonly podProblem: PodProblem | null
}

/**
 * Grows the volume claims of an existing StatefulSet, whose own claim template cannot change. Until
 * all claims may grow, the returned Shard has the old size, so that its validators keep the old
 * disk budget.
 */
export async function growShardVolumeClaims(
  { client, writer }: { readonly client: ApiClient; readonly writer: Writer },
  shard: Shard,
  set: KubernetesObject | undefined,
): Promise<Allowed> {
  const { size } = shard.spec.storage
  const before = set === undefined ? null : readDiskSize(set)
  if (set === undefined || before === null || compareQuantities(size, before) <= 0)
    return { shard, podProblem: null }
  const asBefore = {
    ...shard,
    spec: { ...shard.spec, storage: { ...shard.spec.storage, size: before } },
  }
  const claims = await listBoundClaims(client, shard, set)
  // An unbound claim cannot grow, and one that is created later would have the template's old size.
  if (claims === null) return { shard: asBefore, podProblem: null }
  try {
    for (const claim of claims) {
      if (compareQuantities(claim.spec.resources.requests.storage, size) >= 0) continue
      await writer.apply(buildClaimResizePatch(claim, size), claim.metadata)
    }
    return { shard, podProblem: null }
  } catch (error) {
    if (!isApiError(error, 403)) throw error
    return { shard: asBefore, podProblem: disksCannotGrowProblem(shard, error.message) }
  }
}

/**
 * Grows the claims that replaced lost ones, which have the template's original size. Returns the
 * problem if the API server refuses.
 */
export async function growReplacedVolumeClaims(
  { claims, writer }: { readonly claims: KindInformers; readonly writer: Writer },
  shard: Shard,
  set: KubernetesObject,
): Promise<PodProblem | null> {
  const size = readDiskSize(set) ?? 0
  try {
    for (const name of listVolumeClaimNames(shard, set)) {
      const claim = claims.get(`${set.metadata.namespace ?? ''}/${name}`)
      const bound = claim?.['boundSize']
      if (claim !== undefined && typeof bound === 'string' && compareQuantities(bound, size) < 0)
        claims.note(await writer.apply(buildClaimResizePatch(claim, size), claim.metadata))
    }
    return null
  } catch (error) {
    if (!isApiError(error, 403)) throw error
    return disksCannotGrowProblem(shard, error.message)
  }
}

/**
 * Reduces a volume claim to the summary that is cached, since there may be thousands. Only a
 * deleted claim keeps its labels.
 */
export function summariseVolumeClaim(claim: KubernetesObject): KubernetesObject {
  const { apiVersion, kind, metadata, spec, status } = claim as Claim
  if (metadata.deletionTimestamp !== undefined) return { apiVersion, kind, metadata }
  const { name, namespace = '', uid = '', resourceVersion = '' } = metadata
  const boundSize = status?.phase === 'Bound' ? spec.resources.requests.storage : null
  const node = metadata.annotations?.['volume.kubernetes.io/selected-node']
  return { apiVersion, kind, metadata: { name, namespace, uid, resourceVersion }, boundSize, node }
}

/** Adds to a pod that is not scheduled the node for which its volume was made, if that is known. */
export async function addVolumeNode(
  pod: PodReport & KubernetesObject,
  claims: KindInformers,
  nodes: NodeAddresses,
): Promise<PodReport> {
  const name = claims.get(`${pod.metadata.namespace ?? ''}/${pod.claims?.[0] ?? ''}`)?.['node']
  if (typeof name !== 'string') return pod
  try {
    const { isGone } = await nodes.find(name)
    return { ...pod, volumeNode: { name, isGone } }
  } catch (error) {
    if (!isApiError(error, 403)) throw error
    return { ...pod, volumeNode: { name, isGone: false } }
  }
}

/** Lists the volume claims of a StatefulSet; null until all of them are bound. */
async function listBoundClaims(
  client: ApiClient,
  shard: Shard,
  set: KubernetesObject,
): Promise<readonly Claim[] | null> {
  const { namespace = '' } = set.metadata
  const labels = Object.entries(shardSelector(toShardPlan(shard)))
  const query = { labelSelector: labels.map((label) => label.join('=')).join() }
  const items = await client.list<Claim>(RESOURCES.persistentVolumeClaims, namespace, query)
  // Disks that were kept of an earlier testnet have the same labels.
  const names = new Set(listVolumeClaimNames(shard, set))
  const claims = items.filter(
    ({ metadata, status }) => names.has(metadata.name) && status?.phase === 'Bound',
  )
  return claims.length === names.size ? claims : null
}
