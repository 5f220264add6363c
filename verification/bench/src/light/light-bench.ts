import type { BenchContext } from '../context.ts'
import type { Figures } from '../figures.ts'
import { inOrderOf } from '../peers/round.ts'
import type { Timing } from '../window.ts'
import type { Reading } from './reading.ts'
import { compareReadings, LIGHT_RATE, lightRowNames, planRuns } from './rows.ts'
import { TrialRunner } from './runs.ts'
import { defaultCometbft, ofBaseline, ours, tunedCometbft } from './trials.ts'

/** V8 compiles for about ten seconds of load. */
const TIMING: Timing = { warmUpMs: 10_000, windowMs: 10_000 }
/** Each rate follows the one before on the same network, which is warm by then. */
const CURVE_TIMING: Timing = { warmUpMs: 10_000, windowMs: 8_000 }
const CURVE_RATES = [LIGHT_RATE, 250, 500, 1_000, 2_000, 4_000, 8_000, 16_000, 32_000]

/** One pair: the runs that the chosen rows need, one after the other, and each row's figures. */
export async function measureLight(context: BenchContext): Promise<Figures> {
  const { options, repetition: pair, baseline, tables } = context
  const names = lightRowNames.filter((name) => options.rows?.includes(name) ?? true)
  const runs = planRuns(names, baseline !== null)
  const trials = runs.map(({ trial }) => trial)
  const runner = await TrialRunner.prepare(context, trials, TIMING)
  const readings = new Map<string, Reading>()
  for (const { key, trial, rates } of inOrderOf(pair, runs))
    readings.set(key, await runner.run(trial, rates, 'lightRuns'))
  tables.light.push(...names.map((name) => ({ pair, ...compareReadings(name, readings) })))
  return {}
}

/** One pair: four validators of each system at rising rates, until they do not keep up. */
export async function measureLightCurve(context: BenchContext): Promise<Figures> {
  const { options, repetition: pair, baseline } = context
  const others = [tunedCometbft(4), defaultCometbft(4)]
  const trials = [ours(4), ...(baseline === null ? [] : [ofBaseline(ours(4))]), ...others]
  const runner = await TrialRunner.prepare(context, trials, CURVE_TIMING)
  for (const trial of inOrderOf(pair, trials))
    await runner.run(trial, options.rates ?? CURVE_RATES, 'lightCurve')
  return {}
}
