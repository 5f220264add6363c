import { isSignedByZip215 } from '../formats/ed25519.ts'

/**
 * The number of 32-bit words in a signature's row: key offset, signature offset, message offset and
 * message length, all in bytes of `TransactionSignatures.bytes`.
 */
export const SIGNATURE_ROW_WORDS = 4

/**
 * The transaction signatures of one batch, to be verified by the ZIP-215 rule. Each row locates a
 * key, a signature and a message in `bytes`; the signature is over `prefix ‖ message`.
 */
export interface TransactionSignatures {
  readonly prefix: Uint8Array
  readonly bytes: Uint8Array
  readonly rows: Uint32Array
}

/** Verifies a batch's signatures, in a worker thread or not. Returns a 1 for each valid one. */
export function verifySignatures({ prefix, bytes, rows }: TransactionSignatures): Uint8Array {
  const verdicts = new Uint8Array(rows.length / SIGNATURE_ROW_WORDS)
  const signed = Buffer.allocUnsafe(prefix.length + bytes.length)
  signed.set(prefix)
  for (const index of verdicts.keys()) {
    const row = SIGNATURE_ROW_WORDS * index
    const key = rows[row] ?? 0
    const signature = rows[row + 1] ?? 0
    const from = rows[row + 2] ?? 0
    const length = rows[row + 3] ?? 0
    signed.set(bytes.subarray(from, from + length), prefix.length)
    const isValid = isSignedByZip215(
      bytes.subarray(key, key + 32),
      signed.subarray(0, prefix.length + length),
      bytes.subarray(signature, signature + 64),
    )
    verdicts[index] = Number(isValid)
  }
  return verdicts
}
