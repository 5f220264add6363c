import { createHash } from 'node:crypto'
import type { Fault } from '../../api/fault.ts'
import type { ClusterPrice } from '../../api/observations.ts'
import type { FaultStatus } from '../../api/fault-status.ts'
import type { ShardStatus, TestnetStatus } from '../../api/testnet-status.ts'
import type { Testnet } from '../../api/testnet.ts'
import type { ShardPlan } from '../network/shard-plan.ts'

/** One observation of a testnet under load. */
export interface Sight {
  /** Identifies the observing operator process. */
  readonly observer: string
  readonly nowMs: number
  readonly spec: Testnet['spec']
  /** `metadata.generation` of the Testnet. */
  readonly revision: number
  readonly status: TestnetStatus
  /** The Shards of the network that serves. */
  readonly sets: readonly { readonly plan: ShardPlan; readonly status: ShardStatus }[]
  /** The clusters of these Shards; the hub's own has an empty name unless a Cluster names it. */
  readonly clusters: readonly ClusterPrice[]
  /** The pods by cluster name; null if this observation did not list them. */
  readonly censuses: ReadonlyMap<string, Census> | null
  readonly faults: readonly SeenFault[]
}

/** The validators' pods in one cluster and their machines, or why they could not be seen. */
export type Census =
  | { readonly problem: string }
  | {
      readonly version: string | null
      readonly pods: ReadonlyMap<string, SeenPod>
      /** One for each node that has a pod; null where nodes cannot be read. */
      readonly machines: readonly (Machine | null)[]
    }

export interface SeenPod {
  readonly createdMs: number
  readonly isReady: boolean
  /** When `isReady` last changed; null where the pod does not say. */
  readonly changedMs: number | null
  /** The last end of its container. */
  readonly lastEnd: { readonly atMs: number; readonly reason: string } | null
  readonly digest: string | null
}

export interface Machine {
  /** Its instance type, processors and memory. */
  readonly text: string
  readonly region: string | null
}

export interface SeenFault {
  readonly name: string
  readonly uid: string
  readonly spec: Fault['spec']
  readonly status: FaultStatus
  /** It is one of the LoadTest's `faults`. */
  readonly isPlanned: boolean
}

/** Shortens a text to `charactersMax`, with a hash so that different texts stay different. */
export function bounded(text: string, charactersMax: number): string {
  if (text.length <= charactersMax) return text
  const hash = createHash('sha256').update(text).digest('hex').slice(0, 8)
  return `${text.slice(0, charactersMax - 10)}… ${hash}`
}

/** A value of a manifest on one line, the same in whatever order its fields came. */
export function manifestValueText(value: unknown): string {
  if (value === undefined) return 'none'
  if (Array.isArray(value)) return `[${value.map(manifestValueText).join(', ')}]`
  if (typeof value === 'string') return value
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  const fields = Object.entries(value).map(
    ([name, inner]) => `${name}: ${manifestValueText(inner)}`,
  )
  return fields.length === 0 ? 'none' : `{${fields.sort().join(', ')}}`
}

/** The name of a cluster for people. */
export function witnessedClusterName(name: string): string {
  return name === '' ? 'the hub’s cluster' : name
}
