import type { NetworkFacts } from '../../network.ts'
import type { PlanRows } from './plan-row.ts'

/** The network that transactions are signed for. */
export type SignedFor = Pick<NetworkFacts, 'networkId' | 'shards'>

/** What a signing worker is started with. */
export interface SigningSettings {
  /** Shared, not copied: rows of 64 bytes. */
  readonly accountTable: SharedArrayBuffer
  /** Longest payload of any transaction. */
  readonly payloadBytesMax: number
  readonly fee: number
  readonly seed: number
}

/**
 * Rows of a plan with the payers' ed25519 seeds (32 bytes each) in the same order; a deal has two.
 */
export interface SigningJob {
  /** With each job, so that the workers and their keys outlast a resharding. */
  readonly network: SignedFor
  readonly rows: PlanRows
  readonly seeds: Uint8Array<ArrayBuffer>
}
