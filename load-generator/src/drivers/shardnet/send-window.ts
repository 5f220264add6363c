import { INITIAL_GRANT } from '@shardnet/node/client'
import { faultyMaxOf } from '@shardnet/protocol/wire'

/**
 * The most unordered transactions that a validator may hold, given what each of its committee
 * holds. The f largest holdings do not raise it, so Byzantine validators cannot draw a whole
 * overload with huge grants and drop it.
 */
export function heldMaxOf(held: Uint32Array): number {
  return 4 * (INITIAL_GRANT + (held.toSorted().at(-1 - faultyMaxOf(held.length)) ?? 0))
}

/** Flow control for one connection: what its validator has granted, and the pause after a BUSY. */
export class SendWindow {
  #sent = 0
  #granted = INITIAL_GRANT
  #limit = INITIAL_GRANT
  #closedUntilMs = 0

  /** Whether one more may be sent. Only `update` makes room, so that nothing jumps the queue. */
  get hasRoom(): boolean {
    return this.#sent < this.#limit
  }

  onSent(): void {
    this.#sent += 1
  }

  onGrant(total: number): void {
    this.#granted = total
  }

  /** Closes the window for the pause that the validator asked for. */
  onBusy(pauseMs: number, nowMs: number): void {
    this.#limit = 0
    // Later answers name the turns of later transactions, but the first turn ends the pause.
    if (nowMs >= this.#closedUntilMs) this.#closedUntilMs = nowMs + pauseMs
  }

  /** Opens the window up to the latest grant, but for no more than `roomMax` transactions. */
  update(roomMax: number, nowMs: number): void {
    if (nowMs >= this.#closedUntilMs) this.#limit = Math.min(this.#granted, this.#sent + roomMax)
  }
}
