import type { ImportRange } from '../../wire/block.ts'
import type { Payer } from './import-shares.ts'
import { AGGREGATE_COST } from './signature-checks.ts'

/**
 * What one payer's bundles of a source may cost in a second, in checks of an ed25519 signature: a
 * seventh of a slow core.
 */
const COST_PER_SECOND = 500
/** An honest sender repeats a whole window every three seconds when nobody acknowledges it. */
const COST_MAX = 3 * COST_PER_SECOND
/** Messages that are hashed in the time of one such check. */
const MESSAGES_PER_COST = 50

interface Account {
  readonly cost: number
  readonly atMs: number
  /** First message that the payer has not brought yet. */
  readonly reached: number
}

/**
 * The cost of checking valid bundles of one source, by the member that sent them. Any number of
 * bundles can be made of the same messages, so each message is free once and paid for when it
 * arrives again, and each certificate is paid for.
 */
export class ImportCosts {
  readonly #accounts = new Map<Payer, Account>()

  isOver(payer: Payer, nowMs: number): boolean {
    return this.#spentAt(payer, nowMs) > COST_MAX
  }

  add({ first, count }: ImportRange, payer: Payer, nowMs: number): void {
    const reached = this.#accounts.get(payer)?.reached ?? 0
    const repeated = Math.min(count, Math.max(0, reached - first))
    const cost = this.#spentAt(payer, nowMs) + AGGREGATE_COST + repeated / MESSAGES_PER_COST
    const end = count === 0 ? reached : Math.max(reached, first + count)
    this.#accounts.set(payer, { cost, atMs: nowMs, reached: end })
  }

  #spentAt(payer: Payer, nowMs: number): number {
    const { cost, atMs } = this.#accounts.get(payer) ?? { cost: 0, atMs: nowMs }
    return Math.max(0, cost - ((nowMs - atMs) * COST_PER_SECOND) / 1000)
  }
}
