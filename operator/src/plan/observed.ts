import type { NetworkPlan } from './network-plan.ts'
import type { ShardPlan } from './shard-plan.ts'

/** The observed state of one set: the validators of one shard in one cluster. */
export interface ObservedShard {
  /** What the set was last told to be. */
  readonly plan: ShardPlan
  /** Validators that are up and have caught up. */
  readonly readyValidators: number
  /** It is being removed. */
  readonly isGoing?: boolean
  /**
   * Validators of it that may be taken down at a time, as it was told last. Left out, its share of
   * f.
   */
  readonly maxUnavailable?: number | undefined
  /** Some of its validators are on machines that are to be emptied. */
  readonly isDraining?: boolean
}

/** The observed state of a network generation whose genesis exists. */
export interface ObservedGeneration {
  readonly network: NetworkPlan
  readonly shards: readonly ObservedShard[]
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
  /** Since the testnet was asked for. */
  readonly ageMs: number
  /**
   * Highest generation that was ever made, gone ones included: none is made twice. Left out, the
   * newest one there is.
   */
  readonly lastGeneration?: number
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
