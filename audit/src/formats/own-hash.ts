import { hash } from 'node:crypto'

/** 32 zero bytes: an absent leaf, an empty subtree of the state tree. */
export const ZERO_NODE: Uint8Array = new Uint8Array(32)

/** Computes SHA-256 with OpenSSL, independently of the node's WebAssembly implementation. */
export function sha256Of(bytes: Uint8Array): Uint8Array {
  const digest = new Uint8Array(32)
  writeSha256(bytes, digest, 0)
  return digest
}

/** Writes the SHA-256 of `bytes` into `target` at an offset. */
export function writeSha256(bytes: Uint8Array, target: Uint8Array, offset: number): void {
  // A digest as a buffer takes three times as long as one as text.
  const text = hash('sha256', bytes, 'binary')
  for (let at = 0; at < 32; at++) target[offset + at] = text.charCodeAt(at)
}

/**
 * Computes D(domain, parts) of protocol/spec/wire-format.md: SHA-256 of the length-prefixed domain,
 * followed by the parts.
 */
export function hashInDomain(domain: string, parts: readonly Uint8Array[]): Uint8Array {
  return sha256Of(Buffer.concat([Uint8Array.of(domain.length), Buffer.from(domain), ...parts]))
}

const ADDRESS_TAG = Buffer.from('shardnet/address/v1'.padEnd(30, '\0'), 'latin1')

/** The address of a key (32 bytes) in a slot (2 bytes), as latin1 text. */
export function addressOfKey(slot: Uint8Array, key: Uint8Array): string {
  const digest = sha256Of(Buffer.concat([ADDRESS_TAG, slot, key]))
  return Buffer.concat([slot, digest.subarray(0, 30)]).toString('latin1')
}

const pair = Buffer.alloc(64)

/** SHA-256 of two 32-byte nodes side by side. */
export function hashNodePair(left: Uint8Array, right: Uint8Array): Uint8Array {
  pair.set(left)
  pair.set(right, 32)
  return sha256Of(pair)
}

/**
 * Root of a binary tree over the leaves, padded with zero nodes to a power of two; one leaf is its
 * own root.
 */
export function computeMerkleLeavesRoot(leaves: readonly Uint8Array[]): Uint8Array {
  let level = [...leaves]
  while (level.length & (level.length - 1)) level.push(ZERO_NODE)
  while (level.length > 1) {
    const above: Uint8Array[] = []
    for (let at = 0; at < level.length; at += 2)
      above.push(hashNodePair(level[at] ?? ZERO_NODE, level[at + 1] ?? ZERO_NODE))
    level = above
  }
  return level[0] ?? ZERO_NODE
}

/** Computes the Merkle root from a leaf and its siblings, lowest first. */
export function computeMerkleBranchRoot(
  leaf: Uint8Array,
  index: number,
  siblings: readonly Uint8Array[],
): Uint8Array {
  let node = leaf
  for (const [height, sibling] of siblings.entries()) {
    node =
      Math.floor(index / 2 ** height) % 2 === 1
        ? hashNodePair(sibling, node)
        : hashNodePair(node, sibling)
  }
  return node
}

/** A number as four big-endian bytes. */
export function encodeU32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32BE(value)
  return bytes
}
