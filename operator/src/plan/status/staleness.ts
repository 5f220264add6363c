/** Decides whether a status is still current. It stays as it is while its operator is away. */
import type { ShardRow, ShardStatus, TestnetStatus } from '../../api/testnet-status.ts'
import type { ShardPlan } from '../network/shard-plan.ts'
import type { ReportedShard, StatusSnapshot } from './status-snapshot.ts'

/**
 * The age from which a status is stale. A member renews it every 30 to 40 seconds, and a change of
 * leader takes 15 more.
 */
const STALE_AFTER_MS = 90_000

/** Whether a status is too old, or so far ahead of `nowMs` that its age is unknown. */
export function isStatusStale(
  { observedTime = '' }: Pick<ShardStatus, 'observedTime'>,
  nowMs: number,
): boolean {
  return Math.abs(nowMs - Date.parse(observedTime)) >= STALE_AFTER_MS
}

function sinceText({ observedTime: time = '' }: ShardStatus | TestnetStatus, nowMs: number) {
  return Date.parse(time) <= nowMs ? time : `an unknown time (${time} lies in the future)`
}

/**
 * Returns a Testnet's status, marked as unknown if it is stale at `nowMs`. An operator cannot
 * report its own absence, so a stale status gets the state `Unknown: StatusStale`, loses its rate
 * and p99, and has only Unknown conditions.
 */
export function markStatusIfStale(status: TestnetStatus, nowMs: number): TestnetStatus {
  if (!isStatusStale(status, nowMs)) return status
  const {
    committedPerSecond: _rate,
    p99: _p99,
    ready: _shownReady,
    readyValidators: _count,
    conditions = [],
    ...rest
  } = status
  const message = `No operator has observed the testnet since ${sinceText(status, nowMs)}, when it was "${status.state}". Check the operator.`
  const unknown = { status: 'Unknown', reason: 'StatusStale', message } as const
  const stale = conditions.map((each) => ({ ...each, ...unknown }))
  const byShard = status.byShard?.map((row): ShardRow => {
    const { readyValidators: _ready, committedPerSecond: _rowRate, lag: _lag, ...lasting } = row
    return { ...lasting, state: 'unknown' }
  })
  const clusters = status.clusters?.map(({ readyValidators: _ready, ...lasting }) => lasting)
  const state = 'Unknown: StatusStale'
  return {
    ...rest,
    state,
    message,
    conditions: stale,
    ...(byShard && { byShard }),
    ...(clusters && { clusters }),
  }
}

/** Returns the reason why a Shard's status may no longer be true; null if it is current. */
export function findStaleStatusCause(
  { clusters, nowMs }: StatusSnapshot,
  { plan, status }: ReportedShard,
): { readonly reason: 'ClusterUnreachable' | 'StatusStale'; readonly message: string } | null {
  if (clusters.find(({ name }) => name === plan.cluster)?.isReachable === false)
    return { reason: 'ClusterUnreachable', message: `${clusterSubject(plan)} cannot be reached.` }
  if (!isStatusStale(status, nowMs)) return null
  const message = `${clusterSubject(plan)} has not reported since ${sinceText(status, nowMs)}. Check its operator.`
  return { reason: 'StatusStale', message }
}

/** Names a Shard's cluster at the start of a sentence. */
export function clusterSubject({ cluster }: ShardPlan): string {
  return cluster === null ? "The hub's own cluster" : `Cluster "${cluster}"`
}
