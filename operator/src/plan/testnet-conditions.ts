import { quorumOf } from '@shardnet/protocol/wire'
import type { ShardStatus, TestnetStatus } from '../api/testnet-status.ts'
import type { Testnet } from '../api/testnet.ts'
import { type Cause, kstatusConditions, type ConditionUpdate } from './conditions.ts'
import type { Blocker, HubPlan, ObservedCluster } from './hub-plan.ts'
import type { PodProblem } from './pod-problem.ts'
import { placeOf, type ShardPlan } from './shard-plan.ts'

/** One Shard object of a testnet, with what its member says. */
export interface ReportedShard {
  readonly plan: ShardPlan
  readonly status: ShardStatus
  /** The status is about what the Shard was last told to be. */
  readonly isReported: boolean
  /** Since the Shard was made. */
  readonly ageMs: number
}

/** What a status is made from. */
export interface StatusSnapshot {
  readonly desired: Testnet
  readonly hub: HubPlan
  /** Shards of the wanted generation. */
  readonly shards: readonly ReportedShard[]
  /** Those of the generations before it. */
  readonly older?: readonly ReportedShard[]
  readonly clusters: readonly (ObservedCluster & { readonly pricePerHour: string | null })[]
  /** Identity of the network that serves; null while it is not made. */
  readonly networkId: string | null
  /** When the predecessor of that network stopped, where its record says so. */
  readonly stoppedAtMs?: number | undefined
  readonly image: string
  readonly before: TestnetStatus
  readonly nowMs: number
}

const STEADY_AFTER_MS = 60_000
/** A member says something of a Shard long before. */
const UNCLAIMED_MS = 60_000

/** Reasons that waiting does not cure; they set the condition `Stalled`. */
const STALLED_REASONS: ReadonlySet<string> = new Set([
  'ClusterUnknown',
  'DisksTooSmall',
  'ImageCannotStart',
  'ImageMissing',
  'NoMember',
  'NodePortsExhausted',
  'ValidatorFails',
] satisfies (Blocker['reason'] | PodProblem['reason'] | 'NoMember')[])

/** All Shards of the generation that serves. */
export function servingShards({
  hub,
  shards,
  older = [],
}: StatusSnapshot): readonly ReportedShard[] {
  const { generation } = hub.plan.serving
  return [...shards, ...older].filter(({ plan }) => plan.network.generation === generation)
}

/**
 * What the conditions say: Ready, Available, Progressing, Degraded, Steady, and the two that
 * kstatus knows.
 */
export function testnetConditions(snapshot: StatusSnapshot): readonly ConditionUpdate[] {
  const { hub } = snapshot
  if (hub.plan.ending !== null) return endedConditions(snapshot, hub.plan.ending)
  const ready = hub.plan.conditions.filter(({ type }) => type === 'Ready')
  const progressing = progressingCondition(snapshot)
  const obstacle = obstacleOf(snapshot)
  const degraded = degradedCondition(snapshot, obstacle)
  const isStuck = obstacle?.isStalled ?? STALLED_REASONS.has(obstacle?.reason ?? '')
  return [
    ...ready,
    availableCondition(snapshot),
    progressing,
    degraded,
    steadyCondition(snapshot, [...ready, progressing, degraded]),
    ...kstatusConditions({
      moving: progressing.status === 'True' ? progressing : null,
      stuck: isStuck ? obstacle : null,
    }),
  ]
}

/** The short text of the STATUS column of a Testnet. */
export function testnetState(snapshot: StatusSnapshot): string {
  const { hub, shards, desired } = snapshot
  const { ending, network, serving, endsInMs, resharding } = hub.plan
  if (ending !== null) return isGone(snapshot) ? 'Ended' : 'Ending'
  const obstacle = obstacleOf(snapshot)
  if (obstacle !== null) return `Degraded: ${obstacle.reason}`
  if (desired.spec.paused) return 'Paused'
  if (resharding !== null)
    return `Resharding: ${resharding.phase} ${resharding.done}/${resharding.total}`
  const wanted = network.shards * network.validatorsPerShard
  const countOf = (count: 'readyValidators' | 'updatedValidators'): string =>
    `${shards.reduce((sum, { status }) => sum + (status[count] ?? 0), 0)}/${wanted}`
  if (serving.generation !== network.generation) return `Replacing ${countOf('readyValidators')}`
  const activated = shards.filter(({ status }) => status.activated === true)
  // A successor takes over with a quorum, and the testnet goes on.
  const isFirstStart =
    network.predecessor === undefined && activated.length < hub.plan.shards.length
  if (isFirstStart) return `Starting ${countOf('readyValidators')}`
  const available = availableCondition(snapshot)
  if (available.status === 'Unknown') return `Unknown: ${available.reason}`
  if (available.status === 'False') return 'Unavailable'
  if (progressingCondition(snapshot).reason === 'RollingOut')
    return `Updating ${countOf('updatedValidators')}`
  return endsInMs === null ? 'Available' : `Ends in ${Math.ceil(endsInMs / 60_000)}m`
}

/** Whether every shard of the network that serves can commit: what users of a testnet ask. */
function availableCondition(snapshot: StatusSnapshot): ConditionUpdate {
  const { serving, resharding } = snapshot.hub.plan
  if (resharding?.phase !== 'standby' && resharding?.from.generation === serving.generation) {
    const message = `Neither generation takes transactions. ${resharding.message}`
    return { type: 'Available', status: 'False', reason: 'Resharding', message }
  }
  const stopped = servingShards(snapshot).find(
    ({ status }) => (status.drain?.round ?? 'open') !== 'open',
  )
  if (stopped !== undefined) {
    const message = `Shard ${stopped.plan.shard} was stopped for a resharding, and has not resumed.`
    return { type: 'Available', status: 'False', reason: 'Resharding', message }
  }
  const { shards, validatorsPerShard } = serving
  const quorum = quorumOf(validatorsPerShard)
  const isAway = new Map(snapshot.clusters.map(({ name, isReachable }) => [name, !isReachable]))
  const ready = Array.from({ length: shards }, () => 0)
  const unseen = Array.from({ length: shards }, () => 0)
  for (const { plan, status } of servingShards(snapshot)) {
    const isUnseen = isAway.get(plan.cluster) ?? false
    const count = isUnseen ? plan.ordinals.count : (status.readyValidators ?? 0)
    const counts = isUnseen ? unseen : ready
    counts[plan.shard] = (counts[plan.shard] ?? 0) + count
  }
  const missing = ready.flatMap((count, shard) => (count < quorum ? [{ shard, count }] : []))
  const [first] = missing
  if (first === undefined) {
    const message = 'Every shard has a quorum of ready validators.'
    return { type: 'Available', status: 'True', reason: 'QuorumInEveryShard', message }
  }
  const surely = missing.find(({ shard, count }) => count + (unseen[shard] ?? 0) < quorum)
  const { shard, count } = surely ?? first
  const more = missing.length > 1 ? `, and ${missing.length - 1} more shards have too few` : ''
  const message = `Shard ${shard} has ${count} of the ${quorum} ready validators that it needs to commit${more}.`
  if (surely !== undefined)
    return { type: 'Available', status: 'False', reason: 'QuorumMissing', message }
  const why = `${message} The others are in clusters that cannot be reached.`
  return { type: 'Available', status: 'Unknown', reason: 'ClusterUnreachable', message: why }
}

function steadyCondition(
  { before, nowMs }: StatusSnapshot,
  [ready, progressing, degraded]: readonly ConditionUpdate[],
): ConditionUpdate {
  const forMs = (type: string, status: string): number => {
    const since = before.conditions?.find((each) => each.type === type)
    return since?.status === status ? nowMs - Date.parse(since.lastTransitionTime) : 0
  }
  const calmMs = Math.min(forMs('Ready', 'True'), forMs('Progressing', 'False'))
  const isCalm = progressing?.status === 'False' && degraded?.status === 'False'
  const isSteady = isCalm && ready?.status === 'True' && calmMs >= STEADY_AFTER_MS
  return {
    type: 'Steady',
    status: isSteady ? 'True' : 'False',
    reason: isSteady ? 'Stable' : 'Changing',
    message: isSteady
      ? 'All validators are ready and nothing has changed for a minute: measurements can be trusted.'
      : 'The testnet has not yet been ready and unchanged for a minute.',
  }
}

/** A rollout leaves all ready most of the time, and moves all the same. */
function progressingCondition({ hub, shards }: StatusSnapshot): ConditionUpdate {
  const planned = hub.plan.conditions.find(({ type }) => type === 'Progressing')
  const creation = hub.actions.find((action) => action.kind === 'createNetwork')
  if (creation !== undefined) {
    const { generation, shards: count, validatorsPerShard } = creation.network
    const message = `Keys and genesis of generation ${generation} are being generated, for ${count * validatorsPerShard} validators.`
    return { type: 'Progressing', status: 'True', reason: 'CreatingGenesis', message }
  }
  if (planned?.status === 'True') return planned
  const changed = new Set(
    hub.actions.flatMap((each) => (each.kind === 'applyShard' ? [placeOf(each.shard)] : [])),
  )
  const rolling = shards.filter(
    ({ plan, status, isReported }) =>
      status.activated === true &&
      (!isReported ||
        changed.has(placeOf(plan)) ||
        status.updatedValidators !== plan.ordinals.count),
  )
  if (rolling.length === 0) {
    const message = planned?.message ?? 'The object matches its specification.'
    return { type: 'Progressing', status: 'False', reason: 'UpToDate', message }
  }
  const [first] = rolling
  const more = rolling.length > 1 ? ` and ${rolling.length - 1} more` : ''
  const message = `Validators of shard ${first?.plan.shard}${more} are being replaced, a few at a time.`
  return { type: 'Progressing', status: 'True', reason: 'RollingOut', message }
}

interface Obstacle extends Cause {
  /** Left out, its reason says so. */
  readonly isStalled?: boolean
}

/** What keeps the testnet from being as it is wanted; null where nothing does but time. */
function obstacleOf({ hub, shards, older = [] }: StatusSnapshot): Obstacle | null {
  const { resharding, sets } = hub.plan
  const blocker = hub.blockers.find(({ reason }) => reason !== 'RollingOut') ?? resharding?.problem
  if (blocker !== undefined && blocker !== null) return blocker
  const kept = new Set(sets.map(({ network }) => network.generation))
  const others = older.filter(({ plan }) => kept.has(plan.network.generation))
  const broken = [...shards, ...others].flatMap((shard) => {
    const { plan, status, ageMs } = shard
    const isUnclaimed = status.conditions === undefined && ageMs >= UNCLAIMED_MS
    const bad = isUnclaimed
      ? noMember(plan)
      : status.conditions?.find((each) => each.type === 'Degraded' && each.status === 'True')
    return bad === undefined ? [] : [{ plan, bad }]
  })
  const [first] = broken
  if (first === undefined) return null
  const more = broken.length > 1 ? ` (and ${broken.length - 1} more shards)` : ''
  const { shard, network } = first.plan
  const of = resharding === null ? '' : ` of generation ${network.generation}`
  const isSpared =
    resharding?.phase === 'standby' && network.generation !== resharding.from.generation
  const meanwhile = isSpared
    ? ` Generation ${resharding.from.generation} keeps the ledger meanwhile.`
    : ''
  const message = `Shard ${shard}${of}: ${first.bad.message}${more}${meanwhile}`
  return { reason: first.bad.reason, message }
}

/**
 * A placement that one cluster's loss would stop is told here as well, though nothing is wrong yet.
 */
function degradedCondition({ hub }: StatusSnapshot, obstacle: Cause | null): ConditionUpdate {
  if (obstacle !== null) {
    const { reason, message } = obstacle
    return { type: 'Degraded', status: 'True', reason, message }
  }
  const planned = hub.plan.conditions.find(({ type }) => type === 'Degraded')
  const fine = { type: 'Degraded', reason: 'AsExpected', message: 'No problem was found.' }
  return planned ?? { ...fine, status: 'False' }
}

function noMember({ cluster }: ShardPlan): Cause {
  const place = cluster === null ? "the hub's own cluster" : `Cluster "${cluster}"`
  const role = cluster === null ? 'both' : 'member'
  const message = `no operator with the member role is running in ${place}: install or upgrade the chart there with --set role=${role}.`
  return { reason: 'NoMember', message }
}

/** Of a testnet that is taken down. */
export function isGone({ hub, shards, older = [] }: StatusSnapshot): boolean {
  return hub.plan.ending !== null && shards.length + older.length === 0
}

function endedConditions(snapshot: StatusSnapshot, ending: string): readonly ConditionUpdate[] {
  const message = `The testnet is taken down because ${ending}.`
  const cause = { reason: isGone(snapshot) ? 'TakenDown' : 'TakingDown', message }
  const [blocker] = snapshot.hub.blockers
  const takenDown = { reason: 'TakenDown', message }
  return [
    { type: 'Ready', status: 'False', ...takenDown },
    { type: 'Available', status: 'False', ...takenDown },
    { type: 'Progressing', status: isGone(snapshot) ? 'False' : 'True', ...cause },
    blocker === undefined
      ? { type: 'Degraded', status: 'False', ...takenDown }
      : { type: 'Degraded', status: 'True', reason: blocker.reason, message: blocker.message },
    { type: 'Steady', status: 'False', ...takenDown },
    ...kstatusConditions(
      isGone(snapshot) ? { moving: null, stuck: cause } : { moving: cause, stuck: null },
    ),
  ]
}
