import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '@shardnet/node/until'
import type { KubernetesObject } from '../../src/objects/kubernetes-object.ts'
import type { FakeApiServer } from '../client/fake-api-server.ts'
import { OWN, setStatus, startHub, TESTNET } from './hub-fixture.ts'

const SERVICE = '/api/v1/namespaces/default/services/demo'

/** A testnet in the cluster of the hub. */
const OWN_CLUSTER = { spec: { placement: { clusters: [] } }, only: 'hub' } as const

/** The generation that clients are led to. */
function generationBehind(hub: FakeApiServer): string | undefined {
  const spec = hub.get(SERVICE)?.['spec'] as
    | { readonly selector: Readonly<Record<string, string>> }
    | undefined
  return spec?.selector['shardnet.dev/generation']
}

function endpointsOf(hub: FakeApiServer): unknown {
  return (hub.get(TESTNET)?.['status'] as { readonly endpoints?: unknown } | undefined)?.endpoints
}

test('the Service of a testnet leads to the network that serves, and to the next one once that is ready', async (context) => {
  const { hub } = await startHub(context, OWN_CLUSTER)
  const ready = async (generation: number): Promise<void> => {
    const shards = [0, 1].map((shard) => `${OWN}/shards/demo-g${generation}-shard-${shard}`)
    await until('the network', () => shards.every((path) => hub.get(path) !== undefined))
    for (const path of shards) setStatus(hub, path, { readyValidators: 4, validators: 4 })
  }
  await ready(1)
  await until('the endpoints', () => endpointsOf(hub) !== undefined)
  assert.deepEqual(endpointsOf(hub), {
    rpc: 'http://demo.default.svc:8080',
    validators: 'http://demo-g1-shard-{shard}-{validator}.demo-g1-shard-{shard}.default.svc:8080',
  })
  hub.remove(SERVICE)
  await until('the Service again', () => generationBehind(hub) === '1')

  const testnet = hub.get(TESTNET) as KubernetesObject
  const spec = {
    ...(testnet['spec'] as object),
    reshard: 'Recreate',
    protocol: { viewTimeoutMs: 9_000 },
  }
  hub.put(TESTNET, { ...testnet, spec })
  const next = `${OWN}/shards/demo-g2-shard-1`
  await until('another network', () => hub.get(next) !== undefined)
  assert.equal(generationBehind(hub), '1', 'nobody is ready there')
  const led: (string | undefined)[] = []
  const { interfere } = hub
  hub.interfere = (method, path, query) => {
    if (method === 'DELETE' && path.includes('/shards/')) led.push(generationBehind(hub))
    return interfere(method, path, query)
  }
  await ready(2)
  await until('the end of the first network', () => led.length > 0)
  assert.equal(led[0], '2', 'clients went over before')
})

test('a Service of that name which is not ours stays, and the testnet runs without one', async (context) => {
  const { hub } = await startHub(context, {
    ...OWN_CLUSTER,
    prepare: ({ hub: server }) => {
      const { interfere } = server
      server.interfere = (method, path, query) =>
        method === 'PATCH' && path === SERVICE
          ? { status: 409, body: { reason: 'Conflict', message: 'it is there already' } }
          : interfere(method, path, query)
    },
  })
  await until('that it was tried', () => hub.requests.includes(`PATCH ${SERVICE}`))
  await until('a status', () => hub.get(TESTNET)?.['status'] !== undefined)
  assert.equal(hub.get(SERVICE), undefined)
  assert.equal(endpointsOf(hub), undefined)
})
