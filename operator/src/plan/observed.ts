import type { AttemptRecord, CutRecord, DrainRequest, ProvedDrain } from '../api/resharding.ts'
import type { Testnet } from '../api/testnet.ts'
import type { NetworkPlan } from './network-plan.ts'
import type { ShardPlan } from './shard-plan.ts'

/** The observed state of one set: the validators of one shard in one cluster. */
export interface ObservedShard {
  /** What the set was last told to be. */
  readonly plan: ShardPlan
  /** Validators that are up and have caught up. */
  readonly readyValidators: number
  /** Its shard was seen to commit, whoever sits there. Left out where nobody watches that. */
  readonly isCommitting?: boolean | undefined
  /** Validators of a successor whose status has the standby phase `standingBy`. */
  readonly standbyValidators?: number | undefined
  /** What one of its other validators in standby waits for, as a sentence. */
  readonly waitsFor?: string | undefined
  /** Accounts in its shard's state, as a validator reported them. */
  readonly accounts?: number | undefined
  /** What the last `requestDrain` gave it. */
  readonly drainRequest?: DrainRequest | undefined
  /** Its shard's latest proved drain. That of shard 0 has to outlast the request. */
  readonly drain?: ProvedDrain | undefined
  /** It is being removed. */
  readonly isGoing?: boolean
  /**
   * Validators of it that may be taken down at a time, as it was told last. Left out, its share of
   * f.
   */
  readonly maxUnavailable?: number | undefined
  /** How many of its validators other clusters can reach, as it was told last. */
  readonly gateways?: number | undefined
  /** Some of its validators are on machines that are to be emptied. */
  readonly isDraining?: boolean
}

/** The observed state of a network generation whose genesis exists, or is being made. */
export interface ObservedGeneration {
  readonly network: NetworkPlan
  readonly networkId: string
  /** What its genesis ceremony waits for, as sentences. Meanwhile `networkId` means nothing. */
  readonly ceremony?: string | undefined
  readonly shards: readonly ObservedShard[]
  /** The placement that it was created with. Left out, its sets are those that were observed. */
  readonly placement?: Testnet['spec']['placement'] | undefined
  /** Of a successor: what the last `recordAttempt` stored. */
  readonly attempt?: AttemptRecord | undefined
  /** Of a successor in a cluster that has served: the check of its cut. */
  readonly cut?: CutRecord | undefined
  /** Why no request can be signed for it, as a clause such as `its root Secret was replaced`. */
  readonly cannotReshard?: string | undefined
  /**
   * Its removal has begun, whatever is wanted since: a set that is gone would be activated a second
   * time.
   */
  readonly isEnding?: boolean
}

/** The observed state of a testnet, as input to `planTestnet`. */
export interface ObservedTestnet {
  /** Oldest first. */
  readonly generations: readonly ObservedGeneration[]
  /**
   * If generation 1 begins with snapshots of another network, which only a local testnet can: the
   * shards for which that network's accounts were made.
   */
  readonly origin?: { readonly fundedShards: number } | undefined
  /** Since the testnet was asked for. */
  readonly ageMs: number
  /**
   * Highest generation that was ever made, gone ones included: none is made twice. Left out, the
   * newest one there is.
   */
  readonly lastGeneration?: number
  /** Grows with each edit of the Testnet. A stalled resharding is tried again when it does. */
  readonly revision?: number
  /** A predecessor that the user gives up, although the check of its cut has not passed. */
  readonly discarded?: number | undefined
  /** The testnet was deleted: everything of it goes, paused or not. */
  readonly isDeleted?: boolean
  /** For how long it was seen to commit no transaction; 0 where nobody measures it. */
  readonly idleMs: number
  /**
   * Why it was said to end, once some of it is gone: what is left has no figures that could say so
   * again.
   */
  readonly ended?: string | undefined
}

/** The observed state of a new testnet, of which nothing exists yet. */
export const NOTHING_OBSERVED: ObservedTestnet = { generations: [], ageMs: 0, idleMs: 0 }
