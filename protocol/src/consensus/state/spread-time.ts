import type { Hash } from '../../primitives/hash.ts'

/** The number of own batches whose median time counts. */
const SAMPLED_BATCHES = 7

interface TimedBatch {
  readonly digest: Hash
  readonly sinceMs: number
  readonly scale: number
}

/**
 * The time from making a batch until a quorum holds it, measured on our own batches. It includes
 * our uplink, the links' delay, and the members' checks and disks. The f slowest members cannot
 * lengthen it.
 */
export class SpreadTime {
  readonly #samplesMs: number[] = []
  #timed: TimedBatch | null = null
  #medianMs = Infinity

  /** The median over our latest batches, in milliseconds; infinite until one is measured. */
  get medianMs(): number {
    return this.#medianMs
  }

  /** The digest of our batch that is being timed. */
  get timed(): Hash | null {
    return this.#timed?.digest ?? null
  }

  /**
   * Begins to time a batch of ours. One that is still being timed counts with its time so far.
   * @param scale the factor by which its time is multiplied, if it stands for a larger batch.
   */
  begin(digest: Hash, scale: number, nowMs: number): void {
    this.end(nowMs)
    this.#timed = { digest, sinceMs: nowMs, scale }
  }

  /** Records that a quorum holds the batch that is being timed. */
  end(nowMs: number): void {
    if (this.#timed === null) return
    const { sinceMs, scale } = this.#timed
    this.#timed = null
    if (this.#samplesMs.push(scale * (nowMs - sinceMs)) > SAMPLED_BATCHES) this.#samplesMs.shift()
    const sorted = this.#samplesMs.toSorted((a, b) => a - b)
    this.#medianMs = sorted[sorted.length >> 1] ?? Infinity
  }
}
