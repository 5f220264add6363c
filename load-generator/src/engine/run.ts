import { availableParallelism } from 'node:os'
import { ArrivalClock } from '../workload/arrival-clock.ts'
import { scheduleMs, type Arrivals } from '../workload/arrivals.ts'
import { assembleResult, type RunRequest } from '../result/assemble.ts'
import type { Criteria } from '../result/criteria.ts'
import { runCost, type RunPrices } from '../cost/run-cost.ts'
import { measure, type Measurement, type MeasureOptions, type RunPlan } from './measure.ts'
import { LoadError, type LoadNetwork } from '../network.ts'
import { openPace, partPace, saturationPace } from './pace.ts'
import type { Reading } from '../resources/reading.ts'
import type { LoadResult } from '../result/result.ts'
import type { ResultFact } from '../result/shapes.ts'
import { SchedulePart } from '../workload/schedule-part.ts'
import { type Share, WHOLE } from '../workload/share.ts'
import { AHEAD_MS, signingPlanOf, windowsOf } from '../drivers/shardnet/signing-plan.ts'
import { withVerdict } from '../result/verdict.ts'
import { dealShareOf, isSignedInTime, isScenario, type Workload } from '../workload/workload.ts'

const IN_FLIGHT_MAX = 200_000
/** A step of a scenario waits so long for an arrival that is not signed yet. */
const SCENARIO_AHEAD_MS = 250

/** What every kind of run needs. */
export interface RunOptions extends MeasureOptions {
  readonly criteria: Criteria
  /**
   * Name and value of what else belongs into the report: machine, versions, protocol parameters.
   */
  readonly facts?: readonly ResultFact[]
  readonly command?: string
  /** Most transactions in flight; bounded by accounts and memory in any case. */
  readonly inFlightMax?: number
}

/** An open-loop run. */
export interface LoadOptions extends RunOptions {
  readonly arrivals: Arrivals
  /** Left out of figures at the start; a test finds the end of the warm-up if it is not said. */
  readonly warmUpMs?: number
  /**
   * `before`: everything before the clock starts; `ahead` (if not said): as far ahead as the rate
   * asks for.
   */
  readonly signs?: 'ahead' | 'before'
}

/** A run at the testnet's limit. */
export interface SaturationOptions extends RunOptions {
  /** Signed before the timed part begins. */
  readonly transactions: number
  /** As many are kept signed while the run goes on, so that it lasts `forMsMax` at any rate. */
  readonly signsMore?: boolean
  readonly inFlightMax: number
  readonly warmUpMs: number
  /** The timed part ends when all have left, or after this. */
  readonly forMsMax: number
  readonly onSigned?: (count: number) => void
}

/**
 * Loads a testnet by a schedule, whatever the testnet does, and measures what a client sees. The
 * result's safety check is still open: the caller adds it with `withSafety` once the validators'
 * files were read.
 * @throws LoadError when the testnet cannot be reached or is another one.
 */
export async function runLoad(options: LoadOptions): Promise<LoadResult> {
  return runWith(options, openPlan(options))
}

/**
 * Loads a testnet as fast as it takes: all transactions are signed first, then as many are kept in
 * flight as asked for. `committedPerSecond` of the result is the figure; the window runs from the
 * warm-up until the last one has left.
 * @throws LoadError as `runLoad`, and when the accounts' windows cannot hold so many transactions.
 */
export async function runSaturation(options: SaturationOptions): Promise<LoadResult> {
  const { network, transactions, forMsMax } = options
  mustBeNoScenario(options, 'a run at saturation signs everything before')
  const holds = Math.floor(windowsOf(network) / (1 + dealShareOf(options.workload)))
  if (transactions > holds) {
    throw new LoadError(
      'tooManyTransactions',
      `${transactions} transactions do not fit the accounts, which hold ${holds}`,
    )
  }
  const totalCount = options.signsMore === true ? Number.POSITIVE_INFINITY : transactions
  return runWith(options, {
    mode: 'saturation',
    arrivals: { process: 'constant', schedule: [] },
    warmUpMs: options.warmUpMs,
    endMs: forMsMax,
    inFlightMax: inFlightLimit(network, options.inFlightMax),
    limits: { aheadCount: transactions, aheadBytes: Number.POSITIVE_INFINITY, totalCount },
    readyCount: transactions,
    workers: availableParallelism(),
    pace: saturationPace(totalCount, forMsMax),
    drafts: {},
    onSigned: () => options.onSigned?.(transactions),
  })
}

/**
 * What one of several generators counts while it sends its part of the schedule; `resultOfParts`
 * makes a result of all.
 */
export async function runPart(options: LoadOptions, share: Share): Promise<Measurement> {
  return measure(options, openPlan(options, share))
}

/** How an open-loop run is made; of the whole schedule, if nothing else is said. */
export function openPlan(options: LoadOptions, share: Share = WHOLE): RunPlan {
  const { arrivals, workload, network } = options
  const endMs = scheduleMs(arrivals)
  if (share.of > 1) mustBeNoScenario(options, 'several generators do not share its state')
  const dealShare = dealShareOf(workload)
  if (dealShare > 0) mustHavePayers(network, share)
  const signing = signingPlanOf(arrivals, network, availableParallelism(), {
    wantsBefore: options.signs === 'before',
    generators: share.of,
    dealShare,
    isInTime: isSignedInTime(workload),
  })
  const isWhole = share.of === 1
  const part = () => new SchedulePart(workload, arrivals, network, share)
  return {
    mode: 'open',
    arrivals,
    warmUpMs: options.warmUpMs === undefined ? null : Math.min(endMs, options.warmUpMs),
    endMs,
    inFlightMax: inFlightLimit(network, options.inFlightMax ?? IN_FLIGHT_MAX),
    limits: {
      aheadCount: signing.aheadCount,
      aheadBytes: signing.aheadBytes,
      // A part ends by itself, and is as large as its accounts are popular.
      totalCount: signing.isBefore && isWhole ? signing.aheadCount : Number.POSITIVE_INFINITY,
    },
    readyCount: signing.aheadCount,
    workers: signing.workers,
    pace: isWhole ? openPace(arrivals, workload.seed) : partPace(arrivals, part()),
    drafts: isWhole ? { nextMs: plannedTimes(arrivals, workload) } : { part: part() },
    ...(isSignedInTime(workload)
      ? { aheadMs: isScenario(workload) ? SCENARIO_AHEAD_MS : AHEAD_MS }
      : {}),
  }
}

/** @throws LoadError for a scenario, with the reason why it cannot run in this way. */
export function mustBeNoScenario({ workload }: RunOptions, reason: string): void {
  if (isScenario(workload))
    throw new LoadError('scenario', `the scenario ${workload.profile} cannot run here: ${reason}`)
}

/**
 * A generator signs both locks of its deals, so it needs two accounts wherever they are drawn.
 */
function mustHavePayers({ shards, accountsPerShard }: LoadNetwork, { of }: Share): void {
  const needed = shards > 1 ? of : 2 * of
  if (accountsPerShard >= needed) return
  throw new LoadError(
    'accounts',
    `deals from ${of} generators need ${needed} accounts in each shard, and the testnet has ${accountsPerShard}`,
  )
}

async function runWith(options: RunOptions, plan: RunPlan): Promise<LoadResult> {
  const measured = await measure(options, plan)
  const result = assembleResult(requestOf(options, plan), measured.tally, measured.end, measured)
  const { prices } = options
  return prices === undefined ? result : withCost(result, prices, plan, measured.readings)
}

/** The configuration of a run, as its result reports it. */
export function requestOf(options: RunOptions, plan: RunPlan): RunRequest {
  const { network, workload, criteria, facts = [], command = null } = options
  const { mode, arrivals, warmUpMs } = plan
  return { network, workload, arrivals, criteria, mode, warmUpMs, facts, command }
}

/**
 * Bounded by the accounts' windows; memory bounds it too, transaction by transaction. A deal takes
 * two rows.
 */
function inFlightLimit(network: LoadNetwork, wanted: number): number {
  return Math.max(2, Math.min(wanted, windowsOf(network)))
}

/** The same times as the pace will give out: a second clock of one schedule and seed. */
function plannedTimes(arrivals: Arrivals, workload: Workload): () => number {
  const clock = new ArrivalClock(arrivals, workload.seed)
  // No horizon reaches infinity: a scenario begins nothing that the schedule has no arrival for.
  const afterMs = isSignedInTime(workload) ? Number.POSITIVE_INFINITY : scheduleMs(arrivals)
  return () => (clock.nextMs === Number.POSITIVE_INFINITY ? afterMs : clock.take())
}

function withCost(
  result: LoadResult,
  prices: RunPrices,
  { arrivals, endMs }: RunPlan,
  readings: readonly Reading[],
): LoadResult {
  const { shards, validatorsPerShard } = result.configuration
  const { committed, committedCrossShard, committedDeals } = result.counts
  const cost = runCost(prices, {
    shards,
    validatorsPerShard,
    transactionBytes: result.counting.clientBytesPerTransaction ?? 0,
    // A deal sends a deposit as well as a credit.
    crossShard: committed > 0 ? (committedCrossShard + committedDeals) / committed : 0,
    plannedMs: endMs,
    plannedTransactions: arrivals.schedule.reduce(
      (sum, { rate, toRate = rate, forMs }) => sum + ((rate + toRate) / 2) * (forMs / 1_000),
      0,
    ),
    elapsedMs: result.elapsedMs,
    committed,
    readings,
  })
  return withVerdict({ ...result, cost })
}
