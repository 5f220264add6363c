import { RoundTrips } from './round-trips.ts'

/** The failure detector's schedule of pings for one view, before its proposal or after it. */
interface Watch {
  readonly view: number
  readonly hasProposal: boolean
  pingAtMs: number
  rounds: number
}

/**
 * The members that owe us an answer to a ping, and the time of the next ping (../rules/ping.ts).
 */
export class FailureDetector {
  readonly roundTrips = new RoundTrips()
  /** By seat: the monotonic time from which a member counts as silent, unless we hear from it. */
  readonly #silentFromMs = new Map<number, number>()
  /**
   * Members that were silent and are heard again, but have not yet announced their batches to us.
   */
  readonly #returned = new Set<number>()
  #watch: Watch = { view: 0, hasProposal: false, pingAtMs: Infinity, rounds: 0 }
  #timerAtMs = Infinity

  /**
   * Tells the failure detector to expect a sign of life from a member by `dueAtMs`. An earlier due
   * time stays.
   */
  expect(seat: number, dueAtMs: number): void {
    this.#silentFromMs.set(seat, Math.min(dueAtMs, this.silentFromMs(seat)))
  }

  /**
   * Records a member's sign of life in the failure detector. Returns whether the member was silent
   * until now.
   */
  hear(seat: number, nowMs: number): boolean {
    const wasSilent = this.isSilent(seat, nowMs)
    this.#silentFromMs.delete(seat)
    if (wasSilent) this.#returned.add(seat)
    return wasSilent
  }

  /**
   * Returns whether a silent member has been heard again since the last call, and clears that mark.
   */
  takeReturn(seat: number): boolean {
    return this.#returned.delete(seat)
  }

  /** The time from which a member counts as silent; infinite if it owes no answer. */
  silentFromMs(seat: number): number {
    return this.#silentFromMs.get(seat) ?? Infinity
  }

  isSilent(seat: number, nowMs: number): boolean {
    return nowMs >= this.silentFromMs(seat)
  }

  listSilent(nowMs: number): number[] {
    return [...this.#silentFromMs.keys()].filter((seat) => this.isSilent(seat, nowMs))
  }

  isWatching(view: number, hasProposal: boolean): boolean {
    return this.#watch.view === view && this.#watch.hasProposal === hasProposal
  }

  watch(view: number, hasProposal: boolean, pingAtMs: number): void {
    this.#watch = { view, hasProposal, pingAtMs, rounds: 0 }
  }

  /** The time of the next round of pings; infinite in a view that is not watched. */
  pingAtMs(view: number): number {
    return this.#watch.view === view ? this.#watch.pingAtMs : Infinity
  }

  /** The number of rounds of pings since the failure detector began to watch the current view. */
  get rounds(): number {
    return this.#watch.rounds
  }

  countRound(nextAtMs: number): void {
    this.#watch.rounds++
    this.#watch.pingAtMs = nextAtMs
  }

  /**
   * Returns whether the ping timer has to be set for `atMs`, and records that; false if it fires by
   * then anyway.
   */
  planTimer(atMs: number): boolean {
    if (atMs >= this.#timerAtMs) return false
    this.#timerAtMs = atMs
    return true
  }

  onTimer(): void {
    this.#timerAtMs = Infinity
  }
}
