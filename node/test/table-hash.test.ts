import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { KeyedHash } from '@shardnet/protocol/primitives'

/** A query makes Node evaluate the module anew, as a start does. */
async function hashesAt(start: number): Promise<number[]> {
  const url = new URL(`../src/host/crypto/table-hash.ts?${start}`, import.meta.url)
  const { tableHash }: { tableHash: KeyedHash } = await import(url.href)
  return [0, 1].map((byte) =>
    tableHash.of(new DataView(new Uint8Array(32).fill(byte).buffer), 0, 32),
  )
}

test('each start has another secret, so keys that were solved for one table fit no other', async () => {
  assert.notDeepEqual(await hashesAt(1), await hashesAt(2))
})
