import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { test } from 'node:test'
import { ByteWriter, ZERO_HASH } from '@shardnet/protocol/primitives'
import { writeCommitEvent } from '@shardnet/protocol/wire'
import { ShardFeed } from '../../src/client/follow/shard-feed.ts'

const MEMBERS = [0, 1, 2, 3]
const BLOCK_MS = 50

function encodeEvent(height: number): Uint8Array {
  const writer = new ByteWriter()
  writeCommitEvent(writer, {
    shard: 0,
    height,
    view: height,
    blockHash: ZERO_HASH,
    timeMs: height,
    configuration: 0,
    batches: [],
    credits: [],
    forfeits: new Uint8Array(0),
    decisions: [],
  })
  return writer.finish()
}

/**
 * Follows a shard for 20 s, while validator 0 passes on one event in each `periodMs`. Returns the
 * most blocks that were unconfirmed, and the validator that sends whole events in the end.
 */
function follow(periodMs: number) {
  const feed = new ShardFeed(0, () => MEMBERS, 0)
  const sent = MEMBERS.map(() => 0)
  let full = -1
  for (const validator of MEMBERS) {
    const subscribe = (detail: string, fromHeight: number) => {
      if (detail === 'full') full = validator
      sent[validator] = fromHeight - 1
    }
    const link = { isAnswering: true, probe: () => {}, requestEvent: () => {}, subscribe }
    feed.onWelcome(validator, link, 0)
  }
  let lagMax = 0
  for (let height = 1; height <= 400; height++) {
    const nowMs = height * BLOCK_MS
    for (const validator of MEMBERS) {
      const last = validator === 0 ? Math.floor(nowMs / periodMs) : height
      for (let next = (sent[validator] ?? 0) + 1; next <= last; next++) {
        if (validator === full) feed.onEvent(validator, encodeEvent(next))
        else feed.onDigest(validator, next, hash('sha256', encodeEvent(next)))
        sent[validator] = next
      }
    }
    Array.from(feed.confirmed())
    feed.tick(nowMs, MEMBERS)
    lagMax = Math.max(lagMax, height - feed.height)
  }
  return { lagMax, full }
}

test('a validator that sends its events in time stays the one that sends them whole', () => {
  assert.deepEqual(follow(BLOCK_MS), { lagMax: 0, full: 0 })
})

test('a validator cannot hold the confirmed height back by sending events just in time', () => {
  const { lagMax, full } = follow(250)
  assert.notEqual(full, 0)
  assert.ok(lagMax * BLOCK_MS <= 3_000, `${lagMax} blocks`)
})
