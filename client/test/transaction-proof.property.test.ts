import * as fc from 'fast-check'
import {
  arbitraries,
  bytesUpTo,
  effectsOf,
  hash,
  testCodec,
  u16,
} from '@shardnet/protocol/testing/wire'
import {
  decodeTransactionProof,
  encodeTransactionProof,
  type TransactionProof,
} from '../src/proofs/index.ts'

const transactionProof: fc.Arbitrary<TransactionProof> = fc.record({
  header: arbitraries.blockHeader,
  certificate: arbitraries.certificate,
  receipt: fc
    .record({
      digest: hash,
      effects: fc.nat(20).chain(effectsOf),
      batchIndex: u16,
      path: fc.array(hash, { maxLength: 3 }),
      previous: hash,
      later: fc.array(hash, { maxLength: 3 }),
    })
    .map(({ effects, ...rest }) => ({ ...rest, ...effects })),
  batchHeader: arbitraries.batchHeader,
  batchBody: bytesUpTo(100),
})

testCodec(
  'transactionProof',
  { decode: decodeTransactionProof, encode: encodeTransactionProof },
  transactionProof,
)
