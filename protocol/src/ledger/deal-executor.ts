/**
 * A deal is an atomic transfer between parties in any shards. Its coordinator shard, that of the
 * first payer, decides it here by two-phase commit in which the money is the vote. A payer's lock
 * (`transaction-executor.ts`) offers its money to the deal's escrow as a deposit, directly or in a
 * message (`execute-import.ts`). The first payer's deposit brings the terms. An escrow pays the
 * payees once it has all deposits, and returns those that it has if the deal fails, as at its
 * deadline. It pays only the money that it holds and is removed in the step that decides it, so
 * nothing has to be remembered of a deal that has ended.
 *
 * `escrow-table.ts` holds the escrows, and `escrow.ts` has their encoding. A full table displaces
 * an old escrow and does not refuse the new one, so a flood cannot keep new deals out.
 *
 * Credits and returns to other shards ignore the outbox window, because a decision must not wait. A
 * captured shard could use that to grow an outbox without bound, by sending deposits and
 * acknowledging no return. So beyond the limit of `Outbox.takesReturns`, its returns go to the fee
 * account. protocol/docs/cross-shard.md#deals has the rules.
 */
import { ByteWriter } from '../primitives/byte-writer.ts'
import { equalBytes } from '../primitives/bytes.ts'
import { must } from '../primitives/errors.ts'
import { shardOfKey } from '../wire/committee.ts'
import {
  DEADLINE_HEIGHTS_MAX,
  decisionCode,
  type Decision,
  type DecisionCode,
  type DealTerms,
} from '../wire/deal.ts'
import {
  outboxMessageKind,
  writeOutboxMessage,
  type OutboxMessage,
} from '../wire/outbox-message.ts'
import { resultCode, type ResultCode } from '../wire/result-code.ts'
import type { Payee } from '../wire/transaction.ts'
import { feeAddressOf, type LedgerParameters } from './ledger-parameters.ts'
import { addToCrossShardTotal, type PairTable } from './pair-table.ts'
import type { Escrow } from './escrow.ts'
import type { EscrowTable } from './escrow-table.ts'

/** The maximum number of escrows that one block times out. The others follow in the next blocks. */
const TIMEOUTS_PER_BLOCK_MAX = 256

/** The parts of the ledger's state that deals change. */
interface DealPorts {
  readonly escrows: EscrowTable
  readonly pairs: PairTable
  readonly forfeits: Uint8Array[]
  /**
   * Adds an amount to the balance of an account of this shard; false if the fee account got the
   * amount instead.
   */
  credit(address: Uint8Array, amount: number): boolean
}

export class DealExecutor {
  readonly #parameters: LedgerParameters
  readonly #ports: DealPorts
  #decisions: Decision[] = []

  constructor(parameters: LedgerParameters, ports: DealPorts) {
    this.#parameters = parameters
    this.#ports = ports
  }

  /** Returns and clears the decisions made since the last call, in order. */
  takeDecisions(): readonly Decision[] {
    return this.#decisions.splice(0)
  }

  /** Handles a deposit or a refusal from another shard. */
  onMessage(message: OutboxMessage, height: number): void {
    if (message.kind === outboxMessageKind.refusal) this.onRefusal(message)
    else if (this.offer(message, height, null) !== resultCode.locked) this.#return(message)
  }

  /**
   * Takes a deposit into its escrow, and settles the deal with the last one. With any other result
   * than LOCKED nothing has changed. `terms` come with the first payer's deposit. In a full table
   * a new escrow displaces an old one.
   */
  offer(deposit: OutboxMessage, height: number, terms: DealTerms | null): ResultCode {
    const { escrows } = this.#ports
    // mutant: late-deposit
    if (deposit.deadline < height) return resultCode.declined
    // mutant: far-deadline
    if (deposit.deadline > height + DEADLINE_HEIGHTS_MAX) return resultCode.declined
    const before = escrows.find(deposit)
    const { payees = [], payers = [] } = terms ?? before ?? {}
    const earlier = before?.deposits ?? []
    if (!isAsAgreed(deposit, payers)) return resultCode.declined
    // mutant: locked-twice
    if (earlier.some(({ index }) => index === deposit.index)) return resultCode.declined
    // mutant: crowded-escrows
    if (before === null && escrows.isFull) this.#cancel(escrows.displace(), decisionCode.timedOut)
    for (const other of earlier) if (!isAsAgreed(other, payers)) this.#return(other)
    const deposits = [...earlier.filter((other) => isAsAgreed(other, payers)), deposit]
    const escrow = { payees, payers, deposits }
    // mutant: settled-early
    if (deposits.length === payers.length) this.#settle(escrow)
    else escrows.put(escrow)
    return resultCode.locked
  }

  /**
   * Cancels a deal because a payer cannot pay. A payer whose deposit is in the escrow cannot take
   * it back this way.
   */
  onRefusal(refusal: OutboxMessage): void {
    const escrow = this.#ports.escrows.find(refusal)
    if (escrow === null || escrow.deposits.some(({ index }) => index === refusal.index)) return
    const named = escrow.payers[refusal.index]
    const isPayer = named !== undefined && equalBytes(named.address, refusal.from)
    if (escrow.payers.length === 0 || isPayer) this.#cancel(escrow, decisionCode.refused)
  }

  /**
   * Refuses a deal whose first payer's lock has used its nonce without paying, since it can never
   * settle.
   */
  onFirstFailed(deposit: OutboxMessage): void {
    this.onRefusal(deposit)
    this.#decide(deposit, decisionCode.refused)
  }

  /** Times out overdue escrows. Called after the imports and batches of a block. */
  timeOut(height: number): void {
    for (const escrow of this.#ports.escrows.listOverdue(height, TIMEOUTS_PER_BLOCK_MAX))
      this.#cancel(escrow, decisionCode.timedOut)
  }

  /** Appends a message to the outbox for its destination shard, however full that is. */
  send(message: OutboxMessage): void {
    const { shard, shards } = this.#parameters
    const outbox = this.#ports.pairs.outboxOf(shardOfKey(message.to, shards))
    const writer = new ByteWriter()
    writeOutboxMessage(writer, { ...message, source: shard })
    const at = outbox.extend()
    outbox.bytes.set(writer.finish(), at)
    outbox.totalOut = addToCrossShardTotal(outbox.totalOut, message.amount)
  }

  #settle({ payees, deposits }: Escrow): void {
    const first = must(findFirstDeposit(deposits), 'the terms came with the first deposit')
    // mutant: settled-escrow-stays
    this.#ports.escrows.remove(first)
    const credit = { ...first, kind: outboxMessageKind.credit, deadline: 0 }
    for (const [index, { address, amount }] of payees.entries())
      this.#pay({ ...credit, index, to: address, amount })
    this.#decide(first, decisionCode.settled)
  }

  #cancel({ deposits }: Escrow, code: DecisionCode): void {
    // mutant: returned-escrow-stays
    this.#ports.escrows.remove(must(deposits[0], 'an escrow has a deposit'))
    // mutant: unreturned-deposit
    for (const deposit of deposits) this.#return(deposit)
    const first = findFirstDeposit(deposits)
    if (first !== undefined) this.#decide(first, code)
  }

  /**
   * Refunds a deposit. A captured shard could send deposits for ever and acknowledge no refund, so
   * beyond the number that all escrows together can owe it, its money goes to the fee account.
   */
  #return(deposit: OutboxMessage): void {
    const { shard, shards, outboxWindow } = this.#parameters
    const { from, to, source, amount } = deposit
    if (source !== shard && !this.#ports.pairs.outboxOf(source).takesReturns(outboxWindow))
      this.#ports.credit(feeAddressOf(shard, shards), amount)
    else this.#pay({ ...deposit, kind: outboxMessageKind.return, deadline: 0, from: to, to: from })
  }

  #pay(message: OutboxMessage): void {
    const { shard, shards } = this.#parameters
    if (shardOfKey(message.to, shards) !== shard) this.send(message)
    else if (!this.#ports.credit(message.to, message.amount)) this.#ports.forfeits.push(message.tag)
  }

  #decide({ to, tag }: OutboxMessage, code: DecisionCode): void {
    this.#decisions.push({ deal: Uint8Array.from(to), tag: Uint8Array.from(tag), code })
  }
}

function findFirstDeposit(deposits: readonly OutboxMessage[]): OutboxMessage | undefined {
  return deposits.find(({ index }) => index === 0)
}

/** Whether a deposit matches the deal's terms; true while these are not known. */
function isAsAgreed({ index, from, amount }: OutboxMessage, payers: readonly Payee[]): boolean {
  const named = payers[index]
  return payers.length === 0 || (named?.amount === amount && equalBytes(named.address, from))
}
