import { setFlagsFromString } from 'node:v8'
import { Worker } from 'node:worker_threads'

const WORKER = new URL('worker.ts', import.meta.url)
/** As for the threads that run seeds: a large young space is collected seldom. */
const HALF_SPACE_MB = 64
/** The heap may grow to so many times the estimate: garbage is collected less often. */
const HEAP_SLACK = 1.2
/** Threads serve another run whose estimate is at most so many times that of their first. */
const REUSE_SLACK = 1.05

/**
 * The worker threads of one or more runs. The trials of a search share them, because loading and
 * compiling the code anew would cost more than a light trial does.
 */
export class Threads {
  #workers: readonly Worker[] = []
  #megabytes = 0

  /** Returns so many threads for a run that needs `megabytes`, of at most `megabytesMax`. */
  async take(count: number, megabytes: number, megabytesMax: number): Promise<readonly Worker[]> {
    if (count === this.#workers.length && megabytes <= REUSE_SLACK * this.#megabytes)
      return this.#workers
    await this.end()
    const resourceLimits = {
      maxYoungGenerationSizeMb: 3 * HALF_SPACE_MB,
      maxOldGenerationSizeMb: Math.min(HEAP_SLACK * megabytes, megabytesMax) / count,
    }
    setFlagsFromString(`--min-semi-space-size=${HALF_SPACE_MB}`)
    this.#megabytes = megabytes
    this.#workers = Array.from({ length: count }, () => new Worker(WORKER, { resourceLimits }))
    return this.#workers
  }

  /** Ends all threads. */
  async end(): Promise<void> {
    const workers = this.#workers
    this.#workers = []
    await Promise.all(workers.map((worker) => worker.terminate()))
  }
}
