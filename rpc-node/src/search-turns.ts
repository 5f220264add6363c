import { setTimeout as sleep } from 'node:timers/promises'
import { FairScheduler, type HttpClient } from '@shardnet/node/rpc'
import type { Charged } from './index/search.ts'

/** The share of the thread's time for all searches. */
const SEARCHES = { share: { least: 0.2, most: 0.2 }, burstMs: 200 }
const SEARCHES_AT_ONCE_MAX = 16

type Client = Pick<HttpClient, 'owner' | 'isOpen'>

interface PendingSearch {
  readonly client: Client
  /** Runs the search unless its client has left, and returns the milliseconds that it took. */
  readonly settle: () => Promise<number>
}

/** The searches of one address, which the scheduler treats as one client. */
class AddressQueue {
  /** In order of arrival. */
  readonly pending = new Set<PendingSearch>()
  /** The search that waits for the address's turn, or runs. */
  current: PendingSearch | null = null

  get isOpen(): boolean {
    return this.current?.client.isOpen ?? true
  }
}

/**
 * Schedules searches of the index. Addresses take turns with one search each, so an address gains
 * neither time nor places by opening more connections. After each search, its address rests for as
 * long as the search took.
 */
export class SearchTurns {
  readonly #turns = new FairScheduler(SEARCHES, SEARCHES_AT_ONCE_MAX)
  readonly #queues = new Map<string, AddressQueue>()

  /** Runs a search when it is the client's turn; null if the client has left by then. */
  run<T>(client: Client, work: (charged: Charged) => Promise<T>): Promise<T | null> {
    const { promise, resolve, reject } = Promise.withResolvers<T | null>()
    const queue = this.#queues.get(client.owner) ?? new AddressQueue()
    const { pending } = queue
    // Closed connections count in no other bound, so their searches must not pile up.
    for (const each of pending) if (!each.client.isOpen && pending.delete(each)) void each.settle()
    const charged: Charged = (piece) => this.#turns.timed(queue, piece)
    const search = async () => (client.isOpen ? work(charged) : null)
    const settle = async () => {
      const startedMs = performance.now()
      await search().then(resolve, reject)
      return performance.now() - startedMs
    }
    pending.add({ client, settle })
    if (!this.#queues.has(client.owner)) void this.#drain(client.owner, queue)
    return promise
  }

  async #drain(owner: string, queue: AddressQueue): Promise<void> {
    this.#queues.set(owner, queue)
    for (const next of queue.pending) {
      queue.pending.delete(next)
      queue.current = next
      const tookMs = await (next.client.isOpen
        ? this.#turns.run(queue, next.settle)
        : next.settle())
      // On a busy machine, searches fill the thread without using up their share of a processor.
      // Node accepts one connection per turn of its event loop, so it needs turns without them.
      if (tookMs >= 1) await sleep(tookMs)
    }
    this.#queues.delete(owner)
  }
}
