import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Hash } from '@shardnet/protocol/primitives'
import { UnderWay } from '../../src/runtime/batches/under-way.ts'

const digestOf = (digit: number) => `${digit}`.repeat(64) as Hash

function open() {
  const underWay = new UnderWay()
  const send = (digit: number, count: number, packedAtMs: number): void => {
    const packed = { body: new Uint8Array(), count, awaited: [], packedAtMs, hasReturned: false }
    underWay.addBatch(packed, packedAtMs)
    underWay.onBatchLogged(digestOf(digit), null)
  }
  return { underWay, send }
}

test('the bound of the backlog follows the rate of execution within one batch', () => {
  const { underWay, send } = open()
  send(1, 1_000, 0)
  send(2, 1_000, 0)
  assert.equal(underWay.capacityWithin(3_000), 48)
  underWay.takeExecuted(digestOf(1), 200)
  underWay.takeExecuted(digestOf(2), 200)
  assert.equal(underWay.capacityWithin(3_000), 30_000)
  send(3, 1_000, 200)
  send(4, 9_000, 200)
  underWay.onBatchLogged(digestOf(5), digestOf(3))
  underWay.takeExecuted(digestOf(5), 10_200)
  assert.equal(underWay.capacityWithin(3_000), 2_048 - 9_000, 'slow, and replaced by an epoch')
})

test('a small batch just behind a slow one does not make the shard look fast', () => {
  const { underWay, send } = open()
  send(1, 4_999, 60_000)
  send(2, 1, 64_800)
  for (const digit of [1, 2]) underWay.takeExecuted(digestOf(digit), 65_000)
  assert.equal(underWay.capacityWithin(3_000), 3_000)
})
