import { isMainThread, Worker, workerData } from 'node:worker_threads'
import { z } from 'zod'
import { cpuMicrosecondsOf } from './process-readings.ts'

/** That of a CPU limit in Kubernetes: unused time is not saved for longer. */
const PERIOD_MS = 100
/** The kernel counts CPU time in steps of this length. */
const STEP_MS = 10

const Job = z.object({ pids: z.array(z.number()), cores: z.number() })

/**
 * Limits each process to so many cores while `work` lasts. It stops one that is over its quota,
 * which unlike a cgroup needs no root, from a thread that a busy load generator cannot delay.
 */
export async function whileThrottled<Result>(
  pids: readonly number[],
  cores: number,
  work: () => Promise<Result>,
): Promise<Result> {
  const worker = new Worker(import.meta.filename, { workerData: { pids, cores } })
  const failure = new Promise<never>((_, reject) => worker.once('error', reject))
  try {
    return await Promise.race([work(), failure])
  } finally {
    await worker.terminate()
    for (const pid of pids) process.kill(pid, 'SIGCONT')
  }
}

function throttle(pid: number, cores: number): void {
  const readMs = (): number => cores * performance.now() - cpuMicrosecondsOf(pid) / 1_000
  let [lastMs, quotaMs] = [readMs(), 0]
  setInterval(() => {
    const [nowMs, wasOver] = [readMs(), quotaMs < 0]
    quotaMs = Math.min(cores * PERIOD_MS, quotaMs + nowMs - lastMs)
    lastMs = nowMs
    if (wasOver !== quotaMs < 0) process.kill(pid, wasOver ? 'SIGCONT' : 'SIGSTOP')
  }, STEP_MS)
}

if (!isMainThread) {
  const { pids, cores } = Job.parse(workerData)
  for (const pid of pids) throttle(pid, cores)
}
