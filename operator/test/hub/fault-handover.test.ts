import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { FaultStatus } from '../../src/api/fault-status.ts'
import type { TestnetStatus } from '../../src/api/testnet-status.ts'
import type { FakeApiServer } from '../client/fake-api-server.ts'
import { waitUntil } from '../wait-until.ts'
import { OWN, setStatus, startHub, TESTNET } from './hub-fixture.ts'

const FAULT = `${OWN}/faults/cut`

const statusIn = (server: FakeApiServer): FaultStatus => server.get(FAULT)?.['status'] ?? {}

test('a Fault goes to the member that has its targets, is restored there, and leaves it with its end or its deletion', async (context) => {
  const { hub, east, west } = await startHub(context)
  const testnet = (): TestnetStatus => hub.get(TESTNET)?.['status'] ?? {}
  await waitUntil(() => testnet().generation === 1, 'the generation that serves')
  const create = async (uid: string): Promise<void> => {
    const creationTimestamp = new Date().toISOString()
    hub.put(FAULT, {
      ...{ apiVersion: 'shardnet.dev/v1alpha1', kind: 'Fault' },
      metadata: { name: 'cut', namespace: 'default', uid, generation: 1, creationTimestamp },
      spec: { testnet: 'demo', action: 'partition', for: '1h', selector: { clusters: ['west'] } },
    })
    await waitUntil(() => statusIn(west).order !== undefined, 'the order in west')
  }
  await create('first')
  assert.deepEqual(statusIn(west).order, statusIn(hub).order)
  assert.equal(east.get(FAULT), undefined)
  west.remove(FAULT)
  await waitUntil(() => statusIn(west).order !== undefined, 'the order again')
  const local = {
    ...{ clusters: [{ name: 'west', hit: 4 }], targets: ['1/0', '1/1', '1/2', '1/3'] },
    ...{ startTime: new Date().toISOString(), over: false },
  }
  setStatus(west, FAULT, { ...statusIn(west), local })
  await waitUntil(() => statusIn(hub).state === 'Active', 'what west has done')
  const said = 'Cut off validators 0-3 of shard 1 in west for 1h.'
  assert.equal(statusIn(hub).conditions?.[0]?.message, said)
  hub.remove(FAULT)
  await waitUntil(() => west.get(FAULT) === undefined, 'its deletion in west')

  await create('second')
  setStatus(west, FAULT, { ...statusIn(west), local: { ...local, over: true } })
  await waitUntil(() => west.get(FAULT) === undefined, 'no copy of what is over')
  assert.deepEqual([statusIn(hub).state, statusIn(hub).count], ['Undone', 4])
})
