import assert from 'node:assert/strict'
import { test } from 'node:test'
import { must } from '@shardnet/protocol/primitives'
import { LinkRule } from '../../src/client/link-rule.ts'
import { RuleLinkShaper } from '../../src/host/network/rule-link-shaper.ts'
import { watchUplink } from '../../src/host/network/uplink-meter.ts'
import { committeesOf, shareAddresses, TestPeer } from './fixture.ts'

const SIZE = 8

test('a validator learns of a slow uplink from the frames that wait for it', async (t) => {
  const committees = committeesOf(1, SIZE)
  const shaper = new RuleLinkShaper(() => {})
  const seats = [0, 1, 2, 3].map((validator) => ({ shard: 0, validator }))
  const peers = seats.map(
    (self) => new TestPeer({ self, committees, ...(self.validator === 0 && { shaper }) }),
  )
  for (const peer of peers) await peer.network.start()
  shareAddresses(seats, peers)
  const { network } = must(peers[0], 'the author')
  const readUplink = watchUplink(network, shaper, { size: SIZE })
  const sendToAll = (bytes: number) => {
    for (const seat of seats.slice(1)) network.send(seat, 'data', new Uint8Array(bytes))
  }
  const allHave = (frames: number) =>
    Promise.all(peers.slice(1).map((peer) => peer.when(() => peer.count('data') === frames)))
  sendToAll(10)
  await allHave(1)
  assert.equal(readUplink(), null)
  const slow = { bytesPerSecond: 1_000_000, isShared: true, untilMs: Date.now() + 600_000 }
  shaper.set([LinkRule.parse({ id: 'uplink', direction: 'outbound', peers: 'all', ...slow })])
  // A busy machine may take too few samples of one wait.
  for (let round = 1; round <= 20 && readUplink() === null; round++) {
    for (let i = 0; i < 10; i++) sendToAll(25_000)
    await allHave(1 + 10 * round)
  }
  const { bytesPerMs, backlogBytes } = must(readUplink(), 'an estimate')
  t.diagnostic(`${Math.round(bytesPerMs)} bytes a millisecond`)
  assert.equal(backlogBytes, 0)
})
