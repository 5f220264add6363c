import type { Logger } from 'pino'
import type { ClusterSession } from './cluster-session.ts'
import type { EventRecorder } from './event-recorder.ts'
import type { OperatorMetrics } from './operator-metrics.ts'
import type { WorkQueue } from './work-queue.ts'

export interface RoleOptions {
  readonly session: ClusterSession
  readonly metrics: OperatorMetrics
  readonly events: EventRecorder
  readonly logger: Logger
  readonly workers: number
  readonly defaultImage: string
  /** Whether Testnets may have `spec.program`. */
  readonly programs?: boolean
}

/** A group of controllers, as the operator process starts and stops it. */
export interface Role {
  /** Queues all existing objects, since any may have changed by the time the lease is taken. */
  readonly begin: () => void
  readonly stop: () => Promise<void>
}

/**
 * A Kubernetes controller with its work queue. It ignores queued objects until this operator
 * becomes leader and calls `begin`.
 */
export class QueuedController implements Role {
  readonly #queue: WorkQueue
  readonly #keys: () => readonly string[]
  #isBegun = false

  constructor(queue: WorkQueue, keys: () => readonly string[]) {
    this.#queue = queue
    this.#keys = keys
  }

  /**
   * Adds an object's key to a controller's work queue. Delayed additions of one key before the
   * delay ends share one reconcile.
   */
  add(key: string | null, delayMs = 0): void {
    if (!this.#isBegun || key === null) return
    if (delayMs > 0) this.#queue.addAfter(key, delayMs)
    else this.#queue.add(key)
  }

  addAll(): void {
    for (const key of this.#keys()) this.add(key)
  }

  begin(): void {
    this.#isBegun = true
    this.addAll()
  }

  stop(): Promise<void> {
    return this.#queue.stop()
  }
}
