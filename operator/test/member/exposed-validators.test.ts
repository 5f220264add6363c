import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ApiClient } from '../../src/client/api-client.ts'
import { KindInformers } from '../../src/client/kind-informers.ts'
import { RESOURCES } from '../../src/client/resource.ts'
import { PodPolling } from '../../src/member/pod-polling.ts'
import { exposedValidatorsOf } from '../../src/member/exposed-validators.ts'
import { goldenTestnet } from '../../src/objects/golden.ts'
import { exposedServiceName } from '../../src/objects/names.ts'
import { hubShard } from '../../src/plan/network/hub-shard.ts'
import { NOTHING_OBSERVED, planTestnet } from '../../src/plan/index.ts'
import { serverFor } from '../client/fake-api-server.ts'

test('testnets of one name in two namespaces report the ports of their own exposed validators', async (t) => {
  const server = await serverFor(t)
  const status = { addresses: [{ type: 'ExternalIP', address: '192.0.2.7' }] }
  server.put('/api/v1/nodes/a', { apiVersion: 'v1', kind: 'Node', metadata: { name: 'a' }, status })
  const { shards: parts } = planTestnet(goldenTestnet(), NOTHING_OBSERVED)
  const plan = parts[0] ?? assert.fail()
  const client = new ApiClient(server.access)
  const services = new KindInformers({
    client,
    resource: RESOURCES.services,
    namespaces: null,
    onError: assert.ifError,
  })
  const ports = Object.entries({ one: 30_001, two: 30_002 })
  for (const [namespace, nodePort] of ports) {
    const metadata = { name: exposedServiceName(plan, 0), namespace }
    const spec = { ports: [{ name: 'p2p', nodePort }] }
    services.note({ apiVersion: 'v1', kind: 'Service', metadata, spec })
  }
  const machines = new Map([[`${plan.name}-0`, 'a']])
  for (const [namespace, nodePort] of ports) {
    const set = { ...RESOURCES.statefulSets, metadata: { name: plan.name, namespace } }
    const sources = { client, services, polling: new PodPolling(4), machines }
    const found = await exposedValidatorsOf(
      hubShard(plan, { networkId: null, parts }),
      set,
      sources,
    )
    assert.deepEqual(found, [{ validator: 0, address: `192.0.2.7:${nodePort}` }])
  }
})
