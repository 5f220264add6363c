import { RunAborted } from '../runs/rendezvous.ts'

/**
 * A barrier for the generators of one load: `over` resolves when all have arrived, and rejects when
 * one gives up.
 */
export class Barrier {
  readonly over: Promise<void>
  readonly #of: number
  readonly #problem: string
  readonly #there = new Set<number>()
  readonly #resolve: () => void
  readonly #reject: (why: Error) => void

  /** `problem`: the end of the error's sentence about generators that did not come. */
  constructor(of: number, problem: string) {
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    this.over = promise
    this.#of = of
    this.#problem = problem
    this.#resolve = resolve
    this.#reject = reject
    // It may be lost before anybody waits for it.
    promise.catch(() => undefined)
  }

  arrive(index: number): void {
    this.#there.add(index)
    if (this.#there.size === this.#of) this.#resolve()
  }

  /** Fails the barrier because a generator that had arrived has exited. */
  leave(index: number): void {
    this.giveUp(`generator ${index} of ${this.#of} exited before the start`)
  }

  giveUp(why: string): void {
    this.#reject(new RunAborted(why))
  }

  giveUpAfter(limitMs: number): void {
    const missing = Array.from({ length: this.#of }, (_, index) => index).filter(
      (index) => !this.#there.has(index),
    )
    const names = `${missing.length === 1 ? 'generator' : 'generators'} ${missing.join(', ')}`
    this.giveUp(`${names} of ${this.#of} ${this.#problem} within ${limitMs / 1_000} s`)
  }
}
