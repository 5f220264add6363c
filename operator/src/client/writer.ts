import type { V1DeleteOptions, V1Eviction } from '@kubernetes/client-node'
import { type Wire, withoutUndefined } from '../api/schema/wire.ts'
import type { KubernetesObject, Manifest, ObjectMetadata } from '../api/kubernetes-object.ts'
import type { ApiClient, ApiRequest } from './api-client.ts'
import { type ApiError, isApiError } from './api-error.ts'
import { type ManagedFields, transferSpecFields } from './managed-fields.ts'
import { objectPath, type Resource, findApiResource, RESOURCES } from './resource.ts'

/** The error for a write that was not made because another operator may have taken over. */
export class LeaseLostError extends Error {
  override readonly name = 'LeaseLostError'

  constructor() {
    super('this operator has lost the leader lease')
  }
}

export interface WriterOptions {
  readonly client: ApiClient
  /**
   * The field manager's name for server-side apply: one per controller, so that each gives up
   * fields of its own only.
   */
  readonly manager: string
  /** Whether this operator is the leader at this moment, and so may write to the API server. */
  readonly mayWrite: () => boolean
  /**
   * Called before a write to the API server fails with 404 or 409, because the cached object is
   * stale.
   */
  readonly onStale: (object: Named) => Promise<void>
  /** Called before a write of a status fails because the API server finds the object invalid. */
  readonly onStatusRefused: (object: Found, error: ApiError) => Promise<void>
}

/** The kind, name and namespace of a Kubernetes object. */
export interface Named {
  readonly kind: string
  readonly metadata: Pick<ObjectMetadata, 'name' | 'namespace'>
}

/**
 * A Kubernetes object as it was read, with the UID and version that a write uses as preconditions.
 */
export interface Found extends Named {
  readonly apiVersion: string
  readonly metadata: ObjectMetadata
}

type WithManagedFields = Partial<ObjectMetadata> & {
  readonly managedFields?: readonly ManagedFields[]
}

const APPLY = 'application/apply-patch+yaml'

/**
 * A `resourceVersion` that no object has. An apply with it creates an object, and conflicts with an
 * existing one.
 */
const NO_VERSION = '1'

/**
 * Preconditions that make a write fail if the object was changed or recreated since it was read.
 */
function buildPreconditions(found: ObjectMetadata | null | undefined): Partial<ObjectMetadata> {
  if (found === undefined) return {}
  if (found === null) return { resourceVersion: NO_VERSION }
  const { resourceVersion, uid } = found
  return {
    ...(resourceVersion === undefined ? {} : { resourceVersion }),
    ...(uid === undefined ? {} : { uid }),
  }
}

/**
 * Builds the delete options with a UID precondition, which keeps a deletion from hitting a later
 * object of the same name.
 */
function buildUidPrecondition({ uid }: Pick<ObjectMetadata, 'uid'>): Wire<V1DeleteOptions> {
  return uid === undefined ? {} : { preconditions: { uid } }
}

/**
 * Makes the controllers' writes. Each first checks that this replica is still the leader, and
 * throws {@link LeaseLostError} if not.
 */
export class Writer {
  readonly #options: WriterOptions

  constructor(options: WriterOptions) {
    this.#options = options
  }

  /**
   * Server-side apply. With `found`, the write succeeds only if the object still has that version,
   * or with null if it does not exist; a late write based on stale state changes nothing. Omit
   * `found` only for objects that every writer would build identically. An object that gets its
   * first owner was restored, and its `spec` is taken over first.
   */
  async apply(object: KubernetesObject, found?: ObjectMetadata | null): Promise<KubernetesObject> {
    const isOwned = object.metadata.ownerReferences !== undefined
    const isAdopted = found && found.ownerReferences === undefined && isOwned && 'spec' in object
    const version = isAdopted ? await this.takeOverSpec({ ...object, metadata: found }) : found
    const body = { ...object, metadata: { ...object.metadata, ...buildPreconditions(version) } }
    return (await this.#send(object, {
      verb: 'patch',
      path: objectPath(findApiResource(object), object.metadata),
      query: this.#managed(),
      contentType: APPLY,
      body,
    })) as KubernetesObject
  }

  /**
   * Becomes the manager of the `spec` of an object that somebody else created, if it is unchanged
   * since it was read. Returns its metadata as it is then.
   */
  async takeOverSpec(found: Found): Promise<ObjectMetadata> {
    // The caches drop `managedFields`, and an empty patch reads them without the right to get.
    const read = await this.merge(found, { metadata: {} })
    const { managedFields: entries = [] } = read.metadata as WithManagedFields
    const managedFields = transferSpecFields(entries, this.#options.manager)
    if (managedFields === null) return read.metadata
    return (await this.merge(read, { metadata: { managedFields } })).metadata
  }

  /** Applies the status of an object, and nothing else of it. Returns the object as it is then. */
  async applyStatus(found: Found, status: object): Promise<KubernetesObject> {
    const { name, namespace } = found.metadata
    const metadata = {
      name,
      ...(namespace === undefined ? {} : { namespace }),
      ...buildPreconditions(found.metadata),
    }
    const object = { apiVersion: found.apiVersion, kind: found.kind, metadata, status }
    try {
      return (await this.#send(found, {
        verb: 'patch',
        path: `${objectPath(findApiResource(found), found.metadata)}/status`,
        query: this.#managed(),
        contentType: APPLY,
        body: object,
      })) as KubernetesObject
    } catch (error) {
      if (isApiError(error, 422)) await this.#options.onStatusRefused(found, error)
      throw error
    }
  }

  /**
   * Sets the finalizers of a Kubernetes object, unless it has changed since it was read: others
   * write them too.
   */
  async setFinalizers(found: Found, finalizers: readonly string[]): Promise<void> {
    const { resourceVersion } = found.metadata
    await this.#send(found, {
      verb: 'patch',
      path: objectPath(findApiResource(found), found.metadata),
      contentType: 'application/merge-patch+json',
      body: {
        metadata: { finalizers, ...(resourceVersion === undefined ? {} : { resourceVersion }) },
      },
    })
  }

  /**
   * Adds annotations to an object that somebody else owns, if it is unchanged since it was read.
   * Returns false if it is gone.
   */
  async annotate(found: Found, annotations: Readonly<Record<string, string>>): Promise<boolean> {
    return this.#ignoringGone(found, {
      verb: 'patch',
      path: objectPath(findApiResource(found), found.metadata),
      contentType: 'application/merge-patch+json',
      body: { metadata: { annotations, ...buildPreconditions(found.metadata) } },
    })
  }

  /**
   * Merges fields into an object whoever manages them, if it is unchanged since it was read. A list
   * replaces the one that is there. Returns the object as it is then.
   */
  async merge(
    found: Found,
    patch: { readonly metadata: WithManagedFields; readonly data?: object },
  ): Promise<KubernetesObject> {
    return (await this.#send(found, {
      verb: 'patch',
      path: objectPath(findApiResource(found), found.metadata),
      contentType: 'application/merge-patch+json',
      body: { ...patch, metadata: { ...patch.metadata, ...buildPreconditions(found.metadata) } },
    })) as KubernetesObject
  }

  /** Deletes an object, its dependents first if `isForeground`. A missing object is no error. */
  async remove(found: Found, isForeground = false): Promise<void> {
    await this.#ignoringGone(found, {
      verb: 'delete',
      path: objectPath(findApiResource(found), found.metadata),
      body: {
        apiVersion: 'v1',
        kind: 'DeleteOptions',
        propagationPolicy: isForeground ? 'Foreground' : 'Background',
        ...buildUidPrecondition(found.metadata),
      } satisfies Wire<V1DeleteOptions>,
    })
  }

  /** Deletes an object by name, without preconditions. A missing object is no error. */
  async removeNamed(resource: Resource, namespace: string, name: string): Promise<void> {
    const { apiVersion, kind } = resource
    await this.remove({ apiVersion, kind, metadata: { namespace, name } })
  }

  /** Evicts a pod. Returns false if its disruption budget refuses that. */
  async evict(pod: Pick<ObjectMetadata, 'name' | 'namespace' | 'uid'>): Promise<boolean> {
    const metadata = withoutUndefined<ObjectMetadata>({ name: pod.name, namespace: pod.namespace })
    try {
      await this.#request({
        verb: 'create',
        path: `${objectPath(RESOURCES.pods, metadata)}/eviction`,
        body: {
          apiVersion: 'policy/v1',
          kind: 'Eviction',
          metadata,
          deleteOptions: buildUidPrecondition(pod),
        } satisfies Manifest<V1Eviction>,
      })
      return true
    } catch (error) {
      if (isApiError(error, 429)) return false
      if (isApiError(error, 404)) return true
      throw error
    }
  }

  /**
   * Deletes a pod with a grace period of one second. A forced deletion would let its replacement
   * start while it still runs. A missing pod is no error.
   */
  async kill(pod: ObjectMetadata): Promise<void> {
    const object = { apiVersion: 'v1', kind: 'Pod', metadata: pod }
    await this.#ignoringGone(object, {
      verb: 'delete',
      path: objectPath(findApiResource(object), pod),
      body: {
        apiVersion: 'v1',
        kind: 'DeleteOptions',
        gracePeriodSeconds: 1,
        ...buildUidPrecondition(pod),
      } satisfies Wire<V1DeleteOptions>,
    })
  }

  /** Creates an object. An existing one is left as it is. */
  async create(object: KubernetesObject): Promise<void> {
    const path = objectPath(findApiResource(object), object.metadata).replace(/\/[^/]+$/, '')
    try {
      const query = { fieldManager: this.#options.manager }
      await this.#request({ verb: 'create', path, query, body: object })
    } catch (error) {
      if (!isApiError(error, 409) || error.reason !== 'AlreadyExists') throw error
    }
  }

  async #send(object: Named, request: ApiRequest): Promise<unknown> {
    try {
      return await this.#request(request)
    } catch (error) {
      if (isApiError(error, 409) || isApiError(error, 404)) await this.#options.onStale(object)
      throw error
    }
  }

  async #ignoringGone(object: Named, request: ApiRequest): Promise<boolean> {
    try {
      await this.#send(object, request)
      return true
    } catch (error) {
      // A conflict is not ignored: only rereading shows whether the object was replaced or only
      // changed.
      if (!isApiError(error, 404)) throw error
      return false
    }
  }

  #managed(): Readonly<Record<string, string>> {
    return { fieldManager: this.#options.manager, force: 'true', fieldValidation: 'Strict' }
  }

  async #request(request: ApiRequest): Promise<unknown> {
    if (!this.#options.mayWrite()) throw new LeaseLostError()
    return this.#options.client.request(request)
  }
}
