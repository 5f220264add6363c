/** Derives the round trips, placement of validators and timeouts of emulated regions. Pure. */
import { DEFAULT_PROTOCOL } from '@shardnet/node/config'
import { must } from '@shardnet/protocol/primitives'
import type { Seat } from '@shardnet/protocol/wire'
import { CLOUD_ROUND_TRIPS_MS, CLOUD_ROUND_TRIPS_SOURCE } from './cloud-round-trips.ts'
import { type FieldProblem, createFieldProblem } from './schema/problem.ts'
import { suggestSimilarNames, parseRoundTrips, type RoundTripTable } from './round-trip-table.ts'
import { type Testnet, VIEW_TIMEOUT_MS_MAX } from './testnet.ts'

type Spec = Pick<Testnet['spec'], 'placement' | 'protocol' | 'simulation'>

/** The regions of a testnet. Other functions name a region by its index in `names`. */
export interface Regions {
  readonly names: readonly string[]
  /** Whether shards, or the validators of each shard, are assigned to the regions round-robin. */
  readonly by: 'shard' | 'validator'
  /** The symmetric matrix of round trips between the regions, in milliseconds. */
  readonly roundTripsMs: readonly (readonly number[])[]
  /** The source of the round trips, as text for reports. */
  readonly source: string
}

/** The round trip within one region, used if the table gives none. */
const INSIDE_MS = 2

const CLOUDS: RoundTripTable = {
  names: Object.keys(CLOUD_ROUND_TRIPS_MS),
  between(a, b) {
    const lookUpRoundTrip = (name: string, other: string) =>
      CLOUD_ROUND_TRIPS_MS[name]?.[CLOUDS.names.indexOf(other)]
    return lookUpRoundTrip(a, b) ?? lookUpRoundTrip(b, a)
  },
}

/** Resolves the regions and round trips of a validated placement; undefined if it names none. */
export function resolveRegions(placement: Spec['placement']): Regions | undefined {
  const { regions: names = [], roundTrips, spread } = placement
  if (names.length === 0) return undefined
  const table = roundTrips === undefined ? CLOUDS : parseRoundTrips(roundTrips)
  const between = (a: string, b: string): number => {
    const found = 'names' in table ? table.between(a, b) : undefined
    return must(found ?? (a === b ? INSIDE_MS : undefined), 'a checked table has every pair')
  }
  const reading = 'names' in table ? table.reading : undefined
  return {
    names,
    by: spread === 'Shards' ? 'shard' : 'validator',
    roundTripsMs: names.map((a) => names.map((b) => between(a, b))),
    source:
      reading === undefined ? CLOUD_ROUND_TRIPS_SOURCE : `placement.roundTrips, read as ${reading}`,
  }
}

/**
 * The regions that a local testnet emulates in place of a placement's clusters: the clusters'
 * names. It is undefined unless the bundled table has all the names and the weights are equal,
 * since regions are filled round-robin.
 */
export function regionsForClusters({ clusters }: Spec['placement']): readonly string[] | undefined {
  const areRegions = clusters.every(
    ({ name, weight }) => CLOUDS.names.includes(name) && weight === clusters[0]?.weight,
  )
  return areRegions && clusters.length > 0 ? clusters.map(({ name }) => name) : undefined
}

/** The index of the region of the validator with this id. */
export function regionOf({ names, by }: Regions, id: Seat): number {
  return id[by] % names.length
}

/** The one-way delay between two regions in milliseconds: half of their round trip. */
export function oneWayMs({ roundTripsMs }: Regions, from: number, to: number): number {
  return must(roundTripsMs[from]?.[to], 'both regions exist') / 2
}

/**
 * Builds the `regions` section of a run's result, without measured round trips.
 * @param generator the region of the load; the first by default.
 */
export function buildResultRegions(
  regions: Regions,
  validators: readonly Seat[],
  generator?: string,
) {
  const { names, source } = regions
  const members = names.map((name, index) => {
    return { name, validators: validators.filter((id) => regionOf(regions, id) === index).length }
  })
  const pairs = names.flatMap((a, from) =>
    names.slice(from).map((b, offset) => {
      return { a, b, roundTripMs: 2 * oneWayMs(regions, from, from + offset), measuredMs: null }
    }),
  )
  return { source, generator: generator ?? must(names[0], 'there is a region'), members, pairs }
}

/**
 * A Testnet's `networkDelayMs` (Δ) and `viewTimeoutMs`. Unless they are set, Δ is the longest round
 * trip and the view timeout is the idle interval + 10 Δ, but neither is below the default of a
 * genesis.
 */
export function resolveTimeouts({ placement, protocol, simulation }: Spec): {
  readonly networkDelayMs: number
  readonly viewTimeoutMs: number
} {
  const roundTripsMs = resolveRegions(placement)?.roundTripsMs.flat() ?? [
    2 * (simulation?.delayMs ?? 0),
  ]
  const { networkDelayMs = Math.ceil(Math.max(DEFAULT_PROTOCOL.networkDelayMs, ...roundTripsMs)) } =
    protocol
  const neededMs = Math.min(VIEW_TIMEOUT_MS_MAX, protocol.idleBlockIntervalMs + 10 * networkDelayMs)
  const { viewTimeoutMs = Math.max(DEFAULT_PROTOCOL.viewTimeoutMs, neededMs) } = protocol
  return { networkDelayMs, viewTimeoutMs }
}

/** Checks a Testnet's regions and round-trip table, and that its view timeout is long enough. */
export function findRegionProblems(spec: Spec): readonly FieldProblem[] {
  const problems = findPlacementProblems(spec.placement)
  if (problems.length > 0) return problems
  const { networkDelayMs, viewTimeoutMs } = resolveTimeouts(spec)
  const boundMs = spec.protocol.idleBlockIntervalMs + 6 * networkDelayMs
  if (viewTimeoutMs > boundMs) return []
  const expected = `more than ${boundMs}: above idleBlockIntervalMs + 6 x the longest round trip`
  return [
    createFieldProblem(['spec', 'protocol', 'viewTimeoutMs'], expected, String(viewTimeoutMs)),
  ]
}

function findPlacementProblems(placement: Spec['placement']): readonly FieldProblem[] {
  const { regions = [], roundTrips, clusters } = placement
  const at = (field: string, expected: string, got: string) =>
    createFieldProblem(['spec', 'placement', field], expected, got)
  if (regions.length === 0)
    return roundTrips === undefined ? [] : [at('regions', 'regions with a table', 'none')]
  if (clusters.length > 0) return [at('regions', 'either regions or clusters', 'both')]
  const table = roundTrips === undefined ? CLOUDS : parseRoundTrips(roundTrips)
  if (!('names' in table)) return [at('roundTrips', table.expected, table.got)]
  const wrongNames = regions.flatMap((name, index) => {
    if (regions.indexOf(name) < index) return at('regions', 'each region once', `"${name}" again`)
    if (table.names.includes(name)) return []
    const nearest = suggestSimilarNames(name, table.names).join(', ')
    return at('regions', `a region of the table (the nearest are ${nearest})`, `"${name}"`)
  })
  if (wrongNames.length > 0) return wrongNames
  return regions.flatMap((a, index) =>
    regions
      .slice(index + 1)
      .filter((b) => table.between(a, b) === undefined)
      .map((b) => at('roundTrips', `a round trip for ${a},${b}`, 'none')),
  )
}
