import type { Seat } from '../wire/committee.ts'
import type { RoutingOptions } from './forwarder.ts'
import { type AddressRecord, recordPreimage } from './messages.ts'
import { isSameSeat, peerKeyOf, seatKeyOf } from './table.ts'

/** A line of an address book. */
export interface BookLine extends Seat {
  readonly address: string
}

/**
 * The seats that a validator can dial: by its address book, which nobody signed and which is never
 * passed on, or by a checked record. At most one record for each seat of the genesis is held.
 */
export class Directory {
  readonly #options: RoutingOptions
  readonly #records = new Map<number, AddressRecord>()
  /** Peer keys that have replaced those of the genesis. */
  readonly #newKeys = new Map<number, string>()
  /** Other seats in the book; null where it has all. */
  #listed: ReadonlyMap<number, Seat> | null = null

  constructor(options: RoutingOptions) {
    this.#options = options
  }

  /** Whether the book has every other seat of the genesis. */
  get isComplete(): boolean {
    return this.#listed === null
  }

  /** The seats of other shards in a book that is not complete. */
  get listedAbroad(): Seat[] {
    return [...(this.#listed?.values() ?? [])].filter(
      ({ shard }) => shard !== this.#options.self.shard,
    )
  }

  /** Our own record; null while the book has never had our line. */
  get own(): AddressRecord | null {
    return this.recordOf(this.#options.self)
  }

  /** Forgets what the seat's former key has signed. */
  replaceKey(seat: Seat, peerKey: string): void {
    this.#newKeys.set(seatKeyOf(seat), peerKey)
    this.#records.delete(seatKeyOf(seat))
  }

  /** Takes a book that has each seat at most once. True when our own record is new. */
  setBook(book: readonly BookLine[], wallMs: number): boolean {
    const { self, committees } = this.#options
    const others = book.filter(
      (line) => peerKeyOf(this.#options, line) !== null && !isSameSeat(line, self),
    )
    const seats = committees.reduce((sum, { members }) => sum + members.length, 0)
    const isComplete = others.length === seats - 1
    this.#listed = isComplete ? null : new Map(others.map((line) => [seatKeyOf(line), line]))
    const address = book.find((line) => isSameSeat(line, self))?.address
    if (address === undefined || address === this.own?.address) return false
    this.#sign(address, Math.max(Math.floor(wallMs), this.versionOf(self) + 1))
    return true
  }

  canDial(seat: Seat): boolean {
    const key = seatKeyOf(seat)
    return this.#listed === null || this.#listed.has(key) || this.#records.has(key)
  }

  recordOf(seat: Seat): AddressRecord | null {
    return this.#records.get(seatKeyOf(seat)) ?? null
  }

  /** The version of a seat's record; -1 without one. */
  versionOf(seat: Seat): number {
    return this.recordOf(seat)?.version ?? -1
  }

  /** Keeps a record that is newer than the held one and signed by its seat; one check at most. */
  take(record: AddressRecord): 'taken' | 'old' | 'forged' {
    if (record.version <= this.versionOf(record)) return 'old'
    const { networkId, crypto, self } = this.#options
    const key = this.#newKeys.get(seatKeyOf(record)) ?? peerKeyOf(this.#options, record)
    const preimage = recordPreimage(networkId, record)
    if (key === null || !crypto.verifyPeer(key, preimage, record.signature)) return 'forged'
    const { own } = this
    // An earlier start of ours had a clock that was ahead, and its record would win for ever.
    if (own !== null && isSameSeat(record, self)) this.#sign(own.address, record.version + 1)
    else this.#records.set(seatKeyOf(record), record)
    return 'taken'
  }

  #sign(address: string, version: number): void {
    const { self, networkId, crypto } = this.#options
    const claim = { ...self, version, address }
    const signature = crypto.signPeer(recordPreimage(networkId, claim))
    this.#records.set(seatKeyOf(self), { ...claim, signature })
  }
}
