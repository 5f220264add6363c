import { clearTimeout, setTimeout as planTimeout } from 'node:timers'

/** Bounds of the links to validators of other shards. */
export interface ForeignLimits {
  /**
   * Maximum number of linked peers, whichever side dialled. A peer has one connection, or two after
   * crossed dials.
   */
  readonly linksMax: number
  /** A link without a frame in either direction for this long is closed. */
  readonly idleMs: number
}

/** The default limits on the number and the idle time of a validator's links to other shards. */
export const FOREIGN_LIMITS: ForeignLimits = { linksMax: 256, idleMs: 60_000 }

interface Place {
  readonly timer: NodeJS.Timeout
  lastUse: number
}

/**
 * Which peers of other shards have a link, by name. A newcomer always gets a place; when all are
 * taken, the least recently used of the older half goes. The younger half is spared because peers
 * that send all the time would else have each honest newcomer closed before its first frame.
 */
export class ForeignLinkSlots {
  readonly #limits: ForeignLimits
  readonly #close: (name: string) => void
  /** In the order of arrival. */
  readonly #places = new Map<string, Place>()
  #uses = 0

  /** @param close is called with the name of each peer after its eviction. */
  constructor(limits: ForeignLimits, close: (name: string) => void) {
    this.#limits = limits
    this.#close = close
  }

  /** Gives a place to a peer that has none. */
  take(name: string): void {
    if (this.#places.size >= this.#limits.linksMax) this.#evict(this.#loser())
    const timer = planTimeout(() => this.#evict(name), this.#limits.idleMs).unref()
    this.#places.set(name, { timer, lastUse: ++this.#uses })
  }

  /** Records that a frame was sent to this peer or received from it. */
  touch(name: string): void {
    const place = this.#places.get(name)
    if (place === undefined) return
    place.lastUse = ++this.#uses
    place.timer.refresh()
  }

  /** Frees a peer's place, if it has one; its link stays. */
  release(name: string): void {
    clearTimeout(this.#places.get(name)?.timer)
    this.#places.delete(name)
  }

  /** Forgets all places without calling `close`. */
  clear(): void {
    for (const { timer } of this.#places.values()) clearTimeout(timer)
    this.#places.clear()
  }

  #evict(name: string): void {
    this.release(name)
    this.#close(name)
  }

  #loser(): string {
    const older = [...this.#places].slice(0, Math.ceil(this.#places.size / 2))
    const [name] = older.reduce((least, next) =>
      next[1].lastUse < least[1].lastUse ? next : least,
    )
    return name
  }
}
