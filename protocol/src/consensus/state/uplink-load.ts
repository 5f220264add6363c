import type { ChunkCode } from '../chunk-code.ts'
import type { Uplink } from '../input.ts'

/** Bytes of batches count half as much after this time. */
const HALF_LIFE_MS = 10_000
/** The CPU time to code one byte into one parity chunk; below, that of a chunk's frame. */
const CODE_BYTE_MS = 7e-7
const FRAME_MS = 0.25

/** What an author knows when it chooses between chunks and the whole batch. */
export class UplinkLoad {
  #uplink: Uplink | null = null
  #ownBytes = 0
  #otherBytes = 0
  #countedAtMs = 0

  /** Sets the state of the uplink; null while the host has not seen it be a bottleneck. */
  setUplink(uplink: Uplink | null): void {
    this.#uplink = uplink
  }

  /** A batch has reached our disk. */
  count(bytes: number, isOwn: boolean, nowMs: number): void {
    const kept = 0.5 ** ((nowMs - this.#countedAtMs) / HALF_LIFE_MS)
    this.#ownBytes = this.#ownBytes * kept + (isOwn ? bytes : 0)
    this.#otherBytes = this.#otherBytes * kept + (isOwn ? 0 : bytes)
    this.#countedAtMs = nowMs
  }

  /**
   * Whether chunks bring a body to all sooner: what they save on uplinks, with what waits there
   * already, has to pay for a second hop and for the coding.
   */
  areChunksFaster(code: ChunkCode, length: number, networkDelayMs: number): boolean {
    const { size, count, needed, chunkBytes } = code
    // Chunks move work to the uplinks of others. Where many authors are busy, none is idle.
    if (this.#uplink === null || this.#ownBytes * needed < 2 * this.#otherBytes) return false
    const { bytesPerMs, backlogBytes } = this.#uplink
    const savedBytes = (size - 1) * length - (count + size - 2) * chunkBytes
    const codingMs = length * (count - needed) * CODE_BYTE_MS + count * FRAME_MS
    return (savedBytes + backlogBytes) / bytesPerMs > networkDelayMs + codingMs
  }
}
