/**
 * The command `npm run sim`. It runs a range of seeds or Twins scenarios, replays one of them, or
 * searches for the seeded bugs, as `options.ts` reads from the flags. `seed-rule.ts` says which
 * world a seed stands for, so that the number alone replays a failure.
 *
 * A range is split into jobs for a pool of worker threads (`run-range.ts`, `job.ts`,
 * `seed-job.ts`). Jobs start in ascending order, and a signal lets those under way finish, so
 * `--first` can continue an interrupted run without a gap. A failed seed gives exit code 1. An
 * exception that escapes from a job is a defect of the simulator and gives 3.
 *
 * `run-one.ts` and `run-twin.ts` replay a failure, and shrink it where they can. `shrink.ts` tries
 * to do without one fault or part after another, and keeps it out if the same invariant is violated
 * and the run gets no longer. `totals.ts` and `report.ts` make the summary.
 */

import { writeFileSync } from 'node:fs'
import { inspect } from 'node:util'
import { InputError } from '@shardnet/node/config'
import { runMutants } from '../mutants/run-mutants.ts'
import { parseOptions, type SimulatorTask } from './options.ts'
import { runMany } from './run-many.ts'
import { describeFailure, runOne } from './run-one.ts'
import { describeTwinsFailure, runTwin } from './run-twin.ts'
import { runManyTwins } from './run-twins.ts'
import { resolveTyped, writeProblemOf } from './typed-file.ts'

const CLEAN = 0
const VIOLATED = 1
const BAD_INPUT = 2
/** The program itself failed, or what it stands on: nothing is said of the invariants. */
const FAILED = 3
/** Ended by a signal: what was run was clean, and it is not what was asked for. */
const INTERRUPTED = 130

/** What a task came to: its exit code, and what `--json` writes. */
interface Outcome {
  readonly code: number
  readonly result: unknown
}

type Log = (line: string) => void

async function perform(task: SimulatorTask, log: Log): Promise<Outcome> {
  switch (task.kind) {
    case 'help':
      log(task.text)
      return { code: CLEAN, result: null }
    case 'seed': {
      const { seed, isTraced, without } = task
      const result = await runOne(seed, task, log)
      const { violation } = result
      log(JSON.stringify(result, null, 2))
      if (violation === null) return { code: CLEAN, result }
      // A fork has been described while it ran.
      if (!isTraced && result.kind !== 'fork')
        await describeFailure({ seed, violation }, without, log)
      return { code: VIOLATED, result }
    }
    case 'seeds': {
      const result = await runMany(task, log)
      return { code: codeOf(result), result }
    }
    case 'twin': {
      const { index, isTraced, without } = task
      const result = runTwin(index, task, log)
      const { violation } = result
      log(JSON.stringify(result, null, 2))
      if (violation === null) return { code: CLEAN, result }
      if (!isTraced) await describeTwinsFailure({ index, violation }, without, log)
      return { code: VIOLATED, result }
    }
    case 'twins': {
      const result = await runManyTwins(task, log)
      return { code: codeOf(result), result }
    }
    case 'mutants': {
      const result = await runMutants(task, log)
      return { code: result.every(({ caughtBy }) => caughtBy !== null) ? CLEAN : VIOLATED, result }
    }
  }
}

function codeOf(run: { readonly failure: object | null; readonly isInterrupted: boolean }): number {
  if (run.failure !== null) return VIOLATED
  return run.isInterrupted ? INTERRUPTED : CLEAN
}

async function main(): Promise<number> {
  const { task, json: typed } = parseOptions(process.argv.slice(2))
  const json = typed === null || typed === '-' ? typed : resolveTyped(typed)
  // Before a long run, whose result would be lost.
  const problem = json === null || json === '-' ? null : writeProblemOf('--json', json)
  if (problem !== null) throw new InputError([problem])
  const stream = json === '-' ? process.stderr : process.stdout
  const { code, result } = await perform(task, (line) => void stream.write(`${line}\n`))
  const text = `${JSON.stringify(result, null, 2)}\n`
  if (json === '-') process.stdout.write(text)
  else if (json !== null) writeFileSync(json, text)
  return code
}

function onError(error: unknown): void {
  const isInput = error instanceof InputError
  process.exitCode = isInput ? BAD_INPUT : FAILED
  const text = isInput ? error.lines.join('\n  ') : inspect(error)
  process.stderr.write(`shardnet sim: ${text}\n`)
}

// Whoever reads along may stop reading: `--trace | head`. That makes no run clean.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error
  process.exit(process.exitCode ?? INTERRUPTED)
})
process.on('uncaughtException', (error) => {
  onError(error)
  process.exit(FAILED)
})
try {
  process.exitCode = await main()
} catch (error) {
  onError(error)
  // Threads that run beside the one that failed would keep the process until they are
  // done.
  process.exit()
}
