import { crc32 } from 'node:zlib'
import { decodeWith, type Decoded } from '@shardnet/protocol/primitives'
import { readPeerMessage, type PeerMessage } from '@shardnet/protocol/wire'

/**
 * An encoded message in transit. Its receivers share one decoded object, so nobody may change a
 * message. A sample of seeds decodes for each receiver and must leave the same trace.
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
