import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { until } from '@shardnet/node/until'
import { ApiClient } from '../../src/client/api-client.ts'
import type { ApiError } from '../../src/client/api-error.ts'
import { Informer, type InformerTiming } from '../../src/client/informer.ts'
import { RESOURCES } from '../../src/client/resource.ts'
import { WatchedList } from '../../src/client/watched-list.ts'
import type { KubernetesObject } from '../../src/api/kubernetes-object.ts'
import { serverFor } from './fake-api-server.ts'

const COLLECTION = '/apis/shardnet.dev/v1alpha1/namespaces/default/shards'
const QUICK: InformerTiming = {
  watchMs: 60_000,
  silentMs: 60_000,
  resyncMs: 60_000,
  backOffMs: 5,
  backOffMsMax: 20,
}

function shard(name: string, size = 1): KubernetesObject {
  const { apiVersion, kind } = RESOURCES.shards
  return { apiVersion, kind, metadata: { name, namespace: 'default', uid: name }, spec: { size } }
}

async function follow(context: TestContext, timing: Partial<InformerTiming> = {}) {
  const server = await serverFor(context)
  const changes: string[] = []
  const errors: ApiError[] = []
  const informer = new Informer({
    client: new ApiClient(server.access),
    resource: RESOURCES.shards,
    namespace: 'default',
    onChange: (key) => changes.push(key),
    onError: (error) => errors.push(error),
    timing: { ...QUICK, ...timing },
  })
  context.after(() => informer.stop())
  return { server, informer, changes, errors }
}

test('the cache follows creations and deletions on the API server', async (context) => {
  const { server, informer, changes } = await follow(context)
  server.put(`${COLLECTION}/one`, { ...shard('one'), kind: '' })
  informer.start()
  await informer.synced()
  assert.equal(informer.get('default/one')?.kind, 'Shard', 'items of lists get their kind')
  assert.deepEqual(changes, ['default/one'])
  await until('a watch', () => server.watches === 1)
  server.put(`${COLLECTION}/two`, shard('two'))
  server.remove(`${COLLECTION}/one`)
  await until('the deletion', () => informer.get('default/one') === undefined)
  assert.deepEqual(
    informer.all().map(({ metadata }) => metadata.name),
    ['two'],
  )
})

test('lists that fail are tried until one does not; with pages, all of it is there', async (context) => {
  const { server, informer, errors } = await follow(context)
  for (let index = 0; index < 1_201; index++)
    server.put(`${COLLECTION}/s${index}`, shard(`s${index}`), false)
  let failures = 0
  server.interfere = () => (failures++ < 3 ? { status: failures === 2 ? 403 : 500 } : null)
  informer.start()
  await informer.synced()
  assert.equal(errors.length, 3)
  assert.equal(informer.all().length, 1_201)
})

test('a watch that is cut loses nothing: what was missed comes out of the next list', async (context) => {
  const { server, informer, changes } = await follow(context)
  server.put(`${COLLECTION}/gone`, shard('gone'))
  informer.start()
  await until('a watch', () => server.watches === 1)
  server.put(`${COLLECTION}/missed`, shard('missed'), false)
  server.remove(`${COLLECTION}/gone`, false)
  server.cutWatches()
  await until('what the watch did not tell', () => changes.includes('default/missed'))
  assert.equal(informer.get('default/gone'), undefined)
  assert.equal(changes.filter((key) => key === 'default/gone').length, 2, 'it came, and it went')
})

test('a version that is too old is followed by a list, and is an error only if that repeats', async (context) => {
  const { server, informer, errors } = await follow(context)
  server.put(`${COLLECTION}/one`, shard('one'))
  informer.start()
  await until('a watch', () => server.watches === 1)
  server.put(`${COLLECTION}/two`, shard('two'), false)
  server.forgottenBelow = 3
  server.endWatches()
  await until('what was told while nobody watched', () => informer.get('default/two') !== undefined)
  assert.equal(errors.length, 0)
  await until('the next watch', () => server.watches === 1)
  server.forgottenBelow = Infinity
  server.endWatches()
  await until('an error', () => errors.length > 0)
  assert.equal(errors[0]?.status, 410)
})

test('a watch without events or bookmarks is restarted without an error', async (context) => {
  const { server, informer, errors } = await follow(context, { silentMs: 200 })
  server.isSilent = true
  server.put(`${COLLECTION}/one`, shard('one'))
  informer.start()
  await informer.synced()
  server.put(`${COLLECTION}/two`, shard('two'))
  await until(
    'what the silent watch kept to itself',
    () => informer.get('default/two') !== undefined,
  )
  assert.deepEqual(errors, [])
})

test('every object is reported again at the resync interval', async (context) => {
  const { server, informer, changes } = await follow(context, { resyncMs: 30 })
  server.put(`${COLLECTION}/one`, shard('one'))
  informer.start()
  await until('the same object again', () => changes.length >= 4)
})

test('the response to our own write stays in the cache until a newer version arrives', async (context) => {
  const { server, informer } = await follow(context)
  server.put(`${COLLECTION}/one`, shard('one', 1))
  informer.start()
  await informer.synced()
  const old = informer.get('default/one')
  assert.ok(old)
  informer.note({ ...shard('one', 2), metadata: { ...old.metadata, resourceVersion: '900' } })
  informer.note(old)
  assert.deepEqual(
    informer.get('default/one')?.['spec'],
    { size: 2 },
    'an older one changes nothing',
  )
})

for (const way of ['watch', 'list', 'refresh']) {
  test(`a late answer to our write does not undo a deletion seen by ${way}`, async (context) => {
    const { server, informer } = await follow(context)
    const path = `${COLLECTION}/one`
    server.put(path, shard('one'))
    informer.start()
    await until('a watch', () => server.watches === 1)
    server.put(path, shard('one', 2), false)
    const answer = server.get(path) ?? assert.fail()
    server.remove(path, way === 'watch')
    if (way === 'list') server.cutWatches()
    if (way === 'refresh') await informer.refresh('default', 'one')
    await until('the deletion', () => informer.all().length === 0)
    informer.note(answer)
    assert.deepEqual(informer.all(), [])
    // As one that gets back the label by which it is selected.
    server.put(path, shard('one', 3))
    await until('its return', () => informer.all().length === 1)
  })
}

test('our own write is reported at once, and not again by its watch event', async (context) => {
  const { server, informer, changes } = await follow(context)
  informer.start()
  await until('a watch', () => server.watches === 1)
  const written = { ...shard('one'), metadata: { ...shard('one').metadata, resourceVersion: '2' } }
  informer.note(written)
  assert.deepEqual(changes, ['default/one'])
  server.put(`${COLLECTION}/one`, shard('one'))
  server.put(`${COLLECTION}/two`, shard('two'))
  await until('the second one', () => informer.get('default/two') !== undefined)
  assert.deepEqual(changes, ['default/one', 'default/two'])
})

test('refreshing an object picks up a change or deletion that the watch missed', async (context) => {
  const { server, informer, changes } = await follow(context)
  for (const name of ['one', 'two', 'three']) server.put(`${COLLECTION}/${name}`, shard(name))
  informer.start()
  await informer.synced()
  await until('a watch', () => server.watches === 1)
  server.put(`${COLLECTION}/one`, shard('one', 2), false)
  server.remove(`${COLLECTION}/two`, false)
  changes.length = 0
  for (const name of ['one', 'two', 'three', 'none']) await informer.refresh('default', name)
  assert.deepEqual(informer.get('default/one')?.['spec'], { size: 2 })
  assert.equal(informer.get('default/two'), undefined)
  assert.notEqual(informer.get('default/three'), undefined)
  assert.deepEqual(changes, ['default/one', 'default/two'])
})

test('a list that is older than an object does not remove it', () => {
  const list = new WatchedList()
  list.put(shardAt('one', '10'))
  assert.equal(list.removeAt('default/one', '9'), undefined)
  assert.notEqual(list.get('default/one'), undefined)
  assert.notEqual(list.removeAt('default/one', '10'), undefined)
  assert.equal(list.get('default/one'), undefined)
})

function shardAt(uid: string, resourceVersion: string): KubernetesObject {
  const one = shard('one')
  return { ...one, metadata: { ...one.metadata, uid, resourceVersion } }
}

test('a late answer to our write does not bring back an object that a list showed replaced', () => {
  const list = new WatchedList()
  const successor = shardAt('new', '13')
  list.put(shardAt('old', '10'))
  assert.deepEqual(list.replace([successor], '14'), [successor])
  assert.equal(list.put(shardAt('old', '11')), false)
  assert.deepEqual(list.all(), [successor])
})

test('a list from before an object was replaced does not keep the new one out', () => {
  const list = new WatchedList()
  list.put(shardAt('new', '13'))
  list.replace([shardAt('old', '10')], '11')
  list.put(shardAt('new', '13'))
  assert.deepEqual(list.all(), [shardAt('new', '13')])
})

test('a late answer does not bring back an object that a single read showed replaced', () => {
  const list = new WatchedList()
  list.put(shardAt('old', '10'))
  list.put(shardAt('new', '13'))
  assert.equal(list.put(shardAt('old', '11')), false)
})
