import type { Shard } from '../api/shard.ts'
import { ShardStatus } from '../api/testnet-status.ts'
import { mergeConditions, momentText, type ConditionUpdate } from './conditions.ts'
import type { PodProblem } from './pod-problem.ts'
import { phaseOf, type ReshardingReport } from './shard-phase.ts'

/** What the StatefulSet of a Shard says of its pods. */
export interface SetReport {
  readonly ready: number
  readonly updated: number
  /**
   * The pods that it wants to have, by its own last look, are those of the newest specification.
   */
  readonly isCurrent: boolean
  /** Image that it wants its pods to run. */
  readonly image?: string | undefined
}

/** What validators told when they were asked. */
export interface Figures {
  readonly height: number | null
  readonly lag: number | null
  readonly accounts?: number | undefined
  readonly committedPerSecond: number | null
  readonly p99Ms: number | null
  readonly lastCommitMs: number | null
}

export const NO_FIGURES: Figures = {
  height: null,
  lag: null,
  committedPerSecond: null,
  p99Ms: null,
  lastCommitMs: null,
}

/** What a Shard's status is made from. */
export interface ShardSnapshot {
  readonly shard: Shard
  /** Null while there is no StatefulSet. */
  readonly set: SetReport | null
  readonly podProblem: PodProblem | null
  readonly figures: Figures
  readonly gateways: NonNullable<ShardStatus['gateways']>
  readonly isDraining: boolean
  readonly resharding?: ReshardingReport
  readonly before: ShardStatus
  /** By `defaultImageOf`. */
  readonly defaultImage: string
}

/**
 * The image of a Shard that names none. Once its validators are activated it stays fixed, so that
 * an upgrade of the operator restarts none of them.
 */
export function defaultImageOf(
  { shard, set, before }: Pick<ShardSnapshot, 'shard' | 'set' | 'before'>,
  operatorImage: string,
): string {
  if (before.activated !== true) return operatorImage
  // An operator that did not report it yet left it in the set alone.
  const found = shard.spec.image === undefined ? set?.image : undefined
  return before.defaultImage ?? found ?? operatorImage
}

/** The status of a Shard without its conditions, rounded as it is shown. */
export function shardStatus(snapshot: ShardSnapshot): Omit<ShardStatus, 'conditions'> {
  const { shard, set, figures, before } = snapshot
  const validators = shard.spec.ordinals.count
  const ready = set?.ready ?? 0
  const commit =
    figures.lastCommitMs === null ? before.lastCommitTime : momentText(figures.lastCommitMs)
  const accounts = figures.accounts ?? before.accounts
  const status = {
    validators,
    readyValidators: ready,
    updatedValidators: set?.isCurrent === true ? set.updated : 0,
    ready: `${ready}/${validators}`,
    activated: before.activated === true || isActivated(snapshot),
    ...(snapshot.defaultImage === '' ? {} : { defaultImage: snapshot.defaultImage }),
    ...(snapshot.isDraining ? { draining: true } : {}),
    ...(figures.height === null ? kept(before, 'height') : figure('height', figures.height)),
    ...(figures.lag === null ? {} : figure('lag', figures.lag)),
    ...(figures.committedPerSecond === null
      ? {}
      : figure('committedPerSecond', twoDigits(figures.committedPerSecond))),
    ...(figures.p99Ms === null ? {} : figure('p99', `${twoDigits(figures.p99Ms)}ms`)),
    ...(commit === undefined ? {} : { lastCommitTime: commit }),
    ...(snapshot.gateways.length === 0 ? {} : { gateways: snapshot.gateways }),
    ...(accounts === undefined ? {} : { accounts }),
    ...snapshot.resharding,
  }
  return { phase: phaseOf(shard, status), ...status }
}

/**
 * All validators were ready at once: from then on each of them has votes that it must not forget.
 */
export function isActivated({ shard, set }: Pick<ShardSnapshot, 'shard' | 'set'>): boolean {
  return set !== null && set.isCurrent && set.ready >= shard.spec.ordinals.count
}

/**
 * Whether a budget of so many may have something to allow. Before that it is not made: the
 * cluster's own controller would count all pods of a set anew with each that comes.
 */
export function needsBudget(
  { shard, set, before }: Pick<ShardSnapshot, 'shard' | 'set' | 'before'>,
  maxUnavailable: number,
): boolean {
  if (before.activated === true) return true
  return set !== null && set.ready + maxUnavailable >= shard.spec.ordinals.count
}

/** What the controller of a PodDisruptionBudget says of it. */
export interface BudgetReport {
  /** It counts by what the Shard was last told. */
  readonly isCurrent: boolean
  /** Pods that are ready and not on their way out. */
  readonly healthy: number
}

/**
 * Whether a Shard's new disruption budget has taken effect. The hub lends what it took from this
 * budget to other parts, so pods evicted under the old budget must be gone first.
 */
export function isInForce(
  { shard, set, before }: Pick<ShardSnapshot, 'shard' | 'set' | 'before'>,
  budget: BudgetReport | null,
): boolean {
  const { ordinals, network } = shard.spec
  if (ordinals.count >= network.validatorsPerShard) return true
  if (budget === null) return before.activated !== true
  return budget.isCurrent && budget.healthy >= (set?.ready ?? 0)
}

/**
 * The whole status of a Shard, with the generation that its children are of by now, and not only by
 * what was applied.
 */
export function shardReport(
  snapshot: ShardSnapshot,
  budget: BudgetReport | null,
  { generation, nowMs }: { readonly generation: number; readonly nowMs: number },
): ShardStatus {
  const { before } = snapshot
  const observedGeneration = isInForce(snapshot, budget) ? generation : before.observedGeneration
  const updates = shardConditions(snapshot)
  return {
    ...shardStatus(snapshot),
    ...(observedGeneration === undefined ? {} : { observedGeneration }),
    conditions: [...mergeConditions(before.conditions ?? [], updates, generation, nowMs)],
  }
}

function kept(before: ShardStatus, field: 'height'): { height?: number } {
  const value = before[field]
  return value === undefined ? {} : { [field]: value }
}

/**
 * A figure may be one faulty validator's word. One that the API server refuses is left out, or it
 * would take the whole status along, and with it the outcome of a drain.
 */
function figure<Field extends 'height' | 'lag' | 'committedPerSecond' | 'p99'>(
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

/** What a Shard's conditions say. */
export function shardConditions(snapshot: ShardSnapshot): readonly ConditionUpdate[] {
  const { shard, set, podProblem, before } = snapshot
  const wanted = shard.spec.ordinals.count
  const ready = set?.ready ?? 0
  const isReady = set !== null && set.isCurrent && ready >= wanted
  const isUpdated = set !== null && set.isCurrent && set.updated >= wanted
  // Before all of them were up once there is nothing to roll over.
  const isRollOut = !isUpdated && before.activated === true
  const isStandby = shardStatus(snapshot).phase === 'Standby'
  const starting = isStandby ? 'Standby' : 'StartingValidators'
  const count = isStandby
    ? `All ${wanted} validators stand by until the predecessor has drained`
    : `${ready} of ${wanted} validators are ready`
  return [
    {
      type: 'Ready',
      status: isReady ? 'True' : 'False',
      reason: isReady ? 'AllValidatorsReady' : (podProblem?.reason ?? starting),
      message: podProblem === null ? `${count}.` : `${count}. ${podProblem.message}`,
    },
    {
      type: 'Progressing',
      status: isReady && isUpdated ? 'False' : 'True',
      reason: isUpdated && isReady ? 'UpToDate' : isRollOut ? 'RollingOut' : starting,
      message: isUpdated
        ? `${count}.`
        : `${set?.updated ?? 0} of ${wanted} validators are up to date.`,
    },
    podProblem === null
      ? {
          type: 'Degraded',
          status: 'False',
          reason: 'AsExpected',
          message: 'No problem was found.',
        }
      : {
          type: 'Degraded',
          status: 'True',
          reason: podProblem.reason,
          message: podProblem.message,
        },
  ]
}

/**
 * The fields of a Shard's status whose changes are written at once; counts and measurements are not
 * among them.
 */
export function significantShardFields(status: ShardStatus): unknown {
  const { activated, defaultImage, draining, gateways = [], conditions = [] } = status
  const claims = conditions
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
  const { observedGeneration } = status
  return [activated, defaultImage, draining, gateways, claims, observedGeneration, resharding]
}
