/** The JSON-RPC error codes, as geth and EIP-7966 use them. */
export const errorCode = {
  reverted: 3,
  receiptTimeout: 4,
  dropped: 5,
  pruned: 4444,
  refused: -32_000,
  tooLarge: -32_003,
  limitExceeded: -32_005,
  invalidRequest: -32_600,
  unknownMethod: -32_601,
  invalidParams: -32_602,
  internal: -32_603,
  parse: -32_700,
} as const

/**
 * An error that is returned to the client as a JSON-RPC error. Tools match the message, so it uses
 * geth's wording.
 */
export class EthError extends Error {
  readonly code: number
  readonly data: string | undefined

  constructor(message: string, code: number = errorCode.refused, data?: string) {
    super(message)
    this.code = code
    this.data = data
  }
}

/**
 * A long list as the result of a call. It turns items into JSON as they are added, since keeping
 * thousands of objects until the answer is written costs more in garbage collection than in work.
 */
export class EncodedList {
  readonly #parts: string[] = []

  /** Appends at least one item. */
  add(items: readonly unknown[]): void {
    this.#parts.push(JSON.stringify(items).slice(1, -1))
  }

  /** The list in JSON. */
  get text(): string {
    return `[${this.#parts.join(',')}]`
  }

  /** The items, for a caller that does not write the answer as text. */
  toJSON(): unknown {
    return JSON.parse(this.text)
  }
}

/** Creates the error for a call that needs blocks which the history lacks. */
export function createPrunedHistoryError(detail: string, data?: string): EthError {
  return new EthError(`pruned history unavailable: ${detail}`, errorCode.pruned, data)
}

/** Returns a Buffer that shares its memory with the bytes. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
}

/** Encodes bytes as JSON-RPC's DATA: hex with a `0x` prefix and two digits for each byte. */
export function toHexData(bytes: Uint8Array): string {
  return prefixHex(bytes.toHex())
}

/**
 * Puts `0x` before hexadecimal digits. Unlike a template, `join` makes one flat string, and V8
 * writes JSON several times as fast while it meets no others.
 */
export function prefixHex(digits: string): string {
  return ['0x', digits].join('')
}

/** Encodes a number as JSON-RPC's QUANTITY: hex with a `0x` prefix and no leading zeros. */
export function toHexQuantity(value: number | bigint): string {
  return `0x${value.toString(16)}`
}
