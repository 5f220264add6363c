import assert from 'node:assert/strict'
import { after, describe, test } from 'node:test'
import { matching, record, refusalOf, stateAfter } from './asked.ts'
import { threeClouds } from './example-config.ts'
import type { MockFaults } from './mock-run.ts'
import { MockRunner } from './mock-runner.ts'

const runner = new MockRunner()
after(() => runner.close())

const [aws, gcp, azure] = threeClouds.clouds
const testnet = { name: 'demo', shards: 1, validatorsPerShard: 4 }
const on = (cloud: unknown, change: object = {}) => ({
  ...threeClouds,
  budget: '',
  testnet,
  clouds: [{ ...record(cloud), spotMachines: 0, ...change }],
})
const stateOn = async (cloud: unknown, change?: object) =>
  stateAfter(await runner.run(on(cloud, change)))

describe('a machine type that the account may not use is refused, with one that it may', () => {
  const cases: readonly (readonly [unknown, MockFaults['accounts'], RegExp])[] = [
    [{ ...aws, machineType: 't3.xlarge' }, { withheld: ['t3.xlarge'] }, /z-b.* use t3\.2xlarge/],
    // The smaller t3.small has as many vCPUs.
    [{ ...aws, machineType: 't3.medium' }, { withheld: ['t3.medium'] }, /may use t3\.large/],
    [aws, { isOnFreePlan: true }, /free plan has only t3\.small\. Choose another/],
    [{ ...gcp, machineType: 'e2-standard-4' }, { withheld: ['e2-standard-4'] }, /e2-standard-8/],
    [azure, { withheld: ['Standard_D8s_v5', 'Standard_D8s_v4'] }, /may use Standard_D8s_v6/],
    [azure, { quotas: { standardDSv4Family: [0, 0], standardDSv5Family: [0, 0] } }, /D8s_v6/],
  ]
  for (const [cloud, accounts = {}, text] of cases)
    test(JSON.stringify(accounts), async () => {
      const run = await runner.run(on(cloud), { accounts })
      assert.match(refusalOf(run, 'clouds[0].machineType'), text)
    })

  test('also for the system pool of AKS', async () => {
    const run = await runner.run(on(azure), { accounts: { withheld: ['Standard_D4s_v5'] } })
    assert.match(refusalOf(run, 'clouds[0].systemMachineType'), /may use Standard_D4s_v/)
  })

  test('but not in a zone that the stack leaves out, nor if it runs, nor if the check is skipped', async () => {
    const accounts = { withheld: ['t3.2xlarge'] }
    await runner.launch(on(aws, { machines: 1 }), { accounts })
    await runner.launch(on(aws), { accounts, state: await stateOn(aws) })
    const skipChecks = [...threeClouds.skipChecks, 'machineType']
    await runner.launch({ ...on(aws), skipChecks }, { accounts })
  })

  test('and a cloud that cannot be asked is named', async () => {
    const { said } = await runner.launch(on(gcp), { accounts: { failure: 'API disabled' } })
    assert.match(said, /gcp-europe-west4 may use e2-standard-8 could not be read \(API disabled/)
  })
})

test('usdMax refuses what may cost more until the end, with the autoscaler at its maximum', async () => {
  const { said } = await runner.launch(on(gcp))
  const usd = Number(/until then that is about \$([\d.]+\d)/.exec(said)?.[1])
  const usdMax = usd + 0.01
  await runner.launch({ ...on(gcp), usdMax })
  const tight = await runner.run({ ...on(gcp), usdMax: usd - 0.01 })
  assert.ok(refusalOf(tight, 'usdMax').includes(`may cost $${usd.toFixed(2)} until its end`))
  refusalOf(await runner.run({ ...on(gcp), usdMax, expires: '9h' }), 'usdMax')
  refusalOf(await runner.run({ ...on(gcp, { machinesMax: 4 }), usdMax }), 'usdMax')
  const service = { type: 'LoadBalancer', sourceRanges: ['192.0.2.0/24'] }
  refusalOf(await runner.run({ ...on(gcp), usdMax, testnet: { ...testnet, service } }), 'usdMax')
})

test('a mistyped machine type is not also called too small', async () => {
  const { error } = await runner.run(on(aws, { machineType: 't3.mediun' }))
  assert.match(error ?? '', /no price .* for t3\.mediun/)
  assert.doesNotMatch(error ?? '', /capacity/)
})

test('GKE and AKS do not upgrade machines', async () => {
  const run = await runner.launch(threeClouds)
  const [gke] = matching(run, /^gcp:container\/cluster/)
  assert.partialDeepStrictEqual(gke?.inputs['maintenancePolicy'], {
    maintenanceExclusions: [{ exclusionOptions: { scope: 'NO_MINOR_OR_NODE_UPGRADES' } }],
  })
  const [aks] = matching(run, /ManagedCluster$/)
  const profile = { upgradeChannel: 'none', nodeOSUpgradeChannel: 'None' }
  assert.deepEqual(aks?.inputs['autoUpgradeProfile'], profile)
})

describe('a GKE pool', () => {
  async function poolAfter(change: object, state: string) {
    const run = await runner.launch(on(gcp, change), { state })
    const { nodeCount, nodeLocations, autoscaling } = record(matching(run, /NodePool$/)[0]?.inputs)
    return { nodeCount, zones: Object.keys(record(nodeLocations)).length, autoscaling }
  }

  test('is resized in the zones of its volumes, also under an autoscaler', async () => {
    const state = await stateOn(gcp, { machines: 4 })
    const resized = { nodeCount: 3, zones: 2 }
    assert.deepEqual(await poolAfter({ machines: 6 }, state), {
      ...resized,
      autoscaling: undefined,
    })
    assert.partialDeepStrictEqual(await poolAfter({ machines: 6, machinesMax: 7 }, state), {
      ...resized,
      autoscaling: { totalMinNodeCount: 6, totalMaxNodeCount: 7 },
    })
    const uneven = await runner.run(on(gcp, { machines: 5 }), { state })
    assert.match(refusalOf(uneven, 'clouds[0].machines'), /2 zones.* 5 do not divide, and 6 do/)
  })

  test('keeps its zones after a refresh has found it deleted, but not if it never ran', async () => {
    const run = await runner.launch(on(gcp, { machines: 4 }))
    const without = (pattern: RegExp) =>
      stateAfter({ ...run, asked: run.asked.filter(({ type }) => !pattern.test(type)) })
    assert.equal((await poolAfter({ machines: 6 }, without(/NodePool$/))).zones, 2)
    assert.equal((await poolAfter({ machines: 6 }, without(/NodePool$|^kubernetes/))).zones, 3)
  })
})

describe('another machine type', () => {
  test('on AWS needs the quota of the old machines beside the new ones', async () => {
    const state = await stateOn(aws, { machines: 6, machineType: 't3.medium' })
    const larger = on(aws, { machines: 6, machineType: 't3.xlarge' })
    const running = Array.from({ length: 6 }, () => ['t3.medium', null, 1, 2])
    const accounts = { ec2: { 'describe-instances': running } }
    const refused = await runner.run(larger, { state, accounts })
    const text = /needs 24, the quota is 32, of which 12 are in use \(old machines stay/
    assert.match(refusalOf(refused, 'quotas.aws/us-east-1.vcpus'), text)
    // After the end the old machines are gone.
    const { said } = await runner.launch(larger, { state })
    assert.match(said, /aws-us-east-1 are replaced by t3\.xlarge.* shards may pause/)
  })

  test('on Azure keeps the system pool, names the new pool apart, and needs addresses for both', async () => {
    const exposed = { publicAddresses: true, machines: 8 }
    const state = await stateOn(azure, exposed)
    const newer = { ...exposed, machineType: 'Standard_D8s_v6' }
    const run = await runner.launch(on(azure, newer), { state })
    const name = String(matching(run, /AgentPool$/)[0]?.inputs['agentPoolName'])
    assert.ok(!state.includes(`"agentPoolName":"${name}"`), name)
    assert.match(JSON.stringify(matching(run, /ManagedCluster$/)), /"vmSize":"Standard_D4s_v5"/)
    const refused = await runner.run(on(azure, { ...newer, machines: 9 }), { state })
    assert.match(refusalOf(refused, 'clouds[0].machineType'), /need 17 public addresses/)
  })
})
