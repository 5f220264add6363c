/**
 * The erasure code as the core needs it: Reed-Solomon over GF(2^8), where byte j of chunk x is the
 * value at x of a polynomial. Synchronous and deterministic.
 */
export interface CoderPort {
  /**
   * The wanted chunks, in that order, by the polynomials of least degree through the known ones:
   * encoding and decoding in one. Indices are 0 to 255 and all differ; chunks have one length.
   */
  interpolate(known: ReadonlyMap<number, Uint8Array>, wanted: readonly number[]): Uint8Array[]
  /** SHA-256: every byte of a coded batch passes it, and a host has a faster one than the core. */
  hash(chunk: Uint8Array): Uint8Array
}
