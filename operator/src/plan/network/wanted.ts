import { isDeepStrictEqual } from 'node:util'
import { type Regions, resolveRegions } from '../../api/regions.ts'
import type { Testnet } from '../../api/testnet.ts'
import type { Backend } from './disk-budget.ts'
import {
  describesNetwork,
  type NetworkPlan,
  planFreshNetwork,
  ROUND_TRIPS_FIELD,
} from './network-plan.ts'
import type { ObservedGeneration, ObservedTestnet } from './observed.ts'
import { type Part, computePlacement } from './placement.ts'
import { placementKey } from './shard-plan.ts'

/**
 * The network that a Testnet asks for, compared with the existing generations. A plan derives it
 * once.
 */
export interface WantedNetwork {
  /**
   * The plan of the Testnet's network as a new generation with an empty ledger, under the next
   * unused number.
   */
  readonly fresh: NetworkPlan
  /**
   * The placement of the network's validators: each shard's range of validators in each cluster.
   */
  readonly parts: readonly Part[]
  /**
   * The existing generations whose genesis or placement differs from the Testnet, by number, each
   * with the placement of its own sets.
   */
  readonly outdated: ReadonlyMap<number, readonly Part[]>
}

/**
 * Derives the network that a Testnet asks for, and finds the observed generations that differ from
 * it.
 */
export function deriveWantedNetwork(
  desired: Testnet,
  observed: ObservedTestnet,
  backend: Backend,
): WantedNetwork {
  const parts = computePlacement(desired)
  const places = new Set(parts.map(placementKey))
  const regions = resolveRegions(desired.spec.placement)
  const outdated = new Map<number, readonly Part[]>()
  for (const found of observed.generations) {
    const placed = placedParts(desired, found)
    const isInPlace =
      placed.every((part) => places.has(placementKey(part))) && isInRegions(desired, regions, found)
    if (!isInPlace || !describesNetwork(desired, found.network, found.overridden ?? []))
      outdated.set(found.network.generation, placed)
  }
  const newest = observed.generations.at(-1)?.network.generation ?? 0
  const generation = Math.max(newest, observed.lastGeneration ?? 0) + 1
  const fresh = planFreshNetwork(desired, generation, backend, observed.launchedAtMs)
  return { fresh, parts, outdated }
}

/** Whether the genesis and placement of an observed generation match the Testnet. */
export function isGenerationWanted(
  { outdated }: WantedNetwork,
  { network }: ObservedGeneration,
): boolean {
  return !outdated.has(network.generation)
}

/**
 * Whether a generation emulates the Testnet's regions. It keeps the round trips that the bundled
 * table had when it was created.
 */
function isInRegions(
  { spec }: Testnet,
  asked: Regions | undefined,
  { regions, overridden = [] }: ObservedGeneration,
): boolean {
  if (asked === undefined || regions === undefined) return asked === regions
  if (asked.by !== regions.by || !isDeepStrictEqual(asked.names, regions.names)) return false
  if (spec.placement.roundTrips === undefined) return !overridden.includes(ROUND_TRIPS_FIELD)
  return isDeepStrictEqual(asked.roundTripsMs, regions.roundTripsMs)
}

/** The placement that a generation was created with, which the Testnet may no longer describe. */
function placedParts(desired: Testnet, found: ObservedGeneration): readonly Part[] {
  const { network, placement } = found
  if (placement === undefined) {
    return found.shards.map(({ plan: { shard, cluster, ordinals } }) => {
      return { shard, cluster, ordinals }
    })
  }
  const { shards, validatorsPerShard } = network
  const spec = { ...desired.spec, shards, validatorsPerShard, placement }
  return computePlacement({ ...desired, spec })
}
