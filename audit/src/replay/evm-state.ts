import type { AccountFields, StateManagerInterface } from '@ethereumjs/common'
import { Account, type Address, bytesToBigInt, unpadBytes } from '@ethereumjs/util'
import { Defect } from '@shardnet/protocol/primitives'
import { computeEvmCellKey, cellKinds, type CellSource, hashKeccak } from '../formats/evm-cells.ts'
import { encodeU32 } from '../formats/own-hash.ts'

const CHUNK_BYTES = 128
const NO_CODE_HASH = hashKeccak()
const ZERO_WORD = Buffer.alloc(32)
const EMPTY_ACCOUNT = Buffer.concat([Buffer.alloc(40), NO_CODE_HASH])

/** The ethereumjs state manager for one block, layered over the chain's cells before that block. */
export class CellState implements StateManagerInterface {
  /**
   * The cells that the Ethereum block's finished transactions have changed, with their new values,
   * by key.
   */
  readonly changes = new Map<string, Buffer>()
  /** The number of cells that the Ethereum block's finished transactions have created. */
  created = 0
  /** A callback that is called before each EVM call frame. */
  onFrame = (): void => {}
  readonly originalStorageCache = {
    get: async (address: Address, slot: Uint8Array) =>
      toStorageValue(this.#settled(this.#slotKeyOf(address, slot))),
    clear: () => {},
  }
  readonly #chain: number
  readonly #before: CellSource
  /** The uncommitted cell writes of the running Ethereum transaction, which a journal can undo. */
  readonly #pending = new Map<string, Buffer | undefined>()
  readonly #journal: (readonly [string, Buffer | undefined])[] = []
  readonly #checkpoints: number[] = []
  /** The keys of the EVM storage slots that the running transaction has written, by address. */
  readonly #slotsOf = new Map<string, Set<string>>()
  /** Contract code by its hash in hex. */
  readonly #codes = new Map<string, Uint8Array>([[NO_CODE_HASH.toString('hex'), Buffer.alloc(0)]])
  readonly #newCodes = new Set<string>()

  constructor(chain: number, before: CellSource) {
    this.#chain = chain
    this.#before = before
  }

  /** Commits the running transaction's writes, and returns whether they add a cell. */
  finishTransaction(): boolean {
    const writes = [...this.#pending].flatMap(([key, value]) =>
      value === undefined ? [] : [[key, value] as const, ...this.#buildNewCodeCells(key, value)],
    )
    const isAdding = writes.some(([key, value]) => !this.#exists(key) && !isBlank(key, value))
    for (const [key, value] of writes) {
      const before = this.#before(key)
      this.created -= Number(this.#exists(key))
      const isUnchanged = before.length === 0 ? isBlank(key, value) : before.equals(value)
      if (isUnchanged) this.changes.delete(key)
      else this.changes.set(key, value)
      this.created += Number(this.#exists(key))
    }
    for (const kept of [this.#pending, this.#slotsOf, this.#newCodes]) kept.clear()
    this.#journal.length = 0
    return isAdding
  }

  async getAccount(address: Address): Promise<Account | undefined> {
    const value = this.#read(computeEvmCellKey(this.#chain, cellKinds.account, address.bytes))
    if (value.length === 0 || value.equals(EMPTY_ACCOUNT)) return undefined
    const balance = bytesToBigInt(value.subarray(0, 32))
    return new Account(value.readBigUInt64BE(32), balance, undefined, value.subarray(40))
  }

  async putAccount(address: Address, account = new Account()): Promise<void> {
    const digits = toPaddedHex(account.balance, 32) + toPaddedHex(account.nonce, 8)
    const value = Buffer.concat([Buffer.from(digits, 'hex'), account.codeHash])
    this.#write(computeEvmCellKey(this.#chain, cellKinds.account, address.bytes), value)
  }

  async deleteAccount(address: Address): Promise<void> {
    await this.putAccount(address)
    await this.clearStorage(address)
  }

  async modifyAccountFields(address: Address, fields: AccountFields): Promise<void> {
    const old = (await this.getAccount(address)) ?? new Account()
    const { nonce = old.nonce, balance = old.balance, codeHash = old.codeHash } = fields
    await this.putAccount(address, new Account(nonce, balance, undefined, codeHash))
  }

  async getCode(address: Address): Promise<Uint8Array> {
    const codeHash = Buffer.from((await this.getAccount(address))?.codeHash ?? NO_CODE_HASH)
    const code = this.#codes.getOrInsertComputed(codeHash.toString('hex'), () =>
      this.#loadCode(codeHash),
    )
    // ethereumjs relies on `slice` making a copy, which that of a Buffer does not.
    return new Uint8Array(code.buffer, code.byteOffset, code.length)
  }

  async getCodeSize(address: Address): Promise<number> {
    return (await this.getCode(address)).length
  }

  async putCode(address: Address, code: Uint8Array): Promise<void> {
    const codeHash = hashKeccak(code)
    this.#codes.set(codeHash.toString('hex'), Uint8Array.from(code))
    if (code.length > 0) this.#newCodes.add(codeHash.toString('hex'))
    await this.modifyAccountFields(address, { codeHash })
  }

  async getStorage(address: Address, slot: Uint8Array): Promise<Uint8Array> {
    return toStorageValue(this.#read(this.#slotKeyOf(address, slot)))
  }

  async putStorage(address: Address, slot: Uint8Array, value: Uint8Array): Promise<void> {
    const key = this.#slotKeyOf(address, slot)
    const slots = this.#slotsOf.get(address.toString()) ?? new Set()
    this.#slotsOf.set(address.toString(), slots.add(key))
    this.#write(key, Buffer.concat([ZERO_WORD, value]).subarray(-32))
  }

  /**
   * Clears a contract's storage slots that the running transaction wrote. Since Cancun, only a
   * contract created in that transaction can be destroyed, so it has no older slots.
   */
  async clearStorage(address: Address): Promise<void> {
    for (const key of this.#slotsOf.get(address.toString()) ?? []) this.#write(key, ZERO_WORD)
  }

  async checkpoint(): Promise<void> {
    this.onFrame()
    this.#checkpoints.push(this.#journal.length)
  }

  async commit(): Promise<void> {
    this.#checkpoints.pop()
  }

  async revert(): Promise<void> {
    const undone = this.#journal.splice(this.#checkpoints.pop() ?? 0)
    for (const [key, value] of undone.toReversed()) this.#pending.set(key, value)
  }

  clearCaches(): void {}
  readonly getStateRoot = refuse
  readonly setStateRoot = refuse
  readonly hasStateRoot = refuse
  readonly shallowCopy = refuse

  #slotKeyOf(address: Address, slot: Uint8Array): string {
    return computeEvmCellKey(this.#chain, cellKinds.storage, address.bytes, slot)
  }

  #codeKeyOf(codeHash: Uint8Array, index: number): string {
    return computeEvmCellKey(this.#chain, cellKinds.code, codeHash, encodeU32(index))
  }

  #settled(key: string): Buffer {
    return this.changes.get(key) ?? this.#before(key)
  }

  #exists(key: string): boolean {
    return this.#settled(key).length > 0
  }

  #read(key: string): Buffer {
    return this.#pending.get(key) ?? this.#settled(key)
  }

  #write(key: string, value: Buffer): void {
    this.#journal.push([key, this.#pending.get(key)])
    this.#pending.set(key, value)
  }

  #loadCode(codeHash: Buffer): Uint8Array {
    const readChunk = (index: number) => this.#before(this.#codeKeyOf(codeHash, index))
    const length = Math.ceil((4 + readChunk(0).readUInt32BE()) / CHUNK_BYTES)
    const code = Buffer.concat(Array.from({ length }, (_, index) => readChunk(index))).subarray(4)
    if (hashKeccak(code).equals(codeHash)) return code
    throw new Error(`the cells do not hold the code ${codeHash.toString('hex')}`)
  }

  /**
   * Builds the cells for an account's new code. Code is stored only if an account still has it at
   * the end of the transaction.
   */
  #buildNewCodeCells(key: string, account: Buffer): (readonly [string, Buffer])[] {
    const codeHash = account.subarray(40)
    const isNew = this.#newCodes.has(codeHash.toString('hex'))
    const code = this.#codes.get(codeHash.toString('hex'))
    if (key.charCodeAt(2) !== cellKinds.account || !isNew || code === undefined) return []
    const sized = Buffer.concat([encodeU32(code.length), code])
    return Array.from({ length: Math.ceil(sized.length / CHUNK_BYTES) }, (_, index) => [
      this.#codeKeyOf(codeHash, index),
      sized.subarray(index * CHUNK_BYTES, (index + 1) * CHUNK_BYTES),
    ])
  }
}

/**
 * Whether a missing cell stands for a given value of an Ethereum chain: an empty account, or a
 * storage slot of zero.
 */
function isBlank(key: string, value: Buffer): boolean {
  const kind = key.charCodeAt(2)
  if (kind === cellKinds.account) return value.equals(EMPTY_ACCOUNT)
  return kind === cellKinds.storage && value.equals(ZERO_WORD)
}

/** Formats a number as hex without a prefix, padded with zeros to `bytes` bytes. */
export function toPaddedHex(value: bigint | number, bytes: number): string {
  return value.toString(16).padStart(2 * bytes, '0')
}

function refuse(): never {
  throw new Defect('cells have no state trie, and running a transaction needs none')
}

/** Converts a cell's value to an EVM storage value as ethereumjs has it, without leading zeros. */
function toStorageValue(cell: Buffer): Uint8Array {
  return unpadBytes(Uint8Array.from(cell))
}
