import type { Target } from '@shardnet/node/follow'
import { availableParallelism } from 'node:os'
import type { LoadRunEnd } from '../analysis/stages.ts'
import { computeSpentDollars, type RunPrices } from '../cost/run-cost.ts'
import { Tally } from '../counting/tally.ts'
import type { Demand, OpenDriver } from './driver.ts'
import type { ListTargets, NetworkFacts } from '../common/network.ts'
import { MetricsWatch } from '../resources/metrics-watch.ts'
import type { Reading } from '../resources/reading.ts'
import type { ScenarioResult } from '../result/scenario-shape.ts'
import type { Workload } from '../workload/workload.ts'
import type { Pace } from './pace.ts'
import { PauseWatch } from './pause-watch.ts'
import { RunClock } from './run-clock.ts'
import { SendLoop, type LoadProgress } from './send-loop.ts'

const IN_FLIGHT_MAX = 200_000
/**
 * The default wait after the last send, so that a slow testnet's late commits do not count as lost.
 */
export const DRAIN_MS_MAX = 60_000
/** The limit to which the default wait after the last send grows on a chain with slow blocks. */
export const SLOW_DRAIN_MS_MAX = 240_000
/** The default wait for the end of a pause: longer than an operator lets a drain take. */
export const PAUSE_MS_MAX = 180_000
/** The number of times that the validators' metrics are read during a run. */
const READINGS_PER_RUN = 12
const READ_EVERY_MS_MIN = 2_000

/** The options of a measurement on any chain. */
export interface MeasureOptions {
  readonly network: NetworkFacts
  /** The validators whose metrics are read during the run. */
  readonly targets: readonly Target[]
  readonly listTargets?: ListTargets | undefined
  readonly workload: Workload
  readonly signal: AbortSignal
  /** Called about three times a second. */
  readonly onProgress?: (progress: LoadProgress) => void
  /** Cores of all validators together; by default those of this machine, if they all run on it. */
  readonly cores?: number
  /** The most transactions in flight; 200,000 by default. */
  readonly inFlightMax?: number
  /** The longest wait for final statuses after the last send; by default a minute or 20 blocks. */
  readonly drainMsMax?: number
  /** The longest pause of a resharding that a run waits out; three minutes by default. */
  readonly pauseMsMax?: number
  /** The prices of the machines; a budget ends the run when it is used up. */
  readonly prices?: RunPrices
  /** A hook that is awaited once the driver is prepared; the run starts when it resolves. */
  readonly beforeStart?: () => Promise<void>
}

/** The plan of a run: when its transactions are sent, and which part of it is measured. */
export interface RunPlan {
  readonly demand: Demand
  readonly pace: Pace
  readonly warmUpMs: number
  readonly endMs: number
  readonly onPrepared?: () => void
}

/** The raw counts and metric readings of a run, before the analysis. */
export interface Measurement {
  readonly tally: Tally
  readonly end: LoadRunEnd
  readonly readings: readonly Reading[]
  /** Cores of all validators together; null when they are not known. */
  readonly cores: number | null
  readonly substitutions: number
  readonly scenario?: ScenarioResult | null
}

/** Prepares a driver, runs the send loop with it, and reads the validators' metrics meanwhile. */
export async function measureRun(
  openDriver: OpenDriver,
  options: MeasureOptions,
  { demand, pace: planned, warmUpMs, endMs, onPrepared }: RunPlan,
): Promise<Measurement> {
  const { network, targets, workload, signal, onProgress } = options
  const {
    inFlightMax = IN_FLIGHT_MAX,
    drainMsMax = DRAIN_MS_MAX,
    pauseMsMax = PAUSE_MS_MAX,
  } = options
  const tally = new Tally(network.shards, { fromMs: warmUpMs, toMs: endMs })
  const clock = new RunClock()
  const listTargets = () =>
    options.listTargets?.((tally.stage.successor ?? network).networkId) ?? []
  // Only the first generator's readings go into the figures.
  const isReading = demand.mode !== 'open' || demand.share.index === 0
  const metrics = new MetricsWatch(isReading ? targets : [], () => clock.nowMs(), listTargets)
  const pace = new PauseWatch({ clock, tally, metrics, pace: planned, pauseMsMax })
  const driver = openDriver({ workload, demand, inFlightMax, tally, clock, changes: pace, signal })
  try {
    await driver.prepare()
    onPrepared?.()
    await options.beforeStart?.()
    metrics.start(Math.max(READ_EVERY_MS_MIN, endMs / READINGS_PER_RUN))
    const waits = { drainMsMax, slowDrainMsMax: options.drainMsMax ?? SLOW_DRAIN_MS_MAX }
    const loop = new SendLoop({ driver, clock, tally, pace, ...waits, onProgress, signal })
    const { substitutions, scenario, ...end } = await loop.run(
      (nowMs) => isOverBudget(options.prices, nowMs),
      () => metrics.read(),
    )
    const cores = options.cores ?? (metrics.isOneMachine ? availableParallelism() : null)
    return { tally, end, readings: await metrics.stop(), cores, substitutions, scenario }
  } finally {
    metrics.close()
    await driver.close()
  }
}

function isOverBudget(prices: RunPrices | undefined, nowMs: number): boolean {
  return (
    prices !== undefined &&
    prices.budget !== null &&
    computeSpentDollars(prices, nowMs) >= prices.budget
  )
}
