import { crc32 } from 'node:zlib'

export const CHECKSUM_BYTES = 4

/**
 * Prefixes a value with a checksum over key and value, so that damage is detected when it is read.
 * @param sealed is written and returned; `CHECKSUM_BYTES` longer than the value.
 */
export function sealEntry(
  key: Uint8Array,
  value: Uint8Array,
  sealed: Buffer = Buffer.allocUnsafe(CHECKSUM_BYTES + value.length),
): Uint8Array {
  sealed.writeUInt32BE(checksumOf(key, value))
  sealed.set(value, CHECKSUM_BYTES)
  return sealed
}

/** The value, or null when it is not what was sealed under this key. */
export function openEntry(key: Uint8Array, sealed: Uint8Array): Uint8Array | null {
  if (sealed.length < CHECKSUM_BYTES) return null
  const value = sealed.subarray(CHECKSUM_BYTES)
  const stored = new DataView(sealed.buffer, sealed.byteOffset).getUint32(0)
  return checksumOf(key, value) === stored ? value : null
}

function checksumOf(key: Uint8Array, value: Uint8Array): number {
  return crc32(value, crc32(key))
}
