import type { PlanRows } from './plan-row.ts'

/** What a signing worker is started with. */
export interface SigningSettings {
  readonly networkId: string
  /** Shared, not copied: rows of 64 bytes. */
  readonly accountTable: SharedArrayBuffer
  readonly shards: number
  readonly accountsPerShard: number
  /** Longest payload of any transaction. */
  readonly payloadBytesMax: number
  readonly fee: number
  readonly seed: number
}

/**
 * Rows of a plan with the payers' ed25519 seeds (32 bytes each) in the same order; a deal has two.
 */
export interface SigningJob {
  readonly rows: PlanRows
  readonly seeds: Uint8Array<ArrayBuffer>
}
