import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '@shardnet/node/until'
import type { KubernetesObject } from '../../src/api/kubernetes-object.ts'
import { TESTNET_UID, testnetLabels } from '../../src/objects/labels.ts'
import type { FakeApiServer } from '../client/fake-api-server.ts'
import { BOOK, GENESIS, MAPS, OWN, POLICY, startHub, TESTNET } from './hub-fixture.ts'

function bookIn(server: FakeApiServer): string {
  const data = server.get(BOOK)?.['data'] as Readonly<Record<string, string>> | undefined
  return data?.['peers.json'] ?? ''
}

function writesTo(server: FakeApiServer, path: string): number {
  return server.requests.filter((request) => request === `PATCH ${path}`).length
}

/** What a member says of its Shard once its exposed validators have ports. */
function reportExposed(server: FakeApiServer, shard: string, address: string): void {
  const path = `${OWN}/shards/${shard}`
  const object = server.get(path) as KubernetesObject
  server.put(path, { ...object, status: { exposedValidators: [{ validator: 0, address }] } })
}

test('objects in a member cluster are restored when deleted or changed, and not written otherwise', async (context) => {
  const { east, west } = await startHub(context)
  reportExposed(west, 'demo-g1-shard-1', '10.0.0.2:30001')
  await until('the exposed validator in the book', () => bookIn(east).includes('10.0.0.2:30001'))
  const paths = [GENESIS, POLICY, BOOK]
  const written = paths.map((path) => writesTo(east, path))
  assert.deepEqual(written.slice(0, 2), [1, 1], 'once each')

  for (const path of paths) {
    east.remove(path)
    await until(`${path} again`, () => east.get(path) !== undefined)
  }
  const book = bookIn(east)
  east.put(BOOK, { ...(east.get(BOOK) as KubernetesObject), data: { 'peers.json': '{}' } })
  await until('the book as it was', () => bookIn(east) === book)
  assert.deepEqual(
    paths.map((path) => writesTo(east, path)),
    written.map((count, index) => count + (paths[index] === BOOK ? 2 : 1)),
  )
})

test('an address book that another operator changed is read again after the write conflicts', async (context) => {
  const { east, west } = await startHub(context)
  const { interfere } = east
  let versions: readonly unknown[] = []
  east.interfere = (method, path, query) => {
    if (method === 'PATCH' && path === BOOK) {
      east.interfere = interfere
      const found = east.get(BOOK) as KubernetesObject
      east.put(BOOK, { ...found, data: { 'peers.json': '{}' } })
      versions = [found, east.get(BOOK)].map((each) => each?.metadata.resourceVersion)
    }
    return interfere(method, path, query)
  }
  const written = writesTo(east, BOOK)
  reportExposed(west, 'demo-g1-shard-1', '10.0.0.2:30001')
  await until('the exposed validator in the book', () => bookIn(east).includes('10.0.0.2:30001'))
  assert.notEqual(versions[0], versions[1])
  assert.equal(writesTo(east, BOOK) - written, 2, 'refused once')
})

test('an object that reaches a member cluster after its network was removed is deleted', async (context) => {
  const { hub, east } = await startHub(context)
  const uid = 'one'
  const late = (generation: number): KubernetesObject => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: {
      name: `demo-g${generation}-peers`,
      namespace: 'default',
      labels: { ...testnetLabels('demo'), 'shardnet.dev/generation': String(generation) },
      annotations: { [TESTNET_UID]: uid },
    },
    data: { 'peers.json': '{}' },
  })
  const other = `${MAPS}/demo-g7-peers`
  east.put(other, late(7))
  await until('the end of a book of no generation', () => east.get(other) === undefined)
  assert.notEqual(east.get(BOOK), undefined, 'that of this one stays')

  const object = hub.get(TESTNET) as KubernetesObject
  const deletionTimestamp = new Date().toISOString()
  hub.put(TESTNET, { ...object, metadata: { ...object.metadata, deletionTimestamp } })
  const finalizers = (): readonly string[] => hub.get(TESTNET)?.metadata.finalizers ?? []
  await until('the end of all that was made', () => finalizers().length === 0)
  hub.remove(TESTNET)
  east.put(BOOK, late(1))
  await until('the end of a book of no testnet', () => east.get(BOOK) === undefined)
})

test('a testnet’s deletion completes even if no event reports the deletion of its genesis', async (context) => {
  const { hub } = await startHub(context)
  hub.interfere = (method, path) => {
    if (method !== 'DELETE' || path !== GENESIS || hub.get(GENESIS) === undefined) return null
    hub.remove(GENESIS, false)
    return { status: 200 }
  }
  const object = hub.get(TESTNET) as KubernetesObject
  const deletionTimestamp = new Date().toISOString()
  hub.put(TESTNET, { ...object, metadata: { ...object.metadata, deletionTimestamp } })
  await until('its end', () => hub.get(TESTNET)?.metadata.finalizers?.length === 0)
})

const AT_HOME = { spec: { placement: { clusters: [] } }, only: 'hub' } as const

test('a testnet of one cluster has no finalizer, and loses that of an earlier operator', async (context) => {
  const { hub } = await startHub(context, {
    ...AT_HOME,
    prepare: ({ hub: server }) => {
      const object = server.get(TESTNET) as KubernetesObject
      const finalizers = ['shardnet.dev/testnet', 'example.org/other']
      server.put(TESTNET, { ...object, metadata: { ...object.metadata, finalizers } })
    },
  })
  assert.deepEqual(hub.get(TESTNET)?.metadata.finalizers, ['example.org/other'])
})

test('a testnet begins when the last validator of an earlier one of its name is gone', async (context) => {
  const path = '/api/v1/namespaces/default/pods/demo-g1-shard-0-0'
  const labels = { ...testnetLabels('demo'), 'app.kubernetes.io/component': 'validator' }
  const metadata = { name: 'demo-g1-shard-0-0', namespace: 'default', labels }
  let server: FakeApiServer | undefined
  const starting = startHub(context, {
    ...AT_HOME,
    prepare: ({ hub }) => {
      server = hub
      hub.put(path, { apiVersion: 'v1', kind: 'Pod', metadata })
    },
  })
  const polls = (): number =>
    server?.requests.filter((request) => request === 'GET /api/v1/namespaces/default/pods')
      .length ?? 0
  await until('a second look', () => polls() > 1)
  assert.equal(server?.get(GENESIS), undefined)
  server?.remove(path)
  await starting
})

test('what another hub has in the same cluster is left alone', async (context) => {
  const { east } = await startHub(context)
  const path = `${MAPS}/other-g1-peers`
  east.put(path, {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: {
      name: 'other-g1-peers',
      namespace: 'default',
      labels: { ...testnetLabels('other'), 'shardnet.dev/generation': '1' },
      annotations: { [TESTNET_UID]: 'another' },
    },
    data: { 'peers.json': '{}' },
  })
  east.remove(POLICY)
  await until('another look', () => east.get(POLICY) !== undefined)
  assert.notEqual(east.get(path), undefined)
})
