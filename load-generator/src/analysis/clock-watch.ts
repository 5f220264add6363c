/**
 * A run has one time line: the monotonic clock of its first generator, from the start of the
 * schedule. Backends date their events by the wall clock, which may jump against it. `ClockWatch`
 * records those jumps during the run, and `toRunMs` converts through them afterwards.
 */
import type { Span } from '../common/spans.ts'
import type { LoadFigures } from '../result/result.ts'

/** A jump of the wall clock against the monotonic clock. */
export type ClockJump = LoadFigures['generator']['clockJumps'][number]

/**
 * The drift between two readings of the clocks that counts as a jump: the machine slept or its
 * clock was set. A slewing clock drifts less.
 */
const JUMP_MS_MIN = 1_000
/** The time between two readings above which the generator counts as suspended. */
const SUSPENSION_MS_MIN = 1_000
const RECORDS_MAX = 100

/** Detects jumps of the wall clock, and times in which the process did not run. */
export class ClockWatch {
  readonly jumps: ClockJump[] = []
  readonly suspensions: Span[] = []
  /** The total length of the suspensions. */
  suspendedMs = 0
  #offsetMs: number | null = null
  #readMs = 0

  /**
   * Takes a reading of both clocks, on each tick of the send loop. `elapsedMs` is monotonic and
   * stops while the machine sleeps.
   */
  observe(elapsedMs: number, wallMs: number): void {
    const offsetMs = wallMs - elapsedMs
    const byMs = offsetMs - (this.#offsetMs ?? offsetMs)
    // Small steps add up only if they keep coming, so each reading is compared with the last one.
    this.#offsetMs = offsetMs
    if (Math.abs(byMs) >= JUMP_MS_MIN && this.jumps.length < RECORDS_MAX)
      this.jumps.push({ atMs: Math.max(0, elapsedMs), byMs })
    if (elapsedMs - this.#readMs > SUSPENSION_MS_MIN) this.#addSuspension(this.#readMs, elapsedMs)
    this.#readMs = elapsedMs
  }

  /** Records a suspension. When the list is full, its last entry grows, so that none is dropped. */
  #addSuspension(fromMs: number, untilMs: number): void {
    const last = this.suspensions.length < RECORDS_MAX ? undefined : this.suspensions.pop()
    this.suspensions.push({ fromMs: last?.fromMs ?? fromMs, untilMs })
    this.suspendedMs += untilMs - fromMs
  }
}

type RunStart = Pick<LoadFigures, 'startedAt' | 'elapsedMs' | 'generator'>

/** The jumps of the clock that dated a run's start. Other generators have clocks of their own. */
function listOwnJumps({ generator }: RunStart): readonly ClockJump[] {
  return generator.clockJumps.filter((jump) => jump.generator === undefined)
}

/**
 * Converts Unix milliseconds to a run's time line. A time that a jump skipped becomes that of the
 * jump.
 * @param pick which to take of a time that the wall clock showed twice during the run.
 */
export function toRunMs(run: RunStart, wallMs: number, pick: 'first' | 'last' = 'first'): number {
  let runMs = wallMs - Date.parse(run.startedAt)
  for (const { atMs, byMs } of listOwnJumps(run)) {
    const afterMs = runMs - byMs
    const isRepeated = afterMs >= atMs && afterMs <= run.elapsedMs
    if (runMs >= atMs || (isRepeated && (pick === 'last' || runMs < 0)))
      runMs = Math.max(atMs, afterMs)
  }
  return runMs
}

/** Converts a time of a run to Unix milliseconds, as the wall clock showed it then. */
export function toWallMs(run: RunStart, runMs: number): number {
  return listOwnJumps(run)
    .filter(({ atMs }) => atMs <= runMs)
    .reduce((wallMs, { byMs }) => wallMs + byMs, Date.parse(run.startedAt) + runMs)
}
