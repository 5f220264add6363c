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
  regionsOf,
} from '../../src/api/index.ts'
import { networkPlanOf, planTestnet } from '../../src/plan/index.ts'
import { testnetWith } from '../plan/model.ts'

const THREE = ['aws-us-east-1', 'aws-eu-west-1', 'aws-ap-northeast-1']
const HEADER = 'a,b,roundTripMs\n'

const regionsWith = (placement: object) =>
  must(regionsOf(testnetWith({ placement }).spec.placement), 'it has regions')

function problemsOf(spec: object): string {
  const found = checkDocument({ ...defaultTestnet(), spec })
  if (!hasProblems(found)) return ''
  return found.map(({ path, expected, got }) => `${path}: ${expected}; ${got}`).join('\n')
}

test('the bundled table has every pair of its regions, in both directions', () => {
  assert.deepEqual(regionsWith({ regions: THREE }).roundTripsMs, [
    [2, 84.9, 167.8],
    [84.9, 2, 214.4],
    [167.8, 214.4, 2],
  ])
  assert.equal(problemsOf({ placement: { regions: Object.keys(CLOUD_ROUND_TRIPS_MS) } }), '')
})

test('shards or validators take turns in the regions, and one way is half of a round trip', () => {
  const [whole, spread] = [{}, { spread: 'Validators' }].map((more) => {
    const regions = regionsWith({ regions: THREE, ...more })
    return [0, 1, 2, 3].map((validator) => regionOf(regions, { shard: 4, validator }))
  })
  assert.deepEqual(whole, [1, 1, 1, 1])
  assert.deepEqual(spread, [0, 1, 2, 0])
  assert.equal(oneWayMs(regionsWith({ regions: THREE }), 2, 1), 107.2)
})

test('a table from a spreadsheet is read, and may give the round trip inside a region', () => {
  const roundTrips = '\uFEFF"a","b","roundTripMs"\r\n"y","x",80\r\n\r\nx, x, 0.4\r\n'
  assert.deepEqual(regionsWith({ regions: ['x', 'y'], roundTrips }).roundTripsMs, [
    [0.4, 80],
    [80, 2],
  ])
})

test('timeouts follow from the longest round trip unless they are set', () => {
  const timeouts = (regions: readonly string[], protocol: object = {}) => {
    const plan = networkPlanOf(testnetWith({ placement: { regions }, protocol }), 1)
    return [plan.protocol.networkDelayMs, plan.protocol.viewTimeoutMs]
  }
  assert.deepEqual(timeouts([]), [100, 2_000])
  assert.deepEqual(timeouts(THREE.slice(0, 2), { idleBlockIntervalMs: 100 }), [100, 2_000])
  assert.deepEqual(timeouts(THREE), [215, 3_150])
  assert.deepEqual(timeouts(THREE, { networkDelayMs: 100 }), [100, 2_000])
  assert.deepEqual(timeouts(THREE, { viewTimeoutMs: 9_000 }), [215, 9_000])
})

test('wrong regions and tables are refused with the place and what was expected', () => {
  const table = (rows: string) => ({ regions: ['x', 'y', 'z'], roundTrips: HEADER + rows })
  for (const [placement, expected] of [
    [{ regions: ['eu-west'] }, /regions: .*nearest are aws-eu-west-1, .*; "eu-west"$/],
    [{ regions: [THREE[0], THREE[0]] }, /each region once/],
    [{ regions: THREE, clusters: [{ name: 'a' }] }, /either regions or clusters/],
    [{ roundTrips: HEADER }, /regions with a table; none/],
    [{ regions: ['x'], roundTrips: 'secret' }, /the header a,b,roundTripMs; none in line 1$/],
    [table('x,y,1\nz,x,2'), /^spec.placement.roundTrips: a row for y,z; none$/],
    [table('x,y,1\n\nx,z,-2'), /milliseconds .*; "-2" in line 4, column 3$/],
    [table('x,,1'), /a short name .* line 2, column 2$/],
    [table('"x", "y",1\n"x,z,1'), /a short name .* line 3, column 1$/],
    [table('x,y,1,5'), /three columns; "5" in line 2, column 4$/],
    [table('x,y,1\ny,x,2'), /one round trip for y,x .* line 3, column 3$/],
  ] as const)
    assert.match(problemsOf({ placement }), expected)
  assert.match(
    problemsOf({ placement: { regions: THREE }, protocol: { viewTimeoutMs: 2_000 } }),
    /^spec.protocol.viewTimeoutMs: more than 2290/,
  )
})

test('other regions need another generation, even if the timeouts stay', () => {
  const placement = { regions: THREE.slice(0, 2) }
  const network = networkPlanOf(testnetWith({ placement }), 1, 'local')
  const found = { network, networkId: 'one', shards: [], regions: regionsWith(placement) }
  const generationFor = (wanted: object) => {
    const desired = testnetWith({ placement: wanted, reshard: 'Recreate' })
    return planTestnet(desired, { generations: [found], ageMs: 0, idleMs: 0, revision: 0 }, 'local')
      .network.generation
  }
  const wanted = [placement, { ...placement, spread: 'Validators' }, {}]
  assert.deepEqual(wanted.map(generationFor), [1, 2, 2])
})
