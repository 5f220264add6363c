import { checkTraceLength } from '@shardnet/load-generator/counting'
import { isDeepStrictEqual } from 'node:util'
import { buildMachineLayoutBill, buildCostSection, priceBill } from '@shardnet/load-generator/cost'
import type { LoadResult } from '@shardnet/load-generator/counting'
import {
  resolveCriteria,
  durationMs,
  isEvmWorkload,
  type PlannedLoad,
  resolveSearchRequest,
  type SearchSpec,
  resolvePlannedLoad,
  findWorkloadMismatches,
  WorkloadError,
  WorkloadSpec,
} from '@shardnet/load-generator/schema'
import {
  InputError,
  resolveOutboxWindow,
  type Problem,
  formatExpectedGot,
} from '@shardnet/node/config'
import {
  defaultLoadTest,
  defaultTestnet,
  oneWayMs,
  quantityToNumber,
  regionOf,
  resolveRegions,
  buildResultRegions,
  type RunDocuments,
  formatSetFlag,
  resolveTimeouts,
} from '@shardnet/operator/api'
import { findSelectorProblems, parseFaultWindow } from '@shardnet/operator/plan'
import { createThreadTallyAndDraws } from './tally.ts'
import { MODELLED_FAULTS } from './faults.ts'
import {
  type LargeScalePlan,
  planLargeScale,
  type Sites,
  findShardSamplingObstacle,
} from './plan.ts'

type Spec = RunDocuments['testnet']['spec']

/** The documents of a simulation. `input` has the workload's files, if it names any. */
export interface SimulatedRun extends RunDocuments {
  readonly input?: PlannedLoad
}

/** The workload profiles that can draw nothing but plain transfers. */
const PROFILES = ['payments', 'hot-account', 'replay', 'synthetic-ethereum', 'module']
const CHECKED_DRAWS = 10_000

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
    // No modelled transfer has a payload, but a small batch needs a small limit.
    'protocol.payloadBytesMax',
    'protocol.batchAgeMs',
    'protocol.outboxWindow',
    'protocol.routing',
    'protocol.certificates',
    'genesis.accountsPerShard',
    'placement.spread',
    'placement.regions',
    'placement.roundTrips',
    'simulation',
  ],
  LoadTest: [
    'testnet',
    'region',
    ...'seed crossShard accounts hotShare file files rows options accountPlacement trainOn epoch hottestPayer hottestPayee communityShare'
      .split(' ')
      .map((name) => `workload.${name}`),
    'arrivals',
    'entries',
    'faults',
    'criteria',
    'search',
  ],
}

/**
 * Converts a Testnet and a LoadTest to a simulation plan.
 * @throws InputError with a line for each field that the model would ignore or cannot follow.
 */
export function planSimulation({ testnet, loadTest, input }: SimulatedRun): LargeScalePlan {
  const { shards, validatorsPerShard: size, protocol, genesis } = testnet.spec
  const { workload, criteria, faults, entries } = loadTest.spec
  const load = input ?? resolvePlannedLoad(loadTest.spec, () => [], { shards })
  const isModelled = PROFILES.includes(workload.profile) && !isEvmWorkload(load.workload)
  const byDefault = {
    ...defaultLoadTest(testnet.metadata.name).spec,
    workload: isModelled ? WorkloadSpec.parse({ profile: workload.profile }) : workload,
  }
  const problems = [
    ...findIgnored('Testnet', testnet.spec, defaultTestnet().spec),
    ...findIgnored('LoadTest', loadTest.spec, byDefault),
  ]
  if (!isModelled) {
    const expected = `a profile of plain transfers in a simulation (${PROFILES.join(', ')})`
    const got =
      workload.profile === 'module' ? `the application ${workload.file}` : workload.profile
    problems.push(
      formatProblem({ path: 'spec.workload.profile', expected, got, suggested: 'payments' }),
    )
  }
  if (problems.length > 0) throw new InputError(problems)
  const { blockIntervalMs, idleBlockIntervalMs } = protocol
  const { batchAgeMs, batchBytesMax, routing, certificates } = protocol
  const sites = resolveSites({ testnet, loadTest })
  const plan = planLargeScale({
    shards,
    size,
    batchAgeMs,
    routing,
    certificates,
    sites,
    ...readSimulationSpec(testnet.spec),
    accountsPerShard: genesis.accountsPerShard,
    load,
    entries,
    faults,
  })
  const conflicts = [
    ...findConflicts(testnet.spec, plan, loadTest.spec.search !== undefined),
    ...findFaultProblems(plan),
    ...findWorkloadProblems(plan, loadTest.spec.search),
  ]
  if (conflicts.length > 0) throw new InputError(conflicts)
  // A machine without a price is refused before the run.
  estimateSimulatedCost(testnet.spec, plan, { committedPerSecond: 0, crossShard: 0 })
  return {
    ...plan,
    timing: { blockIntervalMs, idleBlockIntervalMs, ...resolveTimeouts(testnet.spec) },
    batchBytesMax,
    outboxWindow: resolveOutboxWindow(testnet.spec),
    criteria: resolveCriteria(criteria),
  }
}

function findFaultProblems({ faults, shards, size, loadMs }: LargeScalePlan): string[] {
  const committees = Array.from({ length: shards }, (_, shard) => ({ shard, size, proposer: null }))
  return faults.flatMap((fault, index) => {
    const problems = [...findSelectorProblems(fault, committees)]
    if (!MODELLED_FAULTS.includes(fault.action)) {
      const expected = `${MODELLED_FAULTS.join(', ')} in a simulation, which models no other fault`
      problems.push({ path: 'action', expected, got: fault.action })
    }
    if (parseFaultWindow(fault).atMs >= loadMs) {
      const expected = `a time before the load ends at ${loadMs / 1_000}s`
      problems.push({ path: 'at', expected, got: fault.at ?? '' })
    }
    return problems.map((each) => `spec.faults[${index}].${each.path}: ${formatExpectedGot(each)}`)
  })
}

/**
 * Returns an error line for each problem of the workload. It checks a replay against the plan, and
 * tries the first draws of a user's profile.
 */
function findWorkloadProblems(plan: LargeScalePlan, search: SearchSpec | undefined): string[] {
  const { workload, shards } = plan
  const first = search && resolveSearchRequest(search)
  const schedule = first && [{ rate: first.rateMin, forMs: first.trialMs }]
  // The addresses of a replay need no accounts of their own here.
  const accountsPerShard = workload.replay === undefined ? plan.accountsPerShard : Infinity
  const problems = [
    ...findWorkloadMismatches(workload, { shards, accountsPerShard }),
    ...checkTraceLength(workload, schedule ? { process: 'poisson', schedule } : plan.arrivals),
  ]
  if (plan.accountsPerShard < 2) {
    const path = 'spec.genesis.accountsPerShard'
    return [formatProblem({ path, expected: 'at least 2', got: '1', suggested: '' })]
  }
  if (problems.length > 0 || workload.module === undefined)
    return problems.map((each) => `${each.path}: ${formatExpectedGot(each)}`)
  try {
    const { draws } = createThreadTallyAndDraws(plan, [])
    for (let count = 0; count < CHECKED_DRAWS; count++) draws.draw()
    return []
  } catch (error) {
    if (error instanceof WorkloadError) return error.message.split('\n')
    throw error
  }
}

/** Formats an error line with the `--set` that changes the field. An empty value removes it. */
function formatProblem(problem: Problem): string {
  return `${problem.path}: ${formatExpectedGot(problem)}. Use ${formatSetFlag(problem)}`
}

/** Converts `spec.simulation` to the units of a plan. */
function readSimulationSpec({ simulation = {} }: Spec) {
  const { cores, sharedCores, warmUp, drain, places: _, ...plain } = simulation
  return {
    ...plain,
    delayMs: plain.delayMs ?? 0,
    ...(cores !== undefined && { cores: quantityToNumber(cores) }),
    ...(sharedCores !== undefined && { sharedCores: quantityToNumber(sharedCores) }),
    ...(warmUp !== undefined && { warmUpMs: durationMs(warmUp) }),
    ...(drain !== undefined && { drainMs: durationMs(drain) }),
  }
}

/** Returns an error line for each field of a Testnet that conflicts with the rest of its plan. */
function findConflicts(
  { placement, simulation = {} }: Spec,
  plan: LargeScalePlan,
  isSearch: boolean,
): string[] {
  const { shards, size, wholeShards, sharedCores, warmUpMs } = plan
  const isSample = wholeShards < shards
  const why = findShardSamplingObstacle(plan)
  const isOddWarmUp = warmUpMs >= plan.loadMs || warmUpMs % 1_000 !== 0
  const machines = simulation.places?.reduce((sum, place) => sum + place.machines, 0)
  const rules: readonly (readonly [keyof typeof simulation, isBroken: boolean, string])[] = [
    ['wholeShards', wholeShards > shards, `at most the ${shards} shards`],
    ['wholeShards', isSample && why !== null, `all ${shards} shards with ${why}`],
    ['warmUp', !isSearch && isOddWarmUp, 'whole seconds within the load'],
    ['warmUp', isSearch, 'none in a search, whose trials have their own'],
    ['drain', isSearch, 'none in a search, whose trials have their own'],
    ['delayMs', plan.sites !== null, 'none with placement.regions'],
    ['cores', sharedCores !== null, 'none with sharedCores'],
    ['machine', sharedCores !== null, 'none with sharedCores'],
    ['cores', plan.cores < 0.01, 'at least 0.01'],
    ['sharedCores', (sharedCores ?? 1) < 0.01, 'at least 0.01'],
    ['places', (machines ?? 0) < shards * size, `at least ${shards * size} machines`],
  ]
  const lines = rules
    .filter(([field, isBroken]) => isBroken && simulation[field] !== undefined)
    .map(([field, , expected]) => {
      const got = JSON.stringify(field === 'places' ? machines : simulation[field])
      return formatProblem({ path: `spec.simulation.${field}`, expected, got, suggested: '' })
    })
  if (plan.sites === null || placement.spread !== 'Shards' || !isSample) return lines
  const expected = 'Validators in a simulation that samples shards, which must be alike'
  const path = 'spec.placement.spread'
  return [...lines, formatProblem({ path, expected, got: 'Shards', suggested: 'Validators' })]
}

/**
 * Estimates the price of a run on the machines of `simulation.places`, including disks and traffic.
 * Returns null if that field is unset.
 * @throws InputError for a machine without a price.
 */
export function estimateSimulatedCost(
  { simulation, placement: { spread } }: Spec,
  { shards, size, loadMs }: LargeScalePlan,
  carried: { readonly committedPerSecond: number; readonly crossShard: number },
): LoadResult['cost'] {
  const places = simulation?.places
  if (places === undefined) return null
  const load = { runMs: loadMs, ...carried }
  const bill = priceBill(
    buildMachineLayoutBill({ places, spread, shards, validatorsPerShard: size, ...load }),
  )
  if (bill.kind === 'unpriced') {
    throw new InputError(
      bill.problems.map(({ index, field, expected, got }) =>
        formatProblem({ path: `spec.simulation.places[${index}].${field}`, expected, got }),
      ),
    )
  }
  const cost = buildCostSection(bill, null, null)
  return cost && { ...cost, notes: [...cost.notes, 'The surcharge for bursts is left out.'] }
}

/** Returns the regions of validators and clients, and their delays; undefined without regions. */
function resolveSites({ testnet: { spec }, loadTest }: RunDocuments): Sites | undefined {
  const regions = resolveRegions(spec.placement)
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

/** Builds the `regions` field of a simulated result; an empty object without regions. */
export function buildSimulatedRegions({ testnet: { spec }, loadTest }: RunDocuments) {
  const regions = resolveRegions(spec.placement)
  const size = spec.validatorsPerShard
  if (regions === undefined) return {}
  const validators = Array.from({ length: spec.shards * size }, (_, index) => {
    return { shard: Math.floor(index / size), validator: index % size }
  })
  return { regions: buildResultRegions(regions, validators, loadTest.spec.region) }
}

/**
 * Returns an error line for each field of a spec below `path` that is not modelled and differs from
 * its default.
 */
function findIgnored(
  kind: keyof typeof MODELLED,
  given: unknown,
  byDefault: unknown,
  path = '',
): string[] {
  if (MODELLED[kind].includes(path) || isDeepStrictEqual(given, byDefault)) return []
  if (isGroup(given) && isGroup(byDefault)) {
    return Object.keys(given).flatMap((name) =>
      findIgnored(kind, given[name], byDefault[name], path === '' ? name : `${path}.${name}`),
    )
  }
  const isNone = byDefault === undefined || Array.isArray(byDefault)
  const expected = `${isNone ? 'none' : JSON.stringify(byDefault)} in a simulation, which models nothing else`
  const got = Array.isArray(given) ? String(given.length) : JSON.stringify(given)
  // Both kinds have fields such as `resources`, and `--set` takes the Testnet's unless it is told.
  const field = `${kind === 'LoadTest' ? 'LoadTest.' : ''}spec.${path}`
  const suggested = typeof byDefault === 'string' ? byDefault : JSON.stringify(byDefault)
  return [formatProblem({ path: field, expected, got, suggested: isNone ? '' : suggested })]
}

function isGroup(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
