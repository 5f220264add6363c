import type { FinalStatus } from './final-status.ts'

/** A time in which the testnet took no transactions because of a resharding. */
export interface PauseRecord {
  /** The index of the run's stage that a resharding pause interrupted or ended. */
  readonly stage: number
  /** The time of the last commit before a resharding pause. */
  fromMs: number
  /** The time at which a shard was confirmed to have stopped for a resharding. */
  stoppedMs: number
  /** The time at which the old network had drained for good; null if it did not. */
  drainedMs: number | null
  /** The time at which sending resumed after a resharding pause; null if it did not. */
  resumedMs: number | null
  /** The time of the first commit after sending resumed, by the payer's shard. */
  readonly firstCommitsMs: (number | null)[]
  /** The number of arrivals that waited for the resharding pause to end. */
  waited: number
  /**
   * The longest latency of a transaction that was scheduled before sending resumed after a
   * resharding pause.
   */
  latencyMaxMs: number
  /** The length by the timestamps of blocks (`PauseMeter`); null if those were not seen. */
  lengthMs: number | null
  /** The number of transactions that the drain left without effect, and that were sent again. */
  signedAgain: number
  expired: number
  dealsTimedOut: number
}

/** The resharding pauses of a run, with their effect on the transactions. */
export class PauseLog {
  readonly all: PauseRecord[] = []
  #lastCommitMs: number | null = null
  /** The time at which the last of the arrivals that had waited for a resharding pause was sent. */
  #caughtUpMs = 0

  /** The resharding pause that has not ended; null if there is none. */
  get open(): PauseRecord | null {
    const last = this.all.at(-1)
    return last?.resumedMs === null ? last : null
  }

  begin(stage: number, nowMs: number): void {
    const times = { fromMs: this.#lastCommitMs ?? nowMs, stoppedMs: nowMs }
    const counts = { waited: 0, latencyMaxMs: 0, signedAgain: 0, expired: 0, dealsTimedOut: 0 }
    const ends = { drainedMs: null, resumedMs: null, lengthMs: null, firstCommitsMs: [] }
    this.all.push({ stage, ...times, ...ends, ...counts })
    this.#lastCommitMs = null
  }

  /**
   * Records the sending of a transaction, and returns the generator's lateness in ms; null for an
   * arrival that waited for a resharding pause. Later arrivals are late only from the moment at
   * which the waiting ones were all sent.
   */
  onSent(scheduledMs: number, nowMs: number): number | null {
    const last = this.all.at(-1)
    if (last === undefined || scheduledMs >= (last.resumedMs ?? 0))
      return nowMs - Math.max(scheduledMs, this.#caughtUpMs)
    last.waited += 1
    this.#caughtUpMs = nowMs
    return null
  }

  onCommitted(payerShard: number, scheduledMs: number, nowMs: number): void {
    const last = this.all.at(-1)
    if (last?.resumedMs === null) return
    this.#lastCommitMs = nowMs
    if (last === undefined) return
    while (last.firstCommitsMs.length <= payerShard) last.firstCommitsMs.push(null)
    last.firstCommitsMs[payerShard] ??= nowMs
    if (scheduledMs < last.resumedMs)
      last.latencyMaxMs = Math.max(last.latencyMaxMs, nowMs - scheduledMs)
  }

  /** Counts a transaction that did not commit, and returns whether the drain is the cause. */
  onUnsuccessful(status: FinalStatus): boolean {
    const { open } = this
    if (open === null) return false
    if (status.kind === 'expired') open.expired += 1
    const isTimedOut = status.kind === 'failed' && status.code === 'TIMED_OUT'
    if (isTimedOut) open.dealsTimedOut += 1
    return isTimedOut
  }

  /** Merges another generator's resharding pauses. Overlapping pauses of one stage become one. */
  add(records: readonly PauseRecord[]): void {
    const unmatched = new Set(this.all)
    for (const theirs of records) {
      const ours = [...unmatched].find((each) => isSamePause(each, theirs))
      if (ours === undefined) this.all.push(structuredClone(theirs))
      else if (unmatched.delete(ours)) mergePause(ours, theirs)
    }
    this.all.sort((a, b) => a.stage - b.stage || a.stoppedMs - b.stoppedMs)
  }
}

function isSamePause(a: PauseRecord, b: PauseRecord): boolean {
  if (a.stage !== b.stage) return false
  if (a.drainedMs !== null && b.drainedMs !== null) return true
  return a.stoppedMs <= (b.resumedMs ?? Infinity) && b.stoppedMs <= (a.resumedMs ?? Infinity)
}

function mergePause(ours: PauseRecord, theirs: PauseRecord): void {
  ours.stoppedMs = Math.min(ours.stoppedMs, theirs.stoppedMs)
  ours.fromMs = Math.min(ours.stoppedMs, Math.max(ours.fromMs, theirs.fromMs))
  ours.drainedMs = earlierTime(ours.drainedMs, theirs.drainedMs)
  ours.resumedMs = earlierTime(ours.resumedMs, theirs.resumedMs)
  for (const [shard, ms] of theirs.firstCommitsMs.entries())
    ours.firstCommitsMs[shard] = earlierTime(ours.firstCommitsMs[shard] ?? null, ms)
  ours.lengthMs ??= theirs.lengthMs
  ours.latencyMaxMs = Math.max(ours.latencyMaxMs, theirs.latencyMaxMs)
  for (const name of ['waited', 'signedAgain', 'expired', 'dealsTimedOut'] as const)
    ours[name] += theirs[name]
}

/** The earlier of two times; null if neither is known. */
function earlierTime(a: number | null, b: number | null): number | null {
  return a === null || b === null ? (a ?? b) : Math.min(a, b)
}
