/** A jump of the wall clock against the monotonic clock. */
export interface ClockJump {
  readonly atMs: number
  readonly byMs: number
}

/**
 * When the clocks drift further apart than this between two readings, the machine slept or its
 * clock was set. A slewing clock stays below.
 */
const JUMP_MS_MIN = 1_000
const JUMPS_MAX = 100

/** Compares the wall clock with the monotonic one. Pure: both readings come from outside. */
export class ClockWatch {
  readonly jumps: ClockJump[] = []
  #offsetMs: number | null = null

  /**
   * Takes a reading of both clocks. `elapsedMs` is monotonic and stops while the machine sleeps.
   */
  observe(elapsedMs: number, wallMs: number): void {
    const offsetMs = wallMs - elapsedMs
    const byMs = offsetMs - (this.#offsetMs ?? offsetMs)
    // Small steps add up only if they keep coming, so each reading is compared with the last one.
    this.#offsetMs = offsetMs
    if (Math.abs(byMs) >= JUMP_MS_MIN && this.jumps.length < JUMPS_MAX)
      this.jumps.push({ atMs: Math.max(0, elapsedMs), byMs })
  }
}
