import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ZERO_HASH } from '@shardnet/protocol/primitives'
import { CommitRing, RING_RULES } from '../../src/host/rpc/commit-ring.ts'

const KIBIBYTE = 1_024
const HEIGHTS = 5_000

for (const [eventBytes, kept] of [
  [100, 4_096],
  [16 * KIBIBYTE, 256],
  [128 * KIBIBYTE, 64],
  [1_024 * KIBIBYTE, 16],
  [20_000 * KIBIBYTE, 1],
] as const) {
  test(`of events with ${eventBytes} bytes a validator keeps the newest ${kept}`, () => {
    const ring = new CommitRing(RING_RULES)
    const event = new Uint8Array(eventBytes)
    for (let height = 1; height <= HEIGHTS; height++)
      ring.push({ height, event, blockHash: ZERO_HASH, digest: ZERO_HASH })
    assert.equal(ring.from(1)?.height, HEIGHTS - kept + 1)
    assert.equal(ring.at(HEIGHTS)?.height, HEIGHTS)
  })
}
