import { crc32 } from 'node:zlib'
import type { PeerMessage } from '@shardnet/protocol/wire'

/**
 * A hash over every field of a message. Twins scenarios do not encode messages, so their trace has
 * no bytes to hash.
 */
export function digestOfMessage(message: PeerMessage): number {
  return digestOf(message, 0)
}

function digestOf(value: unknown, before: number): number {
  if (value instanceof Uint8Array) return crc32(value, before)
  if (typeof value !== 'object' || value === null) return crc32(`${String(value)};`, before)
  let digest = before
  for (const [name, item] of Object.entries(value)) digest = digestOf(item, crc32(name, digest))
  return digest
}
