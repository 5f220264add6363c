import { isDeepStrictEqual } from 'node:util'
import type { Testnet } from '../../api/testnet.ts'
import type { PodProblem } from '../kubernetes/pod-problem.ts'
import type { Action } from '../network/action.ts'
import {
  type ApplyShard,
  fitsShardDisruptionBudget,
  lowersDisruptionBudget,
  type SetProgress,
  planDisruptionBudgetLending,
} from './budget-lending.ts'
import { countExposedValidators } from '../network/budget.ts'
import { findDiskSizeProblem } from '../network/disk-budget.ts'
import { findMemoryLimitProblem } from '../network/evm-chains.ts'
import type { ObservedTestnet } from '../network/observed.ts'
import { type Plan, planTestnet } from './plan-testnet.ts'
import { type ClusterCapacity, findCapacityBlockers } from './capacity.ts'
import {
  hasSuspendedSet,
  placementKey,
  setsOfNetwork,
  type ShardPlan,
} from '../network/shard-plan.ts'
import { listUsedClusters } from '../network/used-clusters.ts'

/** A member cluster as the hub observes it: its capacity and whether it is reachable. */
export interface ObservedCluster extends ClusterCapacity {
  readonly isReachable: boolean
}

/** The observed state from which the hub plans a testnet. */
export interface HubSnapshot {
  readonly observed: ObservedTestnet
  readonly clusters: readonly ObservedCluster[]
  readonly progress: readonly SetProgress[]
  /** Clusters in which sets of the testnet are, as far as anybody knows. */
  readonly placed: ReadonlySet<string | null>
  /** Why the files of a program's new network are not there yet. */
  readonly setup?: Blocker | null
}

/** Why a planned action has to wait. The action is taken as soon as the cause is gone. */
export interface Blocker {
  readonly reason:
    | 'ClusterUnknown'
    | 'ClusterUnreachable'
    | 'DisksTooSmall'
    | 'MemoryTooSmall'
    | 'InsufficientCapacity'
    | 'RollingOut'
    | 'SettingUp'
    | 'SetupFailed'
    | 'StepFailed'
    | PodProblem['reason']
  readonly message: string
  /** The Cluster that is missing or does not answer. */
  readonly cluster?: string | null
}

/**
 * The hub's plan for a testnet, with the actions that can be taken now, and the blockers of the
 * others.
 */
export interface HubPlan {
  readonly plan: Plan
  readonly actions: readonly Action[]
  readonly blockers: readonly Blocker[]
}

/**
 * Filters the actions of `planTestnet` by cluster reachability, capacity, disk size and rollout
 * order. Pure.
 */
export function planHub(desired: Testnet, snapshot: HubSnapshot): HubPlan {
  const plan = planTestnet(desired, snapshot.observed)
  const noCapacity = plan.ending === null ? findCapacityBlockers(plan, snapshot) : []
  const blockers: Blocker[] = [...noCapacity]
  const creationBlocker =
    noCapacity.length > 0 ? NO_CAPACITY : (snapshot.setup ?? sizeBlocker(desired, plan))
  const started = new Set<string>()
  const { observed, progress } = snapshot
  // Validators that are stopped, or are all to stop, need neither turns nor budgets.
  const hasTurns =
    !plan.isSuspended && !observed.generations.some(({ shards }) => hasSuspendedSet(shards))
  const isChanged = plan.ending === null && !desired.spec.paused && hasTurns
  const wanted = isChanged
    ? planDisruptionBudgetLending(withExposedValidators(plan, snapshot), observed, progress)
    : plan.actions
  const actions = wanted.filter((action) => {
    const turn = { creationBlocker, hasTurns, started, sets: plan.sets }
    const blocker = findBlocker(action, desired, snapshot, turn)
    if (blocker !== null && !blockers.some((known) => isDeepStrictEqual(known, blocker)))
      blockers.push(blocker)
    return blocker === null
  })
  return { plan, actions, blockers }
}

/**
 * Adds to a plan the actions that update how many validators each validator set exposes to other
 * clusters. A set exposes validators for a successor in another cluster, until that is removed.
 */
function withExposedValidators(
  plan: Plan,
  { observed: { generations }, clusters }: HubSnapshot,
): Plan {
  if (plan.resharding === null && generations.length <= 1) return plan
  const setKey = (set: ShardPlan): string => `${set.name}/${placementKey(set)}`
  const sets = generations.flatMap(({ shards }) => shards)
  const told = new Map(
    sets.map(({ plan: set, exposedValidators }) => [setKey(set), exposedValidators]),
  )
  for (const action of plan.actions) {
    if (action.kind === 'applyShard') told.delete(setKey(action.shard))
  }
  const remoteClusters = new Set(clusters.flatMap(({ name, isRemote }) => (isRemote ? [name] : [])))
  const wanted = (set: ShardPlan): number =>
    countExposedValidators(set, plan.sets, remoteClusters.has(set.cluster))
  const changed = plan.sets
    .filter((set) => ![undefined, wanted(set)].includes(told.get(setKey(set))))
    .map((shard): Action => ({ kind: 'applyShard', shard }))
  return { ...plan, actions: [...plan.actions, ...changed] }
}

/** The blocker for disks or memory that are too small for a network about to be created. */
function sizeBlocker({ spec }: Testnet, { actions, disk, network }: Plan): Blocker | null {
  if (!actions.some(({ kind }) => kind === 'createNetwork')) return null
  if (spec.program !== undefined) return null
  const message = findDiskSizeProblem(disk, spec.storage.size, 'pods')
  if (message !== null) return { reason: 'DisksTooSmall', message }
  const memory = findMemoryLimitProblem(network, spec.resources.limits?.memory)
  return memory === null ? null : { reason: 'MemoryTooSmall', message: memory }
}

interface Turn {
  /**
   * The reason why no network or validator set of a testnet may be created now; null if there is
   * none.
   */
  readonly creationBlocker: Blocker | null
  /**
   * Whether the parts of a multi-cluster shard are updated one after the other, rather than all at
   * once.
   */
  readonly hasTurns: boolean
  /**
   * The shards of which the hub's plan already updates the part in one cluster, so that their other
   * parts have to wait.
   */
  readonly started: Set<string>
  /** All validator sets of the testnet's plan, each one shard's part in one cluster. */
  readonly sets: readonly ShardPlan[]
}

function findBlocker(
  action: Action,
  desired: Testnet,
  snapshot: HubSnapshot,
  turn: Turn,
): Blocker | null {
  switch (action.kind) {
    case 'createNetwork':
      return turn.creationBlocker
    case 'applyShard':
      return applyBlocker(action, snapshot, turn)
    case 'recordAttempt':
      return null
    case 'requestDrain':
      return clusterBlocker(action.shard.cluster, snapshot)
    case 'removeShard':
      return removalBlocker(action.shard.cluster, desired, snapshot)
    case 'removeNetwork': {
      const used = [...listUsedClusters(desired, snapshot.placed)]
      const blocker = used.map((name) => removalBlocker(name, desired, snapshot)).find(Boolean)
      // The network's objects in an unreachable cluster could not be removed, and would never be
      // retried.
      return blocker ?? null
    }
  }
}

/**
 * Returns the blocker that keeps a testnet's objects in a cluster from being removed, or null. A
 * cluster that never had Shards blocks nothing; one that had some must be reachable.
 */
function removalBlocker(
  name: string | null,
  desired: Testnet,
  snapshot: HubSnapshot,
): Blocker | null {
  const found = snapshot.clusters.find((cluster) => cluster.name === name)
  if (found?.isReachable === true || (found === undefined && !snapshot.placed.has(name)))
    return null
  if (snapshot.observed.isDeleted !== true) return clusterBlocker(name, snapshot)
  const reason = found === undefined ? 'ClusterUnknown' : 'ClusterUnreachable'
  const why = found === undefined ? 'There is no' : 'Deletion is waiting:'
  const away = found === undefined ? ' any more, and validators were there' : ' cannot be reached'
  const message =
    `${why} Cluster "${name ?? ''}"${away}. Deletion continues when the cluster is back. To leave behind what is there: ` +
    `kubectl annotate testnet ${desired.metadata.name} shardnet.dev/abandon-clusters=${name ?? ''}`
  return { reason, message, cluster: name }
}

const NO_CAPACITY: Blocker = {
  reason: 'InsufficientCapacity',
  message: 'The clusters lack capacity for the network.',
}

function applyBlocker(action: ApplyShard, snapshot: HubSnapshot, turn: Turn): Blocker | null {
  const { shard } = action
  const blocker = clusterBlocker(shard.cluster, snapshot)
  if (blocker !== null) return blocker
  const { generation } = shard.network
  const isNew = !snapshot.progress.some(
    (each) => each.generation === generation && each.place === placementKey(shard),
  )
  if (isNew) return turn.creationBlocker
  if (!turn.hasTurns || lowersDisruptionBudget(action, snapshot.observed)) return null
  // An existing set is updated only one part of a shard at a time, because clusters cannot ask each
  // other.
  const key = `${generation}/${shard.shard}`
  const isBusy = snapshot.progress.some((each) => {
    const isPart = each.generation === generation && each.place.startsWith(`${shard.shard}/`)
    return isPart && each.place !== placementKey(shard) && !each.isSettled
  })
  const hasBudget = fitsShardDisruptionBudget(
    action,
    setsOfNetwork(turn.sets, shard.network),
    snapshot.observed,
  )
  if (isBusy || turn.started.has(key) || !hasBudget) {
    const message = `Shard ${shard.shard} is being rolled out in another cluster first.`
    return { reason: 'RollingOut', message }
  }
  turn.started.add(key)
  return null
}

function clusterBlocker(name: string | null, { clusters }: HubSnapshot): Blocker | null {
  const found = clusters.find((cluster) => cluster.name === name)
  if (found === undefined) {
    const message = `There is no Cluster "${name ?? ''}": make one, or change placement.clusters.`
    return { reason: 'ClusterUnknown', message, cluster: name }
  }
  if (found.isReachable) return null
  const message =
    `Cluster "${name ?? ''}" cannot be reached: changes there wait, and the other clusters ` +
    'continue.'
  return { reason: 'ClusterUnreachable', message, cluster: name }
}
