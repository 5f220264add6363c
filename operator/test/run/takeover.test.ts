import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { until } from '@shardnet/node/until'
import { readClaimTemplates } from '../../src/objects/disk-claims.ts'
import { ATTEMPT_ANNOTATION, STARTED_ANNOTATION } from '../../src/objects/genesis-config-map.ts'
import type { FakeApiServer } from '../client/fake-api-server.ts'
import { BOOK, GENESIS, MAPS, OWN, setStatus, startHub, TESTNET } from '../hub/hub-fixture.ts'
import {
  collectDependents,
  CORE,
  deleteWithDependents,
  found,
  pathsOf,
  restoreObjects,
  runSet,
  SETS,
  startCluster,
  statusOf,
  statusText,
} from './played-cluster.ts'

const ROOT = `${CORE}/secrets/demo-root`
const FIRST = 'demo-g1-shard-0'
const SPEC = { shards: 1, validatorsPerShard: 4, genesis: { accountsPerShard: 10 } }
const RETAINED = { ...SPEC, storage: { retention: 'Retain' } }

/** Creates the Testnet, or with the UID of the one that is there, edits it. */
function putTestnet(server: FakeApiServer, uid: string, spec: object, createdMs = Date.now()) {
  const before = server.get(TESTNET)
  const generation = (before?.metadata.generation ?? 0) + 1
  const creationTimestamp = new Date(createdMs).toISOString()
  const metadata = { name: 'demo', namespace: 'default', uid, generation, creationTimestamp }
  const head = { apiVersion: 'shardnet.dev/v1alpha1', kind: 'Testnet' }
  server.put(TESTNET, { ...before, ...head, metadata, spec })
}

function edit(server: FakeApiServer, path: string, fields: object, metadata: object = {}): void {
  const object = server.get(path) ?? assert.fail(path)
  server.put(path, { ...object, ...fields, metadata: { ...object.metadata, ...metadata } })
}

function untilStarted(server: FakeApiServer, record = GENESIS): Promise<unknown> {
  const sets = () => server.get(record)?.metadata.annotations?.[STARTED_ANNOTATION] ?? ''
  return until('the record of the start', () => sets() !== '')
}

/** A testnet whose validators are ready, under an operator with the image `old`. */
async function startTestnet(context: TestContext, spec: object = RETAINED) {
  const cluster = await startCluster(context)
  const { server } = cluster
  putTestnet(server, 'first', spec)
  await cluster.operate('both', 'old')
  await runSet(server, FIRST)
  await runSet(server, 'demo-rpc')
  await untilStarted(server)
  return { ...cluster, ledger: await ledgerOf(server) }
}

/** What has to be the same for the same ledger to run: its genesis, keys and volumes. */
async function ledgerOf(server: FakeApiServer, generation = 1) {
  const name = `demo-g${generation}-shard-0`
  const sets = [await found(server, `${SETS}/${name}`), await found(server, `${SETS}/demo-rpc`)]
  return {
    genesis: server.get(`${MAPS}/demo-g${generation}-genesis-0`)?.['binaryData'],
    keys: (await dataOf(server, `${name}-keys`))['secret'],
    claims: sets.map((set) => readClaimTemplates(set)[0]?.metadata.name),
  }
}

async function dataOf(server: FakeApiServer, secret: string) {
  const data = (await found(server, `${CORE}/secrets/${secret}`))['data'] as Record<string, string>
  return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, atob(value)]))
}

/** A cluster with the remains of a Testnet that was deleted under `Retain`, and no operator. */
async function deleteRetained(context: TestContext, spec: object = RETAINED) {
  const cluster = await startTestnet(context, spec)
  await cluster.halt()
  deleteWithDependents(cluster.server, TESTNET)
  return cluster
}

async function untilReason(server: FakeApiServer, reason: string): Promise<string> {
  const isThere = () => statusOf(server).state === `Unavailable: ${reason}`
  await until(reason, isThere, { explain: () => statusText(server) })
  const conditions = statusOf(server).conditions ?? []
  const held = conditions.filter(({ status }) => status === 'True').map(({ type }) => type)
  assert.deepEqual(held, ['Degraded', 'Stalled'])
  return statusOf(server).message ?? ''
}

for (const keys of ['Dealer', 'Distributed'])
  test(`a new Testnet takes over the ledger that one of its name retained, with keys: ${keys}`, async (context) => {
    const spec = { ...RETAINED, genesis: { ...SPEC.genesis, keys } }
    const { server, operate, ledger } = await deleteRetained(context, spec)
    assert.deepEqual(pathsOf(server, 'Secret'), [ROOT])
    assert.deepEqual(pathsOf(server, 'ConfigMap'), [GENESIS])
    putTestnet(server, 'second', spec)
    await operate('both', 'new')
    assert.deepEqual(await ledgerOf(server), ledger)
    assert.equal((await dataOf(server, `${FIRST}-keys`))['activations'], 'closed')
    assert.equal((await dataOf(server, 'demo-root'))['identity'], 'first')
  })

test('Secret and genesis follow an edit of the retention, and a takeover under Delete', async (context) => {
  const { server, halt, operate } = await startTestnet(context, SPEC)
  const owners = () =>
    [ROOT, GENESIS].map((path) => server.get(path)?.metadata.ownerReferences?.[0]?.uid).join()
  assert.equal(owners(), 'first,first')
  putTestnet(server, 'first', RETAINED)
  await until('no owners', () => owners() === ',')
  await halt()
  deleteWithDependents(server, TESTNET)
  putTestnet(server, 'second', SPEC)
  await operate('both', 'old')
  await until('the new owner', () => owners() === 'second,second')
})

test('a ledger is taken over after a resharding', async (context) => {
  const { server, operate, halt } = await startTestnet(context)
  const spec = { ...RETAINED, validatorsPerShard: 5 }
  const record = `${MAPS}/demo-g2-genesis-0`
  putTestnet(server, 'first', spec)
  await found(server, `${SETS}/demo-g2-shard-0`)
  const decided = { attempt: 1, state: 'decided', atAgeMs: 9e9, revision: 7, timeouts: 0 }
  const annotations = {
    ...server.get(record)?.metadata.annotations,
    [ATTEMPT_ANNOTATION]: JSON.stringify(decided),
  }
  edit(server, record, {}, { annotations })
  edit(server, TESTNET, {}, { annotations: { 'shardnet.dev/discard-generation': '1' } })
  await runSet(server, 'demo-g2-shard-0')
  await untilStarted(server, record)
  await until('the end of the predecessor', () => server.get(GENESIS) === undefined)
  const ledger = await ledgerOf(server, 2)
  await halt()
  deleteWithDependents(server, TESTNET)
  putTestnet(server, 'second', spec)
  await operate('both', 'old')
  assert.deepEqual(await ledgerOf(server, 2), ledger)
  assert.deepEqual(pathsOf(server, 'Shard'), [`${OWN}/shards/demo-g2-shard-0`])
  const attempt = server.get(record)?.metadata.annotations?.[ATTEMPT_ANNOTATION] ?? ''
  assert.deepEqual(JSON.parse(attempt), { ...decided, atAgeMs: 0, revision: 0 })
})

test('a retained ledger outlives its ttl, and goes on when that is removed', async (context) => {
  const { server, ledger } = await startTestnet(context)
  const shard = await found(server, `${OWN}/shards/${FIRST}`)
  putTestnet(server, 'first', { ...RETAINED, ttl: '1h' }, 0)
  await until('the end', () => statusOf(server).state === 'Ended', {
    explain: () => statusText(server),
  })
  collectDependents(server, shard)
  putTestnet(server, 'first', RETAINED, 0)
  assert.deepEqual(await ledgerOf(server), ledger)
  assert.equal((await dataOf(server, `${FIRST}-keys`))['activations'], 'closed')
})

test('validators that never ran may start from the empty disks that were retained', async (context) => {
  const { server, operate, halt } = await startCluster(context)
  putTestnet(server, 'first', RETAINED)
  await operate('both', 'misspelt')
  await found(server, `${SETS}/${FIRST}`)
  await halt()
  await runSet(server, FIRST)
  deleteWithDependents(server, TESTNET)
  putTestnet(server, 'second', RETAINED)
  await operate('both', 'right')
  assert.equal((await dataOf(server, `${FIRST}-keys`))['activations'], 'open')
})

test('a retained Secret whose claims were removed starts a new network', async (context) => {
  const { server, operate, ledger } = await deleteRetained(context)
  for (const path of pathsOf(server, 'PersistentVolumeClaim')) server.remove(path)
  putTestnet(server, 'second', { ...RETAINED, genesis: { accountsPerShard: 20 } })
  await operate('both', 'old')
  const { claims } = await ledgerOf(server, 2)
  assert.equal(new Set([...claims, ...ledger.claims]).size, 4)
  assert.equal(server.get(GENESIS), undefined)
  assert.equal((await dataOf(server, 'demo-g2-shard-0-keys'))['activations'], 'open')
  assert.equal((await dataOf(server, 'demo-root'))['identity'], 'second')
})

test('a copy of all objects is adopted as it is, and keeps its image', async (context) => {
  const original = await startTestnet(context, SPEC)
  const { server, operate } = await startCluster(context)
  restoreObjects(original.server.objects, server)
  const set = server.get(`${SETS}/${FIRST}`)
  await operate('hub', 'new')
  const rpcNode = () => server.get(`${SETS}/demo-rpc`)
  await until('the RPC node’s owner', () => rpcNode()?.metadata.ownerReferences)
  assert.match(JSON.stringify(rpcNode()?.['spec']), /"image":"old"/)
  await operate('both', 'new')
  const report = () => server.get(`${OWN}/shards/${FIRST}`)?.['status']
  await until('its member', () => report() !== undefined)
  assert.partialDeepStrictEqual(report(), { defaultImage: 'old' })
  setStatus(server, `${SETS}/${FIRST}`, { replicas: 4, updatedReplicas: 4, readyReplicas: 4 })
  const unowned = () =>
    [...server.objects.values()]
      .filter(({ kind }) => !['Testnet', 'PersistentVolumeClaim', 'Event'].includes(kind))
      .filter(({ metadata }) => metadata.ownerReferences?.[0]?.uid.startsWith('copy-of-') !== true)
      .map(({ kind, metadata }) => `${kind} ${metadata.name}`)
  await until('an owner for each', () => unowned().length === 0, {
    explain: () => unowned().join(),
  })
  assert.deepEqual(await ledgerOf(server), original.ledger)
  assert.deepEqual(server.get(`${SETS}/${FIRST}`)?.['spec'], set?.['spec'])
  assert.deepEqual(
    server.requests.filter((each) => each.startsWith('DELETE')),
    [],
  )
  assert.doesNotMatch(JSON.stringify(server.get(`${MAPS}/demo-rpc`)?.['data']), /\.svc|default/)
})

const claimsOf = (server: FakeApiServer) =>
  pathsOf(server, 'PersistentVolumeClaim').filter((path) => path.includes(FIRST))
const rootData = (server: FakeApiServer, data: object) =>
  edit(server, ROOT, { data: { ...(server.get(ROOT)?.['data'] as object), ...data } })

const UNUSABLE: readonly (readonly [string, RegExp, (server: FakeApiServer) => void])[] = [
  [
    'SecretMissing',
    /such as data-\w+-demo-.* not its Secret demo-root/,
    (server) => server.remove(ROOT),
  ],
  ['SecretUnusable', /no entry "root"/, (server) => rootData(server, { root: btoa('mine') })],
  [
    'SecretUnusable',
    /key of another/,
    (server) => rootData(server, { root: btoa('0'.repeat(64)) }),
  ],
  ['SecretUnusable', /no entry "identity"/, (server) => rootData(server, { identity: '' })],
  ['GenesisMissing', /not the ConfigMaps/, (server) => server.remove(GENESIS)],
  [
    'ClaimsMissing',
    /claims of 2 of its 4 validators, and needs 3/,
    (server) =>
      claimsOf(server)
        .slice(2)
        .forEach((path) => server.remove(path)),
  ],
  [
    'ClaimsMissing',
    /claims of 0 of its 4 validators/,
    (server) => {
      const deletionTimestamp = new Date().toISOString()
      for (const path of claimsOf(server)) edit(server, path, {}, { deletionTimestamp })
    },
  ],
  [
    'SecretUnusable',
    /"identity" .* does not fit the claim data-\w+-demo-rpc-0/,
    (server) => rootData(server, { identity: btoa('x') }),
  ],
  [
    'ClaimsUnusable',
    /lacks the labels/,
    (server) => edit(server, claimsOf(server)[0] ?? '', {}, { labels: {} }),
  ],
  [
    'SpecDiffers',
    /accountsPerShard is 11, but the ledger that was found has 10/,
    (server) => putTestnet(server, 'second', { ...SPEC, genesis: { accountsPerShard: 11 } }),
  ],
  [
    'SpecDiffers',
    /reshard is Recreate/,
    (server) => putTestnet(server, 'second', { ...SPEC, shards: 2, reshard: 'Recreate' }),
  ],
  ['RemainsKept', /its ttl/, (server) => putTestnet(server, 'second', { ...SPEC, ttl: '1h' }, 0)],
]

test('a Testnet that cannot use what it finds says so, and changes nothing', async (context) => {
  const remains = (await deleteRetained(context)).server.objects
  for (const [reason, message, damage] of UNUSABLE) {
    await context.test(`${reason}: ${message.source}`, async (inner) => {
      const { server, operate, halt } = await startCluster(inner)
      restoreObjects(remains, server)
      putTestnet(server, 'second', SPEC)
      damage(server)
      await operate('both', 'old')
      assert.match(await untilReason(server, reason), message)
      await halt()
      const writes = server.requests.filter((each) => !/^GET|\/events$/.test(each))
      assert.deepEqual(new Set(writes), new Set([`PATCH ${TESTNET}/status`]))
    })
  }
})

test('a Testnet goes on once the missing Secret is restored, also without one disk', async (context) => {
  const { server, operate, ledger } = await deleteRetained(context)
  const root = server.get(ROOT) ?? assert.fail()
  server.remove(ROOT)
  server.remove(claimsOf(server)[0] ?? '')
  putTestnet(server, 'second', RETAINED)
  await operate('both', 'old')
  await untilReason(server, 'SecretMissing')
  server.put(ROOT, root)
  putTestnet(server, 'second', RETAINED)
  assert.deepEqual(await ledgerOf(server), ledger)
})

test('a Testnet waits for the garbage collector, and takes nothing from it', async (context) => {
  const { server, operate, halt } = await startTestnet(context, SPEC)
  await halt()
  server.remove(TESTNET)
  putTestnet(server, 'second', SPEC)
  await operate('hub', 'old')
  await until('its reason', () => statusOf(server).state === 'Starting: AwaitingDeletion')
  assert.equal(server.get(ROOT)?.metadata.ownerReferences?.[0]?.uid, 'first')
})

test('a copy leaves the member clusters of its original alone, even when it is deleted', async (context) => {
  const { hub, east, west } = await startHub(context)
  const shards = () =>
    [east, west].flatMap((each) =>
      pathsOf(each, 'Shard').map((path) => each.get(path)?.metadata.uid),
    )
  const before = shards()
  const { server, operate } = await startCluster(context)
  await found(hub, BOOK)
  for (const path of [BOOK, `${MAPS}/demo-rpc`])
    assert.equal(hub.get(path)?.metadata.labels?.['velero.io/exclude-from-backup'], 'true')
  restoreObjects(hub.objects, server)
  await operate('hub', 'image')
  assert.match(await untilReason(server, 'LedgerInUse'), /Cluster "east" has Shards/)
  assert.equal(server.get(BOOK), undefined, 'the addresses of the original are gone')
  edit(server, TESTNET, {}, { deletionTimestamp: new Date().toISOString() })
  await until('its end', () => server.get(TESTNET)?.metadata.finalizers?.length === 0)
  assert.deepEqual(shards(), before)
  assert.deepEqual(
    [...east.requests, ...west.requests].filter((each) => each.startsWith('DELETE')),
    [],
  )
})

test('a ledger in other clusters is retained, and taken over with its genesis', async (context) => {
  const spec = { storage: { retention: 'Retain' } }
  const { hub, east, west } = await startHub(context, { spec })
  const object = hub.get(TESTNET) ?? assert.fail()
  const genesis = east.get(GENESIS)?.['binaryData']
  const { networkId } = (await found(east, `${OWN}/shards/${FIRST}`))['spec'] as {
    networkId: string
  }
  const name = `data-${networkId.slice(0, 8)}-${FIRST}-0`
  east.put(`${CORE}/persistentvolumeclaims/${name}`, {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name, namespace: 'default', labels: { 'shardnet.dev/testnet': 'demo' } },
  })
  edit(hub, TESTNET, {}, { deletionTimestamp: new Date().toISOString() })
  await until('its end', () => hub.get(TESTNET)?.metadata.finalizers?.length === 0)
  deleteWithDependents(hub, TESTNET)
  assert.deepEqual(
    [east, west].flatMap((each) => pathsOf(each, 'ConfigMap')),
    [],
  )
  putTestnet(hub, 'second', object['spec'] as object)
  assert.deepEqual((await found(east, GENESIS))['binaryData'], genesis)
  assert.partialDeepStrictEqual(await found(east, `${OWN}/shards/${FIRST}`), {
    spec: { networkId },
  })
})
