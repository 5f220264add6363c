/**
 * Says which Testnet holds the objects without which its volumes are useless: the root Secret and
 * the genesis ConfigMaps. Under `retention: Delete` the Testnet owns them, and they go with it.
 * Under `Retain` they have no owner, and an annotation names the Testnet's UID. A finalizer could
 * not keep them, because a foreground deletion removes dependents without waiting for it.
 */
import {
  buildOwnerReference,
  isOwnedBy,
  type KubernetesObject,
  type ObjectMetadata,
} from '../api/kubernetes-object.ts'
import type { Metadata } from '../api/metadata.ts'
import type { Testnet } from '../api/testnet.ts'
import { IDENTITY, TESTNET_UID } from './labels.ts'

/** A Testnet as the API server has it, and as it was parsed. */
export interface Holder {
  readonly object: KubernetesObject
  readonly desired: Testnet
}

/** The metadata that ties an object to its holder. An empty list removes an owner in a patch. */
export type HolderMarks = Required<Pick<ObjectMetadata, 'annotations' | 'ownerReferences'>>

/** The marks of an object that no Testnet holds, and that one may take over. */
export const RELEASED: HolderMarks = { annotations: { [TESTNET_UID]: '' }, ownerReferences: [] }

export function buildHolderMarks({ object, desired }: Holder): HolderMarks {
  const isRetained = desired.spec.storage.retention === 'Retain'
  return {
    annotations: { [TESTNET_UID]: object.metadata.uid ?? '' },
    ownerReferences: isRetained ? [] : [buildOwnerReference(object)],
  }
}

/** Whether a Testnet holds an object. A copy of the Testnet has another UID, and so does not. */
export function isHeldBy(object: KubernetesObject, testnet: ObjectMetadata): boolean {
  return isOwnedBy(object, testnet) || object.metadata.annotations?.[TESTNET_UID] === testnet.uid
}

/** Whether a Testnet holds an object in the way that its `retention` asks for. */
export function isHeldAsWanted(held: KubernetesObject, { object, desired }: Holder): boolean {
  const isToBeOwned = desired.spec.storage.retention === 'Delete'
  return isHeldBy(held, object.metadata) && isOwnedBy(held, object.metadata) === isToBeOwned
}

/** Whether an object is being deleted, or is about to be because another Testnet owned it. */
export function isGoingAway({ metadata }: KubernetesObject, testnet: ObjectMetadata): boolean {
  const owner = metadata.ownerReferences?.find(({ kind }) => kind === 'Testnet')
  return metadata.deletionTimestamp !== undefined || (owner ?? testnet).uid !== testnet.uid
}

/**
 * The identity of the testnet that a Shard is part of: unless it names another, its Testnet's UID.
 */
export function readShardIdentity({ annotations }: Partial<Metadata>): string {
  return annotations?.[IDENTITY] ?? annotations?.[TESTNET_UID] ?? ''
}
