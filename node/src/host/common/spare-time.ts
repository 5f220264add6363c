import { type EventLoopUtilization, performance } from 'node:perf_hooks'

/**
 * The part of the thread's time that clients may have: half of what consensus leaves, within these
 * bounds.
 */
export interface ShareBounds {
  readonly least: number
  readonly most: number
}

const MEASURE_EVERY_MS = 250
const NO_TIME = { idle: 0, active: 0, utilization: 0 }

/**
 * What clients may have when they ask for all they can get. Several validators of a laptop share
 * its cores: a fixed part of each thread would come to more than the whole machine, and blocks
 * would wait for it. A thread that has to wait for a core is not idle, so this sees them all.
 */
export class SpareTime {
  readonly #bounds: ShareBounds
  readonly #measure: () => EventLoopUtilization
  #seen: EventLoopUtilization
  #seenAtMs = 0
  #clientsMs = 0
  #share: number

  /** @param measure returns how long the thread was idle and at work. */
  constructor(bounds: ShareBounds, measure = () => performance.eventLoopUtilization()) {
    this.#bounds = bounds
    this.#measure = measure
    this.#seen = NO_TIME
    this.#share = bounds.most
  }

  /** Records milliseconds that clients have used of the thread. */
  spend(ms: number): void {
    this.#clientsMs += ms
  }

  shareAt(nowMs: number): number {
    if (nowMs - this.#seenAtMs < MEASURE_EVERY_MS) return this.#share
    const seen = this.#measure()
    const idleMs = seen.idle - this.#seen.idle
    const allMs = idleMs + seen.active - this.#seen.active
    const { least, most } = this.#bounds
    const left = (idleMs + this.#clientsMs) / Math.max(1, allMs)
    this.#share = Math.max(least, Math.min(most, left / 2))
    this.#seen = seen
    this.#seenAtMs = nowMs
    this.#clientsMs = 0
    return this.#share
  }
}
