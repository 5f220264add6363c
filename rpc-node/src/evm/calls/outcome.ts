/** What became of an Ethereum transaction. Chains are named by their indexes. */
export interface TransactionOutcome {
  readonly hash: `0x${string}`
  readonly chain: number
  /** The worst state of the transaction and its calls. A dropped one has `failed`. */
  readonly status: 'done' | 'waiting' | 'unknown' | 'failed'
  /** The status in a sentence or two, with the reason of a failure. */
  readonly sentence: string
  /** Whether nothing is under way any more: neither it, nor a call, nor a refund. */
  readonly isSettled: boolean
  /** The number of its block; null while it waits, or if it was dropped. */
  readonly block: number | null
  /** Why the transaction itself failed in its block; null if it did not. */
  readonly failure: Failure | null
  /** The call that it delivers, refunds or retries at the gateway, and then those that it sends. */
  readonly calls: readonly CallOutcome[]
}

/** Why a transaction, or the first attempt of a call, failed. */
export interface Failure {
  /** `failed` is any other cause, or an unknown one. */
  readonly status: 'reverted' | 'outOfGas' | 'failed'
  /** The cause as a clause, such as `reverted with Error("too much")`. */
  readonly reason: string
  /** The first 4 KiB of the data with which it reverted; null for the other statuses. */
  readonly revertData: `0x${string}` | null
}

/** A transaction that took a call a step further. */
export interface CallStep {
  readonly hash: `0x${string}`
  readonly block: number
}

/** What became of a call from one chain to another. */
export interface CallOutcome {
  readonly id: `0x${string}`
  /** Its place among the calls from its source to its destination, counted from 0. */
  readonly number: number
  readonly source: number
  readonly destination: number
  readonly from: `0x${string}`
  /** Null if only its refund is known. */
  readonly to: `0x${string}` | null
  /** In wei, as decimal digits. */
  readonly value: string
  /**
   * What has become of the call. It is `delivered` also after a retry, and `unknown` if a chain
   * gives no result or lacks the blocks.
   */
  readonly status: 'waiting' | 'delivered' | 'unknown' | Failure['status']
  /** The status in a sentence or two: what it waits for, or why it failed. */
  readonly sentence: string
  /** Why its first attempt failed; null if that has not failed. */
  readonly failure: Failure | null
  readonly sent: CallStep | null
  /** Its first attempt. */
  readonly delivery: CallStep | null
  readonly retry: CallStep | null
  /** The return of a failed call's value; null if none is due. */
  readonly refund: CallStep | 'waiting' | 'unknown' | null
  /** The transaction that retries it on the destination, with its value; null if none can. */
  readonly retryRequest: { readonly to: `0x${string}`; readonly data: `0x${string}` } | null
}
