import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { renumberMachines } from '../../pulumi/cloud-machines.ts'
import { succeeded } from '../../pulumi/pulumi-stack.ts'
import { AWS, ExampleStack, GCP, STEP_MS } from './example-stack.ts'
import { expectRpcClosed } from './open-ports.ts'
import { checkFaults, FAULTS } from './remote-faults.ts'

const LOAD = { workload: { crossShard: '30%' }, criteria: { lostMax: 0 } }

describe('the example stack with shard 0 on AWS and shard 1 on GCP', () => {
  const stack = new ExampleStack()

  before(() =>
    stack.prepare({
      monitoring: false,
      testnet: { shards: 2, spread: 'Shards' },
      load: { ...LOAD, arrivals: { schedule: [{ rate: 10, for: '55s' }] }, faults: FAULTS },
    }),
  )
  after(() => stack.stop())

  test('loses nothing while an exposed validator is down and a cluster is cut off', async () => {
    const run = await stack.pulumi.up()
    assert.equal(run.code, 0, `${run.said}\n${await stack.describe()}`)
    await checkFaults(await stack.expectPassed('demo'), stack.site(GCP).cluster)
  })

  test('has exposed validators whose RPC a stranger cannot call, unlike their port for peers', async () => {
    for (const { site, cluster } of [AWS, GCP].map((name) => stack.site(name)))
      await expectRpcClosed(site.internet, cluster)
  })

  test('is unavailable while its two shards cannot reach each other', async () => {
    const message =
      /aws-us-east-1.* and .*gcp-europe-west4.* each other: 203\.0\.113\.\d+:3\d{4} does/
    const directions = [
      [AWS, GCP],
      [GCP, AWS],
    ] as const
    await stack.expectCutNamed(directions, { state: 'Unavailable: LinkDown', message })
  })

  test('goes on with a load when the machines of a whole shard get new addresses', async () => {
    const spec = { ...LOAD, testnet: 'demo', arrivals: { schedule: [{ rate: 10, for: '100s' }] } }
    const metadata = { name: 'moved', namespace: 'shardnet' }
    await stack
      .site(AWS)
      .cluster.api.apply('/apis/shardnet.dev/v1alpha1/namespaces/shardnet/loadtests/moved', {
        apiVersion: 'shardnet.dev/v1alpha1',
        kind: 'LoadTest',
        metadata,
        spec,
      })
    await stack.waitFor('state', /Running [2-4]\d%/, STEP_MS, 'loadtest', 'moved')
    await renumberMachines(stack.site(GCP))
    // The shard need not go out of sight: the new addresses can arrive before the load gives up
    // the old connections. Those are dead, so a load that does not follow loses transactions.
    await stack.expectPassed('moved')
  })

  test('is taken down whole', async () => {
    succeeded(await stack.pulumi.destroy())
    assert.deepEqual(await stack.pulumi.resources(), [])
  })
})
