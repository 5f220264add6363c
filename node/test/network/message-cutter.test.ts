import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { MessageCutter } from '../../src/host/network/lean-noise.ts'

test('encrypted messages come out whole and in order, wherever the socket cuts them', async () => {
  const lengths = fc.array(fc.constantFrom(16, 17, 255, 256, 300, 65_535), { maxLength: 6 })
  const reads = fc.array(fc.constantFrom(1, 2, 3, 18, 257, 65_536), { maxLength: 30 })
  await fc.assert(
    fc.property(lengths, reads, (sizes, steps) => {
      const sent = sizes.map((size, index) => Buffer.alloc(size, `message ${index}`))
      let left = Buffer.concat(
        sent.flatMap((each) => [Uint8Array.of(each.length >> 8, each.length & 0xff), each]),
      )
      const cutter = new MessageCutter()
      const received = [...steps, left.length].flatMap((step) => {
        const read = left.subarray(0, step)
        left = left.subarray(step)
        return cutter.cut(step === 257 ? [read.subarray(0, 1), read.subarray(1)] : read)
      })
      assert.deepEqual(received, sent)
    }),
  )
})

test('a message that is shorter than its tag is refused', () => {
  for (const length of [0, 15])
    assert.throws(() => new MessageCutter().cut(Uint8Array.of(0, length)), /has no tag/)
})
