import type { Purpose } from '@shardnet/protocol/consensus'
import type { LogRecord, PeerMessage, Seat } from '@shardnet/protocol/wire'
import type { Trace } from './trace.ts'
import type { ShardChain } from './shard-chain.ts'
import type { LargeScaleGenesis } from './genesis.ts'
import type { LargeScalePlan } from './plan.ts'
import type { ShardTally } from './tally.ts'

/** A message inside a shard: all receivers get the same object, which nobody changes. */
export interface MemberFrame {
  readonly input: { readonly kind: 'message'; readonly from: number; readonly message: PeerMessage }
  readonly purpose: Purpose
  /** The length on the wire of a message between members of a shard. */
  readonly bytes: number
}

/** A frame on its way to another shard, which may run in another thread. */
export interface CrossFrame {
  readonly from: Seat
  readonly to: Seat
  readonly arrivesAtMs: number
  readonly bytes: Uint8Array
}

/**
 * Hooks that observe one member's received frames, bundle pushes and log records, and can drop its
 * messages.
 */
export interface MemberTap {
  received(frame: MemberFrame): void
  receivedAcross(frame: CrossFrame): void
  pushed(to: Seat): void
  logged(record: LogRecord): void
  /** Returns whether to drop a message that the member sends to its committee. */
  loses(message: PeerMessage): boolean
}

/** Counters of a shard's steps, frames, refusals and skipped views since the start of the run. */
export interface Activity {
  steps: number
  /** Frames sent, by kind of message. */
  readonly frames: Partial<Record<PeerMessage['kind'], number>>
  /** Refusals of messages, by kind and code; honest validators should cause few. */
  readonly refusals: Record<string, number>
  skippedViews: number
}

/** The interface through which simulated members and clients use their shard. */
export interface ShardContext {
  readonly plan: LargeScalePlan
  readonly genesis: LargeScaleGenesis
  readonly shard: number
  readonly chain: ShardChain
  readonly tally: ShardTally
  readonly trace: Trace
  readonly activity: Activity
  /**
   * Delivers a frame to a member of this shard. Its last byte leaves the sender's uplink at
   * `sentMs`.
   */
  deliver(to: number, frame: MemberFrame, sentMs: number): void
  deliverAcross(from: number, to: Seat, bytes: Uint8Array, sentMs: number): void
}
