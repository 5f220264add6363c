import type { FaultPlan } from '../../api/fault.ts'
import type { FaultOrder } from '../../api/fault-status.ts'
import {
  type FaultTarget,
  type ObservedCommittee,
  targetName,
  targetsOfNames,
  windowOf,
} from './fault-plan.ts'
import { hasDrawnSeats, type NetworkPlan } from '../network/network-plan.ts'
import { placementOf } from '../network/placement.ts'

/** A fault that reaches a cluster later than this is shortened there, so that it ends on time. */
const LATE_MS_MAX = 10_000
/** For how long a kill without a length is tried. */
const ONCE_WITHIN_MS = 120_000

/** All committees of a network as an order describes them: the same in the hub and each member. */
export function committeesOf(
  network: Pick<NetworkPlan, 'shards' | 'validatorsPerShard' | 'protocol'>,
  { placement, proposers = [] }: Pick<FaultOrder, 'placement' | 'proposers'>,
): readonly ObservedCommittee[] {
  const { shards, validatorsPerShard } = network
  const placed = placement && placementOf({ spec: { shards, validatorsPerShard, placement } })
  const parts = Map.groupBy(placed ?? [], ({ shard }) => shard)
  const proposerOf = new Map(
    proposers.flatMap((text) => {
      const [name = '', shard] = text.split('@')
      return targetsOfNames([name]).map((id) => [Number(shard ?? id.shard), id] as const)
    }),
  )
  return Array.from({ length: shards }, (_, shard) => ({
    shard,
    size: validatorsPerShard,
    proposer: proposerOf.get(shard) ?? null,
    hasDrawnSeats: hasDrawnSeats(network),
    parts: parts.get(shard) ?? [],
  }))
}

/** The proposer of a shard in an order: `1/2`, or `1/2@0` if it has moved to shard 0. */
export function proposerName(id: FaultTarget, shard: number): string {
  return id.shard === shard ? targetName(id) : `${targetName(id)}@${shard}`
}

/**
 * When a member's work on a fault ends. Its length counts from the first validator that the member
 * hits, as on one machine.
 * @param firstHitMs left out, the latest possible end.
 */
export function endOfFault(fault: FaultPlan, order: FaultOrder, firstHitMs = Infinity): number {
  const orderedMs = Date.parse(order.time)
  const { forMs } = windowOf(fault)
  if (forMs === 0) return orderedMs + ONCE_WITHIN_MS
  return Math.min(firstHitMs, orderedMs + LATE_MS_MAX) + forMs
}

/** Formats a time as RFC 3339 with milliseconds. */
export function exactMoment(ms: number): string {
  return new Date(ms).toISOString()
}

/** Parses an optional RFC 3339 time into Unix milliseconds. */
export function msOf(moment: string | undefined): number | undefined {
  return moment === undefined ? undefined : Date.parse(moment)
}
