/**
 * The primitives are the building blocks of the rest of the protocol, and import nothing of it. The
 * protocol has to be deterministic, and parts of it run in browsers, so they use `Uint8Array`
 * instead of Node's `Buffer`, and read no clock and no source of randomness.
 *
 * This file reads the big-endian encoding that byte-writer.ts writes. The two fail in different
 * ways. Bytes that are read may come from anybody, so a reader throws `FormatError`, which
 * `decodeWith` turns into a value. A number that does not fit when it is written is a fault of our
 * own code, and throws a `Defect`, as the assertions `must` and `mustHold` of errors.ts do.
 *
 * hash.ts has SHA-256 under domain tags, and keeps hashes as hexadecimal strings so that they can
 * be keys of maps. keyed-hash.ts is for tables whose keys an attacker chooses, and random.ts is a
 * seeded generator. crypto-port.ts and coder-port.ts declare the signatures and the erasure code
 * that a host supplies. memoize.ts and small-copy.ts only save time and memory.
 */
import { HASH_BYTES, type Hash } from './hash.ts'
import { copyToSlab } from './small-copy.ts'

/** Thrown when untrusted bytes break their format. `decodeWith` turns it into a value. */
export class FormatError extends Error {
  override readonly name = 'FormatError'
}

/**
 * Reads the canonical big-endian encoding that `ByteWriter` writes. Every method throws {@link
 * FormatError} when the bytes end early or a value is out of range.
 */
export class ByteReader {
  readonly #bytes: Uint8Array
  #offset = 0

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes
  }

  get left(): number {
    return this.#bytes.length - this.#offset
  }

  u8(): number {
    return this.#byteAt(this.#take(1))
  }

  u16(): number {
    const offset = this.#take(2)
    return (this.#byteAt(offset) << 8) | this.#byteAt(offset + 1)
  }

  u32(): number {
    return this.#wordAt(this.#take(4))
  }

  /** Reads an unsigned 64-bit integer, and refuses one above 2^53 - 1. */
  u64(): number {
    const offset = this.#take(8)
    const value = this.#wordAt(offset) * 0x1_0000_0000 + this.#wordAt(offset + 4)
    if (!Number.isSafeInteger(value)) throw new FormatError('integer above 2^53 - 1')
    return value
  }

  hash(): Hash {
    const offset = this.#take(HASH_BYTES)
    return this.#bytes.subarray(offset, offset + HASH_BYTES).toHex() as Hash
  }

  /** A view (not a copy) of the next bytes. */
  raw(length: number): Uint8Array {
    const offset = this.#take(length)
    return this.#bytes.subarray(offset, offset + length)
  }

  /** Reads the next `length` bytes as a copy. */
  copy(length: number): Uint8Array {
    const offset = this.#take(length)
    return copyToSlab(this.#bytes, offset, offset + length)
  }

  sized(lengthMax: number): Uint8Array {
    const length = this.u32()
    if (length > lengthMax) throw new FormatError(`length ${length} above ${lengthMax}`)
    return this.raw(length)
  }

  list<T>(lengthMax: number, read: (reader: ByteReader) => T): T[] {
    const length = this.u16()
    if (length > lengthMax) throw new FormatError(`list of ${length} above ${lengthMax}`)
    const items: T[] = []
    for (let i = 0; i < length; i++) items.push(read(this))
    return items
  }

  optional<T>(read: (reader: ByteReader) => T): T | null {
    const present = this.u8()
    if (present > 1) throw new FormatError(`presence byte ${present}`)
    return present === 1 ? read(this) : null
  }

  #byteAt(offset: number): number {
    return this.#bytes[offset] ?? 0
  }

  /** Reads a big-endian u32 without a `DataView`, which costs too much for short messages. */
  #wordAt(offset: number): number {
    const high = (this.#byteAt(offset) << 8) | this.#byteAt(offset + 1)
    return high * 0x1_0000 + ((this.#byteAt(offset + 2) << 8) | this.#byteAt(offset + 3))
  }

  #take(length: number): number {
    const offset = this.#offset
    if (length > this.#bytes.length - offset) throw new FormatError('bytes end too early')
    this.#offset = offset + length
    return offset
  }
}

/** A decoded value, or the reason why the bytes are malformed. */
export type Decoded<T> =
  | { readonly kind: 'value'; readonly value: T }
  | { readonly kind: 'malformed'; readonly reason: string }

/**
 * Decodes all of `bytes` with a `read…` function. Malformed input, which includes bytes that are
 * left over, gives a value and no exception.
 * @example
 * const decoded = decodeWith(frame, readPeerMessage)
 * if (decoded.kind === 'value') handle(decoded.value)
 */
export function decodeWith<T>(bytes: Uint8Array, read: (reader: ByteReader) => T): Decoded<T> {
  const reader = new ByteReader(bytes)
  try {
    const value = read(reader)
    if (reader.left !== 0) return { kind: 'malformed', reason: `${reader.left} bytes left over` }
    return { kind: 'value', value }
  } catch (error) {
    if (error instanceof FormatError) return { kind: 'malformed', reason: error.message }
    throw error
  }
}
