import { erasureCoder } from '@shardnet/node/parts'
import type { CoderPort } from '@shardnet/protocol/primitives'
import type { ChargedCrypto } from './charged-crypto.ts'

/** Milliseconds on a core of 2.0 GHz: a known byte into one wanted chunk, and a byte of SHA-256. */
const MULTIPLY_BYTE_MS = 3.5e-7
const HASH_BYTE_MS = 3e-6

/** The node's own coder, whose time is charged with that of the signatures. */
export function createChargedCoder(account: ChargedCrypto): CoderPort {
  return {
    interpolate: (known, wanted) => {
      const chunks = erasureCoder.interpolate(known, wanted)
      for (const { length } of chunks) account.charge(known.size * length * MULTIPLY_BYTE_MS)
      return chunks
    },
    hash: (chunk) => {
      account.charge(chunk.length * HASH_BYTE_MS)
      return erasureCoder.hash(chunk)
    },
  }
}
