import type { FinalStatus } from './final-status.ts'

/** A time in which the testnet took no transactions because of a resharding. */
export interface PauseRecord {
  /** The stage that it interrupted or ended. */
  readonly stage: number
  /** The time of the last commit before the pause. */
  fromMs: number
  /** When a shard was confirmed to have stopped. */
  stoppedMs: number
  /** When the network had ended for good; null if it did not. */
  drainedMs: number | null
  /** When the sending went on; null if it did not. */
  resumedMs: number | null
  /** The time of the first commit after sending resumed, by the payer's shard. */
  readonly firstCommitsMs: (number | null)[]
  /** Arrivals that waited for its end. */
  waited: number
  /** The longest latency of a transaction that was scheduled before sending resumed. */
  latencyMaxMs: number
  expired: number
  dealsTimedOut: number
}

/** The pauses of a run, and what became of the transactions that met them. */
export class PauseLog {
  readonly all: PauseRecord[] = []
  #lastCommitMs: number | null = null
  /** When the last of the arrivals that had waited was sent. */
  #caughtUpMs = 0

  /** The pause that has not ended. */
  get open(): PauseRecord | null {
    const last = this.all.at(-1)
    return last?.resumedMs === null ? last : null
  }

  begin(stage: number, nowMs: number): void {
    const times = { fromMs: this.#lastCommitMs ?? nowMs, stoppedMs: nowMs }
    const counts = { waited: 0, latencyMaxMs: 0, expired: 0, dealsTimedOut: 0 }
    const ends = { drainedMs: null, resumedMs: null, firstCommitsMs: [] }
    this.all.push({ stage, ...times, ...ends, ...counts })
    this.#lastCommitMs = null
  }

  /**
   * Notes a send, and returns how late the generator was with it: null for an arrival that had to
   * wait. Those behind it are late only from the moment at which the waiting ones were gone.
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

  onUnsuccessful(status: FinalStatus): void {
    const { open } = this
    if (open === null) return
    if (status.kind === 'expired') open.expired += 1
    if (status.kind === 'failed' && status.code === 'TIMED_OUT') open.dealsTimedOut += 1
  }

  /** Adds what another generator saw; pauses of a stage that overlap are one. */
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
  ours.drainedMs = earliestOf(ours.drainedMs, theirs.drainedMs)
  ours.resumedMs = earliestOf(ours.resumedMs, theirs.resumedMs)
  for (const [shard, ms] of theirs.firstCommitsMs.entries())
    ours.firstCommitsMs[shard] = earliestOf(ours.firstCommitsMs[shard] ?? null, ms)
  ours.latencyMaxMs = Math.max(ours.latencyMaxMs, theirs.latencyMaxMs)
  for (const name of ['waited', 'expired', 'dealsTimedOut'] as const) ours[name] += theirs[name]
}

/** The earlier of two times; null if neither is known. */
function earliestOf(a: number | null, b: number | null): number | null {
  return a === null || b === null ? (a ?? b) : Math.min(a, b)
}
