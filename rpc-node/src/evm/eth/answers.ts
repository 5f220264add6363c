/** The codes of errors, as geth and EIP-7966 use them. */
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

/** Ends a call with a JSON-RPC error. Tools match the message, so it has geth's words. */
export class EthError extends Error {
  readonly code: number
  readonly data: string | undefined

  constructor(message: string, code: number = errorCode.refused, data?: string) {
    super(message)
    this.code = code
    this.data = data
  }
}

/** The error for a call that needs blocks which the history lacks. */
export function prunedError(detail: string, data?: string): EthError {
  return new EthError(`pruned history unavailable: ${detail}`, errorCode.pruned, data)
}

/** A Buffer that shares its memory with the bytes. */
export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
}

/** Encodes bytes as JSON-RPC's DATA: `0x` and two digits for each byte. */
export function dataOf(bytes: Uint8Array): string {
  return `0x${bufferOf(bytes).toString('hex')}`
}

/** Encodes a number as JSON-RPC's QUANTITY: `0x` and digits without leading zeros. */
export function quantityOf(value: number | bigint): string {
  return `0x${value.toString(16)}`
}
