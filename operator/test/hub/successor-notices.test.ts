import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PodServer, type Successors } from '@shardnet/load-generator/pod'
import { hashOfBytes } from '@shardnet/protocol/primitives'
import { SuccessorNotices } from '../../src/hub/loads/successor-notices.ts'

const SUCCESSOR = hashOfBytes(new Uint8Array(32).fill(2))
const PREDECESSOR = hashOfBytes(new Uint8Array(32).fill(1))

/** Of three validators, one is in this cluster, one is exposed, and one is not exposed yet. */
function successorIn(generation: number, host = '10.0.0.7'): Successors[number] {
  const exposedValidators = [{ shard: 0, validator: 1, address: `${host}:30001` }]
  return {
    predecessor: PREDECESSOR,
    shards: 1,
    validatorsPerShard: 3,
    httpHost: `g${generation}-{shard}-{validator}:8080`,
    book: { format: 1, local: [{ shard: 0, start: 0, count: 1 }], exposedValidators },
  }
}

test('a generator learns the newest successor from the operator, and from no stranger', async (t) => {
  const server = new PodServer('the-run', null)
  const notices = new SuccessorNotices(await server.listen(0, '127.0.0.1'))
  t.after(() => server.close())
  const known = async () => {
    const targets = await server.findSuccessor(PREDECESSOR, t.signal, SUCCESSOR)
    return targets.map(({ httpAddress }) => httpAddress)
  }
  server.started()
  let listed = 0
  const tell = (successors: Successors, run: string, status: object = { podIP: '127.0.0.1' }) => {
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'light-load-0' }, status }
    const pods = () => Promise.resolve([pod]).finally(() => (listed += 1))
    return notices.tell('default/light', successors, { run, job: 'job', generators: 1, pods })
  }
  assert.equal(await tell([successorIn(2)], 'another-run'), false)
  assert.equal(await tell([successorIn(2)], 'the-run', { phase: 'Pending' }), false)
  assert.deepEqual(await known(), [])
  assert.equal(await tell([successorIn(2)], 'the-run'), true)
  assert.deepEqual(await known(), ['g2-0-0:8080', '10.0.0.7:30001', ''])
  assert.equal(await tell([successorIn(2)], 'the-run'), true)
  assert.equal(listed, 3, 'who knows is not asked again')
  assert.equal(await tell([successorIn(2), successorIn(3)], 'the-run'), true)
  assert.equal((await known())[0], 'g3-0-0:8080')
  assert.equal(await tell([successorIn(2), successorIn(3, '10.0.0.8')], 'the-run'), true)
  assert.equal(server.listTargets(SUCCESSOR)[1]?.httpAddress, '10.0.0.8:30001')
  assert.deepEqual(server.listTargets(PREDECESSOR), [])
})
