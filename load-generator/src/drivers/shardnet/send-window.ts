/** The smallest window: the places that an admission queue keeps behind a full backlog. */
const SIZE_MIN = 256
/** The first window. It bounds the copies at a starved validator, whose BUSY comes seconds late. */
const SIZE_FIRST = 1_024
/**
 * The growth of a window for each ordered transaction just after a BUSY. A validator that stays
 * full refuses the excess, so this is also about the share of copies in a lasting overload.
 */
const GROWTH_MIN = 1 / 16

/**
 * Flow control for one validator: limits the transactions that it holds and no block has ordered.
 * Until it answers BUSY, the window grows as in TCP's slow start, to twice what is in use. It then
 * shrinks to what the validator holds, which keeps its queue full, and stays closed for the pause
 * that the validator asked for. The further it grows beyond that size without another BUSY, the
 * faster it grows, so a validator that was full for a moment is not throttled for long.
 */
export class SendWindow {
  #size = SIZE_FIRST
  /** The size just after the last BUSY; 0 before the first. */
  #busySize = 0
  #held = 0
  #closedUntilMs = 0
  #room = SIZE_FIRST

  /** Whether one more may be sent. Only `update` makes room, so that nothing jumps the queue. */
  get hasRoom(): boolean {
    return this.#room >= 1
  }

  onSent(): void {
    this.#held += 1
    this.#room -= 1
  }

  onOrdered(): void {
    if (2 * this.#held <= this.#size) return
    this.#size += Math.max(GROWTH_MIN, 1 - this.#busySize / this.#size)
  }

  /** Records that the validator refused `count` transactions and asked for a pause. */
  onBusy(count: number, pauseMs: number, nowMs: number): void {
    this.#held -= count
    this.#size = Math.max(SIZE_MIN, this.#held)
    this.#busySize = this.#size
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
