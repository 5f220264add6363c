import type { BatchEntry } from './batch-pool.ts'
import type { ImportEntry } from './import-pool.ts'

/** A batch on our disk, or a checked bundle. */
export type Held = BatchEntry | ImportEntry

/** In a large committee: what the next message to the next proposer will acknowledge. */
export class HeldAcks {
  readonly #entries = new Set<Held>()
  #dueAtMs = 0

  get isEmpty(): boolean {
    return this.#entries.size === 0
  }

  /** Monotonic time before which the next message does not leave. */
  get dueAtMs(): number {
    return this.#dueAtMs
  }

  add(entry: Held): void {
    this.#entries.add(entry)
  }

  /** The timer decides: it may fire a millisecond before the clock shows its time. */
  onDue(): void {
    if (!this.isEmpty) this.#dueAtMs = 0
  }

  /** Another proposer is next: it gets these at once, and no others. */
  restart(entries: Iterable<Held>): void {
    this.#entries.clear()
    for (const entry of entries) this.#entries.add(entry)
    this.#dueAtMs = 0
  }

  /** Takes all; what is added from now on waits until that time. */
  take(nextDueAtMs: number): readonly Held[] {
    const entries = [...this.#entries]
    this.#entries.clear()
    this.#dueAtMs = nextDueAtMs
    return entries
  }
}
