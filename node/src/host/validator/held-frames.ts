import { seatName, type Seat } from '@shardnet/protocol/wire'
import type { Purpose } from '../network/purpose.ts'

/**
 * Maximum bytes of early frames that are buffered from the own committee, and again from all other
 * shards together.
 */
const BYTES_MAX = 4 * 1_048_576
/** The memory that a held frame takes besides its bytes. */
const FRAME_BYTES = 256

interface HeldFrame {
  readonly from: Seat
  readonly purpose: Purpose
  readonly frame: Uint8Array
}

/**
 * Buffers the newest frames of each peer, by its id, while this validator has no state or
 * configuration to judge them by. Validators get these at different moments, and the frames of the
 * earliest would be sent again only after a timeout. Each peer has a fixed share.
 */
export class HeldFrames {
  readonly #shard: number
  readonly #memberBytesMax: number
  readonly #foreignBytesMax: number
  readonly #held = new Map<string, { bytes: number; readonly frames: HeldFrame[] }>()

  constructor(shard: number, { shards, validatorsPerShard }: Layout) {
    this.#shard = shard
    this.#memberBytesMax = BYTES_MAX / validatorsPerShard
    this.#foreignBytesMax = this.#memberBytesMax / shards
  }

  add(from: Seat, purpose: Purpose, frame: Uint8Array): void {
    const bytesMax = from.shard === this.#shard ? this.#memberBytesMax : this.#foreignBytesMax
    if (frame.length + FRAME_BYTES > bytesMax) return
    const held = this.#held.getOrInsertComputed(seatName(from), () => ({ bytes: 0, frames: [] }))
    // A copy: a short frame may be part of a long array.
    held.frames.push({ from, purpose, frame: new Uint8Array(frame) })
    held.bytes += frame.length + FRAME_BYTES
    while (held.bytes > bytesMax)
      held.bytes -= (held.frames.shift()?.frame.length ?? 0) + FRAME_BYTES
  }

  /** Drops a peer's frames, so that those of a replaced key do not count as the new key's. */
  drop(from: Seat): void {
    this.#held.delete(seatName(from))
  }

  /**
   * Removes and returns all buffered early frames, those of each peer in the order of their
   * arrival.
   */
  takeAll(): HeldFrame[] {
    const all = [...this.#held.values()].flatMap(({ frames }) => frames)
    this.#held.clear()
    return all
  }
}

interface Layout {
  readonly shards: number
  readonly validatorsPerShard: number
}
