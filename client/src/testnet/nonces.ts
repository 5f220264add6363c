import { NONCE_WINDOW } from '@shardnet/protocol/wire'

/** An account's window of nonces, as one validator reports it. */
export interface NonceWindow {
  readonly nonceBase: number
  /** The used nonces of the window: bit i is set if `nonceBase + i` is used. */
  readonly nonceBitmap: bigint
}

export function isNonceUsed({ nonceBase, nonceBitmap }: NonceWindow, nonce: number): boolean {
  const offset = nonce - nonceBase
  return offset < 0 || (offset < NONCE_WINDOW && ((nonceBitmap >> BigInt(offset)) & 1n) === 1n)
}

/** The greatest number that an honest validator vouches for; there must be `needed` of them. */
export function vouchedOf(numbers: readonly number[], needed: number): number {
  return numbers.toSorted((a, b) => b - a)[needed - 1] ?? 0
}

/**
 * The nonces of one account that the sends of this client hold. It only avoids collisions: that
 * none pays twice is up to each send, which knows nothing of other processes either.
 */
export class Nonces {
  /** Held by a send, or seen used after the latest window. */
  readonly #taken = new Set<number>()
  readonly #waiting = new Set<() => void>()
  #base = 0
  #sending = 0

  /** Runs a send when fewer than a window of them are under way. Until then it asks nobody. */
  async inTurn<T>(signal: AbortSignal, send: () => Promise<T>): Promise<T> {
    if (this.#sending < NONCE_WINDOW) this.#sending++
    else await this.#awaitTurn(AbortSignal.any([signal]))
    try {
      return await send()
    } finally {
      const [next] = this.#waiting
      if (next === undefined) this.#sending--
      else next()
    }
  }

  /**
   * Takes a nonce that f + 1 do not call used; null while the window has none.
   * @param collisions how often this send has lost a nonce to another process. The first try takes
   * the lowest, so that no gap stays; later ones spread out.
   */
  take(windows: readonly NonceWindow[], needed: number, collisions: number): number | null {
    const bases = windows.map(({ nonceBase }) => nonceBase)
    this.#base = Math.max(this.#base, vouchedOf(bases, needed))
    for (const nonce of this.#taken) if (nonce < this.#base) this.#taken.delete(nonce)
    const free = Array.from({ length: NONCE_WINDOW }, (_, offset) => this.#base + offset)
      .filter((nonce) => !this.#taken.has(nonce))
      .filter((nonce) => windows.filter((window) => isNonceUsed(window, nonce)).length < needed)
    const nonce = free[Math.floor(Math.random() * Math.min(free.length, 4 ** collisions))] ?? null
    if (nonce !== null) this.#taken.add(nonce)
    return nonce
  }

  /** Keeps the sends of this client from a nonce that the terms of a deal name. */
  hold(nonce: number): void {
    this.#taken.add(nonce)
  }

  /** Frees a nonce that is not known to be used. Of two transactions with it, only one executes. */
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
