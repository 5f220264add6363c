import { availableParallelism } from 'node:os'
import { spreadOf } from '../bench-result.ts'
import type { Row } from '../tables.ts'
import { type Sample, takeSample } from '../window.ts'

/** Poisson arrivals. A seed gives every system the same times. */
export interface OpenLoad {
  readonly rate: number
  readonly forMs: number
  readonly seed: number
}

/** What a client saw of an open loop. */
export interface LoadOutcome {
  readonly scheduled: number
  /** Fewer where the generator, which shares the cores, fell behind. */
  readonly sent: number
  readonly committed: number
  /** The measured part, in Unix milliseconds. */
  readonly window: { readonly fromMs: number; readonly toMs: number }
  /** Of the transactions that were scheduled in the window; null if none was committed. */
  readonly latency: { readonly p50Ms: number; readonly p99Ms: number | null } | null
  /** The p50 of equal intervals of the whole schedule; null for one without a commit. */
  readonly p50sMs: readonly (number | null)[]
  /** From the scheduled to the actual sending. */
  readonly latenessP99Ms: number
  /** CPU usage of the generator, unless it is this process. */
  readonly generatorCores: number
}

/** Validators of either system that have committed a block. */
export interface RunningSystem {
  readonly firstBlockSeconds: number
  /** The processes of the validators, each once. */
  readonly pids: readonly number[]
  offer(load: OpenLoad): Promise<LoadOutcome>
}

/** The figures of one run. */
export type Reading = Omit<Row<'lightRuns'>, 'pair' | 'system' | 'testnet' | 'offeredPerSecond'>

export const UNMEASURED: Reading = {
  firstBlockSeconds: null,
  p50Ms: null,
  p99Ms: null,
  cores: null,
  memoryMegabytes: null,
  othersShare: null,
  problem: '',
}

const COMMITTED_SHARE_MIN = 0.99
/** A generator that is late at the end of the schedule leaves its last arrivals unsent. */
const SENT_SHARE_MIN = 0.9
/** Latency grows by this share of the time that passes where a tenth of the load stays behind. */
const GROWTH_PER_TIME_MAX = 0.1
/** Less is the spread of a system whose blocks are seconds apart. */
const GROWTH_RATIO_MAX = 1.5

/**
 * Why a system did not keep up with a load; null if it did. The latency of a growing backlog says
 * only how long the load lasted. The rule is the same for all systems.
 */
export function backlogOf(outcome: LoadOutcome, forMs: number): string | null {
  const { scheduled, sent, committed, latency, p50sMs } = outcome
  if (
    latency === null ||
    committed < COMMITTED_SHARE_MIN * sent ||
    sent < SENT_SHARE_MIN * scheduled
  )
    return `${committed} of ${scheduled} transactions were committed, ${sent} were sent`
  const [early, late] = [1, 3].map((quarter) => {
    const at = (part: number): number => Math.floor((part * p50sMs.length) / 4)
    const values = p50sMs.slice(at(quarter), at(quarter + 1)).filter((value) => value !== null)
    return values.length === 0 ? undefined : spreadOf(values).median
  })
  if (early === undefined || late === undefined) return null
  const isGrowing =
    late - early > (GROWTH_PER_TIME_MAX * forMs) / 2 && late > GROWTH_RATIO_MAX * early
  return isGrowing ? `its p50 grew from ${Math.round(early)} to ${Math.round(late)} ms` : null
}

const SAMPLE_EVERY_MS = 250

/** A sample whose time is in Unix milliseconds. */
function sampleNow(pids: readonly number[]): Sample {
  return takeSample(pids, { elapsedMs: Date.now(), committed: 0 })
}

/**
 * Reads the CPU time of processes while `work` runs; the samples have Unix times.
 * @throws Error with the code ENOENT or ESRCH when one of the processes has ended.
 */
export async function sampledDuring<Result>(
  pids: readonly number[],
  work: () => Promise<Result>,
): Promise<{ result: Result; samples: readonly Sample[] }> {
  const samples = [sampleNow(pids)]
  const timer = setInterval(() => {
    try {
      samples.push(sampleNow(pids))
    } catch {
      clearInterval(timer) // The last sample throws the same, where it can be caught.
    }
  }, SAMPLE_EVERY_MS)
  try {
    return { result: await work(), samples: [...samples, sampleNow(pids)] }
  } finally {
    clearInterval(timer)
  }
}

/** CPU usage of the validators and of other processes, from the first to the last sample. */
export function usageOf(
  samples: readonly Sample[],
  generatorCores: number,
  machineCores = availableParallelism(),
): Pick<Reading, 'cores' | 'othersShare'> {
  const [first] = samples
  const last = samples.at(-1)
  if (first === undefined || last === undefined || last.elapsedMs === first.elapsedMs)
    return { cores: null, othersShare: null }
  const coresOf = (name: keyof Sample): number =>
    (last[name] - first[name]) / (last.elapsedMs - first.elapsedMs) / 1_000
  const cores = coresOf('validatorsMicroseconds')
  const own = cores + coresOf('loadMicroseconds') + generatorCores
  return { cores, othersShare: Math.max(0, coresOf('machineMicroseconds') - own) / machineCores }
}
