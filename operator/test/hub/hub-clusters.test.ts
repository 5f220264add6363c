import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '@shardnet/node/until'
import type { KubernetesObject } from '../../src/api/kubernetes-object.ts'
import type { FakeApiServer } from '../client/fake-api-server.ts'
import { OWN, startHub, TESTNET } from './hub-fixture.ts'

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
  await until('its finalizer', () => hub.get(WEST)?.metadata.finalizers?.length === 1)
  askToGo(hub, WEST)
  await until('why it stays', () => statusOf(hub, WEST).includes('InUse'))
  assert.match(
    statusOf(hub, WEST),
    /testnet demo.*placement\.clusters.*shardnet\.dev\/abandon=true/,
  )
  askToGo(hub, TESTNET)
  await until('the end of the testnet', () => isReleased(hub, TESTNET))
  assert.equal(west.get(SHARD_OF_WEST), undefined, 'nothing is left behind')
  hub.remove(TESTNET)
  await until('the end of the cluster', () => isReleased(hub, WEST))
  assert.notEqual(hub.get(EAST)?.metadata.finalizers?.length, 0, 'the other one stays')
})

test('a Cluster goes at once when nothing is there, or when what is there is to be left behind', async (context) => {
  const { hub, west } = await startHub(context, {
    spec: { placement: { clusters: [{ name: 'west' }] } },
    only: 'west',
  })
  for (const path of [EAST, WEST])
    await until('its finalizer', () => hub.get(path)?.metadata.finalizers?.length === 1)
  askToGo(hub, EAST)
  await until('the end of the unused one', () => isReleased(hub, EAST))
  askToGo(hub, WEST, { 'shardnet.dev/abandon': 'true' })
  await until('the end of the other one', () => isReleased(hub, WEST))
  assert.notEqual(west.get(SHARD_OF_WEST), undefined, 'what is there stays')
})
