import { TIMEOUTS_MAX } from '@shardnet/protocol/consensus'
import type { WorldPlan } from '../world/world-plan.ts'
import type { Agreement } from './agreement.ts'

/** Reading a log and executing it again, at the end of which a validator takes part. */
const START_MAX_MS = 10_000

/**
 * I11: once a quorum can talk, no shard goes without a new block for longer than n views at the
 * longest timeout, however slow its links stay.
 */
export class BlockGaps {
  readonly boundMs: number
  readonly #agreement: Agreement
  /** By shard: its height, and since when it has had it. */
  readonly #newest: { height: number; atMs: number }[]

  constructor({ shards, size, timing }: WorldPlan, agreement: Agreement, nowMs: number) {
    this.boundMs = size * TIMEOUTS_MAX * timing.viewTimeoutMs + START_MAX_MS
    this.#agreement = agreement
    this.#newest = Array.from({ length: shards }, (_, shard) => ({
      height: agreement.heightOf(shard),
      atMs: nowMs,
    }))
  }

  /** Describes the first shard that has exceeded the bound, or returns null. */
  firstStalled(nowMs: number): string | null {
    for (const [shard, newest] of this.#newest.entries()) {
      const height = this.#agreement.heightOf(shard)
      if (height > newest.height) this.#newest[shard] = { height, atMs: nowMs }
      else if (nowMs - newest.atMs > this.boundMs)
        return `shard ${shard} has no block above height ${height} within ${this.boundMs} ms`
    }
    return null
  }
}
