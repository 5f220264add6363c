import { baseFeeText } from '../analysis/chain-limit.ts'
import { percentilesOf } from '../result/latency-shape.ts'
import type { LoadFigures } from '../result/result.ts'
import type { TrialFigures } from './objective.ts'

/** The figures of a trial, from the result of its run. */
export function trialFiguresOf(result: LoadFigures): TrialFigures {
  const { sent, failed, refused, expired, overdue } = result.counts
  const futile = overdue.reduce((left, { count }) => left - count, failed + refused + expired)
  return {
    offeredPerSecond: result.offeredPerSecond,
    committedPerSecond: result.committedPerSecond,
    latencyByKind: percentilesOf(result.latency.byKind),
    backlogPerSecond: result.steadyState.backlogTrend?.perSecond ?? 0,
    blockIntervalMs: result.steadyState.blockIntervalMs,
    generatorReasons: result.generator.wasHeldBack ? [] : result.generator.reasons,
    lost: result.counts.lost,
    futileShare: futile / Math.max(1, sent),
    ...feeTrendOf(result),
  }
}

function feeTrendOf({ chain }: LoadFigures): Pick<TrialFigures, 'fee'> {
  if (!chain?.gas?.baseFee) return {}
  const { trend, raisingShare } = chain.gas.baseFee
  return { fee: { rises: trend !== 'level', raisingShare, text: baseFeeText(chain.gas) } }
}
