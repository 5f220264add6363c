import type { ReadParams, RpcMethod, WrittenNotice, WrittenResult } from '@shardnet/client/rpc'
import type {
  ClientConnection,
  Submission,
  SubmitAnswer,
} from '../../runtime/batches/submission.ts'
import type { CommitNotice } from '../../runtime/chain/final-block.ts'
import type { ValidatorIdentity, ValidatorStatus } from '../common/validator-status.ts'

/**
 * The handlers of the read-only RPC methods. They return a result that is in memory at once. For
 * one that has to be fetched they return a function that writes the result: that takes time of the
 * thread that votes, so it waits for the client's turn.
 */
export type Lookups = {
  readonly [M in LookupMethod]: (
    params: ReadParams<M>,
  ) => WrittenResult<M> | Promise<() => WrittenResult<M>>
}
export type LookupMethod = Exclude<
  RpcMethod,
  'shardnet_sendTransaction' | 'shardnet_getEndpoints' | 'shardnet_callSigned'
>

/**
 * The notice that a block has its prepare certificate. The block is not final, and may still be
 * skipped.
 */
export type PreparedNotice = Readonly<WrittenNotice<'prepared'>>

/** Ends a subscription; calling it twice is harmless. */
export type Unsubscribe = () => void

/** Everything that the RPC server needs from the validator. */
export interface ValidatorApi {
  readonly identity: ValidatorIdentity
  status(): ValidatorStatus
  /** Keeps the shard from sleeping before its next block, because a client may ask again. */
  keepAwake(): void
  /** Resolves once the log's files hold every block that was committed, or the log has failed. */
  syncLog(): Promise<void>
  /** Describes the progress of a join or a standby in a sentence; null without one. */
  joining(): string | null
  /** The predecessor's decision for this network, an epoch link as hexadecimal text; or null. */
  succession(): string | null
  submit(submission: Submission): SubmitAnswer
  /**
   * Returns the number of further transactions of `length` bytes that the client may submit for
   * now.
   */
  roomFor(client: ClientConnection, length: number): number
  /**
   * Resolves when `shardnet_fetchState` has a snapshot for a successor network, or after a timeout.
   */
  awaitOffer(successor: string, waitMs: number): Promise<void>
  /** Resolves when a request of `shardnet_fetchCopy` is due, or after a timeout. */
  awaitCopy(request: Uint8Array, successor: string, waitMs: number): Promise<void>
  readonly lookups: Lookups
  /** The first commit notice from a height on that is still in memory; there is no gap after it. */
  eventFrom(height: number): CommitNotice | null
  event(height: number): CommitNotice | null
  /**
   * Calls the listener with each new commit, in order of height and without a gap. Unless the
   * subscription is passive, it keeps an idle shard awake.
   */
  subscribeCommits(listener: (notice: CommitNotice) => void, isPassive?: boolean): Unsubscribe
  subscribePrepared(listener: (notice: PreparedNotice) => void): Unsubscribe
}
