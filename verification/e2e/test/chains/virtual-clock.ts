import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import type { ClientRequest } from 'node:http'
import { syncBuiltinESMExports } from 'node:module'
import { mock } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'

const REQUEST_CREATED = 'http.client.request.created'

/**
 * Replaces the timeouts and clocks of this process by ones that only `advance` moves. Requests use
 * real sockets, but take no time on this clock, so that no timeout, quota or schedule depends on
 * the speed of the machine.
 */
export class VirtualClock implements Disposable {
  readonly #requests = new Set<Promise<void>>()
  #nowMs = Math.ceil(performance.now())

  constructor() {
    subscribe(REQUEST_CREATED, this.#onRequest)
    mock.timers.enable({ apis: ['setTimeout', 'Date'], now: Date.UTC(2030, 0) })
    // `mock.method` would keep a record of each of millions of calls.
    performance.now = () => this.#nowMs
    syncBuiltinESMExports()
  }

  /** Runs the timers of the next `ms`, and waits until no HTTP request of this process is open. */
  async advance(ms: number): Promise<void> {
    this.#nowMs += ms
    mock.timers.tick(ms)
    do {
      await Promise.all(this.#requests)
      // An answer may cause the next request, at the latest in an immediate of the next turn.
      await nextTurn()
      await nextTurn()
    } while (this.#requests.size > 0)
  }

  [Symbol.dispose](): void {
    unsubscribe(REQUEST_CREATED, this.#onRequest)
    mock.timers.reset()
    Reflect.deleteProperty(performance, 'now')
    syncBuiltinESMExports()
  }

  readonly #onRequest = (message: unknown): void => {
    const { request } = message as { request: ClientRequest }
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#requests.add(promise)
    request.once('close', () => {
      this.#requests.delete(promise)
      resolve()
    })
  }
}
