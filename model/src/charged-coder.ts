import { erasureCoder } from '@shardnet/node/parts'
import type { CoderPort } from '@shardnet/protocol/primitives'
import type { ChargedCrypto } from './charged-crypto.ts'

/**
 * Milliseconds on a 2.0 GHz core to multiply one known byte into one wanted chunk. `HASH_BYTE_MS`
 * is the time to hash one byte.
 */
const MULTIPLY_BYTE_MS = 3.5e-7
const HASH_BYTE_MS = 3e-6

/** Wraps the node's erasure coder so that its estimated CPU time is charged to `account`. */
export function createCpuChargedErasureCoder(account: ChargedCrypto): CoderPort {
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
