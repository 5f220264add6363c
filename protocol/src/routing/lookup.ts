import type { Seat } from '../wire/committee.ts'
import { seatKeyOf } from './table.ts'

/** The most queries of a lookup: the longest route with two silent seats at every step. */
const QUESTIONS_MAX = 32

/** One search for a newer record of a seat: whom to ask, the closest to its shard first. */
export class Lookup {
  readonly wanted: Seat
  /** The seat that was asked last, and until when the next question waits for its answer. */
  latest: { readonly key: number; readonly deadlineMs: number } | null = null
  readonly #seen: Set<number>
  /** Asked, and not answered yet: a late answer still counts. */
  readonly #awaited = new Set<number>()
  readonly #candidates: Seat[] = []
  #questions = 0

  constructor(self: Seat, wanted: Seat) {
    this.wanted = wanted
    this.#seen = new Set([seatKeyOf(self), seatKeyOf(wanted)])
  }

  /** Adds seats that can be dialled; each is asked once at most. */
  offer(seats: readonly Seat[]): void {
    for (const seat of seats) {
      if (!this.#seen.has(seatKeyOf(seat))) this.#candidates.push(seat)
      this.#seen.add(seatKeyOf(seat))
    }
    const { shard } = this.wanted
    this.#candidates.sort((a, b) => (a.shard ^ shard) - (b.shard ^ shard))
  }

  /** The seat to ask now; null when the search has failed. */
  next(deadlineMs: number): Seat | null {
    const seat = this.#candidates.shift()
    if (seat === undefined || ++this.#questions > QUESTIONS_MAX) return null
    this.latest = { key: seatKeyOf(seat), deadlineMs }
    this.#awaited.add(seatKeyOf(seat))
    return seat
  }

  /** True once for each seat that was asked. */
  takeAnswer(from: Seat): boolean {
    return this.#awaited.delete(seatKeyOf(from))
  }
}
