import { errorCode, EthError } from './answers.ts'

/** The origin of calls: a WebSocket, or one HTTP request. It is compared by identity. */
export interface EthSession {
  /** The client's IP address, by which limits are counted. */
  readonly client: string
  /** Sends a whole JSON-RPC notification; null over HTTP. */
  readonly push: ((notification: object) => void) | null
}

/** Limits how many things of one kind each client holds, and all clients together. */
export class Quota {
  readonly #what: string
  readonly #limits: { readonly each: number; readonly all: number }
  readonly #held = new Map<string, number>()
  #total = 0

  constructor(what: string, limits: { readonly each: number; readonly all: number }) {
    this.#what = what
    this.#limits = limits
  }

  /** Counts one more for the client, or throws an {@link EthError} that names the limit. */
  take(client: string): void {
    const { each, all } = this.#limits
    const held = this.#held.get(client) ?? 0
    if (held >= each || this.#total >= all) {
      const limit = held >= each ? `${each} for one client` : `${all} for all clients`
      throw new EthError(`too many ${this.#what}: the limit is ${limit}`, errorCode.limitExceeded)
    }
    this.#held.set(client, held + 1)
    this.#total++
  }

  release(client: string): void {
    const held = (this.#held.get(client) ?? 0) - 1
    if (held > 0) this.#held.set(client, held)
    else this.#held.delete(client)
    this.#total--
  }
}
