import { OUTBOX_MESSAGE_BYTES } from '../../wire/outbox-message.ts'
import type { ImportRange } from '../../wire/block.ts'

/**
 * The member that a bundle's memory is charged to: a member of the source shard, or one of ours
 * that announced it.
 */
export type Payer = `source ${number}` | `member ${number}`

/** A bundle's claim on memory: its range, and the member that is charged for it. */
export interface Claim {
  readonly payer: Payer
  readonly range: ImportRange
}

/**
 * Bundles with messages that may wait of one source, and their bytes: a small one pays for more
 * than it has.
 */
const CLAIMS_MAX = 256
const CAPACITY_BYTES = 16 * 1_048_576

/** Estimated size of a bundle in bytes; header, certificate and proofs count as 1 KiB. */
export function bundleBytesOf({ count }: Pick<ImportRange, 'count'>): number {
  return 1024 + count * OUTBOX_MESSAGE_BYTES
}

function chargedBytesOf({ range }: Claim): number {
  return Math.max(bundleBytesOf(range), CAPACITY_BYTES / CLAIMS_MAX)
}

/**
 * The bundles of one source that wait in memory, each charged to the member that sent it. A payer
 * has one acknowledgement, its highest. Messages share the capacity: when it is exceeded, the payer
 * with most bytes loses its least useful bundle, the newest first. So no payer displaces another
 * one, whatever valid bundles it makes.
 */
export class ImportShares<Held extends Claim> {
  readonly #messages = new Set<Held>()
  readonly #acknowledgements = new Map<Payer, Held>()
  /** Bytes that each payer pays for. */
  readonly #shares = new Map<Payer, number>()

  add(claim: Held): void {
    if (claim.range.count === 0) this.#acknowledgements.set(claim.payer, claim)
    else {
      this.#messages.add(claim)
      addTo(this.#shares, claim.payer, chargedBytesOf(claim))
    }
  }

  delete(claim: Held): void {
    if (this.#messages.delete(claim)) addTo(this.#shares, claim.payer, -chargedBytesOf(claim))
    if (this.#acknowledgements.get(claim.payer) === claim)
      this.#acknowledgements.delete(claim.payer)
  }

  /**
   * The bundles to drop when another one arrives; `next` is the next message to take. Null when the
   * new bundle is refused.
   */
  displacedBy(newcomer: Claim, next: number): readonly Held[] | null {
    const { payer, range } = newcomer
    if (range.count === 0) {
      const own = this.#acknowledgements.get(payer)
      if (own === undefined) return []
      return own.range.acknowledged < range.acknowledged ? [own] : null
    }
    const displaced: Held[] = []
    const shares = new Map(this.#shares)
    addTo(shares, payer, chargedBytesOf(newcomer))
    while (sumOf(shares) > CAPACITY_BYTES) {
      const largest = largestOf(shares, payer)
      const worst = this.#worstOf(largest, displaced, next)
      if (worst === null) return null
      if (largest === payer && compareUse(range, worst.range, next) >= 0) return null
      displaced.push(worst)
      addTo(shares, largest, -chargedBytesOf(worst))
    }
    return displaced
  }

  /** The newest of the claims that are of least use. */
  #worstOf(payer: Payer, but: readonly Held[], next: number): Held | null {
    let worst: Held | null = null
    for (const claim of this.#messages) {
      if (claim.payer !== payer || but.includes(claim)) continue
      if (worst === null || compareUse(claim.range, worst.range, next) >= 0) worst = claim
    }
    return worst
  }
}

function addTo(shares: Map<Payer, number>, payer: Payer, bytes: number): void {
  const share = (shares.get(payer) ?? 0) + bytes
  if (share === 0) shares.delete(payer)
  else shares.set(payer, share)
}

function sumOf(shares: ReadonlyMap<Payer, number>): number {
  let sum = 0
  for (const share of shares.values()) sum += share
  return sum
}

/** The payer with most bytes; among equals, the payer of the new bundle. */
function largestOf(shares: ReadonlyMap<Payer, number>, newcomer: Payer): Payer {
  let largest = newcomer
  for (const [payer, share] of shares) if (share > (shares.get(largest) ?? 0)) largest = payer
  return largest
}

/**
 * Negative when `a` is of more use than `b`, of two with messages or two without: what can be taken
 * now comes before what is ahead, then what reaches further.
 */
export function compareUse(a: ImportRange, b: ImportRange, next: number): number {
  if (a.count === 0) return b.acknowledged - a.acknowledged
  const ahead = Math.max(a.first, next) - Math.max(b.first, next)
  return ahead !== 0 ? ahead : b.first + b.count - (a.first + a.count)
}
