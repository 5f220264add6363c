import { availableParallelism } from 'node:os'
import { setFlagsFromString } from 'node:v8'
import { Worker } from 'node:worker_threads'
import type { Job, JobResult } from './job.ts'

/**
 * A world makes much that is short-lived: a large young space is collected seldom. It consists of
 * three such halves, and would start with 1 MB and grow by what survives, which is little.
 */
const HALF_SPACE_MB = 64
const THREAD_MEMORY = { maxYoungGenerationSizeMb: 3 * HALF_SPACE_MB }

export interface PoolOptions<Result extends JobResult> {
  /** File of the threads: each takes jobs as messages and answers each with its result. */
  readonly worker: URL
  readonly perJob: number
  readonly first: number
  /** How many numbers; stops earlier when `isOver` says so. */
  readonly count: number
  isOver?(): boolean
  /** Hears of every job, in the order in which they end. */
  onResult(result: Result): void
}

/**
 * Runs numbers on all cores. Ends when all are run, or after the jobs under way when one failed.
 * @throws at once when a thread fails or ends without its answer.
 */
export async function runJobs<Result extends JobResult>(
  options: PoolOptions<Result>,
): Promise<void> {
  const { first, count, perJob } = options
  let next = first
  let hasFailed = false
  const takeJob = (): Job | null => {
    const left = first + count - next
    if (left <= 0 || hasFailed || options.isOver?.() === true) return null
    const job = { first: next, count: Math.min(perJob, left) }
    next += job.count
    return job
  }
  const runThread = async (worker: Worker): Promise<void> => {
    for (let job = takeJob(); job !== null; job = takeJob()) {
      const result = await runJob<Result>(worker, job)
      hasFailed ||= result.failure !== null
      options.onResult(result)
    }
  }
  setFlagsFromString(`--min-semi-space-size=${HALF_SPACE_MB}`)
  const workers = Array.from(
    { length: availableParallelism() },
    () => new Worker(options.worker, { resourceLimits: THREAD_MEMORY }),
  )
  try {
    await Promise.all(workers.map(runThread))
  } finally {
    await Promise.all(workers.map((worker) => worker.terminate()))
  }
}

function runJob<Result>(worker: Worker, job: Job): Promise<Result> {
  const { promise, resolve, reject } = Promise.withResolvers<Result>()
  const onError = (cause: unknown) =>
    reject(new Error(`a worker failed at numbers from ${job.first} on`, { cause }))
  const onExit = (code: number) =>
    reject(new Error(`a worker ended with ${code} and no answer at numbers from ${job.first} on`))
  worker.once('error', onError)
  worker.once('exit', onExit)
  worker.once('message', (result: Result) => {
    worker.off('error', onError)
    worker.off('exit', onExit)
    resolve(result)
  })
  worker.postMessage(job, [])
  return promise
}
