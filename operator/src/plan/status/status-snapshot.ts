import type { RpcNodeReport } from '@shardnet/rpc-node/description'
import type { ShardStatus, TestnetStatus } from '../../api/testnet-status.ts'
import type { Testnet } from '../../api/testnet.ts'
import type { Cause } from '../kubernetes/conditions.ts'
import type { HubPlan, ObservedCluster } from '../testnet/hub-plan.ts'
import type { ShardPlan } from '../network/shard-plan.ts'

/** One Shard object of a testnet, with the status that its member reports. */
export interface ReportedShard {
  readonly plan: ShardPlan
  readonly status: ShardStatus
  /** Whether a Shard's status describes its latest spec. */
  readonly isReported: boolean
  /** The age of the Shard object. */
  readonly ageMs: number
}

/** A Fault that is injected now. */
export interface ActiveFault {
  readonly name: string
  readonly action: string
  readonly endMs: number
}

/** The hub's outgoing address, which exposed validators do not admit; null if it is unknown. */
export interface Lockout {
  readonly address: string | null
}

/** The plan and observations from which a Testnet's status is computed. */
export interface StatusSnapshot {
  readonly desired: Testnet
  readonly hub: HubPlan
  /** Shards of the wanted generation. */
  readonly shards: readonly ReportedShard[]
  /** The testnet's Shards of all generations but the wanted one. */
  readonly older?: readonly ReportedShard[]
  readonly faults?: readonly ActiveFault[]
  /**
   * The problem that holds up a ceremony or the registration of a new key, in a testnet without a
   * dealer.
   */
  readonly keyProblem?: Cause | undefined
  /** The reason why the API server refuses the RPC node's pod. */
  readonly rpcProblem?: Cause | undefined
  /** The RPC node's report: null if it does not answer, and absent if the hub has not asked. */
  readonly rpcReport?: RpcNodeReport | null | undefined
  /** Set if the RPC node misses another cluster's validators, which may be refusing it. */
  readonly lockout?: Lockout | undefined
  /** The name of the hub's own cluster, where the RPC node runs, if it has one. */
  readonly hubCluster?: string | null | undefined
  readonly clusters: readonly (ObservedCluster & { readonly pricePerHour: number | null })[]
  /** The id of the serving network; null until its genesis exists. */
  readonly networkId: string | null
  /**
   * When the predecessor of the serving network stopped in the resharding, in Unix milliseconds, if
   * that was recorded.
   */
  readonly stoppedAtMs?: number | undefined
  readonly image: string
  readonly before: TestnetStatus
  readonly nowMs: number
}

/** All Shards of the generation that serves. */
export function servingShards({
  hub,
  shards,
  older = [],
}: StatusSnapshot): readonly ReportedShard[] {
  const { generation } = hub.plan.serving
  return [...shards, ...older].filter(({ plan }) => plan.network.generation === generation)
}

/** The numbers of the generations that serve or are wanted. */
export function listKeptGenerations({ hub }: StatusSnapshot): ReadonlySet<number> {
  const networks = [hub.plan.serving, ...hub.plan.sets.map(({ network }) => network)]
  return new Set(networks.map(({ generation }) => generation))
}

/** The Shards of the generations that serve or are wanted. */
export function listKeptShards(snapshot: StatusSnapshot): readonly ReportedShard[] {
  const { shards, older = [] } = snapshot
  const kept = listKeptGenerations(snapshot)
  return [...shards, ...older.filter(({ plan }) => kept.has(plan.network.generation))]
}

/**
 * A member's findings about its Shard. The hub decides by their reasons, and only quotes their
 * messages. They travel as conditions, which operators of every version can read: one that meets an
 * unknown field in a status discards the whole status.
 */
export function readMemberReport({ status: { conditions = [] } }: ReportedShard): {
  readonly availability: Cause | undefined
  readonly problem: Cause | undefined
} {
  return {
    availability: conditions.find(({ type }) => type === 'Available'),
    problem: conditions.find(({ type, status }) => type === 'Degraded' && status === 'True'),
  }
}
