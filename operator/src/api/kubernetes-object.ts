import type { Wire } from './schema/wire.ts'

/**
 * An object that the operator writes, with the official type of its kind: a misspelt field does not
 * compile. Unlike in the client's model, `apiVersion`, `kind` and `metadata.name` are required.
 */
export type Manifest<Model> = Omit<Wire<Model>, 'apiVersion' | 'kind' | 'metadata' | 'status'> & {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: ObjectMetadata
}

/** The owner of an object: the garbage collector deletes the object with it. */
export interface OwnerReference {
  readonly apiVersion: string
  readonly kind: string
  readonly name: string
  readonly uid: string
  readonly controller?: boolean
  readonly blockOwnerDeletion?: boolean
}

/** The part of Kubernetes' metadata that we write or read. */
export interface ObjectMetadata {
  readonly name: string
  readonly generateName?: string
  readonly namespace?: string
  readonly labels?: Readonly<Record<string, string>>
  readonly annotations?: Readonly<Record<string, string>>
  readonly ownerReferences?: readonly OwnerReference[]
  readonly finalizers?: readonly string[]
  readonly uid?: string
  readonly resourceVersion?: string
  readonly generation?: number
  readonly creationTimestamp?: string
  readonly deletionTimestamp?: string
}

/**
 * Any object of an API server, as JSON. What is in it beside the metadata is for its kind's reader
 * to know.
 */
export interface KubernetesObject {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: ObjectMetadata
  readonly [field: string]: unknown
}

/** The reference by which a child goes with its owner, and a foreground deletion waits for it. */
export function ownerOf({ apiVersion, kind, metadata }: KubernetesObject): OwnerReference {
  const { name, uid = '' } = metadata
  return { apiVersion, kind, name, uid, controller: true, blockOwnerDeletion: true }
}

/** Whether an object was made for that owner, and not for one of the same name before. */
export function isOwnedBy({ metadata }: KubernetesObject, owner: ObjectMetadata): boolean {
  return metadata.ownerReferences?.some(({ uid }) => uid === owner.uid) ?? false
}

/** `namespace/name`. */
export function objectKey({ metadata }: KubernetesObject): string {
  return `${metadata.namespace ?? ''}/${metadata.name}`
}
