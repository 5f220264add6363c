import type { NetworkFacts } from '../../common/network.ts'
import type { Arrivals } from '../../workload/arrivals/arrivals.ts'
import { countMaxOf, peakRate } from '../../workload/arrivals/arrivals.ts'

/** The account window, less a reserve for retries. */
const NONCES_PER_ACCOUNT = 60
/** Signatures per second that one worker is sure to make beside busy validators. */
export const SIGNATURES_PER_WORKER = 8_000
export const AHEAD_MS = 2_000
const AHEAD_COUNT_MIN = 512
const AHEAD_BYTES_MAX = 64 * 1_024 * 1_024
/** The most bytes that are signed before the start, for rates that no worker keeps up with. */
export const SIGNED_BYTES_MAX = 1_024 * 1_024 * 1_024

/** How many transactions are signed in advance, and by how many workers. */
export interface SigningPlan {
  /** As much as the nonce windows hold is signed before the clock starts. */
  readonly isBefore: boolean
  /** Signed and unsent transactions to hold, and to have before the clock starts. */
  readonly aheadCount: number
  readonly aheadBytes: number
  readonly workers: number
}

/** Accounts that can have transactions in flight. */
export interface PayingAccounts {
  readonly shards: number
  readonly accountsPerShard: number
}

/** All accounts of a genesis; how many there are does not depend on the network's layout. */
export function payingAccountsOf({ accounts }: NetworkFacts): PayingAccounts {
  return { shards: accounts.shards, accountsPerShard: accounts.perShard }
}

/** What else is known of a run. */
export interface SigningOptions {
  readonly wantsBefore?: boolean
  /**
   * The number of generators that share the rate. Their parts need not be equal, so what is signed
   * before the start is bounded by the whole.
   */
  readonly generators?: number
  /** Part of the transactions that are deals, with two signatures. */
  readonly dealShare?: number
  /** Nothing may be signed before the start, whatever the rate. */
  readonly isInTime?: boolean
}

/**
 * Signs two seconds ahead where the workers keep up with the rate, and everything before the start
 * where they do not, or when that is wanted.
 */
export function signingPlanOf(
  arrivals: Arrivals,
  accounts: PayingAccounts,
  cores: number,
  { wantsBefore = false, generators = 1, dealShare = 0, isInTime = false }: SigningOptions = {},
): SigningPlan {
  const rate = peakRate(arrivals) / generators
  const signatures = rate * (1 + dealShare)
  const workers = Math.max(1, Math.min(cores, Math.ceil(signatures / SIGNATURES_PER_WORKER)))
  const isBefore = !isInTime && (wantsBefore || rate > workers * SIGNATURES_PER_WORKER)
  const most = countMaxOf(arrivals)
  const wanted = isBefore ? most : Math.max(AHEAD_COUNT_MIN, (rate * AHEAD_MS) / 1_000)
  return {
    isBefore,
    aheadCount: Math.max(1, Math.min(Math.ceil(wanted), windowsOf(accounts))),
    aheadBytes: isBefore ? SIGNED_BYTES_MAX : AHEAD_BYTES_MAX,
    // No validator is busy before the start.
    workers: isBefore ? cores : workers,
  }
}

/** Transactions that the windows of all accounts hold together. */
export function windowsOf({ shards, accountsPerShard }: PayingAccounts): number {
  return shards * accountsPerShard * NONCES_PER_ACCOUNT
}
