import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { encodeResultLines } from '@shardnet/load-generator/pod'
import { exampleFigures } from '@shardnet/load-generator/testing'
import { until } from '@shardnet/node/until'
import type { ShardStatus } from '../../src/api/testnet-status.ts'
import { MANAGED_SELECTOR } from '../../src/client/cluster-session.ts'
import { COMPLETION_INDEX } from '../../src/plan/loads/generator-end.ts'
import type { FakeApiServer } from '../client/fake-api-server.ts'
import { OWN, setStatus, TESTNET, trueConditions } from '../hub/hub-fixture.ts'
import { found, SETS, startCluster } from './played-cluster.ts'

const JOBS = '/apis/batch/v1/namespaces/default/jobs'
const FIRST = `${SETS}/demo-g1-shard-0`
const SPEC = { shards: 1, validatorsPerShard: 4, genesis: { accountsPerShard: 10 } }

function put(server: FakeApiServer, kind: string, name: string, spec: object): void {
  const path = `${OWN}/${kind.toLowerCase()}s/${name}`
  const generation = (server.get(path)?.metadata.generation ?? 0) + 1
  const [label = '', value = ''] = MANAGED_SELECTOR.split('=')
  const creationTimestamp = new Date().toISOString()
  const metadata = { name, namespace: 'default', uid: name, generation, creationTimestamp }
  const object = { apiVersion: 'shardnet.dev/v1alpha1', kind, spec }
  const labels = { [label]: value }
  server.put(path, { ...server.get(path), ...object, metadata: { ...metadata, labels } })
}

async function imageAt(server: FakeApiServer, path: string): Promise<string | undefined> {
  return /"image":"([^"]*)"/.exec(JSON.stringify((await found(server, path))['spec']))?.[1]
}

/** A testnet whose validators became ready under an operator with the image `old`. */
async function startTestnet(context: TestContext) {
  const { server, operate } = await startCluster(context)
  put(server, 'Testnet', 'demo', SPEC)
  await operate('both', 'old')
  await found(server, FIRST)
  setStatus(server, FIRST, { replicas: 4, updatedReplicas: 4, readyReplicas: 4 })
  const status = () => JSON.stringify(server.get(`${OWN}/shards/demo-g1-shard-0`)?.['status'] ?? {})
  await until('its activation', () => status().includes('"activated":true'))
  return { server, operate }
}

test('after an upgrade a ledger keeps its image through a resharding, and a new one takes the new', async (context) => {
  const { server, operate } = await startTestnet(context)
  const before = server.get(FIRST)
  await operate('both', 'new')
  put(server, 'Testnet', 'demo', { ...SPEC, shards: 2 })
  for (const shard of [0, 1])
    assert.equal(await imageAt(server, `${SETS}/demo-g2-shard-${shard}`), 'old')
  assert.deepEqual(server.get(FIRST), before)
  put(server, 'Testnet', 'other', SPEC)
  assert.equal(await imageAt(server, `${SETS}/other-g1-shard-0`), 'new')
})

test('after an upgrade a load and its safety check run the operator’s image', async (context) => {
  const { server, operate } = await startTestnet(context)
  // Without a member the test says what no validator is there to show: that the shard commits.
  await operate('hub', 'new')
  const shard = `${OWN}/shards/demo-g1-shard-0`
  const conditions = trueConditions('Ready', 'Available')
  // The fake server gives a Shard no generation.
  const { observedGeneration: _, ...reported } = (await found(server, shard))[
    'status'
  ] as ShardStatus
  setStatus(server, shard, { ...reported, conditions })
  put(server, 'LoadTest', 'run', { testnet: 'demo' })
  assert.equal(await imageAt(server, `${JOBS}/run-load`), 'new')
  const { apiVersion, kind, metadata } = await found(server, `${JOBS}/run-load`)
  const { name, uid = '' } = metadata
  const ownerReferences = [{ apiVersion, kind, name, uid, controller: true }]
  const labels = { ...metadata.labels, [COMPLETION_INDEX]: '0' }
  const body = encodeResultLines(JSON.stringify(exampleFigures({ events: [], cost: null }))).join(
    '\n',
  )
  server.interfere = (_method, path) => (path.endsWith('/log') ? { status: 200, body } : null)
  server.put(`/api/v1/namespaces/default/pods/${name}`, {
    apiVersion: 'v1',
    kind: 'Pod',
    status: { phase: 'Succeeded' },
    metadata: { name, namespace: 'default', labels, ownerReferences },
  })
  setStatus(server, `${JOBS}/${name}`, { conditions: [{ type: 'Complete', status: 'True' }] })
  assert.equal(await imageAt(server, `${JOBS}/run-safety`), 'new')
  assert.equal(await imageAt(server, `${SETS}/demo-rpc`), 'old')
})

test('a load waits, and says why, under an operator that names no image', async (context) => {
  const { server, operate } = await startTestnet(context)
  await operate('hub', '')
  put(server, 'LoadTest', 'run', { testnet: 'demo' })
  const status = () => JSON.stringify(server.get(`${OWN}/loadtests/run`)?.['status'] ?? {})
  await until('the reason', () => status().includes('"reason":"ImageMissing"'))
  assert.equal(server.get(`${JOBS}/run-load`), undefined)
})

/** The fake server keeps the last Event, under the name that a real one would generate. */
async function eventOf(server: FakeApiServer, reason: string, kind: string): Promise<string> {
  const last = () => server.get('/apis/events.k8s.io/v1/namespaces/default/events/undefined')
  const isThere = () => last()?.['reason'] === reason
  await until(`${reason} about a ${kind}`, isThere)
  assert.partialDeepStrictEqual(last(), { type: 'Warning', regarding: { kind } })
  return String(last()?.['note'])
}

test('a status that the API server refuses becomes an Event', async (context) => {
  const { server, operate } = await startCluster(context)
  const refusal = { status: 422, body: { reason: 'Invalid', message: 'spec.ttl: a newer rule' } }
  server.interfere = (_method, path) => (path === `${TESTNET}/status` ? refusal : null)
  put(server, 'Testnet', 'demo', SPEC)
  await operate('hub', 'new')
  assert.match(await eventOf(server, 'StatusRefused', 'Testnet'), /spec\.ttl: a newer rule$/)
})

for (const kind of ['Testnet', 'Shard', 'Fault'])
  test(`a ${kind} that the operator cannot read gets an Event`, async (context) => {
    const { server, operate } = await startCluster(context)
    put(server, kind, 'demo', { ofAnotherVersion: true })
    await operate('both', 'old')
    assert.match(await eventOf(server, 'SpecRefused', kind), /version: spec\.\w+: /)
  })
