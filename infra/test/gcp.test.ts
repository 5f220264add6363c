import assert from 'node:assert/strict'
import { after, describe, test } from 'node:test'
import { allBefore, matching, placeOf } from './asked.ts'
import { threeClouds } from './example-config.ts'
import { MockRunner } from './mock-runner.ts'

const runner = new MockRunner()
after(() => runner.close())

const [, gcp] = threeClouds.clouds

describe('GKE', () => {
  test('begins with as many machines as are asked for, in as many ordinary zones as divide them', async () => {
    for (const [machines, zones] of [
      [3, 3],
      [4, 2],
      [5, 1],
      [6, 3],
    ] as const) {
      const clouds = [{ ...gcp, machines, spotMachines: 2 }]
      const testnet = { ...threeClouds.testnet, shards: 1 }
      const { asked, error } = await runner.run({ ...threeClouds, testnet, clouds })
      assert.equal(error, null)
      const pools = asked
        .filter(({ type }) => type === 'gcp:container/nodePool:NodePool')
        .map(({ inputs }) => [inputs['nodeCount'], inputs['nodeLocations']])
      const named = ['europe-west4-a', 'europe-west4-b', 'europe-west4-c']
      assert.deepEqual(pools, [
        [machines / zones, named.slice(0, zones)],
        [1, named.slice(0, 2)],
      ])
    }
  })
  test('has its services enabled before anything needs them', async () => {
    const run = await runner.launch({ ...threeClouds, clouds: [gcp] })
    const service = 'gcp:projects/service:Service::'
    const needing = matching(run, /^gcp:(?!projects\/service:)/)
    assert.ok(needing.length > 10)
    const names = ['compute', 'container', 'iam', 'cloudresourcemanager', 'cloudscheduler']
    for (const resource of needing) {
      const before = new Set(allBefore(run, resource).map(placeOf))
      for (const name of [...names, 'billingbudgets'])
        assert.ok(
          before.has(`${service}gcp-europe-west4-${name}`),
          `${name} before ${placeOf(resource)}`,
        )
    }
  })
})
