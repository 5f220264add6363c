import {
  type Availability,
  AVAILABILITIES,
  EVERY_SHARD_COMMITS,
  sortBySeverity,
  isSymptomReason,
  judgeTestnet,
  type LinkProblem,
  sortProblemsBySpecificity,
  prefixShardName,
  describeMissingQuorum,
  describeCpuStarvation,
  type TestnetVerdict,
} from '@shardnet/node/observe'
import { quorumOf } from '@shardnet/protocol/wire'
import type { Condition } from '../../api/condition.ts'
import type { ShardRow, ShardStatus, TestnetStatus } from '../../api/testnet-status.ts'
import {
  type Cause,
  type ConditionUpdate,
  formatApiTimestamp,
  SUSPENDED,
} from '../kubernetes/conditions.ts'
import { explainRpcNodeNotServing } from '../network/rpc-node.ts'
import { areSeatsMixed } from '../shard/shard-health.ts'
import type { ShardPlan } from '../network/shard-plan.ts'
import { describeBrokenLinks, judgeLinks, type LinkVerdict } from './links.ts'
import {
  type ActiveFault,
  type ReportedShard,
  servingShards,
  type StatusSnapshot,
} from './status-snapshot.ts'

/** The age from which a Shard without a status shows that no member runs in its cluster. */
const UNCLAIMED_MS = 60_000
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

/** A shard's availability, as the reason and message of a condition. */
type Available = Cause & { readonly reason: Availability }

/** Returns the reason why a Shard's status may no longer be true; null if it is current. */
export function findStaleStatusCause(
  { clusters, nowMs }: StatusSnapshot,
  { plan, status }: ReportedShard,
): Available | null {
  if (clusters.find(({ name }) => name === plan.cluster)?.isReachable === false)
    return { reason: 'ClusterUnreachable', message: `${clusterSubject(plan)} cannot be reached.` }
  if (!isStatusStale(status, nowMs)) return null
  const message = `${clusterSubject(plan)} has not reported since ${sinceText(status, nowMs)}. Check its operator.`
  return { reason: 'StatusStale', message }
}

function clusterSubject({ cluster }: ShardPlan): string {
  return cluster === null ? "The hub's own cluster" : `Cluster "${cluster}"`
}

function findShardCondition({ status }: ReportedShard, wanted: string): Condition | undefined {
  return status.conditions?.find(({ type }) => type === wanted)
}

/**
 * The verdict on a testnet's availability and its main problem, with the messages for its
 * conditions.
 */
export interface TestnetHealth {
  readonly verdict: TestnetVerdict
  readonly available: ConditionUpdate
  /** The main problem of the testnet, with its message; null if nothing is wrong. */
  readonly obstacle: Obstacle | null
}

/**
 * Judges a testnet's availability and picks its main problem, from the findings of the member
 * clusters and of the hub.
 */
export function judgeHealth(snapshot: StatusSnapshot): TestnetHealth {
  const shards = combineShards(snapshot)
  const { links, isPartition } = findBrokenLinks(snapshot)
  const link = describeBrokenLinks(links, isPartition)
  const problems = listProblems(snapshot, shards, link)
  const reasons = problems.map(({ reason }) => reason)
  const verdict = judgeTestnet([{ reason: shards.reason, problem: null }], reasons, link)
  const { availability: reason } = verdict
  const message = reason === shards.reason ? shards.message : (link?.message ?? '')
  const available = { type: 'Available', status: AVAILABILITIES[reason].status, reason, message }
  const obstacle = problems.find((each) => each.reason === verdict.problem)
  if (obstacle === undefined) return { verdict, available, obstacle: null }
  // A broken link and a fault are mentioned beside any other cause, and a fault after its effect.
  const fault = faultCause(snapshot.faults ?? [])
  const effects = problems.filter(
    (each) => each.reason === 'CpuStarved' || isSymptomReason(each.reason),
  )
  const effect =
    obstacle.reason === 'FaultActive' ? sortProblemsBySpecificity(effects)[0] : undefined
  const messages = [effect, obstacle, link, fault].flatMap((each) => each?.message ?? [])
  return {
    verdict,
    available,
    obstacle: { ...obstacle, message: [...new Set(messages)].join(' ') },
  }
}

/**
 * Finds a testnet's broken network links, from the Shards whose status is current and from the RPC
 * node's report.
 */
export function findBrokenLinks(snapshot: StatusSnapshot): LinkVerdict {
  const { desired, hub, rpcReport, hubCluster = null } = snapshot
  const { generation } = hub.plan.serving
  const pod = `${desired.metadata.name}-rpc-0`
  const failures = rpcReport?.serving === generation ? rpcReport.unreachable : undefined
  const unreachable = (failures ?? []).map((failure) => ({ ...failure, pod }))
  const parts = listKeptShards(snapshot).filter(
    (part) => findStaleStatusCause(snapshot, part) === null,
  )
  return judgeLinks(parts, { cluster: hubCluster, generation, unreachable })
}

/** The Shards of the generations that serve or are wanted. */
function listKeptShards({ hub, shards, older = [] }: StatusSnapshot): readonly ReportedShard[] {
  const kept = keptGenerations(hub)
  return [...shards, ...older.filter(({ plan }) => kept.has(plan.network.generation))]
}

function keptGenerations({ plan: { serving, sets } }: StatusSnapshot['hub']): ReadonlySet<number> {
  return new Set([serving, ...sets.map(({ network }) => network)].map((each) => each.generation))
}

/** Whether a resharding has closed the serving network to transactions. */
function isPaused({ serving, resharding }: StatusSnapshot['hub']['plan']): boolean {
  return resharding?.phase !== 'standby' && resharding?.from.generation === serving.generation
}

function isStopped({ status }: ReportedShard): boolean {
  return (status.drain?.round ?? 'open') !== 'open'
}

/** Judges the availability of each shard of the serving network. */
export function judgeEachShard(snapshot: StatusSnapshot): (Available & { shard: number })[] {
  const { plan } = snapshot.hub
  const byShard = Map.groupBy(servingShards(snapshot), (part) => part.plan.shard)
  return Array.from({ length: plan.serving.shards }, (_, shard) => {
    const parts = byShard.get(shard) ?? []
    if (isPaused(plan) || parts.some(isStopped)) return { shard, reason: 'Resharding', message: '' }
    return { shard, ...shardAvailability(snapshot, parts) }
  })
}

/** The gravest availability among the shards of the network that serves. */
function combineShards(snapshot: StatusSnapshot): Available {
  const { resharding } = snapshot.hub.plan
  if (resharding !== null && isPaused(snapshot.hub.plan)) {
    const message = `Neither generation takes transactions. ${resharding.message}`
    return { reason: 'Resharding', message }
  }
  const sets = servingShards(snapshot)
  const stopped = sets.find(isStopped)
  if (stopped !== undefined) {
    const message = `Shard ${stopped.plan.shard} was stopped for a resharding, and has not resumed.`
    return { reason: 'Resharding', message }
  }
  const out = sortBySeverity(
    judgeEachShard(snapshot).filter(({ reason }) => reason !== 'Committing'),
  )
  if (out[0] === undefined) {
    const starved = sets.find(({ status }) => status.cpuWaitPercent !== undefined)
    const note = starved
      ? ` Shard ${starved.plan.shard} is slow. ${describeCpuStarvation((starved.status.cpuWaitPercent ?? 0) / 100)}`
      : ''
    const message = `${EVERY_SHARD_COMMITS}${note}`
    return { reason: 'Committing', message }
  }
  const { shard, reason } = out[0]
  const message = prefixShardName(`Shard ${shard}`, out, out[0].message)
  return { reason, message }
}

/** The availability of one shard, from its parts in all clusters. */
function shardAvailability(snapshot: StatusSnapshot, parts: readonly ReportedShard[]): Available {
  const { validatorsPerShard, predecessor } = snapshot.hub.plan.serving
  const seen = parts.filter((part) => findStaleStatusCause(snapshot, part) === null)
  const [unseen] = parts.flatMap((part) => findStaleStatusCause(snapshot, part) ?? [])
  const conditions = seen.flatMap((part) => findShardCondition(part, 'Available') ?? [])
  const said = (reason: Availability): Available | undefined => {
    const found = conditions.find((each) => each.reason === reason)
    return found && { reason, message: found.message }
  }
  const committing = said('DiskLow') ?? said('Committing')
  // A whole shard's member has weighed its ready pods already.
  if (committing !== undefined && parts.length === 1) return committing
  const ready = seen.reduce((sum, { status }) => sum + (status.readyValidators ?? 0), 0)
  const uncounted = parts
    .filter((part) => !seen.includes(part))
    .reduce((sum, { plan }) => sum + plan.ordinals.count, 0)
  const quorum = quorumOf(validatorsPerShard)
  const isMixed = parts.some(({ plan, status }) => areSeatsMixed(plan.network, status))
  if (ready + uncounted < quorum && !isMixed) {
    const hasStarted = parts.length > 0 && parts.every(({ status }) => status.activated === true)
    const isResuming = parts.some(({ status }) => status.suspended === true)
    const reason =
      (hasStarted || predecessor !== undefined) && !isResuming ? 'QuorumMissing' : 'Starting'
    // Where no cause is known, the member's list of silent validators is the only lead.
    const [part] = parts.length === 1 ? seen : []
    const lead = part && findShardCondition(part, 'Degraded')
    if (reason === 'QuorumMissing' && lead?.reason === reason)
      return { reason, message: lead.message }
    const message = describeMissingQuorum({ ready, size: validatorsPerShard, needed: quorum })
    return { reason, message }
  }
  const unknown = { reason: 'NotObserved', message: 'No block was seen yet.' } as const
  return (
    committing ??
    unseen ??
    said('NotCommitting') ??
    said('NoAnswer') ??
    said('NotObserved') ??
    said('Starting') ??
    unknown
  )
}

export interface Obstacle extends Cause {
  /** Whether the testnet's problem needs a person to resolve it; if absent, its reason decides. */
  readonly isStalled?: boolean
}

/** Everything that is wrong with a testnet. Of several causes, the one to name comes first. */
function listProblems(
  snapshot: StatusSnapshot,
  shards: Available,
  link: LinkProblem | null,
): readonly Obstacle[] {
  const { blockers, plan } = snapshot.hub
  const cut = plan.cutCheck?.held ? plan.cutCheck : null
  const found = withKeyProblem(shardObstacle(snapshot), snapshot.keyProblem)
  const rpcNode = findRpcNodeCause(snapshot)
  const ofValidators = [
    cut?.result === 'Failed'
      ? { reason: 'CutCheckFailed', message: cut.message, isStalled: true }
      : null,
    blockers.find(({ reason }) => reason !== 'RollingOut') ?? plan.resharding?.problem,
    // The hub sees the symptom of a whole shard, and a member only that of its part.
    isSymptomReason(shards.reason) ? shards : null,
    isSymptomReason(shards.reason) && isSymptomReason(found?.reason ?? '') ? null : found,
    link && { reason: 'LinkDown', message: link.message },
    faultCause(snapshot.faults ?? []),
    cut?.result === 'NotChecked' ? { reason: 'CutNotChecked', message: cut.message } : null,
  ].flatMap((problem) => problem ?? [])
  if (ofValidators.length > 0) return ofValidators
  return [snapshot.rpcProblem ?? (rpcNode?.reason === 'RpcNodeFails' ? rpcNode : [])].flat()
}

/**
 * Why the RPC node does not serve the testnet; null if it does, or was not asked. That is expected
 * at the end of a start, a rollout or a resharding, and a failure at any other time.
 */
export function findRpcNodeCause({
  rpcReport,
  hub,
  desired,
  before,
}: StatusSnapshot): Cause | null {
  if (rpcReport === undefined) return null
  const message =
    rpcReport === null
      ? `The RPC node does not answer. See: kubectl describe pod ${desired.metadata.name}-rpc-0`
      : explainRpcNodeNotServing(rpcReport, hub.plan.serving.generation)
  const was = before.conditions?.find(({ type }) => type === 'Progressing')
  const wasServing = was?.status === 'False' && was.reason !== SUSPENDED.reason
  const reason = wasServing ? 'RpcNodeFails' : 'StartingRpcNode'
  return message === null ? null : { reason, message }
}

/**
 * Combines the problem that a Shard reports with a problem of the validators' keys, which explains
 * an unready validator.
 */
function withKeyProblem(found: Cause | null, ofKeys: Cause | undefined): Cause | null {
  if (ofKeys === undefined) return found
  if (found === null || isSymptomReason(found.reason) || found.reason === 'ValidatorJoining')
    return ofKeys
  return { ...found, message: `${found.message} ${ofKeys.message}` }
}

function faultCause(faults: readonly ActiveFault[]): Cause | null {
  const [last] = faults.toSorted((one, other) => other.endMs - one.endMs)
  if (last === undefined) return null
  const more = faults.length > 1 ? `, and ${faults.length - 1} more` : ''
  const message = `Fault ${last.name} (${last.action}) is active until ${formatApiTimestamp(last.endMs)}${more}.`
  return { reason: 'FaultActive', message }
}

function shardObstacle(snapshot: StatusSnapshot): Cause | null {
  const { resharding } = snapshot.hub.plan
  const troubled = sortProblemsBySpecificity(
    listKeptShards(snapshot).flatMap((shard) => {
      const bad = reportedShardProblem(snapshot, shard)
      return bad === null ? [] : [{ ...bad, plan: shard.plan }]
    }),
  )
  const [first] = troubled
  if (first === undefined) return null
  const { shard, network } = first.plan
  const of = keptGenerations(snapshot.hub).size === 1 ? '' : ` of generation ${network.generation}`
  const isSpared =
    resharding?.phase === 'standby' && network.generation !== resharding.from.generation
  const meanwhile = isSpared
    ? ` Generation ${resharding.from.generation} keeps the ledger meanwhile.`
    : ''
  const byShard = Map.groupBy(troubled, ({ plan }) => `${plan.network.generation}/${plan.shard}`)
  const affected = [...byShard.values()].flatMap(([part]) => part ?? [])
  const message = prefixShardName(`Shard ${shard}${of}`, affected, `${first.message}${meanwhile}`)
  return { reason: first.reason, message }
}

function reportedShardProblem(snapshot: StatusSnapshot, shard: ReportedShard): Cause | null {
  const { plan, status, ageMs } = shard
  const unseen = findStaleStatusCause(snapshot, shard)
  if (unseen !== null) return unseen
  if (status.conditions === undefined && ageMs >= UNCLAIMED_MS) return noMember(plan)
  const degraded = findShardCondition(shard, 'Degraded')
  if (degraded?.status !== 'True') return null
  // Whether the whole shard has a quorum and commits, its other parts decide as well.
  const isPart = plan.ordinals.count < plan.network.validatorsPerShard
  const ofPart: Readonly<Record<string, string>> = {
    QuorumMissing: 'ValidatorsNotReady',
    NotCommitting: 'ValidatorsBehind',
  }
  const { reason } = degraded
  const message = addContextToAdvice(degraded.message, plan, snapshot)
  if (!isPart) return { reason, message }
  return { reason: ofPart[reason] ?? reason, message: `In ${plan.cluster}: ${message}` }
}

/**
 * Adds `--context CONTEXT-OF-<cluster>` to the kubectl commands in a member's message, for the
 * reader to fill in: only their kubeconfig has the context's name. The message is read in the hub,
 * which may have another node or pod of the same name.
 */
function addContextToAdvice(
  message: string,
  { cluster }: ShardPlan,
  { hubCluster }: StatusSnapshot,
): string {
  if (cluster === null || cluster === hubCluster) return message
  return message.replaceAll('kubectl ', `kubectl --context CONTEXT-OF-${cluster} `)
}

function noMember(plan: ShardPlan): Cause {
  const role = plan.cluster === null ? 'both' : 'member'
  const message = `${clusterSubject(plan)} has no operator with the member role: install or upgrade the chart there with --set role=${role}.`
  return { reason: 'NoMember', message }
}
