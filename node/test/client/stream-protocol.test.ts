import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { REFUSAL_NAMES, refusalCode, refusalNameOf } from '@shardnet/client/rpc'
import {
  decodeClientFrame,
  decodeServerFrame,
  encodeClientFrame,
  encodeServerFrame,
  type ClientFrame,
} from '../../src/client/stream-protocol.ts'
import { hexOf } from '@shardnet/protocol/primitives'
import { frameKinds } from '../wire/support/stream-arbitraries.ts'

// The round trip of every frame is in ../wire/codec.property.test.ts.

test('what decodes has exactly one encoding, and nothing throws', async () => {
  await fc.assert(
    fc.property(
      fc.uint8Array({ maxLength: 200 }),
      fc.constantFrom(1, 2, 3, 16, 17, 18, 19, 20, 21, 22, 99),
      (tail, type) => {
        const bytes = Uint8Array.of(type, ...tail)
        const client = decodeClientFrame(bytes)
        if (client.kind === 'value')
          assert.deepEqual([...encodeClientFrame(client.value)], [...bytes])
        const server = decodeServerFrame(bytes)
        if (server.kind === 'value')
          assert.deepEqual([...encodeServerFrame(server.value)], [...bytes])
        assert.ok(client.kind === 'malformed' || server.kind === 'malformed', 'no byte means both')
      },
    ),
    { numRuns: 2000 },
  )
})

test('a frame cut short or with a byte too many is malformed, except where the rest is content', async () => {
  await fc.assert(
    fc.property(fc.oneof(...Object.values(frameKinds)), fc.nat(), (frame, at) => {
      if (frame.kind === 'event') return
      const bytes = encodeServerFrame(frame)
      assert.equal(decodeServerFrame(bytes.subarray(0, at % bytes.length)).kind, 'malformed')
      assert.equal(decodeServerFrame(Uint8Array.of(...bytes, 0)).kind, 'malformed')
    }),
  )
})

test('the bytes are those of protocol/spec/wire-format.md', () => {
  const hexOfClient = (frame: ClientFrame): string => hexOf(encodeClientFrame(frame))
  assert.equal(
    hexOfClient({ kind: 'subscribe', detail: 'digests', fromHeight: 258 }),
    '01010000000000000102',
  )
  assert.equal(
    hexOfClient({ kind: 'submit', firstReference: 7, transactions: Uint8Array.of(1, 2) }),
    '02000000070102',
  )
  assert.equal(hexOfClient({ kind: 'eventRequest', height: 1 }), '030000000000000001')
  const refusals = [{ reference: 9, code: refusalCode.OUTBOX_FULL }]
  assert.equal(hexOf(encodeServerFrame({ kind: 'refused', refusals })), '110001000000090f')
  const ranges = [{ firstReference: 1, count: 2 }]
  assert.equal(hexOf(encodeServerFrame({ kind: 'acknowledged', ranges })), '1200010000000100000002')
  assert.equal(
    hexOf(encodeServerFrame({ kind: 'busy', firstReference: 1, count: 2, retryAfterMs: 3 })),
    '15000000010000000200000003',
  )
})

test('refusal codes are 1 to 21 and name themselves', () => {
  assert.deepEqual(
    Object.values(refusalCode),
    Array.from({ length: 21 }, (_, i) => i + 1),
  )
  for (const name of REFUSAL_NAMES) assert.equal(refusalNameOf(refusalCode[name]), name)
  assert.equal(refusalNameOf(0), null)
  assert.equal(refusalNameOf(22), null)
})
