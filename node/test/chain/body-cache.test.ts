import assert from 'node:assert/strict'
import { test } from 'node:test'
import { hashOfBytes, type Hash } from '@shardnet/protocol/primitives'
import { BodyCache } from '../../src/runtime/chain/body-cache.ts'

function digestOf(index: number): Hash {
  const bytes = new Uint8Array(32)
  new DataView(bytes.buffer).setUint32(0, index)
  return hashOfBytes(bytes)
}

test('bundles without messages take space too: any number of them pushes out the oldest', () => {
  const cache = new BodyCache<number>(1_048_576)
  for (let index = 0; index < 10_000; index++) cache.put(digestOf(index), index, 0)
  const kept = Array.from({ length: 10_000 }, (_, index) => cache.get(digestOf(index)))
  assert.ok(kept.filter((value) => value !== undefined).length <= 1_024)
  assert.equal(kept.at(-1), 9_999)
})
