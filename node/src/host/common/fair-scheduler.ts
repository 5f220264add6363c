import { AsyncResource } from 'node:async_hooks'
import { performance } from 'node:perf_hooks'
import { type ShareBounds, SpareTime } from './spare-time.ts'
import { FairQueue } from './fair-queue.ts'

/** The share of the thread's time that clients may use. */
export interface TurnBounds {
  readonly share: ShareBounds
  /** Milliseconds that they may have at once after a rest. */
  readonly burstMs: number
}

/**
 * Milliseconds for clients in one turn of the event loop: but for the last piece, consensus waits
 * no longer for them.
 */
const STRETCH_MS = 5
/** How long {@link FairScheduler.skipStretch} may keep work waiting, in milliseconds. */
const SKIP_MS_MAX = { bulk: 50, other: STRETCH_MS }
/** Estimated milliseconds that Node spends around a piece of work, which our clocks miss. */
const UNSEEN_MS = 0.1
/** Number of new pieces of work after which those of closed connections are removed. */
const SWEEP_EVERY = 32

/** Whether a piece of some client's work runs on this thread. */
let isInTurn = false

/**
 * Runs clients' work on the consensus thread: one client after the other, a few milliseconds at a
 * stretch, and within a bounded share of the thread's time.
 */
export class FairScheduler {
  readonly #queue: FairQueue<() => void>
  readonly #spare: SpareTime
  readonly #atOnceMax: number
  /** A socket's events have none, and in the dense mode the context says whose work it is. */
  readonly #context = new AsyncResource('FairScheduler')
  /** Pieces that began and have not ended, because they wait for a disk or a worker. */
  #underWay = 0
  /** Milliseconds that clients had in this turn of the event loop. */
  #stretchMs = 0
  #isSkipDue = false
  /** When the first of the stretches was skipped that have been skipped in a row. */
  #skippingSinceMs: number | null = null
  #added = 0
  #isRunning = false
  #isPaused = false
  #rest: NodeJS.Timeout | null = null

  /** @param atOnceMax pieces that may be under way, which bounds what they hold in memory. */
  constructor({ share, burstMs }: TurnBounds, atOnceMax = Infinity) {
    this.#spare = new SpareTime(share)
    this.#queue = new FairQueue({ shareAt: (nowMs) => this.#spare.shareAt(nowMs), burstMs })
    this.#atOnceMax = atOnceMax
  }

  /**
   * Does the work when it is the client's turn, and ends as the work does. Pieces of one client
   * begin in order; one that another piece asks for begins after it, or both would be charged for
   * its time. Once a client's `isOpen` is false, its work may be called out of turn, and has to end
   * at once: closed connections count in no other bound, and their requests would pile up here.
   * @param unseenMs what it costs beside the time that it takes before it first waits.
   */
  run<T>(client: object, work: () => T | Promise<T>, unseenMs = UNSEEN_MS): Promise<T> {
    const { promise, resolve, reject } = Promise.withResolvers<T>()
    this.#queue.add(client, () => {
      try {
        const begun = this.timed(client, work, unseenMs)
        if (begun instanceof Promise) this.#hold(begun)
        resolve(begun)
      } catch (error) {
        reject(error)
      }
    })
    this.#added++
    if (isInTurn) queueMicrotask(() => this.#next())
    else this.#next()
    return promise
  }

  /** Does a later part of a piece at once, on the client's account. */
  timed<T>(client: object, work: () => T, unseenMs = UNSEEN_MS): T {
    const startedMs = performance.now()
    const before = process.threadCpuUsage()
    const wasInTurn = isInTurn
    isInTurn = true
    try {
      return this.#context.runInAsyncScope(work)
    } finally {
      isInTurn = wasInTurn
      const { user, system } = process.threadCpuUsage(before)
      const elapsedMs = unseenMs + performance.now() - startedMs
      this.#spare.spend(elapsedMs)
      this.#queue.charge(client, { elapsedMs, processorMs: unseenMs + (user + system) / 1000 })
      this.#addToStretch(elapsedMs)
    }
  }

  /** Begins no work until the event loop has polled again, unless work has waited too long. */
  skipStretch(): void {
    this.#isSkipDue = true
    this.#addToStretch(STRETCH_MS)
  }

  /** While it is paused, no client has a turn. */
  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused
    this.#next()
  }

  #next(): void {
    if (this.#isRunning) return
    if (this.#added >= SWEEP_EVERY) this.#sweep()
    if (this.#rest !== null || this.#isPaused) return
    this.#isRunning = true
    while (this.#underWay < this.#atOnceMax && this.#stretchMs < STRETCH_MS) {
      const next = this.#queue.next(performance.now())
      if (next?.kind !== 'turn') {
        if (next !== null) this.#restFor(next.forMs)
        break
      }
      next.work()
    }
    this.#isRunning = false
  }

  #sweep(): void {
    this.#added = 0
    const isClosed = (client: object) => 'isOpen' in client && client.isOpen === false
    for (const work of this.#queue.takeAll(isClosed)) work()
  }

  #addToStretch(ms: number): void {
    if (this.#stretchMs === 0) setImmediate(() => this.#nextStretch())
    this.#stretchMs += ms
  }

  #nextStretch(): void {
    // The wait counts from here, since the reads that the last stretch allowed may take longer.
    const nowMs = performance.now()
    const sinceMs = this.#skippingSinceMs ?? nowMs
    const isSkipped =
      this.#isSkipDue && nowMs - sinceMs < SKIP_MS_MAX[this.#queue.hasOnlyBulk ? 'bulk' : 'other']
    this.#skippingSinceMs = isSkipped ? sinceMs : null
    this.#isSkipDue = false
    this.#stretchMs = 0
    if (isSkipped) this.#addToStretch(STRETCH_MS)
    else this.#next()
  }

  #restFor(ms: number): void {
    this.#rest = setTimeout(() => {
      this.#rest = null
      this.#next()
    }, ms)
    this.#rest.unref()
  }

  #hold(begun: Promise<unknown>): void {
    this.#underWay++
    const end = (): void => {
      this.#underWay--
      this.#next()
    }
    begun.then(end, end)
  }
}
