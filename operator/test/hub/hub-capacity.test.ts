import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '@shardnet/node/until'
import type { KubernetesObject } from '../../src/api/kubernetes-object.ts'
import { OWN, startHub, TESTNET } from './hub-fixture.ts'

const OTHER = `${OWN}/testnets/other`

test('of two testnets that are made at once, a cluster with room for one takes one', async (context) => {
  const { hub, west } = await startHub(context, {
    spec: { placement: { clusters: [{ name: 'west' }] } },
    only: 'west',
    onlyShards: [],
    prepare: ({ hub: server }) => {
      const cluster = server.get(`${OWN}/clusters/west`) as KubernetesObject
      const spec = { ...(cluster['spec'] as object), capacity: { validators: 12 } }
      server.put(`${OWN}/clusters/west`, { ...cluster, spec })
      const object = server.get(TESTNET) as KubernetesObject
      server.put(OTHER, { ...object, metadata: { ...object.metadata, name: 'other', uid: 'two' } })
    },
  })
  const isBlocked = (path: string): boolean =>
    JSON.stringify(hub.get(path) ?? {}).includes('InsufficientCapacity')
  const shardsOf = (name: string): number =>
    [0, 1].filter((shard) => west.get(`${OWN}/shards/${name}-g1-shard-${shard}`)).length
  await until('that one has no room', () => isBlocked(TESTNET) || isBlocked(OTHER))
  await until('all shards of one', () => shardsOf('demo') + shardsOf('other') === 2)
  assert.equal(shardsOf('demo') * shardsOf('other'), 0, 'none of the other one')
  assert.notEqual(isBlocked(TESTNET), isBlocked(OTHER), 'one of them')
})
