import type { BenchContext } from '../context.ts'
import type { Figures } from '../figures.ts'
import { inOrderOf } from '../peers/round.ts'
import type { Timing } from '../window.ts'
import type { Reading } from './reading.ts'
import { compareReadings, lightRowNames, planRuns } from './rows.ts'
import { TrialRunner } from './runs.ts'

/** V8 compiles for about ten seconds of load. */
const TIMING: Timing = { warmUpMs: 10_000, windowMs: 10_000 }

/** One pair: the runs that the chosen rows need, one after the other, and each row's figures. */
export async function measureLight(context: BenchContext): Promise<Figures> {
  const { options, repetition: pair, baseline, tables } = context
  const names = lightRowNames.filter((name) => options.rows?.includes(name) ?? true)
  const runs = planRuns(names, baseline !== null)
  const trials = runs.map(({ trial }) => trial)
  const runner = await TrialRunner.prepare(context, trials, TIMING)
  const readings = new Map<string, Reading>()
  for (const { key, trial, rate } of inOrderOf(pair, runs))
    readings.set(key, await runner.run(trial, rate))
  tables.light.push(...names.map((name) => ({ pair, ...compareReadings(name, readings) })))
  return {}
}
