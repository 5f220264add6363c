import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate as turn } from 'node:timers/promises'
import type { Source } from '../../src/drivers/chain/chain.ts'
import { type Endpoint, RpcError } from '../../src/drivers/chain/endpoint.ts'
import { Outbox } from '../../src/drivers/chain/outbox.ts'
import { UsedNonces } from '../../src/drivers/chain/used-nonces.ts'

/**
 * A node has called the nonces 0 to 2 of a sender used. Returns those that count as displaced.
 * @param nonces the sender's next nonce at each of four endpoints; null for one that fails.
 */
async function findDisplaced(
  nonces: readonly (number | null)[],
  byOthers: number,
  meanwhile: (outbox: Outbox) => unknown = () => undefined,
) {
  const outbox = new Outbox(1, 0, true)
  for (const nonce of [0, 1, 2])
    outbox.add({ id: String(nonce), wire: '', bytes: 0, sender: 0, nonce }, 0, 0)
  const request = outbox.take(0, 5) ?? assert.fail()
  const answers = request.flights.map(() => ({ kind: 'nonceUsed', text: '' }) as const)
  assert.deepEqual(outbox.onAnswers(request, answers), [])
  const endpoints = nonces.map((_, index) => ({ name: String(index) }) as Endpoint)
  const readNonces: Source['readNonces'] = async ({ name }, _, height) => {
    assert.equal(height, 7)
    const nonce = nonces[Number(name)] ?? null
    if (nonce === null) throw new RpcError('silent', 'refused')
    return [nonce]
  }
  const used = new UsedNonces({ endpoints, quorum: 2 }, { readNonces } as Source, outbox.flights)
  used.byOthers = byOthers
  used.poll(7, 0)
  await turn()
  meanwhile(outbox)
  return used.poll(7, 100).map(({ signed }) => signed.nonce)
}

test('a nonce is put down to another client if a quorum shows it used in the blocks that were read', async () => {
  assert.deepEqual(await findDisplaced([2, 2, null, 0], 9), [0, 1])
})

test('one endpoint cannot put a nonce down to another client', async () => {
  assert.deepEqual(await findDisplaced([3, 0, 0, null], 9), [])
})

test('no more nonces are put down to others than the blocks have of their transactions', async () => {
  assert.deepEqual(await findDisplaced([3, 3, 3, 3], 0), [])
  assert.deepEqual(await findDisplaced([3, 3, 3, 3], 1), [0])
})

test('a transaction that a block has brought meanwhile is not displaced', async () => {
  assert.deepEqual(await findDisplaced([3, 3, 3, 3], 9, (outbox) => outbox.remove('1')), [0, 2])
})
