import { must } from '@shardnet/protocol/primitives'
import * as AbiFunction from 'ox/AbiFunction'
import { formatWei } from '../../common/amount.ts'
import { LoadError } from '../../common/network.ts'
import type { ChainSetting } from '../../result/chain-shape.ts'
import type { Share } from '../../workload/share.ts'
import type { Signed, Source } from '../chain/chain.ts'
import type { Endpoint } from '../chain/endpoint.ts'
import type { Network } from '../chain/network.ts'
import { readBalances, readFeeMarket, readNonces, waitForCondition } from './accounts.ts'
import { deliverTransactions, describeUndelivered } from './delivery.ts'
import { Count, encodeQuantity } from './evm-chain.ts'
import { computeMaxCost } from './fees.ts'
import { type Draft, type Hex, type Key, signerName } from './signing.ts'

/**
 * The factor by which the base fee must have room to grow before a trial begins. Twenty full blocks
 * raise it tenfold.
 */
const FEE_ROOM = 16n
const TRANSFER = AbiFunction.from('function transfer(address to, uint256 value)')

/**
 * The plan of the funded senders: their number, spending limit and transaction. It has no secret.
 */
export interface SendingPlan {
  readonly profile: 'transfer' | 'erc20' | 'call' | 'application'
  readonly accounts: number
  /** The most that one sender may spend, in wei. */
  readonly perSender: bigint
  /**
   * The unsigned transaction that each sender repeats. It lacks the payee, which is the next
   * sender.
   */
  readonly draft: Draft
}

export function encodeTokenTransfer(to: Hex, amount: bigint): Hex {
  return AbiFunction.encodeData(TRANSFER, [to, amount])
}

/** Computes the balance that a sender needs for its share of `count` transactions, in wei. */
export function computeSenderFunds(draft: Draft, count: number, senders: number): bigint {
  return BigInt(Math.ceil(count / senders) + 1) * (computeMaxCost(draft) + (draft.value ?? 0n))
}

/** The fields of a transaction that an application sets. The fee is that of the load. */
type OwnDraft = Omit<Draft, 'fee'>

interface Account {
  readonly key: Key
  readonly draft: Draft
  first: number
  next: number
  /**
   * The sender's nonces below `next` whose transactions no node holds, so that they can be used
   * again.
   */
  readonly free: Set<number>
}

/** The senders of one generator. They take turns, and count their nonces themselves. */
export class Senders implements Source {
  readonly facts: ChainSetting['senders']
  readonly addresses: readonly Hex[]
  readonly #network: Network
  readonly #draft: Draft
  readonly #accounts: readonly Account[]
  readonly #perSender: bigint
  /**
   * By sender, the balance above its spending limit that is left from an earlier load, which this
   * one must not spend.
   */
  #surplus: readonly bigint[] | null = null
  #turn = 0

  constructor(network: Network, funder: Key, plan: SendingPlan, share: Share) {
    const { profile, draft, accounts } = plan
    const keys = Array.from({ length: accounts / share.of }, (_, i) =>
      funder.derive(i * share.of + share.index),
    )
    const gas = Number(draft.gas)
    const feeCapWei = String(draft.fee.cap)
    this.facts = { accounts, gas, feeCapWei, signer: signerName }
    this.addresses = keys.map(({ address }) => address)
    this.#network = network
    this.#draft = draft
    this.#perSender = plan.perSender
    this.#accounts = keys.map((key, index) => {
      const to = (keys[(index + 1) % keys.length] ?? key).address
      const own =
        profile === 'erc20' ? { data: encodeTokenTransfer(to, 1n) } : { to: draft.to ?? to }
      return { key, draft: { ...draft, ...own }, first: 0, next: 0, free: new Set() }
    })
  }

  async begin(count: number, signal: AbortSignal): Promise<string | null> {
    const network = this.#network
    const keys = this.#accounts.map(({ key }) => key)
    const stuck = await this.settle()
    if (stuck !== null) return `From the previous trial, ${stuck}.`
    if (this.#turn > 0 && !network.isIdle) await this.#letFeeFall(signal)
    const nonces = await readNonces(network, keys)
    for (const [index, account] of this.#accounts.entries()) {
      account.first = account.next = nonces[index] ?? 0
      account.free.clear()
    }
    const need = computeSenderFunds(this.#draft, count, keys.length)
    const balances = await readBalances(network, keys)
    const most = this.#perSender
    const surplus = (this.#surplus ??= balances.map((each) => (each > most ? each - most : 0n)))
    const short = balances.map((each, i) => each - (surplus[i] ?? 0n)).find((left) => left < need)
    if (short === undefined) return null
    return `A sender has ${formatWei(short)} left and may need ${formatWei(need)}: allow more spending.`
  }

  next(): Signed {
    return this.sign(this.#turn % this.#accounts.length)
  }

  /**
   * Signs a sender's next Ethereum transaction: an application's call if one is given, or else the
   * load's standard transaction.
   */
  sign(sender: number, own?: OwnDraft): Signed {
    this.#turn += 1
    const account = must(this.#accounts[sender], 'a load has senders')
    // A refused nonce is used again, or the sender's later ones would wait for ever.
    const [nonce = account.next++] = account.free
    account.free.delete(nonce)
    const draft = own === undefined ? account.draft : { ...own, fee: this.#draft.fee }
    const { id, wire, bytes } = account.key.sign(draft, nonce)
    return { id, wire, bytes, sender, nonce }
  }

  /**
   * Gets transactions into blocks outside of a measurement. Each one's `onSigned` receives its hash
   * before it is sent.
   * @throws {LoadError} if the node refuses one, or no block includes it.
   */
  async deliver(
    all: readonly { sender: number; draft: OwnDraft; onSigned: (id: string) => void }[],
    signal: AbortSignal,
  ): Promise<void> {
    const deliveries = [...Map.groupBy(all, ({ sender }) => sender)].map(([sender, own]) => {
      const { key, next: from } = must(this.#accounts[sender], 'a sender of this load')
      for (const { draft, onSigned } of own) onSigned(this.sign(sender, draft).id)
      const buildDraft = (nonce: number) => {
        return { ...must(own[nonce - from], 'a nonce of these').draft, fee: this.#draft.fee }
      }
      return { key, from, until: from + own.length, buildDraft }
    })
    const stop = { signal, completes: false }
    const stuck = describeUndelivered(await deliverTransactions(this.#network, deliveries, stop))
    if (stuck !== null) throw new LoadError('accounts', `The application cannot go on: ${stuck}.`)
  }

  readNonces(endpoint: Endpoint, senders: readonly number[], height: number) {
    const params = senders.map((sender) => [this.addresses[sender], encodeQuantity(height)])
    return endpoint.readAll(Count, 'eth_getTransactionCount', params)
  }

  giveBack({ sender, nonce }: Signed): void {
    const account = must(this.#accounts[sender], 'a sender of this load')
    account.free.add(nonce)
    while (account.free.delete(account.next - 1)) account.next -= 1
  }

  /**
   * Waits until blocks have included every transaction that a node may still hold, without counting
   * them. They would otherwise be mined in the next trial, or take the nonce of a refund.
   * @returns why some are in no block, or null.
   */
  async settle(): Promise<string | null> {
    const deliveries = this.#accounts.flatMap(({ key, first, next, draft }) =>
      first === next ? [] : { key, from: first, until: next, buildDraft: () => draft },
    )
    return describeUndelivered(await deliverTransactions(this.#network, deliveries))
  }

  /**
   * Waits for the chain's base fee to fall, so that a search trial does not pay for the load of the
   * previous one.
   */
  async #letFeeFall(signal: AbortSignal): Promise<void> {
    await waitForCondition(this.#network, async () => {
      const { baseFee } = await readFeeMarket(this.#network)
      return signal.aborted || FEE_ROOM * (baseFee ?? 0n) <= this.#draft.fee.cap
    })
  }
}
