import type { RpcReply } from '../rpc/rpc-methods.ts'
import { isNonceUsed } from './nonces.ts'
import type { WatchAnswer } from './shared-requests.ts'

type Status = Pick<WatchAnswer['status'], 'drain' | 'executedHeight'>
type Found = RpcReply<'shardnet_findTag'>

/** The fields of a signed transaction on which its final status depends. */
export interface Watched {
  readonly nonce: number
  readonly validUntil: number
  /**
   * A height that was executed before the transaction was signed, so that no block up to there
   * contains it.
   */
  readonly signedAtHeight: number
}

/**
 * A transaction's status according to one validator's answers. It holds once f + 1 validators give
 * the same verdict.
 */
export type Verdict =
  | ({ readonly kind: 'executed' } & NonNullable<Found['executed']>)
  /** A validator's verdict that a transaction's nonce was used by another transaction. */
  | { readonly kind: 'displaced' }
  /**
   * A validator's verdict that a transaction's nonce is used, and that the commit events that would
   * show by which transaction are gone.
   */
  | { readonly kind: 'forgotten' }
  | { readonly kind: 'expired' }
  /**
   * A validator's verdict that its shard has drained without executing a transaction: its nonce is
   * free in the state that a successor inherits if this attempt is decided.
   */
  | { readonly kind: 'drained'; readonly attempt: number }
  | { readonly kind: 'paused' }

/** Whether the shard executes no transactions because of a resharding. */
export function isPaused({ drain }: Status): boolean {
  return drain !== null && drain.round !== 'open'
}

/**
 * Whether a resharding has drained the shard and frozen its state, which a successor may have
 * changed since.
 */
export function isShardDrained({ drain }: Status): boolean {
  return drain?.round === 'drained' || drain?.round === 'decided'
}

/**
 * Derives the verdict on a transaction without a known result from a validator's status, the
 * payer's account and the search for the transaction's tag in commit events. Returns null while it
 * is undecided. The three answers may be of different heights, so each conclusion compares them.
 */
export function judgePendingTransaction(
  { nonce, validUntil, signedAtHeight }: Watched,
  [status, account, found]: readonly [Status, WatchAnswer['account'], Found],
): Verdict | null {
  if (account === null) return null
  if (isNonceUsed(account, nonce)) {
    // The transaction with that tag may be this one, so it is not signed again.
    if (found.executed !== null) return null
    if (found.fromHeight > signedAtHeight + 1) return { kind: 'forgotten' }
    return found.toHeight >= account.height ? { kind: 'displaced' } : null
  }
  if (account.height >= validUntil) return { kind: 'expired' }
  if (status.drain === null || !isPaused(status)) return null
  const isFinal = isShardDrained(status) && account.height >= status.executedHeight
  return isFinal ? { kind: 'drained', attempt: status.drain.attempt } : { kind: 'paused' }
}
