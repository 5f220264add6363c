import { LagWatch } from '@shardnet/client/lag-watch'
import { DEFAULT_PAUSES, Router } from '@shardnet/load-generator/counting'
import { type Availability, chooseValidator, SILENT_MS } from '@shardnet/node/follow'
import { arenaOf } from '@shardnet/protocol/wire'
import { must } from '@shardnet/protocol/primitives'
import type { Draws } from './draws.ts'
import type { Transfer } from './entry.ts'
import { ACCOUNTS_PER_SHARD, ROW_BYTES } from './genesis.ts'
import type { Member } from './member.ts'
import type { ShardContext } from './shard-context.ts'

/** The interval at which the load generator looks for transfers to send again. */
const SWEEP_MS = 100

/** A transfer that no block has ordered yet. */
interface Pending extends Transfer {
  seat: number
  /** The time at which the transfer's validator received it; null while no validator holds it. */
  heldSinceMs: number | null
  retryMs: number
  isCopied: boolean
}

/**
 * The load generator's part in one shard. It sends each drawn transfer to its entry. In a run with
 * faults it also follows the transfers until a block orders them, and chooses validators and sends
 * copies by the generator's own rules: `Router`, `chooseValidator` and `LagWatch`.
 */
export class Clients {
  readonly #context: ShardContext
  readonly #draws: Draws
  readonly #members: readonly Member[]
  readonly #router: Router
  readonly #lags = new LagWatch<number>()
  /** The number of transfers that each entry validator's payers have made. */
  readonly #made: number[]
  #pending: Pending[] = []
  #sweptAtMs = 0

  constructor(context: ShardContext, draws: Draws, members: readonly Member[]) {
    const { size, entries } = context.plan
    this.#context = context
    this.#draws = draws
    this.#members = members
    this.#router = new Router(size, entries)
    this.#made = Array.from({ length: entries }, () => 0)
  }

  /**
   * Sends a shard's client transfers that are due in the next span of simulated time. Call it when
   * all members are at the span's start.
   */
  send(nowMs: number, endMs: number): void {
    const { plan, shard } = this.#context
    const hasFaults = plan.faults.length > 0
    if (hasFaults && nowMs >= this.#sweptAtMs + SWEEP_MS) this.#sweep(nowMs)
    for (const { scheduledMs, sentMs, draft } of this.#draws.takeUntil(shard, endMs)) {
      const payee = draft.payeeShard * ACCOUNTS_PER_SHARD + (draft.payeeIndex % ACCOUNTS_PER_SHARD)
      const transfer = this.#assignPayer(draft.salt % plan.entries, scheduledMs, payee)
      const seat = this.#router.chooseEntry(draft.salt)
      if (hasFaults) {
        const pending = { ...transfer, seat, heldSinceMs: null, retryMs: 0, isCopied: false }
        this.#pending.push(pending)
        this.#dispatch(pending, seat, sentMs)
      } else must(this.#members[seat]?.entry, 'an entry has a queue').add(sentMs, transfer)
    }
  }

  /**
   * Assigns a payer and a nonce to a transfer. Only an account's shard matters to the model, so
   * each entry has its own payers, who take turns. This keeps every nonce within its window.
   */
  #assignPayer(entry: number, scheduledMs: number, payee: number): Transfer {
    const payers = Math.floor(ACCOUNTS_PER_SHARD / this.#made.length)
    const made = this.#made[entry] ?? 0
    this.#made[entry] = made + 1
    const payer = entry * payers + (made % payers)
    return { scheduledMs, payee, payer, nonce: Math.floor(made / payers) }
  }

  /** Sends a transfer to the preferred validator or a fallback. Returns whether one took it. */
  #dispatch(pending: Pending, preferred: number, nowMs: number): boolean {
    const seat = this.#chooseSeat(preferred, nowMs)
    if (seat === undefined) {
      pending.heldSinceMs = null
      pending.retryMs = nowMs + DEFAULT_PAUSES.lostMs
      return false
    }
    const { entry, faults } = must(this.#members[seat], 'a seat has a member')
    const isAcknowledged = faults?.measureStoppedMs(nowMs) === null
    pending.seat = seat
    pending.heldSinceMs = nowMs
    pending.retryMs = nowMs + DEFAULT_PAUSES[isAcknowledged ? 'acknowledgedMs' : 'unansweredMs']
    must(entry, 'with faults each member has a queue').add(nowMs, pending)
    return true
  }

  #chooseSeat(preferred: number, nowMs: number): number | undefined {
    const observeSeat = (seat: number) => ({ seat, ...this.#observe(seat, nowMs) })
    return chooseValidator(this.#members.length, preferred, observeSeat)?.seat
  }

  /**
   * Returns whether a simulated validator takes transactions, answers or lags, as a load generator
   * would see it.
   */
  #observe(seat: number, nowMs: number): Availability {
    const faults = must(this.#members[seat]?.faults, 'the run has faults')
    const isTaking = nowMs >= faults.deadUntilMs
    const isTalking = isTaking && (faults.measureStoppedMs(nowMs) ?? 0) < SILENT_MS
    return { isTaking, isTalking, isAnswering: isTalking, isBehind: this.#lags.isBehind(seat) }
  }

  #sweep(nowMs: number): void {
    const { tally } = this.#context
    const router = this.#router
    this.#sweptAtMs = nowMs
    for (const [seat, { replica }] of this.#members.entries())
      this.#lags.observe(seat, replica.execution.height, tally.blocks.length, nowMs)
    this.#pending = this.#pending.filter((pending) => this.#review(pending, nowMs))
    router.update(nowMs)
    for (const pending of this.#pending) {
      const { seat, heldSinceMs, retryMs } = pending
      if (heldSinceMs === null) {
        if (retryMs > nowMs) continue
      } else {
        const isOtherAhead =
          this.#lags.isBehind(seat) &&
          !this.#lags.isBehind(this.#chooseSeat(router.chooseNext(seat), nowMs) ?? seat)
        if (!router.isOverdue(nowMs - heldSinceMs, retryMs <= nowMs, isOtherAhead)) continue
        pending.isCopied = true
        router.replaceEntry(seat)
      }
      if (this.#dispatch(pending, router.chooseNext(seat), nowMs)) tally.onResent(1)
    }
  }

  /**
   * Reports whether a sent transfer was ordered or still waits to the load generator's `Router`,
   * which chooses validators. Returns whether it is still pending.
   */
  #review(pending: Pending, nowMs: number): boolean {
    const { chain, genesis, shard } = this.#context
    const { seat, heldSinceMs, payer, nonce } = pending
    const { view } = arenaOf(must(genesis.accounts[shard], 'a shard has accounts'))
    const isOrdered = chain.ledger.checkNonce(view, payer * ROW_BYTES + 32, nonce) === 'used'
    if (heldSinceMs === null) return !isOrdered
    const faults = must(this.#members[seat]?.faults, 'the run has faults')
    if (isOrdered) {
      if (!pending.isCopied) this.#router.onOrdered(seat, heldSinceMs, nowMs)
    } else if (nowMs < faults.deadUntilMs) {
      pending.heldSinceMs = null
      pending.retryMs = Math.min(pending.retryMs, faults.deadFromMs + DEFAULT_PAUSES.lostMs)
      pending.isCopied = true
    } else this.#router.onWaiting(seat, heldSinceMs, nowMs)
    return !isOrdered
  }
}
