/** The JSON of `/api/overview` and `/api/search`. Points in time are Unix milliseconds. */
import type { ShardState, ShownState } from '@shardnet/node/observe'
import type { TransactionOutcome } from './evm/calls/outcome.ts'

/** The answer to `GET /api/overview`: the whole testnet at one moment. */
export interface Overview {
  readonly name: string
  /** The RPC node's clock. */
  readonly nowMs: number
  /** The overall state, in the words of `shardnet status` and `kubectl get`. */
  readonly state: 'Available' | 'Degraded' | 'Unavailable' | 'Unknown' | 'Starting' | 'Resharding'
  /**
   * The reasons that `shardnet status` prints after the state, such as `QuorumMissing` and
   * `FaultActive`.
   */
  readonly reasons: readonly string[]
  /** The testnet's state in a few sentences. */
  readonly sentence: string
  /** The serving generation; null before it has a genesis. */
  readonly network: {
    readonly generation: number
    readonly networkId: string
    readonly shards: number
    readonly validatorsPerShard: number
  } | null
  /**
   * The testnet's throughput and latencies of the last ten seconds, and its messages in flight.
   * Each is null without data for it.
   */
  readonly figures: {
    /** Committed transactions per second: results OK, and one for each settled deal. */
    readonly committedPerSecond: number | null
    /** Median time from the proposal of a transaction's block until f + 1 validators confirm it. */
    readonly insideMs: number | null
    /**
     * Median time from the proposal of a transaction's block until f + 1 validators confirm its
     * credit in the payee's shard.
     */
    readonly acrossMs: number | null
    /** Messages between shards, mostly transfers, that were sent and are not yet executed. */
    readonly inFlight: number | null
  }
  /** A row for each shard; empty for a testnet that is too large to follow. */
  readonly shards: readonly ShardRow[]
  /** A row for each Ethereum chain; empty without contracts, or before the genesis is known. */
  readonly chains: readonly ChainRow[]
  /**
   * The page's chart data of throughput and latency: one entry for each whole second of the last
   * ten minutes, in columns, oldest first.
   */
  readonly series: {
    readonly timesMs: readonly number[]
    readonly committed: readonly (number | null)[]
    readonly insideMs: readonly (number | null)[]
    readonly acrossMs: readonly (number | null)[]
  }
  /** The faults and reshardings of the last ten minutes, oldest first. */
  readonly periods: readonly Period[]
}

/**
 * The page's row for one shard of the serving generation: its state, height, validators and recent
 * blocks.
 */
export interface ShardRow {
  readonly shard: number
  readonly state: ShardState
  /** The height of the newest confirmed block; null before the first. */
  readonly height: number | null
  /** The states of the shard's members, by seat. */
  readonly validators: readonly ValidatorMark[]
  /** The blocks of the last 30 seconds, oldest first. Above 16 shards there are at most 8. */
  readonly blocks: readonly BlockMark[]
}

/** One Ethereum chain, as the RPC node serves it at `/evm/INDEX`. */
export interface ChainRow {
  readonly index: number
  readonly chainId: number
  /** The chain's shard in the serving generation. */
  readonly shard: number
  /** The newest block that the RPC node has executed; null until its history is open. */
  readonly head: { readonly number: number; readonly timeMs: number } | null
  /** The block from which the history has every block and state up to the head. */
  readonly oldest: number
  /** The newest range of blocks that the history lacks because they could not be fetched. */
  readonly gap: { readonly first: number; readonly last: number } | null
  /** The highest Ethereum block number that f + 1 validators have confirmed. */
  readonly confirmed: number
  /** The number of accepted transactions that are in no block yet. */
  readonly pool: number
  /** The reason why the chain is not served; null while it is served. */
  readonly failure: string | null
  /** Whether the chain has `cellsMax` cells, and so takes no new account, storage slot or code. */
  readonly isFull: boolean
  /** The gas that the chain's blocks of the last ten seconds used, per second. */
  readonly gasPerSecond: number
  /** The chain's last eight transactions since the RPC node started, newest first. */
  readonly newest: readonly ChainTransaction[]
}

/**
 * The summary of an Ethereum transaction for the page's lists. Hash and addresses begin with `0x`.
 */
export interface ChainTransaction {
  readonly hash: string
  readonly block: number
  /** The time of an Ethereum transaction's block in Unix milliseconds, which is a whole second. */
  readonly timeMs: number
  readonly from: string
  /** The recipient; null if the transaction creates a contract. */
  readonly to: string | null
  /**
   * The transaction's status. `call` means that it sent a call to another chain, whose outcome its
   * own chain does not know.
   */
  readonly status: 'ok' | 'reverted' | 'call' | 'delivery' | 'failedDelivery'
}

/** An Ethereum transaction that a search has found. */
export interface EthereumTransaction {
  readonly outcome: TransactionOutcome
  /** The transaction's fields and logs; null if it was dropped. */
  readonly details: EthereumDetails | null
}

/** Fields of an Ethereum transaction and of its receipt, encoded as in Ethereum's JSON-RPC. */
export interface EthereumDetails {
  readonly from: string
  readonly to: string | null
  readonly value: string
  readonly nonce: string
  readonly gas: string
  readonly input: string
  /** Whether a shard made this transaction to deliver a message from another chain. */
  readonly isDelivery: boolean
  /** The gas that the transaction used; null while it waits. */
  readonly gasUsed: string | null
  readonly contractAddress: string | null
  readonly logCount: number
  /** The transaction's first 100 logs. Those of the gateway have their `event` decoded. */
  readonly logs: readonly {
    readonly logIndex: string
    readonly address: string
    readonly topics: readonly string[]
    readonly data: string
    readonly event: { readonly name: string; readonly values: Record<string, string> } | null
  }[]
}

/** The state of one committee member, as the page shows it. */
export interface ValidatorMark {
  /** The validator's id as commands take it, such as `0/1`. */
  readonly name: string
  /**
   * The member's state. One that is `down` does not answer, and an `unknown` one was not asked or
   * has no address.
   */
  readonly state: ShownState
  /**
   * A note on why the member is not ready, or which fault affects it; null if there is nothing to
   * say.
   */
  readonly note: string | null
}

/** The height, time and counts of one confirmed block, as the page shows it. */
export interface BlockMark {
  readonly height: number
  /** The time at which the block was proposed, by its proposer's clock. */
  readonly timeMs: number
  /** The number of transactions that the block executed, whatever their result. */
  readonly transactions: number
  /** The number of messages from other shards that the block executed. */
  readonly credits: number
  /** The number of views that ended without a block since the previous block. */
  readonly skippedViews: number
}

/** A fault or a resharding on the time axis. */
export interface Period {
  readonly kind: 'fault' | 'resharding'
  /** A short label, such as `f1: kill 0/1` or `2 → 4 shards`. */
  readonly label: string
  readonly fromMs: number
  /** The end of the fault or resharding; null while it lasts. */
  readonly untilMs: number | null
}

/** The answer to `GET /api/search?q=TEXT`, for an id, a hash, an address or a height. */
export type SearchResult =
  /** The hash of an Ethereum transaction, with an entry for each chain that has it. */
  | { readonly kind: 'ethereum'; readonly found: readonly EthereumTransaction[] }
  /** The id of a transaction, or of a deal, which finds the lock of its first payer. */
  | { readonly kind: 'transaction'; readonly transaction: TransactionView }
  | {
      readonly kind: 'address'
      readonly address: string
      readonly shard: number
      /**
       * The balance in decimal digits, as one validator reports it; null if none reports an
       * account.
       */
      readonly balance: string | null
      /** Whether no validator of the shard answered, so that the account may exist all the same. */
      readonly isSilent: boolean
      /** At most 20 transactions in which the address paid or was paid, newest first. */
      readonly transactions: readonly TransactionSummary[]
    }
  /**
   * A search result for a height: the block of that height in each shard of the serving generation,
   * as far as the index has it.
   */
  | { readonly kind: 'blocks'; readonly height: number; readonly blocks: readonly BlockView[] }
  /**
   * A search result if nothing was found. `coverage` says in sentences which transactions the index
   * holds.
   */
  | { readonly kind: 'unknown'; readonly coverage: string }
  /** The text has the wrong form. `expected` completes "Expected …". */
  | { readonly kind: 'invalid'; readonly expected: string }

/** A payer or a payee. */
export interface PartyView {
  readonly address: string
  readonly shard: number
  readonly amount: number
}

/** The id and the result of one payer's lock transaction. */
export type Lock = Pick<TransactionSummary, 'id' | 'result'>

/** The summary of a transaction for the page's lists. */
export interface TransactionSummary {
  readonly id: string
  /**
   * The transaction's kind: `transfer`, `put`, `compareAndSet`, `get`, `lock`, `reshard` or
   * `register`.
   */
  readonly kind: string
  /** The transaction's signer, with the sum that it pays beside the fee. */
  readonly payer: PartyView
  readonly payees: readonly PartyView[]
  /** The transaction's result, such as `OK`; null while no block has it. */
  readonly result: string | null
  /** The height at which the payer's shard executed the transaction; null until it has. */
  readonly height: number | null
  /**
   * The time at which a transaction's block was proposed, or else at which the RPC node received
   * the transaction.
   */
  readonly timeMs: number
}

/** The page's full view of one transaction: its summary, state and timed legs. */
export interface TransactionView extends TransactionSummary {
  /**
   * The generation for which the transaction was signed. Its shards and heights are those of that
   * generation.
   */
  readonly generation: number
  readonly fee: number
  /**
   * The transaction's state. It is `unknown` if the index may have missed its block, credit or
   * decision, and `refused` if f + 1 validators found that no block may have it.
   */
  readonly state: 'waiting' | 'done' | 'failed' | 'refused' | 'unknown'
  /**
   * The transaction's state in a sentence or two: the outcome, or the step that it waits for and
   * why.
   */
  readonly sentence: string
  /** The deal of a lock transaction; null for every other kind of transaction. */
  readonly deal: {
    readonly id: string
    readonly decision: string | null
    /** All its payers, each with its lock if that is among the payer's recent transactions. */
    readonly payers: readonly (PartyView & { readonly lock: Lock | null })[]
  } | null
  /**
   * The timed stages of the transaction's path, in order. Those of several payees' shards run side
   * by side.
   */
  readonly legs: readonly Leg[]
}

/** One timed stage of a transaction's path through the shards, named as in the report. */
export interface Leg {
  /**
   * The stage. `proposed` runs from its arrival at the RPC node to the proposal of its block, and
   * is absent if it was sent to a validator directly. `executed` ends when f + 1 validators confirm
   * that block, `decided` when they confirm a deal's decision, `relayed` when the payee's shard
   * proposes the credit, and `credited` when f + 1 validators there confirm it.
   */
  readonly name: 'proposed' | 'executed' | 'decided' | 'relayed' | 'credited'
  readonly shard: number
  /** The height of the block with which this stage of the transaction ends; null while it lasts. */
  readonly height: number | null
  readonly fromMs: number
  /** The end of this stage of the transaction; null while it lasts. */
  readonly untilMs: number | null
}

/** One confirmed block in a search by height. */
export interface BlockView extends BlockMark {
  readonly shard: number
  readonly hash: string
  /** The block's first indexed transactions, at most 20. */
  readonly indexed: readonly TransactionSummary[]
}
