import * as fc from 'fast-check'
import type { Arbitrary } from 'fast-check'
import { refusalCode } from '@shardnet/client/rpc'
import { bytesUpTo, hash, u16, u32, u64 } from '@shardnet/protocol/testing/wire'
import type { ClientFrame, ServerFrame } from '../../../src/client/stream-protocol.ts'

export const frameKinds: {
  readonly [K in ServerFrame['kind']]: Arbitrary<ServerFrame & { kind: K }>
} = {
  welcome: fc.record({
    kind: fc.constant('welcome'),
    networkId: hash,
    shard: u16,
    validator: u16,
    id: fc.record({ shard: u16, validator: u16 }),
    configuration: u32,
    height: u64,
  }),
  refused: fc.record({
    kind: fc.constant('refused'),
    refusals: fc.array(
      fc.record({ reference: u32, code: fc.constantFrom(...Object.values(refusalCode)) }),
      { maxLength: 5 },
    ),
  }),
  acknowledged: fc.record({
    kind: fc.constant('acknowledged'),
    ranges: fc.array(fc.record({ firstReference: u32, count: u32 }), { maxLength: 5 }),
  }),
  event: fc.record({ kind: fc.constant('event'), event: bytesUpTo(50) }),
  eventDigest: fc.record({
    kind: fc.constant('eventDigest'),
    height: u64,
    blockHash: hash,
    digest: hash,
  }),
  busy: fc.record({
    kind: fc.constant('busy'),
    firstReference: u32,
    count: u32,
    retryAfterMs: u32,
  }),
  eventMissing: fc.record({ kind: fc.constant('eventMissing'), height: u64, lowestHeight: u64 }),
  grant: fc.record({ kind: fc.constant('grant'), total: u64 }),
}
export const clientKinds: {
  readonly [K in ClientFrame['kind']]: Arbitrary<ClientFrame & { kind: K }>
} = {
  subscribe: fc.record({
    kind: fc.constant('subscribe'),
    detail: fc.constantFrom('none', 'digests', 'full'),
    fromHeight: u64,
  }),
  submit: fc.record({
    kind: fc.constant('submit'),
    firstReference: u32,
    transactions: bytesUpTo(50),
  }),
  eventRequest: fc.record({ kind: fc.constant('eventRequest'), height: u64 }),
}
