import type { RefusalCode } from '@shardnet/client/rpc'

/**
 * Gets the results of submitted transactions, in any order and at any later time. Calls must be
 * cheap and never throw.
 */
export interface SubmitListener {
  onRefused(reference: number, code: RefusalCode): void
  /**
   * References firstReference .. firstReference + count - 1 are durable in this validator's log.
   */
  onAcknowledged(firstReference: number, count: number): void
}

/** Whoever asks: one object for each connection. */
export interface ClientConnection {
  readonly isOpen: boolean
  /** The address that pays for it (`ownerOf`). */
  readonly owner: string
}

/**
 * Transactions of one client. Each that was taken gets exactly one of onRefused and onAcknowledged.
 */
export interface Submission {
  /** Has its part of the queue's capacity and time. */
  readonly client: ClientConnection
  /**
   * `count` whole transactions back to back, cut by their own length fields; the array belongs to
   * the queue from here on.
   */
  readonly bytes: Uint8Array
  readonly count: number
  /** The i-th is known as (firstReference + i) mod 2^32. */
  readonly firstReference: number
  readonly listener: SubmitListener
}

/**
 * Whether all transactions of a submission were taken; when 'full' only the first `taken` ones
 * were, and nothing is reported of the rest.
 */
export type SubmitAnswer =
  | { readonly kind: 'taken' }
  | { readonly kind: 'full'; readonly taken: number; readonly retryAfterMs: number }
