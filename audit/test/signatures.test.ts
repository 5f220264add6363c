import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ed25519 } from '@noble/curves/ed25519.js'
import { isSignedByPeer } from '../src/formats/ed25519.ts'
import { createAuditVerifier } from '../src/index.ts'
import { flipped } from './support/corruption.ts'

const prefix = Buffer.from('network')
const MESSAGE = Buffer.from('transfer')
const SECRET = Buffer.alloc(32, 7)
const KEY = ed25519.getPublicKey(SECRET)
const SIGNATURE = ed25519.sign(Buffer.concat([prefix, MESSAGE]), SECRET)
/** Points of small order, with s = 0, which only the rule of ZIP-215 accepts for every message. */
const SMALL_ORDER = Buffer.from(
  'c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a',
  'hex',
)
const NON_CANONICAL = Buffer.from(`ee${'ff'.repeat(30)}7f`, 'hex')

/** The same s plus the order of the group. */
function withLargeScalar(signature: Uint8Array): Buffer {
  const scalar = BigInt(`0x${signature.subarray(32).toReversed().toHex()}`)
  const large = (scalar + ed25519.Point.Fn.ORDER).toString(16).padStart(64, '0')
  return Buffer.concat([signature.subarray(0, 32), Uint8Array.fromHex(large).toReversed()])
}

const CASES = [
  [KEY, SIGNATURE, 1],
  [KEY, flipped(SIGNATURE), 0],
  [flipped(KEY), SIGNATURE, 0],
  [KEY, withLargeScalar(SIGNATURE), 0],
  [SMALL_ORDER, Buffer.concat([NON_CANONICAL, Buffer.alloc(32)]), 1],
] as const

test('transactions are judged by ZIP-215, in the main thread and in the workers of a large audit', async () => {
  const verifier = createAuditVerifier()
  for (const valid of [0, 4_096]) {
    const cases = [...Array.from({ length: valid }, () => CASES[0]), ...CASES]
    const bytes = Buffer.concat(cases.flatMap(([key, signature]) => [key, signature, MESSAGE]))
    const rows = Uint32Array.from(
      cases.flatMap((_, at) => [0, 32, 96].map((part) => at * 104 + part).concat(MESSAGE.length)),
    )
    const expected = Uint8Array.from(cases, ([, , verdict]) => verdict)
    assert.deepEqual(await verifier.verify({ prefix, bytes, rows }), expected)
  }
})

test('a peer’s signature with bytes after it is invalid', () => {
  const signature = ed25519.sign(MESSAGE, SECRET)
  const verdicts = [signature, Buffer.concat([signature, Buffer.of(0)])].map((one) =>
    isSignedByPeer(KEY.toHex(), MESSAGE, one),
  )
  assert.deepEqual(verdicts, [true, false])
})
