import * as fc from 'fast-check'
import type { Arbitrary } from 'fast-check'
import { hashOfBytes, type Hash } from '../../../src/primitives/index.ts'

export const LARGEST = 2 ** 53 - 1
export const u8 = fc.nat(0xff)
/** Any unsigned integer of 16 bits. */
export const u16 = fc.nat(0xffff)
/** Any unsigned integer of 32 bits. */
export const u32 = fc.nat(0xffff_ffff)
/** A safe integer for a field of 64 bits, often one of the smallest or the largest. */
export const u64 = fc.oneof(fc.nat(3), fc.maxSafeNat(), fc.constant(LARGEST))
export const bytesOf = (length: number): Arbitrary<Uint8Array> =>
  fc.uint8Array({ minLength: length, maxLength: length })
/** Any bytes, at most `maxLength` of them. */
export const bytesUpTo = (maxLength: number): Arbitrary<Uint8Array> => fc.uint8Array({ maxLength })
/** Any hash of 32 bytes. */
export const hash: Arbitrary<Hash> = bytesOf(32).map(hashOfBytes)
