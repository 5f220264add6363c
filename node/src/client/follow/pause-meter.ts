import { type CommitEvent, isStopped } from '@shardnet/protocol/wire'

/**
 * The first height of a successor that can hold transactions. Block 1 only closes its first epoch.
 */
export const FIRST_OPEN_HEIGHT = 2

/**
 * Measures the pause of one resharding: from the block that stopped the old shard 0 until every new
 * shard has a block that can hold transactions. It takes the blocks' own timestamps, so that all
 * who report a pause give the same figure.
 */
export class PauseMeter {
  /** The latest attempt that the old shard 0 has shown; null before its first event. */
  #attempt: number | null = null
  #stoppedAtMs: number | null = null
  readonly #resumedAtMs = new Map<number, number>()

  onPredecessorEvent({ shard, drain, timeMs }: CommitEvent): void {
    if (shard !== 0) return
    const attempt = drain?.attempt ?? 0
    const isNew = this.#attempt !== null && attempt > this.#attempt
    if (isNew) this.#stoppedAtMs = isStopped(drain) ? timeMs : null
    this.#attempt = attempt
  }

  onSuccessorEvent({ shard, height, timeMs }: CommitEvent): void {
    if (height === FIRST_OPEN_HEIGHT) this.#resumedAtMs.set(shard, timeMs)
  }

  /** The length of the pause before a successor of so many shards; null if a block was not seen. */
  lengthMs(shards: number): number | null {
    if (this.#stoppedAtMs === null || this.#resumedAtMs.size < shards) return null
    const lengthMs = Math.max(...this.#resumedAtMs.values()) - this.#stoppedAtMs
    // Two machines gave the timestamps.
    return lengthMs >= 0 ? lengthMs : null
  }
}
