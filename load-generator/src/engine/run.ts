import { computeRunCost, type RunPrices } from '../cost/run-cost.ts'
import type { OpenDriver } from './driver.ts'
import { selectStageReadings, type Reading } from '../resources/reading.ts'
import { assembleFigures, type RunRequest } from '../analysis/assemble.ts'
import type { Criteria } from '../analysis/criteria.ts'
import type { LoadFigures } from '../result/result.ts'
import type { ResultFact } from '../result/shapes.ts'
import { AccountLayout } from '../workload/account-layout.ts'
import { planWarmUpEndMs, scheduleMs, type Arrivals } from '../workload/arrivals/arrivals.ts'
import { SchedulePart } from '../workload/schedule-part.ts'
import { type Share, WHOLE } from '../workload/share.ts'
import { measureRun, type MeasureOptions, type RunPlan } from './measure.ts'
import { createOpenLoopPace, createPartPace, createSaturationPace } from './pace.ts'

/** The engine's options that every kind of run shares. */
export interface EngineOptions extends MeasureOptions {
  readonly criteria: Criteria
  /** The number of validators of each shard that get new transactions, for the report. */
  readonly entries?: number | undefined
  /** Further rows for the report, such as the machine, versions and protocol parameters. */
  readonly facts?: readonly ResultFact[]
  /** The command that repeats the run, for the report. */
  readonly command?: string
}

/** The options of a run that follows a schedule. */
export interface OpenLoopOptions extends EngineOptions {
  readonly arrivals: Arrivals
  /** The warm-up, which the figures leave out. By default that of `planWarmUpEndMs`. */
  readonly warmUpMs?: number
  /**
   * When transactions are signed. `before` signs as many as fit before the run. `ahead`, the
   * default, signs during the run unless the rate is too high for that.
   */
  readonly signs?: 'ahead' | 'before'
}

/** The options of a run that keeps a fixed number of transactions in flight. */
export interface ClosedLoopOptions extends EngineOptions {
  /** The number of transactions to sign before the clock starts. */
  readonly transactions: number
  /**
   * Whether transactions are also signed during the run, so that it lasts its full duration at any
   * rate.
   */
  readonly signsMore?: boolean
  readonly inFlightMax: number
  readonly warmUpMs: number
  /** The longest duration of the sending, which ends earlier once all transactions are sent. */
  readonly forMsMax: number
  readonly onSigned?: (count: number) => void
}

/** Sends by a schedule through a driver, whatever the chain does, and analyses the run. */
export async function runOpenLoop(
  openDriver: OpenDriver,
  options: OpenLoopOptions,
): Promise<LoadFigures> {
  return measureAndAnalyse(openDriver, options, planOpenLoop(options))
}

/** Sends through a driver as fast as the chain completes transactions, and analyses the run. */
export async function runClosedLoop(
  openDriver: OpenDriver,
  options: ClosedLoopOptions,
): Promise<LoadFigures> {
  const { transactions, forMsMax } = options
  const totalCount = options.signsMore === true ? Number.POSITIVE_INFINITY : transactions
  return measureAndAnalyse(openDriver, options, {
    demand: { mode: 'saturation', signedCount: transactions, totalCount },
    pace: createSaturationPace(totalCount, forMsMax),
    warmUpMs: options.warmUpMs,
    endMs: forMsMax,
    onPrepared: () => options.onSigned?.(transactions),
  })
}

/** Plans an open-loop run: of the whole schedule, or of one generator's share of it. */
export function planOpenLoop(options: OpenLoopOptions, share: Share = WHOLE): RunPlan {
  const { arrivals, workload, network } = options
  const endMs = scheduleMs(arrivals)
  return {
    demand: { mode: 'open', arrivals, share, signsBefore: options.signs === 'before' },
    pace:
      share.of === 1
        ? createOpenLoopPace(arrivals, workload.seed)
        : createPartPace(
            arrivals,
            new SchedulePart(workload, arrivals, new AccountLayout(network), share),
          ),
    warmUpMs: Math.min(endMs, options.warmUpMs ?? planWarmUpEndMs(arrivals)),
    endMs,
  }
}

/** Builds the configuration of a run, as its result reports it. */
export function buildRunConfiguration(options: EngineOptions, plan: RunPlan): RunRequest {
  const { network, workload, criteria, entries, facts = [], command = null } = options
  const { demand } = plan
  const arrivals = extractArrivals(plan)
  const { mode } = demand
  return { network, workload, arrivals, criteria, entries, mode, facts, command }
}

function extractArrivals({ demand }: RunPlan): Arrivals {
  return demand.mode === 'open' ? demand.arrivals : { process: 'constant', schedule: [] }
}

async function measureAndAnalyse(
  openDriver: OpenDriver,
  options: EngineOptions,
  plan: RunPlan,
): Promise<LoadFigures> {
  const measured = await measureRun(openDriver, options, plan)
  const result = assembleFigures(
    buildRunConfiguration(options, plan),
    measured.tally,
    measured.end,
    measured,
  )
  const { prices } = options
  return prices === undefined ? result : withCost(result, prices, plan, measured.readings)
}

function withCost(
  result: LoadFigures,
  prices: RunPrices,
  plan: RunPlan,
  readings: readonly Reading[],
): LoadFigures {
  const sizes = result.resharding?.stages.map(({ shards, validatorsPerShard }) => {
    return { shards: shards.length, validatorsPerShard }
  }) ?? [result.configuration]
  const { committed, committedCrossShard, committedDeals } = result.counts
  const cost = computeRunCost(prices, {
    networks: sizes.map((size, stage) => ({
      size,
      readings: selectStageReadings(readings, stage),
    })),
    transactionBytes: result.counting.clientBytesPerTransaction ?? 0,
    // A deal sends a deposit as well as a credit.
    crossShard: committed > 0 ? (committedCrossShard + committedDeals) / committed : 0,
    plannedMs: plan.endMs,
    plannedTransactions: extractArrivals(plan).schedule.reduce(
      (sum, { rate, toRate = rate, forMs }) => sum + ((rate + toRate) / 2) * (forMs / 1_000),
      0,
    ),
    elapsedMs: result.elapsedMs,
    committed,
  })
  return { ...result, cost }
}
