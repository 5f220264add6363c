import { availableParallelism } from 'node:os'
import { readNonces } from '../drivers/shardnet/account-nonces.ts'
import type { Arrivals } from '../workload/arrivals.ts'
import { spentBy, type RunPrices } from '../cost/run-cost.ts'
import { DEFAULT_PAUSES, type RetryPauses } from '../drivers/shardnet/dispatcher.ts'
import { FlightTable } from '../drivers/shardnet/flight-table.ts'
import { SendLoop, type LoadProgress, type LoadRunEnd } from './send-loop.ts'
import type { LoadNetwork, Target } from '../network.ts'
import { NonceTracker } from '../drivers/shardnet/nonces.ts'
import type { Pace } from './pace.ts'
import { Planner, type PlannerOptions } from '../drivers/shardnet/planner.ts'
import { MetricsWatch } from '../resources/metrics-watch.ts'
import type { Reading } from '../resources/reading.ts'
import type { ScenarioResult } from '../result/scenario-shape.ts'
import { SignedSupply, type SupplyLimits } from '../drivers/shardnet/signed-supply.ts'
import { SigningPool } from '../drivers/shardnet/signing-pool.ts'
import type { OpenStream } from '../drivers/shardnet/stream.ts'
import { Tally } from '../counting/tally.ts'
import { transactionBytesMaxOf } from '../drivers/shardnet/transaction-bytes.ts'
import { openWebSocketStream } from '../drivers/shardnet/websocket-stream.ts'
import type { Workload } from '../workload/workload.ts'

const IN_FLIGHT_BYTES_MAX = 256 * 1_024 * 1_024
/**
 * Longest wait for final statuses after the last send: what a slow testnet commits late is not
 * lost.
 */
export const DRAIN_MS_MAX = 60_000
/** Readings of metrics: often enough for the ends of any window, seldom enough to cost nothing. */
const READINGS_PER_RUN = 12
const READ_EVERY_MS_MIN = 2_000
const HORIZON_STEPS = 10

/** What a run is measured with. */
export interface MeasureOptions {
  readonly network: LoadNetwork
  readonly targets: readonly Target[]
  readonly workload: Workload
  readonly signal: AbortSignal
  readonly onProgress?: (progress: LoadProgress) => void
  /**
   * `fresh`: no account has paid yet. `used`: where they stand is read from the validators first.
   */
  readonly accounts?: 'fresh' | 'used'
  /** Cores of all validators together; found out when everything runs on this machine. */
  readonly cores?: number
  /** Longest wait for final statuses after the last send. */
  readonly drainMsMax?: number
  readonly pauses?: RetryPauses
  /** What the machines cost; a budget ends the run when it is used up. */
  readonly prices?: RunPrices
  /** The nonces of the accounts, kept by a caller that loads the same testnet several times. */
  readonly nonces?: NonceTracker
  /** Awaited when everything is signed and connected: the clock starts when it resolves. */
  readonly beforeStart?: () => Promise<void>
  /** Another way to reach validators; tests use memory. */
  readonly openStream?: OpenStream
}

/** How a run is made. */
export interface RunPlan {
  readonly mode: 'open' | 'saturation'
  readonly arrivals: Arrivals
  /** Null for the test to find it. */
  readonly warmUpMs: number | null
  readonly endMs: number
  readonly inFlightMax: number
  readonly limits: SupplyLimits
  /** Signed before the clock starts. */
  readonly readyCount: number
  readonly workers: number
  readonly pace: Pace
  /**
   * What is planned: the drafts of a part, or scheduled times as the planner goes ahead of the
   * pace.
   */
  readonly drafts: Pick<PlannerOptions, 'nextMs' | 'part'>
  /** Nothing is signed longer than this before its time; the limits alone decide, if not said. */
  readonly aheadMs?: number
  readonly onSigned?: () => void
}

/** What a run counted and read, before anything is made of it. */
export interface Measurement {
  readonly tally: Tally
  readonly end: LoadRunEnd
  readonly readings: readonly Reading[]
  /** Cores of all validators together; null when they are not known. */
  readonly cores: number | null
  readonly substitutions: number
  readonly scenario?: ScenarioResult | null
}

/** Connects, signs ahead, drives the load and reads metrics beside it. */
export async function measure(options: MeasureOptions, plan: RunPlan): Promise<Measurement> {
  const { network, targets, workload, signal } = options
  const nonces = options.nonces ?? new NonceTracker(network.shards * network.accountsPerShard)
  if (options.accounts === 'used' && options.nonces === undefined)
    await readNonces(network, targets, nonces, signal)
  const tally = new Tally(network.shards, { fromMs: plan.warmUpMs ?? 0, toMs: plan.endMs })
  const horizon = horizonOf(plan, () => run.elapsedMs)
  const planner = new Planner(workload, network, { nonces, ...plan.drafts, ...horizon })
  const pool = SigningPool.start(network, workload, Math.max(1, plan.workers))
  const run: SendLoop = new SendLoop({
    network,
    targets,
    openStream: options.openStream ?? openWebSocketStream,
    flight: new FlightTable({
      capacity: plan.inFlightMax,
      transactionBytesMax: transactionBytesMaxOf(workload),
      bytesMax: IN_FLIGHT_BYTES_MAX,
    }),
    nonces,
    tally,
    scenario: planner.scenario,
    pauses: options.pauses ?? DEFAULT_PAUSES,
    drainMsMax: options.drainMsMax ?? DRAIN_MS_MAX,
    onProgress: options.onProgress ?? (() => undefined),
    signal,
  })
  const metrics = new MetricsWatch(targets, () => run.elapsedMs)
  try {
    await run.connect()
    const supply = new SignedSupply(
      planner,
      (rows) => pool.sign(rows),
      plan.limits,
      () => run.heights(),
    )
    await supply.whenReady(plan.readyCount)
    plan.onSigned?.()
    await options.beforeStart?.()
    metrics.start(Math.max(READ_EVERY_MS_MIN, plan.endMs / READINGS_PER_RUN))
    const end = await run.drive(withinBudget(plan.pace, options.prices), supply, () => {
      metrics.read()
    })
    supply.dispose()
    return {
      tally,
      end,
      readings: await metrics.stop(),
      cores: options.cores ?? (metrics.isOneMachine ? availableParallelism() : null),
      substitutions: planner.substitutions,
      scenario: planner.scenario?.result() ?? null,
    }
  } finally {
    metrics.close()
    run.close()
    await pool.close()
  }
}

/** Moves in steps, so that what is signed comes in lots. */
function horizonOf(
  { aheadMs }: RunPlan,
  elapsedMs: () => number,
): Pick<PlannerOptions, 'horizonMs'> {
  if (aheadMs === undefined) return {}
  const stepMs = aheadMs / HORIZON_STEPS
  return { horizonMs: () => Math.floor(elapsedMs() / stepMs) * stepMs + aheadMs }
}

/** The pace until the money is gone. */
function withinBudget(pace: Pace, prices: RunPrices | undefined): Pace {
  const budget = prices?.budget ?? null
  if (prices === undefined || budget === null) return pace
  return { ...pace, isOver: (nowMs) => pace.isOver(nowMs) || spentBy(prices, nowMs) >= budget }
}
