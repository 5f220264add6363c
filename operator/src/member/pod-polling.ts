import type { ShardStatus } from '../api/testnet-status.ts'
import { type ReadinessHistory, recordReadiness, pollAtMs } from '../plan/readiness-history.ts'
import type { PodProblem } from '../plan/pod-problem.ts'

/** Where gateways were found. */
export interface GatewaysFound {
  /** State of everything that it rests on: another state wants another look. */
  readonly of: string
  readonly atMs: number
  /** Null when we may not know where they are. */
  readonly addresses: NonNullable<ShardStatus['gateways']> | null
  /** Some had no machine yet. */
  readonly isPartial: boolean
}

/** Their pods are all pods of the set. */
const GATEWAYS_PAUSE_MS = 5_000
const GATEWAYS_PAUSE_MS_PER_VALIDATOR = 100
/** Addresses of machines change without a word to us. */
const GATEWAYS_EVERY_MS = 600_000

/** Per-Shard state that decides when pods and gateway addresses are read again. */
export class PodPolling {
  hasKeys = true
  gateways: GatewaysFound | null = null
  #podProblem: PodProblem | null = null
  #history: ReadinessHistory | undefined
  #gatewaysOf = ''
  #podsBefore = 0
  readonly #validators: number

  constructor(validators: number) {
    this.#validators = validators
  }

  /** What the pods told when they were asked. */
  get podProblem(): PodProblem | null {
    return this.#podProblem
  }

  /** Since more validators became ready. */
  get calmMs(): number {
    return performance.now() - (this.#history?.grewMs ?? Number.NEGATIVE_INFINITY)
  }

  /** After how long to look at the pods, and at the keys that they mount. */
  get dueInMs(): number {
    if (this.#history === undefined) return 0
    const hasProblem = this.#podProblem !== null || !this.hasKeys
    return pollAtMs(this.#history, this.#validators, hasProblem) - performance.now()
  }

  recordReadiness(ready: number): void {
    this.#history = recordReadiness(this.#history, ready, performance.now())
  }

  /**
   * Whether the cluster made no pod of the set since the last look, and so may have been kept from
   * it.
   */
  isStuckAt(pods: number): boolean {
    return pods <= this.#podsBefore
  }

  looked(podProblem: PodProblem | null, pods: number): void {
    this.#podProblem = podProblem
    this.#podsBefore = pods
    if (this.#history === undefined) return
    this.#history = { ...this.#history, lookedMs: performance.now() }
  }

  /** All validators are ready: whatever the pods told before is over. */
  done(): void {
    this.#podProblem = null
  }

  /** After how long to ask where gateways are that rest on this state. */
  gatewaysDueInMs(of: string): number {
    this.#gatewaysOf = of
    return this.gatewaysAgainMs ?? 0
  }

  /** The same, for the state that was asked for last; null where there are none. */
  get gatewaysAgainMs(): number | null {
    if (this.gateways === null) return null
    const isCurrent = this.gateways.of === this.#gatewaysOf && !this.gateways.isPartial
    const pauseMs = Math.max(GATEWAYS_PAUSE_MS, GATEWAYS_PAUSE_MS_PER_VALIDATOR * this.#validators)
    const atMs = this.gateways.atMs + (isCurrent ? GATEWAYS_EVERY_MS : pauseMs)
    return atMs - performance.now()
  }
}
