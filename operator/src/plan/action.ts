import type { AttemptRecord, DrainRequest } from '../api/resharding.ts'
import type { NetworkPlan } from './network-plan.ts'
import type { ShardPlan } from './shard-plan.ts'

/** One idempotent step of a plan, which the local or the Kubernetes backend executes. */
export type Action =
  /** Make genesis and keys of a generation: a successor's, if it names a `predecessor`. */
  | { readonly kind: 'createNetwork'; readonly network: NetworkPlan }
  /** Make a set of validators be what the plan says: new, or changed in what is not genesis. */
  | {
      readonly kind: 'applyShard'
      readonly shard: ShardPlan
      /** Of it, validators that may be taken down at a time. Left out, its share of f. */
      readonly maxUnavailable?: number
    }
  /**
   * Store an attempt durably with the successor `network`; it is observed as its `attempt`. This
   * has to fail if record or removal mark of that generation changed since they were observed.
   */
  | {
      readonly kind: 'recordAttempt'
      readonly network: NetworkPlan
      readonly record: AttemptRecord
    }
  /**
   * Sign a request and its cancel, and give both to a set of the predecessor; it is observed as its
   * `drainRequest`. The set then proves its shard's drain and, in shard 0, submits what
   * `drainSubmission` says. Null withdraws a request that is over.
   */
  | {
      readonly kind: 'requestDrain'
      readonly shard: ShardPlan
      readonly request: DrainRequest | null
    }
  /** Stop a set of validators; afterwards keep its data or not. */
  | { readonly kind: 'removeShard'; readonly shard: ShardPlan; readonly data: 'Delete' | 'Retain' }
  /** Forget a generation that has no sets any more. */
  | {
      readonly kind: 'removeNetwork'
      readonly network: NetworkPlan
      readonly data: 'Delete' | 'Retain'
    }

/** A condition of the testnet that follows from the plan, without timestamps. */
export interface PlannedCondition {
  readonly type: 'Ready' | 'Progressing' | 'Degraded'
  readonly status: 'True' | 'False'
  /** CamelCase. */
  readonly reason: string
  readonly message: string
}
