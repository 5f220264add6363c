/**
 * Runs a plan on worker threads (threads.ts, worker.ts), each with some of the shards
 * (shard-group.ts). A frame between shards takes at least a fixed simulated time, the window. So
 * the threads run a window independently, and then exchange their frames, which are taken in the
 * order of the sending shards. A complete run therefore gives the same simulated figures with any
 * number of threads. It is complete when the load is over, and either no transfer is open or the
 * drain time has passed. A violated invariant ends it early.
 */
import { once, setMaxListeners } from 'node:events'
import { availableParallelism } from 'node:os'
import type { Worker } from 'node:worker_threads'
import { hasAccountMoves } from '@shardnet/load-generator/counting'
import { InputError } from '@shardnet/node/config'
import { planDueFaults, type InjectedFault, nextFaultMs } from './faults.ts'
import type { CrossFrame } from './shard-context.ts'
import type { GroupOutcome, GroupSetup, WindowOrder, WindowReport } from './shard-group.ts'
import { estimateMemoryMegabytes, type LargeScalePlan, computeSyncWindowMs } from './plan.ts'
import { buildLargeScaleResult, type LargeScaleResult, type RunEnd } from './result.ts'
import { Threads } from './threads.ts'

/** The simulated time between the progress reports of a single thread, in ms. */
const STRIDE_MS = 250
/**
 * The minimum number of validators per thread. With fewer, threads would mostly wait for each
 * other.
 */
const VALIDATORS_PER_THREAD_MIN = 32

/** The resource limits, abort signal and progress callback of a simulation run. */
export interface RunOptions {
  /**
   * The number of worker threads, by default at most one per core. It changes only a run's real
   * time and memory, not its result.
   */
  readonly workers?: number
  /** The memory limit of the run in megabytes; by default the machine's free memory. */
  readonly megabytesMax?: number
  /** Ends the run and its threads at once; the run then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined
  /**
   * Called after each synchronisation window with the simulated time, the load's duration, and the
   * number of open transfers.
   */
  onProgress?(nowMs: number, loadMs: number, open: number): void
}

/**
 * Runs a simulation on new worker threads.
 * @throws InputError before it begins, when it would not fit into memory.
 */
export async function runLargeScale(
  plan: LargeScalePlan,
  options: RunOptions = {},
): Promise<LargeScaleResult> {
  const threads = new Threads()
  try {
    return await simulateOnThreads(threads, plan, options)
  } finally {
    await threads.end()
  }
}

/** Runs a simulation on the given worker threads, which the caller must end. */
export async function simulateOnThreads(
  threads: Threads,
  plan: LargeScalePlan,
  options: RunOptions,
): Promise<LargeScaleResult> {
  // The wait for each thread adds a listener, and Node warns above ten listeners on a signal.
  const signal = AbortSignal.any(options.signal ? [options.signal] : [])
  setMaxListeners(0, signal)
  signal.throwIfAborted()
  const useful = Math.ceil((plan.wholeShards * plan.size) / VALIDATORS_PER_THREAD_MIN)
  const { workers: wanted = Math.min(availableParallelism(), useful) } = options
  const count = hasAccountMoves(plan.workload.replay) ? 1 : Math.min(wanted, plan.wholeShards)
  const { megabytesMax = Math.floor(process.availableMemory() / 1e6) } = options
  const megabytes = estimateMemoryMegabytes(plan, count)
  if (megabytes > megabytesMax)
    throw new InputError([
      `A simulation of ${plan.shards}x${plan.size} at this rate needs about ${megabytes} MB of memory, and ${megabytesMax} MB are free`,
    ])
  const startedAt = new Date()
  const beganMs = performance.now()
  const began = process.cpuUsage()
  const shards = Array.from({ length: plan.wholeShards }, (_, shard) => shard)
  const workers = await threads.take(count, megabytes, megabytesMax)
  for (const [index, worker] of workers.entries()) {
    const setup: GroupSetup = { plan, shards: shards.filter((at) => at % count === index) }
    worker.postMessage(setup, [])
  }
  try {
    const end = await runWindows(plan, workers, { ...options, signal })
    const outcomes = await Promise.all(workers.map((worker) => ask<GroupOutcome>(worker, null)))
    const { user, system } = process.cpuUsage(began)
    const effort = {
      workers: count,
      wallSeconds: (performance.now() - beganMs) / 1_000,
      processorSeconds: (user + system) / 1e6,
      megabytes: Math.round((process.resourceUsage().maxRSS * 1_024) / 1e6),
    }
    return buildLargeScaleResult(plan, outcomes, { ...end, startedAt, effort })
  } catch (error) {
    signal.throwIfAborted()
    throw error
  }
}

/**
 * Advances all shards window by window until the run ends. No frame reaches another shard within
 * the window in which it was sent, so the result does not depend on the number of threads.
 */
async function runWindows(
  plan: LargeScalePlan,
  workers: readonly Worker[],
  options: RunOptions,
): Promise<Pick<RunEnd, 'elapsedMs' | 'violations' | 'hits'>> {
  const windowMs = computeSyncWindowMs(plan)
  const strideMs = windowMs * (workers.length === 1 ? Math.ceil(STRIDE_MS / windowMs) : 1)
  const lastMs = plan.loadMs + plan.drainMs
  const hits: InjectedFault[] = []
  let reports: readonly WindowReport[] = []
  for (let endMs = 0; ;) {
    const frames: readonly CrossFrame[] = reports.flatMap((report) => report.frames)
    const due = planDueFaults(plan, endMs, new Map(reports.flatMap(({ views = [] }) => views)))
    hits.push(...due)
    const stepMs = endMs + strideMs < plan.loadMs ? strideMs : windowMs
    endMs = Math.min(endMs + stepMs, nextFaultMs(plan, endMs), lastMs)
    const orders = workers.map((worker, index) => {
      const own = frames.filter(({ to }) => to.shard % workers.length === index)
      return ask<WindowReport>(worker, { endMs, frames: own, hits: due }, options.signal)
    })
    reports = await Promise.all(orders)
    const refusal = reports.find((report) => report.refusal !== undefined)?.refusal
    if (refusal !== undefined) throw new InputError(refusal.split('\n'))
    const violations = reports.flatMap((report) => report.violation ?? [])
    const open = reports.reduce((sum, report) => sum + report.open, 0)
    options.onProgress?.(endMs, plan.loadMs, open)
    if (violations.length > 0 || endMs === lastMs || (endMs >= plan.loadMs && open === 0))
      return { elapsedMs: endMs, violations, hits }
  }
}

/**
 * Sends a command to a worker thread and awaits its answer. @throws the error that ends the thread.
 */
async function ask<Answer>(
  worker: Worker,
  order: WindowOrder | null,
  signal?: AbortSignal,
): Promise<Answer> {
  worker.postMessage(order, [])
  const [answer] = await once(worker, 'message', { signal })
  return answer as Answer
}
