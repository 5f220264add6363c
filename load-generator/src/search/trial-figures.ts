import { describeBaseFee } from '../analysis/chain-limit.ts'
import { pickPercentiles } from '../result/latency-shape.ts'
import type { LoadFigures } from '../result/result.ts'
import { accountForRun } from '../verdict/account.ts'
import { measurePace } from '../verdict/pace.ts'
import type { TrialFigures } from './objective.ts'

/** Extracts the figures by which a trial is judged from the result of its run. */
export function extractTrialFigures(result: LoadFigures): TrialFigures {
  const [pace, ...parts] = accountForRun(result).tracks.map((of) => measurePace(of, result, true))
  // One overloaded shard of many hardly moves the lag of the whole load.
  const starved = pace?.isOverloaded ? null : parts.find((each) => each?.isOverloaded)
  const growth = pace?.growth || (1 - (starved?.share ?? 1)) / result.shards.length
  const gas = result.chain?.gas
  return {
    offeredPerSecond: result.offeredPerSecond,
    committedPerSecond: result.committedPerSecond,
    latencyByKind: pickPercentiles(result.latency.byKind),
    latency: result.latency.summary,
    backlogPerSecond: growth * result.offeredPerSecond,
    committedShare: pace?.isOverloaded ? pace.share : 1 - (pace?.overdueShare ?? 0),
    blockIntervalMs: result.steadyState.blockIntervalMs,
    generatorReasons: result.generator.wasHeldBack ? [] : result.generator.reasons,
    lost: result.counts.lost,
    ...(gas?.baseFee && gas.baseFee.trend !== 'level' && { feeRise: describeBaseFee(gas) }),
  }
}
