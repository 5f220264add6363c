import { digest2Bytes32 } from '@chainsafe/as-sha256'
import { equalBytes } from '../primitives/bytes.ts'
import { bytesOfHash, HASH_BYTES, hashOfBytes, ZERO_HASH, type Hash } from '../primitives/hash.ts'
import { bitOf, branchHashOf, CHILD_BYTES, placeOf } from './key-trie.ts'

const KEY_BYTES = 32
/** Most branches of a walk: one for each bit of a place. */
export const BRANCHES_MAX = 256
const CHILD_PADDING = '00'.repeat(HASH_BYTES - CHILD_BYTES)

/** One step of a proof's walk: a sibling is the first 28 bytes of its hash and 4 zero bytes. */
export interface KeyBranch {
  readonly bit: number
  readonly sibling: Hash
}

/** Where a walk towards a key's place ended, and what it passed, from the head downwards. */
export interface KeyWalk {
  readonly asked: Uint8Array
  readonly found: Uint8Array
  readonly branches: readonly KeyBranch[]
}

/**
 * True when the walk is towards the asked key's place, by ascending bits, and the found key lies at
 * its end.
 */
export function isWalk({ asked, found, branches }: KeyWalk): boolean {
  if (asked.length !== KEY_BYTES || found.length !== KEY_BYTES) return false
  const [towards, reached] = [placeOf(asked), placeOf(found)]
  let above = -1
  for (const { bit, sibling } of branches) {
    if (!sibling.endsWith(CHILD_PADDING)) return false
    if (!Number.isInteger(bit) || bit <= above || bit > 255) return false
    if (bitOf(towards, bit) !== bitOf(reached, bit)) return false
    above = bit
  }
  return true
}

/** The head that the leaf at the end of a walk leads to. */
export function headOfWalk(leaf: Uint8Array, { found, branches }: KeyWalk): Uint8Array {
  const place = placeOf(found)
  let node = leaf
  for (const { bit, sibling } of branches.toReversed()) {
    const other = bytesOfHash(sibling)
    node = bitOf(place, bit) === 1 ? branchHashOf(other, node, bit) : branchHashOf(node, other, bit)
  }
  return node
}

/** True when the walk ended at the key that was asked for. */
export function isPresent({ asked, found }: KeyWalk): boolean {
  return equalBytes(asked, found)
}

/** Combines the roots of a shard's accounts and cells into its state root; zero if both are. */
export function stateRootOf(accounts: Hash, cells: Hash): Hash {
  if (accounts === ZERO_HASH && cells === ZERO_HASH) return ZERO_HASH
  return hashOfBytes(digest2Bytes32(bytesOfHash(accounts), bytesOfHash(cells)))
}
