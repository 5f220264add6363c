import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '@shardnet/node/until'
import type { TestnetStatus } from '../../src/api/testnet-status.ts'
import { NETWORK_ANNOTATION } from '../../src/objects/genesis-config-map.ts'
import type { KubernetesObject } from '../../src/api/kubernetes-object.ts'
import { GENESIS, OWN, startHub, TESTNET } from './hub-fixture.ts'

const EAST = `${OWN}/shards/demo-g1-shard-0`
const WEST = `${OWN}/shards/demo-g1-shard-1`

test('removing the ttl during a teardown starts a new generation, without activating the old one', async (context) => {
  const { hub, east, west } = await startHub(context, { spec: { ttl: '1h' } })
  const { interfere } = east
  east.interfere = (method, path, query) =>
    method === 'DELETE' && path === EAST ? { status: 500 } : interfere(method, path, query)
  const testnet = hub.get(TESTNET) as KubernetesObject
  const spec = testnet['spec'] as Readonly<Record<string, unknown>>
  const creationTimestamp = '2020-01-01T00:00:00Z'
  hub.put(TESTNET, { ...testnet, metadata: { ...testnet.metadata, creationTimestamp } })
  await until('the end of one shard', () => west.get(WEST) === undefined)
  assert.notEqual(east.get(EAST), undefined, 'the other one is there still')

  const seen = west.requests.length
  const { ttl: _ttl, ...immortal } = spec
  hub.put(TESTNET, { ...(hub.get(TESTNET) as KubernetesObject), spec: immortal })
  await until('a new generation', () => west.get(`${OWN}/shards/demo-g2-shard-1`) !== undefined)
  east.interfere = interfere
  await until('the end of the old one', () => hub.get(GENESIS) === undefined)
  assert.equal(east.get(EAST), undefined)
  const written = west.requests.slice(seen).filter((request) => request === `PATCH ${WEST}`)
  assert.deepEqual(written, [], 'what was removed is not made anew')
})

test('the status reports an edit before the hub acts on it', async (context) => {
  const { hub } = await startHub(context)
  const first = (wanted: string): number => {
    const index = hub.requests.indexOf(wanted)
    assert.ok(index >= 0, wanted)
    return index
  }
  assert.ok(first(`PATCH ${TESTNET}/status`) < first(`PATCH ${GENESIS}`))
  const object = hub.get(TESTNET) as KubernetesObject
  const { metadata } = object
  const spec = { ...(object['spec'] as object), shards: 3 }
  hub.put(TESTNET, { ...object, metadata: { ...metadata, generation: 2 }, spec })
  const statusNow = (): TestnetStatus => hub.get(TESTNET)?.['status'] ?? {}
  await until('that it is known', () => statusNow().observedGeneration === 2)
  assert.partialDeepStrictEqual(statusNow(), {
    state: 'Resharding: standby 0/12',
    generation: 1,
    shards: 2,
  })
})

test('a network that was recorded before epochs is not replaced for their parameters', async (context) => {
  const protocol = { viewTimeoutMs: 2_000 }
  const accounts = { perShard: 10, balance: '1000000' }
  const sizes = { shards: 2, validatorsPerShard: 4 }
  const network = { testnet: 'demo', generation: 1, seed: 'demo', ...sizes, protocol, accounts }
  const owner = { apiVersion: 'shardnet.dev/v1alpha1', kind: 'Testnet', name: 'demo', uid: 'one' }
  const metadata = {
    name: 'demo-g1-genesis-0',
    namespace: 'default',
    annotations: { [NETWORK_ANNOTATION]: JSON.stringify(network) },
    ownerReferences: [{ ...owner, controller: true, blockOwnerDeletion: true }],
  }
  const { hub } = await startHub(context, {
    spec: { storage: { size: '64Mi' }, protocol: { outboxWindow: 16_384 } },
    prepare: (servers) =>
      servers.hub.put(GENESIS, { apiVersion: 'v1', kind: 'ConfigMap', metadata }),
  })
  assert.ok(!hub.requests.some((request) => request.includes('demo-g2')))
})
