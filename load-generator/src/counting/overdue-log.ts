import { OVERDUE_STRETCHES, overdueResults } from '../result/shapes.ts'
import type { FinalStatus } from './final-status.ts'

type OverdueResult = (typeof overdueResults)[number]

/** Transactions that were scheduled at about the same time and ended with one such result. */
export interface OverdueGroup {
  readonly result: OverdueResult
  readonly count: number
  /** The latest scheduled time in the group. */
  readonly scheduledMs: number
  /** The earliest time at which a transaction of the group ended. */
  readonly endedMs: number
}

const STRETCH_MS_MIN = 2_000

/** Keeps when transactions were overdue, so that a fault or a pause can explain them later. */
export class OverdueLog {
  readonly #stretchMs: number
  readonly #groups = new Map<string, OverdueGroup>()

  constructor(endMs: number) {
    this.#stretchMs = Math.max(STRETCH_MS_MIN, endMs / OVERDUE_STRETCHES)
  }

  get groups(): OverdueGroup[] {
    return [...this.#groups.values()].sort(
      (a, b) => a.scheduledMs - b.scheduledMs || a.result.localeCompare(b.result),
    )
  }

  onFinalStatus(status: FinalStatus, scheduledMs: number, endedMs: number): void {
    const name = status.kind === 'failed' ? status.code : status.kind
    if (status.kind === 'failed' && name === 'REFUSED' && status.foundNoRoom !== true) return
    const result = overdueResults.find((each) => each === name)
    if (result !== undefined) this.add({ result, count: 1, scheduledMs, endedMs })
  }

  add(group: OverdueGroup): void {
    const stretch = Math.min(OVERDUE_STRETCHES, Math.floor(group.scheduledMs / this.#stretchMs))
    const key = `${group.result} ${stretch}`
    const known = this.#groups.get(key) ?? { ...group, count: 0 }
    this.#groups.set(key, {
      result: group.result,
      count: known.count + group.count,
      scheduledMs: Math.max(known.scheduledMs, group.scheduledMs),
      endedMs: Math.min(known.endedMs, group.endedMs),
    })
  }
}
