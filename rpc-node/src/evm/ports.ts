import type { EvmTransaction, HostEvmEngine } from '@shardnet/node/evm'
import type {
  CellWrite,
  EvmBlock,
  EvmBlockId,
  EvmParameters,
  ExecutedEvmBlock,
  ReadCell,
} from '@shardnet/protocol/evm'
import type { Hash } from '@shardnet/protocol/primitives'

/** The shard that holds a chain in one generation whose validators run. */
export interface ChainShard {
  readonly generation: number
  readonly networkId: Hash
  readonly shard: number
  /** The number of shards of this generation. */
  readonly shards: number
  /** Whether this generation accepts transactions, as far as the supervisor or operator knows. */
  readonly isServing: boolean
  /** The `host:port` of each present member of the shard that has an address. */
  readonly addresses: readonly string[]
  readonly validatorsPerShard: number
  readonly viewTimeoutMs: number
  readonly payloadBytesMax: number
}

/** An Ethereum block of the history. */
export interface StoredBlock extends EvmBlock {
  /** The receipt of each transaction, in the encoding of EIP-2718. */
  readonly receipts: readonly Uint8Array[]
}

/** The blocks, receipts and states of one chain. A block and its state appear in one step. */
export interface ChainHistory {
  /** The newest block. A new history has block 0. */
  readonly head: EvmBlockId
  /** The oldest number from which every block and its state are kept up to the head. */
  readonly oldest: number
  blockAt(number: number): StoredBlock | null
  /** A block's header in RLP, which is cheaper to read than the block. */
  headerAt(number: number): Uint8Array | null
  numberOfBlock(hash: Hash): number | null
  placeOfTransaction(hash: Hash): { readonly number: number; readonly index: number } | null
  /** The cells after a block; null if they are pruned, or the block is above the head. */
  stateAt(number: number): ReadCell | null
  /** Adds the child of the head, and resolves when it is the head. */
  append(block: ExecutedEvmBlock): Promise<void>
  /** Continues after a gap, with a verified block and all cells of the chain after it. */
  restart(block: StoredBlock, cells: Iterable<CellWrite>): Promise<void>
}

/** The state and settings that a chain's follower, pool and methods share. */
export interface ChainContext {
  readonly chain: number
  readonly parameters: EvmParameters
  readonly engine: HostEvmEngine
  readonly history: ChainHistory
  /** The chain's shard in each generation that runs, oldest first. It may be empty. */
  readonly shards: () => readonly ChainShard[]
  readonly log: (line: string) => void
}

/** Receives what happens to a chain, for filters, subscriptions and calls that wait. */
export interface ChainListener {
  /** The block has become the head of the history. */
  onBlock(block: StoredBlock): void
  /** The pool has accepted a new transaction. */
  onAccepted(transaction: EvmTransaction): void
  /** The pool has given up a transaction that is in no block, for a reason in geth's style. */
  onDropped(hash: Hash, reason: string): void
}
