import assert from 'node:assert/strict'
import { test } from 'node:test'
import { hexOf } from '@shardnet/protocol/primitives'
import { peerKeyOfSeed } from '../../src/config/validator-keys.ts'
import { committeesOf, shareAddresses, startPeers, TestPeer } from './fixture.ts'
import { until } from '../until.ts'

const A = { shard: 0, validator: 0 }
const B = { shard: 0, validator: 1 }

test('a replaced key loses its connection and gets no other, and the new key has its id', async () => {
  const committees = committeesOf(1, 4)
  const [a, first] = await startPeers(committees, [A, B])
  assert.ok(a && first)
  first.network.send(A, 'consensus', Uint8Array.of(0))
  await a.when(() => a.frames.length === 1)
  let former = first
  for (const round of [1, 2]) {
    const peerSeed = new Uint8Array(32).fill(round)
    const next = new TestPeer({ self: B, committees, peerSeed })
    const refused: number = a.network.refusedConnections
    a.network.updateAddressBook([])
    for (const { network } of [a, next]) network.replaceKey(B, hexOf(peerKeyOfSeed(peerSeed)))
    await until(
      'the former key is refused',
      () => {
        if (a.network.refusedConnections !== refused) return true
        former.network.send(A, 'consensus', Uint8Array.of(9))
        assert.equal(a.frames.length, round)
        return false
      },
      { withinMs: 60_000, everyMs: 20 },
    )
    await former.network.stop()
    await next.network.start()
    shareAddresses([A, B], [a, next])
    next.network.send(A, 'consensus', Uint8Array.of(round))
    a.network.send(B, 'consensus', Uint8Array.of(round))
    await a.when(() => a.frames.length > round)
    await next.when(() => next.frames.length === 1)
    former = next
  }
  assert.deepEqual(
    a.frames.map(({ from, frame }) => [from, frame[0]]),
    [
      [B, 0],
      [B, 1],
      [B, 2],
    ],
  )
})
