import type { Member } from '@shardnet/node/observe'
import type { Shard } from '../../api/shard.ts'
import type { ShardStatus } from '../../api/testnet-status.ts'
import type { PodProblem } from '../kubernetes/pod-problem.ts'
import type { RecoveryPhase } from './recovery.ts'
import type { ReshardingReport } from './shard-phase.ts'

/** A summary of a Shard's StatefulSet: its pod counts, image and revision. */
export interface SetReport {
  /** The number of pods, including those that are shutting down. */
  readonly pods?: number
  readonly ready: number
  readonly updated: number
  /** Whether the StatefulSet's status reflects its latest spec. */
  readonly isCurrent: boolean
  /** The image in the StatefulSet's pod template. */
  readonly image?: string | undefined
  /** The revision of the StatefulSet's current pod template. */
  readonly revision?: string | undefined
}

/** A shard's height, lag, commit rate and latency, computed from its validators' answers. */
export interface Figures {
  readonly height: number | null
  readonly lag: number | null
  readonly accounts?: number | undefined
  readonly committedPerSecond: number | null
  readonly epochStartHeight?: number | undefined
  /**
   * The p99 of batch commit latency, as the bound of a histogram bucket: 99 % took less, unless
   * `isP99Above`.
   */
  readonly p99Ms: number | null
  readonly isP99Above?: boolean
  readonly lastCommitMs: number | null
}

export const NO_FIGURES: Figures = {
  height: null,
  lag: null,
  committedPerSecond: null,
  p99Ms: null,
  lastCommitMs: null,
}

/** The member's latest round of polls of a Shard. Times are Unix milliseconds. */
export interface Polls {
  readonly atMs: number
  readonly members: readonly Member[]
  /**
   * Whether a validator of the Shard has answered in this round of status polls or an earlier one.
   */
  readonly wasAnswered: boolean
  /** When the number of a Shard's ready pods last changed. */
  readonly podsSinceMs: number
}

/**
 * The configuration number and the committee's pods of a shard with drawn seats; empty for other
 * shards, and while they are unknown.
 */
export type SeatsReport = Pick<ShardStatus, 'configuration' | 'committee'>

/** The observations from which a Shard's status is computed. */
export interface ShardSnapshot {
  readonly shard: Shard
  /** The StatefulSet's summary; null while there is no StatefulSet. */
  readonly set: SetReport | null
  readonly podProblem: PodProblem | null
  /** The name of the Shard's Cluster; undefined if the hub runs there too. */
  readonly remoteCluster?: string | undefined
  readonly figures: Figures
  /** The latest round of status polls of a Shard's validators; null until a validator was asked. */
  readonly polls: Polls | null
  /** The recovery phase of the first validator that lost its disk and does not vote again yet. */
  readonly recovery: RecoveryPhase | null
  readonly exposedValidators: NonNullable<ShardStatus['exposedValidators']>
  readonly isDraining: boolean
  readonly resharding?: ReshardingReport
  readonly seats?: SeatsReport
  readonly links?: Pick<ShardStatus, 'unreachable' | 'absentValidators'>
  readonly places?: Pick<ShardStatus, 'machines' | 'zones'>
  readonly before: ShardStatus
  /** The image to use if the Shard names none, from `resolveDefaultImage`. */
  readonly defaultImage: string
}
