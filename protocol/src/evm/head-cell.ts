import { ByteReader } from '../primitives/byte-reader.ts'
import type { Hash } from '../primitives/hash.ts'
import { CELL_KEY_BYTES } from '../wire/cell-form.ts'
import { slotOfChain } from './chains.ts'
import type { EvmBlockId, ReadCell } from './engine.ts'

/**
 * The kinds of a chain's cells. A key is the chain's slot (u16), the kind (u8), and the first 29
 * bytes of the Keccak-256 of the cell's name. The head cell has 29 zeros in their place.
 *
 *     kind       name                       value
 *     account    address                    balance (32), nonce (u64), code hash (32)
 *     storage    address, slot (32)         value (32)
 *     code       code hash, index (u32)     128 bytes of: length (u32), code
 *     blockHash  number modulo 256 (u8)     hash (32)
 *     head                                  see `EvmHead`
 *     inbox                                 see `Inboxes`; the engine never reads these
 *
 * A block writes its own hash. No cell is created for an empty account or for a slot of zero.
 */
export const evmCellKind = {
  account: 1,
  storage: 2,
  code: 3,
  blockHash: 4,
  head: 5,
  inbox: 6,
} as const

/** A chain's newest block. Its head cell has number, hash, time, digest and count in this order. */
export interface EvmHead extends EvmBlockId {
  /** The block's time in Unix seconds (u64). */
  readonly timestamp: number
  /**
   * The `stateRoot` of the block's header. It is the Keccak-256 of the parent's digest (zeros for
   * block 0) and of the account, storage and code cells whose value the block changed, ascending,
   * each as key, length (u8) and value.
   */
  readonly digest: Hash
  /** The number of the chain's cells, without those of its inboxes (u32). */
  readonly cellCount: number
}

/** Reads a chain's head cell; null if these cells do not hold the chain. */
export function readEvmHead(chain: number, read: ReadCell): EvmHead | null {
  const slot = slotOfChain(chain)
  const key = new Uint8Array(CELL_KEY_BYTES)
  key.set([slot >> 8, slot & 0xff, evmCellKind.head])
  const value = read(key)
  if (value.length === 0) return null
  const reader = new ByteReader(value)
  return {
    chain,
    number: reader.u64(),
    hash: reader.hash(),
    timestamp: reader.u64(),
    digest: reader.hash(),
    cellCount: reader.u32(),
  }
}
