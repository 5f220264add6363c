import assert from 'node:assert/strict'
import { after, describe, test } from 'node:test'
import { record } from './asked.ts'
import { threeClouds, threeHubs } from './example-config.ts'
import { MockRunner } from './mock-runner.ts'

const runner = new MockRunner()
after(() => runner.close())

describe('spot machines', () => {
  test('keep validators off, and every machine of a pool has an address', async () => {
    const taint = { key: 'shardnet.dev/spot', value: 'true', effect: 'NO_SCHEDULE' }
    const runs = await Promise.all(threeHubs.map((config) => runner.run(config)))
    const asked = runs.flatMap((each) => each.asked)
    const inAny = (type: string) => asked.filter((each) => each.type === type)
    for (const { name, inputs } of inAny('aws:eks/nodeGroup:NodeGroup')) {
      const isSpot = name.endsWith('-spot')
      assert.equal(inputs['capacityType'], isSpot ? 'SPOT' : 'ON_DEMAND')
      const isHub = name.endsWith('-hub')
      if (!isHub) assert.deepEqual(inputs['taints'], isSpot ? [taint] : [])
      assert.equal(record(inputs['scalingConfig'])['minSize'], isSpot ? 2 : isHub ? 1 : 3)
    }
    for (const { name, inputs } of inAny('aws:ec2/subnet:Subnet'))
      assert.equal(inputs['mapPublicIpOnLaunch'], name.endsWith('-hub') ? undefined : true)
    for (const { name, inputs } of inAny('gcp:container/nodePool:NodePool')) {
      const node = record(inputs['nodeConfig'])
      const isSpot = name.endsWith('-spot')
      const isHub = name.endsWith('-hub')
      assert.equal(node['spot'], isSpot)
      if (!isHub) assert.deepEqual(node['taints'], isSpot ? [taint] : [])
      assert.equal(record(inputs['networkConfig'])['enablePrivateNodes'], isHub)
    }
    for (const { name, inputs } of inAny('azure-native:containerservice:AgentPool')) {
      const isSpot = name.endsWith('-spot')
      assert.equal(inputs['scaleSetPriority'], isSpot ? 'Spot' : 'Regular')
      assert.deepEqual(inputs['nodeTaints'], isSpot ? ['shardnet.dev/spot=true:NoSchedule'] : [])
      assert.equal(inputs['enableNodePublicIP'], true)
    }
    const spots = asked.filter(
      ({ name, type }) => name.endsWith('-spot') && /Pool|Group/.test(type),
    )
    assert.equal(spots.length, 3)
    const testnets = inAny('kubernetes:shardnet.dev/v1alpha1:Testnet')
    assert.equal(testnets.length, 3)
    assert.ok(!JSON.stringify(testnets).includes('shardnet.dev/spot'))
  })

  test('take the load generators, unless the load says where it runs', async () => {
    const specOf = async (load: object) => {
      const { asked, error } = await runner.run({ ...threeClouds, load })
      assert.equal(error, null)
      const test = asked.find(({ type }) => type.endsWith(':LoadTest'))
      return record(test?.inputs['spec'])
    }
    const { tolerations, affinity } = await specOf({ generators: 2 })
    const effect = 'NoSchedule'
    assert.deepEqual(tolerations, [
      { key: 'shardnet.dev/spot', value: 'true', effect },
      { key: 'kubernetes.azure.com/scalesetpriority', value: 'spot', effect },
    ])
    assert.deepEqual(
      record(record(affinity)['nodeAffinity'])['preferredDuringSchedulingIgnoredDuringExecution'],
      [
        {
          weight: 100,
          preference: {
            matchExpressions: [{ key: 'shardnet.dev/pool', operator: 'In', values: ['spot'] }],
          },
        },
      ],
    )
    assert.deepEqual((await specOf({ tolerations: [] }))['tolerations'], [])
  })
})
