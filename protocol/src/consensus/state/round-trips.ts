/** Our latest pings to one member, which may overlap. Times are monotonic milliseconds. */
interface Pings {
  readonly firstAtMs: number
  lastAtMs: number
  unanswered: number
}

/**
 * The round trip to each member, from our pings and its pongs (../rules/ping.ts). A pong does not
 * name its ping, so only the one that leaves no ping unanswered is timed.
 */
export class RoundTrips {
  readonly #pings = new Map<number, Pings>()
  readonly #tookMs = new Map<number, number>()

  /** Records a ping. Earlier ones that began more than `lostAfterMs` ago count as lost. */
  onPingSent(seat: number, nowMs: number, lostAfterMs: number): void {
    const pings = this.#pings.get(seat)
    if (pings === undefined || pings.unanswered === 0 || nowMs - pings.firstAtMs > lostAfterMs)
      return void this.#pings.set(seat, { firstAtMs: nowMs, lastAtMs: nowMs, unanswered: 1 })
    pings.lastAtMs = nowMs
    pings.unanswered++
  }

  onPong(seat: number, nowMs: number): void {
    const pings = this.#pings.get(seat)
    if (pings === undefined) return
    pings.unanswered = Math.max(0, pings.unanswered - 1)
    if (pings.unanswered === 0) this.#tookMs.set(seat, nowMs - pings.lastAtMs)
  }

  /** A member's latest round trip in milliseconds, which a faulty one chooses; null if unknown. */
  of(seat: number): number | null {
    return this.#tookMs.get(seat) ?? null
  }
}
