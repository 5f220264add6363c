import { amountText, weiOf } from '../../chain/amount.ts'
import { ChainInputError, type ChainSpec } from '../../chain/spec.ts'
import type { Network } from '../chain/network.ts'
import { balancesOf, estimate, feeOf, hasCode, type Market, marketOf } from './accounts.ts'
import { needOf, type SendingPlan } from './senders.ts'
import type { Draft, Fee, Hex, Key } from './signing.ts'
import { TOKEN_CODE } from './token-code.ts'

export const TRANSFER_GAS = 21_000n
/** The default fee cap lets the base fee grow through thirty full blocks. */
const FEE_FACTOR = 32n
const ACCOUNTS = { min: 10, max: 2_000 }
/**
 * Creation code that fills one storage slot, the dearest part of a token transfer. Its price
 * differs between forks by a factor of three, and the token is not there yet to be asked.
 */
const NEW_SLOT_CODE = '0x6001600055'

/** What the transactions of a profile cost on a chain. Reading it moves no money. */
export interface Prices {
  readonly profile: SendingPlan['profile']
  /** For `erc20` without the token, and with a bound in place of its gas. */
  readonly draft: Draft
  /** What a transaction is expected to use; for `erc20` a lower bound. */
  readonly gasUsed: bigint
  /** The gas of a payment to a new account. */
  readonly fundingGas: bigint
  /** The gas for deploying the token; zero without a token. */
  readonly tokenGas: bigint
  readonly gasLimit: number
  /** The funder's balance in wei. */
  readonly balance: bigint
}

/** How much a load sends. */
export interface Volume {
  readonly peakRate: number
  /** An upper bound on the transactions of its largest run. */
  readonly count: number
  /** The maximum number of runs; above one only for a search. */
  readonly runs: number
  readonly generators: number
}

/** Where the funder's money goes, in wei. */
export interface Budget {
  readonly accounts: number
  readonly perSender: bigint
  /** The most that leaves the funder, its own fees included. */
  readonly total: bigint
}

/** @throws {ChainInputError} for a fee cap or a call that no block would take. */
export async function readGasPrices(
  network: Network,
  funder: Key,
  spec: ChainSpec,
): Promise<Prices> {
  const market = await marketOf(network)
  const { gasLimit } = market
  const fee = chosenFee(market, spec.feeCap)
  const [balance = 0n] = await balancesOf(network, [funder])
  // No sender has this index, so the account is new to the chain and to every contract.
  const stranger = funder.derive(-1).address
  const value = balance > 0n ? 1n : 0n
  const paying = await estimate(network, funder.address, { to: stranger, value })
  const fundingGas = typeof paying === 'string' ? TRANSFER_GAS : paying
  const common = { fundingGas, tokenGas: 0n, gasLimit, balance }
  if (spec.profile === 'call') {
    const { gasUsed, ...call } = await callOf(network, stranger, spec, BigInt(gasLimit))
    return { ...common, profile: 'call', gasUsed, draft: { ...call, fee } }
  }
  if (spec.profile !== 'erc20')
    return {
      ...common,
      profile: 'transfer',
      gasUsed: TRANSFER_GAS,
      draft: { gas: fundingGas, value, fee },
    }
  const creationGas = async (data: Hex): Promise<bigint> => {
    const gas = await estimate(network, funder.address, { data })
    if (typeof gas === 'bigint') return gas
    throw ChainInputError.of(
      'profile',
      'another profile, since the token cannot be deployed',
      `erc20 (${gas})`,
    )
  }
  const [gas, tokenGas] = [await creationGas(NEW_SLOT_CODE), await creationGas(TOKEN_CODE)]
  return {
    ...common,
    profile: 'erc20',
    gasUsed: TRANSFER_GAS,
    tokenGas,
    draft: { gas: withMargin(gas), fee },
  }
}

export function withMargin(gas: bigint): bigint {
  return gas + gas / 5n
}

export function leastOf(first: bigint, ...others: readonly bigint[]): bigint {
  return others.reduce((least, each) => (each < least ? each : least), first)
}

/**
 * Prices every transaction at its gas limit and fee cap. A sender cannot spend more than it is
 * given, so the total holds whatever the chain does. Pure.
 * @throws {ChainInputError} when that is more than `spendMax` or than the funder has.
 */
export function budgetOf(
  { draft, gasUsed, gasLimit, fundingGas, tokenGas, balance }: Prices,
  { peakRate, count, runs, generators }: Volume,
  { blockMs, funder }: { readonly blockMs: number; readonly funder: string },
  spec: Pick<ChainSpec, 'accounts' | 'spendMax'>,
): Budget {
  const inBlock = Math.min((peakRate * blockMs) / 1_000, gasLimit / Number(gasUsed))
  const wanted = spec.accounts ?? Math.min(ACCOUNTS.max, Math.max(ACCOUNTS.min, inBlock))
  const accounts = generators * Math.ceil(wanted / generators)
  const senders = BigInt(accounts)
  const setUp =
    draft.fee.cap * (tokenGas + senders * (fundingGas + (tokenGas > 0n ? draft.gas : 0n)))
  const refund = draft.fee.cap * fundingGas
  const totalOf = (all: number) => setUp + senders * (needOf(draft, all, accounts) + refund)
  const least = totalOf(count)
  const spendMax = spec.spendMax === undefined ? null : weiOf(spec.spendMax)
  const less = runs > 1 ? 'the highest rate of the search' : 'rate, duration'
  const cost = `at least ${amountText(least)}, for up to ${count} transactions of ${draft.gas} gas at a fee cap of ${amountText(draft.fee.cap)} and for ${accounts} senders (or lower ${less} or fee cap)`
  if (spendMax !== null && least > spendMax)
    throw ChainInputError.of('spendMax', cost, amountText(spendMax))
  if (least > balance)
    throw ChainInputError.of(
      'funder',
      `an account with ${cost}`,
      `${funder} with ${amountText(balance)}`,
    )
  const allowed = leastOf(totalOf(runs * count), balance, spendMax ?? balance / 2n)
  const perSender = ((allowed > least ? allowed : least) - setUp) / senders
  return { accounts, perSender, total: setUp + senders * perSender }
}

function chosenFee(market: Market, feeCap: string | undefined): Fee {
  if (feeCap === undefined) return feeOf(market, FEE_FACTOR)
  const [cap, { baseFee, tip }] = [weiOf(feeCap), market]
  if (baseFee === null) return { cap, tip: null }
  if (cap >= baseFee) return { cap, tip: leastOf(tip, cap) }
  throw ChainInputError.of('feeCap', `at least the base fee, ${amountText(baseFee)}`, feeCap)
}

async function callOf(network: Network, from: Hex, spec: ChainSpec, gasLimit: bigint) {
  // The schema has checked their form.
  const call = { to: spec.contract?.toLowerCase() as Hex, data: (spec.data ?? '0x') as Hex }
  if (!(await hasCode(network, call.to)))
    throw ChainInputError.of(
      'contract',
      'a contract (deploy it first)',
      `${call.to}, which has no code`,
    )
  const needed = await estimate(network, from, call)
  if (spec.gas === undefined) {
    if (typeof needed === 'bigint')
      return { ...call, gasUsed: needed, gas: leastOf(withMargin(needed), gasLimit) }
    const expected = 'a call that succeeds for any account (or give its gas, to send it anyway)'
    throw ChainInputError.of('data', expected, needed)
  }
  const gas = BigInt(spec.gas)
  if (gas > gasLimit)
    throw ChainInputError.of('gas', `at most ${gasLimit}, the gas limit of a block`, String(gas))
  return { ...call, gas, gasUsed: typeof needed === 'bigint' ? leastOf(needed, gas) : TRANSFER_GAS }
}
