import { performance } from 'node:perf_hooks'

const FRESH_MS = 250

/** A value that is computed on demand and cached for 250 ms, however many clients ask. */
export class CachedValue<T> {
  readonly #make: () => T
  #made: { readonly value: T; readonly atMs: number } | null = null

  constructor(make: () => T) {
    this.#make = make
  }

  get(): T {
    const nowMs = performance.now()
    if (this.#made === null || nowMs - this.#made.atMs >= FRESH_MS)
      this.#made = { value: this.#make(), atMs: nowMs }
    return this.#made.value
  }
}
