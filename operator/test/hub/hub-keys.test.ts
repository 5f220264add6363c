import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '@shardnet/node/until'
import { mergeConditions } from '../../src/plan/kubernetes/conditions.ts'
import type { FakeApiServer } from '../client/fake-api-server.ts'
import { OWN, POLICY, setStatus, startHub } from './hub-fixture.ts'

const SHARD = `${OWN}/shards/demo-g1-shard-0`
const KEYS = '/api/v1/namespaces/default/secrets/demo-g1-shard-0-keys'

/** What a member reports that found no keys when it looked last. */
function reportMissingKeys(east: FakeApiServer): void {
  const condition = {
    type: 'Degraded',
    status: 'True',
    reason: 'KeysMissing',
    message: 'No.',
  } as const
  setStatus(east, SHARD, { conditions: mergeConditions([], [condition], 1, Date.now()) })
}

test('keys are not written again while the member still reports them as missing', async (context) => {
  const { east } = await startHub(context)
  reportMissingKeys(east)
  for (let poll = 0; poll < 2; poll++) {
    east.remove(POLICY)
    await until('another look of the hub', () => east.get(POLICY) !== undefined)
  }
  assert.equal(east.requests.filter((request) => request === `PATCH ${KEYS}`).length, 1)
})

test('keys are restored by a separate field manager, which leaves the activations alone', async (context) => {
  const managers: (string | null)[] = []
  const { east } = await startHub(context, {
    spec: { placement: { clusters: [{ name: 'east' }] } },
    only: 'east',
    prepare: (servers) => {
      const { interfere } = servers.east
      servers.east.interfere = (method, path, query) => {
        if (method !== 'PATCH' || path !== KEYS) return interfere(method, path, query)
        managers.push(query.get('fieldManager'))
        return managers.length === 1 ? { status: 503 } : null
      }
    },
  })
  await until('the first write, which fails', () => managers.length === 1)
  reportMissingKeys(east)
  await until('the keys', () => east.get(KEYS) !== undefined)
  assert.deepEqual(managers, ['shardnet-hub', 'shardnet-hub-keys'])
})
