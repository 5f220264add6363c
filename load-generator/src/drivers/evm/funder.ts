import { must } from '@shardnet/protocol/primitives'
import * as ContractAddress from 'ox/ContractAddress'
import { amountText } from '../../chain/amount.ts'
import { ACCOUNTS_MAX, ChainInputError } from '../../chain/spec.ts'
import { LoadError } from '../../network.ts'
import type { Money } from '../../result/chain-shape.ts'
import { RpcError, rpcErrorOf } from '../chain/endpoint.ts'
import { ask, type Network } from '../chain/network.ts'
import {
  balancesOf,
  deliver,
  estimate,
  feeOf,
  hasCode,
  marketOf,
  noncesOf,
  sumOf,
  waitFor,
} from './accounts.ts'
import { type Budget, leastOf, type Prices, TRANSFER_GAS, withMargin } from './plan.ts'
import { type SendingPlan, tokenTransfer } from './senders.ts'
import type { Draft, Fee, Hex, Key } from './signing.ts'
import { TOKEN_CODE } from './token-code.ts'

const TOKENS_PER_SENDER = 2n ** 64n
/** The number of senders that are scanned at once. As many unused ones in a row end the scan. */
const SCAN_STEP = 200
/** How often refunds are sent, since a transaction of an earlier run may take a refund's nonce. */
const REFUND_ROUNDS = 3
/** A refund's fee cap in base fees. It is small, since the unused part stays with the sender. */
const REFUND_FEE_FACTOR = 4n

/** Pays the senders, and takes back what they have left. Nothing else spends the funder's money. */
export class Funder {
  readonly #network: Network
  readonly #key: Key
  readonly #feeCap: bigint | null
  /** All known senders, including those of earlier loads. */
  #senders: readonly Key[] = []
  /** What funder and senders had together; null until money may have moved. */
  #before: bigint | null = null
  /** Why a payment of the funder may still be in a pool. */
  #unsettled: string | null = null

  /** @param feeCap the most that a refund pays for a unit of gas, in wei; null for any price. */
  constructor(network: Network, key: Key, feeCap: bigint | null) {
    this.#feeCap = feeCap
    this.#network = network
    this.#key = key
  }

  /**
   * Tops the senders up to the budget; for `erc20` it also deploys the token and hands it out.
   * `refund` has to follow, also after an error.
   * @throws {ChainInputError} while the key is in use; {LoadError} when the chain takes no payment.
   */
  async fund(
    prices: Prices,
    { accounts, perSender }: Budget,
    signal: AbortSignal,
  ): Promise<SendingPlan> {
    const { profile, fundingGas: gas, draft } = prices
    const senders = this.#derive(0, accounts)
    const balances = await this.#begin(senders, signal)
    const payments = senders.flatMap(({ address: to }, index) => {
      const value = perSender - (balances[index] ?? 0n)
      return value > 0n ? { to, value, gas, fee: draft.fee } : []
    })
    await this.#pay(payments, signal)
    const token = profile === 'erc20' ? await this.#issueToken(prices, senders, signal) : {}
    await this.#letEndpointsFollow()
    return { profile, accounts, perSender, draft: { ...draft, ...token } }
  }

  /** Finds the senders of earlier runs, for `refund`. @throws as `fund`. */
  async findSenders(signal: AbortSignal): Promise<void> {
    await this.#begin([], signal)
  }

  /**
   * Pays the senders' balances back to the funder; null if no money has moved. A chain that does
   * not answer gives a `problem`, not an error.
   * @param settle gets the last transactions of the load into blocks.
   */
  async refund(settle?: () => Promise<unknown>): Promise<Money | null> {
    if (this.#before === null) return null
    const funder = this.#key.address
    try {
      await settle?.()
      const [had = 0n] = await balancesOf(this.#network, [this.#key])
      const problem = (await this.#sweep()) ?? this.#unsettled
      const [has = 0n, ...left] = await balancesOf(this.#network, [this.#key, ...this.#senders])
      const spent = String(this.#before - has - sumOf(left))
      return {
        funder,
        problem,
        wei: { spent, refunded: String(has - had), left: String(sumOf(left)) },
      }
    } catch (error) {
      if (!(error instanceof LoadError)) throw error
      return { funder, problem: error.message.replace(/\.$/, ''), wei: null }
    }
  }

  #derive(first: number, length: number): readonly Key[] {
    return Array.from({ length }, (_, index) => this.#key.derive(first + index))
  }

  /** The senders from an index on that earlier loads have left money with. */
  async #scan(first: number, signal: AbortSignal): Promise<readonly Key[]> {
    const found: Key[] = []
    for (let index = first; index < ACCOUNTS_MAX + SCAN_STEP; index += SCAN_STEP) {
      signal.throwIfAborted()
      const keys = this.#derive(index, SCAN_STEP)
      const balances = await balancesOf(this.#network, keys)
      if (sumOf(balances) === 0n && Math.max(...(await noncesOf(this.#network, keys))) === 0) break
      found.push(...keys.filter((_, place) => balances[place] !== 0n))
    }
    return found
  }

  /**
   * Finds all senders, `own` first, and returns their balances once none has a pending transaction.
   */
  async #begin(own: readonly Key[], signal: AbortSignal): Promise<readonly bigint[]> {
    // Payments of a killed load may still be on their way to senders that have nothing yet.
    await this.#mustBeQuiet([this.#key, ...own], signal)
    const earlier = await this.#scan(own.length, signal)
    if (earlier.length > 0) await this.#mustBeQuiet(earlier, signal)
    this.#senders = [...own, ...earlier]
    const balances = await balancesOf(this.#network, [this.#key, ...this.#senders])
    this.#before = sumOf(balances)
    return balances.slice(1)
  }

  /** Waits until no account has a transaction in the pool. */
  async #mustBeQuiet(keys: readonly Key[], signal: AbortSignal): Promise<void> {
    const network = this.#network
    let earlier = await noncesOf(network, keys)
    let looks = 0
    const isQuiet = await waitFor(network, async () => {
      signal.throwIfAborted()
      const pending = await noncesOf(network, keys, 'pending')
      // A pool is empty for a moment after each block.
      if (pending.every((nonce, index) => nonce <= (earlier[index] ?? 0))) return ++looks > 1
      ;[looks, earlier] = [0, await noncesOf(network, keys)]
      return false
    })
    if (!isQuiet) {
      const expected = 'a key that nothing else uses (wait for the other load, or use another key)'
      const got = `${this.#key.address}: it or its senders keep having transactions in the pool`
      throw ChainInputError.of('funder', expected, got)
    }
  }

  /** Sends the funder's transactions until blocks have them, and returns the first one's nonce. */
  async #pay(drafts: readonly Draft[], signal: AbortSignal): Promise<number> {
    const [from = 0] = await noncesOf(this.#network, [this.#key])
    const draftOf = (nonce: number) => must(drafts[nonce - from], 'a nonce of this delivery')
    const delivery = { key: this.#key, from, until: from + drafts.length, draftOf }
    this.#unsettled = 'payments to the senders may still be in a pool'
    const stuck = await deliver(this.#network, [delivery], signal)
    if (stuck !== null) {
      const hint = this.#network.isIdle
        ? ' Give the chain a block time (anvil --block-time 1).'
        : ''
      throw new LoadError('accounts', `The senders could not be funded: ${stuck}.${hint}`)
    }
    this.#unsettled = null
    signal.throwIfAborted()
    return from
  }

  /** Resolves with the token, and the gas of a transfer between two of its holders. */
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
      return { ...draft, to, data: tokenTransfer(address, TOKENS_PER_SENDER) }
    })
    await this.#pay(gifts, signal)
    const { address } = must(senders.at(-1), 'a load has senders')
    const gas = await estimate(this.#network, address, {
      to,
      data: tokenTransfer(this.#key.address, 1n),
    })
    if (typeof gas === 'string')
      throw new LoadError('accounts', `The senders got no tokens (${gas}).`)
    return { to, gas: leastOf(withMargin(gas), draft.gas) }
  }

  /** Waits until all endpoints have the funding blocks, without which they would refuse senders. */
  async #letEndpointsFollow(): Promise<void> {
    const { chain, endpoints } = this.#network
    const height = await ask(this.#network, (each) => chain.head(each, 'latest'))
    await waitFor(this.#network, async () => {
      const heads = endpoints.map((each) => chain.head(each, 'latest').catch(rpcErrorOf))
      return (await Promise.all(heads)).every((head) => head instanceof RpcError || head >= height)
    })
  }

  /** Waits for the base fee to fall to the cap; resolves with the reason if it does not. */
  async #refundFee(): Promise<Fee | string> {
    const [network, cap] = [this.#network, this.#feeCap]
    let market = await marketOf(network)
    if (cap === null) return feeOf(market, REFUND_FEE_FACTOR)
    const isAffordable = async () => ((market = await marketOf(network)).baseFee ?? 0n) <= cap
    if (!(await waitFor(network, isAffordable)))
      return `the base fee, ${amountText(market.baseFee ?? 0n)}, is above the fee cap of ${amountText(cap)}`
    const wanted = feeOf(market, REFUND_FEE_FACTOR)
    return { cap: leastOf(wanted.cap, cap), tip: wanted.tip && leastOf(wanted.tip, cap) }
  }

  /** Sends the refunds. Resolves with the reason if money that is worth a transfer is left. */
  async #sweep(): Promise<string | null> {
    const [network, senders, to] = [this.#network, this.#senders, this.#key.address]
    const fee = await this.#refundFee()
    if (typeof fee === 'string') return fee
    const needed = await estimate(network, this.#key.derive(-1).address, { to })
    const gas = typeof needed === 'bigint' && needed > TRANSFER_GAS ? needed : TRANSFER_GAS
    for (let round = 0; ; round++) {
      const nonces = await noncesOf(network, senders)
      const balances = await balancesOf(network, senders)
      const refunds = senders.flatMap((key, index) => {
        const [from, value] = [nonces[index] ?? 0, (balances[index] ?? 0n) - gas * fee.cap]
        return value > 0n
          ? { key, from, until: from + 1, draftOf: () => ({ to, value, gas, fee }) }
          : []
      })
      if (refunds.length === 0) return null
      if (round === REFUND_ROUNDS) return `${refunds.length} senders still have money`
      const stuck = await deliver(network, refunds)
      if (stuck !== null) return stuck
    }
  }
}
