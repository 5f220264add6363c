import { createHash } from 'node:crypto'
import { type CellWrite, evmCellKind, type ReadCell, slotOfChain } from '@shardnet/protocol/evm'
import { CELL_KEY_BYTES, CELL_VALUE_BYTES_MAX } from '@shardnet/protocol/wire'
import type { EvmAccount } from './types.ts'

const WORD_BYTES = 32
const LENGTH_BYTES = 4

/** The Keccak-256 of the parts, one after the other. */
export function keccak(...parts: readonly Uint8Array[]): Buffer {
  const hash = createHash('keccak-256')
  for (const part of parts) hash.update(part)
  return hash.digest()
}

/** The key of a chain's cell with this kind and name; see `evmCellKind`. */
export function evmKeyOf(chain: number, kind: number, ...name: readonly Uint8Array[]): Uint8Array {
  const key = Buffer.alloc(CELL_KEY_BYTES)
  key.writeUInt16BE(slotOfChain(chain))
  key[2] = kind
  keccak(...name).copy(key, 3)
  return key
}

/** Reads the account with an address of 20 bytes. */
export function readAccount(chain: number, address: Uint8Array, read: ReadCell): EvmAccount {
  const cell = Buffer.from(read(evmKeyOf(chain, evmCellKind.account, address)))
  if (cell.length === 0) return { balance: 0n, nonce: 0, codeHash: keccak() }
  return {
    balance: BigInt(`0x${cell.toString('hex', 0, WORD_BYTES)}`),
    nonce: Number(cell.readBigUInt64BE(WORD_BYTES)),
    codeHash: cell.subarray(WORD_BYTES + 8),
  }
}

/** Reads the code with this hash; the result is empty for the hash of empty code. */
export function readCode(chain: number, codeHash: Uint8Array, read: ReadCell): Uint8Array {
  const chunkAt = (index: number) => Buffer.from(read(codeKeyOf(chain, codeHash, index)))
  const first = chunkAt(0)
  if (first.length === 0) return first
  const count = Math.ceil((LENGTH_BYTES + first.readUInt32BE()) / CELL_VALUE_BYTES_MAX)
  const chunks = Array.from({ length: count }, (_, index) => chunkAt(index))
  return Buffer.concat(chunks).subarray(LENGTH_BYTES)
}

/** The cell that holds an account. */
export function accountCellOf(chain: number, address: Uint8Array, account: EvmAccount): CellWrite {
  const value = Buffer.alloc(2 * WORD_BYTES + 8)
  value.write(account.balance.toString(16).padStart(2 * WORD_BYTES, '0'), 'hex')
  value.writeBigUInt64BE(BigInt(account.nonce), WORD_BYTES)
  value.set(account.codeHash, WORD_BYTES + 8)
  return { key: evmKeyOf(chain, evmCellKind.account, address), value }
}

/** The cells that hold a contract's code; empty code has none. */
export function codeCellsOf(chain: number, code: Uint8Array): CellWrite[] {
  if (code.length === 0) return []
  const codeHash = keccak(code)
  const sized = Buffer.concat([uint32Of(code.length), code])
  return Array.from({ length: Math.ceil(sized.length / CELL_VALUE_BYTES_MAX) }, (_, index) => ({
    key: codeKeyOf(chain, codeHash, index),
    value: sized.subarray(index * CELL_VALUE_BYTES_MAX, (index + 1) * CELL_VALUE_BYTES_MAX),
  }))
}

function codeKeyOf(chain: number, codeHash: Uint8Array, index: number): Uint8Array {
  return evmKeyOf(chain, evmCellKind.code, codeHash, uint32Of(index))
}

function uint32Of(value: number): Uint8Array {
  const bytes = Buffer.alloc(LENGTH_BYTES)
  bytes.writeUInt32BE(value)
  return bytes
}
