import type { AccountFields, StateManagerInterface } from '@ethereumjs/common'
import { Account, type Address, bytesToBigInt, unpadBytes } from '@ethereumjs/util'
import { Defect } from '@shardnet/protocol/primitives'
import { cellKeyOf, cellKinds, type CellSource, keccakOf } from '../formats/evm-cells.ts'
import { u32Of } from '../formats/own-hash.ts'

const CHUNK_BYTES = 128
const NO_CODE_HASH = keccakOf()
const ZERO_WORD = Buffer.alloc(32)
const EMPTY_ACCOUNT = Buffer.concat([Buffer.alloc(40), NO_CODE_HASH])

/** Ethereum's state for ethereumjs during one block, over the chain's cells before it. */
export class CellState implements StateManagerInterface {
  /** The cells whose value the finished transactions have changed, by key. */
  readonly changes = new Map<string, Buffer>()
  /** The number of cells that the finished transactions have created. */
  created = 0
  /** Is called before each call frame. */
  onFrame = (): void => {}
  readonly originalStorageCache = {
    get: async (address: Address, slot: Uint8Array) =>
      wordIn(this.#settled(this.#slotKeyOf(address, slot))),
    clear: () => {},
  }
  readonly #chain: number
  readonly #before: CellSource
  /** What the running transaction has written, with the journal that undoes it. */
  readonly #pending = new Map<string, Buffer | undefined>()
  readonly #journal: (readonly [string, Buffer | undefined])[] = []
  readonly #checkpoints: number[] = []
  /** The keys of the slots that the running transaction has written, by address. */
  readonly #slotsOf = new Map<string, Set<string>>()
  /** Code by its hash in hexadecimal digits. */
  readonly #codes = new Map<string, Uint8Array>([[NO_CODE_HASH.toString('hex'), Buffer.alloc(0)]])
  readonly #newCodes = new Set<string>()

  constructor(chain: number, before: CellSource) {
    this.#chain = chain
    this.#before = before
  }

  /** Keeps what the transaction wrote, and returns whether that adds a cell. */
  finishTransaction(): boolean {
    const writes = [...this.#pending].flatMap(([key, value]) =>
      value === undefined ? [] : [[key, value] as const, ...this.#newCodeCellsOf(key, value)],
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
    const value = this.#read(cellKeyOf(this.#chain, cellKinds.account, address.bytes))
    if (value.length === 0 || value.equals(EMPTY_ACCOUNT)) return undefined
    const balance = bytesToBigInt(value.subarray(0, 32))
    return new Account(value.readBigUInt64BE(32), balance, undefined, value.subarray(40))
  }

  async putAccount(address: Address, account = new Account()): Promise<void> {
    const digits = digitsOf(account.balance, 32) + digitsOf(account.nonce, 8)
    const value = Buffer.concat([Buffer.from(digits, 'hex'), account.codeHash])
    this.#write(cellKeyOf(this.#chain, cellKinds.account, address.bytes), value)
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
    const code = this.#codes.get(codeHash.toString('hex')) ?? this.#loadCode(codeHash)
    this.#codes.set(codeHash.toString('hex'), code)
    // ethereumjs relies on `slice` making a copy, which that of a Buffer does not.
    return new Uint8Array(code.buffer, code.byteOffset, code.length)
  }

  async getCodeSize(address: Address): Promise<number> {
    return (await this.getCode(address)).length
  }

  async putCode(address: Address, code: Uint8Array): Promise<void> {
    const codeHash = keccakOf(code)
    this.#codes.set(codeHash.toString('hex'), Uint8Array.from(code))
    if (code.length > 0) this.#newCodes.add(codeHash.toString('hex'))
    await this.modifyAccountFields(address, { codeHash })
  }

  async getStorage(address: Address, slot: Uint8Array): Promise<Uint8Array> {
    return wordIn(this.#read(this.#slotKeyOf(address, slot)))
  }

  async putStorage(address: Address, slot: Uint8Array, value: Uint8Array): Promise<void> {
    const key = this.#slotKeyOf(address, slot)
    const slots = this.#slotsOf.get(address.toString()) ?? new Set()
    this.#slotsOf.set(address.toString(), slots.add(key))
    this.#write(key, Buffer.concat([ZERO_WORD, value]).subarray(-32))
  }

  /** Since Cancun only a contract of the running transaction is destroyed, so no slot is older. */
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
    return cellKeyOf(this.#chain, cellKinds.storage, address.bytes, slot)
  }

  #codeKeyOf(codeHash: Uint8Array, index: number): string {
    return cellKeyOf(this.#chain, cellKinds.code, codeHash, u32Of(index))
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
    const chunkAt = (index: number) => this.#before(this.#codeKeyOf(codeHash, index))
    const length = Math.ceil((4 + chunkAt(0).readUInt32BE()) / CHUNK_BYTES)
    const code = Buffer.concat(Array.from({ length }, (_, index) => chunkAt(index))).subarray(4)
    if (keccakOf(code).equals(codeHash)) return code
    throw new Error(`the cells do not hold the code ${codeHash.toString('hex')}`)
  }

  /** Code is stored only if an account still has it at the end of the transaction. */
  #newCodeCellsOf(key: string, account: Buffer): (readonly [string, Buffer])[] {
    const codeHash = account.subarray(40)
    const isNew = this.#newCodes.has(codeHash.toString('hex'))
    const code = this.#codes.get(codeHash.toString('hex'))
    if (key.charCodeAt(2) !== cellKinds.account || !isNew || code === undefined) return []
    const sized = Buffer.concat([u32Of(code.length), code])
    return Array.from({ length: Math.ceil(sized.length / CHUNK_BYTES) }, (_, index) => [
      this.#codeKeyOf(codeHash, index),
      sized.subarray(index * CHUNK_BYTES, (index + 1) * CHUNK_BYTES),
    ])
  }
}

/** Whether a missing cell stands for this value: an empty account, or a slot of zero. */
function isBlank(key: string, value: Buffer): boolean {
  const kind = key.charCodeAt(2)
  if (kind === cellKinds.account) return value.equals(EMPTY_ACCOUNT)
  return kind === cellKinds.storage && value.equals(ZERO_WORD)
}

/** A number as the hexadecimal digits of so many bytes. */
export function digitsOf(value: bigint | number, bytes: number): string {
  return value.toString(16).padStart(2 * bytes, '0')
}

function refuse(): never {
  throw new Defect('cells have no state trie, and running a transaction needs none')
}

/** A slot's value as ethereumjs has it, without leading zeros. */
function wordIn(cell: Buffer): Uint8Array {
  return unpadBytes(Uint8Array.from(cell))
}
