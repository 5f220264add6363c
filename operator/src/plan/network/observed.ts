import type { AttemptRecord, CutRecord, DrainRequest, ProvedDrain } from '../../api/resharding.ts'
import type { Regions } from '../../api/regions.ts'
import type { Testnet } from '../../api/testnet.ts'
import type { NetworkPlan, OriginFacts } from './network-plan.ts'
import type { ShardPlan } from './shard-plan.ts'

/** The observed state of one set: the validators of one shard in one cluster. */
export interface ObservedShard {
  /** The plan that was last applied to a set of validators. */
  readonly plan: ShardPlan
  /** The number of validators that are up and have caught up. */
  readonly readyValidators: number
  /** Whether the validator set's shard was seen to commit; absent where nobody monitors that. */
  readonly isCommitting?: boolean | undefined
  /** Whether a successor's shard was seen to have a block that can hold transactions. */
  readonly hasResumed?: boolean | undefined
  /** The number of a successor's validators that stand by for the ledger. */
  readonly standbyValidators?: number | undefined
  /** A sentence that says why one of the set's validators does not stand by yet. */
  readonly waitsFor?: string | undefined
  /** The number of accounts in a shard's state, as a validator reported it. */
  readonly accounts?: number | undefined
  /** The drain request that the last `requestDrain` action gave a set of validators. */
  readonly drainRequest?: DrainRequest | undefined
  /**
   * The latest proved resharding drain of a validator set's shard. Shard 0 must keep it after the
   * drain request is withdrawn.
   */
  readonly drain?: ProvedDrain | undefined
  /** Whether a set of validators is being deleted. */
  readonly isGoing?: boolean
  /** The disruption budget that was last applied to the set; by default its part of f. */
  readonly maxUnavailable?: number | undefined
  /** The number of the validator set's members that other clusters can reach, as last applied. */
  readonly exposedValidators?: number | undefined
  /** Whether some validators of the set are on Kubernetes nodes that are being drained. */
  readonly isDraining?: boolean
}

/** The observed state of a network generation whose genesis exists, or is being made. */
export interface ObservedGeneration {
  readonly network: NetworkPlan
  readonly networkId: string
  /**
   * A message that says why the generation's genesis ceremony is waiting. While it is set,
   * `networkId` is meaningless.
   */
  readonly ceremony?: string | undefined
  readonly shards: readonly ObservedShard[]
  /**
   * The placement of validators in clusters that the generation was created with. Left out, its
   * sets are those that were observed.
   */
  readonly placement?: Testnet['spec']['placement'] | undefined
  /** The regions that the generation emulates. Only a local testnet has any. */
  readonly regions?: Regions | undefined
  /**
   * The fields in which the Testnet overrode a derived default when the generation was created
   * (`listOverriddenFields`). Left out, every field that the Testnet does not set keeps its value.
   */
  readonly overridden?: readonly string[] | undefined
  /** A successor's latest attempt to take over the ledger, as `recordAttempt` stored it. */
  readonly attempt?: AttemptRecord | undefined
  /**
   * The result of the check that a successor began with its predecessor's final state. Set only in
   * a cluster, once the successor has served.
   */
  readonly cut?: CutRecord | undefined
  /**
   * Why no resharding request can be signed for the generation, as a clause such as `its root
   * Secret was replaced`.
   */
  readonly cannotReshard?: string | undefined
  /**
   * Whether the generation's removal has begun. That is never undone, or a deleted validator set
   * would be activated twice.
   */
  readonly isEnding?: boolean
}

/** The observed state of a testnet, as input to `planTestnet`. */
export interface ObservedTestnet {
  /** The generations that exist, oldest first. */
  readonly generations: readonly ObservedGeneration[]
  /** Set if generation 1 begins with another network's snapshots, as only a local testnet can. */
  readonly origin?: OriginFacts | undefined
  /**
   * When the testnet was created or, locally, last launched, in Unix milliseconds. New chain ids
   * derive from it.
   */
  readonly launchedAtMs?: number
  /** Milliseconds since the testnet was created or, locally, last launched. */
  readonly ageMs: number
  /**
   * The highest generation number ever used, so that none is reused; by default the newest one's.
   */
  readonly lastGeneration?: number
  /** A counter of the Testnet's edits. A stalled resharding is retried when it grows. */
  readonly revision?: number
  /** The number of a predecessor that the user allows to be removed without a passed cut check. */
  readonly discarded?: number | undefined
  /**
   * The generation before which the RPC node needs no more blocks: 0 while it does not say, and
   * absent if the testnet has no RPC node.
   */
  readonly rpcGeneration?: number | undefined
  /** Whether the Testnet was deleted. Everything of it is then removed, even if it is paused. */
  readonly isDeleted?: boolean
  /** Whether a fault that was injected into the testnet has yet to be undone. */
  readonly hasFaults?: boolean
  /** Whether a validator has yet to give up a volume claim that is deleted. */
  readonly hasDeletedClaims?: boolean
  /**
   * Milliseconds for which the testnet has committed no transaction; 0 where nobody measures that.
   */
  readonly idleMs: number
  /**
   * The recorded reason for the testnet's takedown. It is needed once some validator sets are gone,
   * and the reason can no longer be observed.
   */
  readonly ended?: string | undefined
}

/** The observed state of a new testnet, of which nothing exists yet. */
export const NOTHING_OBSERVED: ObservedTestnet = { generations: [], ageMs: 0, idleMs: 0 }
