import { availableParallelism } from 'node:os'
import type { Clock, Demand, DriverContext } from '../../engine/driver.ts'
import { LoadError, type LoadNetwork } from '../../common/network.ts'
import type { AccountLayout } from '../../workload/account-layout.ts'
import { ArrivalClock } from '../../workload/arrivals/arrival-clock.ts'
import {
  computeArrivalCountMax,
  scheduleMs,
  type Arrivals,
} from '../../workload/arrivals/arrivals.ts'
import { hasAccountMoves } from '../../workload/moves.ts'
import { SchedulePart } from '../../workload/schedule-part.ts'
import { type Share, WHOLE } from '../../workload/share.ts'
import { maxDealShare, type Workload } from '../../workload/workload.ts'
import { Drafting } from './drafting.ts'
import { fitsPresigning } from './feasibility.ts'
import type { PlannerOptions } from './planner.ts'
import type { SupplyLimits } from './signed-supply.ts'
import { AHEAD_MS, payingAccountsOf, planSigning, computeNonceCapacity } from './signing-plan.ts'

const HORIZON_STEPS = 10

/** The plan for drawing and signing the transactions of one run. */
export interface SupplyPlan {
  /** The limits on signing ahead. `aheadCount` transactions are signed before the clock starts. */
  readonly limits: SupplyLimits
  readonly workers: number
  readonly drafting: Drafting
  readonly horizon: Pick<PlannerOptions, 'horizonMs' | 'endMs'>
}

/**
 * Decides how a run's transactions are drawn, how far ahead they are signed, and by how many
 * workers.
 * @throws {LoadError} when the testnet has too few accounts for the demand.
 */
export function planTransactionSupply(
  network: LoadNetwork,
  layout: AccountLayout,
  context: DriverContext,
): SupplyPlan {
  const { workload, demand } = context
  const problem = findPayerShortage(layout, context)
  if (problem !== null) throw new LoadError('accounts', problem)
  if (hasAccountMoves(workload.replay)) {
    // `move-lane.ts` signs such a load, and needs every nonce.
    const limits = { aheadCount: 0, aheadBytes: 0, totalCount: 0 }
    return { limits, workers: 1, drafting: new Drafting(workload, () => 0), horizon: {} }
  }
  if (demand.mode === 'open') return planScheduledSupply(network, layout, demand, context)
  const { signedCount, totalCount } = demand
  const holds = Math.floor(
    computeNonceCapacity(payingAccountsOf(network)) / (1 + maxDealShare(workload)),
  )
  if (signedCount > holds) {
    throw new LoadError(
      'tooManyTransactions',
      `${signedCount} transactions must be signed in advance, but the nonce windows of the ` +
        `accounts hold only ${holds}`,
    )
  }
  return {
    limits: { aheadCount: signedCount, aheadBytes: Number.POSITIVE_INFINITY, totalCount },
    workers: availableParallelism(),
    drafting: new Drafting(workload, () => 0),
    horizon: {},
  }
}

function planScheduledSupply(
  network: LoadNetwork,
  layout: AccountLayout,
  { arrivals, share, signsBefore }: Extract<Demand, { mode: 'open' }>,
  { workload, clock }: DriverContext,
): SupplyPlan {
  const dealShare = maxDealShare(workload)
  const { isBefore, aheadCount, aheadBytes, workers } = planSigning(
    arrivals,
    payingAccountsOf(network),
    availableParallelism(),
    {
      wantsBefore: signsBefore,
      fitsBefore: fitsPresigning(workload, arrivals, payingAccountsOf(network)),
      generators: share.of,
      dealShare,
      isInTime: dealShare > 0,
    },
  )
  const isWhole = share.of === 1
  // A part ends by itself, and is as large as its accounts are popular. Transactions that the nonce
  // windows do not hold before the start are signed during the run.
  const totalCount =
    isBefore && isWhole ? computeArrivalCountMax(arrivals) : Number.POSITIVE_INFINITY
  const schedule = isWhole
    ? createTimeSource(arrivals, workload)
    : new SchedulePart(workload, arrivals, layout, share)
  return {
    limits: { aheadCount, aheadBytes, totalCount },
    workers,
    drafting: new Drafting(workload, schedule),
    horizon: { ...createHorizon(workload, clock), endMs: scheduleMs(arrivals) },
  }
}

/**
 * Describes why the testnet has too few accounts for a workload's deals; null if it has enough. A
 * generator signs both locks of its deals, so it must own both payers.
 */
export function findPayerShortage(
  layout: AccountLayout,
  { workload, demand }: DriverContext,
): string | null {
  if (maxDealShare(workload) === 0) return null
  const { of } = demand.mode === 'open' ? demand.share : WHOLE
  const needed = layout.populated.length > 1 ? 1 : 2
  const shares = Array.from({ length: of }, (_, index): Share => ({ index, of }))
  const hasEnough = (shard: number, share: Share): boolean => {
    let owned = 0
    for (let index = 0; index < layout.countIn(shard) && owned < needed; index++)
      if (layout.isOwned(share, shard, index)) owned += 1
    return owned === needed
  }
  const poor = layout.populated.find((shard) => !shares.every((share) => hasEnough(shard, share)))
  if (poor === undefined) return null
  const whose = of === 1 ? '' : ` for each of ${of} generators`
  return `deals need ${needed === 1 ? 'an account' : 'two accounts'} in each shard${whose}, and shard ${poor} has ${layout.countIn(poor)} in all`
}

/**
 * Returns a function that gives the same arrival times as the engine, from a second clock with the
 * same schedule and seed.
 */
function createTimeSource(arrivals: Arrivals, workload: Workload): () => number {
  const clock = new ArrivalClock(arrivals, workload.seed)
  // No horizon reaches infinity: no deal is signed that the schedule has no arrival for.
  const afterMs = maxDealShare(workload) > 0 ? Number.POSITIVE_INFINITY : scheduleMs(arrivals)
  return () => (clock.nextMs === Number.POSITIVE_INFINITY ? afterMs : clock.take())
}

/**
 * Creates the moving limit on the send time up to which a load with deals is signed in advance. It
 * moves in steps, so that the workers get several transactions in each job.
 */
function createHorizon(workload: Workload, clock: Clock): Pick<PlannerOptions, 'horizonMs'> {
  if (maxDealShare(workload) === 0) return {}
  const stepMs = AHEAD_MS / HORIZON_STEPS
  return { horizonMs: () => Math.floor(clock.nowMs() / stepMs) * stepMs + AHEAD_MS }
}
