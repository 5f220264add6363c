import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PeerPings } from '../../src/host/network/peer-pings.ts'

const PING = Uint8Array.of(0, 0, 0, 0, 0, 7)

test('a peer that floods with pings gets few answers, and another still gets its own', () => {
  let nowMs = 0
  const answered: number[] = []
  const pings = new PeerPings(
    { send: ({ validator }) => answered.push(validator) > 0 },
    () => nowMs,
  )
  const answersTo = (validator: number, count: number): number => {
    answered.length = 0
    for (let i = 0; i < count; i++) assert.ok(pings.onFrame({ shard: 0, validator }, PING))
    return answered.length
  }
  assert.deepEqual([answersTo(1, 1_000), answersTo(2, 3)], [8, 3])
  nowMs += 1_000
  assert.equal(answersTo(1, 1_000), 4)
})
