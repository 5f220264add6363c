import { STRETCHED_PAUSE_MS_MAX } from '@shardnet/protocol/consensus'
import { Random } from '@shardnet/protocol/primitives'
import { NO_EPOCHS } from './epoch-plan.ts'
import { drawFocusedPlan } from './focused-plan.ts'
import { HEALTHY_NETWORK } from './network-plan.ts'
import type { WorldPlan } from './world-plan.ts'

/**
 * Simulated machines are slow, and stretch a shorter block interval each by its own factor. So this
 * world has the longest one, and a network delay of five such intervals.
 */
const TIMING = {
  blockIntervalMs: STRETCHED_PAUSE_MS_MAX,
  networkDelayMs: 5 * STRETCHED_PAUSE_MS_MAX,
  idleBlockIntervalMs: 5_000,
  viewTimeoutMs: 20_000,
}

/**
 * One busy shard on fast and steady links, whose only fault is an honest member on links slower
 * than the assumed network delay (../checkers/block-rate.ts).
 */
export function drawSlowMemberPlan(seed: number): WorldPlan {
  const random = new Random(seed, 'slow member')
  const plan = drawFocusedPlan(seed, { faults: [] })
  return {
    ...plan,
    size: random.pick([4, 4, 7]),
    timing: TIMING,
    epochs: NO_EPOCHS,
    balance: 1_000_000,
    accountsSpare: 1_000,
    load: { ...plan.load, pauseMs: 200, transfersMax: 1, cellShare: 0, oddShare: 0 },
    network: { ...HEALTHY_NETWORK, delayMinMs: 10, delayMeanMs: 0.1 },
    slowMemberDelayMs: Math.round(
      TIMING.networkDelayMs * random.between(1.05, random.pick([1.5, 1.5, 5])),
    ),
    faultPhaseMs: 0,
    isCryptoReal: false,
  }
}
