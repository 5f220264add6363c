import { mustHold } from '@shardnet/protocol/primitives'
import { NONCE_WINDOW } from '@shardnet/protocol/wire'

/**
 * Allocates nonces within each account's window of 64, which validators accept above the lowest
 * unspent nonce. A nonce is taken, and then either spent by a block or given back because its
 * transaction can never execute. Accounts are numbered by their rows in the account table.
 */
export class NonceTracker {
  readonly #base: Uint32Array
  readonly #next: Uint32Array
  /**
   * The low and high 32 bits of each account's bitmap of spent nonces, from its lowest unspent
   * nonce up.
   */
  readonly #spentLow: Uint32Array
  readonly #spentHigh: Uint32Array
  readonly #returned = new Map<number, number[]>()
  readonly #outstanding: Uint8Array
  /**
   * The number of nonces that confirmed blocks have used for transactions of other clients, less
   * one for each transaction of the load that was put down to them.
   */
  usedByOthers = 0

  constructor(accounts: number) {
    this.#base = new Uint32Array(accounts)
    this.#next = new Uint32Array(accounts)
    this.#spentLow = new Uint32Array(accounts)
    this.#spentHigh = new Uint32Array(accounts)
    this.#outstanding = new Uint8Array(accounts)
  }

  /** The number of the account's nonces that are taken, and neither spent nor given back. */
  countOutstanding(account: number): number {
    return this.#outstanding[account] ?? 0
  }

  /** Returns an account's lowest nonce that is not spent. */
  baseOf(account: number): number {
    return this.#base[account] ?? 0
  }

  /**
   * Initialises an account on a testnet that has run before, from the base of its nonce window and
   * the bitmap of used nonces above it. None of its nonces may be taken, and those that are known
   * to be spent stay so.
   */
  begin(account: number, givenBase: number, given: bigint): void {
    const base = Math.max(givenBase, this.baseOf(account))
    const spent =
      (BigInt(this.#spentHigh[account] ?? 0) << 32n) | BigInt(this.#spentLow[account] ?? 0)
    const used =
      (given >> BigInt(base - givenBase)) | (spent >> BigInt(base - this.baseOf(account)))
    this.#returned.delete(account)
    this.#base[account] = base
    this.#spentLow[account] = Number(used & 0xffff_ffffn)
    this.#spentHigh[account] = Number((used >> 32n) & 0xffff_ffffn)
    this.#slide(account)
    this.#next[account] = this.baseOf(account)
  }

  /** Allocates an account's lowest free nonce; null while its nonce window is full. */
  take(account: number): number | null {
    const returned = this.#returned.get(account)
    if (returned !== undefined) return this.#takeReturned(account, returned)
    const base = this.baseOf(account)
    let next = this.#next[account] ?? 0
    while (next < base + NONCE_WINDOW && this.#isSpent(account, next - base)) next += 1
    if (next >= base + NONCE_WINDOW) return null
    this.#next[account] = next + 1
    this.#count(account, 1)
    return next
  }

  /** Marks a nonce as used by a block, and advances the account's window if it can. */
  spend(account: number, nonce: number): void {
    const offset = nonce - this.baseOf(account)
    mustHold(
      offset >= 0 && offset < NONCE_WINDOW && !this.#isSpent(account, offset),
      'a nonce is spent once',
    )
    const words = offset < 32 ? this.#spentLow : this.#spentHigh
    words[account] = ((words[account] ?? 0) | (1 << (offset & 31))) >>> 0
    this.#count(account, -1)
    this.#slide(account)
  }

  /** Releases the nonce of a transaction that can never execute, so that it is taken again. */
  giveBack(account: number, nonce: number): void {
    const returned = this.#returned.get(account)
    this.#count(account, -1)
    if (returned === undefined) this.#returned.set(account, [nonce])
    else returned.push(nonce)
  }

  #takeReturned(account: number, returned: number[]): number {
    let lowest = 0
    for (let i = 1; i < returned.length; i++)
      if ((returned[i] ?? 0) < (returned[lowest] ?? 0)) lowest = i
    const [nonce] = returned.splice(lowest, 1)
    if (returned.length === 0) this.#returned.delete(account)
    mustHold(nonce !== undefined, 'a list of returned nonces is never empty')
    this.#count(account, 1)
    return nonce
  }

  #count(account: number, change: number): void {
    this.#outstanding[account] = (this.#outstanding[account] ?? 0) + change
  }

  #isSpent(account: number, offset: number): boolean {
    const word = (offset < 32 ? this.#spentLow[account] : this.#spentHigh[account]) ?? 0
    return ((word >>> (offset & 31)) & 1) === 1
  }

  #slide(account: number): void {
    while (this.#isSpent(account, 0)) {
      const low = this.#spentLow[account] ?? 0
      const high = this.#spentHigh[account] ?? 0
      this.#spentLow[account] = ((low >>> 1) | (high << 31)) >>> 0
      this.#spentHigh[account] = high >>> 1
      this.#base[account] = (this.#base[account] ?? 0) + 1
    }
  }
}
