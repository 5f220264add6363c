import type { ShardStatus } from '../api/testnet-status.ts'
import {
  type ReadinessHistory,
  recordReadiness,
  pollAtMs,
} from '../plan/shard/readiness-history.ts'
import type { PodProblem } from '../plan/kubernetes/pod-problem.ts'

/** The cached addresses of a Shard's exposed validators. */
export interface ExposedFound {
  /** The resource versions that the addresses were derived from. A change causes a new lookup. */
  readonly of: string
  readonly atMs: number
  /** The addresses; null if the operator may not read nodes. */
  readonly addresses: NonNullable<ShardStatus['exposedValidators']> | null
  /** Whether some exposed validators had no address yet. */
  readonly isPartial: boolean
}

/** Minimum time between address lookups, each of which reads the exposed validators' nodes. */
const LOOKUP_PAUSE_MS = 5_000
const LOOKUP_PAUSE_MS_PER_VALIDATOR = 100
/** The interval of routine address lookups, since node addresses change without an event. */
const LOOKUP_EVERY_MS = 600_000

/** Per-Shard state that decides when pods are inspected and addresses are looked up again. */
export class PodPolling {
  hasKeys = true
  exposed: ExposedFound | null = null
  #podProblem: PodProblem | null = null
  #history: ReadinessHistory | undefined
  #exposedOf = ''
  #podsBefore = 0
  readonly #validators: number

  constructor(validators: number) {
    this.#validators = validators
  }

  /** The problem that the last inspection of the pods found, or null. */
  get podProblem(): PodProblem | null {
    return this.#podProblem
  }

  /** Milliseconds since the number of ready validators last grew. */
  get calmMs(): number {
    return performance.now() - (this.#history?.grewMs ?? Number.NEGATIVE_INFINITY)
  }

  /** Milliseconds until the pods are inspected and their key Secret is read again. */
  get dueInMs(): number {
    if (this.#history === undefined) return 0
    const hasProblem = this.#podProblem !== null || !this.hasKeys
    return pollAtMs(this.#history, this.#validators, hasProblem) - performance.now()
  }

  recordReadiness(ready: number): void {
    this.#history = recordReadiness(this.#history, ready, performance.now())
  }

  /** Whether the set has gained no pod since the last poll, so that pods may have been refused. */
  isStuckAt(pods: number): boolean {
    return pods <= this.#podsBefore
  }

  looked(podProblem: PodProblem | null, pods: number): void {
    this.#podProblem = podProblem
    this.#podsBefore = pods
    if (this.#history === undefined) return
    this.#history = { ...this.#history, lookedMs: performance.now() }
  }

  /** Clears the recorded pod problem, once all validators are ready. */
  done(): void {
    this.#podProblem = null
  }

  /** Milliseconds until the next address lookup, given the present resource versions. */
  lookupDueInMs(of: string): number {
    this.#exposedOf = of
    return this.lookupAgainMs ?? 0
  }

  /** Like `lookupDueInMs`, for the versions last passed to it; null before the first lookup. */
  get lookupAgainMs(): number | null {
    if (this.exposed === null) return null
    const isCurrent = this.exposed.of === this.#exposedOf && !this.exposed.isPartial
    const pauseMs = Math.max(LOOKUP_PAUSE_MS, LOOKUP_PAUSE_MS_PER_VALIDATOR * this.#validators)
    const atMs = this.exposed.atMs + (isCurrent ? LOOKUP_EVERY_MS : pauseMs)
    return atMs - performance.now()
  }
}
