import { bytesOfHash, hashOfBytes, type Hash } from '@shardnet/protocol/primitives'
import { domainHashOf, rootOfLeaves, u32Of } from '../formats/own-hash.ts'

/** Results in the order of their codes. */
export const RESULTS = [
  'OK',
  'EXPIRED',
  'STALE',
  'AHEAD',
  'UNKNOWN',
  'INSUFFICIENT',
  'CAS_MISMATCH',
  'BUSY',
  'FULL',
  'LOCKED',
  'DECLINED',
  'STOPPED',
  'REVERTED',
  'DEFERRED',
  'UNPAYABLE',
  'ABORTED',
  'CHAIN_FULL',
] as const
/** The name of a transaction's result. */
export type Result = (typeof RESULTS)[number]

/** What the replay of one block must remember until its roots are compared. */
export interface BatchResult {
  readonly digest: Hash
  readonly results: Uint8Array
  /** What gets read: for each position u32, length u8, value. */
  readonly reads: Uint8Array
}

/**
 * Result roots form a chain over the blocks with batches; a block without any leaves it as it is.
 */
export function resultAfter(before: Hash, batches: readonly BatchResult[]): Hash {
  if (batches.length === 0) return before
  const leaves = batches.map(({ digest, results, reads }) => {
    const sized = [results, reads].flatMap((part) => [u32Of(part.length), part])
    return domainHashOf('shardnet/result/v1', [bytesOfHash(digest), ...sized])
  })
  const own = rootOfLeaves(leaves)
  return hashOfBytes(domainHashOf('shardnet/results/v1', [bytesOfHash(before), own]))
}
