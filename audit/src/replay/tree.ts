import { hashNodePair, sha256Of, ZERO_NODE } from '../formats/own-hash.ts'

/** The number of bytes of each child's hash that enter a branch's hash. */
const CHILD_BYTES = 28
const BRANCH_TAG = Buffer.from('branch', 'latin1')
/** The bytes of the branch that was hashed last. */
const branch = Buffer.alloc(64)

/** An entry of a {@link ReplayTree}. */
export interface TreeEntry {
  /** An account's or cell's position in the Merkle tree: `computeMerkleKeyPosition` of its key. */
  readonly place: Uint8Array
}

/**
 * A node of the state's Merkle tree: a leaf with an entry, or a branch over two subtrees. A null
 * hash is out of date.
 */
type Node<Entry> = Leaf<Entry> | Branch<Entry>
interface Leaf<Entry> {
  readonly entry: Entry
  hash: Uint8Array | null
}
interface Branch<Entry> {
  readonly bit: number
  left: Node<Entry>
  right: Node<Entry>
  hash: Uint8Array | null
}

/**
 * Computes a key's position in the Merkle tree of accounts or cells. It is a hash, so that nobody
 * can make a path long.
 */
export function computeMerkleKeyPosition(key: Uint8Array): Uint8Array {
  return hashNodePair(key, ZERO_NODE)
}

/**
 * The audit's own Merkle tree over accounts or cells, built of objects. A branch splits at the
 * first bit in which the positions below it differ, and its hash is SHA-256(28 bytes of left, 28 of
 * right, "branch", bit u16).
 */
export class ReplayTree<Entry extends TreeEntry> {
  readonly #leafHashOf: (entry: Entry) => Uint8Array
  #top: Node<Entry> | null = null

  /**
   * Creates an empty Merkle tree, with a function that hashes an entry's current value when the
   * root is needed.
   */
  constructor(leafHashOf: (entry: Entry) => Uint8Array) {
    this.#leafHashOf = leafHashOf
  }

  /** Adds an account or cell whose key is not in the Merkle tree yet. */
  add(entry: Entry): void {
    const leaf = { entry, hash: null }
    const nearest = this.#markTowards(entry)
    const top = this.#top
    this.#top =
      top === null || nearest === null
        ? leaf
        : insertLeaf(top, leaf, firstDifference(nearest.place, entry.place))
  }

  /**
   * Marks an entry of the Merkle tree as changed, so that its hash and those above it are computed
   * again.
   */
  touch(entry: Entry): void {
    this.#markTowards(entry)
  }

  /** Computes the Merkle tree's root hash, which is zero for an empty tree. */
  root(): Uint8Array {
    return this.#top === null ? ZERO_NODE : this.#hashNode(this.#top)
  }

  /**
   * Clears the cached hashes on the Merkle tree's path towards an entry's position, and returns the
   * entry in the leaf that it reaches.
   */
  #markTowards({ place }: Entry): Entry | null {
    let node = this.#top
    while (node !== null) {
      node.hash = null
      if ('entry' in node) return node.entry
      node = bitAt(place, node.bit) === 1 ? node.right : node.left
    }
    return null
  }

  #hashNode(node: Node<Entry>): Uint8Array {
    node.hash ??= 'entry' in node ? this.#leafHashOf(node.entry) : this.#hashBranch(node)
    return node.hash
  }

  #hashBranch({ bit, left, right }: Branch<Entry>): Uint8Array {
    const leftHash = this.#hashNode(left)
    const rightHash = this.#hashNode(right)
    // Each part overwrites the end of the hash before it.
    branch.set(leftHash)
    branch.set(rightHash, CHILD_BYTES)
    branch.set(BRANCH_TAG, 2 * CHILD_BYTES)
    branch.writeUInt16BE(bit, 2 * CHILD_BYTES + BRANCH_TAG.length)
    return sha256Of(branch)
  }
}

/**
 * Inserts a leaf into a subtree of the Merkle tree, and returns the subtree's new top. `bit` is the
 * first in which the leaf differs from its nearest entry.
 */
function insertLeaf<Entry extends TreeEntry>(
  node: Node<Entry>,
  leaf: Leaf<Entry>,
  bit: number,
): Node<Entry> {
  const isRight = bitAt(leaf.entry.place, 'entry' in node ? bit : Math.min(bit, node.bit)) === 1
  if ('entry' in node || bit < node.bit)
    return { bit, left: isRight ? node : leaf, right: isRight ? leaf : node, hash: null }
  if (isRight) node.right = insertLeaf(node.right, leaf, bit)
  else node.left = insertLeaf(node.left, leaf, bit)
  return node
}

function firstDifference(a: Uint8Array, b: Uint8Array): number {
  let bit = 0
  while (bitAt(a, bit) === bitAt(b, bit)) bit += 1
  return bit
}

function bitAt(place: Uint8Array, bit: number): number {
  return ((place[bit >> 3] ?? 0) >> (7 - (bit & 7))) & 1
}
