import { performance } from 'node:perf_hooks'
import { type Seat, seatName } from '@shardnet/protocol/wire'
import type { Transport } from './transport.ts'

/** A frame is the byte 0, which is no format version of peer messages, a kind, and a u32 number. */
const FRAME_BYTES = 6
const PING = 0
const PONG = 1
/** Maximum wait for a peer's answer to a ping. It is below the admin client's timeout of 5 s. */
const TIMEOUT_MS = 4_000

/** Measures round trips to peers with frames that pass the same shapers and queues as others. */
export class PeerPings {
  readonly #network: Pick<Transport, 'send'>
  readonly #awaited = new Map<string, () => void>()
  #nextNumber = 0

  constructor(network: Pick<Transport, 'send'>) {
    this.#network = network
  }

  /** The time of one ping in milliseconds; null if the peer did not answer. */
  measure(peer: Seat): Promise<number | null> {
    const number = this.#nextNumber++ >>> 0
    const key = `${seatName(peer)} ${number}`
    const sentMs = performance.now()
    if (!this.#send(peer, PING, number)) return Promise.resolve(null)
    return new Promise((resolve) => {
      const end = (roundTripMs: number | null): void => {
        clearTimeout(timer)
        this.#awaited.delete(key)
        resolve(roundTripMs)
      }
      const timer = setTimeout(end, TIMEOUT_MS, null).unref()
      this.#awaited.set(key, () => end(performance.now() - sentMs))
    })
  }

  /** Answers a ping or takes an answer. Returns false for any other frame. */
  onFrame(from: Seat, frame: Uint8Array): boolean {
    if (frame.length !== FRAME_BYTES || frame[0] !== 0) return false
    const number = new DataView(frame.buffer, frame.byteOffset).getUint32(2)
    if (frame[1] === PING) this.#send(from, PONG, number)
    else this.#awaited.get(`${seatName(from)} ${number}`)?.()
    return true
  }

  #send(to: Seat, kind: number, number: number): boolean {
    const frame = Uint8Array.of(0, kind, 0, 0, 0, 0)
    new DataView(frame.buffer).setUint32(2, number)
    return this.#network.send(to, 'crossshard', frame)
  }
}
