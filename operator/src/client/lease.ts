import { setTimeout as delay } from 'node:timers/promises'
import type { V1Lease, V1LeaseSpec } from '@kubernetes/client-node'
import type { Wire } from '../api/schema/wire.ts'
import type { KubernetesObject, Manifest } from '../api/kubernetes-object.ts'
import type { ApiClient } from './api-client.ts'
import { isApiError } from './api-error.ts'
import { collectionPath, objectPath, RESOURCES } from './resource.ts'

export interface LeaseOptions {
  readonly client: ApiClient
  readonly namespace: string
  readonly name: string
  /**
   * This candidate's identity in the leader election, which must be unique among all candidates.
   */
  readonly identity: string
  readonly onError: (error: unknown) => void
  readonly timing?: LeaseTiming
}

/** The durations of leader election, in milliseconds. */
export interface LeaseTiming {
  /**
   * The time after the last observed renewal of the leader's lease at which other candidates take
   * it.
   */
  readonly durationMs: number
  /**
   * The time after the last renewal of its lease at which the leader stops writing, before others
   * may start.
   */
  readonly renewDeadlineMs: number
  readonly retryMs: number
}

/**
 * The timing of a lease of that length, in the proportions of Kubernetes' own controllers: 15, 10
 * and 2 seconds.
 */
export function leaseTiming(seconds: number): LeaseTiming {
  const durationMs = seconds * 1_000
  return { durationMs, renewDeadlineMs: (durationMs * 2) / 3, retryMs: (durationMs * 2) / 15 }
}

const LEASE_SECONDS = 15

type LeaseSpec = Wire<V1LeaseSpec>

/**
 * Leader election on a `coordination.k8s.io` Lease, by the algorithm of client-go. Expiry is
 * measured on the local monotonic clock, so clocks need not agree, and a leader that was suspended
 * sees that it lost the lease before it writes again. `@kubernetes/client-node` has no leader
 * election, and `@codedependant/kubernetes-leader-election` needs the client's version 1.
 */
export class Lease {
  readonly #options: LeaseOptions
  readonly #timing: LeaseTiming
  readonly #stop = new AbortController()
  #renewedAt = Number.NEGATIVE_INFINITY
  #seen = { version: '', at: 0 }
  /**
   * The leader election's Lease as this operator last wrote it, which saves a read before each
   * renewal.
   */
  #ours: KubernetesObject | null = null
  #loop: Promise<void> | null = null
  #holder: string | null = null

  constructor(options: LeaseOptions) {
    this.#options = options
    this.#timing = options.timing ?? leaseTiming(LEASE_SECONDS)
  }

  /**
   * Whether this operator holds the leader's lease now, and so may write. Asked before every write.
   */
  get isHeld(): boolean {
    return performance.now() - this.#renewedAt < this.#timing.renewDeadlineMs
  }

  /**
   * The identity of the leader election Lease's holder that was last seen, empty for none; null
   * before the Lease could be read or created.
   */
  get holder(): string | null {
    return this.#holder
  }

  /**
   * Resolves when this operator holds the leader's lease, and goes on renewing it until `release`.
   * The callback is called once when renewing fails.
   */
  async acquire(onLost: () => void): Promise<void> {
    while (!(await this.#try())) {
      await this.#wait(this.#timing.retryMs * (0.75 + Math.random() / 2))
      if (this.#stop.signal.aborted) return
    }
    this.#loop = this.#renew(onLost)
  }

  /** Releases the lease, so that another candidate need not wait for it to expire. */
  async release(): Promise<void> {
    this.#stop.abort()
    await this.#loop
    if (!this.isHeld) return
    this.#renewedAt = Number.NEGATIVE_INFINITY
    try {
      const found = await this.#read()
      if (found === null || leaseSpecOf(found).holderIdentity !== this.#options.identity) return
      await this.#write(found, {
        ...leaseSpecOf(found),
        holderIdentity: '',
        leaseDurationSeconds: 1,
      })
    } catch (error) {
      this.#options.onError(error)
    }
  }

  async #renew(onLost: () => void): Promise<void> {
    while (!this.#stop.signal.aborted) {
      await this.#wait(this.#timing.retryMs)
      if (this.#stop.signal.aborted) return
      await this.#try()
      if (this.isHeld) continue
      onLost()
      return
    }
  }

  /** Tries once to take or renew the leader's lease. Returns whether it is held. */
  async #try(): Promise<boolean> {
    const startedAt = performance.now()
    try {
      const found = this.#ours ?? (await this.#read())
      this.#ours = found === null ? await this.#create() : await this.#take(found)
      if (this.#ours === null) return false
      this.#holder = this.#options.identity
      // Counts from before the request, since nobody else can have seen the renewal earlier.
      this.#renewedAt = startedAt
      return true
    } catch (error) {
      this.#ours = null
      // A conflict means that somebody else was faster, which the next attempt finds out.
      if (!isApiError(error, 409)) this.#options.onError(error)
      return false
    }
  }

  /** Renews or takes over the lease and returns it; null when somebody else holds it. */
  async #take(found: KubernetesObject): Promise<KubernetesObject | null> {
    const spec = leaseSpecOf(found)
    const { identity } = this.#options
    this.#holder = spec.holderIdentity ?? ''
    const isOurs = spec.holderIdentity === identity
    if (!isOurs && !this.#isFree(found, spec)) return null
    const now = microTime()
    return this.#write(found, {
      holderIdentity: identity,
      leaseDurationSeconds: Math.ceil(this.#timing.durationMs / 1_000),
      acquireTime: isOurs ? (spec.acquireTime ?? now) : now,
      renewTime: now,
      leaseTransitions: (spec.leaseTransitions ?? 0) + (isOurs ? 0 : 1),
    })
  }

  /**
   * Whether nobody holds the lease, or its holder was not seen to renew it for its whole duration.
   */
  #isFree(found: KubernetesObject, spec: LeaseSpec): boolean {
    if (spec.holderIdentity === undefined || spec.holderIdentity === '') return true
    const version = found.metadata.resourceVersion ?? ''
    if (version !== this.#seen.version) this.#seen = { version, at: performance.now() }
    return performance.now() - this.#seen.at > (spec.leaseDurationSeconds ?? LEASE_SECONDS) * 1_000
  }

  async #read(): Promise<KubernetesObject | null> {
    const { client, namespace, name } = this.#options
    try {
      const path = objectPath(RESOURCES.leases, { namespace, name })
      return (await client.request({ verb: 'get', path, ...this.#limit() })) as KubernetesObject
    } catch (error) {
      if (isApiError(error, 404)) return null
      throw error
    }
  }

  async #create(): Promise<KubernetesObject> {
    const { client, namespace, name, identity } = this.#options
    const now = microTime()
    const spec: LeaseSpec = {
      holderIdentity: identity,
      leaseDurationSeconds: Math.ceil(this.#timing.durationMs / 1_000),
      acquireTime: now,
      renewTime: now,
      leaseTransitions: 0,
    }
    const body: Manifest<V1Lease> = {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: { name, namespace },
      spec,
    }
    const path = collectionPath(RESOURCES.leases, namespace)
    const request = { verb: 'create', path, body, ...this.#limit() } as const
    return (await client.request(request)) as KubernetesObject
  }

  /**
   * Updates the Lease at the `resourceVersion` that was read, so only one of two candidates
   * succeeds.
   */
  async #write(found: KubernetesObject, spec: LeaseSpec): Promise<KubernetesObject> {
    const { client, namespace, name } = this.#options
    const path = objectPath(RESOURCES.leases, { namespace, name })
    const body: Manifest<V1Lease> = { ...found, spec }
    const request = { verb: 'update', path, body, ...this.#limit() } as const
    return (await client.request(request)) as KubernetesObject
  }

  #limit(): { readonly signal: AbortSignal } {
    // Node refuses a timeout that is no whole number.
    return { signal: AbortSignal.timeout(Math.floor(this.#timing.renewDeadlineMs / 2)) }
  }

  async #wait(milliseconds: number): Promise<void> {
    await delay(milliseconds, undefined, { signal: this.#stop.signal }).catch(() => undefined)
  }
}

function leaseSpecOf(object: KubernetesObject): LeaseSpec {
  return object['spec'] ?? {}
}

/** Returns the current time in RFC 3339 with microseconds, as Leases have it. */
function microTime(): string {
  return `${new Date().toISOString().slice(0, 23)}000Z`
}
