import assert from 'node:assert/strict'
import { test } from 'node:test'
import { bytesOfHash, domainHash, hashOfBytes, sha256 } from '@shardnet/protocol/primitives'
import {
  batchDigestOf,
  encodeLogRecord,
  type LogRecord,
  addressOf,
  encodeTransfer,
  transactionIdOf,
} from '@shardnet/protocol/wire'
import type { Execution } from '../../src/host/chain/block-executor.ts'
import { ChainIndex } from '../../src/host/chain/chain-index.ts'
import { ChainReader } from '../../src/host/chain/chain-reader.ts'
import { ReceiptCache } from '../../src/host/chain/receipt-cache.ts'

const NETWORK_ID = domainHash('test/receipts', Uint8Array.of(1))
const SOME_HASH = domainHash('test/receipts', Uint8Array.of(2))

function transactionOf(nonce: number): Uint8Array {
  const key = new Uint8Array(32).fill(3)
  return encodeTransfer({
    networkId: NETWORK_ID,
    payerSlot: 1,
    payerKey: key,
    nonce,
    validUntil: 100,
    fee: 1,
    payees: [{ address: addressOf(1, key), amount: 5 }],
    payload: new Uint8Array(0),
  })
}

/**
 * A log in memory with a batch of one transaction for each height, and a cache that has heard of
 * all of them.
 * @param results how many transactions each block claims to have executed.
 */
function openCache(heights: number, results = 1) {
  const index = new ChainIndex()
  const records: Uint8Array[] = []
  const unreadable = new Set<number>()
  const reads: number[] = []
  const disk = { onRead: (): void => undefined }
  const source = {
    read: async (position: number) => {
      reads.push(position)
      disk.onRead()
      if (unreadable.has(position)) throw new Error('EIO: i/o error, read')
      return records[position] ?? new Uint8Array(0)
    },
  }
  const receipts = new ReceiptCache(new ChainReader(source, index), NETWORK_ID, SOME_HASH)
  for (let height = 1; height <= heights; height++) {
    const body = transactionOf(height)
    const header = {
      networkId: NETWORK_ID,
      shard: 0,
      epoch: 0,
      author: 0,
      sequence: height,
      count: 1,
      length: body.length,
      bodyHash: hashOfBytes(sha256(body)),
    }
    const signed = { header, signature: new Uint8Array(64) }
    const record: LogRecord = { kind: 'batch', signed, body }
    index.add(record, records.length)
    records.push(encodeLogRecord(record))
    const effects = { results: new Uint8Array(results), reads: new Uint8Array(0) }
    // The parts of an execution that the cache reads.
    receipts.add({
      hash: SOME_HASH,
      certificate: null,
      proposal: {
        header: { executed: { height: height - 1 } },
        body: { batches: [{ digest: batchDigestOf(header) }] },
      },
      executed: {
        height,
        roots: { result: SOME_HASH },
        event: { batches: [effects] },
        resultLeaves: [SOME_HASH],
      },
    } as unknown as Execution)
  }
  const ask = (height: number) =>
    receipts.answerFor(transactionIdOf(bytesOfHash(NETWORK_ID), transactionOf(height)), true)
  const pruneThrough = (height: number) => {
    // An epoch start behind a gap drops all in front of it.
    const start = { kind: 'epochStart', link: { header: { epoch: 0, height } } }
    index.add(start as unknown as LogRecord, height)
  }
  return { ask, unreadable, reads, disk, pruneThrough }
}

test('one read that failed costs one answer: others come meanwhile, and this one when the disk reads again', async () => {
  const { ask, unreadable } = openCache(3)
  unreadable.add(1)
  await assert.rejects(ask(2), /block 2/)
  assert.equal((await ask(1))?.height, 1)
  assert.equal((await ask(3))?.height, 3)
  unreadable.clear()
  assert.equal((await ask(2))?.height, 2)
})

test('who asks again reads the one batch that has the answer, and no other', async () => {
  const { ask, reads } = openCache(20)
  await ask(7)
  reads.length = 0
  await ask(7)
  assert.deepEqual(reads, [6])
})

test('blocks are forgotten when later ones have more transactions than the index holds', async () => {
  const { ask, reads } = openCache(40, 2 ** 12)
  assert.equal((await ask(9))?.height, 9)
  assert.equal(await ask(8), null)
  assert.equal(new Set(reads).size, 32)
})

test('the newest blocks stay until headers can show their results, however large they are', async () => {
  const { ask } = openCache(20, 2 ** 15)
  assert.equal((await ask(5))?.height, 5)
  assert.equal(await ask(4), null)
})

for (const isIndexed of [false, true]) {
  test(`a pruned transaction is unknown, ${isIndexed ? 'after' : 'before'} a first request`, async () => {
    const { ask, unreadable, reads, disk, pruneThrough } = openCache(3)
    if (isIndexed) await ask(3)
    // The file goes while it is read.
    disk.onRead = () => {
      disk.onRead = () => undefined
      unreadable.add(0).add(1)
      pruneThrough(2)
    }
    assert.equal(await ask(1), null)
    reads.length = 0
    assert.equal(await ask(2), null)
    assert.equal((await ask(3))?.height, 3)
    assert.deepEqual(reads, [2])
  })
}
