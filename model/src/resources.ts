import { COSTS } from './costs.ts'

/** A first-come, first-served resource: a thread, an uplink or a disk. */
export class Server {
  /** The time at which a simulated thread, uplink or disk has done all its queued work. */
  freeAtMs = 0
  #givenMs = 0
  #reportedMs = 0

  /**
   * Queues work on a simulated thread, uplink or disk, given its earliest start and its duration.
   * Returns the time at which it ends.
   */
  take(readyMs: number, durationMs: number): number {
    this.#givenMs += durationMs
    return (this.freeAtMs = Math.max(readyMs, this.freeAtMs) + durationMs)
  }

  /**
   * Returns the time for which a simulated thread, uplink or disk was busy since the previous call.
   * Work that is still queued counts later.
   */
  takeBusyMs(nowMs: number): number {
    const doneMs = Math.max(this.#reportedMs, this.#givenMs - Math.max(0, this.freeAtMs - nowMs))
    const busyMs = doneMs - this.#reportedMs
    this.#reportedMs = doneMs
    return busyMs
  }
}

/** The cores of one validator, or those that the validators of a shard share. */
export class Processor {
  /**
   * A queue of the work of all threads on a simulated processor, as if its cores were one fast
   * core.
   */
  readonly whole = new Server()
  readonly #cores: number
  readonly #threads: Server[] = []

  constructor(cores: number) {
    this.#cores = cores
  }

  createThread(): Server {
    const thread = new Server()
    this.#threads.push(thread)
    return thread
  }

  /**
   * Runs a short task, which shares the cores equally with the threads that are busy now. Returns
   * its end time.
   */
  runShort(thread: Server, nowMs: number, costMs: number): number {
    this.whole.take(nowMs, costMs / this.#cores)
    if (this.#threads.length <= this.#cores) return thread.take(nowMs, costMs)
    let busy = 1
    for (const other of this.#threads) if (other !== thread && other.freeAtMs > nowMs) busy++
    return thread.take(nowMs, costMs * Math.max(1, busy / this.#cores))
  }

  /**
   * Runs a long task, which ends no sooner than the cores can finish all earlier work. Returns its
   * end time.
   */
  runLong(thread: Server, nowMs: number, costMs: number): number {
    const wholeMs = this.whole.take(nowMs, costMs / this.#cores)
    const startMs = Math.max(nowMs, thread.freeAtMs)
    const isShared = this.#threads.length > this.#cores
    return thread.take(nowMs, isShared ? Math.max(costMs, wholeMs - startMs) : costMs)
  }
}

/**
 * The model of a log's disk, with group commit: writes that arrive during a sync share the next
 * one.
 */
export class Disk {
  readonly server = new Server()
  #groupStartMs = -1

  /** Queues a write on a simulated disk, and returns the time at which its bytes are durable. */
  write(readyMs: number, bytes: number): number {
    const writeMs = (bytes / 1024) * COSTS.diskKibMs
    if (readyMs <= this.#groupStartMs) return this.server.take(readyMs, writeMs)
    this.#groupStartMs = Math.max(readyMs, this.server.freeAtMs)
    return this.server.take(readyMs, COSTS.syncMs + writeMs)
  }
}
