import type { ClientConnection } from './submission.ts'
import { FairSlots } from '../fair-slots.ts'

/** Maximum number of reservations: as many as the RPC port has connections by default. */
const RESERVATIONS_MAX = 1_024
/** How long a reservation may still count after it ended, or after its connection closed. */
const SWEEP_MS = 50

/**
 * Reserves retry times for connections that were refused for lack of capacity. Each address has an
 * equal share of the admission rate, which its connections divide. It reads no clock.
 */
export class RetrySchedule {
  readonly #endsMs = new Map<ClientConnection, number>()
  readonly #places = new FairSlots<ClientConnection>(RESERVATIONS_MAX, (lost) =>
    this.#endsMs.delete(lost),
  )
  #swept = { atMs: -Infinity, size: 0 }

  /**
   * Gives a connection a place. Returns when its earlier turns end, and `parts`, of which it gets
   * one of the admission rate.
   */
  enter(client: ClientConnection, nowMs: number): { endMs: number; parts: number } {
    this.#sweep(nowMs)
    const endMs = this.#endsMs.get(client) ?? nowMs
    this.#places.leave(client)
    this.#places.take(client, client.owner)
    return { endMs, parts: this.#places.ownerCount * this.#places.countOf(client.owner) }
  }

  /** Records when the turns end of the connection that has just entered. */
  reserve(client: ClientConnection, endMs: number): void {
    this.#endsMs.set(client, endMs)
  }

  /** Also runs whenever the table has doubled, so that short connections never pile up. */
  #sweep(nowMs: number): void {
    const { atMs, size } = this.#swept
    if (nowMs - atMs < SWEEP_MS && this.#endsMs.size <= 2 * size) return
    for (const [client, endMs] of this.#endsMs) {
      if (client.isOpen && endMs > nowMs) continue
      this.#endsMs.delete(client)
      this.#places.leave(client)
    }
    this.#swept = { atMs: nowMs, size: this.#endsMs.size }
  }
}
