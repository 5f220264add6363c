import type { NetworkFacts } from '../../common/network.ts'
import type { Arrivals } from '../../workload/arrivals/arrivals.ts'
import { computeArrivalCountMax, peakRate } from '../../workload/arrivals/arrivals.ts'

/** The nonces that an account may have in flight: its window, less a reserve for retries. */
const NONCES_PER_ACCOUNT = 60
/** Signatures per second that one worker is sure to make beside busy validators. */
export const SIGNATURES_PER_WORKER = 16_000
/** Above this rate on each core, signing takes a noticeable share of the machine. */
const LIGHT_SIGNATURES_PER_WORKER = 8_000
export const AHEAD_MS = 2_000
const AHEAD_COUNT_MIN = 512
const AHEAD_BYTES_MAX = 64 * 1_024 * 1_024
/**
 * The most bytes of transactions that are signed before a run starts, for rates that the signing
 * workers cannot keep up with.
 */
export const SIGNED_BYTES_MAX = 1_024 * 1_024 * 1_024

/** The number of transactions that are signed in advance, and of the workers that sign them. */
export interface SigningPlan {
  /**
   * Whether transactions are signed before the run starts, as many as the accounts' nonce windows
   * hold.
   */
  readonly isBefore: boolean
  /**
   * The number of transactions to keep signed ahead of their sending, from the start of the run on.
   */
  readonly aheadCount: number
  readonly aheadBytes: number
  readonly workers: number
}

/**
 * The number of accounts that can have transactions in flight, as shards times accounts per shard.
 */
export interface PayingAccounts {
  readonly shards: number
  readonly accountsPerShard: number
}

/**
 * Returns the numbers of shards and accounts in a genesis, which do not depend on the network's
 * present layout.
 */
export function payingAccountsOf({ accounts }: NetworkFacts): PayingAccounts {
  return { shards: accounts.shards, accountsPerShard: accounts.perShard }
}

/** The optional inputs of `planSigning`. */
export interface SigningOptions {
  readonly wantsBefore?: boolean
  /** Whether the whole load stays within the bounds of signing before the start. */
  readonly fitsBefore?: boolean
  /**
   * The number of generators that share the rate. Their parts need not be equal, so signing before
   * the start is bounded by the whole schedule.
   */
  readonly generators?: number
  /** The share of the transactions that are deals, with two signatures. */
  readonly dealShare?: number
  /** Forbids signing the whole load before the start, whatever the rate. */
  readonly isInTime?: boolean
}

/**
 * Decides how far ahead transactions are signed, and by how many workers: two seconds ahead where
 * the workers keep up with the rate, and everything before the start where they do not, or when
 * that is wanted. A high rate is also signed before if it fits, to leave the cores to the testnet.
 */
export function planSigning(
  arrivals: Arrivals,
  accounts: PayingAccounts,
  cores: number,
  options: SigningOptions = {},
): SigningPlan {
  const { wantsBefore = false, generators = 1, dealShare = 0, isInTime = false } = options
  const rate = peakRate(arrivals) / generators
  const signatures = rate * (1 + dealShare)
  const workers = Math.max(1, Math.min(cores, Math.ceil(signatures / LIGHT_SIGNATURES_PER_WORKER)))
  const perWorker = options.fitsBefore ? LIGHT_SIGNATURES_PER_WORKER : SIGNATURES_PER_WORKER
  const isBefore = !isInTime && (wantsBefore || rate > workers * perWorker)
  const most = computeArrivalCountMax(arrivals)
  const wanted = isBefore ? most : Math.max(AHEAD_COUNT_MIN, (rate * AHEAD_MS) / 1_000)
  return {
    isBefore,
    aheadCount: Math.max(1, Math.min(Math.ceil(wanted), computeNonceCapacity(accounts))),
    aheadBytes: isBefore ? SIGNED_BYTES_MAX : AHEAD_BYTES_MAX,
    // No validator is busy before the start.
    workers: isBefore ? cores : workers,
  }
}

/** Returns the number of transactions that the nonce windows of all accounts hold together. */
export function computeNonceCapacity({ shards, accountsPerShard }: PayingAccounts): number {
  return shards * accountsPerShard * NONCES_PER_ACCOUNT
}
