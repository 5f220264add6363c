import { FOREIGN_LIMITS } from '@shardnet/node/parts'
import type { Seat } from '@shardnet/protocol/wire'
import { COSTS } from './costs.ts'

/**
 * Estimates the CPU milliseconds per second that an idle validator uses, before the calibration
 * factor.
 */
export function estimateUpkeepMs(connections: number): number {
  return COSTS.timersMs + connections * COSTS.connectionMs
}

/** The connections of one validator to those of other shards, which close when they are unused. */
export class ForeignLinks {
  /**
   * The time at which each of a validator's connections to other shards was last used, oldest
   * first.
   */
  readonly #usedAtMs = new Map<number, number>()

  use({ shard, validator }: Seat, nowMs: number): void {
    const seat = shard * 2 ** 16 + validator
    this.#usedAtMs.delete(seat)
    this.#usedAtMs.set(seat, nowMs)
  }

  countOpen(nowMs: number): number {
    const { idleMs, linksMax } = FOREIGN_LIMITS
    for (const [seat, atMs] of this.#usedAtMs) {
      if (atMs + idleMs > nowMs && this.#usedAtMs.size <= linksMax) break
      this.#usedAtMs.delete(seat)
    }
    return this.#usedAtMs.size
  }
}
