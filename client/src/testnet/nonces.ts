import { NONCE_WINDOW } from '@shardnet/protocol/wire'

/** An account's window of nonces, as one validator reports it. */
export interface NonceWindow {
  readonly nonceBase: number
  /** The used nonces of an account's nonce window: bit i is set if `nonceBase + i` is used. */
  readonly nonceBitmap: bigint
}

export function isNonceUsed({ nonceBase, nonceBitmap }: NonceWindow, nonce: number): boolean {
  const offset = nonce - nonceBase
  return offset < 0 || (offset < NONCE_WINDOW && ((nonceBitmap >> BigInt(offset)) & 1n) === 1n)
}

/**
 * Returns the highest value that at least `needed` of the numbers reach, so that an honest
 * validator vouches for it. It is 0 if there are fewer numbers.
 */
export function findNthHighest(numbers: readonly number[], needed: number): number {
  return numbers.toSorted((a, b) => b - a)[needed - 1] ?? 0
}

/**
 * Tracks the nonces of one account that this client's sends have reserved. It only avoids
 * collisions, and knows nothing of other processes. Each send itself makes sure that it does not
 * pay twice.
 */
export class Nonces {
  /**
   * An account's nonces that a send has reserved, or that were seen used after its nonce window was
   * last read.
   */
  readonly #taken = new Set<number>()
  readonly #waiting = new Set<() => void>()
  #base = 0
  #sending = 0

  /**
   * Runs the sending of a transaction as soon as its account has fewer than `NONCE_WINDOW` sends in
   * progress. A waiting send makes no requests.
   */
  async inTurn<T>(signal: AbortSignal, send: () => Promise<T>): Promise<T> {
    if (this.#sending < NONCE_WINDOW) this.#sending++
    else await this.#awaitTurn(signal)
    try {
      return await send()
    } finally {
      const [next] = this.#waiting
      if (next === undefined) this.#sending--
      else next()
    }
  }

  /**
   * Reserves a nonce that fewer than f + 1 validators report as used. Returns null if the account's
   * nonce window has none.
   * @param collisions how often this send has lost a nonce to another process. The first try takes
   * the lowest, so that no gap stays; later ones spread out.
   */
  take(windows: readonly NonceWindow[], needed: number, collisions: number): number | null {
    const bases = windows.map(({ nonceBase }) => nonceBase)
    this.#base = Math.max(this.#base, findNthHighest(bases, needed))
    for (const nonce of this.#taken) if (nonce < this.#base) this.#taken.delete(nonce)
    const free: number[] = []
    const end = this.#base + NONCE_WINDOW
    for (let each = this.#base; each < end && free.length < 4 ** collisions; each++) {
      if (this.#taken.has(each)) continue
      if (windows.filter((window) => isNonceUsed(window, each)).length < needed) free.push(each)
    }
    const nonce = free[Math.floor(Math.random() * free.length)] ?? null
    if (nonce !== null) this.#taken.add(nonce)
    return nonce
  }

  /** Reserves the nonce that a deal's terms name, so that no other send of this client takes it. */
  hold(nonce: number): void {
    this.#taken.add(nonce)
  }

  /**
   * Frees a reserved nonce that is not known to be used. Of two transactions with it, only one
   * executes.
   */
  release(nonce: number): void {
    this.#taken.delete(nonce)
  }

  #awaitTurn(signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const begin = (): void => {
        this.#waiting.delete(begin)
        signal.removeEventListener('abort', abort)
        resolve()
      }
      const abort = (): void => {
        this.#waiting.delete(begin)
        reject(signal.reason)
      }
      this.#waiting.add(begin)
      signal.addEventListener('abort', abort)
      if (signal.aborted) abort()
    })
  }
}
