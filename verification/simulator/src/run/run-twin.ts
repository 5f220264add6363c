import { InputError } from '@shardnet/node/config'
import type { TwinsPlan } from '../twins/twins-plan.ts'
import { TwinsWorld, type TwinsResult } from '../twins/twins-world.ts'
import { number } from './report.ts'
import type { ReplayOptions } from './run-one.ts'
import { shrink, wordsOf } from './shrink.ts'
import { TraceEnd } from './trace-end.ts'
import type { TwinsFailure } from './twins-job.ts'
import { twinsPlanWithout, twinsFaultsOf } from './twins-faults.ts'

type Log = (line: string) => void

/**
 * Runs one Twins scenario, and prints its verdict.
 * @throws InputError when `without` names something that the scenario does not have.
 */
export function runTwin(index: number, options: ReplayOptions, log: Log): TwinsResult {
  const { isTraced, without } = options
  const known = twinsFaultsOf(twinsPlanWithout(index, []))
  const unknown = without.filter((name) => !known.includes(name))
  if (unknown.length > 0) {
    throw new InputError([
      `--without: Twins scenario ${index} has no ${unknown.join(', ')}; it has ${known.join(', ')}`,
    ])
  }
  const plan = twinsPlanWithout(index, without)
  const result = new TwinsWorld(plan, isTraced ? log : null).run()
  const { violation } = result
  log(
    violation === null
      ? `Twins scenario ${index} is clean: ${summaryOf(plan, result)}`
      : twinsFailureText({ index, violation }),
  )
  return result
}

/** One line that names the violated invariant. */
export function twinsFailureText({ index, violation }: TwinsFailure): string {
  return `Twins scenario ${index} breaks ${violation.invariant}: ${violation.message}`
}

/** Shrinks a failure, and prints the end of its trace and the command that replays it. */
export async function describeTwinsFailure(
  { index, violation }: TwinsFailure,
  start: readonly string[],
  log: Log,
): Promise<void> {
  const shrunk = await shrink(
    { invariant: violation.invariant, without: start },
    twinsFaultsOf(twinsPlanWithout(index, [])),
    (without) => new TwinsWorld(twinsPlanWithout(index, without)).run(),
  )
  if (shrunk === null)
    return log(`Twins scenario ${index} does not break it again: this run cannot be repeated`)
  const { without, result, runs } = shrunk
  const end = new TraceEnd()
  const plan = twinsPlanWithout(index, without)
  new TwinsWorld(plan, end.add).run()
  const left = twinsFaultsOf(twinsPlanWithout(index, [])).filter((name) => !without.includes(name))
  log(
    `after ${runs} runs: ${number(result.events)} events with ${left.join(', ') || 'no faults at all'} are enough: ${result.violation?.message ?? ''} (${summaryOf(plan, result)})`,
  )
  log(end.text())
  log(`repeat: npm run sim -- --twin ${index} --trace${wordsOf(without)}`)
}

function summaryOf({ size, seatOf, rounds }: TwinsPlan, result: TwinsResult): string {
  const twice = seatOf.slice(size).map((seat, at) => `node ${size + at} is ${seat} again`)
  const { height, skips, restarts, equivocations } = result
  return `${size} validators, ${twice.join(', ')}; ${rounds.length} rounds, ${height} blocks, ${skips} skips, ${restarts} restarts, ${equivocations} equivocations`
}
