/**
 * Where a transaction stands. All but the first two are the word of f + 1 validators.
 * - `signed`: it may have reached a validator.
 * - `accepted`: one validator says that it has it.
 * - `paused`: its shard has stopped for a resharding.
 * - `executed`: it used its nonce and paid its fee; `result` says how it ended. Final.
 * - `refused`: no validator takes it; `result` says why. Final.
 * - `dropped`: it had no effect and never will, as `result` says. It is signed again if possible.
 * - `inconclusive`: one copy had no effect, and another may have. Only `follow` gives it.
 */
export type TransactionStatus =
  | 'signed'
  | 'accepted'
  | 'paused'
  | 'executed'
  | 'refused'
  | 'dropped'
  | 'inconclusive'

/** The money of a transfer or a deal on its way into one other shard. */
export interface Credit {
  readonly shard: number
  /** Of the transaction's payees, those in that shard. */
  readonly payees: number
  /**
   * - `pending`: the money is not known to have arrived.
   * - `credited`: every one of these payees has it.
   * - `forfeited`: the shard is full, and its fee account got the money of a payee without account.
   * - `delivered`: one of the last two. A resharding delivers all money first, but does not show
   *   which.
   */
  readonly status: 'pending' | 'credited' | 'forfeited' | 'delivered'
  /** Null while `pending`, and if `delivered`. */
  readonly height: number | null
}

/** All that is known of a transaction. It is plain JSON, which `follow` takes again. */
export interface TransactionState {
  /** 64 hexadecimal digits. */
  readonly id: string
  readonly networkId: string
  /** The payer's. */
  readonly shard: number
  /** Null if `follow` was given only an id. */
  readonly nonce: number | null
  /** Its name in commit events; null likewise. */
  readonly tag: string | null
  /** No block up to this height can have it; null likewise. */
  readonly signedAtHeight: number | null
  readonly status: TransactionStatus
  /** `OK`, another result such as `INSUFFICIENT`, or a refusal; null while there is none. */
  readonly result: string | null
  /** Of the block that executed it. */
  readonly height: number | null
  readonly blockHash: string | null
  /** What a `get` read, as hexadecimal text, empty if there is no such cell; else null. */
  readonly read: string | null
  /** One for each other shard with a payee; none after a result other than `OK`. */
  readonly credits: readonly Credit[]
  /** Of the dropped transactions that this one replaces, oldest first. */
  readonly earlierIds: readonly string[]
}

/** How a deal ended, as f + 1 validators of the first payer's shard report it. */
export interface DealDecision {
  /** `TIMED_OUT` comes before the deadline in a resharding, or if newer deals displaced it. */
  readonly decision: 'SETTLED' | 'REFUSED' | 'TIMED_OUT'
  readonly height: number
}

/** All that is known of a deal. */
export interface DealState {
  /** 64 hexadecimal digits. */
  readonly id: string
  /** The first payer's, of which `deadline` and `height` are. */
  readonly shard: number
  readonly deadline: number
  /** Null while it is open, and for good if the first lock was refused. */
  readonly decision: DealDecision['decision'] | null
  readonly height: number | null
  /** By payer; null for one that was not signed. */
  readonly locks: readonly (TransactionState | null)[]
  /**
   * Of a settled deal, one for each other shard with a payee, and one for its own shard unless the
   * payees there were `credited`.
   */
  readonly credits: readonly Credit[]
}
