import * as fc from 'fast-check'
import type { Arbitrary } from 'fast-check'
import { hashOfBytes, type Hash } from '@shardnet/protocol/primitives'

export const LARGEST = 2 ** 53 - 1
export const u8 = fc.nat(0xff)
export const u16 = fc.nat(0xffff)
export const u32 = fc.nat(0xffff_ffff)
export const u64 = fc.oneof(fc.nat(3), fc.maxSafeNat(), fc.constant(LARGEST))
export const bytesOf = (length: number): Arbitrary<Uint8Array> =>
  fc.uint8Array({ minLength: length, maxLength: length })
export const bytesUpTo = (maxLength: number): Arbitrary<Uint8Array> => fc.uint8Array({ maxLength })
export const hash: Arbitrary<Hash> = bytesOf(32).map(hashOfBytes)
