import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { test, type TestContext } from 'node:test'
import { gunzipSync, gzipSync } from 'node:zlib'
import { createKeyRecord, createValidatorKeys, type Genesis } from '@shardnet/node/config'
import { must } from '@shardnet/protocol/primitives'
import { until } from '@shardnet/node/until'
import { admitNewValidatorKey } from '../../src/hub/clusters/validator-marks.ts'
import { NETWORK_ID_ANNOTATION } from '../../src/objects/genesis-config-map.ts'
import { FakeApiServer } from '../client/fake-api-server.ts'
import { createSession } from '../client/session-fixture.ts'
import { shownKeyRecord } from '../plan/shown-key-record.ts'
import { GENESIS, MAPS, OWN, startHub, TESTNET } from './hub-fixture.ts'

const CORE = '/api/v1/namespaces/default'
const SHARD = `${OWN}/shards/demo-g1-shard-0`
const COPY = `${CORE}/secrets/demo-g1-genesis`
const spec = { placement: {}, genesis: { accountsPerShard: 10, keys: 'Distributed' } }

function draftIn(hub: FakeApiServer): Genesis | null {
  const { draft } = (hub.get(GENESIS)?.['binaryData'] ?? {}) as { draft?: string }
  return draft ? (JSON.parse(gunzipSync(Buffer.from(draft, 'base64')).toString()) as Genesis) : null
}

/** Its validators show other keys each time, and refuse the registry. */
async function startCeremony(context: TestContext, beforeAnswer = (_hub: FakeApiServer) => {}) {
  const validators = createServer().listen(0, '127.0.0.1')
  await once(validators, 'listening')
  context.after(() => validators.close().closeAllConnections())
  const addressOf = (pod: string) =>
    `127.0.0.1:${(validators.address() as AddressInfo).port}/${pod}`
  const prepare = ({ hub }: { hub: FakeApiServer }): void => {
    validators.on('request', ({ url = '' }, response) => {
      const [shard = 0, validator = 0] = url.match(/(?<=-)\d+/g)?.map(Number) ?? []
      const draft = draftIn(hub)
      beforeAnswer(hub)
      const report = draft && {
        ...shownKeyRecord(draft, createValidatorKeys({ shard, validator })),
        refusal: draft.committees.length === 0 ? null : 'keyRecordReplaced',
      }
      response.end(JSON.stringify({ ...report, registry: null, proof: null }))
    })
  }
  const { hub } = await startHub(context, { spec, only: 'hub', addressOf, prepare })
  const says = (text: RegExp) =>
    until(String(text), () => text.test(JSON.stringify(hub.get(TESTNET))))
  await says(/CeremonyRefused.*refused by validators 0\/0, 0\/1/)
  return { hub, says }
}

test('a ceremony gives no Shard a key, and a deleted registry comes back as it was', async (context) => {
  const { hub } = await startCeremony(context)
  const secret = hub.get(`${CORE}/secrets/demo-g1-shard-0-keys`)
  assert.deepEqual(Object.keys(secret?.['data'] ?? {}), [
    'token-hashes',
    'admin-secret',
    'activations',
  ])
  const registry = draftIn(hub)
  hub.remove(GENESIS)
  await until('the ConfigMap', () => draftIn(hub) !== null)
  assert.deepEqual(draftIn(hub), registry)
})

test('no registry replaces one that another leader has published meanwhile', async (context) => {
  let first: Genesis | undefined
  const { hub } = await startCeremony(context, (server) => {
    if (first !== undefined) return
    const draft = must(draftIn(server), 'parameters')
    const committees = [0, 1].map((shard) => {
      const keys = [0, 1, 2, 3].map((validator) => createValidatorKeys({ shard, validator }))
      return { shard, members: keys.map((each) => createKeyRecord(draft, each)) }
    })
    first = { ...draft, committees }
    const binaryData = { draft: gzipSync(JSON.stringify(first)).toString('base64') }
    server.put(GENESIS, { ...must(server.get(GENESIS), 'a record'), binaryData })
  })
  assert.deepEqual(draftIn(hub), first)
})

test('a network whose genesis is lost holds no second ceremony', async (context) => {
  const { hub, says } = await startCeremony(context)
  const shard = must(hub.get(SHARD), 'a Shard')
  const status = { readyValidators: 1, conditions: [], activated: true }
  const told = { ...(shard['spec'] as object), networkId: 'ab'.repeat(32) }
  hub.put(SHARD, { ...shard, spec: told, status })
  await says(/Starting 1\/8/)
  hub.remove(GENESIS)
  await says(/demo-g1-genesis-0 was deleted/)
  assert.equal(hub.get(GENESIS), undefined)
})

/** The objects of a hub whose ceremony has ended, without the ConfigMap of its genesis. */
async function loseFinalGenesis(context: TestContext) {
  const { hub } = await startCeremony(context)
  const record = must(hub.get(GENESIS), 'a record')
  const annotations = { ...record.metadata.annotations, [NETWORK_ID_ANNOTATION]: 'ab'.repeat(32) }
  const binaryData = { genesis: (record['binaryData'] as { draft: string }).draft }
  hub.put(GENESIS, { ...record, metadata: { ...record.metadata, annotations }, binaryData })
  const copy = await until('the copy', () => hub.get(COPY))
  assert.equal(copy.metadata.ownerReferences?.[0]?.uid, hub.get(SHARD)?.metadata.uid)
  const objects = new Map(hub.objects)
  objects.delete(GENESIS)
  const restart = () =>
    startHub(context, {
      only: 'hub',
      prepare: (next) => objects.forEach((object, path) => next.hub.put(path, object)),
    })
  return { objects, copy, binaryData, restart }
}

test('a new operator restores the deleted genesis of a ceremony from its copy', async (context) => {
  const { binaryData, restart } = await loseFinalGenesis(context)
  const { hub } = await restart()
  const restored = await until('the ConfigMap', () => hub.get(GENESIS))
  assert.deepEqual(restored['binaryData'], binaryData)
  assert.equal(restored.metadata.annotations?.[NETWORK_ID_ANNOTATION], 'ab'.repeat(32))
})

test('the copy of another network’s genesis restores nothing', async (context) => {
  const { objects, copy, restart } = await loseFinalGenesis(context)
  const annotations = { ...copy.metadata.annotations, [NETWORK_ID_ANNOTATION]: 'cd'.repeat(32) }
  objects.set(COPY, { ...copy, metadata: { ...copy.metadata, annotations } })
  const { hub } = await restart()
  await until('the problem', () => /genesis-0 was deleted/.test(JSON.stringify(hub.get(TESTNET))))
  assert.equal(hub.get(GENESIS), undefined)
})

test('an edit during the first ceremony begins another one', async (context) => {
  const { hub } = await startCeremony(context)
  const testnet = must(hub.get(TESTNET), 'a Testnet')
  const metadata = { ...testnet.metadata, generation: 2 }
  hub.put(TESTNET, { ...testnet, metadata, spec: { ...spec, shards: 1 } })
  await until('the end of generation 1', () => hub.get(GENESIS) === undefined)
  assert.doesNotMatch(JSON.stringify(hub.get(`${MAPS}/demo-g2-genesis-0`)), /predecessor/)
  assert.equal(hub.get(`${MAPS}/demo-g3-genesis-0`), undefined)
})

test('a volume claim admits only one new key', async (context) => {
  const server = await FakeApiServer.start()
  const { session } = createSession(server)
  context.after(() => session.stop().then(() => server.stop()))
  const metadata = { namespace: 'default', name: 'one' }
  const admits = (key: string) =>
    admitNewValidatorKey({ session, writer: session.writer('t') }, metadata, key)
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'one' } }]
  server.put(`${CORE}/pods/one`, { apiVersion: 'v1', kind: 'Pod', metadata, spec: { volumes } })
  assert.equal(await admits('a'), false)
  const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata }
  server.put(`${CORE}/persistentvolumeclaims/one`, claim)
  assert.deepEqual([await admits('a'), await admits('b'), await admits('a')], [true, false, true])
  server.put(`${CORE}/persistentvolumeclaims/one`, claim)
  assert.equal(await admits('b'), true)
})
