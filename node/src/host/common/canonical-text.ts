import { ByteWriter, hexOf } from '@shardnet/protocol/primitives'

/** Canonical bytes as hexadecimal text; null for null. */
export function canonicalText<T>(
  value: T | null,
  write: (writer: ByteWriter, value: T) => void,
): string | null {
  if (value === null) return null
  const writer = new ByteWriter(1024)
  write(writer, value)
  return hexOf(writer.finish())
}
