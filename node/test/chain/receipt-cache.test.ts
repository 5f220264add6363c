import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  hashResultLeaf,
  chainResultRoot,
  type StateEntry,
  verifyReceipt,
} from '@shardnet/protocol/ledger'
import {
  hexOf,
  must,
  bytesOfHash,
  domainHash,
  hashOfBytes,
  sha256,
} from '@shardnet/protocol/primitives'
import {
  batchDigestOf,
  blockHashOf,
  EMPTY_BODY,
  encodeLogRecord,
  type LogRecord,
  deriveAccountAddress,
  encodeTransfer,
  computeTransactionId,
} from '@shardnet/protocol/wire'
import type { Execution } from '../../src/runtime/chain/block-executor.ts'
import { ChainIndex } from '../../src/runtime/chain/chain-index.ts'
import { ChainReader } from '../../src/host/chain/chain-reader.ts'
import { ReceiptCache } from '../../src/host/chain/receipt-cache.ts'
import { ResultHistory } from '../../src/host/chain/result-history.ts'
import { startOf } from '../snapshot/epoch-ends.ts'
import { tableHash } from '../../src/host/crypto/table-hash.ts'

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
    payees: [{ address: deriveAccountAddress(1, key), amount: 5 }],
    payload: new Uint8Array(0),
  })
}

function batchOf(height: number) {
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
  return { kind: 'batch', signed: { header, signature: new Uint8Array(64) }, body } as const
}

/** What a block claims of its one batch, which has one transaction. */
interface Claims {
  readonly results?: number
  readonly length?: number
}

/** A log and a checkpoint in memory. Each header shows the roots of three heights below. */
class Chain {
  readonly index = new ChainIndex(tableHash)
  readonly unreadable = new Set<number>()
  /** The heights of the batches that were read. */
  readonly reads: number[] = []
  readonly stored = new Map<string, StateEntry>()
  readonly roots = [SOME_HASH]
  readonly #records: { readonly bytes: Uint8Array; readonly batch: number | null }[] = []
  readonly #reader = new ChainReader(
    { read: (at) => this.#read(at), synced: async () => {} },
    this.index,
  )
  onRead = (): void => undefined
  history = new ResultHistory(0)
  receipts = this.#open()

  constructor(heights: number, claims: Claims = {}) {
    for (let height = 1; height <= heights; height++) this.execute(claims)
  }

  /** The next block; an empty one for null. */
  execute(claims: Claims | null): void {
    const height = this.roots.length
    const batch = batchOf(height)
    const digest = batchDigestOf(batch.signed.header)
    const { results = 1, length = 1 } = claims ?? {}
    const effects = { results: new Uint8Array(results), reads: new Uint8Array(0) }
    const batches = claims === null ? [] : [{ digest, length, ...effects }]
    if (claims !== null) this.#log(batch, height)
    const own = claims && hashResultLeaf(digest, effects)
    const result = chainResultRoot(must(this.roots.at(-1), 'a root'), own)
    this.roots.push(result)
    this.#commit(height)
    // The parts of an execution that the cache reads.
    this.receipts.add({
      proposal: { body: { batches } },
      executed: { height, roots: { result }, event: { batches, decisions: [] } },
    } as unknown as Execution)
  }

  /** Saves a checkpoint, and starts from it. */
  restart(): void {
    const { puts, deletes } = this.history.takeChanges()
    for (const entry of puts) this.stored.set(hexOf(entry.key), entry)
    for (const key of deletes) this.stored.delete(hexOf(key))
    this.history = new ResultHistory(this.index.height)
    const entries = [...this.stored].toSorted(([a], [b]) => (a < b ? -1 : 1))
    assert.deepEqual([...this.history.load(entries.map(([, entry]) => entry))], [])
    this.receipts = this.#open()
  }

  ask(height: number, withReceipt = false) {
    const id = computeTransactionId(bytesOfHash(NETWORK_ID), transactionOf(height))
    return this.receipts.findStatus(id, withReceipt)
  }

  #open(): ReceiptCache {
    const roots = { result: must(this.roots.at(-1), 'a root') }
    return new ReceiptCache(this.#reader, NETWORK_ID, this.history, {
      height: this.index.height,
      roots,
    })
  }

  #commit(height: number): void {
    const { link } = startOf(1)
    const shown = Math.max(0, height - 3)
    const roots = { ...link.header.executed.roots, result: must(this.roots[shown], 'a root') }
    const header = { ...link.header, height, executed: { height: shown, roots } }
    const hash = blockHashOf(header)
    const signature = new Uint8Array(64)
    const proposal = {
      header,
      body: EMPTY_BODY,
      signature,
      parentCertificate: null,
      skipCertificates: [],
      commitCertificate: null,
    }
    this.#log({ kind: 'proposal', proposal })
    // Every other block is committed by its child.
    const certificate = { ...link.certificate, kind: 'commit', value: hash } as const
    if (height % 2 === 0) this.#log({ kind: 'certificate', certificate })
    this.index.addFinal({ height, hash })
  }

  #log(record: LogRecord, batch: number | null = null): void {
    this.index.add(record, this.#records.length)
    this.#records.push({ bytes: encodeLogRecord(record), batch })
  }

  async #read(position: number): Promise<Uint8Array> {
    const { bytes, batch } = must(this.#records[position], 'a record')
    if (batch !== null) this.reads.push(batch)
    this.onRead()
    if (this.unreadable.has(batch ?? 0)) throw new Error('EIO: i/o error, read')
    return bytes
  }

  pruneThrough(height: number): void {
    const start = { kind: 'epochStart', link: { header: { epoch: 0, height } } }
    const position = this.#records.findIndex(({ batch }) => batch === height + 1)
    this.index.add(start as unknown as LogRecord, position)
    this.index.dropBefore(1)
  }
}

test('results are proved after a restart, under the first certified header that shows them', async () => {
  const chain = new Chain(5)
  chain.restart()
  chain.execute(null)
  chain.execute({})
  chain.restart()
  for (const _ of [8, 9, 10]) chain.execute({})
  assert.equal(chain.receipts.lowestHeight, 1)
  for (const height of [1, 2, 3, 4, 5, 7]) {
    const { header, receipt } = must((await chain.ask(height, true))?.receipt, 'a receipt')
    assert.equal(header.height, height + 3 + ((height + 1) % 2))
    assert.ok(
      verifyReceipt(receipt, receipt.digest, header.executed.roots.result),
      `height ${height}`,
    )
  }
  assert.partialDeepStrictEqual(await chain.ask(8, true), { height: 8, receipt: null })
})

test('a failed block read fails only its own lookup, which succeeds once the block is readable', async () => {
  const chain = new Chain(3)
  chain.unreadable.add(2)
  await assert.rejects(chain.ask(2), /block 2/)
  assert.equal((await chain.ask(1))?.height, 1)
  assert.equal((await chain.ask(3))?.height, 3)
  chain.unreadable.clear()
  assert.equal((await chain.ask(2))?.height, 2)
})

test('a repeated lookup reads only the batch with the result, and an unknown id reads none', async () => {
  const chain = new Chain(20)
  await chain.ask(7)
  chain.reads.length = 0
  await chain.ask(7)
  assert.equal(await chain.ask(99), null)
  assert.deepEqual(chain.reads, [7])
})

for (const [why, heights, claims, lowest] of [
  ['more transactions than the index holds', 40, { results: 2 ** 12 }, 9],
  ['more bytes than a first lookup may read', 40, { length: 2 ** 21 }, 9],
  ['had time to show their results, however large they are', 20, { results: 2 ** 15 }, 5],
] as const) {
  test(`blocks are forgotten, on disk too, when later ones have ${why}`, async () => {
    const chain = new Chain(lowest, claims)
    chain.restart()
    while (chain.index.height < heights) chain.execute(claims)
    for (const _ of ['before a restart', 'after it']) {
      chain.reads.length = 0
      assert.equal(chain.receipts.lowestHeight, lowest)
      assert.equal((await chain.ask(lowest))?.height, lowest)
      assert.equal(await chain.ask(lowest - 1), null)
      assert.equal(Math.min(...chain.reads), lowest)
      chain.restart()
    }
    // One entry has the lowest height.
    assert.equal(chain.stored.size, heights - lowest + 2)
  })
}

test('the result history keeps 4,096 blocks, not counting blocks without results', () => {
  const history = new ResultHistory(0)
  const decisions = [{ deal: new Uint8Array(32), code: 1 }] as const
  const block = { previous: SOME_HASH, batches: [], decisions }
  for (let height = 1; height <= 4_096; height++) history.add({ ...block, height })
  history.add({ ...block, height: 4_097, decisions: [] })
  assert.deepEqual([history.lowestHeight, history.at(1)], [1, { ...block, height: 1 }])
  history.add({ ...block, height: 4_098 })
  assert.deepEqual([history.lowestHeight, history.at(1)], [2, null])
})

for (const isIndexed of [false, true]) {
  test(`a pruned transaction is unknown, ${isIndexed ? 'after' : 'before'} a first request`, async () => {
    const chain = new Chain(3)
    if (isIndexed) await chain.ask(3)
    // The file goes while it is read.
    chain.onRead = () => {
      chain.onRead = () => undefined
      chain.unreadable.add(1).add(2)
      chain.pruneThrough(2)
    }
    assert.equal(await chain.ask(1), null)
    chain.reads.length = 0
    assert.equal(await chain.ask(2), null)
    assert.equal((await chain.ask(3))?.height, 3)
    assert.deepEqual([chain.reads, chain.receipts.lowestHeight], [[3], 3])
  })
}

test('many transactions are found in one call, which reads a batch once and only so many bytes', async () => {
  const chain = new Chain(4, { length: 300_000 })
  await chain.ask(1)
  const ids = [1, 1, 2, 3, 9].map((height) =>
    computeTransactionId(bytesOfHash(NETWORK_ID), transactionOf(height)),
  )
  chain.reads.length = 0
  const found = await chain.receipts.findStatuses(ids)
  assert.deepEqual(
    [ids.map((id) => found.get(id)?.height), chain.reads],
    [
      [1, 1, 2, undefined, undefined],
      [1, 2],
    ],
  )
})
