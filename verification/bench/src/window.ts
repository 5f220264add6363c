import { availableParallelism } from 'node:os'
import { cpuMicrosecondsOf, machineMicroseconds } from './process-readings.ts'

/** Where other processes took more of the machine, a figure says more about them than about us. */
export const OTHERS_SHARE_MAX = 0.1

/** How long a load runs before it is measured, and how long it is measured then. */
export interface Timing {
  readonly warmUpMs: number
  readonly windowMs: number
}

/** Counters at one time of a load; CPU times are totals so far. */
export interface Sample {
  readonly elapsedMs: number
  readonly committed: number
  readonly validatorsMicroseconds: number
  /** Of this process, which is the load generator. */
  readonly loadMicroseconds: number
  readonly machineMicroseconds: number
}

/** What was committed between two samples, and what that took. */
export interface Cost {
  readonly committedPerSecond: number
  /** CPU time of all validators for one transaction. */
  readonly cpuMicroseconds: number
  /** The same of the load generator. */
  readonly loadCpuMicroseconds: number
  /** Share of the CPU that validators and load generator took, from 0 to 1. */
  readonly processorShare: number
  /** Share that other processes took. */
  readonly othersShare: number
}

/** Throughput and CPU time of a saturated network in the window, and its memory after it. */
export interface Saturation extends Cost {
  readonly memoryMegabytes: number
}

/** Reads the CPU time of these validators, of this process and of the machine, now. */
export function takeSample(
  pids: readonly number[],
  { elapsedMs, committed }: Pick<Sample, 'elapsedMs' | 'committed'>,
): Sample {
  const { user, system } = process.cpuUsage()
  return {
    elapsedMs,
    committed,
    validatorsMicroseconds: pids.reduce((sum, pid) => sum + cpuMicrosecondsOf(pid), 0),
    loadMicroseconds: user + system,
    machineMicroseconds: machineMicroseconds(),
  }
}

/**
 * The samples of the window at which the count had just grown. A block may hold seconds of work, so
 * a window that began or ended between two blocks would count a block too many or too few.
 */
export function commitsIn(samples: readonly Sample[], { warmUpMs, windowMs }: Timing): Sample[] {
  return samples.filter(
    ({ elapsedMs, committed }, index) =>
      elapsedMs >= warmUpMs &&
      elapsedMs <= warmUpMs + windowMs &&
      committed > (samples[index - 1]?.committed ?? 0),
  )
}

/** From the first to the last of these samples; null when nothing was committed between them. */
export function costOf(samples: readonly Sample[], cores = availableParallelism()): Cost | null {
  const [first] = samples
  const last = samples.at(-1)
  if (first === undefined || last === undefined || last.committed === first.committed) return null
  const grown = (name: keyof Sample): number => last[name] - first[name]
  const own = grown('validatorsMicroseconds') + grown('loadMicroseconds')
  const available = grown('elapsedMs') * 1_000 * cores
  return {
    committedPerSecond: (grown('committed') * 1_000) / grown('elapsedMs'),
    cpuMicroseconds: grown('validatorsMicroseconds') / grown('committed'),
    loadCpuMicroseconds: grown('loadMicroseconds') / grown('committed'),
    processorShare: own / available,
    othersShare: Math.max(0, (grown('machineMicroseconds') - own) / available),
  }
}
