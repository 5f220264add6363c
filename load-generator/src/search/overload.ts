import { movingAverage } from '../analysis/block-average.ts'
import { meanOf } from '../analysis/moments.ts'
import { findRecoveryMs } from '../analysis/recovery.ts'
import type { LoadFigures } from '../result/result.ts'
import type { Overload } from '../result/search-shape.ts'

/**
 * The overload test after a search: an ordinary rate, a multiple of the highest rate, then the
 * ordinary rate again, to see whether the testnet recovers.
 */
export interface OverloadPlan {
  /** How long the ordinary rate is offered before the overload. */
  readonly beforeMs: number
  /** The rate of the overload, as a multiple of the highest rate. */
  readonly factor: number
  readonly forMs: number
  /** The share of the knee that is offered before and after the overload. */
  readonly ordinaryShare: number
  readonly afterMs: number
}

export const DEFAULT_OVERLOAD: OverloadPlan = {
  beforeMs: 5_000,
  factor: 10,
  forMs: 10_000,
  ordinaryShare: 0.8,
  afterMs: 30_000,
}

/** The least number of blocks that an overload lasts. */
const OVERLOAD_BLOCKS_MIN = 8

/**
 * Multiplies all times of an overload plan by the least whole number that makes it span enough
 * blocks.
 */
export function stretchOverloadPlan(plan: OverloadPlan, blockIntervalMs: number): OverloadPlan {
  const by = Math.max(1, Math.ceil((OVERLOAD_BLOCKS_MIN * blockIntervalMs) / plan.forMs))
  const { beforeMs, forMs, afterMs } = plan
  return { ...plan, beforeMs: by * beforeMs, forMs: by * forMs, afterMs: by * afterMs }
}

/** The minimum length of the final period over which the goodput after an overload is measured. */
const LAST_MS = 10_000

/**
 * Computes the goodput and the recovery time of an overload test from the run's time series.
 * Goodput counts each transaction once, however often it was sent. Pure.
 */
export function analyseOverload(
  result: LoadFigures,
  knee: number,
  plan: OverloadPlan,
  fromMs: number,
): Overload {
  const { counts, steadyState } = result
  const rowsPerBlock = (steadyState.blockIntervalMs ?? 0) / result.series.intervalMs
  const { intervalMs, offered, sent, backlog } = result.series
  const committed = movingAverage(result.series.committed, rowsPerBlock)
  const overMs = plan.beforeMs + plan.forMs
  const endMs = overMs + plan.afterMs
  const meanRate = (values: readonly number[], from: number, to: number): number => {
    const rows = values.slice(Math.ceil(from / intervalMs), to / intervalMs)
    return (1_000 * meanOf(rows)) / intervalMs || 0
  }
  const during = meanRate(committed, plan.beforeMs, overMs)
  const lastMs = Math.min(Math.max(LAST_MS, plan.afterMs / 3), plan.afterMs)
  const afterOffered = meanRate(offered, endMs - lastMs, endMs)
  const after = meanRate(committed, endMs - lastMs, endMs)
  const recoveredMs = findRecoveryMs(result, { atMs: plan.beforeMs, untilMs: overMs })
  const lastRow = Math.floor(result.window.toMs / intervalMs) - 1
  return {
    factor: plan.factor,
    offeredPerSecond: meanRate(sent, plan.beforeMs, overMs),
    fromMs: fromMs + plan.beforeMs,
    forMs: plan.forMs,
    goodputDuringPerSecond: during,
    goodputDuringShare: knee > 0 ? during / knee : 0,
    afterOfferedPerSecond: afterOffered,
    goodputAfterPerSecond: after,
    goodputAfterShare: afterOffered > 0 ? after / afterOffered : 0,
    recoveredAfterMs: recoveredMs === null ? null : Math.max(0, recoveredMs - overMs),
    backlogAfter: Math.round(backlog[lastRow] ?? 0),
    waited: result.admission.waited,
    busy: result.admission.busy,
    resent: result.admission.resent,
    lost: counts.lost,
  }
}
