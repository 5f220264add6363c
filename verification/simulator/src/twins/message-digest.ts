import { crc32 } from 'node:zlib'
import type { PeerMessage } from '@shardnet/protocol/wire'

/**
 * Stands for the whole content of a message that has no bytes: each value under its name, whatever
 * the message is made of.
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
