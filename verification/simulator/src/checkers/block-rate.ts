import type { EventQueue } from '@shardnet/protocol/memory'
import { Random } from '@shardnet/protocol/primitives'
import type { FaultTargets } from '../faults/fault-targets.ts'
import { LinkFault, linksBetween } from '../world/link-fault.ts'

/** The network delays in which the replicas measure the turns and round trips of all members. */
const SETTLING_DELAYS = 30
const MEASURED_DELAYS = 20
/** The share of its blocks that a shard must keep beside a slow member. */
const KEPT_SHARE_MIN = 0.5

/**
 * I39: measures the first shard's rate of blocks, slows the links of one honest member to
 * `delayMs`, and measures again. Describes a rate that fell too far, or returns null.
 */
export function measureBesideSlowMember(
  {
    plan,
    queue,
    network,
    checkers,
  }: Pick<FaultTargets, 'plan' | 'network' | 'checkers'> & { readonly queue: EventQueue },
  delayMs: number,
  runUntil: (endMs: number, isReached: () => boolean) => boolean,
): string | null {
  const countBlocks = (): number => {
    runUntil(queue.nowMs + SETTLING_DELAYS * plan.timing.networkDelayMs, () => false)
    const height = checkers.agreement.heightOf(0)
    runUntil(queue.nowMs + MEASURED_DELAYS * plan.timing.networkDelayMs, () => false)
    return checkers.agreement.heightOf(0) - height
  }
  const healthy = countBlocks()
  const ids = checkers.moves.idsOf(0)
  const slow = new Random(plan.seed, 'slow seat').pick(ids)
  const others = ids.filter((id) => id !== slow)
  const factor = delayMs / (plan.network.delayMinMs + plan.network.delayMeanMs)
  network.impose(new LinkFault('slow member', linksBetween(slow, others), factor))
  const kept = countBlocks()
  if (healthy > 0 && kept >= KEPT_SHARE_MIN * healthy) return null
  return `shard 0 made ${kept} blocks beside a member on links of ${delayMs} ms, and ${healthy} before`
}
