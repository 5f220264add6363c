import type { AccountLayout } from '../../workload/account-layout.ts'
import type { ScheduledDraft, SchedulePart } from '../../workload/schedule-part.ts'
import type { Share } from '../../workload/share.ts'
import { reseeded, sourceOf, type Workload } from '../../workload/workload.ts'
import type { PlannerOptions } from './planner.ts'

/** The most draws, per generator, in search of a transaction that is ours. */
const DRAWS_MAX = 1_024
const FORGET_AFTER = 65_536

/** What a planner needs to draw the transactions of a schedule. */
export interface Drafts extends Pick<PlannerOptions, 'nextMs' | 'part'> {
  readonly workload: Workload
}

/**
 * Where the planners of a run get their times and drafts from. Planning runs ahead of the sending,
 * and what is signed for one network is useless for the next: so each later planner begins at the
 * first arrival that was not sent, and draws anew for its own layout.
 */
export class Drafting {
  /** Transactions that have left. */
  sent = 0
  readonly #workload: Workload
  readonly #fresh: () => number
  readonly #share: Share | null
  /** The times that planners were given, from `#unsentAt` on those that have not left. */
  #timesMs: number[] = []
  #unsentAt = 0
  #nextAt = 0
  #planners = 0
  #drawn: ScheduledDraft | null = null

  /** `schedule`: one generator's part, or the times of the whole. */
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

  /** For the next planner; the one before must not draw any more. */
  draftsFor(layout: AccountLayout): Drafts {
    const share = this.#share
    const isFirst = this.#planners === 0
    const workload = isFirst ? this.#workload : this.#continued()
    this.#planners += 1
    this.#nextAt = this.#unsentAt
    if (share === null) return { workload, nextMs: () => this.#nextMs() }
    if (!isFirst)
      return { workload, part: { share, next: this.#ownDrafts(workload, layout, share) } }
    const next = () => (this.#nextMs() === Number.POSITIVE_INFINITY ? null : this.#drawn)
    return { workload, part: { share, next } }
  }

  #nextMs(): number {
    const ms = this.#timesMs[this.#nextAt] ?? this.#fresh()
    if (ms !== Number.POSITIVE_INFINITY) this.#timesMs[this.#nextAt++] = ms
    return ms
  }

  /** The workload for a new planner: it has a new seed, and a replay resumes where it stopped. */
  #continued(): Workload {
    const workload = reseeded(this.#workload, this.#planners)
    const { replay } = workload
    if (replay === undefined) return workload
    return { ...workload, replay: { ...replay, first: this.sent * (this.#share?.of ?? 1) } }
  }

  /** A generator keeps its times and its accounts, so the generators need not agree on anything. */
  #ownDrafts(workload: Workload, layout: AccountLayout, share: Share) {
    const source = sourceOf(workload, layout.space)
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
