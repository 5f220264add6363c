import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { Defect, must, Random } from '@shardnet/protocol/primitives'
import { plainCoder } from '@shardnet/protocol/testing'
import { erasureCoder } from '../../src/host/crypto/erasure-coder.ts'

const INDICES = Array.from({ length: 256 }, (_, index) => index)

test('the kernel gives the chunks that the definition gives, for any indices and lengths', async () => {
  const indices = fc.shuffledSubarray(INDICES, { minLength: 2, maxLength: 14 })
  // Around the kernel's lanes of 16 bytes, and its stripes of 4,096.
  const length = fc.oneof(fc.integer({ min: 0, max: 40 }), fc.integer({ min: 4_080, max: 4_120 }))
  const property = fc.property(indices, fc.nat(), length, fc.nat(), (all, cut, bytes, seed) => {
    const random = new Random(seed, 'chunks')
    const wanted = all.slice(0, 1 + (cut % (all.length - 1)))
    const known = new Map(all.slice(wanted.length).map((index) => [index, random.bytes(bytes)]))
    assert.deepEqual(erasureCoder.interpolate(known, wanted), plainCoder.interpolate(known, wanted))
    const chunk = random.bytes(bytes)
    assert.deepEqual(new Uint8Array(erasureCoder.hash(chunk)), plainCoder.hash(chunk))
  })
  await fc.assert(property)
})

test('any k of up to 256 chunks give all others back', async () => {
  const count = fc.oneof(fc.integer({ min: 2, max: 256 }), fc.constant(256))
  const property = fc.property(count, fc.nat(), (n, seed) => {
    const random = new Random(seed, 'chunks')
    const k = 1 + random.below(n - 1)
    const data = INDICES.slice(0, k).map(() => random.bytes(50))
    const all = [...data, ...erasureCoder.interpolate(new Map(data.entries()), INDICES.slice(k, n))]
    const left = new Map(random.sample([...all.entries()], k))
    const lost = INDICES.slice(0, n).filter((index) => !left.has(index))
    const expected = lost.map((index) => must(all[index], 'a chunk'))
    assert.deepEqual(erasureCoder.interpolate(left, lost), expected)
  })
  await fc.assert(property)
})

test('the field is that of 0x11d: the line through (0, 0) and (1, 0x80) has 0x1d at 2', () => {
  const known = new Map([0, 0x80].map((byte) => Uint8Array.of(byte)).entries())
  assert.deepEqual(erasureCoder.interpolate(known, [2]), [Uint8Array.of(0x1d)])
})

test('interpolate throws a Defect for no chunks, a repeated index or unequal lengths', () => {
  const one = Uint8Array.of(1)
  assert.throws(() => erasureCoder.interpolate(new Map(), [1]), Defect)
  assert.throws(() => erasureCoder.interpolate(new Map([[1, one]]), [1]), Defect)
  const uneven = new Map([one, Uint8Array.of(1, 2)].entries())
  assert.throws(() => erasureCoder.interpolate(uneven, [2]), Defect)
})
