import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '@shardnet/node/until'
import { CLUSTERS, type HubServers, OWN, startHub, TESTNET } from './hub-fixture.ts'

const SHARDS = `${OWN}/shards/`
const FORBIDDEN = {
  status: 403,
  body: { reason: 'Forbidden', message: 'shards is forbidden: no right to patch' },
}

/** Refuses writes below a path in the east until it is told to stop. */
function refuse({ east }: HubServers, below: string, answer: typeof FORBIDDEN): () => void {
  const { interfere } = east
  east.interfere = (method, path, query) =>
    method === 'PATCH' && path.startsWith(below) ? answer : interfere(method, path, query)
  return () => void (east.interfere = interfere)
}

function degradedOf({ hub }: HubServers): string {
  const { conditions = [] } = (hub.get(TESTNET)?.['status'] ?? {}) as {
    conditions?: readonly { type: string; status: string; reason: string; message: string }[]
  }
  const found = conditions.find(({ type }) => type === 'Degraded')
  return `${found?.status} ${found?.reason} ${found?.message}`
}

test('a step that one cluster refuses does not block another cluster, and the status gives advice', async (context) => {
  let mend = (): void => undefined
  const servers = await startHub(context, {
    prepare: (all) => (mend = refuse(all, SHARDS, FORBIDDEN)),
    only: 'west',
    onlyShards: [1],
  })
  await until('what failed', () => degradedOf(servers).startsWith('True StepFailed'))
  assert.match(
    degradedOf(servers),
    /Cluster "east" refused a step: .*no right to patch\. Upgrade the chart there/,
  )
  assert.equal(servers.east.get(`${SHARDS}demo-g1-shard-0`), undefined)
  mend()
  servers.hub.put(`${OWN}/clusters/east`, servers.hub.get(`${OWN}/clusters/east`) as never)
  await until('the other shard', () => servers.east.get(`${SHARDS}demo-g1-shard-0`) !== undefined)
  await until('the end of the word', () => !degradedOf(servers).startsWith('True StepFailed'))
})

test('a repair that fails in one cluster is reported, and still happens in the other', async (context) => {
  const servers = await startHub(context)
  const message = 'namespaces "default" not found'
  const policies = '/apis/networking.k8s.io/v1/namespaces/default/networkpolicies/demo-g1'
  refuse(servers, policies, { status: 404, body: { reason: 'NotFound', message } })
  for (const name of CLUSTERS) servers[name].remove(policies)
  await until('the policy in the west', () => servers.west.get(policies) !== undefined)
  await until('what failed', () =>
    degradedOf(servers).includes('namespace and the CRDs must exist'),
  )
})
