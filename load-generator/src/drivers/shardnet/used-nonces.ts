/**
 * Finds the transactions whose nonces something else has used. A refusal with NONCE_USED does not
 * show that: its validator may lie, or may have executed a copy of that very transaction in a block
 * that the load has not seen yet.
 *
 * So it takes f + 1 refusals, and each of these validators is then asked for its executed height.
 * An honest one is among them, and it had used the nonce by that height. If the confirmed blocks up
 * to there did not contain the transaction, it has not run and never will. `dispatcher.ts` reports
 * the refusals, and `driver.ts` takes the results.
 */
import type { ValidatorLink } from '@shardnet/node/follow'
import type { FlightTable } from './flight-table.ts'

/**
 * Asks a validator for its executed height in the shard of an account; null if it does not tell.
 */
export type ReadHeight = (link: ValidatorLink, account: number) => Promise<number | null>

/**
 * The validators that refused one transaction with NONCE_USED, each with a height that it reported
 * afterwards; infinity until it has.
 */
type Witnesses = Map<ValidatorLink, number>

export class UsedNonces {
  readonly #flight: FlightTable
  readonly #needed: number
  readonly #readHeight: ReadHeight
  readonly #witnessesByRow = new Map<number, Witnesses>()
  readonly #beingAsked = new Set<ValidatorLink>()

  /** @param needed f + 1. */
  constructor(flight: FlightTable, needed: number, readHeight: ReadHeight) {
    this.#flight = flight
    this.#needed = needed
    this.#readHeight = readHeight
  }

  /** Records a refusal with NONCE_USED, and returns whether another validator should be asked. */
  onRefused(link: ValidatorLink, row: number): boolean {
    const witnesses = this.#witnessesByRow.getOrInsertComputed(row, () => new Map())
    if (witnesses.has(link)) return false
    witnesses.set(link, Infinity)
    return witnesses.size < this.#needed
  }

  /** Drops the refusals of a transaction that has its final status. */
  forget(row: number): void {
    this.#witnessesByRow.delete(row)
  }

  /**
   * Lists the flight table's rows whose nonces were used within the confirmed `heights`, and asks
   * the validators for the heights that are missing.
   */
  poll(heights: readonly number[]): readonly number[] {
    const rows: number[] = []
    const unasked = new Map<ValidatorLink, { account: number; all: Witnesses[] }>()
    for (const [row, witnesses] of this.#witnessesByRow) {
      if (witnesses.size < this.#needed) continue
      const confirmed = heights[this.#flight.payerShard[row] ?? 0] ?? 0
      const covered = [...witnesses.values()].filter((height) => height <= confirmed)
      if (covered.length >= this.#needed) rows.push(row)
      const account = this.#flight.account[row] ?? 0
      for (const [link, height] of witnesses) {
        if (height !== Infinity || this.#beingAsked.has(link)) continue
        unasked.getOrInsert(link, { account, all: [] }).all.push(witnesses)
      }
    }
    for (const [link, { account, all }] of unasked) void this.#ask(link, account, all)
    return rows
  }

  async #ask(link: ValidatorLink, account: number, all: readonly Witnesses[]): Promise<void> {
    this.#beingAsked.add(link)
    const height = await this.#readHeight(link, account)
    this.#beingAsked.delete(link)
    for (const witnesses of all) witnesses.set(link, height ?? Infinity)
  }
}
