import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import type { V1PodSpec, V1StatefulSetSpec, V1Volume } from '@kubernetes/client-node'
import { deriveDataSecret, deriveBearerToken } from '@shardnet/node/config'
import { intrude } from '@shardnet/node/intruder'
import { startPodPorts } from '@shardnet/node/pod-ports'
import { must } from '@shardnet/protocol/primitives'
import { until } from '@shardnet/node/until'
import { parseServedDocument } from '../../src/api/cluster-object.ts'
import { buildShardChildren } from '../../src/objects/shard-children.ts'
import type { FakeApiServer } from '../client/fake-api-server.ts'
import { OWN, startHub } from './hub-fixture.ts'

const SECRETS = '/api/v1/namespaces/default/secrets'
const idOf = (shard: number, validator: number) => ({ generation: 1, shard, validator })

function entriesOf(hub: FakeApiServer, secret = ''): Record<string, string> {
  const data = (hub.get(`${SECRETS}/${secret}`)?.['data'] ?? {}) as Record<string, string>
  return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, atob(value)]))
}

/** The files that kubelet makes of the Secrets in a volume. */
function filesOf(hub: FakeApiServer, { secret, projected }: V1Volume): Record<string, string> {
  const whole = secret === undefined ? [] : [{ name: secret.secretName, items: secret.items }]
  const sources = [...whole, ...(projected?.sources ?? []).flatMap((each) => each.secret ?? [])]
  const files = sources.flatMap(({ name, items }) => {
    const entries = entriesOf(hub, name)
    return items?.map(({ key, path }) => [path, must(entries[key], key)]) ?? Object.entries(entries)
  })
  return Object.fromEntries(files) as Record<string, string>
}

function podOf(hub: FakeApiServer, shard: number): V1PodSpec {
  const object = parseServedDocument(
    must(hub.get(`${OWN}/shards/demo-g1-shard-${shard}`), 'a Shard'),
  )
  assert.equal(object?.kind, 'Shard')
  const children = buildShardChildren(object, 'image', { namespace: 'default', owner: null })
  const set = children.find(({ kind }) => kind === 'StatefulSet')?.['spec'] as V1StatefulSetSpec
  return must(set.template.spec, 'a pod')
}

/** The pod of validator 0/3, a peer of its own StatefulSet, and one of another. */
async function startPods(context: TestContext, genesis: object) {
  const spec = { placement: {}, genesis: { accountsPerShard: 10, ...genesis } }
  const { hub } = await startHub(context, { spec, only: 'hub' })
  const hasKeys = (shard: number) => hub.get(`${SECRETS}/demo-g1-shard-${shard}-keys`) !== undefined
  await until('the Secrets', () => [0, 1].every(hasKeys))
  const mountedIn = (shard: number): Record<string, string> =>
    Object.assign({}, ...(podOf(hub, shard).volumes ?? []).map((each) => filesOf(hub, each)))
  const peers = await Promise.all(
    [idOf(0, 0), idOf(1, 3)].map((id) => startPodPorts(context, id, mountedIn(id.shard))),
  )
  const admin = must(entriesOf(hub, 'demo-g1-shard-0-keys')['admin-secret'], 'a secret')
  const data = deriveDataSecret(
    Buffer.from(must(entriesOf(hub, 'demo-root')['root'], 'a root'), 'hex'),
  )
  const known = [JSON.stringify(podOf(hub, 0)), ...Object.values(mountedIn(0))]
  return { peers, known, admin, data }
}

for (const keys of ['Dealer', 'Distributed'])
  test(`keys ${keys}: nothing that a pod mounts or is shown opens a route of a peer`, async (context) => {
    const { peers, known, admin, data } = await startPods(context, { keys })
    const shown = [admin, data].map((secret) => deriveBearerToken(secret, idOf(0, 3)))
    const { attempts, opened } = await intrude([...known, ...shown], peers)
    assert.deepEqual(opened, [])
    assert.ok(attempts > 500, `${attempts} attempts`)
  })

test("a Shard's Secret opens the admin routes of that shard, and the check's secret the files", async (context) => {
  const { peers, admin, data } = await startPods(context, {})
  const { opened } = await intrude([admin], peers)
  assert.ok(opened.includes('POST /v1/pause of 0/0'))
  assert.deepEqual(
    opened.filter((route) => /data|of 1/.test(route)),
    [],
  )
  assert.deepEqual(
    (await intrude([data], peers)).opened,
    ['0/0', '1/3'].flatMap((id) =>
      ['POST', 'GET', 'HEAD'].map((verb) => `${verb} /v1/data of ${id}`),
    ),
  )
})
