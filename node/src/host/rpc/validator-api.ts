import type { ReadParams, RpcMethod, WrittenNotice, WrittenResult } from '@shardnet/client/rpc'
import type {
  ClientConnection,
  Submission,
  SubmitAnswer,
} from '../../runtime/batches/submission.ts'
import type { CommitNotice } from '../../runtime/chain/final-block.ts'
import type { ValidatorIdentity, ValidatorStatus } from '../common/validator-status.ts'

/**
 * The methods that only read. They return a result that is in memory at once. For one that has to
 * be fetched they return a function that writes the result: that takes time of the thread that
 * votes, so it waits for the client's turn.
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

/** A block got its prepare certificate: soft, may still be skipped. */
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
  /** How far a join or a standby is, as a sentence; null without one. */
  joining(): string | null
  /** The predecessor's decision for this network, an epoch link as hexadecimal text; or null. */
  succession(): string | null
  submit(submission: Submission): SubmitAnswer
  /** How many more transactions of `length` bytes the client should submit for now. */
  roomFor(client: ClientConnection, length: number): number
  /** Resolves when `shardnet_fetchState` has a snapshot for this successor, or after `waitMs`. */
  awaitOffer(successor: string, waitMs: number): Promise<void>
  readonly lookups: Lookups
  /** The first notice from a height on that is still in memory; there is no gap after it. */
  eventFrom(height: number): CommitNotice | null
  event(height: number): CommitNotice | null
  /** In order of height, without a gap. Unless it is passive, it keeps an idle shard awake. */
  subscribeCommits(listener: (notice: CommitNotice) => void, isPassive?: boolean): Unsubscribe
  subscribePrepared(listener: (notice: PreparedNotice) => void): Unsubscribe
}
