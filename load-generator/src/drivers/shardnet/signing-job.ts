import type { NetworkFacts } from '../../common/network.ts'
import type { PlanRows } from './plan-row.ts'

/** The network that transactions are signed for. */
export type SignedFor = Pick<NetworkFacts, 'networkId' | 'shards'>

/** The settings with which a signing worker is started. */
export interface SigningSettings {
  /** The account table in rows of 64 bytes, shared between the workers. */
  readonly accountTable: SharedArrayBuffer
  /** The length in bytes of the longest payload of any transaction to sign. */
  readonly payloadBytesMax: number
  readonly fee: number
  readonly seed: number
}

/**
 * One job of a signing worker: rows of a plan, with the payers' ed25519 seeds (32 bytes each) in
 * the same order. A deal has two seeds.
 */
export interface SigningJob {
  /**
   * The network that the transactions are signed for. Each signing job names it, so that workers
   * and their keys outlast a resharding.
   */
  readonly network: SignedFor
  readonly rows: PlanRows
  readonly seeds: Uint8Array<ArrayBuffer>
}

/** An encoded transaction whose signature is yet to be written, and its payer's account. */
export interface Unsigned {
  readonly payer: number
  readonly transaction: Uint8Array
}

/** A job of a signing worker whose transactions are encoded already, with their payers' seeds. */
export interface EncodedJob extends Omit<SigningJob, 'rows'> {
  readonly unsigned: readonly Unsigned[]
}
