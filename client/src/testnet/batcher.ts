import { ENDED } from '../waiting.ts'

/** The limits of a {@link Batcher}, and its way to send a request. */
export interface BatcherRules<Item, Result> {
  /** Maximum requests in flight, of those for which somebody still waits. */
  readonly atOnce: number
  /** Returns how many of the waiting items the next request takes, at least one. */
  readonly count: (items: readonly Item[]) => number
  /** Sends one request, and resolves with a result for each item. */
  readonly send: (items: readonly Item[], signal: AbortSignal) => Promise<readonly Result[]>
}

interface Entry<Item, Result> {
  readonly item: Item
  readonly resolve: (result: Result) => void
  readonly reject: (error: unknown) => void
  /** Takes the entry out of the queue or request that it is in. */
  leave: () => void
}

/**
 * Lets concurrent calls share requests. An item goes into a request that begins after it was added,
 * so its answer is fresh. A request ends when nobody waits for it, so one that hangs holds up no
 * later call, and nothing runs between calls.
 */
export class Batcher<Item, Result> {
  readonly #rules: BatcherRules<Item, Result>
  readonly #queue = new Set<Entry<Item, Result>>()
  #inFlight = 0
  #isDue = false
  /** Whether the latest request was shared, so that calls probably run concurrently. */
  #wasShared = false

  constructor(rules: BatcherRules<Item, Result>) {
    this.#rules = rules
  }

  /** Resolves with the item's result. Rejects with the request's error, or the signal's reason. */
  async add(item: Item, signal: AbortSignal): Promise<Result> {
    signal.throwIfAborted()
    const { promise, resolve, reject } = Promise.withResolvers<Result>()
    const entry = { item, resolve, reject, leave: () => void this.#queue.delete(entry) }
    const abort = (): void => {
      entry.leave()
      reject(signal.reason)
    }
    signal.addEventListener('abort', abort)
    this.#queue.add(entry)
    this.#schedule()
    try {
      return await promise
    } finally {
      signal.removeEventListener('abort', abort)
    }
  }

  #schedule(): void {
    if (this.#isDue || this.#queue.size === 0) return
    this.#isDue = true
    const flush = (): void => {
      this.#isDue = false
      while (this.#queue.size > 0 && this.#inFlight < this.#rules.atOnce) void this.#sendNext()
    }
    // A call that is alone does not wait. Of many calls, more are about to arrive.
    if (this.#inFlight === 0 && !this.#wasShared) queueMicrotask(flush)
    else setTimeout(flush, 0)
  }

  async #sendNext(): Promise<void> {
    const waiting = [...this.#queue]
    const entries = waiting.slice(0, this.#rules.count(waiting.map(({ item }) => item)))
    const unwanted = new AbortController()
    let wanted = entries.length
    for (const entry of entries) {
      entry.leave()
      entry.leave = () => {
        if (--wanted === 0) unwanted.abort(ENDED)
      }
    }
    this.#wasShared = entries.length > 1
    this.#inFlight++
    try {
      const items = entries.map(({ item }) => item)
      const results = await this.#rules.send(items, unwanted.signal)
      for (const [at, result] of results.entries()) entries[at]?.resolve(result)
    } catch (error) {
      for (const { reject } of entries) reject(error)
    } finally {
      this.#inFlight--
      this.#schedule()
    }
  }
}
