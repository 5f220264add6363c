import assert from 'node:assert/strict'
import { isDeepStrictEqual } from 'node:util'
import { test } from 'node:test'
import { until } from '@shardnet/node/until'
import { TestnetDescription } from '@shardnet/rpc-node/description'
import { TestnetStatus } from '../../src/api/testnet-status.ts'
import { EventRecorder } from '../../src/client/event-recorder.ts'
import { readClaimTemplates } from '../../src/objects/disk-claims.ts'
import { buildExampleKubernetesObjects } from '../../src/objects/golden.ts'
import { COMPONENT } from '../../src/objects/labels.ts'
import { COMMITTING } from '../plan/hub-snapshot.ts'
import type { FakeApiServer } from '../client/fake-api-server.ts'
import { MAPS, OWN, playRpcNode, setStatus, startHub, TESTNET } from './hub-fixture.ts'

const SERVICE = '/api/v1/namespaces/default/services/demo'
const SET = '/apis/apps/v1/namespaces/default/statefulsets/demo-rpc'
const POLICY = '/apis/networking.k8s.io/v1/namespaces/default/networkpolicies/demo-rpc'
const POD = '/api/v1/namespaces/default/pods/demo-rpc-0'
const MAP = `${MAPS}/demo-rpc`

/** A testnet in the cluster of the hub. */
const OWN_CLUSTER = { spec: { placement: { clusters: [] } }, only: 'hub' } as const

function descriptionIn(hub: FakeApiServer): TestnetDescription | undefined {
  const data = hub.get(MAP)?.['data'] as Readonly<Record<string, string>> | undefined
  return data && TestnetDescription.parse(JSON.parse(data['testnet.json'] ?? ''))
}

function endpointsOf(hub: FakeApiServer): unknown {
  return (hub.get(TESTNET)?.['status'] as { readonly endpoints?: unknown } | undefined)?.endpoints
}

function edit(hub: FakeApiServer, fields: object): void {
  const testnet = hub.get(TESTNET) ?? assert.fail()
  hub.put(TESTNET, { ...testnet, spec: { ...(testnet['spec'] as object), ...fields } })
}

function writesTo(hub: FakeApiServer, path: string): number {
  return hub.requests.filter((request) => request === `PATCH ${path}`).length
}

test('the RPC node is told of the next network before the old one goes, and keeps its pod', async (context) => {
  const { hub } = await startHub(context, OWN_CLUSTER)
  const ready = async (generation: number): Promise<void> => {
    const shards = [0, 1].map((shard) => `${OWN}/shards/demo-g${generation}-shard-${shard}`)
    await until('the network', () => shards.every((path) => hub.get(path) !== undefined))
    for (const path of shards) setStatus(hub, path, { readyValidators: 4, validators: 4 })
  }
  await ready(1)
  await until('the endpoints', () => JSON.stringify(endpointsOf(hub) ?? '').includes('validators'))
  assert.deepEqual(endpointsOf(hub), {
    rpc: 'http://demo.default.svc:8080',
    validators: 'http://demo-g1-shard-{shard}-{validator}.demo-g1-shard-{shard}.default.svc:8080',
  })
  assert.equal(
    descriptionIn(hub)?.networks[0]?.addresses[1],
    'demo-g1-shard-1-{validator}.demo-g1-shard-1:8080',
  )
  assert.doesNotMatch(JSON.stringify(hub.get(POLICY)), /0\.0\.0\.0\/0/)
  hub.remove(SERVICE)
  await until('the Service again', () => hub.get(SERVICE) !== undefined)

  edit(hub, { reshard: 'Recreate', shards: 2, protocol: { viewTimeoutMs: 9_000 } })
  await until('another network', () => descriptionIn(hub)?.networks.length === 2)
  assert.equal(descriptionIn(hub)?.serving, 1, 'nobody is ready there')
  const led: unknown[] = []
  const { interfere } = hub
  hub.interfere = (method, path, query) => {
    if (method === 'DELETE' && path.includes('/shards/')) led.push(descriptionIn(hub)?.serving)
    return interfere(method, path, query)
  }
  await ready(2)
  await until('the end of the first network', () => descriptionIn(hub)?.networks.length === 1)
  assert.equal(led[0], 2, 'clients went over before')
  assert.equal(writesTo(hub, SET), 1)
})

test('a fault reaches the pod by one write and an annotation', async (context) => {
  const { hub } = await startHub(context, OWN_CLUSTER)
  const isDescribed = () => typeof descriptionIn(hub)?.networks[0]?.addresses[1] === 'string'
  await until('the first annotations', () => {
    return isDescribed() && writesTo(hub, POD) === writesTo(hub, MAP) - 1
  })
  const before = writesTo(hub, MAP)
  const startTime = '2026-01-01T00:00:00Z'
  const endTime = '2026-01-01T00:00:04Z'
  for (const testnetUid of ['earlier', 'one'])
    hub.put(`${OWN}/faults/${testnetUid}`, {
      apiVersion: 'shardnet.dev/v1alpha1',
      kind: 'Fault',
      metadata: { name: testnetUid, namespace: 'default' },
      spec: { testnet: 'demo', action: 'pause', for: '10s' },
      status: { state: 'Undone', testnetUid, startTime, endTime, targets: ['1/2'] },
    })
  await until('the annotation', () => writesTo(hub, POD) === before)
  assert.equal(writesTo(hub, MAP), before + 1)
  assert.deepEqual(descriptionIn(hub)?.faults, [
    {
      id: 'one',
      action: 'pause',
      text: 'pause for 10s',
      targets: [{ shard: 1, validator: 2 }],
      startedAtMs: Date.parse(startTime),
      endsAtMs: Date.parse(endTime),
    },
  ])
})

test('the RPC node reaches other clusters by their exposed validators, without their node selector', async (context) => {
  const { hub, east } = await startHub(context, { spec: { nodeSelector: { pool: 'far' } } })
  const exposedValidators = [{ validator: 1, address: '192.0.2.7:31000', http: '192.0.2.7:31001' }]
  setStatus(east, `${OWN}/shards/demo-g1-shard-0`, { exposedValidators })
  const addresses = () => descriptionIn(hub)?.networks[0]?.addresses[0]
  await until('the exposed validator', () => addresses()?.[1] === '192.0.2.7:31001')
  assert.deepEqual(addresses(), [null, '192.0.2.7:31001', null, null])
  assert.match(JSON.stringify(hub.get(POLICY)), /0\.0\.0\.0\/0/)
  assert.doesNotMatch(JSON.stringify(hub.get(SET)), /nodeSelector/)
  await until('the endpoints', () => endpointsOf(hub) !== undefined)
  assert.deepEqual(endpointsOf(hub), { rpc: 'http://demo.default.svc:8080' })
})

test('a paused testnet keeps its RPC node as it is, and one that has ended keeps only the Service', async (context) => {
  const { hub } = await startHub(context, OWN_CLUSTER)
  edit(hub, { paused: true, image: 'next', corsOrigins: ['*'] })
  await until('the origins', () => descriptionIn(hub)?.corsOrigins.length === 1)
  edit(hub, { corsOrigins: [] })
  await until('another reconcile', () => descriptionIn(hub)?.corsOrigins.length === 0)
  assert.match(JSON.stringify(hub.get(SET)), /"image":"image"/)
  edit(hub, { paused: false })
  await until('the next image', () => JSON.stringify(hub.get(SET)).includes('"image":"next"'))
  const testnet = hub.get(TESTNET) ?? assert.fail()
  const metadata = { ...testnet.metadata, creationTimestamp: '2020-01-01T00:00:00Z' }
  hub.put(TESTNET, { ...testnet, metadata })
  edit(hub, { ttl: '1h' })
  await until('its removal', () => [SET, MAP, POLICY].every((path) => !hub.get(path)))
  assert.ok(hub.get(SERVICE))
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
  assert.deepEqual([hub.get(SERVICE), hub.get(SET)], [undefined, undefined])
  assert.equal(endpointsOf(hub), undefined)
})

const REFUSALS = [
  ['exceeded quota: full', 'False', /PodsRefused.*RPC node has no pod.*exceeded quota: full/],
  [
    'maximum cpu usage per Container is 500m, but limit is 1',
    'True',
    /PodsForbidden.*RPC node has no pod.*500m.*spec\.auxiliaryResources/,
  ],
] as const

for (const [message, stalled, words] of REFUSALS)
  test(`"${message}" for the RPC node is named in the status, with Stalled ${stalled}`, async (context) => {
    const { hub } = await startHub(context, OWN_CLUSTER)
    const { interfere } = hub
    const set = (await until('the set', () => hub.get(SET))) ?? assert.fail()
    const items = [{ involvedObject: { uid: set.metadata.uid }, reason: 'FailedCreate', message }]
    hub.interfere = (method, path, query) =>
      method === 'GET' && path.endsWith('/events')
        ? { status: 200, body: { items } }
        : interfere(method, path, query)
    setStatus(hub, SET, { replicas: 0 })
    const status = () => TestnetStatus.parse(hub.get(TESTNET)?.['status'] ?? {})
    await until('the refusal', () => words.test(JSON.stringify(status())))
    assert.equal(status().conditions?.find(({ type }) => type === 'Stalled')?.status, stalled)
    setStatus(hub, SET, { replicas: 1 })
    await until('its end', () => !JSON.stringify(status()).includes(message))
  })

test('the RPC node loses a limit that the user removes', async (context) => {
  const spec = { ...OWN_CLUSTER.spec, auxiliaryResources: { limits: { cpu: '750m' } } }
  const { hub } = await startHub(context, { ...OWN_CLUSTER, spec })
  const hasLimit = () => JSON.stringify(hub.get(SET) ?? '').includes('750m')
  await until('the limit', hasLimit)
  edit(hub, { auxiliaryResources: {} })
  await until('its removal', () => !hasLimit())
})

test('the RPC node is evicted when its claim is deleted, and not before', async (context) => {
  const { hub } = await startHub(context, OWN_CLUSTER)
  const [template] = readClaimTemplates(await until('the set', () => hub.get(SET)))
  const name = `${template?.metadata.name}-demo-rpc-0`
  const metadata = { name, namespace: 'default', labels: { 'shardnet.dev/testnet': 'demo' } }
  const path = `/api/v1/namespaces/default/persistentvolumeclaims/${name}`
  const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata }
  // The watch is late with the claim, as it may be with a new pod's.
  hub.put(path, claim, false)
  hub.put(POD, {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...metadata, name: 'demo-rpc-0' },
    spec: { nodeName: 'a' },
  })
  const isEvicted = () => hub.requests.includes(`POST ${POD}/eviction`)
  for (const image of ['second', 'third']) {
    edit(hub, { image })
    await until('a reconcile', () => JSON.stringify(hub.get(SET)).includes(image))
  }
  assert.ok(!isEvicted())
  hub.put(path, { ...claim, metadata: { ...metadata, deletionTimestamp: '2026-01-01T00:00:00Z' } })
  await until('the eviction', isEvicted)
})

test('a new claim of the RPC node raises a warning, and the first one does not', async (context) => {
  const reports = context.mock.method(EventRecorder.prototype, 'report')
  const { hub } = await startHub(context, OWN_CLUSTER)
  const [template] = readClaimTemplates(await until('the set', () => hub.get(SET)))
  const name = `${template?.metadata.name}-demo-rpc-0`
  const labels = { 'shardnet.dev/testnet': 'demo', 'app.kubernetes.io/component': COMPONENT.rpc }
  const path = `/api/v1/namespaces/default/persistentvolumeclaims/${name}`
  const readVolume = () => TestnetStatus.parse(hub.get(TESTNET)?.['status'] ?? {}).rpcVolume
  const provide = (uid: string) => {
    const metadata = { name, namespace: 'default', labels, uid }
    hub.put(path, { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata })
    return until('the claim in the status', () => readVolume() === uid)
  }
  const listWarnings = () =>
    reports.mock.calls
      .map(({ arguments: [, event] }) => event)
      .filter(({ type, reason }) => type === 'Warning' && reason === 'HistoryLost')
  await provide('first')
  hub.remove(path)
  edit(hub, { image: 'second' })
  await until('a reconcile', () => JSON.stringify(hub.get(SET)).includes('second'))
  assert.deepEqual(listWarnings(), [])
  await provide('next')
  const warning = await until('the warning', () => listWarnings()[0])
  assert.match(warning.note, /UID next/)
})

test('an emptied disk and an older copy raise a warning under the same claim, and a restart does not', async (context) => {
  const reports = context.mock.method(EventRecorder.prototype, 'report')
  const rpcNode = await playRpcNode(context, null)
  const { hub } = await startHub(context, { ...OWN_CLUSTER, addressOf: rpcNode.addressOf })
  const readData = () => TestnetStatus.parse(hub.get(TESTNET)?.['status'] ?? {}).rpcData
  const show = (id: string, count: number) => {
    const data = { id, count }
    rpcNode.report = { serving: 1, generation: 1, isFollowing: true, chains: [], data }
    return until('the mark in the status', () => isDeepStrictEqual(readData(), data))
  }
  const listWarnings = () =>
    reports.mock.calls.flatMap(({ arguments: [, { type, reason, note }] }) =>
      type === 'Warning' && reason === 'HistoryLost' ? [note] : [],
    )
  const running = {
    activated: true,
    readyValidators: 4,
    updatedValidators: 4,
    conditions: COMMITTING,
  }
  for (const shard of [0, 1]) setStatus(hub, `${OWN}/shards/demo-g1-shard-${shard}`, running)
  await show('first', 5)
  rpcNode.report = null
  await until('its absence', () => /does not answer/.test(JSON.stringify(hub.get(TESTNET))))
  assert.deepEqual(readData(), { id: 'first', count: 5 })
  await show('first', 6)
  assert.deepEqual(listWarnings(), [])
  await show('first', 2)
  assert.match(await until('a warning', () => listWarnings()[0]), /older copy/)
  await show('second', 3)
  await until('another warning', () => /emptied or replaced/.test(listWarnings().join()))
})

test('Ready waits for the first answers of the RPC node, and the status names its failures and gaps', async (context) => {
  const rpcNode = await playRpcNode(context, null)
  const { hub } = await startHub(context, { ...OWN_CLUSTER, addressOf: rpcNode.addressOf })
  const running = {
    activated: true,
    readyValidators: 4,
    updatedValidators: 4,
    conditions: COMMITTING,
  }
  for (const shard of [0, 1]) setStatus(hub, `${OWN}/shards/demo-g1-shard-${shard}`, running)
  const shows = async (state: string, ready: string, words: RegExp): Promise<void> => {
    const read = () => TestnetStatus.parse(hub.get(TESTNET)?.['status'] ?? {})
    const status = await until(state, read, { holds: (each) => each.state === state })
    const condition = status.conditions?.find(({ type }) => type === 'Ready')
    assert.equal(condition?.status, ready)
    for (const text of [status.message, condition.message]) assert.match(text ?? '', words)
  }
  await shows(
    'Starting: RPC node',
    'False',
    /does not answer\. See: kubectl describe pod demo-rpc-0/,
  )

  const chain = { index: 0, failure: null, gap: { first: 3, last: 9 } }
  rpcNode.report = { serving: 1, generation: 1, isFollowing: true, chains: [chain] }
  await shows('Available', 'True', /lacks blocks 3 to 9 of chain 0/)
  rpcNode.report = { ...rpcNode.report, chains: [{ ...chain, failure: 'its thread failed' }] }
  await shows('Degraded: RpcNodeFails', 'False', /does not serve chain 0: its thread failed/)
})

test('the volume follows storage.retention, and a later testnet of the name gets another', async (context) => {
  const { hub } = await startHub(context, OWN_CLUSTER)
  const text = () => JSON.stringify(hub.get(SET) ?? '')
  const claim = () => /"data-[0-9a-f]{8}"/.exec(text())?.[0]
  const first = await until('the claim', claim)
  assert.match(text(), /"whenDeleted":"Delete"/)
  edit(hub, { storage: { retention: 'Retain' } })
  await until('the retention', () => text().includes('"whenDeleted":"Retain"'))
  const other = buildExampleKubernetesObjects().find(
    ({ kind, metadata }) => kind === 'StatefulSet' && metadata.name === 'demo-rpc',
  )
  assert.ok(other !== undefined && !JSON.stringify(other).includes(first ?? ''))
})
