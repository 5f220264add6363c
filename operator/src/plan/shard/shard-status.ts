import { ShardStatus } from '../../api/testnet-status.ts'
import {
  buildDegradedCondition,
  lacksQuorum,
  mergeConditions,
  formatApiTimestamp,
  combineReadyAndAvailable,
  SUSPENDED,
  SUSPENDING,
  type ConditionUpdate,
} from '../kubernetes/conditions.ts'
import { hasDrawnSeats } from '../network/network-plan.ts'
import { isActivated, assessShardHealth, hasValidatorAnswered } from './shard-health.ts'
import { deriveShardPhase } from './shard-phase.ts'
import type { ShardSnapshot } from './shard-snapshot.ts'

/**
 * The image of a Shard that names none. It stays fixed once a validator has worked with it, so that
 * an upgrade of the operator restarts none of them; until then a wrong image can be put right in
 * the operator's chart. A ledger keeps its image through a resharding.
 * @param inherited that of the predecessor's Shards in this cluster
 * @param isAdopted whether the Shard was restored, and so has lost the status that says so
 */
export function resolveDefaultImage(
  { shard, set, before }: Pick<ShardSnapshot, 'shard' | 'set' | 'before'>,
  operatorImage: string,
  inherited?: string,
  isAdopted = false,
): string {
  const hasWorked =
    before.activated === true || before.lastCommitTime !== undefined || (set?.ready ?? 0) > 0
  if (!hasWorked && !isAdopted && shard.spec.network.predecessor === undefined) return operatorImage
  // If no operator has reported the image yet, it is only in the StatefulSet.
  const found = shard.spec.image === undefined ? set?.image : undefined
  return before.defaultImage ?? found ?? inherited ?? operatorImage
}

/** The status of a Shard without its conditions, rounded as it is shown. */
export function computeShardStatusFields(snapshot: ShardSnapshot): Omit<ShardStatus, 'conditions'> {
  const { shard, set, figures, polls, before } = snapshot
  const validators = shard.spec.ordinals.count
  const ready = set?.ready ?? 0
  const commit =
    figures.lastCommitMs === null ? before.lastCommitTime : formatApiTimestamp(figures.lastCommitMs)
  const accounts = figures.accounts ?? before.accounts
  const lastHeight = before.height === undefined ? {} : { height: before.height }
  const revision = findReachedRevision(snapshot)
  // Where no validator was ever reached nothing is claimed that could go stale, so nothing is
  // written.
  const isObserved = polls !== null && hasValidatorAnswered(snapshot)
  const p99 = `${figures.isP99Above === true ? '>' : '<'}${twoDigits(figures.p99Ms ?? 0)}ms`
  const health = assessRolloutAndHealth(snapshot)
  const status = {
    ...(isObserved ? { observedTime: formatApiTimestamp(polls.atMs) } : {}),
    ...(revision === undefined ? {} : { revision }),
    validators,
    readyValidators: ready,
    updatedValidators: set?.isCurrent === true ? set.updated : 0,
    ready: `${ready}/${validators}`,
    activated: before.activated === true || isActivated(snapshot),
    ...(before.suspended === true && !isActivated(snapshot) && { suspended: true }),
    ...(snapshot.defaultImage === '' ? {} : { defaultImage: snapshot.defaultImage }),
    ...(snapshot.recovery?.reason === 'VolumeLost' && { deletedClaim: true }),
    ...(snapshot.isDraining ? { draining: true } : {}),
    ...(figures.height === null ? lastHeight : validStatusField('height', figures.height)),
    ...(figures.lag === null ? {} : validStatusField('lag', figures.lag)),
    ...(figures.committedPerSecond === null
      ? {}
      : validStatusField('committedPerSecond', twoDigits(figures.committedPerSecond))),
    ...(figures.p99Ms === null ? {} : validStatusField('p99', p99)),
    ...(commit === undefined ? {} : { lastCommitTime: commit }),
    ...(snapshot.exposedValidators.length === 0
      ? {}
      : { exposedValidators: snapshot.exposedValidators }),
    ...(accounts === undefined ? {} : { accounts }),
    ...(health.starvation === null
      ? {}
      : { cpuWaitPercent: 10 * Math.round(10 * health.starvation) }),
    ...(isObserved && snapshot.links),
    ...snapshot.places,
    ...snapshot.seats,
    ...snapshot.resharding,
  }
  return { phase: deriveShardPhase(shard, status, health), ...status }
}

/**
 * The revision of the set once all of its pods were ready with it, which ends a rollout. The set
 * alone cannot tell a rollout from a lost pod: it counts neither as updated.
 */
function findReachedRevision({ shard, set, before }: ShardSnapshot): string | undefined {
  const isReached = set !== null && Math.min(set.updated, set.ready) >= shard.spec.ordinals.count
  return isReached || set?.revision === before.revision ? set?.revision : undefined
}

function assessRolloutAndHealth(snapshot: ShardSnapshot) {
  const { shard, set, before } = snapshot
  const isAllUpdated = (set?.updated ?? 0) >= shard.spec.ordinals.count
  const isOver = isActivated(snapshot) || before.activated !== true
  const isUpdated =
    set?.isCurrent === true &&
    ((isAllUpdated && isOver) || findReachedRevision(snapshot) !== undefined)
  // Before all of them were up once there is nothing to roll over.
  const isRollOut = !isUpdated && before.activated === true && before.suspended !== true
  return { isUpdated, isRollOut, ...assessShardHealth(snapshot, isRollOut) }
}

/**
 * Whether a set's disruption budget is worth creating yet. An earlier one would make its controller
 * recount all pods for each new one.
 */
export function needsDisruptionBudget(
  { shard, set, before }: Pick<ShardSnapshot, 'shard' | 'set' | 'before'>,
  maxUnavailable: number,
): boolean {
  // A budget of the whole network guards the other sets too.
  if (before.activated === true || hasDrawnSeats(shard.spec.network)) return true
  return set !== null && set.ready + maxUnavailable >= shard.spec.ordinals.count
}

/** A summary of a PodDisruptionBudget's status. */
export interface BudgetReport {
  /** Whether the PodDisruptionBudget's status reflects the budget that the Shard asks for. */
  readonly isCurrent: boolean
  /** The number of pods that are ready and not terminating. */
  readonly healthy: number
}

/**
 * Whether a Shard's new disruption budget has taken effect. The hub lends what it took from this
 * budget to other parts, so pods evicted under the old budget must be gone first.
 */
export function isBudgetInForce(
  { shard, set, before }: Pick<ShardSnapshot, 'shard' | 'set' | 'before'>,
  budget: BudgetReport | null,
): boolean {
  const { ordinals, network } = shard.spec
  if (ordinals.count >= network.validatorsPerShard) return true
  if (budget === null) return before.activated !== true
  return budget.isCurrent && budget.healthy >= (set?.ready ?? 0)
}

/**
 * The whole status of a Shard. `observedGeneration` advances only once its disruption budget is in
 * force.
 */
export function buildShardStatus(
  snapshot: ShardSnapshot,
  budget: BudgetReport | null,
  { generation, nowMs }: { readonly generation: number; readonly nowMs: number },
): ShardStatus {
  const { before } = snapshot
  const observedGeneration = isBudgetInForce(snapshot, budget)
    ? generation
    : before.observedGeneration
  const updates = computeShardConditions(snapshot)
  return {
    ...computeShardStatusFields(snapshot),
    ...(observedGeneration === undefined ? {} : { observedGeneration }),
    conditions: [...mergeConditions(before.conditions ?? [], updates, generation, nowMs)],
  }
}

/**
 * Builds the status of a Shard with `spec.suspend`. It keeps the reported facts about the ledger,
 * and drops every measurement and the `observedTime` by which a status goes stale.
 */
export function buildSuspendedStatus(
  { shard, set, before }: Pick<ShardSnapshot, 'shard' | 'set' | 'before'>,
  { generation, nowMs }: { readonly generation: number; readonly nowMs: number },
): ShardStatus {
  const { observedTime: _, committedPerSecond: _rate, p99: _p99, ...lasting } = before
  const {
    lag: _lag,
    cpuWaitPercent: _wait,
    draining: _draining,
    deletedClaim: _claim,
    unreachable: _unreachable,
    absentValidators: _absent,
    machines: _machines,
    zones: _zones,
    ...kept
  } = lasting
  const isDone = set !== null && set.isCurrent && set.pods === 0
  const cause = isDone ? SUSPENDED : SUSPENDING
  const updates: readonly ConditionUpdate[] = [
    { type: 'Ready', status: 'False', ...cause },
    { type: 'Available', status: 'False', ...cause },
    { type: 'Progressing', status: isDone ? 'False' : 'True', ...cause },
    buildDegradedCondition(null),
  ]
  const validators = shard.spec.ordinals.count
  return {
    ...kept,
    validators,
    readyValidators: 0,
    updatedValidators: 0,
    ready: `0/${validators}`,
    observedGeneration: generation,
    phase: isDone ? 'Suspended' : 'Suspending',
    suspended: true,
    conditions: [...mergeConditions(before.conditions ?? [], updates, generation, nowMs)],
  }
}

/**
 * A status field with a validator's figure, or nothing if the API server would refuse it. A refusal
 * would block the whole status, including the outcome of a drain.
 */
function validStatusField<Field extends 'height' | 'lag' | 'committedPerSecond' | 'p99'>(
  field: Field,
  value: ShardStatus[Field],
): Partial<Pick<ShardStatus, Field>> {
  const entries = ShardStatus.shape[field].safeParse(value).success ? [[field, value]] : []
  return Object.fromEntries(entries) as Partial<Pick<ShardStatus, Field>>
}

/** Rounds to two significant digits, so that noise causes no status writes. */
function twoDigits(value: number): number {
  return Math.round(Number(value.toPrecision(2)))
}

/** Computes a Shard's conditions `Ready`, `Available`, `Progressing` and `Degraded`. */
export function computeShardConditions(snapshot: ShardSnapshot): readonly ConditionUpdate[] {
  const { shard, set } = snapshot
  const { isUpdated, isRollOut, available, problem, cause } = assessRolloutAndHealth(snapshot)
  const wanted = shard.spec.ordinals.count
  const isReady = isActivated(snapshot)
  const isStandby = computeShardStatusFields(snapshot).phase === 'Standby'
  const waiting = isStandby ? 'Standby' : (problem?.reason ?? 'StartingValidators')
  const count = isStandby
    ? `All ${wanted} validators stand by until the predecessor has drained.`
    : `${set?.ready ?? 0} of ${wanted} validators are ready.`
  return [
    combineReadyAndAvailable(
      {
        type: 'Ready',
        status: isReady ? 'True' : 'False',
        reason: isReady
          ? 'AllValidatorsReady'
          : (problem?.reason ?? (isRollOut ? 'RollingOut' : waiting)),
        message: cause === null ? count : `${count} ${cause.message}`,
      },
      available,
    ),
    available,
    {
      type: 'Progressing',
      status: isReady && isUpdated ? 'False' : 'True',
      reason: isUpdated && isReady ? 'UpToDate' : isRollOut ? 'RollingOut' : waiting,
      message: isRollOut ? `${set?.updated ?? 0} of ${wanted} validators are up to date.` : count,
    },
    buildDegradedCondition(problem),
  ]
}

/**
 * The fields of a Shard's status whose changes are written at once; counts and measurements are not
 * among them.
 */
export function pickUrgentShardFields(status: ShardStatus): unknown {
  const { activated, defaultImage, draining, exposedValidators = [], conditions = [] } = status
  const claims = conditions
    // The first start of a set needs no write for its quorum, only for its first block.
    .filter(({ reason }) => reason !== 'Starting' && reason !== 'NotObserved')
    .map(({ type, status: value, reason }) => `${type} ${value} ${reason}`)
    .sort()
  // The hub waits for these while clients do.
  const { phase, standby, drain, drainSeen, inherited } = status
  const resharding = [
    standby && [standby.validators, status.readyValidators],
    drain && [drain.attempt, drain.round],
    // The first start of a set needs no write of its own for it.
    activated === true || standby !== undefined ? phase : null,
    drainSeen,
    inherited,
  ]
  const { observedGeneration, revision } = status
  const set = [
    activated,
    status.suspended,
    status.deletedClaim,
    defaultImage,
    activated === true ? revision : null,
    lacksQuorum(conditions) ? status.readyValidators : null,
  ]
  // A validator that goes is known to be absent before others have failed to reach it for long.
  const links = [
    status.unreachable?.map(({ address }) => address),
    activated === true ? status.absentValidators : null,
  ]
  return [set, links, draining, exposedValidators, claims, observedGeneration, resharding]
}
