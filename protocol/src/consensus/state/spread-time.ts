import type { Hash } from '../../primitives/hash.ts'

/** The number of our latest batches of which most have to be in time. */
const SAMPLED_BATCHES = 7

/**
 * Times our own batches, from their making until a quorum holds them. That time includes our
 * uplink, the links' delay, and the members' checks and disks. The f slowest members cannot
 * lengthen it.
 */
export class SpreadTime {
  readonly #wereInTime: boolean[] = []
  #timed: { readonly digest: Hash; readonly dueAtMs: number } | null = null
  #isQuick = false

  /** Whether most of our latest batches reached a quorum in time; false until one is measured. */
  get isQuick(): boolean {
    return this.#isQuick
  }

  /** The digest of our batch that is being timed. */
  get timed(): Hash | null {
    return this.#timed?.digest ?? null
  }

  /** Begins to time a batch of ours. One that is still being timed counts with its time so far. */
  begin(digest: Hash, allowedMs: number, nowMs: number): void {
    this.end(nowMs)
    this.#timed = { digest, dueAtMs: nowMs + allowedMs }
  }

  /** Records that a quorum holds the batch that is being timed. */
  end(nowMs: number): void {
    if (this.#timed === null) return
    const samples = this.#wereInTime
    if (samples.push(nowMs <= this.#timed.dueAtMs) > SAMPLED_BATCHES) samples.shift()
    this.#timed = null
    this.#isQuick = 2 * samples.filter(Boolean).length > samples.length
  }
}
