import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import type { Arbitrary } from 'fast-check'
import { hexOf } from '../../../src/primitives/index.ts'
import type { Codec } from './codecs.ts'
import { damage, damaged } from './damage.ts'
import { jsonOf } from './json-form.ts'

const RUNS = 300

/**
 * One value has one encoding: what is read is written again as the same bytes. Any exception but a
 * refusal fails the test.
 */
function mustBeReadExactlyOrRefused<T>(codec: Codec<T>, bytes: Uint8Array): void {
  const decoded = codec.decode(bytes)
  if (decoded.kind === 'malformed') return
  assert.equal(hexOf(codec.encode(decoded.value)), hexOf(bytes))
}

/**
 * Declares the tests that every codec has to pass.
 * @param hasOpenEnd whether an encoding has no length of its own, so that a prefix is valid too.
 */
export function testCodec<T>(
  name: string,
  codec: Codec<T>,
  arbitrary: Arbitrary<T>,
  hasOpenEnd = (_bytes: Uint8Array) => false,
): void {
  void test(`${name}: what is written is read back`, async () => {
    await fc.assert(
      fc.property(arbitrary, (value) => {
        const decoded = codec.decode(codec.encode(value))
        assert.ok(decoded.kind === 'value', 'an encoding can be read')
        assert.deepEqual(jsonOf(decoded.value), jsonOf(value))
      }),
      { numRuns: RUNS },
    )
  })

  void test(`${name}: damaged bytes are refused or stand for exactly one value`, async () => {
    await fc.assert(
      fc.property(arbitrary, damage, (value, how) => {
        mustBeReadExactlyOrRefused(codec, damaged(codec.encode(value), how))
      }),
      { numRuns: 2 * RUNS },
    )
  })

  void test(`${name}: every cut is refused`, async () => {
    await fc.assert(
      fc.property(arbitrary, (value) => {
        const bytes = codec.encode(value)
        if (hasOpenEnd(bytes)) return
        for (let length = 0; length < bytes.length; length++)
          assert.equal(codec.decode(bytes.subarray(0, length)).kind, 'malformed')
      }),
      { numRuns: 20 },
    )
  })

  void test(`${name}: arbitrary bytes are refused or stand for exactly one value`, async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 600 }), (bytes) =>
        mustBeReadExactlyOrRefused(codec, bytes),
      ),
      { numRuns: RUNS },
    )
  })
}
