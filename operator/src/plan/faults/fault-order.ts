import type { FaultPlan } from '../../api/fault.ts'
import type { FaultOrder } from '../../api/fault-status.ts'
import {
  type FaultTarget,
  type ObservedCommittee,
  targetName,
  parseTargetNames,
  parseFaultWindow,
} from './fault-plan.ts'
import { countTolerated, hasDrawnSeats, type NetworkPlan } from '../network/network-plan.ts'
import { computePlacement } from '../network/placement.ts'

/**
 * The longest delay with which a fault may reach a cluster and keep its full length. A later one is
 * shortened there, so that it ends on time.
 */
const LATE_MS_MAX = 10_000
/** The time for which a kill fault without a duration is retried. */
const ONCE_WITHIN_MS = 120_000

/**
 * Describes all committees of a network from the placement and proposers in a fault's order, so
 * that the hub and each member see the same.
 */
export function describeCommittees(
  network: Pick<NetworkPlan, 'shards' | 'validatorsPerShard' | 'protocol' | 'setup' | 'tolerates'>,
  { placement, proposers = [] }: Pick<FaultOrder, 'placement' | 'proposers'>,
): readonly ObservedCommittee[] {
  const { shards, validatorsPerShard } = network
  const placed = placement && computePlacement({ spec: { shards, validatorsPerShard, placement } })
  const parts = Map.groupBy(placed ?? [], ({ shard }) => shard)
  const proposerOf = new Map(
    proposers.flatMap((text) => {
      const [name = '', shard] = text.split('@')
      return parseTargetNames([name]).map((id) => [Number(shard ?? id.shard), id] as const)
    }),
  )
  return Array.from({ length: shards }, (_, shard) => ({
    shard,
    size: validatorsPerShard,
    proposer: proposerOf.get(shard) ?? null,
    hasDrawnSeats: hasDrawnSeats(network),
    ...(network.setup !== undefined && { hasOwnQuorum: true, tolerated: countTolerated(network) }),
    parts: parts.get(shard) ?? [],
  }))
}

/** Formats a shard's proposer for a fault's order: `1/2`, or `1/2@0` if it has moved to shard 0. */
export function proposerName(id: FaultTarget, shard: number): string {
  return id.shard === shard ? targetName(id) : `${targetName(id)}@${shard}`
}

/**
 * Computes when a member cluster's work on a fault ends, in Unix milliseconds. The duration counts
 * from the first validator that the member hits, as on one machine.
 * @param firstHitMs if omitted, the result is the latest possible end.
 */
export function computeFaultEndMs(
  fault: FaultPlan,
  order: FaultOrder,
  firstHitMs = Infinity,
): number {
  const orderedMs = Date.parse(order.time)
  const { forMs } = parseFaultWindow(fault)
  if (forMs === 0) return orderedMs + ONCE_WITHIN_MS
  return Math.min(firstHitMs, orderedMs + LATE_MS_MAX) + forMs
}

/** Formats a time as RFC 3339 with milliseconds. */
export function formatTimestampMs(ms: number): string {
  return new Date(ms).toISOString()
}

/** Parses an optional RFC 3339 time into Unix milliseconds. */
export function parseTimestampMs(moment: string | undefined): number | undefined {
  return moment === undefined ? undefined : Date.parse(moment)
}
