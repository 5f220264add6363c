import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { KubernetesObject } from '../../src/objects/kubernetes-object.ts'
import type { FakeApiServer } from '../client/fake-api-server.ts'
import { OWN, startHub, TESTNET } from './hub-fixture.ts'
import { waitUntil } from '../wait-until.ts'

const EAST = `${OWN}/clusters/east`
const WEST = `${OWN}/clusters/west`
const SHARD_OF_WEST = `${OWN}/shards/demo-g1-shard-1`

/** As an API server does with an object that has finalizers. */
function askToGo(server: FakeApiServer, path: string, annotations: Record<string, string> = {}) {
  const object = server.get(path) as KubernetesObject
  const deletionTimestamp = new Date().toISOString()
  server.put(path, { ...object, metadata: { ...object.metadata, annotations, deletionTimestamp } })
}

const isReleased = (server: FakeApiServer, path: string): boolean =>
  server.get(path)?.metadata.finalizers?.length === 0
const statusOf = (server: FakeApiServer, path: string): string =>
  JSON.stringify(server.get(path)?.['status'] ?? {})

test('a Cluster that is deleted stays, and says for whom, until no testnet has anything there', async (context) => {
  const { hub, west } = await startHub(context)
  await waitUntil(() => hub.get(WEST)?.metadata.finalizers?.length === 1, 'its finalizer')
  askToGo(hub, WEST)
  await waitUntil(() => statusOf(hub, WEST).includes('InUse'), 'why it stays')
  assert.match(
    statusOf(hub, WEST),
    /testnet demo.*placement\.clusters.*shardnet\.dev\/abandon=true/,
  )
  askToGo(hub, TESTNET)
  await waitUntil(() => isReleased(hub, TESTNET), 'the end of the testnet')
  assert.equal(west.get(SHARD_OF_WEST), undefined, 'nothing is left behind')
  hub.remove(TESTNET)
  await waitUntil(() => isReleased(hub, WEST), 'the end of the cluster')
  assert.notEqual(hub.get(EAST)?.metadata.finalizers?.length, 0, 'the other one stays')
})

test('a Cluster goes at once when nothing is there, or when what is there is to be left behind', async (context) => {
  const { hub, west } = await startHub(context, {
    spec: { placement: { clusters: [{ name: 'west' }] } },
    only: 'west',
  })
  for (const path of [EAST, WEST])
    await waitUntil(() => hub.get(path)?.metadata.finalizers?.length === 1, 'its finalizer')
  askToGo(hub, EAST)
  await waitUntil(() => isReleased(hub, EAST), 'the end of the unused one')
  askToGo(hub, WEST, { 'shardnet.dev/abandon': 'true' })
  await waitUntil(() => isReleased(hub, WEST), 'the end of the other one')
  assert.notEqual(west.get(SHARD_OF_WEST), undefined, 'what is there stays')
})
