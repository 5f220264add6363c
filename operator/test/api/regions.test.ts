import assert from 'node:assert/strict'
import { test } from 'node:test'
import { must } from '@shardnet/protocol/primitives'
import { CLOUD_ROUND_TRIPS_MS } from '../../src/api/cloud-round-trips.ts'
import {
  checkDocument,
  defaultTestnet,
  hasProblems,
  oneWayMs,
  regionOf,
  resolveRegions,
  buildResultRegions,
} from '../../src/api/index.ts'
import { planFreshNetwork, planTestnet } from '../../src/plan/index.ts'
import { testnetWith } from '../plan/model.ts'

const THREE = ['aws-us-east-1', 'aws-eu-west-1', 'aws-ap-northeast-1']
const HEADER = 'a,b,roundTripMs\n'

const regionsWith = (placement: object) =>
  must(resolveRegions(testnetWith({ placement }).spec.placement), 'it has regions')

function problemsOf(spec: object): string {
  const found = checkDocument({ ...defaultTestnet(), spec })
  if (!hasProblems(found)) return ''
  return found.map(({ path, expected, got }) => `${path}: ${expected}; ${got}`).join('\n')
}

test('the bundled table has every pair of its regions, in both directions', () => {
  assert.deepEqual(regionsWith({ regions: THREE }).roundTripsMs, [
    [2, 69.6, 149.5],
    [69.6, 2, 202.3],
    [149.5, 202.3, 2],
  ])
  assert.equal(problemsOf({ placement: { regions: Object.keys(CLOUD_ROUND_TRIPS_MS) } }), '')
})

/** The latitude and longitude, in degrees, of the town at which a region's data centres are. */
const COORDINATES: Readonly<Record<string, readonly [number, number]>> = {
  'aws-us-east-1': [39.04, -77.49], // Ashburn
  'aws-us-east-2': [39.96, -83], // Columbus
  'aws-us-west-1': [37.34, -121.89], // San Jose
  'aws-us-west-2': [45.84, -119.7], // Boardman
  'aws-eu-west-1': [53.35, -6.26], // Dublin
  'aws-eu-central-1': [50.11, 8.68], // Frankfurt
  'aws-ap-northeast-1': [35.68, 139.69], // Tokyo
  'aws-ap-southeast-1': [1.35, 103.82], // Singapore
  'aws-ap-south-1': [19.08, 72.88], // Mumbai
  'aws-ap-southeast-2': [-33.87, 151.21], // Sydney
  'aws-sa-east-1': [-23.55, -46.63], // São Paulo
  'gcp-us-central1': [41.26, -95.86], // Council Bluffs
  'gcp-europe-west4': [53.44, 6.83], // Eemshaven
  'gcp-asia-southeast1': [1.34, 103.71], // Jurong West
  'azure-eastus': [39.04, -77.49], // Ashburn
  'azure-westeurope': [52.37, 4.9], // Amsterdam
  'azure-japaneast': [35.68, 139.69], // Tokyo
}
const EARTH_RADIUS_KM = 6_371
const FIBRE_KM_PER_MS = 200

/** Computes the great-circle distance between two regions, by the haversine formula. */
function computeDistanceKm(a: string, b: string): number {
  const locate = (name: string) => {
    const [latitude, longitude] = must(COORDINATES[name], `${name} has coordinates`)
    return { latitude: (latitude * Math.PI) / 180, longitude: (longitude * Math.PI) / 180 }
  }
  const from = locate(a)
  const to = locate(b)
  const north = Math.sin((to.latitude - from.latitude) / 2) ** 2
  const east = Math.sin((to.longitude - from.longitude) / 2) ** 2
  const haversine = north + Math.cos(from.latitude) * Math.cos(to.latitude) * east
  return 2 * EARTH_RADIUS_KM * Math.asin(Math.sqrt(haversine))
}

test('no round trip of the bundled table is faster than light in fibre', () => {
  const regions = regionsWith({ regions: Object.keys(CLOUD_ROUND_TRIPS_MS) })
  const tooFast = buildResultRegions(regions, []).pairs.flatMap(({ a, b, roundTripMs }) => {
    const leastMs = (2 * computeDistanceKm(a, b)) / FIBRE_KM_PER_MS
    return roundTripMs < leastMs ? `${a} to ${b}: ${roundTripMs} < ${leastMs.toFixed(1)} ms` : []
  })
  assert.deepEqual(tooFast, [])
})

test('shards or validators take turns in the regions, and one way is half of a round trip', () => {
  const [whole, spread] = [{}, { spread: 'Validators' }].map((more) => {
    const regions = regionsWith({ regions: THREE, ...more })
    return [0, 1, 2, 3].map((validator) => regionOf(regions, { shard: 4, validator }))
  })
  assert.deepEqual(whole, [1, 1, 1, 1])
  assert.deepEqual(spread, [0, 1, 2, 0])
  assert.equal(oneWayMs(regionsWith({ regions: THREE }), 2, 1), 101.15)
})

test('a table from a spreadsheet is read, and may give the round trip inside a region', () => {
  const roundTrips = '\uFEFF"a","b","roundTripMs"\r\n"y","x",80\r\n\r\nx, x, 0.4\r\n'
  assert.deepEqual(regionsWith({ regions: ['x', 'y'], roundTrips }).roundTripsMs, [
    [0.4, 80],
    [80, 2],
  ])
})

test('a table of 200 regions is taken, and the source tells if its figures were doubled', () => {
  const names = Array.from({ length: 200 }, (_, index) => `r${index}`)
  const rows = names.map((name) => [name, ...names.map(() => '100.125')])
  const roundTrips = [['One-way (ms)', ...names], ...rows].join('\n')
  const { roundTripsMs, source } = regionsWith({ regions: ['r0', 'r199'], roundTrips })
  assert.equal(roundTripsMs[0]?.[1], 200.25)
  assert.equal(source, 'placement.roundTrips, read as a matrix of one-way delays, doubled')
})

test('timeouts follow from the longest round trip unless they are set', () => {
  const timeouts = (regions: readonly string[], protocol: object = {}) => {
    const plan = planFreshNetwork(testnetWith({ placement: { regions }, protocol }), 1)
    return [plan.protocol.networkDelayMs, plan.protocol.viewTimeoutMs]
  }
  assert.deepEqual(timeouts([]), [100, 2_000])
  assert.deepEqual(timeouts(THREE.slice(0, 2), { idleBlockIntervalMs: 100 }), [100, 2_000])
  assert.deepEqual(timeouts(THREE), [203, 3_030])
  assert.deepEqual(timeouts(THREE, { networkDelayMs: 100 }), [100, 2_000])
  assert.deepEqual(timeouts(THREE, { viewTimeoutMs: 9_000 }), [203, 9_000])
})

test('wrong regions and tables are refused with the place and what was expected', () => {
  const table = (rows: string) => ({ regions: ['x', 'y', 'z'], roundTrips: HEADER + rows })
  for (const [placement, expected] of [
    [{ regions: ['eu-west'] }, /regions: .*nearest are aws-eu-west-1, .*; "eu-west"$/],
    [{ regions: [THREE[0], THREE[0]] }, /each region once/],
    [{ regions: THREE, clusters: [{ name: 'a' }] }, /either regions or clusters/],
    [{ roundTrips: HEADER }, /regions with a table; none/],
    [{ regions: ['x'], roundTrips: 'secret' }, /the header a,b,roundTripMs, .*; none in line 1$/],
    [table('x,y,1\nz,x,2'), /^spec.placement.roundTrips: a round trip for y,z; none$/],
    [table('x,y,1\n\nx,z,-2'), /milliseconds .*; "-2" in line 4, column 3$/],
    [table('x,,1'), /a short name .* line 2, column 2$/],
    [table('"x", "y",1\n"x,z,1'), /quotes around whole cells; .* not closed in line 3$/],
    [table('x,y,1,5'), /3 columns, as in the header; "5" in line 2, column 4$/],
  ] as const)
    assert.match(problemsOf({ placement }), expected)
  assert.match(
    problemsOf({ placement: { regions: THREE }, protocol: { viewTimeoutMs: 2_000 } }),
    /^spec.protocol.viewTimeoutMs: more than 2218/,
  )
})

test('other regions need another generation, even if the timeouts stay', () => {
  const placement = { regions: THREE.slice(0, 2) }
  const network = planFreshNetwork(testnetWith({ placement }), 1, 'local')
  const found = { network, networkId: 'one', shards: [], regions: regionsWith(placement) }
  const generationFor = (wanted: object) => {
    const desired = testnetWith({ placement: wanted, reshard: 'Recreate' })
    return planTestnet(desired, { generations: [found], ageMs: 0, idleMs: 0, revision: 0 }, 'local')
      .network.generation
  }
  const wanted = [placement, { ...placement, spread: 'Validators' }, {}]
  assert.deepEqual(wanted.map(generationFor), [1, 2, 2])
})
