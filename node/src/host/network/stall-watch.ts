import { setTimeout as planTimeout } from 'node:timers'
import type { Connection } from '@libp2p/interface'

/** The protocol of a probe. Nobody serves it, so the peer's refusal is the answer. */
const PROBE_PROTOCOL = '/shardnet/probe/1'
const PROBE_MS_MAX = 60_000

/** The stream that a {@link StallWatch} looks after. */
export interface Watched {
  readonly connection: Connection
  readonly stallMs: number
  /** Whether bytes wait that should be leaving. */
  readonly isWaiting: () => boolean
  readonly onStalled: () => void
}

/**
 * Tells a stalled stream from a slow one, whatever the link's rate. A probe travels behind all that
 * was written, so its answer proves that the peer has read that and has returned the window. After
 * a second probe the socket has had room too. A connection that does not answer is left to the
 * ping's timeout.
 */
export class StallWatch {
  readonly #watched: Watched
  #moves = 0
  #isWatching = false

  constructor(watched: Watched) {
    this.#watched = watched
  }

  onMoved(): void {
    this.#moves++
  }

  /** Watches for as long as bytes wait. */
  watch(): void {
    if (this.#isWatching || !this.#watched.isWaiting()) return
    this.#isWatching = true
    const moves = this.#moves
    planTimeout(() => void this.#check(moves), this.#watched.stallMs).unref()
  }

  async #check(moves: number): Promise<void> {
    const { connection, isWaiting, onStalled } = this.#watched
    const stands = (): boolean => this.#moves === moves && isWaiting()
    const standsAfterProbe = async (): Promise<boolean> => (await answers(connection)) && stands()
    if (stands() && (await standsAfterProbe()) && (await standsAfterProbe())) onStalled()
    this.#isWatching = false
    this.watch()
  }
}

async function answers(connection: Connection): Promise<boolean> {
  try {
    const signal = AbortSignal.timeout(PROBE_MS_MAX)
    const stream = await connection.newStream(PROBE_PROTOCOL, { signal })
    stream.abort(new Error('the probe is answered'))
    return true
  } catch (error) {
    return error instanceof Error && error.name === 'UnsupportedProtocolError'
  }
}
