import type { Completion } from '../../counting/final-status.ts'
import type { BlockGas, DueArrivals } from '../../engine/driver.ts'
import type { Review, Surplus } from '../../result/chain-shape.ts'
import type { LoadFigures } from '../../result/result.ts'
import type { Share } from '../../workload/share.ts'
import type { Endpoint } from './endpoint.ts'

/**
 * The RPC of a chain with numbered blocks. Every method that asks an endpoint throws `RpcError`.
 */
export interface Chain {
  /** The maximum number of calls in one JSON-RPC batch that nodes accept by default. */
  readonly callsMax: number
  /** The least time between two polls of any endpoints, where a poll is dearer than JSON-RPC. */
  readonly pollGapMs?: number
  /**
   * Whether a node keeps an accepted transaction until a block has it, and accepts a repeat as new.
   */
  readonly keepsAccepted?: boolean
  /** Whether one node may refuse what another takes, as a follower does. */
  readonly hasOwnRefusals?: boolean
  identify(endpoint: Endpoint): Promise<Identity>
  /** The height of the newest block. */
  head(endpoint: Endpoint): Promise<number>
  /** The height of the oldest block that a node has. A chain may begin at any height. */
  earliest(endpoint: Endpoint): Promise<number>
  /** Whether a node says that it is still fetching the chain's blocks. */
  isSyncing(endpoint: Endpoint): Promise<boolean>
  /** Reads the newest block with a finality tag. Absent on a chain whose newest block is final. */
  tagged?(endpoint: Endpoint, tag: FinalityTag): Promise<BlockId>
  headers(endpoint: Endpoint, heights: readonly number[]): Promise<readonly Header[]>
  /**
   * Reads from an endpoint the outcomes of the transactions in each header's `ids`, or of its whole
   * block if it has no such list.
   */
  outcomes(endpoint: Endpoint, headers: readonly Header[]): Promise<readonly (readonly Outcome[])[]>
  submit(endpoint: Endpoint, transactions: readonly Encoded[]): Promise<readonly Answer[]>
  /** Encodes a transaction of a file. Absent on a chain without the profile `signed`. */
  encode?(bytes: Buffer): Encoded
  /** Checks that nodes serve all that a load needs. @throws {ChainInputError} */
  checkNodes?(endpoints: readonly Endpoint[]): Promise<void>
  /** Gives one generator's transactions, on a chain that takes them without a funder. */
  openSource?(share: Share): Source
  /**
   * Commits a few transactions before the load, and returns the milliseconds that the last took.
   * @throws {ChainInputError}
   */
  rehearse?(endpoints: readonly Endpoint[], share: Share, signal: AbortSignal): Promise<number>
  /** Looks back on a load, for blocks that have changed since and for deviations. */
  review?(
    endpoints: readonly Endpoint[],
    figures: LoadFigures,
    signal: AbortSignal,
  ): Promise<{
    readonly findings: readonly string[]
    readonly deviations: readonly string[]
    readonly extent: Review
  }>
  /** The writes that blocks have listed more often than they were submitted; only for a driver. */
  readonly surplus?: Surplus
  /** Aborted, with the error to report, when a user's code can make no more calls. */
  readonly broken?: AbortSignal
  close?(): void
}

/** The tags by which an EVM node names the blocks that will not be reorganised. */
export type FinalityTag = 'safe' | 'finalized'

/** A block's height and hash. */
export type BlockId = Pick<Header, 'height' | 'hash'>

export interface Identity {
  readonly chainId: string
  /** The hash of the first block; null if the node has pruned it. */
  readonly genesis: string | null
  /** The name and version that the node reports. */
  readonly client: string
}

export interface Header {
  readonly height: number
  readonly hash: string
  readonly parent: string
  readonly transactions: number
  /** The hashes of the block's transactions, on a chain whose headers list them. */
  readonly ids?: readonly string[]
  /** The block's timestamp in seconds, on an EVM chain. */
  readonly time?: number | undefined
  /** The block's gas figures; null on a chain whose headers have no gas. */
  readonly gas: BlockGas | null
}

/** A transaction of a block; `failure` is null if it succeeded. */
export interface Outcome {
  readonly id: string
  readonly failure: string | null
  /**
   * On an EVM chain: the transaction's logs, and the address of the contract that it has deployed.
   */
  readonly logs?: readonly RawLog[]
  readonly created?: `0x${string}` | undefined
}

/** An undecoded event log of an EVM contract, in lower-case hex. */
export interface RawLog {
  readonly address: `0x${string}`
  readonly topics: readonly `0x${string}`[]
  readonly data: `0x${string}`
}

/**
 * A node's response to a submitted transaction. Only `invalid` and `nonceUsed` can end the
 * transaction, and only if no node may hold it; otherwise the blocks decide.
 *
 * - `full`: the pool has no room. `fee`: its fee is too low for now. `other`: an unknown error.
 * - `limited`: a limit of the endpoint turned it away, or cut off its answer.
 * - `early`: it was refused by a node that may not have caught up yet.
 */
export type Answer =
  /** `isPromise`: the node vouches for a commit, so a copy could only hide a loss. */
  | { readonly kind: 'accepted'; readonly isPromise?: boolean }
  | {
      readonly kind:
        | 'known'
        | 'nonceUsed'
        | 'invalid'
        | 'full'
        | 'fee'
        | 'other'
        | 'limited'
        | 'early'
      readonly text: string
      /**
       * A node's original error message for a submitted transaction, with its numbers not masked.
       */
      readonly words?: string
    }

/** A transaction as the RPC takes it (`wire`), with its hash and its length. */
export interface Encoded {
  readonly id: string
  readonly wire: string
  readonly bytes: number
}

/** A signed transaction. Those of one `sender` go to one endpoint, in the order of `nonce`. */
export interface Signed extends Encoded {
  readonly sender: number
  readonly nonce: number
}

/** The supplier of signed transactions for consecutive runs on one chain. */
export interface Source {
  /**
   * Prepares a run of at most `count` transactions.
   * @returns why there can be no such run, as a sentence; null if there can.
   */
  begin(count: number, signal: AbortSignal): Promise<string | null>
  /** The next signed transaction; null when there are no more. */
  next(): Signed | null
  /** Frees the nonce of a transaction that no node holds. */
  giveBack(transaction: Signed): void
  /**
   * Reads the senders' next nonces after a block. Absent if their accounts are unknown.
   * @throws {RpcError}
   */
  readNonces?(
    endpoint: Endpoint,
    senders: readonly number[],
    height: number,
  ): Promise<readonly number[]>
  /** Gets the transactions that nodes may still hold after a run into blocks. */
  settle?(): Promise<unknown>
  /**
   * The hooks of an EVM application that generates a load's transactions itself. With one, a
   * transaction source is empty only while the application has generated nothing for its chain.
   */
  readonly application?: {
    /** The arrivals for which the application has drawn a transaction on this chain. */
    readonly due: DueArrivals
    /** Receives each block with the outcomes of all its transactions. */
    onBlock(block: { header: Header; seenMs: number }, outcomes: readonly Outcome[]): void
    /**
     * Passes each transaction's final status to an application's driver instead of the run's tally.
     */
    onEnd(id: string, completion: Completion): void
  }
}

/** Patterns that classify a node's error messages; the first match decides. */
export type ErrorPatterns = readonly (readonly [Exclude<Answer['kind'], 'accepted'>, RegExp])[]

/** Classifies a node's error message by the first pattern that matches it. */
export function classifySubmitError(error: string, words: ErrorPatterns): Answer {
  const kind = words.find(([, pattern]) => pattern.test(error))?.[0] ?? 'other'
  return { kind, words: error, text: maskNumbers(error) }
}

/** Replaces numbers and hashes by `N`, so that errors which differ only in those count together. */
export function maskNumbers(text: string): string {
  return text.replaceAll(/\b(?:0x[\da-f]+|[\da-f]{32,}|\d[\d.]*)/gi, 'N')
}
