/** Our pings to one member, and what its pongs have shown. Times are monotonic milliseconds. */
interface Link {
  /** The times of the unanswered pings, oldest first. */
  unanswered: number[]
  exactMs: number | null
  atMostMs: number | null
}

/** The most unanswered pings to one member that are remembered. */
const UNANSWERED_MAX = 64

/**
 * The round trip to each member, from our pings and its pongs (../rules/ping.ts). A pong does not
 * name its ping, so it is taken to answer the oldest one. That is too long a time if a ping was
 * lost, and is sure only for the pong that leaves no ping unanswered. A faulty member chooses both
 * figures.
 */
export class RoundTrips {
  readonly #links = new Map<number, Link>()

  /** Forgets the pings to a member that were sent before `atMs`, which count as lost. */
  forgetBefore(seat: number, atMs: number): void {
    const link = this.#links.get(seat)
    if (link !== undefined) link.unanswered = link.unanswered.filter((sentMs) => sentMs >= atMs)
  }

  onPingSent(seat: number, nowMs: number): void {
    const { unanswered } = this.#links.getOrInsertComputed(seat, () => ({
      unanswered: [],
      exactMs: null,
      atMostMs: null,
    }))
    if (unanswered.push(nowMs) > UNANSWERED_MAX) unanswered.shift()
  }

  onPong(seat: number, nowMs: number): void {
    const link = this.#links.get(seat)
    const sentMs = link?.unanswered.shift()
    if (link === undefined || sentMs === undefined) return
    link.atMostMs = nowMs - sentMs
    if (link.unanswered.length === 0) link.exactMs = link.atMostMs
  }

  owesPong(seat: number): boolean {
    return (this.#links.get(seat)?.unanswered.length ?? 0) > 0
  }

  /** A member's latest round trip that no lost ping has lengthened; null if there was none. */
  exactMsOf(seat: number): number | null {
    return this.#links.get(seat)?.exactMs ?? null
  }

  /** The round trip by a member's latest pong, which may be too long; null before its first. */
  atMostMsOf(seat: number): number | null {
    return this.#links.get(seat)?.atMostMs ?? null
  }
}
