/**
 * Carries TCP connections to a program's validators, under the conditions of their links. A
 * partition withholds bytes and loses none, as TCP does, and closes no connection. Latency is added
 * when bytes arrive, and bandwidth is spent when they leave, so that a bandwidth limit that has
 * ended delays nothing more.
 */
import type { Socket } from 'node:net'

/** What one direction of a link does to bytes. */
export interface Condition {
  readonly isPartitioned: boolean
  readonly latencyMs: number
  readonly jitterMs: number
  /** Infinity without a limit. */
  readonly bytesPerSecond: number
}

/** The most that one direction of a connection holds; then its sender has to wait. */
export const HELD_BYTES_MAX = 4 << 20
/** Under a limit, bytes leave in slices that take this long, and may be this far ahead. */
const SLICE_MS = 10

/** One direction between two ends. All its connections share the bandwidth. */
export class Link {
  /** The bytes that it has delivered. */
  carried = 0
  #condition: Condition
  #busyUntilMs = 0
  readonly #flows = new Set<() => void>()

  constructor(condition: Condition) {
    this.#condition = condition
  }

  change(condition: Condition): void {
    this.#condition = condition
    this.#busyUntilMs = 0
    for (const flow of this.#flows) flow()
  }

  /** Carries what `source` sends to `sink`, and closes that after the last byte. */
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
      // One that has only ended its own direction may still wait for an answer.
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

  /** The first of these bytes that may leave now. */
  #spend(bytes: Buffer): Buffer {
    const perMs = this.#condition.bytesPerSecond / 1_000
    const slice = bytes.subarray(0, Math.ceil(perMs * SLICE_MS))
    const fromMs = Math.max(this.#busyUntilMs, performance.now() - SLICE_MS)
    this.#busyUntilMs = fromMs + slice.length / perMs
    this.carried += slice.length
    return slice
  }
}
