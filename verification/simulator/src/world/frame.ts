import { crc32 } from 'node:zlib'
import { decodeWith, type Decoded } from '@shardnet/protocol/primitives'
import { readPeerMessage, type PeerMessage } from '@shardnet/protocol/wire'

/**
 * Bytes on their way. They are decoded once and the result is shared by all who get these very
 * bytes, which is why nobody may change a message; a sample of the seeds runs with a decoding for
 * each receiver and must leave the same trace.
 */
export class Frame {
  readonly bytes: Uint8Array
  /** All receivers share one decoding. */
  readonly isDecodedOnce: boolean
  #decoded: Decoded<PeerMessage> | null = null
  #digest: number | null = null

  constructor(bytes: Uint8Array, isDecodedOnce: boolean) {
    this.bytes = bytes
    this.isDecodedOnce = isDecodedOnce
  }

  /** Stands for the content in the trace. Made once, however many get the frame. */
  get digest(): number {
    return (this.#digest ??= crc32(this.bytes))
  }

  decode(): Decoded<PeerMessage> {
    if (!this.isDecodedOnce) return decodeWith(this.bytes, readPeerMessage)
    this.#decoded ??= decodeWith(this.bytes, readPeerMessage)
    return this.#decoded
  }
}
