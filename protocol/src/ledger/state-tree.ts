/**
 * The state root commits to all accounts and cells of a shard, so that a client can verify one of
 * them against a certified header. Accounts and cells have separate trees, because their keys may
 * coincide.
 *
 * The accounts' tree, in this file, has 16 binary levels for the 65,536 slots, and below each slot
 * a crit-bit trie (`key-trie.ts`). The cells are one such trie (`cell-tree.ts`). A path in a trie
 * follows the hash of the key. If it followed the key itself, 240 dust accounts beside an address
 * could make every payment to that address hash 240 branches.
 *
 * `Ledger` updates both trees after each block. They hash only the paths of the rows that the block
 * touched, a level at a time, so that vector code can take many rows in one call (`row-hasher.ts`).
 * `state-prover.ts` makes proofs, and `account-proof.ts` and `cell-proof.ts` verify them.
 * `../snapshot/subtree-hash.ts` computes the same hashes from packed rows, and has to change with
 * these trees.
 */
import { must } from '../primitives/errors.ts'
import { HASH_BYTES, hashOfBytes, sha256, ZERO_HASH, type Hash } from '../primitives/hash.ts'
import { computeSlotRange, type SlotRange } from '../wire/committee.ts'
import { ACCOUNT_TAG } from './account-leaf.ts'
import type { AccountRow, AccountTable } from './account-table.ts'
import { copyDigest, RowHasher, SLICE_ROWS } from './row-hasher.ts'
import { KeyTries, type TrieNode } from './key-trie.ts'
import type { LedgerParameters } from './ledger-parameters.ts'
import { packHashes } from './merkle.ts'

/** The number of levels of the accounts' tree above its 2^16 slots. */
export const SLOT_DEPTH = 16
const HASH_WORDS = 8
const [TAG_HIGH, TAG_LOW] = tagWords()

/**
 * The sparse Merkle tree over a shard's accounts. Nodes at depth 16 stand for slots: zero when
 * empty, else the head of the slot's trie. Above them node = SHA-256(left || right), or zero when
 * both are. Only the part above the shard's own slots is stored. Changed paths are hashed level by
 * level, all nodes of a level in one go.
 */
export class StateTree {
  readonly #accounts: AccountTable
  readonly #hasher: RowHasher
  readonly #tries: KeyTries
  readonly #slotFirst: number
  readonly #heads: Int32Array
  /**
   * The offset, by depth, that is added to a Merkle node's index to get its position in the state
   * tree's storage. The first stored node of a depth has an even index, so that siblings are
   * neighbours.
   */
  readonly #offsets: number[] = []
  readonly #nodes: NodePages
  #linkedCount = 0
  /**
   * The changed Merkle nodes of one depth that have yet to be hashed into parents, ascending:
   * siblings are neighbours here as in memory.
   */
  #marked = new Int32Array(64)

  constructor({ shard, shards, hashRows }: LedgerParameters, accounts: AccountTable) {
    const slots = computeSlotRange(shard, shards)
    this.#accounts = accounts
    this.#hasher = new RowHasher(hashRows)
    this.#tries = new KeyTries(accounts, this.#hasher)
    this.#slotFirst = slots.first
    this.#heads = new Int32Array(slots.end - slots.first)
    let total = 0
    for (let depth = 0; depth <= SLOT_DEPTH; depth++) {
      const shift = SLOT_DEPTH - depth
      const first = (slots.first >> shift) & ~1
      this.#offsets.push(total - first)
      total += (((slots.end - 1) >> shift) | 1) - first + 1
    }
    this.#nodes = new NodePages(total)
  }

  /** Copies an up-to-date Merkle tree of the same shard and equal accounts into this one. */
  copyFrom(other: StateTree): void {
    this.#tries.copyFrom(other.#tries)
    this.#heads.set(other.#heads)
    this.#nodes.copyFrom(other.#nodes)
    this.#linkedCount = other.#linkedCount
  }

  /** Brings the accounts' Merkle tree up to date with the new and changed accounts. */
  update(): void {
    this.#tries.beginBlock()
    this.#linkNewRows()
    const { touchedCount } = this.#accounts
    for (let first = 0; first < touchedCount; first += SLICE_ROWS)
      this.#hashLeaves(first, Math.min(SLICE_ROWS, touchedCount - first))
    let count = this.#markSlots()
    for (let depth = SLOT_DEPTH - 1; depth >= 0; depth--) count = this.#hashDense(depth, count)
  }

  root(): Hash {
    return this.#nodeAt(0, 0)
  }

  /** The Merkle path of a slot in the accounts' tree: its siblings from depth 16 up to depth 1. */
  slotPath(slot: number): Hash[] {
    const path: Hash[] = []
    for (let depth = SLOT_DEPTH; depth > 0; depth--)
      path.push(this.#nodeAt(depth, (slot >> (SLOT_DEPTH - depth)) ^ 1))
    return path
  }

  /** Lists the fewest nodes that cover all slots outside a range of this shard, left to right. */
  listOuterNodes(slots: SlotRange): Hash[] {
    const outer: Hash[] = []
    this.#foldRange(slots, (depth, index) => {
      outer.push(this.#nodeAt(depth, index))
      return ZERO_HASH
    })
    return outer
  }

  /**
   * Computes the root of a tree that has this one's accounts in a range of slots, and around them
   * the result of its `listOuterNodes`. Returns null if those are too few or too many.
   */
  computeRootBetween(slots: SlotRange, outer: readonly Hash[]): Hash | null {
    let used = 0
    const root = this.#foldRange(slots, () => outer[used++] ?? ZERO_HASH)
    return used === outer.length ? root : null
  }

  /** The root node of the trie at a slot of this shard. */
  headOf(slot: number): TrieNode {
    return this.#heads[slot - this.#slotFirst] ?? 0
  }

  get tries(): KeyTries {
    return this.#tries
  }

  #foldRange({ first, end }: SlotRange, outerAt: (depth: number, index: number) => Hash): Hash {
    const fold = (depth: number, index: number): Hash => {
      const width = 2 ** (SLOT_DEPTH - depth)
      const from = index * width
      if (from >= end || from + width <= first) return outerAt(depth, index)
      if (from >= first && from + width <= end) return this.#nodeAt(depth, index)
      const children = [fold(depth + 1, 2 * index), fold(depth + 1, 2 * index + 1)]
      const isEmpty = children.every((child) => child === ZERO_HASH)
      return isEmpty ? ZERO_HASH : hashOfBytes(sha256(packHashes(children)))
    }
    return fold(0, 0)
  }

  #offsetAt(depth: number): number {
    return must(this.#offsets[depth], 'a depth of the tree')
  }

  #nodeAt(depth: number, index: number): Hash {
    const position = this.#offsetAt(depth) + index
    const offset = this.#nodes.offsetOf(position)
    const words = this.#nodes.wordsAt(position).subarray(offset, offset + HASH_WORDS)
    return hashOfBytes(new Uint8Array(words.buffer, words.byteOffset, HASH_BYTES))
  }

  #linkNewRows(): void {
    for (; this.#linkedCount < this.#accounts.count; this.#linkedCount++) {
      const slot = this.#accounts.slotOf(this.#linkedCount) - this.#slotFirst
      // A damaged checkpoint may have a slot of another shard; its roots then do not match.
      this.#heads[slot] = this.#tries.insert(this.#heads[slot] ?? 0, this.#linkedCount)
    }
  }

  #hashLeaves(first: number, count: number): void {
    const accounts = this.#accounts
    const hasher = this.#hasher
    hasher.reserve(count)
    for (let i = 0; i < count; i++) this.#writeLeafRow(i, accounts.touched[first + i] ?? 0)
    hasher.run(count)
    for (let i = 0; i < count; i++) {
      copyDigest(
        accounts.leafWords,
        (accounts.touched[first + i] ?? 0) * HASH_WORDS,
        hasher.digests,
        i * HASH_WORDS,
      )
    }
  }

  #writeLeafRow(i: number, row: AccountRow): void {
    const { view, rows } = this.#hasher
    const accounts = this.#accounts
    copyDigest(rows, i * 16, accounts.keyWords, row * HASH_WORDS)
    const offset = i * 64
    accounts.writeValue(row, view, offset + 32)
    view.setUint32(offset + 56, TAG_HIGH)
    view.setUint32(offset + 60, TAG_LOW)
  }

  /**
   * Writes the hashes of the slots with changed accounts into the Merkle tree, marks them, and
   * returns their number.
   */
  #markSlots(): number {
    const accounts = this.#accounts
    const start = this.#offsetAt(SLOT_DEPTH)
    if (this.#marked.length < accounts.touchedCount)
      this.#marked = new Int32Array(accounts.touched.length)
    let branches = false
    for (let i = 0; i < accounts.touchedCount; i++) {
      const row = accounts.touched[i] ?? 0
      const slot = accounts.slotOf(row)
      const head = this.headOf(slot)
      if (head < 0) {
        this.#tries.mark(head, row)
        branches = true
      }
      this.#marked[i] = slot
    }
    if (branches) this.#tries.hashMarked()
    const slots = this.#marked.subarray(0, accounts.touchedCount).sort()
    let count = 0
    for (let i = 0; i < slots.length; i++) {
      const slot = slots[i] ?? 0
      if (count > 0 && slots[count - 1] === slot) continue
      slots[count++] = slot
      const nodes = this.#nodes.wordsAt(start + slot)
      this.#tries.copyHash(this.headOf(slot), nodes, this.#nodes.offsetOf(start + slot))
    }
    return count
  }

  /**
   * Hashes the parents, at `depth`, of the `count` changed Merkle nodes below, marks the parents as
   * changed, and returns their number.
   */
  #hashDense(depth: number, count: number): number {
    let parents = 0
    for (let i = 0; i < count; i++) {
      const parent = (this.#marked[i] ?? 0) >> 1
      if (parents === 0 || this.#marked[parents - 1] !== parent) this.#marked[parents++] = parent
    }
    for (let first = 0; first < parents; first += SLICE_ROWS)
      this.#hashParents(depth, first, Math.min(SLICE_ROWS, parents - first))
    return parents
  }

  #hashParents(depth: number, first: number, count: number): void {
    const own = this.#offsetAt(depth)
    const below = this.#offsetAt(depth + 1)
    const hasher = this.#hasher
    const pages = this.#nodes
    hasher.reserve(count)
    for (let i = 0; i < count; i++) {
      const left = below + 2 * (this.#marked[first + i] ?? 0)
      const nodes = pages.wordsAt(left)
      const children = pages.offsetOf(left)
      copyDigest(hasher.rows, i * 16, nodes, children)
      copyDigest(hasher.rows, i * 16 + HASH_WORDS, nodes, children + HASH_WORDS)
    }
    hasher.run(count)
    for (let i = 0; i < count; i++) {
      const position = own + (this.#marked[first + i] ?? 0)
      copyDigest(pages.wordsAt(position), pages.offsetOf(position), hasher.digests, i * HASH_WORDS)
    }
  }
}

function tagWords(): readonly [number, number] {
  const view = new DataView(ACCOUNT_TAG.buffer)
  return [view.getUint32(0), view.getUint32(4)]
}

/**
 * The number of Merkle nodes in one page of memory. It is even, so that siblings, which are
 * neighbours from an even position on, lie in one page.
 */
const PAGE_NODES = 128
const PAGE_BITS = 7

/**
 * Hashes of the nodes of a large, mostly empty tree. A page is allocated when something on it
 * is written, so that a ledger with few accounts costs little to make.
 */
class NodePages {
  readonly #pages: (Uint32Array | undefined)[]

  constructor(nodes: number) {
    this.#pages = Array<Uint32Array | undefined>(Math.ceil(nodes / PAGE_NODES)).fill(undefined)
  }

  /**
   * The array that holds the hash of the Merkle node at a position, for reading and writing, from
   * word `offsetOf(position)` on.
   */
  wordsAt(position: number): Uint32Array {
    return (this.#pages[position >> PAGE_BITS] ??= new Uint32Array(PAGE_NODES * HASH_WORDS))
  }

  /** Copies the pages of node hashes from another Merkle tree with as many nodes. */
  copyFrom(other: NodePages): void {
    for (const [index, page] of other.#pages.entries()) this.#pages[index] = page?.slice()
  }

  offsetOf(position: number): number {
    return (position & (PAGE_NODES - 1)) * HASH_WORDS
  }
}
