import { must } from '@shardnet/protocol/primitives'
import { sha256Of } from '../formats/own-hash.ts'
import { SlotTree } from './slot-tree.ts'
import { computeMerkleKeyPosition, ReplayTree, type TreeEntry } from './tree.ts'

/** An account in the audit's own execution. */
export interface ReplayAccount extends TreeEntry {
  /** The account's 32-byte address, whose first two bytes are the slot. */
  readonly address: Buffer
  balance: bigint
  nonceBase: bigint
  /** The window of used nonces: bit i is set if nonceBase + i is used. Bit 0 is always clear. */
  nonceBitmap: bigint
  /**
   * The total number of an account's used nonces, counted separately in order to check its nonce
   * window.
   */
  noncesUsed: bigint
}

/** The accounts of one slot, and whether the root of their tree is out of date. */
interface Slot {
  readonly number: number
  readonly tree: ReplayTree<ReplayAccount>
  isDirty: boolean
}

/** The bytes of the leaf that was encoded last. */
const leaf = Buffer.alloc(64)
const leafFields = new DataView(leaf.buffer, leaf.byteOffset)
leaf.write('account1', 56, 'latin1')

/**
 * A shard's accounts and their Merkle root. A leaf is SHA-256(address, balance u64, nonce base u64,
 * nonce bitmap u64, "account1"). The accounts of each slot have their own tree. Above those is
 * a {@link SlotTree}.
 */
export class ReplayAccounts {
  readonly #accounts = new Map<string, ReplayAccount>()
  readonly #slots = new Map<number, Slot>()
  #dirtySlots: Slot[] = []
  readonly #top = new SlotTree()

  get count(): number {
    return this.#accounts.size
  }

  /** All addresses, as latin1 text. */
  keys(): Iterable<string> {
    return this.#accounts.keys()
  }

  /** Encodes an account as a snapshot's row, which `restore` reads. */
  encodeRow(key: string): Buffer {
    return Buffer.copyBytesFrom(encodeLeaf(must(this.find(key), 'an account of this shard')), 0, 56)
  }

  find(key: string): ReplayAccount | undefined {
    return this.#accounts.get(key)
  }

  /**
   * Returns the account at an address given as latin1 text, and creates an empty one if there is
   * none.
   */
  findOrAdd(key: string): ReplayAccount {
    const known = this.#accounts.get(key)
    if (known !== undefined) return known
    const address = Buffer.from(key, 'latin1')
    const account: ReplayAccount = {
      address,
      balance: 0n,
      nonceBase: 0n,
      nonceBitmap: 0n,
      noncesUsed: 0n,
      place: computeMerkleKeyPosition(address),
    }
    this.#accounts.set(key, account)
    this.#touchSlotTree(account).add(account)
    return account
  }

  /**
   * Funds the accounts in a shard's genesis table, whose rows are key (32 bytes) and address (32
   * bytes).
   */
  addGenesis(table: Uint8Array, balance: bigint): void {
    const rows = Buffer.from(table.buffer, table.byteOffset, table.byteLength)
    for (let at = 0; at < rows.length; at += 64)
      this.findOrAdd(rows.toString('latin1', at + 32, at + 64)).balance = balance
  }

  /** Restores an account from a snapshot's row: address, balance, nonce base, nonce bitmap. */
  restore(row: Buffer): void {
    const account = this.findOrAdd(row.toString('latin1', 0, 32))
    account.balance = row.readBigUInt64BE(32)
    account.nonceBase = row.readBigUInt64BE(40)
    account.nonceBitmap = row.readBigUInt64BE(48)
    account.noncesUsed = account.nonceBase + countBits(account.nonceBitmap)
  }

  /** Marks an account as changed, so that its leaf and the nodes above it are hashed again. */
  touch(account: ReplayAccount): void {
    this.#touchSlotTree(account).touch(account)
  }

  balances(): bigint {
    let sum = 0n
    for (const account of this.#accounts.values()) sum += account.balance
    return sum
  }

  /**
   * Finds an account whose nonce window disagrees with its count of used nonces, as after a nonce
   * was used twice.
   */
  firstBrokenWindow(): ReplayAccount | null {
    for (const account of this.#accounts.values()) {
      if (account.nonceBase + countBits(account.nonceBitmap) !== account.noncesUsed) return account
    }
    return null
  }

  root(): Uint8Array {
    for (const slot of this.#dirtySlots) {
      this.#top.set(slot.number, slot.tree.root())
      slot.isDirty = false
    }
    this.#dirtySlots = []
    return this.#top.root()
  }

  /** Returns the tree of the account's slot, and marks the slot's hash as out of date. */
  #touchSlotTree({ address }: ReplayAccount): ReplayTree<ReplayAccount> {
    const slot = this.#slots.getOrInsertComputed(address.readUInt16BE(0), createSlot)
    if (!slot.isDirty) this.#dirtySlots.push(slot)
    slot.isDirty = true
    return slot.tree
  }
}

function createSlot(number: number): Slot {
  return { number, tree: new ReplayTree(hashAccountLeaf), isDirty: false }
}

function hashAccountLeaf(account: ReplayAccount): Uint8Array {
  return sha256Of(encodeLeaf(account))
}

/** Encodes an account's leaf into bytes that the next call overwrites. */
function encodeLeaf(account: ReplayAccount): Buffer {
  leaf.set(account.address)
  // Unlike the quicker setters below, this one refuses a number that is out of range.
  leaf.writeBigUInt64BE(account.balance, 32)
  leafFields.setBigUint64(40, account.nonceBase)
  leafFields.setBigUint64(48, account.nonceBitmap)
  return leaf
}

function countBits(bitmap: bigint): bigint {
  let count = 0n
  for (let rest = bitmap; rest > 0n; rest >>= 1n) count += rest & 1n
  return count
}
