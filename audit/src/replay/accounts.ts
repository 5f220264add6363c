import { must } from '@shardnet/protocol/primitives'
import { sha256Of, textNodeOf, ZERO_NODE } from '../formats/own-hash.ts'
import { treePositionOf, ReplayTree, type TreeEntry } from './tree.ts'

/** An account in the audit's own execution. */
export interface ReplayAccount extends TreeEntry {
  /** 32 bytes; the first two are the slot. */
  readonly address: Buffer
  balance: bigint
  nonceBase: bigint
  /** Bit i: nonceBase + i is used; bit 0 is always clear. */
  nonceBitmap: bigint
  /** Nonces ever used up, counted beside the window to check it. */
  noncesUsed: bigint
}

const SLOT_LEVELS = 16
const ZERO = '\0'.repeat(32)
const ACCOUNT_TAG = Buffer.from('account1', 'latin1')

/**
 * A shard's accounts, and the root over them. Leaf: SHA-256(address, balance u64, nonce base u64,
 * nonce bitmap u64, "account1"). The accounts of a slot have a tree of their own. Above: 16 levels,
 * zero over nothing.
 */
export class ReplayAccounts {
  readonly #accounts = new Map<string, ReplayAccount>()
  readonly #slots = new Map<number, ReplayTree<ReplayAccount>>()
  readonly #dirtySlots = new Set<number>()
  /** By depth 0..16: nodes by index, as latin1 text; absent is zero. */
  readonly #levels: Map<number, string>[] = Array.from(
    { length: SLOT_LEVELS + 1 },
    () => new Map<number, string>(),
  )

  get count(): number {
    return this.#accounts.size
  }

  /** All addresses, as latin1 text. */
  keys(): Iterable<string> {
    return this.#accounts.keys()
  }

  /** An account as a snapshot's row, which `restore` reads. */
  rowOf(key: string): Buffer {
    return leafOf(must(this.find(key), 'an account of this shard')).subarray(0, 56)
  }

  find(key: string): ReplayAccount | undefined {
    return this.#accounts.get(key)
  }

  /**
   * The account at the address, made empty when there is none. `key` is the address as latin1 text.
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
      place: treePositionOf(address),
    }
    this.#accounts.set(key, account)
    this.#treeOf(account).add(account)
    return account
  }

  /** Takes the account table of a shard: rows of key (32) and address (32). */
  addGenesis(table: Uint8Array, balance: bigint): void {
    const rows = Buffer.from(table.buffer, table.byteOffset, table.byteLength)
    for (let at = 0; at < rows.length; at += 64)
      this.findOrAdd(rows.toString('latin1', at + 32, at + 64)).balance = balance
  }

  /** Takes a snapshot's row: address, balance, nonce base, nonce bitmap. */
  restore(row: Buffer): void {
    const account = this.findOrAdd(row.toString('latin1', 0, 32))
    account.balance = row.readBigUInt64BE(32)
    account.nonceBase = row.readBigUInt64BE(40)
    account.nonceBitmap = row.readBigUInt64BE(48)
    account.noncesUsed = account.nonceBase + bitsOf(account.nonceBitmap)
  }

  /** The account changed: its leaf and all above it are out of date. */
  touch(account: ReplayAccount): void {
    this.#treeOf(account).touch(account)
  }

  balances(): bigint {
    let sum = 0n
    for (const account of this.#accounts.values()) sum += account.balance
    return sum
  }

  /**
   * An account whose window does not add up: some nonce was used twice, or none that was counted.
   */
  firstBrokenWindow(): ReplayAccount | null {
    for (const account of this.#accounts.values()) {
      if (account.nonceBase + bitsOf(account.nonceBitmap) !== account.noncesUsed) return account
    }
    return null
  }

  root(): Uint8Array {
    let dirty = this.#dirtySlots
    const bottom = must(this.#levels[SLOT_LEVELS], 'the level of slots')
    for (const slot of dirty) {
      const tree = must(this.#slots.get(slot), 'a dirty slot has accounts')
      bottom.set(slot, Buffer.from(tree.root()).toString('latin1'))
    }
    for (let depth = SLOT_LEVELS - 1; depth >= 0; depth--) {
      const own = must(this.#levels[depth], 'a level')
      const below = must(this.#levels[depth + 1], 'a level')
      const parents = new Set<number>()
      for (const index of dirty) parents.add(index >> 1)
      for (const index of parents)
        own.set(index, textNodeOf(below.get(2 * index) ?? ZERO, below.get(2 * index + 1) ?? ZERO))
      dirty = parents
    }
    this.#dirtySlots.clear()
    const top = this.#levels[0]?.get(0)
    return top === undefined ? ZERO_NODE : Buffer.from(top, 'latin1')
  }

  /** The tree of the account's slot, whose hash is out of date from now on. */
  #treeOf({ address }: ReplayAccount): ReplayTree<ReplayAccount> {
    const slot = address.readUInt16BE(0)
    this.#dirtySlots.add(slot)
    const known = this.#slots.get(slot)
    if (known !== undefined) return known
    const tree = new ReplayTree(accountLeafHashOf)
    this.#slots.set(slot, tree)
    return tree
  }
}

function accountLeafHashOf(account: ReplayAccount): Uint8Array {
  return sha256Of(leafOf(account))
}

function leafOf(account: ReplayAccount): Buffer {
  const row = Buffer.alloc(64)
  row.set(account.address)
  row.writeBigUInt64BE(account.balance, 32)
  row.writeBigUInt64BE(account.nonceBase, 40)
  row.writeBigUInt64BE(account.nonceBitmap, 48)
  row.set(ACCOUNT_TAG, 56)
  return row
}

function bitsOf(bitmap: bigint): bigint {
  let count = 0n
  for (let rest = bitmap; rest > 0n; rest >>= 1n) count += rest & 1n
  return count
}
