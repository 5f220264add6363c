/** The smallest window: the places that an admission queue keeps behind a full backlog. */
const SIZE_MIN = 256
/**
 * The growth of a window for each ordered transaction. A validator that stays full refuses the
 * excess, so this is also about the share of copies in a lasting overload.
 */
const GROWTH = 1 / 16

/**
 * Flow control for one validator: limits the transactions that it holds and no block has ordered.
 * There is no limit until it answers BUSY. The window then shrinks to what it holds, which keeps
 * its queue full, and stays closed for the pause that it asked for.
 */
export class SendWindow {
  #size = Infinity
  #held = 0
  #closedUntilMs = 0
  #room = Infinity

  /** Whether one more may be sent. Only `update` makes room, so that nothing jumps the queue. */
  get hasRoom(): boolean {
    return this.#room >= 1
  }

  onSent(): void {
    this.#held += 1
    this.#room -= 1
  }

  onOrdered(): void {
    this.#size += GROWTH
  }

  /** Records that the validator refused `count` transactions and asked for a pause. */
  onBusy(count: number, pauseMs: number, nowMs: number): void {
    this.#held -= count
    this.#size = Math.max(SIZE_MIN, this.#held)
    this.#room = 0
    // Later answers name the turns of later transactions, but the first turn ends the pause.
    if (nowMs >= this.#closedUntilMs) this.#closedUntilMs = nowMs + pauseMs
  }

  /** Recomputes the room from the number of transactions that the validator holds now. */
  update(held: number, nowMs: number): void {
    this.#held = held
    this.#room = nowMs < this.#closedUntilMs ? 0 : this.#size - held
  }
}
