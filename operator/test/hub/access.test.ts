import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '@shardnet/node/until'
import { PORTS } from '../../src/objects/names.ts'
import { readAdmittedRanges } from '../../src/objects/network-policy.ts'
import type { FakeApiServer } from '../client/fake-api-server.ts'
import { COMMITTING } from '../plan/hub-snapshot.ts'
import {
  OWN,
  playRpcNode,
  POLICY,
  setStatus,
  startHub,
  TESTNET,
  trueConditions,
} from './hub-fixture.ts'

const SERVICE = '/api/v1/namespaces/default/services/demo'
const API_SERVERS = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes'
const FORBIDDEN = { kind: 'Status', code: 403, reason: 'Forbidden', message: 'nodes is forbidden' }

const specOf = (server: FakeApiServer, path: string): string =>
  JSON.stringify(server.get(path)?.['spec'] ?? {})

function edit(hub: FakeApiServer, fields: object): void {
  const testnet = hub.get(TESTNET)
  assert.ok(testnet !== undefined)
  const metadata = { ...testnet.metadata, generation: (testnet.metadata.generation ?? 0) + 1 }
  hub.put(TESTNET, { ...testnet, metadata, spec: { ...(testnet['spec'] as object), ...fields } })
}

/** Gives a cluster one machine with that public address; with null it refuses the list. */
function playNodes(server: FakeApiServer, address: string | null): void {
  const { interfere } = server
  const items = [{ status: { addresses: [{ type: 'ExternalIP', address }] } }]
  const list =
    address === null ? { status: 403, body: FORBIDDEN } : { status: 200, body: { items } }
  server.interfere = (...request) =>
    request[1] === '/api/v1/nodes' ? list : (interfere?.(...request) ?? null)
}

test('exposed validators follow spec.service though a cluster does not list its machines, which keep their place', async (context) => {
  const { hub, east } = await startHub(context, {
    prepare(servers) {
      playNodes(servers.hub, '192.0.2.1')
      playNodes(servers.east, '192.0.2.2')
      playNodes(servers.west, null)
    },
  })
  edit(hub, { service: { sourceRanges: ['203.0.113.0/24'] } })
  await until('the first range', () => specOf(east, POLICY).includes('203.0.113.0/24'))
  // As an earlier leader may have left it, when the other cluster still answered.
  const policy = JSON.stringify(east.get(POLICY))
  east.put(POLICY, JSON.parse(policy.replace('192.0.2.2/32', '192.0.2.3/32')))
  await until('its own machine', () => specOf(east, POLICY).includes('192.0.2.2/32'))
  // Kubernetes 1.36 refuses a range that does not begin with its first address.
  edit(hub, { service: { sourceRanges: ['198.51.103.7/22'] } })
  await until('the second range', () => specOf(east, POLICY).includes('198.51.100.0/22'))
  assert.deepEqual(specOf(east, POLICY).match(/(?:192\.0\.2|203\.0\.113)\.\d+/g), [
    '192.0.2.1',
    '192.0.2.2',
    '192.0.2.3',
  ])
})

test('exposed validators admit only the clusters’ machines by default, also under a hub that may not list its own', async (context) => {
  const { hub, east } = await startHub(context, {
    prepare(servers) {
      playNodes(servers.hub, null)
      playNodes(servers.east, '192.0.2.2')
      playNodes(servers.west, '192.0.2.3')
    },
  })
  await until('the machines', () => /192\.0\.2\.2.*192\.0\.2\.3/.test(specOf(east, POLICY)))
  const { ingress }: { ingress: readonly object[] } = JSON.parse(specOf(east, POLICY))
  const open = ingress.filter((rule) => !('from' in rule))
  assert.deepEqual(open, [{ ports: [{ protocol: 'TCP', port: PORTS.p2p }] }])
  await until('a status', () => hub.get(TESTNET)?.['status'] !== undefined)
  assert.doesNotMatch(JSON.stringify(hub.get(TESTNET)?.['status']), /forbidden/)
})

test('exposed validators admit private addresses only of their own cluster, and of others where they have no public one', async (context) => {
  const { east, west } = await startHub(context, {
    prepare(servers) {
      for (const [index, server] of [servers.hub, servers.east, servers.west].entries()) {
        const annotations = { 'projectcalico.org/IPv4IPIPTunnelAddr': `10.${index}.0.2` }
        const addresses = [
          { type: 'InternalIP', address: `10.${index}.0.1` },
          ...(server === servers.west ? [] : [{ type: 'ExternalIP', address: `192.0.2.${index}` }]),
        ]
        const spec = { podCIDRs: [`10.${index}.1.0/24`, 'fd00::/64'] }
        const answers: Record<string, object> = {
          '/api/v1/nodes': { items: [{ metadata: { annotations }, spec, status: { addresses } }] },
          [API_SERVERS]: { endpoints: [{ addresses: [`10.${index}.0.3`] }] },
        }
        const { interfere } = server
        server.interfere = (...request) => {
          const body = answers[request[1]]
          return body ? { status: 200, body } : (interfere?.(...request) ?? null)
        }
      }
    },
  })
  const inner = (index: number) =>
    ['0.1/32', '0.2/32', '0.3/32', '1.0/24'].map((end) => `10.${index}.${end}`)
  const outer = ['192.0.2.0/32', '192.0.2.1/32']
  const expected = [
    [east, [...inner(1), ...outer]],
    [west, [...inner(0), ...inner(1), ...inner(2), ...outer]],
  ] as const
  for (const [server, ranges] of expected) {
    const read = () => readAdmittedRanges(server.get(POLICY)).join()
    await until(ranges.join(), () => read() === ranges.join(), { explain: read })
  }
})

test('a hub whose RPC node is not admitted is told the range to add, and no longer once it is', async (context) => {
  const unreachable = [0, 1].map((shard) => ({ shard, validator: 0, address: '192.0.2.2:31000' }))
  const report = { serving: 1, generation: 1, isFollowing: true, chains: [], unreachable }
  // One that was never admitted has no genesis.
  const rpcNode = await playRpcNode(context, { ...report, serving: null, unreachable: [] })
  const { addressOf } = rpcNode
  const { hub, east, west } = await startHub(context, { addressOf })
  let caller = 'not found'
  const observedTime = new Date().toISOString()
  const running = { activated: true, readyValidators: 4, updatedValidators: 4, observedTime }
  const exposedValidators = [{ validator: 0, address: '192.0.2.2:31000', http: '192.0.2.2:31001' }]
  for (const [shard, server] of [east, west].entries()) {
    const { interfere } = server
    const path = `/api/v1/namespaces/default/pods/demo-g1-shard-${shard}-0:8080/proxy/caller`
    server.interfere = (...request) =>
      request[1] === path ? { status: 200, body: `${caller}\n` } : interfere(...request)
    const own = `${OWN}/shards/demo-g1-shard-${shard}`
    await until(own, () => server.get(own) !== undefined)
    setStatus(server, own, { ...running, exposedValidators, conditions: COMMITTING })
  }
  const said = () => JSON.stringify(hub.get(TESTNET)?.['status'] ?? {})
  const says = (text: string) => until(text, () => said().includes(text), { explain: said })
  await says('A hub behind a NAT needs its outgoing address in spec.service.sourceRanges')
  caller = '198.51.100.7'
  edit(hub, { service: { sourceRanges: ['203.0.113.0/24'] } })
  await says('add 198.51.100.7/32 to spec.service.sourceRanges')
  rpcNode.report = report
  await says('runs there. 1 more link is down; see status.brokenLinks. The validators do not admit')
  edit(hub, { service: { sourceRanges: ['198.51.100.0/24'] } })
  await says('see status.brokenLinks. Check firewalls, routes and network policies."')
  // A load balancer before the member's API server hides the hub.
  for (const hidden of ['127.0.0.1', '10.0.0.5']) {
    caller = '192.0.2.9'
    edit(hub, {})
    await says('add 192.0.2.9/32')
    caller = hidden
    edit(hub, {})
    await says('A hub behind a NAT needs its outgoing address')
  }
})

test('a testnet that has ended keeps no load balancer', async (context) => {
  const service = { type: 'LoadBalancer', sourceRanges: ['203.0.113.0/24'] }
  const spec = { placement: { clusters: [] }, service }
  const { hub } = await startHub(context, { only: 'hub', spec })
  await until('the load balancer', () => specOf(hub, SERVICE).includes('LoadBalancer'))
  edit(hub, { ttl: '1s' })
  await until('its end', () => !specOf(hub, SERVICE).includes('LoadBalancer'))
  assert.notEqual(hub.get(SERVICE), undefined)
})

test('a load that comes with the resumption waits for the validators', async (context) => {
  const spec = { placement: { clusters: [] }, suspend: true }
  const { hub } = await startHub(context, { only: 'hub', spec })
  const path = `${OWN}/loadtests/first`
  edit(hub, { suspend: false })
  hub.put(path, {
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'LoadTest',
    metadata: { name: 'first', namespace: 'default', uid: 'first', generation: 1 },
    spec: { testnet: 'demo', arrivals: { schedule: [{ rate: 10, for: '1m' }] } },
  })
  await until('its status', () => hub.get(path)?.['status'] !== undefined)
  assert.doesNotMatch(JSON.stringify(hub.get(path)?.['status']), /Aborted/)
})

test('a suspension begins only when no Shard reports a deleted claim', async (context) => {
  const { hub } = await startHub(context, { only: 'hub', spec: { placement: { clusters: [] } } })
  const shard = `${OWN}/shards/demo-g1-shard-0`
  const said = () => JSON.stringify(hub.get(TESTNET)?.['status'] ?? {})
  await until('the Shard', () => hub.get(shard) !== undefined)
  const conditions = trueConditions('Degraded').map((each) => ({ ...each, reason: 'VolumeLost' }))
  setStatus(hub, shard, { conditions, deletedClaim: true })
  await until('the deleted claim', () => said().includes('VolumeLost'))
  edit(hub, { suspend: true })
  await until('an answer', () => /suspen/i.test(said()))
  assert.match(said(), /The suspension waits/)
  assert.doesNotMatch(specOf(hub, shard), /suspend/)
  setStatus(hub, shard, { conditions: [], deletedClaim: false })
  await until('the suspension', () => specOf(hub, shard).includes('"suspend":true'))
})

test('a suspension waits for a deleted claim that no Shard has reported yet', async (context) => {
  const { hub, west } = await startHub(context)
  const name = 'data-demo-g1-shard-1-0'
  const path = `/api/v1/namespaces/default/persistentvolumeclaims/${name}`
  const metadata = { name, namespace: 'default', deletionTimestamp: '2026-01-01T00:00:00Z' }
  west.put(path, { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata })
  const said = () => JSON.stringify(hub.get(TESTNET)?.['status'] ?? {})
  const shard = `${OWN}/shards/demo-g1-shard-1`
  edit(hub, { suspend: true })
  await until('an answer', () => /suspen/i.test(said()))
  assert.match(said(), /The suspension waits/)
  assert.doesNotMatch(specOf(west, shard), /suspend/)
  west.remove(path)
  setStatus(west, shard, { conditions: [] })
  await until('the suspension', () => specOf(west, shard).includes('"suspend":true'))
})
