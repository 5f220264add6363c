import { faultyMaxOf } from '@shardnet/protocol/wire'

/** The rate at which a recorded ordering time decays, in milliseconds per millisecond. */
const FADING = 0.5

/**
 * Estimates how long each shard currently takes to order a transaction, from the time that each of
 * its validators takes. Pending transactions count with their age, so that a slow shard is
 * recognised before it has ordered any, or when it has ordered only the quick ones.
 */
export class OrderingTimes {
  readonly #size: number
  /** By shard and seat: the longest recent time from sending a transaction to its block. */
  readonly #longestMs: Float64Array
  /** By shard and seat: the latest send time among the transactions that were ordered. */
  readonly #orderedSentMs: Float64Array
  readonly #shardMs: Float64Array
  #updatedMs = 0

  constructor(shards: number, validatorsPerShard: number) {
    this.#size = validatorsPerShard
    this.#longestMs = new Float64Array(shards * validatorsPerShard)
    this.#orderedSentMs = new Float64Array(shards * validatorsPerShard)
    this.#shardMs = new Float64Array(shards)
  }

  /** Records that a block has ordered a transaction that was sent to this validator alone. */
  onOrdered(shard: number, validator: number, sentMs: number, nowMs: number): void {
    const at = shard * this.#size + validator
    this.#longestMs[at] = Math.max(this.#longestMs[at] ?? 0, nowMs - sentMs)
    this.#orderedSentMs[at] = Math.max(this.#orderedSentMs[at] ?? 0, sentMs)
  }

  /**
   * Records that a transaction still waits at a validator. One that a later transaction of that
   * validator has overtaken may be lost, so its age says nothing about the validator's speed.
   */
  onWaiting(shard: number, validator: number, sentMs: number, nowMs: number): void {
    const at = shard * this.#size + validator
    if (sentMs < (this.#orderedSentMs[at] ?? 0)) return
    this.#longestMs[at] = Math.max(this.#longestMs[at] ?? 0, nowMs - sentMs)
  }

  /** Recomputes the time of each shard from what was recorded, and lets the records fade. */
  update(nowMs: number): void {
    const [size, longestMs] = [this.#size, this.#longestMs]
    for (const shard of this.#shardMs.keys()) {
      const ascending = longestMs.subarray(shard * size, (shard + 1) * size).toSorted()
      this.#shardMs[shard] = ascending[size - 1 - faultyMaxOf(size)] ?? 0
    }
    const fadedMs = FADING * (nowMs - this.#updatedMs)
    for (const [at, ms] of longestMs.entries()) longestMs[at] = Math.max(0, ms - fadedMs)
    this.#updatedMs = nowMs
  }

  /**
   * Returns a shard's ordering time in milliseconds. That is the time of its slowest validator once
   * the f slowest are left out, so dead or Byzantine validators cannot lengthen it.
   */
  msOf(shard: number): number {
    return this.#shardMs[shard] ?? 0
  }
}
