import { createHash, type Hash as Hasher } from 'node:crypto'
import { asciiBytes } from '@shardnet/protocol/primitives'

/** `domainHash` for megabytes: by Node, which is ten times as fast, and piece by piece. */
export function createDomainHasher(domain: string): Hasher {
  const tag = asciiBytes(domain)
  return createHash('sha256').update(Uint8Array.of(tag.length)).update(tag)
}
