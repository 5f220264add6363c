import type { Completion } from './final-status.ts'

/** The summed times of the committed transactions that entered at one validator. */
export interface EntrySums {
  /** As `Entry.validator`. */
  readonly validator: number
  /** The shard that it served. One that moves has sums for each. */
  readonly shard: number
  count: number
  /** From the scheduled time until the generator sent them to this validator. */
  unsentMs: number
  /** From then until the block of their payer was confirmed. */
  sentMs: number
  /** From then until their payees in other shards were credited. */
  relayMs: number
}

/** More than the shards of any testnet, so that a validator and a shard make one key. */
const KEYS_PER_VALIDATOR = 65_536

/** The latencies of a stage's transactions, by the validator at which they entered. */
export class EntryTimes {
  readonly #sums = new Map<number, EntrySums>()

  /** Counts a committed transaction. A deal enters at two validators, and is left out. */
  onCommitted(completion: Completion): void {
    const { entry, legEnds, isDeal, payerShard, scheduledMs, nowMs } = completion
    if (entry === undefined || legEnds === undefined || isDeal === true) return
    const sums = this.#sumsOf(entry.validator, payerShard)
    sums.count += 1
    sums.unsentMs += Math.max(0, entry.atMs - scheduledMs)
    const confirmedMs = completion.crossShard ? legEnds.executedMs : nowMs
    sums.sentMs += Math.max(0, confirmedMs - entry.atMs)
    sums.relayMs += Math.max(0, nowMs - confirmedMs)
  }

  add(other: EntrySums): void {
    const sums = this.#sumsOf(other.validator, other.shard)
    for (const name of ['count', 'unsentMs', 'sentMs', 'relayMs'] as const)
      sums[name] += other[name]
  }

  list(): EntrySums[] {
    return [...this.#sums].toSorted(([a], [b]) => a - b).map(([, sums]) => ({ ...sums }))
  }

  #sumsOf(validator: number, shard: number): EntrySums {
    const key = validator * KEYS_PER_VALIDATOR + shard
    let sums = this.#sums.get(key)
    if (sums !== undefined) return sums
    sums = { validator, shard, count: 0, unsentMs: 0, sentMs: 0, relayMs: 0 }
    this.#sums.set(key, sums)
    return sums
  }
}
