import { INITIAL_GRANT } from '@shardnet/node/client'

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

  update(nowMs: number): void {
    if (nowMs >= this.#closedUntilMs) this.#limit = this.#granted
  }
}
