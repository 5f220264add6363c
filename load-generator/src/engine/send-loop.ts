/**
 * The timer of a run. A generator that waits for an answer before it sends again slows down with
 * the chain, and so hides the stalls that it should measure. Here the schedule goes on whatever the
 * chain does (an open loop), and an arrival that cannot be sent yet keeps its scheduled time, from
 * which its latency runs. `pace.ts` says which arrivals are due; it also has the closed loop of the
 * benchmarks.
 *
 * The engine knows no chain. On each tick it lets a `Driver` (`driver.ts`) send the due arrivals,
 * and every 100 ms it lets the driver expire and resend transactions, and samples heights and the
 * number in flight. A tick lasts 10 ms, because waking the generator and a validator for each
 * transaction would cost more than the transaction. That adds 5 ms to the mean latency, so below
 * 1,500 transactions a second the ticks may be shorter.
 *
 * After the schedule, the loop waits a limited time for final statuses, and an interruption cuts
 * that wait short. The driver then decides how to count the open transactions.
 *
 * When a driver reports the pause of a resharding, `pause-watch.ts` holds the arrivals until the
 * driver resumes, and ends the run if the pause lasts too long. `measure.ts` creates tally, clock
 * and driver, and runs this loop with them.
 */
import { must } from '@shardnet/protocol/primitives'
import type { LoadRunEnd } from '../analysis/stages.ts'
import { ClockWatch } from '../analysis/clock-watch.ts'
import { measureScheduleAdherence } from '../analysis/generator-limit.ts'
import { HeightLog } from '../counting/height-log.ts'
import type { Tally } from '../counting/tally.ts'
import type { BlockGas, Driver, DriverEnd, InFlight } from './driver.ts'
import type { PauseWatch } from './pause-watch.ts'
import type { RunClock } from './run-clock.ts'
import type { LatencyKind } from '../result/latency-shape.ts'

/**
 * The longest tick, and so the lateness that is accepted for sending in frames; latency includes
 * it. Each tick wakes the generator, and each frame a validator, which costs more than a
 * transaction.
 */
const TICK_MS = 10
/** The rate per second below which the shortest tick shrinks in proportion, to send on time. */
const FULL_TICK_RATE = 1_500
/**
 * The shortest tick of the send loop, as a fraction of the transactions' mean time in flight. That
 * adds half as much to the latency, and spares a slow machine most of the generator's wake-ups.
 */
const FLIGHT_SHARE = 0.03
const SWEEP_MS = 100
const PROGRESS_MS = 250
/**
 * The mean time in flight from which a reached in-flight limit is blamed on a slow testnet. Below
 * it, the limit is too small for the rate.
 */
const SLOW_FLIGHT_MS = 2_000
/** The longest wait of an interrupted run for final statuses. */
const INTERRUPTED_DRAIN_MS = 10_000
/** Block intervals to wait for final statuses; a deal takes several in each of two shards. */
const DRAIN_BLOCKS = 20

/** A snapshot of a running load, for a live view. Counts are totals since the start. */
export interface LoadProgress {
  readonly elapsedMs: number
  readonly scheduled: number
  readonly sent: number
  readonly committed: number
  /** The commit rate over the last two seconds. */
  readonly committedPerSecond: number
  readonly failed: number
  /** Failed deals that ended as `REFUSED`. They are included in `failed`. */
  readonly dealsRefused: number
  readonly dealsTimedOut: number
  readonly inFlight: number
  /** Transactions that a validator has stored durably and that are in no block yet. */
  readonly acknowledgedInFlight: number
  /** Transactions that are debited in the payer's shard and not yet credited in another. */
  readonly receiptsInFlight: number
  /** The latency of each kind of transaction in the window so far, or else in the warm-up. */
  readonly latencies: readonly {
    readonly kind: LatencyKind
    readonly p50Ms: number | null
    readonly p99Ms: number | null
  }[]
  /** The times that were measured since the previous snapshot. */
  readonly samples: LoadSamples
  /** The mean time since the transactions in flight were scheduled; 0 if there are none. */
  readonly inFlightAgeMs: number
  /** Whether the generator, rather than the testnet, has limited the run so far. */
  readonly isLimited: boolean
  /** Whether a resharding has paused the testnet, so that scheduled transactions wait. */
  readonly isPaused: boolean
  /** The block height of each shard of the network that the run currently sends to. */
  readonly heights: readonly number[]
  /** The gas figures of the newest block; set on EVM chains only. */
  readonly gas?: BlockGas | undefined
}

/** Times of single transactions, in milliseconds. */
export interface LoadSamples {
  readonly latenciesMs: Readonly<Record<LatencyKind, number[]>>
  /** The delays between scheduled and actual sending. */
  readonly latenessesMs: number[]
}

/** The collaborators and time limits of a `SendLoop`. */
export interface SendLoopParts {
  readonly driver: Driver
  readonly clock: RunClock
  readonly tally: Tally
  readonly pace: PauseWatch
  /** Longest wait for final statuses after the last send, pauses apart. */
  readonly drainMsMax: number
  /** The limit to which `drainMsMax` is extended on a chain with slow blocks. */
  readonly slowDrainMsMax: number
  readonly onProgress: ((progress: LoadProgress) => void) | undefined
  readonly signal: AbortSignal
}

export class SendLoop {
  readonly #parts: SendLoopParts
  readonly #clockWatch = new ClockWatch()
  readonly #heightLog = new HeightLog()
  #progressMs = Number.NEGATIVE_INFINITY
  readonly #recent: { readonly atMs: number; readonly committed: number }[] = []
  #samples = createSamples()

  constructor(parts: SendLoopParts) {
    this.#parts = parts
    const { driver, tally, onProgress } = parts
    if (onProgress === undefined) return
    const sources = driver.provisional
      ? [driver.provisional.latency]
      : [tally.latency, tally.warmUpLatency]
    for (const source of sources)
      source.listener = (kind, ms) => void this.#samples.latenciesMs[kind].push(ms)
    tally.lateness.listener = (ms) => void this.#samples.latenessesMs.push(ms)
  }

  /**
   * Starts the run's clock, sends until the schedule ends, and waits for final statuses.
   * `onStopped` is called when the sending has ended.
   */
  async run(
    isOverBudget: (nowMs: number) => boolean,
    onStopped: () => void,
  ): Promise<LoadRunEnd & DriverEnd> {
    const { driver, clock, tally, pace, signal } = this.#parts
    const startedAt = new Date()
    clock.start()
    const isOver = (nowMs: number) => pace.isOver(nowMs) || isOverBudget(nowMs) || signal.aborted
    await this.#loop(() => !driver.send(pace) || isOver(clock.nowMs()))
    const stoppedMs = clock.nowMs()
    onStopped()
    for (const scheduledMs of pace.stop(stoppedMs)) tally.onUnsent(scheduledMs)
    tally.endWindow(stoppedMs)
    const wasAborted = signal.aborted
    const { sentByMs, isCut } = await this.#drain()
    const interrupted = wasAborted || (isCut && signal.aborted)
    const elapsedMs = clock.nowMs()
    return {
      ...driver.end(sentByMs),
      startedAt,
      elapsedMs,
      stoppedMs,
      interrupted,
      earlyEnd: pace.earlyEnd ?? undefined,
      heightsLast: driver.heights(),
      validatorHeights: this.#heightLog.columns(),
      clockJumps: this.#clockWatch.jumps,
      suspensions: this.#clockWatch.suspensions,
    }
  }

  /**
   * Waits for final statuses after the last send, up to a time limit that resharding pauses and
   * suspensions do not use up. An interruption cuts that short. Returns the latest send time of the
   * transactions that were awaited for the full limit.
   */
  async #drain(): Promise<{ readonly sentByMs: number; readonly isCut: boolean }> {
    const { driver, clock, tally, pace, signal, drainMsMax, slowDrainMsMax } = this.#parts
    const moment = (atMs: number) => {
      return { atMs, openMs: atMs - pace.pausedMs(atMs) - this.#clockWatch.suspendedMs }
    }
    const stopped = moment(clock.nowMs())
    let last = { ...stopped, sent: tally.sent }
    let cutMs = Number.POSITIVE_INFINITY
    let end = { sentByMs: stopped.atMs, isCut: false }
    await this.#loop(() => {
      if (driver.drain()) return true
      const now = moment(clock.nowMs())
      if (tally.sent > last.sent) last = { ...now, sent: tally.sent }
      if (signal.aborted || pace.earlyEnd !== null)
        cutMs = Math.min(cutMs, now.atMs + Math.min(drainMsMax, INTERRUPTED_DRAIN_MS))
      const blocksMs = DRAIN_BLOCKS * (tally.stage.blockIntervals.meanMs() ?? 0)
      const waitMs = Math.max(drainMsMax, Math.min(slowDrainMsMax, blocksMs))
      if (now.openMs - last.openMs > waitMs) end = { sentByMs: last.atMs, isCut: false }
      else if (now.atMs > cutMs) end = { sentByMs: now.openMs - waitMs, isCut: true }
      else return false
      return true
    })
    return end
  }

  /**
   * Calls a function on every tick of the send loop until it returns true, and has the driver
   * expire and resend transactions every 100 ms.
   */
  async #loop(step: () => boolean): Promise<void> {
    const { clock, tally, pace } = this.#parts
    let sweptMs = Number.NEGATIVE_INFINITY
    let sentBefore = tally.sent
    let shortestMs = TICK_MS
    for (;;) {
      const tickMs = clock.nowMs()
      this.#clockWatch.observe(tickMs, Date.now())
      const isOver = step()
      if (tickMs - sweptMs >= SWEEP_MS || isOver) {
        const inFlight = this.#sweep()
        const rate = ((tally.sent - sentBefore) * 1_000) / (tickMs - sweptMs)
        // By Little's law.
        const flightMs = rate > 0 ? (1_000 * inFlight.count) / rate : 0
        shortestMs = Math.max((TICK_MS * rate) / FULL_TICK_RATE, FLIGHT_SHARE * flightMs)
        sentBefore = tally.sent
        sweptMs = tickMs
      }
      if (isOver) return
      // An arrival that is overdue waits for something else than the clock.
      const dueMs = pace.nextMs > tickMs ? Math.ceil(pace.nextMs - tickMs) : TICK_MS
      await sleepMs(tickMs + Math.min(TICK_MS, Math.max(shortestMs, dueMs)) - clock.nowMs())
    }
  }

  #sweep(): InFlight {
    const { driver, clock, tally, pace, onProgress } = this.#parts
    const now = clock.nowMs()
    driver.sweep()
    pace.check(now, () => driver.waitsFor?.() ?? 'the cause is unknown')
    const heights = driver.heights()
    const inFlight = driver.inFlight()
    tally.onSample(now, inFlight.count, heights, inFlight.awaited)
    this.#heightLog.sample(now, () => driver.validatorHeights?.() ?? new Map())
    // By Little's law, the time in flight is the count divided by the rate of sending.
    if (inFlight.isFull && inFlight.count * now >= SLOW_FLIGHT_MS * tally.sent)
      tally.heldBackSweeps += 1
    if (now - this.#progressMs < PROGRESS_MS) return inFlight
    this.#progressMs = now
    onProgress?.(this.#progress(now, inFlight, heights))
    return inFlight
  }

  #progress(now: number, inFlight: InFlight, heights: readonly number[]): LoadProgress {
    const { driver, tally, pace } = this.#parts
    const { committed, latency: measured } = driver.provisional ?? tally
    const latency = measured.each.length > 0 ? measured : tally.warmUpLatency
    this.#recent.push({ atMs: now, committed })
    const oldestSample = () => must(this.#recent[0], 'the newest count is kept')
    while (now - oldestSample().atMs > 2_000) this.#recent.shift()
    const oldest = oldestSample()
    const spanMs = now - oldest.atMs
    const samples = this.#samples
    this.#samples = createSamples()
    return {
      elapsedMs: now,
      scheduled: tally.scheduled + pace.waiting,
      sent: tally.sent,
      committed,
      committedPerSecond:
        spanMs > 0 ? (Math.max(0, committed - oldest.committed) * 1_000) / spanMs : 0,
      failed: tally.sent - committed - inFlight.count,
      dealsRefused: tally.failedByCode.get('REFUSED') ?? 0,
      dealsTimedOut: tally.failedByCode.get('TIMED_OUT') ?? 0,
      inFlight: inFlight.count,
      acknowledgedInFlight: inFlight.acknowledged,
      receiptsInFlight: inFlight.receipts,
      latencies: latency.each.map(({ kind, histogram }) => ({
        kind,
        p50Ms: histogram.percentileMs(50),
        p99Ms: histogram.percentileMs(99),
      })),
      samples,
      inFlightAgeMs: averageAgeMs(driver.listWaiting(), now),
      isLimited: measureScheduleAdherence(tally).reasons.length > 0,
      isPaused: pace.isPaused,
      heights,
      gas: driver.gas,
    }
  }
}

function createSamples(): LoadSamples {
  return { latenciesMs: { inside: [], across: [], deal: [] }, latenessesMs: [] }
}

function averageAgeMs(scheduledTimesMs: Iterable<number>, nowMs: number): number {
  let count = 0
  let sumMs = 0
  for (const scheduledMs of scheduledTimesMs) {
    count += 1
    sumMs += nowMs - scheduledMs
  }
  return count === 0 ? 0 : sumMs / count
}

function sleepMs(ms: number): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>()
  // Without a pause the sockets are still read: an immediate runs after their callbacks.
  if (ms <= 0) setImmediate(resolve)
  else setTimeout(resolve, ms)
  return promise
}
