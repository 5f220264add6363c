import * as fc from 'fast-check'
import type { Arbitrary } from 'fast-check'
import { joinBytes } from '../../../src/primitives/index.ts'

/** What a network, a disk or an enemy does to bytes. */
export type Damage =
  | { readonly kind: 'cut'; readonly at: number }
  | { readonly kind: 'extended'; readonly by: Uint8Array }
  | { readonly kind: 'flipped'; readonly bits: readonly number[] }
  | { readonly kind: 'replaced'; readonly at: number; readonly by: Uint8Array }

const fraction = fc.double({ min: 0, max: 1, noNaN: true, maxExcluded: true })
/** A fast-check generator of corruptions: truncation, extension, bit flips or overwriting. */
export const damage: Arbitrary<Damage> = fc.oneof(
  fc.record({ kind: fc.constant('cut' as const), at: fraction }),
  fc.record({
    kind: fc.constant('extended' as const),
    by: fc.uint8Array({ minLength: 1, maxLength: 40 }),
  }),
  fc.record({
    kind: fc.constant('flipped' as const),
    bits: fc.array(fraction, { minLength: 1, maxLength: 3 }),
  }),
  // Lengths and counts are read from here: the largest values are the ones that hurt.
  fc.record({
    kind: fc.constant('replaced' as const),
    at: fraction,
    by: fc.oneof(
      fc.uint8Array({ minLength: 1, maxLength: 8 }),
      fc.constant(new Uint8Array(8).fill(0xff)),
      fc.constant(new Uint8Array(8)),
    ),
  }),
)

/** Returns a copy of the bytes with the given corruption applied. */
export function damaged(bytes: Uint8Array, how: Damage): Uint8Array {
  // The `slice` of a Buffer is no copy.
  const copy = new Uint8Array(bytes)
  switch (how.kind) {
    case 'cut':
      return copy.subarray(0, Math.floor(how.at * bytes.length))
    case 'extended':
      return joinBytes([copy, how.by])
    case 'flipped':
      for (const bit of how.bits) {
        const at = Math.floor(bit * bytes.length * 8)
        copy[at >> 3] = (copy[at >> 3] ?? 0) ^ (1 << (at & 7))
      }
      return copy
    case 'replaced': {
      const at = Math.floor(how.at * bytes.length)
      copy.set(how.by.subarray(0, bytes.length - at), at)
      return copy
    }
  }
}
