/**
 * Decides whether each shard of the serving network commits. A member judges only its own part of a
 * shard, so the hub combines the parts in all clusters. It takes only a current status as proof.
 */
import { type Availability, describeMissingQuorum } from '@shardnet/node/observe'
import { countQuorum } from '../network/network-plan.ts'
import { areSeatsMixed } from '../shard/shard-health.ts'
import { findStaleStatusCause } from './staleness.ts'
import {
  readMemberReport,
  type ReportedShard,
  servingShards,
  type StatusSnapshot,
} from './status-snapshot.ts'

/** The availability of one shard over all its clusters, with the details in sentences. */
export interface ShardAvailability {
  readonly shard: number
  readonly reason: Availability
  readonly message: string
}

type Found = Omit<ShardAvailability, 'shard'>

/**
 * Whether a resharding has closed the serving network to transactions, or has moved the clients to
 * a successor whose pods are not reported ready yet.
 */
export function isPaused(snapshot: StatusSnapshot): boolean {
  const { serving, resharding } = snapshot.hub.plan
  if (resharding?.phase === 'starting' && lacksReadyPods(snapshot)) return true
  return resharding?.phase !== 'standby' && resharding?.from.generation === serving.generation
}

function lacksReadyPods(snapshot: StatusSnapshot): boolean {
  const needed = countQuorum(snapshot.hub.plan.serving)
  const byShard = Map.groupBy(servingShards(snapshot), ({ plan }) => plan.shard)
  return byShard.values().some((parts) => countReady(parts) < needed)
}

function countReady(parts: readonly ReportedShard[]): number {
  return parts.reduce((sum, { status }) => sum + (status.readyValidators ?? 0), 0)
}

/** Judges the availability of each shard of the serving network. */
export function judgeEachShard(snapshot: StatusSnapshot): ShardAvailability[] {
  const byShard = Map.groupBy(servingShards(snapshot), ({ plan }) => plan.shard)
  return Array.from({ length: snapshot.hub.plan.serving.shards }, (_, shard) => ({
    shard,
    ...combineParts(snapshot, byShard.get(shard) ?? []),
  }))
}

function combineParts(snapshot: StatusSnapshot, parts: readonly ReportedShard[]): Found {
  if (isPaused(snapshot) || parts.some(({ status }) => (status.drain?.round ?? 'open') !== 'open'))
    return {
      reason: 'Resharding',
      message: 'It was stopped for a resharding, and has not resumed.',
    }
  const seen = parts.filter((part) => findStaleStatusCause(snapshot, part) === null)
  const reports = seen.flatMap((part) => readMemberReport(part).availability ?? [])
  const findReport = (...reasons: readonly Availability[]): Found | undefined =>
    reasons.flatMap((reason) =>
      reports.filter((each) => each.reason === reason).map(({ message }) => ({ reason, message })),
    )[0]
  const committing = findReport('DiskLow', 'Committing')
  // A whole shard's member has weighed its ready pods already.
  if (committing !== undefined && parts.length === 1) return committing
  const [unseen] = parts.flatMap((part) => findStaleStatusCause(snapshot, part) ?? [])
  return (
    findMissingQuorum(snapshot, parts, seen) ??
    committing ??
    unseen ??
    findReport('NotCommitting', 'NoAnswer', 'NotObserved', 'Starting') ?? {
      reason: 'NotObserved',
      message: 'No block was seen yet.',
    }
  )
}

/** Finds that a shard lacks a quorum, even if all validators of its unseen parts are ready. */
function findMissingQuorum(
  { hub }: StatusSnapshot,
  parts: readonly ReportedShard[],
  seen: readonly ReportedShard[],
): Found | null {
  const { validatorsPerShard: size, predecessor } = hub.plan.serving
  const ready = countReady(seen)
  const uncounted = parts
    .filter((part) => !seen.includes(part))
    .reduce((sum, { plan }) => sum + plan.ordinals.count, 0)
  const needed = countQuorum(hub.plan.serving)
  if (ready + uncounted >= needed) return null
  if (parts.some(({ plan, status }) => areSeatsMixed(plan.network, status))) return null
  const message = describeMissingQuorum({ ready, size, needed })
  const hasStarted = parts.length > 0 && parts.every(({ status }) => status.activated === true)
  if (!hasStarted && predecessor === undefined) return { reason: 'Starting', message }
  if (parts.some(({ status }) => status.suspended === true)) return { reason: 'Starting', message }
  // Where no cause is known, the member's list of silent validators is the only lead.
  const [whole] = parts.length === 1 ? seen : []
  const lead = whole && readMemberReport(whole).problem
  return {
    reason: 'QuorumMissing',
    message: lead?.reason === 'QuorumMissing' ? lead.message : message,
  }
}
