import type { EvmRefusal, EvmTransaction, HostEvmEngine } from '@shardnet/node/evm'
import type {
  CellWrite,
  EvmBlock,
  EvmBlockId,
  EvmParameters,
  ExecutedEvmBlock,
  ReadCell,
} from '@shardnet/protocol/evm'
import type { Hash } from '@shardnet/protocol/primitives'
import type { CommitEvent } from '@shardnet/protocol/wire'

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

/** What all parts of one chain's service work on. */
export interface ChainContext {
  readonly chain: number
  readonly parameters: EvmParameters
  readonly engine: HostEvmEngine
  readonly history: ChainHistory
  /** The chain's shard in each generation that runs, oldest first. It may be empty. */
  readonly shards: () => readonly ChainShard[]
  readonly log: (line: string) => void
}

/** A part of a chain's service that acts on the shard's blocks, and on the passing of time. */
export interface ChainTask {
  /** Takes a commit event of the chain's shard that f + 1 validators confirmed. Some are missed. */
  onEvent(networkId: Hash, event: CommitEvent): void
  /** Runs about four times a second. */
  tick(): void
  stop(): void
}

/** Fetches, verifies and executes a chain's blocks, and appends them to its history. */
export interface ChainFollower extends ChainTask {
  /** The highest block number that the validators have confirmed. */
  readonly confirmed: number
  /** The generation before which no block is missing in the history; 0 while that is unknown. */
  readonly generation: number
  /** Why the chain is no longer served: a block had another result here. Null while it is. */
  readonly failure: string | null
}

/** Keeps accepted transactions, and sends them to the validators until they are in a block. */
export interface TransactionPool extends ChainTask {
  /** The number of transactions that wait. */
  readonly size: number
  /**
   * Accepts a signed transaction of the client with this address, or refuses it. A repeated
   * transaction is accepted again, also when it is in a block already.
   */
  add(raw: Uint8Array, client: string): EvmTransaction | EvmRefusal
  /** The waiting transaction with this hash. */
  find(hash: Hash): EvmTransaction | null
  /** The sender's nonce after all its transactions that wait without a gap. */
  nextNonceOf(sender: Uint8Array): number
  /** Settles transactions by the new head of the history. */
  onBlock(block: StoredBlock): void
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
