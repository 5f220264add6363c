import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ensurePreviousRelease } from '../../release/previous-release.ts'
import { PodFixture } from '../pods/pod-fixture.ts'
import { scaleUnderLoad } from '../pods/scaled-under-load.ts'

test('this operator reshards a testnet whose validators and RPC node are of the previous release', async (t) => {
  const { image, archive } = await ensurePreviousRelease()
  const fixture = await PodFixture.create('pods-release-reshard')
  t.after(() => fixture.stop())
  await fixture.cluster.nodes?.load(archive)
  const spec = { shards: 1, image, genesis: { accountsPerShard: 100 }, storage: { size: '1Gi' } }
  await fixture.apply('Testnet', 'demo', spec)
  await fixture.until('condition=Ready', 'testnet/demo')
  await scaleUnderLoad(fixture, [2])
  const pods = await fixture.podsOf(
    'shardnet.dev/testnet=demo,app.kubernetes.io/component in (validator,rpc)',
  )
  assert.ok(pods.length >= 9)
  assert.deepEqual(new Set(pods.map(({ spec: pod }) => pod.containers[0]?.image)), new Set([image]))
})
