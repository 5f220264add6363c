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
  /** Its length on the wire. */
  readonly bytes: number
}

/** A frame on its way to another shard, which may run in another thread. */
export interface CrossFrame {
  readonly from: Seat
  readonly to: Seat
  readonly arrivesAtMs: number
  readonly bytes: Uint8Array
}

/** Hears what one member gets, whom it pushes bundles to, and what it writes to its log. */
export interface MemberTap {
  received(frame: MemberFrame): void
  receivedAcross(frame: CrossFrame): void
  pushed(to: Seat): void
  logged(record: LogRecord): void
  /** Whether a message that it sends to its committee is lost on the way. */
  loses(message: PeerMessage): boolean
}

/** What the validators of a shard have done, from the start. */
export interface Activity {
  steps: number
  /** Frames sent, by kind of message. */
  readonly frames: Partial<Record<PeerMessage['kind'], number>>
  /** Refusals of messages, by kind and code; honest validators should cause few. */
  readonly refusals: Record<string, number>
  skippedViews: number
}

/** A shard, as its members and their clients need it. */
export interface ShardContext {
  readonly plan: LargeScalePlan
  readonly genesis: LargeScaleGenesis
  readonly shard: number
  readonly chain: ShardChain
  readonly tally: ShardTally
  readonly trace: Trace
  readonly activity: Activity
  /** The last byte has left the sender's uplink at `sentMs`. */
  deliver(to: number, frame: MemberFrame, sentMs: number): void
  deliverAcross(from: number, to: Seat, bytes: Uint8Array, sentMs: number): void
}
