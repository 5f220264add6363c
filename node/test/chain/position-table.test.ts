import assert from 'node:assert/strict'
import { test } from 'node:test'
import { hashOfBytes } from '@shardnet/protocol/primitives'
import * as fc from 'fast-check'
import { PositionTable } from '../../src/runtime/chain/position-table.ts'
import { tableHash } from '../../src/host/crypto/table-hash.ts'

/** They differ in one byte, wherever it is. */
const HASHES = Array.from({ length: 160 }, (_, at) =>
  hashOfBytes(new Uint8Array(32).with(at % 32, 1 + (at >> 5))),
)

test('property: a table answers as a map does, while it grows and forgets', async () => {
  const step = fc.record({
    hash: fc.constantFrom(...HASHES),
    position: fc.nat(20).map((segment) => segment * 2 ** 32),
    isDrop: fc.nat(60).map((roll) => roll === 30),
  })
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 400, size: 'max' }), (steps) => {
      const table = new PositionTable(tableHash)
      const map = new Map<string, number>()
      for (const { hash, position, isDrop } of steps) {
        table.set(hash, position)
        map.set(hash, position)
        if (!isDrop) continue
        table.dropBefore(position)
        for (const [known, at] of map) if (at < position) map.delete(known)
      }
      for (const hash of HASHES) assert.equal(table.get(hash), map.get(hash))
    }),
  )
})
