/**
 * Carries TCP connections to a program's validators, under the conditions of their links. A
 * partition withholds bytes and loses none, as TCP does, and closes no connection. Latency is added
 * when bytes arrive, and bandwidth is spent when they leave, so that a bandwidth limit that has
 * ended delays nothing more.
 */
import type { Socket } from 'node:net'

/** The network conditions of one direction of a link: partition, latency, jitter and bandwidth. */
export interface LinkCondition {
  readonly isPartitioned: boolean
  readonly latencyMs: number
  readonly jitterMs: number
  /** The bandwidth limit; Infinity for none. */
  readonly bytesPerSecond: number
}

/** The condition of a link that no fault hits. */
export const CLEAR_LINK: LinkCondition = {
  isPartitioned: false,
  latencyMs: 0,
  jitterMs: 0,
  bytesPerSecond: Infinity,
}

/**
 * The maximum number of bytes buffered in one direction of a connection; then its sender has to
 * wait.
 */
export const HELD_BYTES_MAX = 4 << 20
/**
 * The time that one slice of bytes takes under a bandwidth limit. Sending may be this far ahead.
 */
const SLICE_MS = 10

/** One direction of an emulated link between two ends. All its connections share the bandwidth. */
export class Link {
  /** The number of bytes that the link has delivered. */
  carried = 0
  #condition: LinkCondition
  #busyUntilMs = 0
  readonly #flows = new Set<() => void>()

  constructor(condition: LinkCondition) {
    this.#condition = condition
  }

  change(condition: LinkCondition): void {
    this.#condition = condition
    this.#busyUntilMs = 0
    for (const flow of this.#flows) flow()
  }

  /** Forwards the bytes of `source` to `sink`, and closes `sink` after the last one. */
  carry(source: Socket, sink: Socket): void {
    const held: { bytes: Buffer; readonly dueMs: number }[] = []
    let heldBytes = 0
    let timer: NodeJS.Timeout | undefined
    const waitMs = (): number => {
      if (held[0] === undefined || this.#condition.isPartitioned) return Infinity
      if (sink.writableNeedDrain) return Infinity
      return Math.max(held[0].dueMs, this.#busyUntilMs) - performance.now()
    }
    const flow = (): void => {
      clearTimeout(timer)
      for (let [next] = held; next !== undefined && waitMs() <= 0; [next] = held) {
        const slice = this.#spend(next.bytes)
        next.bytes = next.bytes.subarray(slice.length)
        if (next.bytes.length === 0) held.shift()
        heldBytes -= slice.length
        sink.write(slice)
      }
      if (waitMs() < Infinity) timer = setTimeout(flow, Math.max(1, waitMs()))
      if (heldBytes >= HELD_BYTES_MAX) source.pause()
      else source.resume()
      if (this.#condition.isPartitioned || (held.length > 0 && !sink.destroyed)) return
      // A half-closed source may still wait for an answer.
      if (source.readableEnded && sink.writable) sink.end()
      if (!source.destroyed) return
      this.#flows.delete(flow)
      sink.destroySoon()
    }
    source.on('data', (bytes: Buffer) => {
      const { latencyMs, jitterMs } = this.#condition
      held.push({ bytes, dueMs: performance.now() + latencyMs + jitterMs * Math.random() })
      heldBytes += bytes.length
      flow()
    })
    source.allowHalfOpen = true
    source.setNoDelay().on('end', flow).on('close', flow)
    sink.on('drain', flow).on('close', flow)
    for (const socket of [source, sink]) socket.on('error', () => undefined)
    this.#flows.add(flow)
    flow()
  }

  /** Returns the prefix of `bytes` that may leave now, and charges it to the link's bandwidth. */
  #spend(bytes: Buffer): Buffer {
    const perMs = this.#condition.bytesPerSecond / 1_000
    const slice = bytes.subarray(0, Math.ceil(perMs * SLICE_MS))
    const fromMs = Math.max(this.#busyUntilMs, performance.now() - SLICE_MS)
    this.#busyUntilMs = fromMs + slice.length / perMs
    this.carried += slice.length
    return slice
  }
}
