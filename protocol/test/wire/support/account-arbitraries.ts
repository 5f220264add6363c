import * as fc from 'fast-check'
import type { AccountProof } from '../../../src/ledger/index.ts'
import { bytesOf, hash, u8, u64 } from './field-arbitraries.ts'

const found = fc.record({
  address: bytesOf(32),
  account: fc.record({
    balance: u64.map(BigInt),
    nonceBase: u64,
    nonceBitmap: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
  }),
})

export const accountProof: fc.Arbitrary<AccountProof> = fc
  .record({
    address: bytesOf(32),
    found: fc.option(found),
    branches: fc.array(fc.record({ bit: u8, sibling: hash }), { maxLength: 3 }),
    slotPath: fc.array(hash, { minLength: 16, maxLength: 16 }),
    cellsRoot: hash,
  })
  .map((each) => (each.found === null ? { ...each, branches: [] } : each))
