import { runForkWorld } from '../adversary/fork-world.ts'
import type { Violation } from '../checkers/verdict.ts'
import type { Job, JobResult } from './job.ts'
import { runPlan } from './run-plan.ts'
import { isForkSeed, isRepeatedSeed, planOfSeed, reshardSeedAt } from './seed-rule.ts'
import { addRun, emptyTotals, type Totals } from './totals.ts'

/** A seed that violated an invariant. */
export interface Failure {
  readonly seed: number
  readonly violation: Violation
}

/** The totals of a job, up to its first failure. */
export interface SeedJobResult extends JobResult {
  readonly totals: Totals
  readonly failure: Failure | null
}

/** How the worker pool runs seeds. */
export const SEED_JOBS = { filename: import.meta.url, run: runSeedJob, perJob: 16 }
/** The same for the seeds that reshard, by their numbers among these. */
export const RESHARD_JOBS = { filename: import.meta.url, run: runReshardJob, perJob: 8 }

/**
 * Runs the seeds of a job, in order. @throws with the seed when the simulator itself has a defect
 */
export function runSeedJob(job: Job): Promise<SeedJobResult> {
  return runSeeds(job, (seed) => seed)
}

export function runReshardJob(job: Job): Promise<SeedJobResult> {
  return runSeeds(job, reshardSeedAt)
}

async function runSeeds(job: Job, seedAt: (n: number) => number): Promise<SeedJobResult> {
  const totals = emptyTotals()
  for (let n = job.first; n < job.first + job.count; n++) {
    const seed = seedAt(n)
    const violation = await runSeed(seed, totals)
    if (violation !== null) return { job, totals, failure: { seed, violation } }
  }
  return { job, totals, failure: null }
}

async function runSeed(seed: number, totals: Totals): Promise<Violation | null> {
  try {
    return isForkSeed(seed) ? runFork(seed, totals) : await runOne(seed, totals)
  } catch (error) {
    // A violation is a value: an exception is a mistake of the simulator itself.
    throw new Error(`seed ${seed} met a defect of the simulator: npm run sim -- --seed ${seed}`, {
      cause: error,
    })
  }
}

async function runOne(seed: number, totals: Totals): Promise<Violation | null> {
  const plan = planOfSeed(seed)
  const result = await runPlan(plan)
  addRun(totals, result)
  if (result.violation !== null || !isRepeatedSeed(seed)) return result.violation
  const again = await runPlan({ ...plan, isDecodingApart: !plan.isDecodingApart })
  totals.repeated++
  return again.traceHash === result.traceHash
    ? null
    : { invariant: 'I14 replayable', message: 'a second run left another trace', atMs: 0 }
}

/**
 * The world that has to break: it counts as clean when it forked, was caught, named at least f + 1
 * Byzantine validators and nobody else, and broke nothing else.
 */
function runFork(seed: number, totals: Totals): Violation | null {
  totals.seeds++
  const fork = runForkWorld(seed)
  const { isForkSeen, halted, guilty, byzantineCount, isHonestAccused, unexpected } = fork
  const isCaught = isForkSeen && halted > 0 && guilty.length >= byzantineCount && !isHonestAccused
  if (isCaught && unexpected.length === 0) {
    totals.forksCaught++
    return null
  }
  const message = `${byzantineCount} Byzantine validators: fork ${isForkSeen ? 'seen' : 'not seen'}, ${halted} honest validators halted, guilty: ${guilty.join(', ')}; ${unexpected.join('; ')}`
  return { invariant: 'I10 a fork is caught', message, atMs: 0 }
}
