import { must } from '@shardnet/protocol/primitives'
import { DealCheck } from './deal-check.ts'
import type { ExecutedDecision } from '../findings/report.ts'
import type { ShardRules } from '../formats/network.ts'
import {
  readPartyAddress,
  readPartyAmount,
  computeLockDealId,
  readLock,
} from '../formats/lock-form.ts'
import type { ReplayAccount } from './accounts.ts'
import { hexOfText, messageKinds, type Message } from '../formats/message.ts'
import type { Origin, ReplayPayments } from './payments.ts'
import { ReplayEscrows, type Escrow } from './escrows.ts'

/** The constants of deals, restated from protocol/docs/cross-shard.md. */
const LOCK_FEE = 100n
const DEADLINE_HEIGHTS_MAX = 4_000
const TIMEOUTS_PER_BLOCK_MAX = 256

export type DealRules = Pick<ShardRules, 'shard' | 'networkIdBytes' | 'escrowsMax'>

type Terms = Pick<Escrow, 'payees' | 'payers'>
type LockResult = 'LOCKED' | 'INSUFFICIENT' | 'FULL' | 'BUSY' | 'DECLINED'

/**
 * Applies the rules of protocol/docs/cross-shard.md, "Deals", in the audit's own execution of
 * one shard.
 */
export class ReplayDeals {
  readonly escrows = new ReplayEscrows()
  readonly decisions = { SETTLED: 0, REFUSED: 0, TIMED_OUT: 0 }
  readonly #check = new DealCheck()
  readonly #rules: DealRules
  readonly #payments: ReplayPayments
  #height = 0
  #nextStart = 0n
  #ofBlock: ExecutedDecision[] = []

  /** Creates a shard's replay of deals, starting with the open `escrows` of a snapshot. */
  constructor(rules: DealRules, payments: ReplayPayments, escrows: readonly Escrow[]) {
    this.#rules = rules
    this.#payments = payments
    for (const escrow of escrows.toSorted((a, b) => Number(a.start - b.start))) {
      this.escrows.put(escrow)
      for (const deposit of escrow.deposits) this.#check.onDeposit(deposit)
    }
  }

  /** Describes the deals so far that were not atomic, or were decided twice. */
  problems(): string[] {
    return this.#check.problems(this.escrows.all())
  }

  beginBlock(height: number): void {
    this.#height = height
    this.#nextStart = BigInt(height) << 32n
    this.#ofBlock = []
  }

  /**
   * Times out the escrows that are past their deadline (all of them in a stopped shard), unless the
   * block closes or ends an epoch. Returns the block's decisions in order.
   */
  endBlock(hasMark: boolean, isStopped: boolean): readonly ExecutedDecision[] {
    const isDue = ({ deadline }: Escrow) => isStopped || deadline < this.#height
    const due = hasMark ? [] : this.escrows.all().filter(isDue)
    due.sort((a, b) => a.deadline - b.deadline || a.place - b.place)
    for (const escrow of due.slice(0, TIMEOUTS_PER_BLOCK_MAX)) this.#dissolve(escrow, 'TIMED_OUT')
    return this.#ofBlock
  }

  /** Takes a deposit or a refusal from another shard. */
  takeMessage(message: Message): void {
    if (message.kind === messageKinds.refusal) return this.#refuse(message)
    this.#check.onDeposit(message)
    if (this.#findObstacle(message) === null) this.#keep(message, null)
    else this.#return(message)
  }

  /** Executes a deal's lock transaction, after its nonce was used and `fee` was paid. */
  lock(payer: ReplayAccount, transaction: Buffer, origin: Origin, fee: bigint): LockResult {
    const { index, deadline, payees, payers } = readLock(Buffer.from(transaction))
    const to = computeLockDealId(transaction, this.#rules.networkIdBytes).toString('latin1')
    const amount = readPartyAmount(must(payers[index], 'a lock is of one of its payers'))
    const kind = messageKinds.deposit
    const source = this.#rules.shard
    const deposit = { ...origin, kind, index, source, deadline, to, amount }
    const terms = index === 0 ? { payees, payers } : null
    const result = fee < LOCK_FEE ? 'INSUFFICIENT' : this.#pay(payer, deposit, terms)
    if (index === 0 && result !== 'LOCKED') {
      const escrow = this.escrows.find(to, deadline)
      if (escrow !== undefined) this.#dissolve(escrow, 'REFUSED')
      this.#decide(deposit, 'REFUSED', null)
    }
    return result
  }

  #pay(payer: ReplayAccount, deposit: Message, terms: Terms | null): LockResult {
    const payments = this.#payments
    const isHere = payments.isOwn(deposit.to)
    if (payer.balance < deposit.amount) {
      const refusal = { ...deposit, kind: messageKinds.refusal, amount: 0n }
      if (isHere) this.#refuse(refusal)
      else if (payments.hasCapacity(deposit.to)) payments.deliver(refusal)
      return 'INSUFFICIENT'
    }
    if (!isHere) {
      if (!payments.hasCapacity(deposit.to)) return 'BUSY'
      payer.balance -= deposit.amount
      payments.deliver(deposit)
      return 'LOCKED'
    }
    const obstacle = payments.findObstacle(terms?.payees ?? []) ?? this.#findObstacle(deposit)
    if (obstacle !== null) return obstacle
    payer.balance -= deposit.amount
    this.#check.onDeposit(deposit)
    this.#keep(deposit, terms)
    return 'LOCKED'
  }

  /** Returns `DECLINED` if no escrow can take the deposit; otherwise null. */
  #findObstacle(deposit: Message): 'DECLINED' | null {
    const { to, deadline, index } = deposit
    if (deadline < this.#height || deadline > this.#height + DEADLINE_HEIGHTS_MAX) return 'DECLINED'
    const escrow = this.escrows.find(to, deadline)
    if (escrow === undefined) return null
    return matchesPayers(escrow, deposit) && findDeposit(escrow, index) === undefined
      ? null
      : 'DECLINED'
  }

  #keep(deposit: Message, terms: Terms | null): void {
    const { to: deal, deadline } = deposit
    const before = this.escrows.find(deal, deadline)
    if (before === undefined && this.escrows.count >= this.#rules.escrowsMax)
      this.#dissolve(this.escrows.nextDisplaced(), 'TIMED_OUT')
    const { payees = [], payers = [] } = terms ?? before ?? {}
    const offered = [...(before?.deposits ?? []), deposit]
    for (const one of offered) if (!matchesPayers({ payers }, one)) this.#return(one)
    const deposits = offered.filter((one) => matchesPayers({ payers }, one))
    const place = before?.place ?? this.escrows.lowestFreePlace()
    const start = before !== undefined && terms === null ? before.start : this.#nextStart
    const escrow = { place, start, deal, deadline, payees, payers, deposits }
    if (deposits.length === payers.length) return this.#settle(escrow)
    if (start === this.#nextStart) this.#nextStart += 1n
    this.escrows.put(escrow)
  }

  #settle(escrow: Escrow): void {
    const first = must(findDeposit(escrow, 0), 'the payers come with lock 0')
    this.escrows.remove(escrow)
    for (const credit of this.#payments.buildCredits(escrow.payees, first)) {
      this.#check.onCredit(escrow.deal, credit)
      this.#payments.deliver(credit)
    }
    this.#decide(first, 'SETTLED', escrow)
  }

  #refuse({ to, deadline, index, from }: Message): void {
    const escrow = this.escrows.find(to, deadline)
    if (escrow === undefined || findDeposit(escrow, index) !== undefined) return
    const payer = escrow.payers[index]
    const isPayer =
      payer === undefined ? escrow.payers.length === 0 : readPartyAddress(payer) === from
    if (isPayer) this.#dissolve(escrow, 'REFUSED')
  }

  #dissolve(escrow: Escrow, decision: 'REFUSED' | 'TIMED_OUT'): void {
    this.escrows.remove(escrow)
    for (const deposit of escrow.deposits) this.#return(deposit)
    const first = findDeposit(escrow, 0)
    if (first !== undefined) this.#decide(first, decision, null)
  }

  #return(deposit: Message): void {
    const kind = messageKinds.return
    const source = this.#rules.shard
    const message = { ...deposit, kind, source, deadline: 0, from: deposit.to, to: deposit.from }
    this.#check.onReturn(message)
    this.#payments.deliver(message)
  }

  #decide(first: Message, decision: ExecutedDecision['decision'], settled: Terms | null): void {
    this.decisions[decision] += 1
    this.#check.onDecision(first.to, settled)
    const deal = hexOfText(first.to)
    const tag = hexOfText(first.tag)
    this.#ofBlock.push({ shard: this.#rules.shard, height: this.#height, deal, tag, decision })
  }
}

function findDeposit({ deposits }: Escrow, index: number): Message | undefined {
  return deposits.find((deposit) => deposit.index === index)
}

/**
 * Whether a deposit matches the deal's list of payers. Any deposit does while that list is unknown.
 */
function matchesPayers(
  { payers }: Pick<Escrow, 'payers'>,
  { index, from, amount }: Message,
): boolean {
  const payer = payers[index]
  if (payer === undefined) return payers.length === 0
  return readPartyAddress(payer) === from && readPartyAmount(payer) === amount
}
