import { performance } from 'node:perf_hooks'
import { hexOf, type Hash, must } from '@shardnet/protocol/primitives'
import {
  type BlockHeader,
  type BatchOutcome,
  type CreditOutcome,
  type Decision,
  decisionCode,
  OUTBOX_MESSAGE_BYTES,
  outboxMessageKind,
  resultCode,
  resultNameOf,
  type ResultName,
  TAG_BYTES,
} from '@shardnet/protocol/wire'

/** One executed block, as a row. */
export interface BlockRow {
  readonly height: number
  readonly view: number
  readonly hash: Hash
  readonly proposer: number
  /** The time of its proposer's clock. */
  readonly timeMs: number
  readonly transactions: number
  /** Transactions with the result OK, and deals that settled. */
  readonly committed: number
  /** Transactions that ended neither OK nor LOCKED. */
  readonly failed: number
  readonly batches: number
  readonly imports: number
}

/**
 * One transaction of an executed block, or the part of one that arrived from another shard: a
 * credit, a deposit, refusal or return of a deal, a marker of a drain, or the report
 * of a configuration.
 */
export type TransactionRow = {
  /** First 8 bytes of its signature. */
  readonly tag: string
  readonly height: number
} & (
  | { readonly kind: 'ordered'; readonly author: number; readonly result: ResultName }
  | { readonly kind: 'credit' | UntaggedKind; readonly source: number }
)

const SYSTEM_KINDS = ['marker', 'report'] as const
type UntaggedKind = 'dealMessage' | (typeof SYSTEM_KINDS)[number]

/** A duration and when it ended, in monotonic milliseconds. */
export interface Sample {
  readonly atMs: number
  readonly ms: number
}

/** The newest that another shard proved to this one. */
export interface HeardShard {
  readonly height: number
  readonly atMs: number
}

/** The part of an executed block that the page shows. */
export interface LiveExecution {
  readonly hash: Hash
  readonly proposal: { readonly header: Pick<BlockHeader, 'view' | 'proposer' | 'timeMs'> }
  readonly imports: readonly LiveImport[]
  readonly executed: {
    readonly height: number
    readonly event: LiveEvent
    readonly resultCounts: readonly number[]
  }
}

interface LiveImport {
  readonly header: Pick<BlockHeader, 'shard' | 'height'>
  readonly first: number
  readonly messages: Uint8Array
}

interface LiveEvent {
  readonly batches: readonly Pick<BatchOutcome, 'author' | 'count' | 'tags' | 'results'>[]
  readonly credits: readonly Pick<CreditOutcome, 'source' | 'first' | 'count' | 'tags'>[]
  readonly decisions: readonly Pick<Decision, 'code'>[]
}

/** What `LiveStats` holds at one moment. Newest first, but for the samples. */
export interface LiveRecord {
  readonly nowMs: number
  readonly startedAtMs: number
  readonly blocks: readonly BlockRow[]
  readonly transactions: readonly TransactionRow[]
  /**
   * Committed transactions, by whole second of `nowMs`; seconds without any are missing.
   */
  readonly committedBySecond: ReadonlyMap<number, number>
  readonly committedTotal: number
  readonly commitSamples: readonly Sample[]
  readonly batchSamples: readonly Sample[]
  readonly heardShards: ReadonlyMap<number, HeardShard>
  /** By validator of this shard: the height of its newest committed block. */
  readonly proposedHeights: ReadonlyMap<number, number>
}

export const BLOCK_ROWS_MAX = 12
export const TRANSACTION_ROWS_MAX = 16
/** Seconds of throughput that are kept; the last one is still under way. */
export const SECONDS_MAX = 61
const SAMPLES_MAX = 512
/** What a commit event has for a message that is no credit. */
const NO_TAG = '00'.repeat(TAG_BYTES)

/**
 * The data for a validator's live page, gathered while it runs: a few fixed lists, so that a block
 * costs the same whatever it holds and however many people watch.
 */
export class LiveStats {
  readonly #now: () => number
  readonly #startedAtMs: number
  readonly #blocks: BlockRow[] = []
  readonly #committedBySecond = new Map<number, number>()
  readonly #commitSamples: Sample[] = []
  readonly #batchSamples: Sample[] = []
  readonly #heardShards = new Map<number, HeardShard>()
  readonly #proposedHeights = new Map<number, number>()
  #transactions: readonly TransactionRow[] = []
  #committedTotal = 0

  /** @param now monotonic milliseconds. */
  constructor(now: () => number = () => performance.now()) {
    this.#now = now
    this.#startedAtMs = now()
  }

  /** A block was executed for the first time. */
  onExecuted({ hash, proposal: { header }, imports, executed }: LiveExecution): void {
    const { height, event, resultCounts } = executed
    const ok = resultCounts[resultCode.ok] ?? 0
    const settled = event.decisions.filter(({ code }) => code === decisionCode.settled).length
    const committed = ok + settled
    const transactions = resultCounts.reduce((sum, count) => sum + count, 0)
    this.#blocks.unshift({
      height,
      view: header.view,
      hash,
      proposer: header.proposer,
      timeMs: header.timeMs,
      transactions,
      committed,
      failed: transactions - ok - (resultCounts[resultCode.locked] ?? 0),
      batches: event.batches.length,
      imports: imports.length,
    })
    this.#blocks.length = Math.min(this.#blocks.length, BLOCK_ROWS_MAX)
    this.#proposedHeights.set(header.proposer, height)
    this.#transactions = [...newestOf(event, imports, height), ...this.#transactions].slice(
      0,
      TRANSACTION_ROWS_MAX,
    )
    const atMs = this.#now()
    for (const { header: foreign } of imports)
      this.#heardShards.set(foreign.shard, { height: foreign.height, atMs })
    if (committed > 0) this.#count(committed, Math.floor(atMs / 1000))
  }

  /**
   * A block got its commit certificate that long after its proposal came; null: nobody knows when
   * that was.
   */
  onCommitted(seconds: number | null): void {
    if (seconds !== null) this.#sample(this.#commitSamples, seconds * 1000)
  }

  /** A batch of this validator was executed that long after it was packed. */
  onOwnBatch(ageMs: number): void {
    this.#sample(this.#batchSamples, ageMs)
  }

  get record(): LiveRecord {
    return {
      nowMs: this.#now(),
      startedAtMs: this.#startedAtMs,
      blocks: this.#blocks,
      transactions: this.#transactions,
      committedBySecond: this.#committedBySecond,
      committedTotal: this.#committedTotal,
      commitSamples: this.#commitSamples,
      batchSamples: this.#batchSamples,
      heardShards: this.#heardShards,
      proposedHeights: this.#proposedHeights,
    }
  }

  #count(committed: number, second: number): void {
    this.#committedTotal += committed
    this.#committedBySecond.set(second, (this.#committedBySecond.get(second) ?? 0) + committed)
    // A Map walks in order of insertion, and seconds only grow.
    for (const old of this.#committedBySecond.keys()) {
      if (old > second - SECONDS_MAX) break
      this.#committedBySecond.delete(old)
    }
  }

  #sample(samples: Sample[], ms: number): void {
    samples.push({ atMs: this.#now(), ms })
    if (samples.length > SAMPLES_MAX) samples.shift()
  }
}

/** The last rows of a block, newest first: at most as many as are shown. */
function newestOf(
  event: LiveEvent,
  imports: readonly LiveImport[],
  height: number,
): TransactionRow[] {
  const rows: TransactionRow[] = []
  const isFull = (): boolean => rows.length >= TRANSACTION_ROWS_MAX
  for (const { author, count, tags, results } of event.batches.toReversed()) {
    for (let at = count - 1; at >= 0 && !isFull(); at--) {
      const result = resultNameOf(must(results[at], 'each transaction has a result'))
      rows.push({ kind: 'ordered', tag: tagAt(tags, at), height, author, result })
    }
  }
  for (const { source, first, count, tags } of event.credits.toReversed()) {
    for (let at = count - 1; at >= 0 && !isFull(); at--) {
      const tag = tagAt(tags, at)
      const untagged = untaggedKindOf(imports, source, first + at)
      rows.push({ kind: tag === NO_TAG ? untagged : 'credit', tag, height, source })
    }
  }
  return rows
}

function untaggedKindOf(
  imports: readonly LiveImport[],
  source: number,
  sequence: number,
): UntaggedKind {
  const isOfKind = (kind: keyof typeof outboxMessageKind) =>
    imports.some(
      ({ header, first, messages }) =>
        header.shard === source &&
        messages[(sequence - first) * OUTBOX_MESSAGE_BYTES] === outboxMessageKind[kind],
    )
  return SYSTEM_KINDS.find(isOfKind) ?? 'dealMessage'
}

function tagAt(tags: Uint8Array, at: number): string {
  return hexOf(tags.subarray(at * TAG_BYTES, (at + 1) * TAG_BYTES))
}
