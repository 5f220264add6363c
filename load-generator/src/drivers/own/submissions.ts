import type { Surplus } from '../../result/chain-shape.ts'

/** The least number of the latest writes that are remembered. */
const REMEMBERED = 200_000

/** How often a write was given to a node, and how often blocks have listed it. */
interface Write {
  submitted: number
  listed: number
}

/**
 * Finds the writes that a driver's blocks list more often than they were submitted. A pool may copy
 * a write by itself, so there only one that was never submitted counts. An unknown id is another
 * client's, unless it has this load's `run` in it.
 */
export class Submissions {
  surplus: Surplus = { count: 0, first: null }
  readonly #run: string
  readonly #hasPool: boolean
  #latest = new Map<string, Write>()
  #earlier = new Map<string, Write>()
  #hasForgotten = false

  constructor(run: string, hasPool: boolean) {
    this.#run = run
    this.#hasPool = hasPool
  }

  /** Counts a call of `submit`, whether or not it succeeds. */
  onSubmit(id: string): void {
    const write = this.#find(id) ?? { submitted: 0, listed: 0 }
    write.submitted += 1
    this.#latest.set(id, write)
    if (this.#latest.size < REMEMBERED) return
    this.#hasForgotten = this.#earlier.size > 0
    this.#earlier = this.#latest
    this.#latest = new Map()
  }

  /**
   * Counts the ids of a block. Each height has to be given once.
   * @param toPrintable makes an id safe to show.
   */
  onBlock(height: number, ids: readonly string[], toPrintable: (id: string) => string): void {
    for (const id of ids) {
      const write = this.#find(id)
      if (write !== undefined) write.listed += 1
      if (!this.#isSurplus(id, write)) continue
      const { count, first } = this.surplus
      const submitted = write?.submitted ?? 0
      this.surplus = {
        count: count + 1,
        first: first ?? { id: toPrintable(id), height, submitted },
      }
    }
  }

  #isSurplus(id: string, write: Write | undefined): boolean {
    if (write === undefined) return !this.#hasForgotten && id.includes(this.#run)
    return !this.#hasPool && write.listed > write.submitted
  }

  #find(id: string): Write | undefined {
    return this.#latest.get(id) ?? this.#earlier.get(id)
  }
}
