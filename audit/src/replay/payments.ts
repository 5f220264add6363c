import { must } from '@shardnet/protocol/primitives'
import { hashMessageLeaf } from '../formats/message-tree.ts'
import type { ShardRules } from '../formats/network.ts'
import { readPartyAddress, readPartyAmount, sumPartyAmounts } from '../formats/lock-form.ts'
import type { ReplayAccount, ReplayAccounts } from './accounts.ts'
import type { Channel } from './channel.ts'
import { encodeOutboxMessage, messageKinds, shardOf, type Message } from '../formats/message.ts'

/**
 * The maximum number of messages from one shard to another. Their tree has 32 levels, and its last
 * leaf stays free.
 */
const MESSAGES_MAX = 2 ** 32 - 1
/** The maximum number of outbox messages that the escrows of a shard can owe. */
const OWED_MAX = 262_144

export type PaymentRules = Pick<
  ShardRules,
  'shard' | 'shards' | 'slotFirst' | 'outboxWindow' | 'accountsMax'
>

/** The fields of a transaction that its cross-shard messages repeat. */
export type Origin = Pick<Message, 'tag' | 'nonce' | 'from'>

/** Returns the address of the fee account of the shard that begins with `slot`, as latin1 text. */
export function buildFeeAddress(slot: number): string {
  const fee = Buffer.alloc(32)
  fee.writeUInt16BE(slot)
  fee.write('shardnet/fees/v1', 2, 'latin1')
  return fee.toString('latin1')
}

/** Moves money into accounts and outboxes in the audit's own execution. */
export class ReplayPayments {
  readonly #rules: PaymentRules
  readonly #accounts: ReplayAccounts
  readonly #channels: readonly Channel[]
  readonly #feeKey: string

  constructor(rules: PaymentRules, accounts: ReplayAccounts, channels: readonly Channel[]) {
    this.#rules = rules
    this.#accounts = accounts
    this.#channels = channels
    this.#feeKey = buildFeeAddress(rules.slotFirst)
  }

  /** Charges a fee, at most the payer's balance, and returns the amount paid. */
  payFee(payer: ReplayAccount, asked: bigint): bigint {
    const fee = asked < payer.balance ? asked : payer.balance
    if (fee === 0n) return fee
    payer.balance -= fee
    this.#credit(this.#feeKey, fee)
    return fee
  }

  /** Executes a transfer, against the payer's balance after the fee. */
  transfer(payer: ReplayAccount, payees: readonly Buffer[], origin: Origin) {
    const total = sumPartyAmounts(payees)
    const obstacle = total > payer.balance ? 'INSUFFICIENT' : this.findObstacle(payees)
    if (obstacle !== null) return obstacle
    payer.balance -= total
    for (const credit of this.buildCredits(payees, origin)) this.deliver(credit)
    return 'OK'
  }

  /**
   * Returns the result, `FULL` or `BUSY`, that refuses a payment to the given payees now; null if
   * it is allowed.
   */
  findObstacle(payees: readonly Buffer[]): 'FULL' | 'BUSY' | null {
    const addresses = payees.map(readPartyAddress)
    const created = addresses.filter(
      (one) => this.isOwn(one) && this.#accounts.find(one) === undefined,
    )
    if (created.length > Math.max(0, this.#placesLeft())) return 'FULL'
    const remote = addresses.filter((one) => !this.isOwn(one))
    if (remote.length === 0) return null
    for (const [channel, { length }] of Map.groupBy(remote, (one) => this.#channelTo(one)))
      if (!this.#fits(channel, length)) return 'BUSY'
    return null
  }

  buildCredits(payees: readonly Buffer[], { tag, nonce, from }: Origin): Message[] {
    const kind = messageKinds.credit
    const source = this.#rules.shard
    return payees.map((payee, index) => {
      const to = readPartyAddress(payee)
      const amount = readPartyAmount(payee)
      return { kind, index, source, deadline: 0, tag, nonce, from, to, amount }
    })
  }

  isOwn(address: string): boolean {
    return shardOf(address, this.#rules.shards) === this.#rules.shard
  }

  /**
   * Whether the outbox window has room for a transaction's message to the shard of this address.
   */
  hasCapacity(address: string): boolean {
    return this.#fits(this.#channelTo(address), 1)
  }

  /**
   * Whether the outbox to a shard has room for fragments, so that this shard's Ethereum chains may
   * send to that shard's. It may be their own shard.
   */
  takesFragments(shard: number): boolean {
    return this.#fits(must(this.#channels[shard], 'a shard'), 1, OWED_MAX)
  }

  /**
   * Credits a message's amount to its payee. If that is a new address and the shard is full, the
   * fee account gets it.
   */
  arrive({ to, amount }: Message): void {
    const hasPlace = this.#accounts.find(to) !== undefined || this.#placesLeft() > 0
    this.#credit(hasPlace ? to : this.#feeKey, amount)
  }

  /**
   * Credits a message to an account of this shard, or else appends it to the outbox for its shard,
   * even if the outbox window is full.
   */
  deliver(message: Message): void {
    const { to, amount } = message
    if (this.isOwn(to)) return this.arrive(message)
    const channel = this.#channelTo(to)
    if (message.kind === messageKinds.return && this.#isFlooded(channel))
      return this.#credit(this.#feeKey, amount)
    channel.sent.append(hashMessageLeaf(encodeOutboxMessage(message)))
    channel.amounts.push(Number(amount))
    channel.totalSent += amount
    if (message.kind === messageKinds.fragment) channel.fragmentsEnd = channel.sent.size
  }

  #fits({ sent, acknowledged }: Channel, messages: number, beyond = 0): boolean {
    const end = sent.size + messages
    return (
      end - acknowledged <= this.#rules.outboxWindow + beyond && end <= MESSAGES_MAX - 2 * OWED_MAX
    )
  }

  #isFlooded({ sent: { size }, acknowledged }: Channel): boolean {
    const heldMax = this.#rules.outboxWindow + 2 * OWED_MAX
    return size - acknowledged >= heldMax || size >= MESSAGES_MAX - OWED_MAX
  }

  #channelTo(address: string): Channel {
    return must(this.#channels[shardOf(address, this.#rules.shards)], 'an address is in a shard')
  }

  /**
   * The number of accounts that may still be created. The last place is reserved for the fee
   * account.
   */
  #placesLeft(): number {
    return this.#rules.accountsMax - 1 - this.#accounts.count
  }

  #credit(key: string, amount: bigint): void {
    const account = this.#accounts.findOrAdd(key)
    account.balance += amount
    this.#accounts.touch(account)
  }
}
