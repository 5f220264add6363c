import { readFileSync } from 'node:fs'

const SAMPLE_EVERY_MS = 5_000
const WINDOW_MS = 30_000

/**
 * The last half minute's samples of the thread's wait for a processor, oldest first. All validators
 * of a thread share them.
 */
let samples: readonly { readonly atMs: number; readonly waitedMs: number }[] | undefined

/**
 * The fraction of the last 30 seconds in which this thread was runnable but had no processor,
 * because of other threads or a CPU limit. Unlike the event loop's delay, the value does not grow
 * with the thread's own work. The first call starts the sampling and returns 0. Outside of Linux
 * the value is always 0.
 */
export function cpuWaitShare(): number {
  if (samples === undefined) {
    takeSample()
    setInterval(takeSample, SAMPLE_EVERY_MS).unref()
  }
  const first = samples?.[0]
  const last = samples?.at(-1)
  if (first === undefined || last === undefined) return 0
  // The divisor is the whole window from the beginning, so that start-up work does not dominate.
  const share = (last.waitedMs - first.waitedMs) / Math.max(WINDOW_MS, last.atMs - first.atMs)
  return Math.round(100 * Math.min(1, Math.max(0, share))) / 100
}

function takeSample(): void {
  const kept = samples?.slice(-WINDOW_MS / SAMPLE_EVERY_MS) ?? []
  samples = [...kept, { atMs: performance.now(), waitedMs: readCpuWaitMs() }]
}

/** This thread's total time in the run queue: https://docs.kernel.org/scheduler/sched-stats.html */
export function readCpuWaitMs(): number {
  try {
    return Number(readFileSync('/proc/thread-self/schedstat', 'latin1').split(' ')[1]) / 1e6 || 0
  } catch {
    return 0
  }
}
