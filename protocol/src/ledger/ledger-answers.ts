import type { Hash } from '../primitives/hash.ts'
import type { PairState } from '../wire/import-bundle.ts'

/** Messages of a pair with what proves them under the outbox root of one executed height. */
export interface BundleRange {
  readonly pair: PairState
  readonly pairPath: readonly Hash[]
  readonly first: number
  readonly count: number
  readonly messages: Uint8Array
  readonly proof: readonly Hash[]
}

/** Where the shard's money is, for the supply equation. */
export interface SupplyParts {
  readonly balances: bigint
  readonly escrows: bigint
  readonly totalOut: readonly bigint[]
  readonly totalIn: readonly bigint[]
}
