import { describeBaseFee } from '../analysis/chain-limit.ts'
import { pickPercentiles } from '../result/latency-shape.ts'
import type { LoadFigures } from '../result/result.ts'
import { accountForRun } from '../verdict/account.ts'
import { isBehind } from '../verdict/judged-run.ts'
import { measurePace, type Pace } from '../verdict/pace.ts'
import type { ShardShortfall, TrialFigures } from './objective.ts'

/** Extracts the figures by which a trial is judged from the result of its run. */
export function extractTrialFigures(result: LoadFigures): TrialFigures {
  const [pace, ...parts] = accountForRun(result).tracks.map((of) => measurePace(of, result, true))
  // One shard of many hardly moves the lag of the whole load.
  const [slowestShard] = parts.flatMap(describeShortfall).toSorted((a, b) => a.share - b.share)
  const gas = result.chain?.gas
  return {
    offeredPerSecond: result.offeredPerSecond,
    committedPerSecond: result.committedPerSecond,
    latencyByKind: pickPercentiles(result.latency.byKind),
    latency: result.latency.summary,
    backlogPerSecond: (pace?.growth ?? 0) * result.offeredPerSecond,
    committedShare: pace?.isOverloaded ? pace.share : 1 - (pace?.overdueShare ?? 0),
    ...(slowestShard && { slowestShard }),
    blockIntervalMs: result.steadyState.blockIntervalMs,
    generatorReasons: result.generator.wasHeldBack ? [] : result.generator.reasons,
    lost: result.counts.lost,
    ...(gas?.baseFee && gas.baseFee.trend !== 'level' && { feeRise: describeBaseFee(gas) }),
  }
}

/** Describes a shard's track if it fell behind, by the rule that judges an ordinary load. */
function describeShortfall(pace: Pace | null): ShardShortfall[] {
  const shard = pace?.track.shard ?? pace?.track.payer
  if (pace === null || shard === undefined || !isBehind(pace)) return []
  return [{ shard, share: pace.isOverloaded ? pace.share : 1 - pace.growth }]
}
