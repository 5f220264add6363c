import type { ReadParams, RpcMethod, WrittenNotice, WrittenResult } from '@shardnet/client/rpc'
import type { Configurations } from '@shardnet/protocol/membership'
import type { Hash } from '@shardnet/protocol/primitives'
import type { Seat } from '@shardnet/protocol/wire'
import type { Submission, SubmitAnswer } from '../../runtime/batches/submission.ts'
import type { CommitNotice } from '../../runtime/chain/final-block.ts'
import type { LiveRecord } from '../live/live-stats.ts'

/** What never changes while a validator has one seat. */
export interface ValidatorIdentity {
  readonly networkId: Hash
  /** Its place in the genesis, by which it is addressed. */
  readonly id: Seat
  /** With `validator`, the seat that it has. */
  readonly shard: number
  readonly validator: number
  readonly shards: number
  readonly validatorsPerShard: number
  readonly softwareVersion: string
}

/** The state of the validator. `notReady` is for people, and `/readyz` is 503 with it. */
export type ValidatorStatus = Readonly<
  Omit<WrittenResult<'shardnet_status'>, keyof ValidatorIdentity>
>

/** One other validator as this one sees it. */
export type PeerAnswer = Readonly<WrittenResult<'shardnet_getPeers'>[number]>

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
  /** How far a join or a standby is, as a sentence; null without one. */
  joining(): string | null
  /** The predecessor's decision for this network, an epoch link as hexadecimal text; or null. */
  succession(): string | null
  submit(submission: Submission): SubmitAnswer
  /** Resolves when `shardnet_fetchState` has a snapshot for this successor, or after `waitMs`. */
  awaitOffer(successor: string, waitMs: number): Promise<void>
  readonly lookups: Lookups
  /** What the live page shows. */
  live(): LiveReading
  /** The first notice from a height on that is still in memory; there is no gap after it. */
  eventFrom(height: number): CommitNotice | null
  event(height: number): CommitNotice | null
  /** In order of height, without a gap. */
  subscribeCommits(listener: (notice: CommitNotice) => void): Unsubscribe
  subscribePrepared(listener: (notice: PreparedNotice) => void): Unsubscribe
}

/** Messages on their way from this shard to another one. */
export interface OutboxReading {
  readonly shard: number
  readonly inFlight: number
}

/** Everything that the live page shows, as the validator knows it at one moment. */
export interface LiveReading {
  readonly identity: ValidatorIdentity
  readonly status: ValidatorStatus
  /** Wall clock, for people. */
  readonly timeMs: number
  /** Milliseconds without a block after which the shard counts as stalled. */
  readonly stallAfterMs: number
  readonly record: LiveRecord
  readonly peers: readonly PeerAnswer[]
  /** Absent without reconfiguration. */
  readonly configurations?: Pick<Configurations, 'at' | 'idAt' | 'seatOf'> | undefined
  readonly outboxes: readonly OutboxReading[]
}
