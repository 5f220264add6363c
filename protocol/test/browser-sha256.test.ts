import * as webAssembly from '@chainsafe/as-sha256'
import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as javaScript from '../browser/sha256.ts'

test('the SHA-256 of browser bundles gives what that of validators gives', () => {
  const bytes = Uint8Array.from({ length: 5 * 64 }, (_, index) => index * 7)
  const [ours, theirs] = [javaScript, webAssembly].map(({ digest, digest2Bytes32, hashInto }) => {
    const inPlace = bytes.slice()
    hashInto(inPlace, inPlace.subarray(0, 5 * 32))
    const pair = digest2Bytes32(bytes.subarray(0, 32), bytes.subarray(64, 96))
    return [digest(bytes), pair, inPlace].map((each) => [...each])
  })
  assert.deepEqual(ours, theirs)
})
