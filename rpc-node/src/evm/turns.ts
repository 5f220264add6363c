import { FairQueue, FairScheduler } from '@shardnet/node/rpc'

/** A client's connection. */
export interface TurnTaker {
  /** The client's IP address. */
  readonly owner: string
  readonly isOpen: boolean
}

interface Address {
  readonly connections: FairQueue<() => void>
  waiting: number
}

/** The share of the thread's time for calls. The burst covers the most expensive call. */
const CALLS = { share: { least: 0.6, most: 0.6 }, burstMs: 500 }
/** Estimated time for the promises around a turn, which its clock misses. */
const UNSEEN_MS = 0.01
const UNLIMITED = { shareAt: () => 1, burstMs: Infinity }
/** Calls are paused for at most this many ticks in a row while blocks wait. */
const PAUSED_TICKS_MAX = 2
/** Above this many IP addresses, the accounts of those without waiting work are deleted. */
const ADDRESSES_MAX = 1_024

/**
 * Shares a worker thread: blocks that wait come first, then IP addresses take turns, and the
 * connections of one address take turns within its time.
 */
export class Turns {
  readonly #scheduler = new FairScheduler(CALLS)
  readonly #addresses = new Map<string, Address>()
  #pausedTicks = 0

  /** Runs work in the connection's turn, unless it has closed by then. */
  run(connection: TurnTaker, work: () => void): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    const address = this.#addressOf(connection)
    address.waiting++
    address.connections.add(connection, () => {
      if (connection.isOpen) work()
      resolve()
    })
    const runNext = (): void => {
      address.waiting--
      const next = address.connections.next(performance.now())
      if (next?.kind === 'turn') timed(address, next.client, next.work)
    }
    void this.#scheduler.run(address, runNext, UNSEEN_MS)
    return promise
  }

  /** Runs work at once, and charges its time to the connection. */
  charged<T>(connection: TurnTaker, work: () => T): T {
    const address = this.#addressOf(connection)
    return this.#scheduler.timed(address, () => timed(address, connection, work), 0)
  }

  /** Pauses calls while blocks wait, but briefly, so that a stuck chain cannot lock clients out. */
  tick(areBlocksWaiting: boolean): void {
    const isPaused = areBlocksWaiting && this.#pausedTicks < PAUSED_TICKS_MAX
    this.#pausedTicks = isPaused ? this.#pausedTicks + 1 : 0
    this.#scheduler.setPaused(isPaused)
    if (this.#addresses.size <= ADDRESSES_MAX) return
    for (const [owner, { waiting }] of this.#addresses)
      if (waiting === 0) this.#addresses.delete(owner)
  }

  /** Ends the pause, because no block waits any more. */
  resume(): void {
    // The caller is appending a block, and calls must not run before it has finished.
    if (this.#pausedTicks > 0) setImmediate(() => this.#scheduler.setPaused(false))
  }

  #addressOf({ owner }: TurnTaker): Address {
    const known = this.#addresses.get(owner)
    if (known !== undefined) return known
    const address = { connections: new FairQueue<() => void>(UNLIMITED), waiting: 0 }
    this.#addresses.set(owner, address)
    return address
  }
}

function timed<T>({ connections }: Address, connection: object, work: () => T): T {
  const startedAtMs = performance.now()
  const result = work()
  connections.charge(connection, { elapsedMs: performance.now() - startedAtMs, processorMs: 0 })
  return result
}
