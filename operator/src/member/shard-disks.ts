import { compareQuantities } from '../api/schema/quantity.ts'
import type { Shard } from '../api/shard.ts'
import type { ApiClient } from '../client/api-client.ts'
import { isApiError } from '../client/api-error.ts'
import type { KindInformers } from '../client/kind-informers.ts'
import { RESOURCES } from '../client/resource.ts'
import type { Writer } from '../client/writer.ts'
import { claimNames, claimOfSize, diskSizeOf } from '../objects/disk-claims.ts'
import type { KubernetesObject } from '../api/kubernetes-object.ts'
import { shardSelector } from '../objects/labels.ts'
import { disksCannotGrow, type PodProblem } from '../plan/kubernetes/pod-problem.ts'
import { shardPlanOf } from '../plan/network/shard-object.ts'

interface Claim extends KubernetesObject {
  readonly spec: { readonly resources: { readonly requests: { readonly storage: string } } }
  readonly status?: { readonly phase?: string }
}

/** A Shard as its disks allow it, with the reason where they do not allow all of it. */
interface Allowed {
  readonly shard: Shard
  readonly podProblem: PodProblem | null
}

/**
 * Grows the disks of a set that is there: a StatefulSet's own template of claims cannot change.
 * Until all of them are let grow, its validators keep the budget that fits the old ones.
 */
export async function growDisks(
  { client, writer }: { readonly client: ApiClient; readonly writer: Writer },
  shard: Shard,
  set: KubernetesObject | undefined,
): Promise<Allowed> {
  const { size } = shard.spec.storage
  const before = set === undefined ? null : diskSizeOf(set)
  if (set === undefined || before === null || compareQuantities(size, before) <= 0)
    return { shard, podProblem: null }
  const asBefore = {
    ...shard,
    spec: { ...shard.spec, storage: { ...shard.spec.storage, size: before } },
  }
  const claims = await claimsOf(client, shard, set)
  // One without a disk cannot grow, and one that is made later would be as small as the template
  // says.
  if (claims === null) return { shard: asBefore, podProblem: null }
  try {
    for (const claim of claims) {
      if (compareQuantities(claim.spec.resources.requests.storage, size) >= 0) continue
      await writer.apply(claimOfSize(claim, size), claim.metadata)
    }
    return { shard, podProblem: null }
  } catch (error) {
    if (!isApiError(error, 403)) throw error
    return { shard: asBefore, podProblem: disksCannotGrow(shard, error.message) }
  }
}

/**
 * Grows claims that replaced lost ones: they are as small as the template, whatever their
 * validators count on by now. Returns what the API server refuses of it.
 */
export async function growNewDisks(
  { claims, writer }: { readonly claims: KindInformers; readonly writer: Writer },
  shard: Shard,
  set: KubernetesObject,
): Promise<PodProblem | null> {
  const size = diskSizeOf(set) ?? 0
  try {
    for (const name of claimNames(shard, set)) {
      const claim = claims.get(`${set.metadata.namespace ?? ''}/${name}`)
      const bound = claim?.['boundSize']
      if (claim !== undefined && typeof bound === 'string' && compareQuantities(bound, size) < 0)
        claims.note(await writer.apply(claimOfSize(claim, size), claim.metadata))
    }
    return null
  } catch (error) {
    if (!isApiError(error, 403)) throw error
    return disksCannotGrow(shard, error.message)
  }
}

/** What is kept of a claim: there may be thousands. Only a deleted one keeps its labels. */
export function claimSummary(claim: KubernetesObject): KubernetesObject {
  const { apiVersion, kind, metadata, spec, status } = claim as Claim
  if (metadata.deletionTimestamp !== undefined) return { apiVersion, kind, metadata }
  const { name, namespace = '', uid = '', resourceVersion = '' } = metadata
  const boundSize = status?.phase === 'Bound' ? spec.resources.requests.storage : null
  return { apiVersion, kind, metadata: { name, namespace, uid, resourceVersion }, boundSize }
}

/** The claims of a set; null while not every one has its disk. */
async function claimsOf(
  client: ApiClient,
  shard: Shard,
  set: KubernetesObject,
): Promise<readonly Claim[] | null> {
  const { namespace = '' } = set.metadata
  const labels = Object.entries(shardSelector(shardPlanOf(shard)))
  const query = { labelSelector: labels.map((label) => label.join('=')).join() }
  const items = await client.list<Claim>(RESOURCES.persistentVolumeClaims, namespace, query)
  // Disks that were kept of an earlier testnet have the same labels.
  const names = new Set(claimNames(shard, set))
  const claims = items.filter(
    ({ metadata, status }) => names.has(metadata.name) && status?.phase === 'Bound',
  )
  return claims.length === names.size ? claims : null
}
