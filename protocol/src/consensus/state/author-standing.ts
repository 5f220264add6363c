import type { ExecutedBatch } from '../input.ts'

/** Part that the newest batch has in the smoothed share. */
const NEWEST = 0.5

/**
 * Authors whose transactions mostly have no effect, such as STALE ones: they use everybody's
 * capacity and pay no fee.
 */
export class AuthorStanding {
  /** By author: smoothed share of its transactions that had no effect. */
  readonly #idleShares = new Map<number, number>()

  note({ author, count, idleCount }: ExecutedBatch): void {
    const known = this.#idleShares.get(author) ?? 0
    const share = count === 0 ? 0 : idleCount / count
    this.#idleShares.set(author, known + (share - known) * NEWEST)
  }

  /** Another validator has this seat now. */
  forget(author: number): void {
    this.#idleShares.delete(author)
  }

  isWasteful(author: number): boolean {
    return (this.#idleShares.get(author) ?? 0) > 0.5
  }
}
