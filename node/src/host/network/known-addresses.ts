import { type Seat, seatName } from '@shardnet/protocol/wire'
import { addressIn, addressTableOf, type AddressTable, type PeerAddress } from './peer-address.ts'

/**
 * Where to dial each seat: at its line of the address book, or at the address that it signed. The
 * book comes first, because it may have a nearer way; after a failure the other one is tried.
 */
export class KnownAddresses {
  /** Hears of each dial that failed or had no address. */
  onUnreachable: (seat: Seat) => void = () => {}
  #book: AddressTable
  readonly #signed = new Map<string, string>()
  readonly #lastFailed = new Map<string, string>()

  /** @throws NetworkError `badAddress`, as `setBook` does. */
  constructor(book: readonly PeerAddress[]) {
    this.#book = addressTableOf(book)
  }

  /** Replaces the book; the result says whether a seat's line has changed. */
  setBook(book: readonly PeerAddress[]): (seat: Seat) => boolean {
    const before = this.#book
    this.#book = addressTableOf(book)
    return (seat) => addressIn(before, seat) !== addressIn(this.#book, seat)
  }

  setSigned(seat: Seat, address: string): void {
    this.#signed.set(seatName(seat), address)
  }

  /** The address of the next dial, or of the last one if that did not fail. */
  of(seat: Seat): string | null {
    const name = seatName(seat)
    const listed = addressIn(this.#book, seat)
    const isGood = listed !== null && listed !== this.#lastFailed.get(name)
    return isGood ? listed : (this.#signed.get(name) ?? listed)
  }

  /** Connects to the seat's address; null without one. An aborted dial is no failure. */
  dial<Result>(
    seat: Seat,
    signal: AbortSignal,
    connect: (address: string) => Promise<Result>,
  ): Promise<Result> | null {
    const address = this.of(seat)
    if (address === null) {
      // Later: the listener sends frames, and may so close the link that is calling us.
      queueMicrotask(() => this.onUnreachable(seat))
      return null
    }
    return Promise.try(connect, address).catch((error: unknown) => {
      if (!signal.aborted) {
        this.#lastFailed.set(seatName(seat), address)
        this.onUnreachable(seat)
      }
      throw error
    })
  }
}
