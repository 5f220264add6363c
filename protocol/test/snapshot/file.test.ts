import assert from 'node:assert/strict'
import { test } from 'node:test'
import { crc32 } from 'node:zlib'
import * as fc from 'fast-check'
import { Ledger, StateStoreError } from '../../src/ledger/index.ts'
import { hexOf, joinBytes, ZERO_HASH } from '../../src/primitives/index.ts'
import { draftSnapshot, readSnapshot, SnapshotError } from '../../src/snapshot/index.ts'
import { genesisLedger, TABLE_HASH, flipped } from '../ledger/support/world.ts'
import { bytesOf, change, fileOf, ledgerOf, snapshotContextOf, snapshotLinkOf } from './support.ts'

const small = ledgerOf({ count: 3, cells: 2, sent: 5, escrows: 1 })
const smallContext = snapshotContextOf(small, 192)

test('a file gives a ledger with the same roots, file, checkpoint and further execution', async () => {
  const shapes = fc.record({
    count: fc.integer({ min: 1, max: 80 }),
    spread: fc.constantFrom(1, 3, 80),
    cells: fc.nat(12),
    sent: fc.nat(40),
    taken: fc.nat(40),
    escrows: fc.constantFrom(0, 1, 33),
  })
  const property = fc.property(
    shapes,
    fc.constantFrom(1, 200, 800, undefined),
    (shape, pieceBytes) => {
      const first = ledgerOf(shape)
      const context = snapshotContextOf(first, pieceBytes)
      const link = snapshotLinkOf(first, 7)
      const draft = draftSnapshot(first.freeze(), link, context)
      const file = bytesOf(draft)
      assert.ok(file.length <= draft.bytesMax)
      const { ledger, start } = readSnapshot(file, context, TABLE_HASH)
      assert.deepEqual(start, {
        link,
        inNext: [0, 0, 1],
        acknowledged: [0, 0, Math.min(shape.sent, shape.taken)],
      })
      assert.deepEqual(fileOf(ledger, context, 7), file)
      file.fill(0)
      const store = new Map(
        [...ledger.allEntries()].flat().map((entry) => [hexOf(entry.key), entry]),
      )
      for (const one of [first, ledger]) change(one, { cells: 2, sent: 12, accounts: 2 })
      assert.deepEqual(ledger.roots, first.roots)
      for (const entry of ledger.takeDirty().puts) store.set(hexOf(entry.key), entry)
      assert.deepEqual(
        Ledger.restore(first.parameters, store.values(), TABLE_HASH).roots,
        first.roots,
      )
    },
  )
  await fc.assert(property, {
    numRuns: process.env['SHARDNET_EXHAUSTIVE'] === undefined ? 25 : 2000,
  })
})

test('a single shard without accounts has a snapshot', () => {
  const ledger = genesisLedger(0, 1, { count: 0 })
  const context = snapshotContextOf(ledger)
  assert.deepEqual(
    readSnapshot(fileOf(ledger, context), context, TABLE_HASH).ledger.roots,
    ledger.roots,
  )
})

test('a store that got only some slices of all entries is refused', () => {
  const entries = [...small.allEntries()].slice(0, -1).flat()
  assert.throws(() => Ledger.restore(small.parameters, entries, TABLE_HASH), StateStoreError)
})

test('a snapshot file is unaffected by changes to the ledger while it is written', () => {
  const ledger = ledgerOf()
  const context = snapshotContextOf(ledger, 400)
  const expected = fileOf(ledger, context)
  const { chunks } = draftSnapshot(ledger.freeze(), snapshotLinkOf(ledger, 1), context)
  const written = Array.from(chunks, (chunk) => {
    change(ledger, { cells: 3 * ledger.height, sent: 1, accounts: 30 })
    assert.equal(chunk.buffer.byteLength, chunk.length)
    return chunk
  })
  assert.deepEqual(joinBytes(written), expected)
  // Cells got shorter values, behind which their table still has the old bytes.
  assert.deepEqual(
    readSnapshot(fileOf(ledger, context), context, TABLE_HASH).ledger.roots,
    ledger.roots,
  )
})

test('a flipped bit in any byte, and a cut at any byte, is damage', () => {
  const file = fileOf(small, smallContext)
  for (let at = 0; at < file.length; at++)
    for (const bytes of [flipped(file, at), file.subarray(0, at)])
      assert.throws(
        () => readSnapshot(bytes, smallContext, TABLE_HASH),
        { code: 'damaged' },
        `byte ${at}`,
      )
})

test('a changed byte is refused also when all checksums fit', () => {
  const context = { ...smallContext, checksum: () => 0 }
  const file = fileOf(small, context)
  for (let at = 0; at < file.length; at++)
    assert.throws(
      () => readSnapshot(flipped(file, at), context, TABLE_HASH),
      SnapshotError,
      `byte ${at}`,
    )
})

test('a snapshot of another network, shard, committee, piece size or format is refused with its code', () => {
  const file = fileOf(small, smallContext)
  const { parameters, trust } = smallContext
  for (const [code, changes] of [
    ['otherNetwork', { parameters: { ...parameters, networkId: ZERO_HASH } }],
    ['otherShard', { parameters: { ...parameters, shard: 0 } }],
    ['unproved', { trust: { ...trust, verifyAggregate: () => false } }],
    ['unproved', { pieceBytes: 330 }],
  ] as const)
    assert.throws(() => readSnapshot(file, { ...smallContext, ...changes }, TABLE_HASH), { code })
  file[11] = 5
  new DataView(file.buffer).setUint32(64, crc32(file.subarray(0, 64)))
  assert.throws(() => readSnapshot(file, smallContext, TABLE_HASH), { code: 'newerFormat' })
})
