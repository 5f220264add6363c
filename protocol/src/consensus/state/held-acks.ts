import type { BatchEntry } from './batch-pool.ts'
import type { ImportEntry } from './import-pool.ts'

/** A batch on our disk, or a checked bundle. */
export type Held = BatchEntry | ImportEntry

/** Above six members: what the next message will acknowledge, and the offers that are put off. */
export class HeldAcks {
  readonly #entries = new Set<Held>()
  readonly #offers = new Set<ImportEntry>()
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

  /** True when it is the first, and needs a timer. */
  putOffOffer(entry: ImportEntry): boolean {
    const isFirst = this.#offers.size === 0
    this.#offers.add(entry)
    return isFirst
  }

  takeOffers(): readonly ImportEntry[] {
    const offers = [...this.#offers]
    this.#offers.clear()
    return offers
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
