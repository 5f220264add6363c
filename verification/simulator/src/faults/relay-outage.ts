import type { EventQueue } from '@shardnet/protocol/memory'
import type { Seat } from '@shardnet/protocol/wire'
import { LinkFault, linksBetween } from '../world/link-fault.ts'
import type { FaultTargets } from './fault-targets.ts'

/**
 * The time in which relays make good an outage: two resends at their longest timeout, and blocks.
 */
export const RELAY_RECOVERY_MS = 30_000

/**
 * Cuts the links between shards 0 and 1 from the start, so that their first bundles are lost. I11
 * then demands that all that was sent meanwhile arrives within `RELAY_RECOVERY_MS`, however slowly
 * a Byzantine member delivers it.
 */
export function cutRelays(queue: EventQueue, targets: FaultTargets, forMs: number): void {
  const { network, plan, checkers } = targets
  const listSeats = (shard: number): Seat[] =>
    Array.from({ length: plan.size }, (_, validator) => ({ shard, validator }))
  const links = listSeats(0).flatMap((seat) => linksBetween(seat, listSeats(1)))
  const fault = new LinkFault('cut between shards', links)
  network.impose(fault)
  queue.at(forMs, () => {
    network.lift(fault)
    const { sent } = checkers.reExecution.transit(0, 1)
    queue.at(RELAY_RECOVERY_MS, () => {
      const { taken } = checkers.reExecution.transit(0, 1)
      checkers.verdict.check(taken >= sent, 'I11 liveness', () => {
        return `shard 1 took ${taken} of ${sent} messages within ${RELAY_RECOVERY_MS} ms of an outage`
      })
    })
  })
}
