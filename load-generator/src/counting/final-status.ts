import type { LegEnds } from './kind-latencies.ts'

/**
 * The final status of a transaction; every transaction that was sent gets exactly one.
 *
 * - `committed`: it took effect in every shard that it touches.
 * - `failed`: a block ordered it with another result, or its deal did not settle; `code` names it.
 *   `foundNoRoom` is set for a deal that was refused because its shard was busy.
 * - `refused`: the validators did not admit it, for the permanent reason `code`.
 * - `expired`: its validity ended, and no block had ordered it.
 * - `lost`: it had its full time, its shards could be seen, and none of these became known.
 *   `answer` is the refusal with which a node last answered it, if one did.
 * - `unobserved`: the generator cannot tell: it did not see enough of the validators, or the run
 *   ended before the transaction's time was up.
 */
export type FinalStatus =
  | { readonly kind: 'committed' }
  | { readonly kind: 'failed'; readonly code: string; readonly foundNoRoom?: boolean }
  | { readonly kind: 'refused'; readonly code: string }
  | { readonly kind: 'expired' }
  | { readonly kind: 'lost'; readonly answer?: string }
  | { readonly kind: 'unobserved' }

/** The code of a transaction that failed because another client used its nonce. */
export const DISPLACED = 'DISPLACED'

/** The code of an operation that a resharding has ended by parting its cell from its payer. */
export const CELL_MOVED = 'CELL_MOVED'

/** A transaction at the moment, `nowMs`, at which its final status became known. */
export interface Completion {
  readonly status: FinalStatus
  readonly payerShard: number
  readonly crossShard: boolean
  /** The shard that credits a transfer across shards, if the driver knows it. */
  readonly payeeShard?: number | undefined
  readonly isDeal?: boolean
  /** The id by which the chain knows the transaction. Only that of a lost one is used. */
  readonly id?: string | undefined
  readonly scheduledMs: number
  readonly nowMs: number
  /**
   * The time at which a transaction's block became final. Set only if latency is measured until
   * finality.
   */
  readonly finalMs?: number
  /**
   * The times at which the legs (consecutive parts) of the transaction's latency ended; absent if
   * the driver does not know block times.
   */
  readonly legEnds?: LegEnds
  /** Absent if the driver does not send to a testnet's validators. */
  readonly entry?: Entry
}

/** Where and when a transaction entered its shard. */
export interface Entry {
  /** The number of the validator's id: its shard times the size of a committee, plus its index. */
  readonly validator: number
  readonly atMs: number
}
