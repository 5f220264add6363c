import { test } from 'node:test'
import { Fixture } from '../../operator/fixture.ts'
import { installOperator } from '../../operator/install.ts'
import { TestnetHandle } from '../../operator/testnets.ts'

const MAX_MS = 180_000

test('one operator with the chart’s rights serves five namespaces', async (context) => {
  const fixture = await Fixture.create('several')
  context.after(() => fixture.stop())
  const { cluster, namespace } = fixture
  const namespaces = [1, 2, 3, 4, 5].map((number) => `${namespace}-${number}`)
  for (const name of namespaces) await cluster.mustRun('kubectl', ['create', 'namespace', name])
  await installOperator(cluster, { namespace, values: { namespaces } })
  // The pods from before the upgrade may still be ending.
  const newest = ['--sort-by=.metadata.creationTimestamp', '-o=jsonpath={.items[-1].metadata.name}']
  await cluster.mustRun('kubectl', ['rollout', 'status', 'deployment', '-n', namespace])
  const operator = await fixture.startOperator({
    SHARDNET_NAMESPACES: namespaces.join(),
    // As in the chart, the image is that of the operator's pod.
    SHARDNET_IMAGE: '',
    SHARDNET_POD: await cluster.mustRun('kubectl', ['get', 'pods', '-n', namespace, ...newest]),
  })
  const testnets = namespaces.map((name) => new TestnetHandle(cluster.api, name, 'demo'))
  try {
    for (const testnet of testnets) await testnet.apply()
    for (const testnet of testnets) await testnet.becomes('Ready', 'True', MAX_MS)
    for (const testnet of testnets) await testnet.remove()
    for (const testnet of testnets) await testnet.isGone(MAX_MS)
  } finally {
    await operator.kill()
  }
})
