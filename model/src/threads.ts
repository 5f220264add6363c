import { setFlagsFromString } from 'node:v8'
import { Worker } from 'node:worker_threads'

const WORKER = new URL('worker.ts', import.meta.url)
/**
 * The size of V8's semi-space in each worker, usually and with memory to spare. In a large one,
 * fewer frames are still in flight at a garbage collection, which has to copy them.
 */
const HALF_SPACE_MB = { usual: 16, ample: 64 }
/** The megabytes that a worker's heap and buffers may reach before V8 runs a full collection. */
const OLD_SPACE_MB = 256
/** The heap limit as a multiple of the memory estimate. Slack makes garbage collection rarer. */
const HEAP_SLACK = 1.2
/**
 * Threads are reused for a run whose memory estimate is at most this multiple of their first run's.
 */
const REUSE_SLACK = 1.05

/**
 * The worker threads of one or more runs. The trials of a search share them, because loading and
 * compiling the code anew would cost more than a light trial does.
 */
export class Threads {
  #workers: readonly Worker[] = []
  #megabytes = 0

  /** Returns `count` threads with `megabytes` in total, reusing the present ones if they fit. */
  async take(count: number, megabytes: number, megabytesMax: number): Promise<readonly Worker[]> {
    if (count === this.#workers.length && megabytes <= REUSE_SLACK * this.#megabytes)
      return this.#workers
    await this.end()
    const isAmple = 2 * (megabytes + count * 3 * HALF_SPACE_MB.ample) <= megabytesMax
    const halfSpaceMb = HALF_SPACE_MB[isAmple ? 'ample' : 'usual']
    const resourceLimits = {
      maxYoungGenerationSizeMb: 3 * halfSpaceMb,
      maxOldGenerationSizeMb: Math.min(HEAP_SLACK * megabytes, megabytesMax) / count,
    }
    setFlagsFromString(`--min-semi-space-size=${halfSpaceMb}`)
    setFlagsFromString(`--initial-old-space-size=${OLD_SPACE_MB}`)
    this.#megabytes = megabytes
    this.#workers = Array.from({ length: count }, () => new Worker(WORKER, { resourceLimits }))
    return this.#workers
  }

  /** Ends all worker threads of a simulation. */
  async end(): Promise<void> {
    const workers = this.#workers
    this.#workers = []
    await Promise.all(workers.map((worker) => worker.terminate()))
  }
}
