import * as fc from 'fast-check'
import { testCodec } from '@shardnet/protocol/testing/wire'
import {
  decodeClientFrame,
  decodeServerFrame,
  encodeClientFrame,
  encodeServerFrame,
} from '../../src/client/stream-protocol.ts'
import { clientKinds, frameKinds } from './support/stream-arbitraries.ts'

// These two frames end where their WebSocket message ends, so a cut one is another, shorter one.
const SUBMIT = 2
const EVENT = 19

testCodec(
  'clientFrame',
  { decode: decodeClientFrame, encode: encodeClientFrame },
  fc.oneof(...Object.values(clientKinds)),
  (bytes) => bytes[0] === SUBMIT,
)
testCodec(
  'serverFrame',
  { decode: decodeServerFrame, encode: encodeServerFrame },
  fc.oneof(...Object.values(frameKinds)),
  (bytes) => bytes[0] === EVENT,
)
