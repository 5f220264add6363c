import { formatWei, parseWei } from '../../common/amount.ts'
import { ChainInputError, type ChainSpec } from '../../workload/profiles/chain-spec.ts'
import { isApplicationName } from '../../workload/applications/table.ts'
import type { Network } from '../chain/network.ts'
import { readBalances, estimateGas, hasCode, readFeeMarket } from './accounts.ts'
import {
  computeMaxCost,
  computeFee,
  type FeeSettings,
  parseFeeSettings,
  maxBigInt,
  minBigInt,
  type FeeMarket,
  TRANSFER_GAS,
  addGasMargin,
} from './fees.ts'
import { computeSenderFunds, type SendingPlan, encodeTokenTransfer } from './senders.ts'
import type { Draft, Fee, Hex, Key } from './signing.ts'
import { TOKEN_CODE } from './token-code.ts'

/** The default fee cap in eighths of the base fee. It covers the rise over about 30 full blocks. */
const CAP_EIGHTHS = 32n * 8n
/**
 * The size in bytes of a signed transfer, by which fees beside gas are scaled to longer
 * transactions.
 */
const TRANSFER_BYTES = 110n
/** The maximum number of trial transfers that the funder makes before a load. */
const REHEARSALS = 2n
/** The gas for a token transfer and for deploying the token, where a node makes no estimates. */
const UNESTIMATED_GAS = { transfer: 100_000n, token: 600_000n }
/** The default gas limit of an application's calls, for which its senders are funded. */
export const APPLICATION_GAS = 500_000
/**
 * The number of extra calls that each sender of an application is funded for, for its set-up and
 * its end.
 */
const UNMEASURED_CALLS = 100
const ACCOUNTS = { min: 10, max: 2_000 }
/**
 * Creation code that fills one storage slot, the most expensive part of a token transfer. Its price
 * differs between forks by a factor of three, and the token is not there yet to be asked.
 */
const NEW_SLOT_CODE = '0x6001600055'

/** The costs of a profile's transactions on a chain. Reading them moves no money. */
export interface Prices {
  readonly profile: SendingPlan['profile']
  /**
   * The unsigned Ethereum transaction that the load's senders repeat. For the profile `erc20` it
   * lacks the token's address, and its gas is an upper bound.
   */
  readonly draft: Draft
  /** The gas that a transaction is expected to use; for `erc20` a lower bound. */
  readonly gasUsed: bigint
  /** The gas of a payment to a new account. */
  readonly fundingGas: bigint
  /** The gas for deploying the token; zero without a token. */
  readonly tokenGas: bigint
  /** The reserve in wei for a plain transfer's fees beside gas, such as a rollup's data fee. */
  readonly extraFee: bigint
  readonly gasLimit: number
  /** The funder's balance in wei. */
  readonly balance: bigint
  /** The fees in wei that were paid to replace the pooled transactions of an earlier load. */
  readonly clearing?: bigint
}

/** The size of a load: its peak rate, and its numbers of transactions, runs and generators. */
export interface Volume {
  readonly peakRate: number
  /** An upper bound on the number of transactions in a load's largest run. */
  readonly count: number
  /** The maximum number of runs; above one only for a search. */
  readonly runs: number
  readonly generators: number
  /** Whether the funder makes one more transfer after the load. */
  readonly hasSpare?: boolean
}

/** The funder's planned spending on a load, in wei. */
export interface Budget {
  readonly accounts: number
  readonly perSender: bigint
  /** The most wei that a load takes from the funder, its own fees included. */
  readonly total: bigint
  /**
   * The wei by which the spending limit `spendMax` exceeds the least that the load needs; null
   * without that limit.
   */
  readonly spare: bigint | null
}

/**
 * Reads the fee, the gas of the profile's transactions and the funder's balance from the chain.
 * @throws {ChainInputError} for a fee cap or a call that no block would take.
 */
export async function readGasPrices(
  network: Network,
  funder: Key,
  spec: ChainSpec,
  isApplication = isApplicationName(spec.profile),
): Promise<Prices> {
  const market = await readFeeMarket(network)
  const { gasLimit } = market
  const settings = parseFeeSettings(spec)
  const fee = chooseFee(market, settings)
  const given = spec.gas === undefined ? null : BigInt(spec.gas)
  if (given !== null && given > gasLimit)
    throw ChainInputError.of('gas', `at most ${gasLimit}, the gas limit of a block`, String(given))
  const [balance = 0n] = await readBalances(network, [funder])
  // No sender has this index, so the account is new to the chain and to every contract.
  const stranger = funder.derive(-1).address
  const value = balance > 0n ? 1n : 0n
  const paying = await estimateGas(network, funder.address, { to: stranger, value })
  const { profile = 'transfer' } = spec
  const fundingGas = maxBigInt(
    typeof paying === 'bigint' ? addGasMargin(paying) : TRANSFER_GAS,
    profile === 'transfer' || typeof paying !== 'bigint' ? (given ?? 0n) : 0n,
  )
  const common = { fundingGas, tokenGas: 0n, extraFee: settings.extraFee ?? 0n, gasLimit, balance }
  if (profile === 'call') {
    const { gasUsed, ...call } = await prepareCall(network, stranger, spec, BigInt(gasLimit))
    return { ...common, profile, gasUsed, draft: { ...call, fee } }
  }
  const own = await estimateGas(network, funder.address, { to: funder.address, value })
  const gasUsed = typeof own === 'bigint' ? own : TRANSFER_GAS
  if (isApplication) {
    const draft = { gas: minBigInt(BigInt(APPLICATION_GAS), BigInt(gasLimit)), fee }
    return { ...common, profile: 'application', gasUsed, draft }
  }
  if (profile !== 'erc20') {
    const draft = { gas: given ?? fundingGas, value, fee }
    return { ...common, profile: 'transfer', gasUsed, draft }
  }
  const creationGas = async (data: Hex, unestimated: bigint): Promise<bigint> => {
    const gas = (await estimateGas(network, funder.address, { data })) ?? unestimated
    if (typeof gas === 'bigint') return minBigInt(addGasMargin(gas), BigInt(gasLimit))
    const expected = 'another profile, since the token cannot be deployed'
    throw ChainInputError.of('profile', expected, `erc20 (${gas})`)
  }
  const gas = given ?? (await creationGas(NEW_SLOT_CODE, UNESTIMATED_GAS.transfer))
  const tokenGas = await creationGas(TOKEN_CODE, UNESTIMATED_GAS.token)
  return { ...common, profile, gasUsed, tokenGas, draft: { gas, fee } }
}

/** Returns the load's transaction, with a reserve for fees beside gas that fits its length. */
export function buildUnsignedLoadTransaction({ draft, extraFee, profile }: Prices): Draft {
  const data = profile === 'erc20' ? encodeTokenTransfer(`0x${'ff'.repeat(20)}`, 1n) : draft.data
  return { ...draft, extraFee: scaleExtraFee(data ?? '0x', extraFee) }
}

function scaleExtraFee(data: Hex, ofTransfer: bigint): bigint {
  return ofTransfer + (ofTransfer * BigInt(data.length / 2 - 1)) / TRANSFER_BYTES
}

/**
 * Computes the funding of a load, pricing every transaction at its gas limit and fee cap. A sender
 * cannot spend more than it is given, so the total holds whatever the chain does. Pure.
 * @throws {ChainInputError} when the total is more than `spendMax` or than the funder has.
 */
export function computeFundingBudget(
  prices: Prices,
  { peakRate, count, runs, generators, hasSpare }: Volume,
  { blockMs, funder }: { readonly blockMs: number; readonly funder: string },
  spec: Pick<ChainSpec, 'accounts' | 'spendMax'>,
): Budget {
  const { gasUsed, gasLimit, fundingGas, tokenGas, extraFee, balance, clearing = 0n } = prices
  const draft = buildUnsignedLoadTransaction(prices)
  const inBlock = Math.min((peakRate * blockMs) / 1_000, gasLimit / Number(gasUsed), count)
  const wanted = spec.accounts ?? Math.min(ACCOUNTS.max, Math.max(ACCOUNTS.min, inBlock))
  const isApplication = prices.profile === 'application'
  const accounts =
    generators * Math.max(isApplication ? ACCOUNTS.min : 1, Math.ceil(wanted / generators))
  const unmeasured = isApplication ? UNMEASURED_CALLS * accounts : 0
  const senders = BigInt(accounts)
  const transfer = computeMaxCost({ gas: fundingGas, fee: draft.fee, extraFee })
  const deployment = {
    gas: tokenGas,
    fee: draft.fee,
    extraFee: scaleExtraFee(TOKEN_CODE, extraFee),
  }
  const token = tokenGas > 0n ? computeMaxCost(deployment) + senders * computeMaxCost(draft) : 0n
  const setUp = clearing + token + (REHEARSALS + senders + (hasSpare ? 1n : 0n)) * transfer
  const computeTotal = (all: number) =>
    setUp + senders * (computeSenderFunds(draft, all + unmeasured, accounts) + transfer)
  const least = computeTotal(count)
  const spendMax = spec.spendMax === undefined ? null : parseWei(spec.spendMax)
  const less = runs > 1 ? 'the highest rate of the search' : 'rate, duration'
  const cost = `at least ${formatWei(least)}, for up to ${count} transactions of ${draft.gas} gas at a fee cap of ${formatWei(draft.fee.cap)} and for ${accounts} senders (or lower ${less} or fee cap)`
  if (spendMax !== null && least > spendMax)
    throw ChainInputError.of('spendMax', cost, formatWei(spendMax))
  if (least > balance)
    throw ChainInputError.of(
      'funder',
      `an account with ${cost}`,
      `${funder} with ${formatWei(balance)}`,
    )
  const allowed = minBigInt(computeTotal(runs * count), balance, spendMax ?? balance / 2n)
  const perSender = (maxBigInt(allowed, least) - setUp) / senders
  const spare = spendMax === null ? null : spendMax - least
  return { accounts, perSender, total: setUp + senders * perSender, spare }
}

function chooseFee(market: FeeMarket, settings: FeeSettings): Fee {
  const { baseFee } = market
  const { cap, tip } = settings
  if (baseFee === null && tip !== null) {
    const expected = 'none on a chain without a base fee, where the fee cap is the price'
    throw ChainInputError.of('tip', expected, formatWei(tip))
  }
  if (cap === null) return computeFee(market, CAP_EIGHTHS, settings)
  if (baseFee === null) return { cap, tip: null }
  const least = baseFee + (tip ?? 0n)
  if (cap >= least) return { cap, tip: tip ?? minBigInt(market.tip, cap) }
  const expected = `at least the base fee${tip === null ? '' : ' plus the tip'}, ${formatWei(least)}`
  throw ChainInputError.of('feeCap', expected, formatWei(cap))
}

async function prepareCall(network: Network, from: Hex, spec: ChainSpec, gasLimit: bigint) {
  // The schema has checked their form.
  const call = { to: spec.contract?.toLowerCase() as Hex, data: (spec.data ?? '0x') as Hex }
  if (!(await hasCode(network, call.to)))
    throw ChainInputError.of(
      'contract',
      'a contract (deploy it first)',
      `${call.to}, which has no code`,
    )
  const needed = await estimateGas(network, from, call)
  if (spec.gas === undefined) {
    if (typeof needed === 'bigint')
      return { ...call, gasUsed: needed, gas: minBigInt(addGasMargin(needed), gasLimit) }
    if (needed === null)
      throw ChainInputError.of('gas', 'a gas limit, since the node makes no estimates', 'none')
    const expected = 'a call that succeeds for any account (or give its gas, to send it anyway)'
    throw ChainInputError.of('data', expected, `${needed}, on the chain with id ${network.chainId}`)
  }
  const gas = BigInt(spec.gas)
  return {
    ...call,
    gas,
    gasUsed: typeof needed === 'bigint' ? minBigInt(needed, gas) : TRANSFER_GAS,
  }
}
