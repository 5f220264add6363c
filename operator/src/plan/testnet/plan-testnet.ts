/**
 * The plan of a testnet: `planTestnet` compares a Testnet with its observed state, and returns the
 * next actions. It has no memory and its actions are idempotent, so a backend can stop anywhere and
 * plan again. The local supervisor calls it directly, and the hub through `planHub`.
 *
 * A genesis cannot change, so an edit that changes it or moves validators needs another generation
 * of the network. That is a successor, which inherits the ledger (`../resharding/resharding.ts`),
 * or under `reshard: Recreate` an empty network. The plan chooses which generations should run,
 * creates their missing parts, and brings their validators up to date. It removes the others once
 * they are no longer needed, for example to serve clients or to check the inherited state.
 * Deletion, `ttl` and `idleAfter` remove all generations, but `paused` allows no action unless the
 * Testnet is deleted. A generation whose removal has begun is not started again and its number is
 * not reused, because a validator whose disk is gone must not vote again with an empty log.
 *
 * `hub-plan.ts` holds back the actions that cannot be taken yet, for example because a cluster is
 * unreachable or full (`capacity.ts`), or another part of the same shard is being rolled out.
 * `budget-lending.ts` moves disruption budget between those parts. `failed-step.ts` words a step
 * that failed, and `testnet-events.ts` words Events, such as those of a resharding.
 * `takeover.ts` decides whether a new Testnet continues a ledger that it finds.
 */
import type { DiskFactors } from '@shardnet/node/config'
import { isDeepStrictEqual } from 'node:util'
import { durationMs } from '@shardnet/load-generator/schema'
import type { Testnet } from '../../api/testnet.ts'
import type { Action, PlannedCondition } from '../network/action.ts'
import { type Cause, joinSentences } from '../kubernetes/conditions.ts'
import { type CutCheck, planCutCheck } from '../resharding/cut-check.ts'
import type { Backend } from '../network/disk-budget.ts'
import {
  countGenerationAccounts,
  isAllReady,
  isGenerationLiving,
  listLedgerHolders,
  countReadyValidators,
  isSuccessor,
  countNetworkValidators,
} from '../network/generations.ts'
import {
  computeDiskFactors,
  type NetworkPlan,
  planSeededNetwork,
  planSuccessorNetwork,
} from '../network/network-plan.ts'
import type { ObservedGeneration, ObservedTestnet } from '../network/observed.ts'
import type { Resharding } from '../resharding/resharding-state.ts'
import { type GenerationPlan, planResharding } from '../resharding/resharding.ts'
import { planRpcNodeWait, type RpcNodeWait } from '../network/rpc-node.ts'
import {
  hasSuspendedSet,
  placementKey,
  planShardSets,
  type ShardPlan,
} from '../network/shard-plan.ts'
import { deriveWantedNetwork, isGenerationWanted, type WantedNetwork } from '../network/wanted.ts'

/** The desired network of a testnet, the next actions towards it, and its conditions. */
export interface Plan {
  /** The generation that should run. An edit that has to wait does not change it. */
  readonly network: NetworkPlan
  /**
   * The generation for clients. A successor takes over when each of its shards has a block or a
   * quorum of ready validators, and a recreated network when all of them are ready.
   */
  readonly serving: NetworkPlan
  /** All sets of validators of the generation that should run, one for each shard and cluster. */
  readonly shards: readonly ShardPlan[]
  /**
   * All sets to keep up to date: `shards`, and during a resharding those of the other generation.
   */
  readonly sets: readonly ShardPlan[]
  /** The state of a pending or running resharding; null if there is none. */
  readonly resharding: Resharding | null
  /**
   * The state of the check that the serving successor began with its predecessor's final state.
   * Null without a predecessor, and for a local testnet.
   */
  readonly cutCheck: CutCheck | null
  /** Set while the serving generation's predecessor stays for the RPC node. */
  readonly rpcNodeWait: RpcNodeWait | null
  /** The parameters that determine the disk space that the desired generation needs. */
  readonly disk: DiskFactors
  /**
   * The actions to execute now. Empty when nothing needs to change, or when the next step waits for
   * validators or for time to pass.
   */
  readonly actions: readonly Action[]
  readonly conditions: readonly PlannedCondition[]
  /** Whether `spec.suspend` is in effect, so that the testnet is to have no pods. */
  readonly isSuspended: boolean
  /** Why the testnet is being taken down, or null. */
  readonly ending: string | null
  /** Milliseconds until `ttl` or `idleAfter` takes the testnet down, if that is soon; else null. */
  readonly endsInMs: number | null
}

/**
 * Compares a Testnet with its observed state and returns the next actions. Pure and
 * level-triggered: executing the actions and planning again converges to a plan without actions.
 * Both backends use it.
 * @example const { actions } = planTestnet(testnet, NOTHING_OBSERVED) // createNetwork, applyShard…
 */
export function planTestnet(
  desired: Testnet,
  found: ObservedTestnet,
  backend: Backend = 'pods',
): Plan {
  // A pause is no idleness, and a successor in standby cannot commit.
  const isSuspended = isSuspendedNow(desired, found)
  const observed = hasSuccessor(found) || isSuspended ? { ...found, idleMs: 0 } : found
  const ending = findEndingReason(desired, observed)
  const wanted = deriveWantedNetwork(desired, observed, backend)
  const isRunning = ending === null && !isSuspended
  const course = isRunning
    ? planCourse(desired, observed, wanted, backend)
    : lastCourse(observed, wanted)
  const { network, serving, resharding } = course
  const sets = course.kept.flatMap((each) => {
    const isCurrent = each === network && resharding === null && !isSuspended
    const ownParts = isCurrent ? undefined : wanted.outdated.get(each.generation)
    const plans = planShardSets(desired, each, ownParts ?? wanted.parts)
    return isSuspended ? plans.map((set): ShardPlan => ({ ...set, suspend: true })) : plans
  })
  const staying = new Set([serving, ...course.kept].map(({ generation }) => generation))
  const isChecked = backend === 'pods' && ending === null
  const cutCheck = isChecked ? planCutCheck(observed, serving.generation, staying) : null
  const rpcNodeWait = ending === null ? planRpcNodeWait(observed, serving.generation) : null
  const holds = [cutCheck?.held ? cutCheck : null, rpcNodeWait].flatMap(
    (each) => each?.message ?? [],
  )
  const plan = {
    network,
    serving,
    sets,
    resharding,
    cutCheck,
    rpcNodeWait,
    ending,
    isSuspended,
    shards: sets.filter((set) => set.network.generation === network.generation),
    disk: resolveDiskFactors(observed, network),
    conditions: planConditions(desired, observed, course, holds),
    endsInMs: timeLimitInMs(desired, observed),
  }
  if (desired.spec.paused && observed.isDeleted !== true) return { ...plan, actions: [] }
  // A suspended testnet has no new generation that would displace one whose removal has begun.
  const isRemoved =
    ending !== null || (isSuspended && !observed.generations.every(isGenerationLiving))
  if (isRemoved) return { ...plan, actions: planRemovals(desired, observed.generations) }
  const held = new Set([cutCheck?.held?.from, rpcNodeWait?.predecessor])
  const going = observed.generations.filter(
    (each) => !staying.has(each.network.generation) && !held.has(each),
  )
  const creating = course.kept.flatMap((each) => planCreations(observed, each, sets))
  return { ...plan, actions: [...course.actions, ...creating, ...planRemovals(desired, going)] }
}

/**
 * Whether `spec.suspend` is in effect. It waits until one generation is left, because a resharding
 * needs the validators of both. It also waits for faults, which only a validator that runs can
 * undo: a kill is on its disk. And it waits for deleted claims, whose data would go with their
 * pods. Edits that need another generation wait for the resumption.
 */
function isSuspendedNow({ spec }: Testnet, observed: ObservedTestnet): boolean {
  const { generations, hasFaults, hasDeletedClaims } = observed
  const hasBegun = generations.some(({ shards }) => hasSuspendedSet(shards))
  if (spec.paused) return hasBegun
  const needsPods = hasFaults === true || hasDeletedClaims === true
  return spec.suspend === true && generations.length <= 1 && (hasBegun || !needsPods)
}

/** Whether a successor has yet to take over from its predecessor. */
function hasSuccessor({ generations }: ObservedTestnet): boolean {
  const living = generations.filter(isGenerationLiving)
  return living.some(
    (each) => each.cut === undefined && living.some((other) => isSuccessor(each, other)),
  )
}

function alone(network: NetworkPlan, serving = network): GenerationPlan {
  return { network, serving, kept: [network], actions: [], resharding: null }
}

/**
 * The plan of a testnet that is suspended or taken down: it keeps the network that its status
 * names.
 */
function lastCourse(observed: ObservedTestnet, wanted: WantedNetwork): GenerationPlan {
  const last = listLedgerHolders(observed.generations).at(0) ?? observed.generations.at(-1)
  return alone(last?.network ?? wanted.fresh)
}

function planCourse(
  desired: Testnet,
  observed: ObservedTestnet,
  wanted: WantedNetwork,
  backend: Backend,
): GenerationPlan {
  const { generation } = wanted.fresh
  const ledgers = listLedgerHolders(observed.generations)
  // A genesis without sets beside a newer ledger is a late write of a former leader.
  const holder = ledgers.find(({ shards }) => shards.length > 0) ?? ledgers.at(0)
  if (generation === 1 && observed.origin !== undefined)
    return alone(planSeededNetwork(desired, observed.origin, backend))
  if (holder === undefined) return alone(wanted.fresh)
  // It has no ledger to keep yet, and the edit may end the ceremony's wait.
  if (
    holder.ceremony !== undefined &&
    observed.origin === undefined &&
    !isGenerationWanted(wanted, holder)
  ) {
    const made = ledgers.findLast((each) => isGenerationWanted(wanted, each))
    return alone(made?.network ?? wanted.fresh)
  }
  const situation = { wanted, observed, holder, next: null }
  if (desired.spec.reshard !== 'Recreate' && desired.spec.program === undefined) {
    if (isGenerationWanted(wanted, holder) || holder.ceremony !== undefined)
      return planResharding(situation)
    const from = { ...holder, accounts: countGenerationAccounts(holder) }
    return planResharding({
      ...situation,
      next: planSuccessorNetwork(desired, generation, from, backend),
    })
  }
  const target = recreationTarget(wanted, holder, ledgers.at(-1) ?? holder)
  if (target === holder) return planResharding(situation)
  if (target !== null && isAllReady(target)) return alone(target.network)
  // Until the empty network is ready the edit can be taken back, so the ledger stays safe.
  const network = target?.network ?? wanted.fresh
  const course = planResharding(situation)
  if (course.resharding === null)
    return { ...alone(network, course.serving), actions: course.actions }
  return { ...course, network, kept: [...course.kept, network], resharding: null }
}

/**
 * Chooses the generation to run under `spec.reshard: Recreate`: the newest ledger if it matches the
 * Testnet; else the one that holds the ledger in use, if that matches again before the newest is
 * ready; else null. That one has to have all its validator sets, because a deleted set would be
 * activated a second time.
 */
function recreationTarget(
  wanted: WantedNetwork,
  holder: ObservedGeneration,
  newest: ObservedGeneration,
): ObservedGeneration | null {
  if (isGenerationWanted(wanted, newest)) return newest
  if (isAllReady(newest) || !isGenerationWanted(wanted, holder)) return null
  const there = holder.shards.filter(({ isGoing = false }) => !isGoing)
  return there.length === wanted.parts.length ? holder : null
}

function resolveDiskFactors(observed: ObservedTestnet, network: NetworkPlan): DiskFactors {
  const self = findGeneration(observed, network) ?? { network, networkId: '', shards: [] }
  const sources = [self, ...observed.generations.filter((each) => isSuccessor(self, each))]
  return network.predecessor === undefined
    ? network
    : computeDiskFactors(network, Math.max(...sources.map(countGenerationAccounts)))
}

function planCreations(
  observed: ObservedTestnet,
  network: NetworkPlan,
  sets: readonly ShardPlan[],
): readonly Action[] {
  const found = findGeneration(observed, network)
  const create: readonly Action[] = found === undefined ? [{ kind: 'createNetwork', network }] : []
  const known = new Map(found?.shards.map(({ plan }) => [placementKey(plan), plan]))
  const apply = sets
    .filter((shard) => shard.network.generation === network.generation)
    .filter((shard) => !isDeepStrictEqual(known.get(placementKey(shard)), shard))
    .map((shard): Action => ({ kind: 'applyShard', shard }))
  return [...create, ...apply]
}

function planRemovals(
  desired: Testnet,
  generations: readonly ObservedGeneration[],
): readonly Action[] {
  const data = desired.spec.storage.retention
  return generations.flatMap(({ network, shards }): readonly Action[] => {
    if (shards.length === 0) return [{ kind: 'removeNetwork', network, data }]
    return shards.map(({ plan }): Action => ({ kind: 'removeShard', shard: plan, data }))
  })
}

function findGeneration(
  observed: ObservedTestnet,
  network: NetworkPlan,
): ObservedGeneration | undefined {
  return observed.generations.find((each) => each.network.generation === network.generation)
}

function findEndingReason(desired: Testnet, observed: ObservedTestnet): string | null {
  if (observed.isDeleted === true) return 'it was deleted'
  const { ttl, idleAfter } = desired.spec
  if (ttl !== undefined && observed.ageMs >= durationMs(ttl))
    return `it is older than its ttl of ${ttl}`
  if (idleAfter === undefined) return null
  const idle = `it committed nothing for its idleAfter of ${idleAfter}`
  const isIdle = observed.idleMs >= durationMs(idleAfter) || observed.ended === idle
  return isIdle ? idle : null
}

const END_ANNOUNCED_MS = 30 * 60_000

/**
 * Milliseconds until a time limit ends the testnet, within its last quarter and half hour; else
 * null.
 */
function timeLimitInMs({ spec }: Testnet, { ageMs, idleMs }: ObservedTestnet): number | null {
  const clocks = [
    { limit: spec.ttl, passedMs: ageMs },
    { limit: spec.idleAfter, passedMs: idleMs },
  ]
  const ends = clocks.flatMap(({ limit, passedMs }) => {
    if (limit === undefined) return []
    const leftMs = durationMs(limit) - passedMs
    return leftMs <= Math.min(durationMs(limit) / 4, END_ANNOUNCED_MS) ? [leftMs] : []
  })
  return ends.length === 0 ? null : Math.max(0, Math.min(...ends))
}

/**
 * Builds the conditions `Ready` and `Progressing` of a testnet's plan.
 * @param holds a sentence for each reason why a predecessor stays.
 */
function planConditions(
  desired: Testnet,
  observed: ObservedTestnet,
  { network, serving, resharding }: GenerationPlan,
  holds: readonly string[],
): readonly PlannedCondition[] {
  const found = findGeneration(observed, network)
  const ready = found === undefined ? 0 : countReadyValidators(found)
  const count = `${ready} of ${countNetworkValidators(network)} validators`
  const message =
    resharding?.message ??
    found?.ceremony ??
    (serving.generation === network.generation
      ? `${count} are ready.`
      : `${count} of generation ${network.generation} are ready; until all are, generation ${serving.generation} serves.`)
  const isAll =
    resharding === null && found?.ceremony === undefined && ready >= countNetworkValidators(network)
  const replaced = observed.generations.some((each) => each !== found)
  const starting = found?.ceremony === undefined ? 'StartingValidators' : 'HoldingCeremony'
  const moving = replaced ? 'ReplacingGeneration' : starting
  const progress = desired.spec.paused ? 'Paused' : resharding === null ? moving : 'Resharding'
  const cause = { reason: progress, message }
  return [
    {
      type: 'Ready',
      status: isAll ? 'True' : 'False',
      reason: isAll ? 'AllValidatorsReady' : progress,
      message,
    },
    {
      type: 'Progressing',
      status: isAll && !replaced ? 'False' : 'True',
      ...(holds.length > 0 ? whileHeld(cause, holds.join(' ')) : cause),
    },
  ]
}

/**
 * Adds to the cause of the condition `Progressing` the reason why a predecessor generation is kept.
 */
function whileHeld({ reason, message }: Cause, why: string): Cause {
  if (reason === 'ReplacingGeneration') return { reason: 'KeepingPredecessor', message: why }
  return { reason, message: joinSentences(message, why) }
}
