import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { pino } from 'pino'
import { until } from '@shardnet/node/until'
import { OperatorConfig } from '../../src/operator-config.ts'
import { printPlan } from '../../src/run/dry-run.ts'
import type { KubernetesObject } from '../../src/objects/kubernetes-object.ts'
import { FakeApiServer } from '../client/fake-api-server.ts'
import { answerVersion, joinCluster, OWN, setStatus, TESTNET } from '../hub/hub-fixture.ts'
import { startRole } from './role-fixture.ts'

const SHARD = `${OWN}/shards/demo-g1-shard-0`

const FORBIDDEN = { reason: 'Forbidden', message: 'shards are not yours to read' }

/**
 * A hub with a Testnet that nobody has looked at yet, and the member `west` that its shard is for.
 */
async function startServers(context: TestContext, clusters: readonly string[]) {
  const [hub, west] = await Promise.all([FakeApiServer.start(), FakeApiServer.start()])
  answerVersion(hub)
  joinCluster(hub, 'west', west)
  const creationTimestamp = new Date().toISOString()
  hub.put(`${OWN}/testnets/demo`, {
    ...{ apiVersion: 'shardnet.dev/v1alpha1', kind: 'Testnet' },
    metadata: { name: 'demo', namespace: 'default', uid: 'demo', generation: 1, creationTimestamp },
    spec: {
      shards: 1,
      validatorsPerShard: 4,
      genesis: { seed: 'demo', accountsPerShard: 10 },
      placement: { clusters: clusters.map((name) => ({ name })) },
    },
  })
  context.after(() => Promise.all([hub.stop(), west.stop()]))
  return { hub, west }
}

async function planOf(context: TestContext, { access }: FakeApiServer, role: string) {
  const cacheFolder = await mkdtemp(join(tmpdir(), 'shardnet-dry-'))
  context.after(() => rm(cacheFolder, { recursive: true }))
  const config = OperatorConfig.parse({ role, namespaces: 'default', image: 'one', cacheFolder })
  return printPlan({ config, access, logger: pino({ level: 'silent' }) })
}

test('a dry run prints all that would be made of a new testnet, against what is in the cluster that it is for', async (context) => {
  const { hub, west } = await startServers(context, ['west'])
  const text = await planOf(context, hub, 'hub')
  for (const line of [
    'finalizers Testnet default/demo',
    'apply Secret default/demo-root',
    'apply ConfigMap default/demo-g1-genesis-0',
    `apply NetworkPolicy default/demo-g1 at ${west.access.server}`,
    `apply Shard default/demo-g1-shard-0 at ${west.access.server}`,
    `apply Secret default/demo-g1-shard-0-keys at ${west.access.server}`,
  ]) {
    assert.ok(text.split('\n').includes(line), `${line}\nis in\n${text}`)
  }
  assert.ok(west.requests.includes(`GET ${SHARD}`) && !hub.requests.includes(`GET ${SHARD}`))
  const writes = [...hub.requests, ...west.requests].filter((request) => !request.startsWith('GET'))
  assert.deepEqual(writes, [])
})

test('in one cluster a dry run also prints what the Shards that it would make become', async (context) => {
  const { hub } = await startServers(context, [])
  const text = await planOf(context, hub, 'both')
  for (const line of ['apply Shard', 'apply Secret', 'apply Service', 'apply StatefulSet']) {
    assert.match(text, new RegExp(`^${line} default/demo-g1-shard-0`, 'm'))
  }
})

test('a dry run prints nothing of what a Secret would hold', async (context) => {
  const { hub } = await startServers(context, [])
  const changes = (await planOf(context, hub, 'both')).split(/^(?=\S)/m)
  const secrets = changes.filter((change) => change.startsWith('apply Secret '))
  assert.ok(secrets.length > 0)
  for (const secret of secrets)
    assert.deepEqual(secret.match(/\b(?:d|stringD)ata:.*/g), ['data: (hidden)'])
})

test('a dry run names an object that it may apply but not read, without a diff', async (context) => {
  const { hub, west } = await startServers(context, ['west'])
  const { interfere } = west
  west.interfere = (method, path, query) =>
    path === SHARD ? { status: 403, body: FORBIDDEN } : interfere(method, path, query)
  const text = await planOf(context, hub, 'hub')
  assert.match(
    text,
    /^apply Shard default\/demo-g1-shard-0 at .*\n {2}the existing object may not be read/m,
  )
  assert.match(text, /^apply ConfigMap /m)
})

test('after an edit of a running testnet a dry run prints what was edited, and nothing else', async (context) => {
  const { hub } = await startServers(context, [])
  const stop = await startRole(hub, 'both')
  const set = '/apis/apps/v1/namespaces/default/statefulsets/demo-g1-shard-0'
  const status = { replicas: 4, updatedReplicas: 4, readyReplicas: 4 }
  await until('the set', () => hub.get(set) !== undefined)
  setStatus(hub, set, status)
  const isReady = () => JSON.stringify(hub.get(TESTNET)).includes('AllValidatorsReady')
  await until('a ready testnet', isReady)
  await stop()
  assert.equal(await planOf(context, hub, 'both'), 'Nothing to do.\n')

  const testnet = hub.get(TESTNET) as KubernetesObject
  hub.put(TESTNET, { ...testnet, spec: { ...(testnet['spec'] as object), image: 'two' } })
  const text = await planOf(context, hub, 'both')
  const lines = text.split('\n')
  assert.deepEqual(
    lines.filter((line) => /^\S/.test(line)),
    [
      'apply StatefulSet default/demo-rpc',
      'apply Shard default/demo-g1-shard-0',
      'apply StatefulSet default/demo-g1-shard-0',
    ],
  )
  assert.deepEqual(
    lines.filter((line) => /^ {2}[-+]/.test(line)).map((line) => line.replaceAll(/ +/g, ' ')),
    [' - image: one', ' + image: two', ' + image: two', ' - image: one', ' + image: two'],
  )
})
