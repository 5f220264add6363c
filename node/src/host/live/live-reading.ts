import type { Configurations } from '@shardnet/protocol/membership'
import type { PeerAnswer, ValidatorIdentity, ValidatorStatus } from '../common/validator-status.ts'
import type { LiveRecord } from './live-stats.ts'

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
