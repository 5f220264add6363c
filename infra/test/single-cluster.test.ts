import assert from 'node:assert/strict'
import { after, describe, test } from 'node:test'
import { matching, placeOf, record, refusalOf, stateAfter } from './asked.ts'
import { threeClouds } from './example-config.ts'
import type { MockRun } from './mock-run.ts'
import { MockRunner } from './mock-runner.ts'

const runner = new MockRunner()
after(() => runner.close())

const [aws, gcp, azure] = threeClouds.clouds
const testnet = { ...threeClouds.testnet, shards: 1 }
const withClouds = (...clouds: readonly unknown[]) => ({ ...threeClouds, testnet, clouds })
const other = { ...aws, name: 'other', region: 'us-west-2', spotMachines: 0, weight: 0 }

const FIREWALLS = /:(?:SecurityGroup|Firewall|NetworkSecurityGroup)$/
const MACHINES = /:(?:LaunchTemplate|NodeGroup|NodePool|AgentPool)$/

function opensNodePorts(run: MockRun, cloud: unknown): boolean {
  const own = matching(run, FIREWALLS).filter(({ name }) =>
    name.startsWith(String(record(cloud)['cloud'])),
  )
  return JSON.stringify(own.map(({ inputs }) => inputs)).includes('32767')
}

describe('a stack of one cluster', () => {
  for (const cloud of [aws, gcp, { ...azure, publicAddresses: true }])
    test(`on ${String(record(cloud)['cloud'])} opens its NodePorts only while it has a second, and keeps its machines`, async () => {
      const alone = await runner.launch(withClouds(cloud))
      const grown = await runner.launch(withClouds(cloud, other), { state: stateAfter(alone) })
      const shrunk = await runner.launch(withClouds(cloud), { state: stateAfter(grown) })
      const opens = [alone, grown, shrunk].map((run) => opensNodePorts(run, cloud))
      assert.deepEqual(opens, [false, true, false])
      const machines = matching(alone, MACHINES)
      assert.ok(machines.length > 0)
      for (const before of machines) {
        const now = grown.asked.find((each) => placeOf(each) === placeOf(before))
        assert.deepEqual(now?.inputs, before.inputs)
      }
    })

  test('on azure has one public address, which its API server admits', async () => {
    const run = await runner.launch(withClouds(azure))
    assert.deepEqual(matching(run, /PublicIPPrefix$/), [])
    assert.doesNotMatch(JSON.stringify(run.asked), /NodePublicIP":true|allowedHostPorts/)
    const [cluster] = matching(run, /ManagedCluster$/)
    assert.deepEqual(cluster?.inputs['apiServerAccessProfile'], {
      authorizedIPRanges: ['203.0.113.0/24', '198.51.100.23/32'],
    })
  })

  test('on azure lets the listed ranges through to its load balancer', async () => {
    const service = { type: 'LoadBalancer', sourceRanges: ['192.0.2.0/24'] }
    const run = await runner.launch({ ...withClouds(azure), testnet: { ...testnet, service } })
    const [group] = matching(run, FIREWALLS)
    assert.partialDeepStrictEqual(group?.inputs['securityRules'], [
      { sourceAddressPrefixes: ['192.0.2.0/24'], destinationPortRange: '8080' },
    ])
  })
})

describe('what AKS cannot change is refused before anything is touched', () => {
  const recreating = { ...testnet, reshard: 'Recreate' }

  test('public addresses for a second cluster, or none without one', async () => {
    const alone = stateAfter(await runner.run(withClouds(azure)))
    const grown = await runner.run(withClouds(azure, other), { state: alone })
    assert.match(refusalOf(grown, 'clouds[0].publicAddresses'), /created without.* another `name`/)
    const state = stateAfter(await runner.run(withClouds(azure, other)))
    const shrunk = await runner.run(withClouds(azure), { state })
    assert.match(refusalOf(shrunk, 'clouds[0].publicAddresses'), /set it to true/)
    await runner.launch(withClouds({ ...azure, publicAddresses: true }), { state })
  })

  test('another size of the system pool, also if the ledger is given up', async () => {
    const first = await runner.run(withClouds(azure))
    const state = stateAfter(first)
    const larger = { ...azure, systemMachineType: 'Standard_D8s_v5' }
    const refused = await runner.run({ ...withClouds(larger), testnet: recreating }, { state })
    assert.match(refusalOf(refused, 'clouds[0].systemMachineType'), /set it to Standard_D4s_v5/)
    await runner.launch(
      { ...withClouds({ ...larger, name: 'new' }), testnet: recreating },
      { state },
    )
    // After an `up` in which Azure refused the size, there is no cluster.
    const asked = first.asked.filter(({ type }) => !/ManagedCluster$|^kubernetes:/.test(type))
    await runner.launch(withClouds(larger), { state: stateAfter({ ...first, asked }) })
  })
})
