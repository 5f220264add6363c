import { ESCROWS_MAX } from '@shardnet/protocol/ledger'
import type { Random } from '@shardnet/protocol/primitives'

/** What the clients of a world do about deals, and how little capacity deals have. */
export interface DealPlan {
  /** Probability that a client begins a deal, of 2 to 4 locks, in place of a transaction. */
  readonly share: number
  /** Probability that a deal is odd: see `DealLoad`. */
  readonly oddShare: number
  readonly escrowsMax: number
  /** Every relay sends old messages again, in front of the new ones. */
  readonly isReplayed?: boolean
  /** In place of the world's outbox window; null leaves that. */
  readonly outboxWindow: number | null
}

export const NO_DEALS: DealPlan = {
  share: 0,
  oddShare: 0,
  escrowsMax: ESCROWS_MAX,
  outboxWindow: null,
}

/** Four worlds in five have deals. Their share is counted as in a load with `deals: 20%`. */
export function drawDealPlan(random: Random): DealPlan {
  if (random.chance(0.2)) return NO_DEALS
  return {
    share: 0.2,
    oddShare: random.pick([0.1, 0.4, 0.7]),
    escrowsMax: random.pick([1, 2, 3, ESCROWS_MAX, ESCROWS_MAX, ESCROWS_MAX]),
    outboxWindow: random.pick([2, 4, null, null, null, null, null, null]),
  }
}
