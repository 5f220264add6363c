import { readFileSync } from 'node:fs'

const SAMPLE_EVERY_MS = 5_000
const WINDOW_MS = 30_000

/** The samples of the last half minute, oldest first. All validators of a thread share them. */
let samples: readonly { readonly atMs: number; readonly waitedMs: number }[] | undefined

/**
 * The share of the last half minute in which this thread could have run and waited for a processor,
 * because others had it or a CPU limit was used up. Unlike the event loop's delay, it does not grow
 * with the thread's own work. It is 0 at the first call, which starts the sampling, and wherever
 * the kernel does not report it, as outside of Linux.
 */
export function cpuWaitShare(): number {
  if (samples === undefined) {
    takeSample()
    setInterval(takeSample, SAMPLE_EVERY_MS).unref()
  }
  const [first, last] = [samples?.[0], samples?.at(-1)]
  if (first === undefined || last === undefined) return 0
  // Over the whole window even while it fills, so that the work of a start does not dominate.
  const share = (last.waitedMs - first.waitedMs) / Math.max(WINDOW_MS, last.atMs - first.atMs)
  return Math.round(100 * Math.min(1, Math.max(0, share))) / 100
}

function takeSample(): void {
  const kept = samples?.slice(-WINDOW_MS / SAMPLE_EVERY_MS) ?? []
  samples = [...kept, { atMs: performance.now(), waitedMs: waitedMs() }]
}

/** See https://docs.kernel.org/scheduler/sched-stats.html. */
function waitedMs(): number {
  try {
    return Number(readFileSync('/proc/thread-self/schedstat', 'latin1').split(' ')[1]) / 1e6 || 0
  } catch {
    return 0
  }
}
