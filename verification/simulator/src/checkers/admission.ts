import { must } from '@shardnet/protocol/primitives'
import type { Machine } from '../world/machine.ts'
import type { Submitted } from '../world/machine-watch.ts'
import type { Verdict } from './verdict.ts'

/** The figures of docs/reference/resource-limits.md#admission. */
const HELD_AT_REST = 2_048
const WORK_MS = 1_500
const PACE_MS = 4_000
const UNAUTHENTICATED_JOB = 256
const RETRY_MS = { min: 250, max: 30_000 }

/** I32: an admission queue is bounded, and tells the clients that it turns away when to retry. */
export class Admission {
  readonly #verdict: Verdict
  /** Transactions that each process has taken. */
  readonly #taken = new WeakMap<object, number>()

  constructor(verdict: Verdict) {
    this.#verdict = verdict
  }

  onSubmitted({ process, name, world }: Machine, submitted: Submitted): void {
    const { count, answer, unansweredOfOthers } = submitted
    const running = must(process, 'a process takes transactions')
    const { pending } = running.runtime.admission
    const taken = answer.kind === 'taken' ? count : answer.taken
    const takenInAll = (this.#taken.get(running) ?? 0) + taken
    this.#taken.set(running, takenInAll)
    // The pace is highest if all that ever left the queue left just now.
    const atPace = ((takenInAll - pending) * WORK_MS) / PACE_MS
    const capacity = Math.min(world.plan.pendingTransactionsMax, Math.max(HELD_AT_REST, atPace))
    // The capacity holds before the signature check, and again behind it.
    const limit = Math.round(2 * capacity) + UNAUTHENTICATED_JOB
    const held = pending - taken - unansweredOfOthers
    this.#verdict.check(taken === 0 || held <= limit, 'I32 admission', () => {
      return `${name} takes more from a connection while it holds ${held} of its transactions, of at most ${limit}`
    })
    if (answer.kind === 'taken') return
    const { retryAfterMs } = answer
    const isInRange = retryAfterMs >= RETRY_MS.min && retryAfterMs <= RETRY_MS.max
    this.#verdict.check(isInRange, 'I32 admission', () => {
      return `${name} tells a client to retry after ${retryAfterMs} ms`
    })
  }
}
