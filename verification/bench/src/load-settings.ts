import type { Criteria, Workload } from '@shardnet/load-generator'
import { PAYEE_BYTES, SIGNATURE_BYTES, TRANSACTION_HEADER_BYTES } from '@shardnet/protocol/wire'

/** Length of a transaction of `benchWorkload`. */
export const TRANSFER_BYTES = TRANSACTION_HEADER_BYTES + PAYEE_BYTES + SIGNATURE_BYTES

/** Simple transfers inside of the one shard, between accounts drawn evenly. */
export function benchWorkload(seed: number): Workload {
  return {
    profile: 'payments',
    crossShard: 0,
    accounts: 'uniform',
    payloadBytes: 0,
    fee: 1,
    // Signed long before they are sent: they must not expire meanwhile.
    validityHeights: 9_000,
    seed,
  }
}

/**
 * For a closed loop on validators that all stay up. Queues are long there by design, and a copy
 * that a client sent to another validator would be checked and ordered a second time.
 */
export const longRetryPauses = {
  unansweredMs: 30_000,
  acknowledgedMs: 30_000,
  lostMs: 300,
  refusedMs: 250,
}

/** No criteria for rate or latency: a bench reports them without a verdict. */
export const benchCriteria: Criteria = {
  committedPerSecondMin: null,
  p99MaxMs: null,
  blockGapMaxMs: null,
  lostMax: 0,
  failedShareMax: 0,
  steady: false,
}
