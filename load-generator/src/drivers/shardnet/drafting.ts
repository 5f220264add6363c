import { type AccountLayout, keepReplayAccounts } from '../../workload/account-layout.ts'
import type { ScheduledDraft, SchedulePart } from '../../workload/schedule-part.ts'
import type { Share } from '../../workload/share.ts'
import { reseedWorkload, createDraftSource, type Workload } from '../../workload/workload.ts'
import type { PlannerOptions } from './planner.ts'

/**
 * The most random transactions, for each generator of the load, that are drawn to find one whose
 * payer belongs to this generator.
 */
const DRAWS_MAX = 1_024
const FORGET_AFTER = 65_536

/** The workload and the scheduled times from which a planner draws its transactions. */
export interface Drafts extends Pick<PlannerOptions, 'nextMs' | 'part'> {
  readonly workload: Workload
}

/**
 * Supplies each `Planner` of a run with send times and unsigned transactions. Planning runs ahead
 * of the sending, and transactions signed before a resharding are useless after it, so each later
 * planner begins at the first unsent arrival and draws anew for its own account layout.
 */
export class Drafting {
  /** The number of transactions sent so far. */
  sent = 0
  readonly #workload: Workload
  readonly #fresh: () => number
  readonly #share: Share | null
  /**
   * The scheduled send times of the transactions planned so far. Those from `#unsentAt` on are not
   * sent yet.
   */
  #timesMs: number[] = []
  #unsentAt = 0
  #nextAt = 0
  #planners = 0
  #firstLayout: AccountLayout | null = null
  #drawn: ScheduledDraft | null = null

  /**
   * Creates the source of a run's send times and unsigned transactions.
   * @param schedule one generator's part, or a function that gives the times of the whole schedule.
   */
  constructor(workload: Workload, schedule: SchedulePart | (() => number)) {
    this.#workload = workload
    this.#share = typeof schedule === 'function' ? null : schedule.share
    this.#fresh =
      typeof schedule === 'function'
        ? schedule
        : () => (this.#drawn = schedule.next())?.scheduledMs ?? Number.POSITIVE_INFINITY
  }

  onSent(count: number): void {
    this.sent += count
    this.#unsentAt = Math.min(this.#nextAt, this.#unsentAt + count)
    if (this.#unsentAt < Math.max(FORGET_AFTER, this.#timesMs.length / 2)) return
    this.#timesMs = this.#timesMs.slice(this.#unsentAt)
    this.#nextAt -= this.#unsentAt
    this.#unsentAt = 0
  }

  /**
   * Returns the workload and send times from which a new `Planner` draws its transactions. The
   * previous planner must not draw any more.
   */
  createDrafts(layout: AccountLayout): Drafts {
    const share = this.#share
    const isFirst = this.#planners === 0
    this.#firstLayout ??= layout
    const workload = isFirst ? this.#workload : this.#continueWorkload(this.#firstLayout, layout)
    this.#planners += 1
    this.#nextAt = this.#unsentAt
    if (share === null) return { workload, nextMs: () => this.#nextMs() }
    if (!isFirst)
      return { workload, part: { share, next: this.#drawOwnDrafts(workload, layout, share) } }
    const next = () => (this.#nextMs() === Number.POSITIVE_INFINITY ? null : this.#drawn)
    return { workload, part: { share, next } }
  }

  #nextMs(): number {
    const ms = this.#timesMs[this.#nextAt] ?? this.#fresh()
    if (ms !== Number.POSITIVE_INFINITY) this.#timesMs[this.#nextAt++] = ms
    return ms
  }

  /** The workload for a new planner: it has a new seed, and a replay resumes where it stopped. */
  #continueWorkload(firstLayout: AccountLayout, layout: AccountLayout): Workload {
    const workload = reseedWorkload(this.#workload, this.#planners)
    const { replay } = workload
    if (replay === undefined) return workload
    const kept = keepReplayAccounts(replay, firstLayout, layout)
    return { ...workload, replay: { ...kept, first: this.sent * (this.#share?.of ?? 1) } }
  }

  /**
   * Returns a function that draws unsigned transactions until one has a payer that belongs to this
   * generator. Each generator keeps its times and its accounts, so generators need not agree on
   * anything.
   */
  #drawOwnDrafts(workload: Workload, layout: AccountLayout, share: Share) {
    const source = createDraftSource(workload, layout.space)
    return (): ScheduledDraft | null => {
      const scheduledMs = this.#nextMs()
      if (scheduledMs === Number.POSITIVE_INFINITY) return null
      for (let draws = 0; draws < DRAWS_MAX * share.of; draws++) {
        const draft = layout.place(source.next(scheduledMs))
        if (layout.isOwned(share, draft.payerShard, draft.payerIndex)) return { scheduledMs, draft }
      }
      this.#nextAt -= 1
      return null
    }
  }
}
