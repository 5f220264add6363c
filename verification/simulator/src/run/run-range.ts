import { execFileSync } from 'node:child_process'
import { availableParallelism } from 'node:os'
import { runJobs } from './job-pool.ts'
import type { JobResult } from './job.ts'
import { number } from './report.ts'

const PROGRESS_MS = 5_000

/** Consecutive seeds, or numbers of Twins scenarios. */
export interface Range {
  readonly first: number
  readonly count: number
}

/** How one kind of numbers is run and added up. */
interface RangeKind<Totals> {
  /** In the plural, for messages. */
  readonly name: string
  readonly flag: '--seeds' | '--twins'
  readonly jobs: { readonly worker: URL; readonly perJob: number }
  readonly emptyTotals: () => Totals
  readonly mergeTotals: (into: Totals, more: Totals) => void
  readonly totalsText: (totals: Totals, seconds: number) => string
}

/** What was run until the end of a range, the first failure, or a signal. */
export interface RangeRun<Totals, Failure> {
  /** The commit of the checkout when the run began; null without git. */
  readonly commit: string | null
  /** Whether a file of that commit was changed; null without git. */
  readonly isDirty: boolean | null
  readonly threads: number
  readonly seconds: number
  readonly isInterrupted: boolean
  readonly totals: Totals
  /** That of the lowest number. */
  readonly failure: Failure | null
}

/**
 * Runs a range on all cores and prints its totals. SIGINT and SIGTERM end it after the jobs under
 * way. Jobs begin in order, so what was run then has no gap, and `--first` can go on behind it.
 */
export async function runRange<Totals, Result extends JobResult & { readonly totals: Totals }>(
  { first, count }: Range,
  kind: RangeKind<Totals>,
  log: (line: string) => void,
): Promise<RangeRun<Totals, NonNullable<Result['failure']>>> {
  const checkout = readCheckout()
  const totals = kind.emptyTotals()
  const failed: Result[] = []
  const startMs = Date.now()
  let [saidMs, done, isSignalled] = [startMs, 0, false]
  const onSignal = (): void => {
    if (!isSignalled) log(`Ending after the ${kind.name} that have been dealt out…`)
    isSignalled = true
  }
  const signals = ['SIGINT', 'SIGTERM'] as const
  for (const name of signals) process.on(name, onSignal)
  try {
    await runJobs<Result>({
      ...kind.jobs,
      first,
      count,
      isOver: () => isSignalled,
      onResult: (result) => {
        kind.mergeTotals(totals, result.totals)
        done += result.job.count
        if (result.failure !== null) failed.push(result)
        if (Date.now() - saidMs < PROGRESS_MS) return
        saidMs = Date.now()
        log(`${number(done)} of ${number(count)} ${kind.name}`)
      },
    })
  } finally {
    for (const name of signals) process.off(name, onSignal)
  }
  const failure = failed.toSorted((a, b) => a.job.first - b.job.first)[0]?.failure ?? null
  const isInterrupted = isSignalled && done < count
  const seconds = (Date.now() - startMs) / 1_000
  log(kind.totalsText(totals, seconds))
  if (isInterrupted && failure === null)
    log(`Interrupted; go on with ${kind.flag} ${count - done} --first ${first + done}`)
  return { ...checkout, threads: availableParallelism(), seconds, isInterrupted, totals, failure }
}

function readCheckout(): { readonly commit: string | null; readonly isDirty: boolean | null } {
  const git = (...words: string[]): string =>
    execFileSync('git', words, { cwd: import.meta.dirname, encoding: 'utf8', stdio: 'pipe' }).trim()
  try {
    return {
      commit: git('rev-parse', 'HEAD'),
      isDirty: git('status', '--porcelain', '-uno') !== '',
    }
  } catch {
    // A downloaded archive, or a machine without git.
    return { commit: null, isDirty: null }
  }
}
