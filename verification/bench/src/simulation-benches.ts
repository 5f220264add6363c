import {
  calibrate,
  compareSample,
  GROUP_NAMES,
  type LargeScaleChoices,
  type LargeScaleTask,
  medianMsOf,
  performLargeScale,
  planLargeScale,
  runLargeScale,
  scaleOf,
} from '@shardnet/simulator/large-scale'
import type { BenchContext } from './context.ts'
import type { Figures } from './figures.ts'

/** The size and the rate of the testnet of 2018. */
const LARGE = { shards: 112, size: 370, rate: 120_000, crossShare: 0.5, loadMs: 60_000 }
/** A testnet of 100,640 validators, with a tenth more load than a million transfers a second. */
const MILLION = { ...LARGE, shards: 272, rate: 1_100_000, loadMs: 120_000 }
/**
 * The large testnet's block interval and its rate for each shard, at a size that takes minutes to
 * run whole.
 */
const COMPARED = { shards: 21, size: 100, rate: 22_500, loadMs: 30_000, blockIntervalMs: 925 }
/** From 21 shards on, a member gets as many bundles a second as with 112. */
const REPLAYED = { shards: 21, size: 370, rate: 22_500, wholeShards: 1, warmUpMs: 30_000 }

/** Simulates the large testnet by sampling, on one thread. */
export async function measureSimulation(context: BenchContext): Promise<Figures> {
  const { plan, load, busy, validator, effort } = await simulateSteady(LARGE, context)
  return withoutUnknown({
    simulatedPerSecond: load.committedPerSecond,
    simulated2018PerSecond: scaleOf(plan) * (load.counting.style2018?.perSecond ?? NaN),
    simulatedInsideP50Ms: medianMsOf(load, 'inside') ?? NaN,
    simulatedAcrossP50Ms: medianMsOf(load, 'across') ?? NaN,
    simulatedP99Ms: load.latency.summary?.p99Ms ?? NaN,
    simulatedThreadShare: busy.thread,
    simulatedCores: validator.coresMean,
    simulatedDollarsPerHour: load.cost?.estimate?.perHour ?? NaN,
    simulationSeconds: effort.processorSeconds,
    simulationMegabytes: effort.megabytes,
  })
}

/** Simulates 100,640 validators by sampling, on one thread. */
export async function measureSimulatedMillion(context: BenchContext): Promise<Figures> {
  const { load, busy, effort } = await simulateSteady(MILLION, context)
  return withoutUnknown({
    millionPerSecond: load.committedPerSecond,
    millionInsideP50Ms: medianMsOf(load, 'inside') ?? NaN,
    millionAcrossP50Ms: medianMsOf(load, 'across') ?? NaN,
    millionThreadShare: busy.thread,
    millionSimulationSeconds: effort.processorSeconds,
  })
}

/** Searches for the highest rate that the large testnet carries. */
export async function measureSimulatedPeak(context: BenchContext): Promise<Figures> {
  const { plan, load, busy } = await simulate('search', LARGE, context)
  if (!load.search?.knee) context.warn('no rate was carried')
  return { simulatedPeakPerSecond: plan.rate, simulatedPeakThreadShare: busy.thread }
}

/** Runs one plan as a sample and with all shards whole. */
export async function measureSampling({ signal, tables }: BenchContext): Promise<Figures> {
  const run = (choices: LargeScaleChoices) => runLargeScale(planLargeScale(choices), { signal })
  const ofSample = await run({ ...COMPARED, wholeShards: 2 })
  const ofAll = await run({ ...COMPARED, wholeShards: COMPARED.shards })
  for (const { figure, sample, whole, share } of compareSample(ofSample, ofAll))
    tables.sampling.push({ figure, sample, whole, percent: 100 * share })
  return {}
}

/** Replays a member of a large committee into a real validator. */
export async function measureCalibration({ log, tables, warn }: BenchContext): Promise<Figures> {
  const { all, groups, blocks, votes, lateMs } = await calibrate(planLargeScale(REPLAYED), log)
  if (votes < blocks || lateMs > 3_000) warn('the real validator did not keep up')
  const parts = Object.entries(groups).map(
    ([name, part]) => [GROUP_NAMES[name as keyof typeof groups], part] as const,
  )
  for (const [work, { simulated, replayed }] of [['all', all] as const, ...parts])
    tables.calibration.push({
      work,
      simulated,
      replayed,
      percent: 100 * (simulated / replayed - 1),
    })
  return {}
}

function withoutUnknown(figures: Figures): Figures {
  return Object.fromEntries(Object.entries(figures).filter(([, value]) => !Number.isNaN(value)))
}

async function simulateSteady(choices: LargeScaleChoices, context: BenchContext) {
  const result = await simulate('run', choices, context)
  const { steadyState, counts, bottleneck } = result.load
  if (steadyState.kind !== 'steady' || counts.lost + counts.failed > 0)
    context.warn(
      [`not steady, or transfers failed: ${bottleneck.text}`, ...steadyState.reasons].join('; '),
    )
  return result
}

async function simulate(
  mode: LargeScaleTask['mode'],
  choices: LargeScaleChoices,
  { log, signal, warn }: BenchContext,
) {
  const plan = planLargeScale(choices)
  const workers = mode === 'run' ? 1 : null
  const task = {
    mode,
    plan,
    workers,
    layout: null,
    isAs2018: true,
    command: 'npm run bench',
    signal,
  }
  const result = await performLargeScale(task, log)
  for (const finding of result.load.safety.findings) warn(finding)
  return result
}
