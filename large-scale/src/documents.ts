import { isDeepStrictEqual } from 'node:util'
import type { LoadResult } from '@shardnet/load-generator/counting'
import { arrivalsOf, criteriaOf, shareOf } from '@shardnet/load-generator/schema'
import { InputError, refusalText } from '@shardnet/node/config'
import {
  defaultLoadTest,
  defaultTestnet,
  oneWayMs,
  regionOf,
  regionsOf,
  type RunDocuments,
  timeoutsOf,
} from '@shardnet/operator/api'
import { must } from '@shardnet/protocol/primitives'
import { type LargeScalePlan, planLargeScale, type Sites } from './plan.ts'

/**
 * The fields of each `spec` that the simulation models. All others must have their defaults, so a
 * field that is added to a document is refused until it is listed here.
 */
const MODELLED = {
  Testnet: [
    'shards',
    'validatorsPerShard',
    'protocol.viewTimeoutMs',
    'protocol.idleBlockIntervalMs',
    'protocol.blockIntervalMs',
    'protocol.networkDelayMs',
    'protocol.batchBytesMax',
    'protocol.batchAgeMs',
    'protocol.outboxWindow',
    'protocol.routing',
    'protocol.certificates',
    'placement.spread',
    'placement.regions',
    'placement.roundTrips',
  ],
  LoadTest: [
    'testnet',
    'region',
    'workload.crossShard',
    'workload.seed',
    'arrivals.schedule',
    'criteria',
    'search',
  ],
}

/**
 * Converts a Testnet and a LoadTest to a simulation plan, with a t3.micro for each validator.
 * @throws InputError with a line for each field that the model would ignore.
 */
export function planOfDocuments({ testnet, loadTest }: RunDocuments): LargeScalePlan {
  const { shards, validatorsPerShard: size, protocol, placement } = testnet.spec
  const { workload, arrivals, criteria } = loadTest.spec
  const [phase, ...later] = arrivalsOf(arrivals).schedule
  const { rate = 0, forMs: loadMs = 0, ...shape } = phase ?? {}
  const problems = [
    ...findIgnored('Testnet', testnet.spec, defaultTestnet().spec),
    ...findIgnored('LoadTest', loadTest.spec, defaultLoadTest(testnet.metadata.name).spec),
  ]
  if (later.length > 0 || Object.keys(shape).length > 0 || rate === 0 || loadMs % 1_000 !== 0) {
    const expected = 'one phase of whole seconds at a constant rate above 0 in a simulation'
    const got = JSON.stringify(arrivals.schedule)
    problems.push(`LoadTest spec.arrivals.schedule: ${refusalText({ expected, got })}`)
  }
  if (problems.length > 0) throw new InputError(problems)
  const { blockIntervalMs, idleBlockIntervalMs } = protocol
  const { batchAgeMs, batchBytesMax, outboxWindow, routing, certificates } = protocol
  const crossShare = shards === 1 ? 0 : shareOf(workload.crossShard ?? '0%')
  const load = { seed: workload.seed, rate, loadMs, crossShare }
  const sites = sitesOf({ testnet, loadTest })
  const plan = planLargeScale({
    shards,
    size,
    batchAgeMs,
    routing,
    certificates,
    delayMs: 0,
    sites,
    ...load,
  })
  if (sites !== undefined && placement.spread === 'Shards' && plan.wholeShards < shards) {
    const expected =
      'Validators in a simulation so large that it samples shards, which must be alike'
    throw new InputError([
      `Testnet spec.placement.spread: ${refusalText({ expected, got: 'Shards' })}`,
    ])
  }
  return {
    ...plan,
    timing: { blockIntervalMs, idleBlockIntervalMs, ...timeoutsOf(testnet.spec) },
    batchBytesMax,
    outboxWindow,
    criteria: criteriaOf(criteria),
  }
}

/** The regions of validators and clients, and their delays; undefined without regions. */
function sitesOf({ testnet: { spec }, loadTest }: RunDocuments): Sites | undefined {
  const regions = regionsOf(spec.placement)
  if (regions === undefined) return undefined
  const { names } = regions
  const { region } = loadTest.spec
  return {
    delaysMs: names.map((_from, from) => names.map((_to, to) => oneWayMs(regions, from, to))),
    ofValidators: Array.from({ length: spec.shards }, (_shard, shard) =>
      Array.from({ length: spec.validatorsPerShard }, (_, validator) =>
        regionOf(regions, { shard, validator }),
      ),
    ),
    ofClients: region === undefined ? 0 : names.indexOf(region),
  }
}

/** The `regions` field of a simulated result, without measured pings; empty without regions. */
export function resultRegionsOf({ testnet, loadTest }: RunDocuments): Pick<LoadResult, 'regions'> {
  const regions = regionsOf(testnet.spec.placement)
  if (regions === undefined) return {}
  const { names, source } = regions
  const { ofValidators, ofClients } = must(sitesOf({ testnet, loadTest }), 'it has regions')
  const members = names.map((name, site) => {
    return { name, validators: ofValidators.flat().filter((each) => each === site).length }
  })
  const pairs = names.flatMap((a, from) =>
    names.slice(from).map((b, offset) => {
      return { a, b, roundTripMs: 2 * oneWayMs(regions, from, from + offset), measuredMs: null }
    }),
  )
  const generator = must(names[ofClients], 'the load is in a region')
  return { regions: { source, generator, members, pairs } }
}

/** An error line for each field below `path` that is not modelled and differs from its default. */
function findIgnored(
  kind: keyof typeof MODELLED,
  given: unknown,
  byDefault: unknown,
  path = '',
): string[] {
  if (MODELLED[kind].includes(path) || isDeepStrictEqual(given, byDefault)) return []
  if (isGroup(given) && isGroup(byDefault)) {
    // If the profile differs, only that is reported, since the other fields depend on it.
    const names = given['profile'] === byDefault['profile'] ? Object.keys(given) : ['profile']
    return names.flatMap((name) =>
      findIgnored(kind, given[name], byDefault[name], path === '' ? name : `${path}.${name}`),
    )
  }
  const isNone = byDefault === undefined || Array.isArray(byDefault)
  const expected = `${isNone ? 'none' : JSON.stringify(byDefault)} in a simulation, which models nothing else`
  const got = Array.isArray(given) ? String(given.length) : JSON.stringify(given)
  return [`${kind} spec.${path}: ${refusalText({ expected, got })}`]
}

function isGroup(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
