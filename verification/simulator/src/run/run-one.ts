import { InputError } from '@shardnet/node/config'
import type { RunResult } from '../world/run-result.ts'
import { number } from './report.ts'
import { runFork, type ForkRun } from './run-fork.ts'
import { runPlan } from './run-plan.ts'
import { runSeedJob, type Failure } from './seed-job.ts'
import { isForkSeed, isRepeatedSeed } from './seed-rule.ts'
import { namesOf, partsOf, planWithout, faultsOf } from './seed-faults.ts'
import { shrink, wordsOf } from './shrink.ts'
import { TraceEnd } from './trace-end.ts'

/** How one seed or Twins scenario is replayed. */
export interface ReplayOptions {
  readonly isTraced: boolean
  /** Names of the faults to leave out. */
  readonly without: readonly string[]
}

type Log = (line: string) => void

/**
 * Runs one seed as `--seeds` does, and prints its verdict.
 * @throws InputError when `without` names a fault that the seed does not have.
 */
export async function runOne(
  seed: number,
  options: ReplayOptions,
  log: Log,
): Promise<RunResult | ForkRun> {
  const { isTraced, without } = options
  mustHave(seed, without)
  if (isForkSeed(seed)) return runFork(seed, isTraced, log)
  const result = await runWorld(seed, without, isTraced ? log : null)
  const isRepeated = isRepeatedSeed(seed) && without.length === 0
  const failure =
    isRepeated && result.violation === null
      ? (await runSeedJob({ first: seed, count: 1 })).failure
      : null
  const violation = result.violation ?? failure?.violation ?? null
  const clean = `seed ${seed} is clean${isRepeated ? ', and left the same trace when it was run again' : ''}`
  log(violation === null ? clean : failureText({ seed, violation }))
  return { ...result, seed, violation }
}

/** One line that names the violated invariant. */
export function failureText({ seed, violation }: Failure): string {
  return `seed ${seed} breaks ${violation.invariant}: ${violation.message}`
}

/** Shrinks a failure, and prints the end of its trace and the command that replays it. */
export async function describeFailure(
  failure: Failure,
  without: readonly string[],
  log: Log,
): Promise<void> {
  const { seed, violation } = failure
  // A world of too many Byzantine validators is what it is, and two traces are not of one run:
  // nothing can be left out.
  if (isForkSeed(seed)) await runFork(seed, false, log)
  else if (violation.invariant !== 'I14 replayable') return describeShrunk(failure, without, log)
  log(`repeat: npm run sim -- --seed ${seed}`)
}

async function describeShrunk(failure: Failure, start: readonly string[], log: Log): Promise<void> {
  const { seed, violation } = failure
  const plan = planWithout(seed, start)
  const shrunk = await shrink(
    { invariant: violation.invariant, without: start },
    [...partsOf(plan), ...faultsOf(plan)],
    (without) => runWorld(seed, without, null),
  )
  if (shrunk === null)
    return log(`seed ${seed} does not break it again: this run cannot be repeated`)
  const { without, result, runs } = shrunk
  const end = new TraceEnd()
  await runWorld(seed, without, end.add)
  const left = faultsOf(planWithout(seed, without)).join(', ')
  log(
    `after ${runs} runs: ${number(result.events)} events with ${left || 'no faults at all'} are enough: ${result.violation?.message ?? ''}`,
  )
  log(end.text())
  log(`repeat: npm run sim -- --seed ${seed} --trace${wordsOf(without)}`)
}

function mustHave(seed: number, without: readonly string[]): void {
  const plan = planWithout(seed, [])
  const known = isForkSeed(seed) ? [] : [...faultsOf(plan), ...partsOf(plan)]
  const unknown = without.filter((name) => !known.flatMap(namesOf).includes(name))
  if (unknown.length === 0) return
  const has = known.length === 0 ? 'nothing that can be left out' : known.join(', ')
  throw new InputError([
    `--without: the world of seed ${seed} has no ${unknown.join(', ')}; it has ${has}`,
  ])
}

function runWorld(seed: number, without: readonly string[], print: Log | null): Promise<RunResult> {
  const stamp = (line: string, atMs: number) =>
    print?.(`${(atMs / 1_000).toFixed(6).padStart(12)} ${line}`)
  return runPlan(planWithout(seed, without), print === null ? null : stamp)
}
