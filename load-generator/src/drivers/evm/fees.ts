import { parseWei } from '../../common/amount.ts'
import type { ChainSpec } from '../../workload/profiles/chain-spec.ts'
import type { Answer } from '../chain/chain.ts'
import type { Draft, Fee } from './signing.ts'

export const TRANSFER_GAS = 21_000n
/**
 * The number of replacements for a stuck transaction that raise mainly the fee cap. Later ones
 * raise the tip, which is paid in full.
 */
const CAP_RAISES = 6
/**
 * A replacement for a stuck transaction that raises only the fee cap may offer at most the balance
 * divided by this, since a refund cannot return the unused fee.
 */
const CAP_DIVISOR = 4n
/**
 * The lowest tip of a transaction that replaces a stuck one with a higher tip: the customary 1
 * gwei, or a sixteenth of the balance if that is less. Doubling a tip of almost zero would take too
 * many offers.
 */
const RAISED_TIP_MIN = { wei: 10n ** 9n, divisor: 16n }
/**
 * The first guess at a fee beside gas, such as a rollup's data fee, is the account's balance
 * divided by this.
 */
const EXTRA_FEE_DIVISOR = 2n ** 20n

/** The gas limit and base fee of the newest block, and the tip that the node suggests. */
export interface FeeMarket {
  readonly gasLimit: number
  readonly baseFee: bigint | null
  /**
   * The priority fee per gas that a node suggests. On a chain without a base fee, it is the whole
   * gas price.
   */
  readonly tip: bigint
}

/** The parts of a fee that the user has set, in wei. */
export interface FeeSettings {
  readonly cap: bigint | null
  readonly tip: bigint | null
  readonly extraFee: bigint | null
}

/** The gas limit, the fee and the reserve for fees beside gas that a transaction offers. */
export type FeeOffer = Required<Pick<Draft, 'gas' | 'fee' | 'extraFee'>>

/**
 * The reason why a transaction is in no block. `replacement`: another one waits with its nonce.
 * `type`: the node takes no transactions of EIP-1559. `stuck`: the node has not refused it for
 * good.
 */
export type Objection = 'replacement' | 'price' | 'funds' | 'gas' | 'type' | 'unknown' | 'stuck'

const OBJECTIONS = [
  ['funds', /funds|balance/i],
  ['gas', /intrinsic gas|floor data gas|at least \d+ gas/i],
  ['type', /type|1559|not supported|decode|rlp/i],
] as const

/** Classifies a permanent refusal. Returns null if the node may take the same transaction later. */
export function classifyNodeRefusal(kind: Answer['kind'], words: string): Objection | null {
  if (kind === 'other') return /replacement/i.test(words) ? 'replacement' : null
  if (kind === 'fee') return /base ?fee/i.test(words) ? null : 'price'
  if (kind !== 'invalid') return null
  return OBJECTIONS.find(([, pattern]) => pattern.test(words))?.[0] ?? 'unknown'
}

export function parseFeeSettings({ feeCap, tip, extraFee }: ChainSpec): FeeSettings {
  const wei = (amount: string | undefined) => (amount === undefined ? null : parseWei(amount))
  return { cap: wei(feeCap), tip: wei(tip), extraFee: wei(extraFee) }
}

/** Returns a fee that covers `eighths` / 8 times the base fee, but at most the user's cap. */
export function computeFee(market: FeeMarket, eighths: bigint, settings: FeeSettings): Fee {
  const { baseFee } = market
  const tip = settings.tip ?? market.tip
  const fee =
    baseFee === null ? { cap: tip, tip: null } : { cap: (eighths * baseFee) / 8n + 2n * tip, tip }
  return capFee(fee, settings.cap ?? fee.cap)
}

export function capFee({ cap, tip }: Fee, most: bigint): Fee {
  return { cap: minBigInt(cap, most), tip: tip && minBigInt(tip, cap, most) }
}

/**
 * Converts a fee to a legacy gas price. That is paid in full, so it is at most twice the base fee
 * plus the tip.
 */
export function toLegacyFee({ cap, tip }: Fee, { baseFee }: FeeMarket): Fee {
  return { cap: tip === null ? cap : minBigInt(cap, 2n * (baseFee ?? 0n) + tip), tip: null }
}

/** Returns the most that a transaction can cost in wei, without the value that it transfers. */
export function computeMaxCost({ gas, fee, extraFee = 0n }: Omit<Draft, 'to'>): bigint {
  return gas * fee.cap + extraFee
}

/**
 * Returns the gas and fee to offer after a transaction's previous offer has failed, or null if no
 * change can help. Pure.
 * @param context.tries the number of offers that failed before this one.
 */
export function chooseNextFeeOffer(
  offer: FeeOffer,
  { objection, words }: { readonly objection: Objection; readonly words: string | null },
  context: { readonly market: FeeMarket; readonly balance: bigint; readonly tries: number },
): FeeOffer | null {
  const { gas, fee, extraFee } = offer
  const { cap, tip } = fee
  const moreExtra = 4n * extraFee + context.balance / EXTRA_FEE_DIVISOR + 1n
  const price = tip ?? cap
  const priceMax = context.balance / gas
  const raisePrice = (factor: bigint): bigint =>
    maxBigInt(factor * price + 1n, minBigInt(RAISED_TIP_MIN.wei, priceMax / RAISED_TIP_MIN.divisor))
  const withTip = (next: bigint, from = cap): Fee =>
    tip === null ? { cap: next, tip } : { cap: from + next - tip, tip: next }
  switch (objection) {
    case 'replacement': {
      // Pools want both parts a tenth higher than those of a transaction that they do not show.
      const higher = bumpFee(cap + cap / 3n)
      if (context.tries >= CAP_RAISES || CAP_DIVISOR * higher > priceMax)
        return { ...offer, fee: withTip(raisePrice(2n)) }
      return { ...offer, fee: { cap: higher, tip: tip === null ? null : bumpFee(tip) } }
    }
    case 'price': {
      const named = (words?.match(/\b\d+\b/g) ?? []).map(BigInt).filter((each) => each > price)
      const least = minBigInt(named[0] ?? raisePrice(2n), ...named)
      return { ...offer, fee: withTip(maxBigInt(2n * price + 1n, least), bumpFee(cap)) }
    }
    case 'funds': {
      // geth names the missing amount, which may be for a rollup's data or for pooled transactions.
      const missing = /overshot (\d+)/.exec(words ?? '')?.[1]
      const more = missing === undefined ? moreExtra : extraFee + bumpFee(BigInt(missing))
      return { ...offer, extraFee: more }
    }
    case 'gas':
      return { ...offer, gas: 2n * gas }
    case 'stuck':
      return { gas, fee: withTip(raisePrice(4n), bumpFee(cap)), extraFee: moreExtra }
    case 'type':
    case 'unknown':
      return tip === null ? null : { ...offer, fee: toLegacyFee(fee, context.market) }
  }
}

/** Adds an eighth to an amount, which is more than pools demand of a replacement. */
export function bumpFee(amount: bigint): bigint {
  return amount + amount / 8n + 1n
}

/** Adds 20 % to a gas estimate, except to a plain transfer's 21,000, which is exact. */
export function addGasMargin(gas: bigint): bigint {
  // See verification/findings/hardhat-transfer-estimate.sh.
  return gas <= TRANSFER_GAS + 1n ? TRANSFER_GAS : gas + gas / 5n
}

export function minBigInt(first: bigint, ...others: readonly bigint[]): bigint {
  return others.reduce((least, each) => (each < least ? each : least), first)
}

export function maxBigInt(first: bigint, second: bigint): bigint {
  return first > second ? first : second
}
