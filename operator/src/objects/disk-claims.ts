import type {
  V1PersistentVolumeClaim,
  V1PersistentVolumeClaimSpec,
  V1StatefulSet,
} from '@kubernetes/client-node'
import { compareQuantities, type Quantity } from '../api/schema/quantity.ts'
import type { Shard } from '../api/shard.ts'
import { type Wire, withoutUndefined } from '../api/schema/wire.ts'
import { toShardPlan } from '../plan/network/shard-object.ts'
import { listShardValidators } from '../plan/network/shard-plan.ts'
import type { KubernetesObject, Manifest } from '../api/kubernetes-object.ts'
import { shardSelector } from './labels.ts'
import { readShardIdentity } from './ledger-holder.ts'
import { deriveGenesisInstance } from './names.ts'

/** An entry of a StatefulSet's `volumeClaimTemplates`. */
export type ClaimTemplate = Manifest<V1PersistentVolumeClaim>

/** The annotation with the desired disk size of a set whose disks have grown since its creation. */
const SIZE_ANNOTATION = 'shardnet.dev/disk-size'

const NETWORK_CHARACTERS = 8

/**
 * The claim templates of a Shard's StatefulSet. An existing set keeps its own, which are immutable.
 * A new template's name includes a prefix of the network id, so that another ledger of the same
 * name never mounts a retained volume. A ceremony needs disks before there is such an id, so they
 * take the `instance` of its genesis.
 */
export function resolveClaimTemplates(
  shard: Shard,
  set: KubernetesObject | undefined,
): readonly ClaimTemplate[] {
  const made = readClaimTemplates(set)
  if (made.length > 0) return made
  const { networkId = '', network, storage } = shard.spec
  const identity = readShardIdentity(shard.metadata)
  const { size, className } = storage
  const template: ClaimTemplate = {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: {
      name: claimTemplateName(
        network.keys === undefined
          ? networkId
          : deriveGenesisInstance(identity, network.generation),
      ),
      labels: shardSelector(toShardPlan(shard)),
    },
    spec: withoutUndefined<Wire<V1PersistentVolumeClaimSpec>>({
      accessModes: ['ReadWriteOnce'],
      storageClassName: className,
      resources: { requests: { storage: String(size) } },
    }),
  }
  return [template]
}

/**
 * The name of a StatefulSet's volume claim template. It includes the start of an id, such as the
 * network id, that no other ledger has.
 */
export function claimTemplateName(id: string): string {
  return ['data', id.slice(0, NETWORK_CHARACTERS)].filter(Boolean).join('-')
}

/**
 * The validator that a volume claim belongs to, by the claim's name; null for a claim of another
 * network.
 * @param networkId without a dealer, the `instance` of the genesis in its place.
 */
export function parseVolumeClaimSeat(
  name: string,
  networkId: string,
): { readonly shard: number; readonly validator: number } | null {
  const seat = /-shard-([0-9]+)-([0-9]+)$/.exec(name)
  if (seat === null || !name.startsWith(`${claimTemplateName(networkId)}-`)) return null
  return { shard: Number(seat[1]), validator: Number(seat[2]) }
}

/** The claim templates of a StatefulSet, if it exists. */
export function readClaimTemplates(set: KubernetesObject | undefined): readonly ClaimTemplate[] {
  const { volumeClaimTemplates = [] } = (set?.['spec'] ?? {}) as {
    readonly volumeClaimTemplates?: readonly ClaimTemplate[]
  }
  return volumeClaimTemplates
}

/**
 * The current volume size of a StatefulSet: its size annotation, else its template's request, else
 * null.
 */
export function readDiskSize(set: KubernetesObject): string | null {
  const [template] = readClaimTemplates(set)
  const grown = set.metadata.annotations?.[SIZE_ANNOTATION]
  return grown ?? template?.spec?.resources?.requests?.['storage'] ?? null
}

/**
 * Records the desired disk size in an annotation of a StatefulSet, if it differs from the size in
 * its immutable claim template.
 */
export function withDiskSize(
  set: Manifest<V1StatefulSet>,
  size: Quantity,
): Manifest<V1StatefulSet> {
  const current = readDiskSize(set)
  if (current === null || compareQuantities(current, size) === 0) return set
  return { ...set, metadata: { ...set.metadata, annotations: { [SIZE_ANNOTATION]: String(size) } } }
}

/** Names of the PersistentVolumeClaims of all validators of a StatefulSet. */
export function listVolumeClaimNames(shard: Shard, set: KubernetesObject): readonly string[] {
  return resolveClaimTemplates(shard, set).flatMap(({ metadata }) =>
    listShardValidators(toShardPlan(shard)).map(({ name }) => `${metadata.name}-${name}`),
  )
}

/** A server-side apply patch that sets only the requested size of a claim. */
export function buildClaimResizePatch(
  claim: KubernetesObject,
  size: Quantity,
): Manifest<V1PersistentVolumeClaim> {
  const { name, namespace = '' } = claim.metadata
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name, namespace },
    spec: { resources: { requests: { storage: String(size) } } },
  }
}
