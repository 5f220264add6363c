/**
 * Funds the senders of a load on an EVM chain, which `../chain/driver.ts` then drives.
 *
 * One account's transactions execute in the order of their nonces, so a load needs many senders,
 * and on somebody else's chain their money may be real. The funder pays them before the load and
 * can take back their remaining money. Their keys derive from the funder's, so a later command can
 * find the money of a load that was killed, without any file.
 *
 * On such a chain, `runs/chain-load.ts` takes steps that keep a mistake cheap. `plan.ts` budgets
 * the load by gas limit and fee cap, and refuses one above `spendMax` or the balance. `findSenders`
 * watches for other users of the key. `prepare` replaces transactions that are stuck in the pool,
 * and `rehearsal.ts` sends a trial transfer from the funder to itself, which shows whether the
 * chain takes the fee and its charges beside gas. Only then does `fund` pay the senders. `refund`
 * has to follow, also after an error: `refund.ts` sweeps the balances, and can adjust a refused
 * offer (`fees.ts`), within a fee cap that the user gave.
 *
 * These transactions are not measured, and `delivery.ts` sends and repeats them. `accounts.ts`
 * prefers to read state by block number, since one URL may lead to nodes at different heights.
 *
 * On a testnet's own chains, `runs/evm-load.ts` only plans and funds, and the senders keep the rest
 * for the next load.
 */
import { must } from '@shardnet/protocol/primitives'
import * as ContractAddress from 'ox/ContractAddress'
import { formatWei } from '../../common/amount.ts'
import {
  ACCOUNTS_MAX,
  ChainInputError,
  type ChainSpec,
} from '../../workload/profiles/chain-spec.ts'
import { LoadError } from '../../common/network.ts'
import type { Money } from '../../result/chain-shape.ts'
import type { Encoded } from '../chain/chain.ts'
import { type Endpoint, RpcError, catchRpcError } from '../chain/endpoint.ts'
import {
  askAnyEndpoint,
  awaitCurrentEndpoints,
  type Network,
  buildChainNetwork,
} from '../chain/network.ts'
import {
  readBalances,
  estimateGas,
  hasCode,
  readNonces,
  sleepBetweenPolls,
  readPendingNonces,
  computeStuckTimeoutMs,
  sumAmounts,
  waitForCondition,
} from './accounts.ts'
import { deliverTransactions, describeUndelivered } from './delivery.ts'
import { parseFeeSettings, maxBigInt, minBigInt, addGasMargin } from './fees.ts'
import { type Budget, buildUnsignedLoadTransaction, type Prices } from './plan.ts'
import { replacePooledTransactions, sweepBalances, type FeeTerms } from './refund.ts'
import { sendTrialTransfer } from './rehearsal.ts'
import { type SendingPlan, encodeTokenTransfer } from './senders.ts'
import type { Draft, Hex, Key } from './signing.ts'
import { TOKEN_CODE } from './token-code.ts'

const TOKENS_PER_SENDER = 2n ** 64n
/**
 * The number of sender accounts that are checked at once for money left from earlier loads. The
 * scan ends at a wholly unused group.
 */
const SCAN_STEP = 200
/**
 * The minimum time for which accounts are watched for pending transactions of an earlier load,
 * since a block may briefly empty the pool.
 */
const QUIET_MS = 500
/**
 * The time and the number of blocks without inclusion after which pooled transactions count as
 * stuck.
 */
const PASSED_OVER = { ms: 5_000, blocks: 4 }
/**
 * The number of concurrent requests that read an endpoint's head, to reach all nodes behind its
 * URL.
 */
const HEAD_READS = 8

export class Funder {
  #network: Network
  #terms: FeeTerms
  readonly #key: Key
  readonly #spec: ChainSpec
  readonly #say: (text: string) => void
  /** All known senders, including those of earlier loads. */
  #senders: readonly Key[] = []
  /** The total balance of funder and senders before the load; null until `findSenders` has run. */
  #before: bigint | null = null
  /** The problem to report while a payment of the funder may still be in a pool; otherwise null. */
  #unsettled: string | null = null
  /** The senders that blocks have funded, and the funder's nonce after that; null before. */
  #funded: { readonly senders: readonly Key[]; readonly nonce: number } | null = null

  constructor(network: Network, key: Key, spec: ChainSpec, say: (text: string) => void) {
    const settings = parseFeeSettings(spec)
    this.#terms = { ...settings, baseFeeMax: settings.cap, loadFee: null }
    this.#network = network
    this.#key = key
    this.#spec = spec
    this.#say = say
  }

  /**
   * Finds the senders that still have money from earlier loads. Call this before `fund` or
   * `refund`.
   * @throws {ChainInputError} while another program uses the key.
   */
  async findSenders(signal: AbortSignal): Promise<void> {
    // Payments of a killed load may still be on their way to senders that have nothing yet.
    await this.#mustBeUnused([this.#key], signal)
    this.#senders = await this.#scan(signal)
    if (this.#senders.length > 0) await this.#mustBeUnused(this.#senders, signal)
    this.#before = sumAmounts(await readBalances(this.#network, [this.#key, ...this.#senders]))
  }

  /**
   * Replaces the transactions that are stuck in the pool, and makes a trial transfer. The funder
   * pays only fees.
   * @param spare the most that the replacements may cost, in wei; null for no limit.
   * @returns the prices and the network, corrected by the trial transfer.
   * @throws as {@link sendTrialTransfer}.
   */
  async prepare(
    planned: Prices,
    signal: AbortSignal,
    spare: bigint | null = null,
  ): Promise<[Prices, Network]> {
    const keys = [this.#key, ...this.#senders]
    const stuck = await replacePooledTransactions(this.#network, keys, this.#terms, spare)
    if (stuck !== null) {
      const advice = 'Use another key, and get this one’s money back with --refund'
      const within = spare === null ? '' : ` with the ${formatWei(spare)} that --spend-max leaves`
      const text = `Transactions of an earlier load could not be replaced${within}: ${stuck}. ${advice}.`
      throw new LoadError('accounts', text)
    }
    const left = sumAmounts(await readBalances(this.#network, keys))
    const clearing = maxBigInt(0n, (this.#before ?? left) - left)
    const plan = { planned: { ...planned, clearing }, settings: this.#terms }
    const { prices, timing } = await sendTrialTransfer(this.#network, this.#key, plan, signal)
    const { extraFee, draft } = prices
    this.#terms = { ...this.#terms, extraFee, loadFee: draft.fee, baseFeeMax: draft.fee.cap }
    this.#network = buildChainNetwork({ ...this.#network, ...timing }, this.#spec)
    return [prices, this.#network]
  }

  /**
   * Tops the senders up to the budget; for `erc20` it also deploys the token and hands it out.
   * `refund` has to follow, also after an error.
   * @throws {LoadError} when the chain takes no payment.
   */
  async fund(
    prices: Prices,
    { accounts, perSender }: Budget,
    signal: AbortSignal,
  ): Promise<SendingPlan> {
    const { profile, fundingGas: gas } = prices
    const draft = buildUnsignedLoadTransaction(prices)
    const senders = this.#derive(0, accounts)
    const all = [...senders, ...this.#senders].map((key) => [key.address, key] as const)
    this.#senders = [...new Map(all).values()]
    const balances = await readBalances(this.#network, senders)
    const payments = senders.flatMap(({ address: to }, index) => {
      const value = perSender - (balances[index] ?? 0n)
      return value > 0n ? { to, value, gas, fee: draft.fee } : []
    })
    const nonce = (await this.#pay(payments, signal)) + payments.length
    this.#funded = { senders, nonce }
    const token = profile === 'erc20' ? await this.#issueToken(prices, senders, signal) : {}
    await this.#awaitEndpoints()
    return { profile, accounts, perSender, draft: { ...draft, ...token } }
  }

  /**
   * Signs a transfer of the funder to itself, for after the load. No transaction of the load can
   * hold it up, and its one nonce lets it be paid only once. Call this after `fund`.
   */
  async signSpare({ fundingGas: gas, draft: { fee } }: Prices): Promise<Encoded> {
    const [nonce = 0] = await readNonces(this.#network, [this.#key])
    return this.#key.sign({ to: this.#key.address, gas, fee }, nonce)
  }

  /**
   * Pays the senders' balances back to the funder; null before `findSenders`. A chain that does
   * not answer gives a `problem`, not an error.
   * @param settle gets the last transactions of the load into blocks.
   */
  async refund(settle?: () => Promise<unknown>): Promise<Money | null> {
    if (this.#before === null) return null
    const funder = this.#key.address
    try {
      await settle?.()
      // Payments that wait in a pool would reach the senders after their refunds.
      const paying = await replacePooledTransactions(this.#network, [this.#key], this.#terms)
      const unaccounted = await this.#findUnaccounted()
      const [had = 0n] = await readBalances(this.#network, [this.#key])
      const sweeping = await sweepBalances(this.#network, this.#senders, funder, this.#terms)
      const problem = unaccounted ?? sweeping ?? paying ?? this.#unsettled
      const [has = 0n, ...left] = await readBalances(this.#network, [this.#key, ...this.#senders])
      const spent = String(this.#before - has - sumAmounts(left))
      return {
        funder,
        problem,
        wei: { spent, refunded: String(has - had), left: String(sumAmounts(left)) },
      }
    } catch (error) {
      if (!(error instanceof LoadError)) throw error
      return { funder, problem: error.message.replace(/\.$/, ''), wei: null }
    }
  }

  /**
   * Checks that the state from which a refund starts has the money that was funded, since empty
   * accounts look like a finished refund. Returns the problem, or null.
   */
  async #findUnaccounted(): Promise<string | null> {
    if (this.#funded === null) return null
    const { senders, nonce: paid } = this.#funded
    const [nonce = 0] = await readNonces(this.#network, [this.#key])
    if (nonce < paid) return 'the endpoints show a chain without the payments to the senders'
    // A budget has one transaction to spare, so the load empties no sender.
    const { length } = (await readBalances(this.#network, senders)).filter((each) => each === 0n)
    return length === 0 ? null : `the funding of ${length} of the senders is not accounted for`
  }

  #derive(first: number, length: number): readonly Key[] {
    return Array.from({ length }, (_, index) => this.#key.derive(first + index))
  }

  /** Finds the senders that still have money from earlier loads. */
  async #scan(signal: AbortSignal): Promise<readonly Key[]> {
    const found: Key[] = []
    for (let index = 0; index < ACCOUNTS_MAX + SCAN_STEP; index += SCAN_STEP) {
      signal.throwIfAborted()
      const keys = this.#derive(index, SCAN_STEP)
      const balances = await readBalances(this.#network, keys)
      if (sumAmounts(balances) === 0n && Math.max(...(await readNonces(this.#network, keys))) === 0)
        break
      found.push(...keys.filter((_, place) => balances[place] !== 0n))
    }
    return found
  }

  /**
   * Waits until the accounts of the given keys have no transactions in the node's pool, or only
   * stuck ones.
   * @throws {ChainInputError} when blocks keep including transactions of these accounts.
   */
  async #mustBeUnused(keys: readonly Key[], signal: AbortSignal): Promise<void> {
    const network = this.#network
    const startMs = performance.now()
    const readProgress = async () => {
      const nonces = await readNonces(network, keys)
      const height = await askAnyEndpoint(network, (each) => network.chain.head(each))
      return { nonces, height, atMs: performance.now() }
    }
    for (let moved = await readProgress(), hasSaid = false; ;) {
      signal.throwIfAborted()
      const { nonces } = moved
      const pending = await readPendingNonces(network, keys)
      const now = await readProgress()
      const hasMoved = now.nonces.some((nonce, index) => nonce > (nonces[index] ?? 0))
      const isQuiet = !hasMoved && pending.every((nonce, index) => nonce <= (nonces[index] ?? 0))
      if (isQuiet && now.atMs - moved.atMs > QUIET_MS) return
      if (hasMoved) moved = now
      if (moved.atMs - startMs > computeStuckTimeoutMs(network)) break
      const hasBlocks = now.height - moved.height >= PASSED_OVER.blocks
      if (now.atMs - moved.atMs > (hasBlocks ? PASSED_OVER.ms : computeStuckTimeoutMs(network)))
        return
      if (!isQuiet && !hasSaid) this.#say('Waiting for earlier transactions of this key.')
      hasSaid ||= !isQuiet
      await sleepBetweenPolls(network, startMs)
    }
    const expected = 'a key that nothing else uses (wait for the other load, or use another key)'
    const got = `${this.#key.address}: it or its senders keep sending transactions`
    throw ChainInputError.of('funder', expected, got)
  }

  /** Sends the funder's transactions until blocks have them, and returns the first one's nonce. */
  async #pay(drafts: readonly Draft[], signal: AbortSignal): Promise<number> {
    const [from = 0] = await readNonces(this.#network, [this.#key])
    const buildDraft = (nonce: number) => must(drafts[nonce - from], 'a nonce of this delivery')
    const delivery = { key: this.#key, from, until: from + drafts.length, buildDraft }
    this.#unsettled = 'payments to the senders may still be in a pool'
    const failures = await deliverTransactions(this.#network, [delivery], {
      signal,
      completes: true,
    })
    if (!failures.some(({ mayBeHeld }) => mayBeHeld)) this.#unsettled = null
    const stuck = describeUndelivered(failures)
    if (stuck !== null)
      throw new LoadError('accounts', `The senders could not be funded: ${stuck}.`)
    signal.throwIfAborted()
    return from
  }

  /**
   * Deploys the token and hands it out. Returns its address, and the gas of a transfer between two
   * holders.
   */
  async #issueToken(
    { tokenGas, draft }: Prices,
    senders: readonly Key[],
    signal: AbortSignal,
  ): Promise<{ to: Hex; gas: bigint }> {
    const nonce = await this.#pay([{ data: TOKEN_CODE, gas: tokenGas, fee: draft.fee }], signal)
    const to = ContractAddress.fromCreate({ from: this.#key.address, nonce: BigInt(nonce) })
    if (!(await hasCode(this.#network, to)))
      throw new LoadError('accounts', 'The deployment of the token failed.')
    const gifts = senders.map(({ address }) => {
      return { ...draft, to, data: encodeTokenTransfer(address, TOKENS_PER_SENDER) }
    })
    await this.#pay(gifts, signal)
    const { address } = must(senders.at(-1), 'a load has senders')
    const gas = await estimateGas(this.#network, address, {
      to,
      data: encodeTokenTransfer(this.#key.address, 1n),
    })
    if (typeof gas === 'string')
      throw new LoadError('accounts', `The senders got no tokens (${gas}).`)
    const isFixed = gas === null || this.#spec.gas !== undefined
    return { to, gas: isFixed ? draft.gas : minBigInt(addGasMargin(gas), draft.gas) }
  }

  /** Waits until all endpoints have the funding blocks, without which they would refuse senders. */
  async #awaitEndpoints(): Promise<void> {
    const { chain, endpoints } = this.#network
    const readHeads = async (asked: readonly Endpoint[]) => {
      const looks = asked.flatMap((each) =>
        Array.from({ length: HEAD_READS }, () => chain.head(each).catch(catchRpcError)),
      )
      return (await Promise.all(looks)).flatMap((head) => (head instanceof RpcError ? [] : head))
    }
    const height = Math.max(...(await readHeads(await awaitCurrentEndpoints(this.#network))))
    await waitForCondition(this.#network, async () =>
      (await readHeads(endpoints)).every((head) => head >= height),
    )
  }
}
