import type { BlockGap } from '../result/shapes.ts'
import { BlockIntervals } from './block-intervals.ts'
import { EntryTimes, type EntrySums } from './entry-times.ts'
import { GapLog } from './gap-log.ts'
import { Slices, type SlicesRecord } from './slices.ts'

export const shardCounters = [
  'sentByShard',
  'committedByShard',
  'creditedByShard',
  'openByShard',
  'openCreditsByShard',
] as const

/** The id and size of a network that a load sends to after a resharding. */
export interface Successor {
  readonly networkId: string
  readonly shards: number
  readonly validatorsPerShard: number
}

/** The counts of one stage of a run (the part sent to one network), as JSON data. */
export interface StageRecord {
  readonly successor: Successor | null
  readonly fromMs: number
  readonly heightsLast: readonly number[] | null
  readonly blockIntervalMs: number | null
  readonly gaps: readonly BlockGap[]
  readonly byShard: Readonly<Record<(typeof shardCounters)[number], readonly number[]>>
  readonly slices: SlicesRecord
  readonly entries: readonly EntrySums[]
}

/** The counts of one stage: the part of a run that is sent to one network. */
export class StageTally {
  /** The network of this stage; null for the network on which the run began. */
  readonly successor: Successor | null
  /** The time at which a run began to send to the network of one of its stages. */
  fromMs: number
  /** The final height of each shard once the network has drained; null before that. */
  heightsLast: readonly number[] | null = null
  /**
   * The time slices of a run's stage. Their times count from the stage's start, so a late stage is
   * sliced as finely as the first.
   */
  readonly slices: Slices
  readonly sentByShard: number[]
  readonly committedByShard: number[]
  readonly creditedByShard: number[]
  /**
   * The numbers of transactions that ended after the schedule, by their payer's shard.
   * `openCreditsByShard` has them by their payee's.
   */
  readonly openByShard: number[]
  readonly openCreditsByShard: number[]
  readonly blockIntervals: BlockIntervals
  readonly gaps = new GapLog()
  readonly entries = new EntryTimes()
  #addedBlockIntervalMs: number | null = null

  constructor(network: number | Successor, fromMs: number, endMs: number) {
    const shards = typeof network === 'number' ? network : network.shards
    this.successor = typeof network === 'number' ? null : network
    this.fromMs = fromMs
    this.slices = new Slices(shards, endMs - fromMs)
    this.blockIntervals = new BlockIntervals(endMs)
    this.sentByShard = Array.from({ length: shards }, () => 0)
    this.committedByShard = Array.from({ length: shards }, () => 0)
    this.creditedByShard = Array.from({ length: shards }, () => 0)
    this.openByShard = Array.from({ length: shards }, () => 0)
    this.openCreditsByShard = Array.from({ length: shards }, () => 0)
  }

  /** Mean time between blocks; null if none was seen. All generators watch the same chains. */
  get blockIntervalMs(): number | null {
    return this.blockIntervals.meanMs() ?? this.#addedBlockIntervalMs
  }

  record(): StageRecord {
    const { successor, fromMs, heightsLast, blockIntervalMs } = this
    const byShard = {
      sentByShard: [...this.sentByShard],
      committedByShard: [...this.committedByShard],
      creditedByShard: [...this.creditedByShard],
      openByShard: [...this.openByShard],
      openCreditsByShard: [...this.openCreditsByShard],
    }
    return {
      successor,
      fromMs,
      heightsLast,
      blockIntervalMs,
      gaps: this.gaps.list(),
      byShard,
      slices: this.slices.record(),
      entries: this.entries.list(),
    }
  }

  /** Merges another generator's tally of this stage, which then begins at the later start. */
  add(record: StageRecord): void {
    this.fromMs = Math.max(this.fromMs, record.fromMs)
    this.heightsLast ??= record.heightsLast
    this.#addedBlockIntervalMs ??= record.blockIntervalMs
    this.gaps.adopt(record.gaps)
    for (const name of shardCounters)
      for (const [shard, count] of record.byShard[name].entries())
        this[name][shard] = (this[name][shard] ?? 0) + count
    this.slices.add(record.slices)
    for (const sums of record.entries) this.entries.add(sums)
  }
}
