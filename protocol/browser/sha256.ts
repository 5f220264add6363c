/**
 * SHA-256 in JavaScript, for browsers. The protocol hashes with `@chainsafe/as-sha256`, which is
 * WebAssembly. The field `browser` of package.json puts this file in its place when the client is
 * bundled, so that the bundle needs no WebAssembly. It has only three of that package's functions,
 * so code that the client imports must use no other.
 */
import { sha256 } from '@noble/hashes/sha2.js'

/** SHA-256 of any bytes. */
export function digest(bytes: Uint8Array): Uint8Array {
  return sha256(bytes)
}

/** SHA-256 of two digests in a row. @throws {RangeError} for other lengths. */
export function digest2Bytes32(left: Uint8Array, right: Uint8Array): Uint8Array {
  if (left.length !== 32 || right.length !== 32) throw new RangeError('a digest has 32 bytes')
  return sha256.create().update(left).update(right).digest()
}

/** Hashes each 64 bytes of `input` into 32 of `output`. @throws {RangeError} for other lengths. */
export function hashInto(input: Uint8Array, output: Uint8Array): void {
  if (input.length % 64 !== 0 || input.length !== 2 * output.length)
    throw new RangeError('expected 32 bytes of output for each 64 of input')
  for (let at = 0; at < input.length; at += 64)
    output.set(sha256(input.subarray(at, at + 64)), at / 2)
}
