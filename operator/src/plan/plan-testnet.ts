import { isDeepStrictEqual } from 'node:util'
import { durationMs } from '@shardnet/load-generator/schema'
import type { Testnet } from '../api/testnet.ts'
import type { Action, PlannedCondition } from './action.ts'
import type { Backend } from './disk-budget.ts'
import { isSameNetwork, type NetworkPlan, networkPlanFor, networkPlanOf } from './network-plan.ts'
import type { ObservedGeneration, ObservedTestnet } from './observed.ts'
import { placementOf, survivesOneCluster } from './placement.ts'
import { placeOf, shardPlansOf, type ShardPlan } from './shard-plan.ts'

/** The desired network of a testnet, the next actions towards it, and its conditions. */
export interface Plan {
  /** The generation that should run. */
  readonly network: NetworkPlan
  /**
   * The generation that serves: until all validators of the one that should run are ready, the
   * oldest one there is.
   */
  readonly serving: NetworkPlan
  /** All sets of validators of the generation that should run. */
  readonly shards: readonly ShardPlan[]
  /**
   * What to do now. Empty when everything is as it should be, or when the next step waits for
   * validators.
   */
  readonly actions: readonly Action[]
  readonly conditions: readonly PlannedCondition[]
  /** Why the testnet is being taken down, or null. */
  readonly ending: string | null
  /** After how long it will be, where that is soon enough to be said; else null. */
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
  observed: ObservedTestnet,
  backend: Backend = 'pods',
): Plan {
  const ending = endingOf(desired, observed)
  const living = ending === null ? observed.generations.filter(isLiving) : observed.generations
  const parts = placementOf(desired)
  const wanted = { desired, backend, places: new Set(parts.map(placeOf)) }
  const network = targetNetwork(wanted, observed, living)
  const shards = shardPlansOf(desired, network, parts)
  const serving = servingNow(observed, shards, network)
  const conditions = conditionsOf(desired, observed, shards, serving)
  const endsInMs = endOf(desired, observed)
  const plan = { network, serving, shards, conditions, ending, endsInMs }
  if (desired.spec.paused && observed.isDeleted !== true) return { ...plan, actions: [] }
  if (ending !== null) return { ...plan, actions: removals(desired, observed.generations) }
  return {
    ...plan,
    actions: [...creations(observed, network, shards), ...replacements(desired, observed, plan)],
  }
}

function isLiving({ isEnding = false }: ObservedGeneration): boolean {
  return !isEnding
}

interface Wanted {
  readonly desired: Testnet
  readonly backend: Backend
  /** Where its sets run, whatever the generation. */
  readonly places: ReadonlySet<string>
}

/**
 * The newest of some generations where it is what is wanted, else one that serves still, else one
 * after all of them.
 */
function targetNetwork(
  wanted: Wanted,
  { generations, lastGeneration = 0 }: ObservedTestnet,
  living: readonly ObservedGeneration[],
): NetworkPlan {
  const { desired, backend } = wanted
  const next = Math.max(generations.at(-1)?.network.generation ?? 0, lastGeneration) + 1
  const newest = living.at(-1)
  if (newest === undefined) return networkPlanOf(desired, next, backend)
  const network = networkPlanFor(desired, newest.network)
  if (isGeneration(newest, network, wanted)) return network
  return servingNetwork(wanted, living, newest) ?? networkPlanOf(desired, next, backend)
}

/**
 * The oldest generation, where it is what is wanted again before a newer one could take its place:
 * its ledger is the one in use. It has to be whole, because a set that is gone would be activated a
 * second time.
 */
function servingNetwork(
  wanted: Wanted,
  [oldest]: readonly ObservedGeneration[],
  newest: ObservedGeneration,
): NetworkPlan | null {
  if (oldest === undefined || isServing(newest)) return null
  const network = networkPlanFor(wanted.desired, oldest.network)
  if (!isGeneration(oldest, network, wanted)) return null
  const there = oldest.shards.filter(({ isGoing = false }) => !isGoing)
  return there.length === wanted.places.size ? network : null
}

function isServing({ network, shards }: ObservedGeneration): boolean {
  const ready = shards.reduce((sum, { readyValidators }) => sum + readyValidators, 0)
  return ready >= network.shards * network.validatorsPerShard
}

/**
 * A generation is the wanted one when genesis and places are: disks hold a ledger and do not move.
 */
function isGeneration(
  found: ObservedGeneration,
  network: NetworkPlan,
  { places }: Wanted,
): boolean {
  if (!isSameNetwork(found.network, network)) return false
  return found.shards.every(({ plan }) => places.has(placeOf(plan)))
}

function creations(
  observed: ObservedTestnet,
  network: NetworkPlan,
  shards: readonly ShardPlan[],
): readonly Action[] {
  const found = generationOf(observed, network)
  const create: readonly Action[] = found === undefined ? [{ kind: 'createNetwork', network }] : []
  const known = new Map(found?.shards.map(({ plan }) => [placeOf(plan), plan]))
  const apply = shards
    .filter((shard) => !isDeepStrictEqual(known.get(placeOf(shard)), shard))
    .map((shard): Action => ({ kind: 'applyShard', shard }))
  return [...create, ...apply]
}

function servingNow(
  observed: ObservedTestnet,
  shards: readonly ShardPlan[],
  wanted: NetworkPlan,
): NetworkPlan {
  if (isReady(observed, shards)) return wanted
  return observed.generations.find(isLiving)?.network ?? wanted
}

/**
 * The oldest generation serves until the wanted one is ready, and is removed then. One between them
 * was never ready (else the oldest would be gone), so it goes at once.
 */
function replacements(
  desired: Testnet,
  observed: ObservedTestnet,
  { network, serving }: Pick<Plan, 'network' | 'serving'>,
): readonly Action[] {
  const kept = new Set([network.generation, serving.generation])
  return removals(
    desired,
    observed.generations.filter((each) => !kept.has(each.network.generation)),
  )
}

function removals(desired: Testnet, generations: readonly ObservedGeneration[]): readonly Action[] {
  const data = desired.spec.storage.retention
  return generations.flatMap(({ network, shards }): readonly Action[] => {
    if (shards.length === 0) return [{ kind: 'removeNetwork', network, data }]
    return shards.map(({ plan }): Action => ({ kind: 'removeShard', shard: plan, data }))
  })
}

function generationOf(
  observed: ObservedTestnet,
  network: NetworkPlan,
): ObservedGeneration | undefined {
  return observed.generations.find((each) => each.network.generation === network.generation)
}

function readyCount(observed: ObservedTestnet, shards: readonly ShardPlan[]): number {
  const [first] = shards
  const found = first === undefined ? undefined : generationOf(observed, first.network)
  return (found?.shards ?? []).reduce((sum, shard) => sum + shard.readyValidators, 0)
}

function wantedCount(shards: readonly ShardPlan[]): number {
  return shards.reduce((sum, shard) => sum + shard.ordinals.count, 0)
}

function isReady(observed: ObservedTestnet, shards: readonly ShardPlan[]): boolean {
  return readyCount(observed, shards) >= wantedCount(shards)
}

function endingOf(desired: Testnet, observed: ObservedTestnet): string | null {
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

/** In the last quarter of its time a testnet says that it ends, but not hours before. */
function endOf({ spec }: Testnet, { ageMs, idleMs }: ObservedTestnet): number | null {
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

function conditionsOf(
  desired: Testnet,
  observed: ObservedTestnet,
  shards: readonly ShardPlan[],
  serving: NetworkPlan,
): readonly PlannedCondition[] {
  const ready = readyCount(observed, shards)
  const wanted = wantedCount(shards)
  const next = shards[0]?.network.generation
  const count = `${ready} of ${wanted} validators`
  const message =
    serving.generation === next
      ? `${count} are ready`
      : `${count} of generation ${next} are ready; until all are, generation ${serving.generation} serves`
  const isAll = ready >= wanted
  const replaced = observed.generations.some(
    (each) => each.network.generation !== shards[0]?.network.generation,
  )
  const progress = desired.spec.paused
    ? 'Paused'
    : replaced
      ? 'ReplacingGeneration'
      : 'StartingValidators'
  const isSpread = survivesOneCluster(desired)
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
      reason: progress,
      message,
    },
    isSpread
      ? {
          type: 'Degraded',
          status: 'False',
          reason: 'AsExpected',
          message: 'The placement is as it was asked for.',
        }
      : {
          type: 'Degraded',
          status: 'True',
          reason: 'TooFewClusters',
          message:
            'The loss of one cluster can stop a shard: more clusters are needed to have at most f of it in each.',
        },
  ]
}
