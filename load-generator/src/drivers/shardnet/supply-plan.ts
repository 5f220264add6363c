import { availableParallelism } from 'node:os'
import type { Clock, Demand, DriverContext } from '../../driver.ts'
import { LoadError, spaceOf, type LoadNetwork } from '../../network.ts'
import { ArrivalClock } from '../../workload/arrival-clock.ts'
import { scheduleMs, type Arrivals } from '../../workload/arrivals.ts'
import { SchedulePart } from '../../workload/schedule-part.ts'
import type { Share } from '../../workload/share.ts'
import { dealShareOf, isScenario, isSignedInTime, type Workload } from '../../workload/workload.ts'
import type { PlannerOptions } from './planner.ts'
import type { SupplyLimits } from './signed-supply.ts'
import { AHEAD_MS, signingPlanOf, windowsOf } from './signing-plan.ts'

/** Scenarios are signed only this far ahead, because a step waits behind all that is signed. */
const SCENARIO_AHEAD_MS = 250
const HORIZON_STEPS = 10

/** How the transactions of one run are drawn and signed. */
export interface SupplyPlan {
  /** `aheadCount` of them are signed before the clock starts. */
  readonly limits: SupplyLimits
  readonly workers: number
  readonly drafts: Omit<PlannerOptions, 'nonces'>
}

/** @throws {LoadError} when the testnet has too few accounts for the demand. */
export function supplyPlanOf(network: LoadNetwork, context: DriverContext): SupplyPlan {
  const { workload, demand } = context
  if (demand.mode === 'open') return scheduledSupply(network, demand, context)
  const { signedCount, totalCount } = demand
  const holds = Math.floor(windowsOf(spaceOf(network)) / (1 + dealShareOf(workload)))
  if (signedCount > holds) {
    throw new LoadError(
      'tooManyTransactions',
      `${signedCount} transactions do not fit the accounts, which hold ${holds}`,
    )
  }
  return {
    limits: { aheadCount: signedCount, aheadBytes: Number.POSITIVE_INFINITY, totalCount },
    workers: availableParallelism(),
    drafts: {},
  }
}

function scheduledSupply(
  network: LoadNetwork,
  { arrivals, share, signsBefore }: Extract<Demand, { mode: 'open' }>,
  { workload, clock }: DriverContext,
): SupplyPlan {
  const dealShare = dealShareOf(workload)
  if (dealShare > 0) mustHavePayers(network, share)
  const { isBefore, aheadCount, aheadBytes, workers } = signingPlanOf(
    arrivals,
    spaceOf(network),
    availableParallelism(),
    {
      wantsBefore: signsBefore,
      generators: share.of,
      dealShare,
      isInTime: isSignedInTime(workload),
    },
  )
  const isWhole = share.of === 1
  // A part ends by itself, and is as large as its accounts are popular.
  const totalCount = isBefore && isWhole ? aheadCount : Number.POSITIVE_INFINITY
  const drafts = isWhole
    ? { nextMs: plannedTimes(arrivals, workload) }
    : { part: new SchedulePart(workload, arrivals, spaceOf(network), share) }
  return {
    limits: { aheadCount, aheadBytes, totalCount },
    workers,
    drafts: { ...drafts, ...horizonOf(workload, clock) },
  }
}

/** A generator signs both locks of its deals, so it needs two accounts wherever they are drawn. */
function mustHavePayers(network: LoadNetwork, { of }: Share): void {
  const { shards, accountsPerShard } = spaceOf(network)
  const needed = shards > 1 ? of : 2 * of
  if (accountsPerShard >= needed) return
  throw new LoadError(
    'accounts',
    `deals from ${of} generators need ${needed} accounts in each shard, and the testnet has ${accountsPerShard}`,
  )
}

/** The same times as the engine will give out: a second clock of one schedule and seed. */
function plannedTimes(arrivals: Arrivals, workload: Workload): () => number {
  const clock = new ArrivalClock(arrivals, workload.seed)
  // No horizon reaches infinity: a scenario begins nothing that the schedule has no arrival for.
  const afterMs = isSignedInTime(workload) ? Number.POSITIVE_INFINITY : scheduleMs(arrivals)
  return () => (clock.nextMs === Number.POSITIVE_INFINITY ? afterMs : clock.take())
}

/** The horizon moves in steps, so that the workers get several transactions in each job. */
function horizonOf(workload: Workload, clock: Clock): Pick<PlannerOptions, 'horizonMs'> {
  if (!isSignedInTime(workload)) return {}
  const aheadMs = isScenario(workload) ? SCENARIO_AHEAD_MS : AHEAD_MS
  const stepMs = aheadMs / HORIZON_STEPS
  return { horizonMs: () => Math.floor(clock.nowMs() / stepMs) * stepMs + aheadMs }
}
