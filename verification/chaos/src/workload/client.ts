import { NO_ROW, openWebSocketStream, type Target, ValidatorLink } from '@shardnet/node/follow'
import { type RefusalName, refusalNameOf } from '@shardnet/client/rpc'
import type { ServerFrame } from '@shardnet/node/client'
import { decodeWith, hexOf, must, type Random } from '@shardnet/protocol/primitives'
import {
  type CommitEvent,
  findCellRead,
  readCommitEvent,
  resultNameOf,
  TAG_BYTES,
  type Seat,
  seatName,
} from '@shardnet/protocol/wire'
import { type HistoryEntry, hasNoEffect } from '../checks/history.ts'
import type { SignedTransaction } from './signer.ts'

/** What a commit event said about a transaction. */
export interface Outcome {
  readonly result: string
  readonly height: number
  /** Hexadecimal; null when it is no read. */
  readonly read: string | null
}

/** One transaction on its way. */
interface PendingTransaction {
  readonly signed: SignedTransaction
  /** Of its entry. */
  readonly row: number
  readonly shard: number
  readonly onOutcome: (outcome: Outcome) => void
  /** Open: it has to be sent (again). */
  state: 'open' | 'sent' | 'acknowledged' | 'done'
  sinceMs: number
  /** Who got it last. */
  link: ValidatorLink | null
}

/** Options of a `RecordingClient`. */
export interface RecordingClientOptions {
  readonly shards: number
  readonly validators: readonly Target[]
  /** Validators that may lose data, so that their acknowledgements do not count. */
  readonly forgetful: readonly Seat[]
  readonly random: Random
}

const TICK_MS = 25
/** Share of the ticks in which a validator that may forget is drawn like any other. */
const FORGETFUL_SHARE = 0.3
/**
 * A transaction that is not committed after this time is also sent to another validator. Duplicates
 * are harmless, whereas one that a Byzantine validator withholds blocks its payer 63 nonces later.
 */
const RESEND_AFTER_MS = 8_000

/**
 * A client that records every response in `entries`. It resends each transaction until it sees its
 * commit, whereas the load generator keeps only totals and gives up at some point.
 */
export class RecordingClient {
  readonly entries: HistoryEntry[] = []
  /** Refusals that an honest client must never get. */
  readonly refusals: string[] = []
  readonly #options: RecordingClientOptions
  readonly #links: readonly ValidatorLink[]
  readonly #byTag = new Map<string, PendingTransaction>()
  /** Those of `#byTag` by the number of their entry, under which the links know them. */
  readonly #byRow = new Map<number, PendingTransaction>()
  /** Links distinguish reuses of a row by its generation; here each row is used once. */
  readonly #generations: number[] = []
  readonly #heights: number[]
  /** Heights whose event was taken already, by shard. */
  readonly #seenHeights: readonly Set<number>[]
  readonly #forgetful: ReadonlySet<string>
  /** By row, when it was submitted, and when its commit was seen. */
  readonly #times: { readonly fromMs: number; untilMs: number }[] = []
  #open: PendingTransaction[] = []
  #timer: NodeJS.Timeout | null = null
  #overdueAtMs = 0
  #acknowledged = 0
  #committed = 0

  constructor(options: RecordingClientOptions) {
    this.#options = options
    this.#forgetful = new Set(options.forgetful.map(seatName))
    this.#heights = Array.from({ length: options.shards }, () => 0)
    this.#seenHeights = this.#heights.map(() => new Set())
    const listener = {
      onFrame: (link: ValidatorLink, frame: ServerFrame) => this.#onFrame(link, frame),
      onLost: (lost: ValidatorLink) =>
        this.#reopen([...this.#byRow.values()].filter(({ link }) => link === lost)),
    }
    this.#links = options.validators.map(
      (validator) => new ValidatorLink(validator, openWebSocketStream, listener),
    )
  }

  get acknowledged(): number {
    return this.#acknowledged
  }

  get committed(): number {
    return this.#committed
  }

  /**
   * Transactions sent but not yet seen committed. Unacknowledged ones count too, because they may
   * still commit.
   */
  get underWay(): number {
    let count = 0
    for (const { state } of this.#byRow.values()) if (state !== 'done') count++
    return count
  }

  /** Height of the newest event of a shard. */
  heightOf(shard: number): number {
    return must(this.#heights[shard], 'the shard exists')
  }

  /**
   * The median time to commit of the transactions submitted in a period of `performance.now()`.
   * Null if there were none, or if half of them have not committed.
   */
  medianLatencyMs(startMs: number, lengthMs: number): number | null {
    const latencies = this.#times
      .filter(({ fromMs }) => fromMs >= startMs && fromMs < startMs + lengthMs)
      .map(({ fromMs, untilMs }) => untilMs - fromMs)
    const median = Float64Array.from(latencies).toSorted()[latencies.length >> 1] ?? Infinity
    return median === Infinity ? null : median
  }

  start(): void {
    for (const link of this.#links) link.open()
    this.#timer = setInterval(() => this.#tick(), TICK_MS)
  }

  close(): void {
    if (this.#timer !== null) clearInterval(this.#timer)
    for (const link of this.#links) link.close()
  }

  /** Sends a transaction to its payer's shard until it commits, and then calls `onOutcome`. */
  submit(shard: number, signed: SignedTransaction, onOutcome: (outcome: Outcome) => void): void {
    const entry: HistoryEntry = {
      id: signed.id,
      shard,
      isAcknowledged: false,
      result: null,
      height: null,
      read: null,
    }
    const row = this.entries.push(entry) - 1
    const pending: PendingTransaction = {
      signed,
      row,
      shard,
      onOutcome,
      state: 'open',
      sinceMs: 0,
      link: null,
    }
    this.#generations.push(0)
    this.#times.push({ fromMs: performance.now(), untilMs: Infinity })
    this.#byTag.set(signed.tag, pending)
    this.#byRow.set(row, pending)
    this.#open.push(pending)
  }

  #onFrame(link: ValidatorLink, frame: ServerFrame): void {
    switch (frame.kind) {
      case 'welcome':
        link.accept(frame)
        return link.subscribe('full', this.heightOf(frame.shard) + 1)
      case 'acknowledged': {
        const isDurable = !this.#forgetful.has(seatName(link.target))
        for (const range of frame.ranges)
          for (const row of this.#rowsOf(link, range)) this.#onTaken(row, isDurable)
        return
      }
      case 'refused':
        for (const { reference, code } of frame.refusals)
          for (const row of this.#rowsOf(link, { firstReference: reference, count: 1 }))
            this.#onRefused(row, refusalNameOf(code) ?? 'unknown')
        return
      case 'busy':
        return this.#reopen(this.#rowsOf(link, frame).flatMap((row) => this.#byRow.get(row) ?? []))
      case 'event': {
        const decoded = decodeWith(frame.event, readCommitEvent)
        if (decoded.kind === 'value') this.#onEvent(decoded.value)
        return
      }
      case 'eventDigest':
      case 'eventMissing':
      case 'grant':
        return
    }
  }

  /** Rows of the transactions that a validator answers. */
  #rowsOf(
    link: ValidatorLink,
    { firstReference, count }: { readonly firstReference: number; readonly count: number },
  ): readonly number[] {
    return Array.from({ length: count }, (_, index) =>
      link.findRow((firstReference + index) >>> 0, this.#generations),
    ).filter((row) => row !== NO_ROW)
  }

  #tick(): void {
    const nowMs = performance.now()
    this.#reopenOverdue(nowMs)
    const byShard = Map.groupBy(this.#open, ({ shard }) => shard)
    this.#open = []
    for (const [shard, pendings] of byShard) {
      const link = this.#drawLink(shard)
      if (link === undefined) this.#open.push(...pendings)
      else this.#sendTo(link, pendings, nowMs)
    }
  }

  /** Picks the validator for this tick's transactions; less often one that may lose data. */
  #drawLink(shard: number): ValidatorLink | undefined {
    const { random } = this.#options
    const ready = this.#links.filter((link) => link.isReady && link.seat.shard === shard)
    const trusted = ready.filter(({ target }) => !this.#forgetful.has(seatName(target)))
    const links = trusted.length === 0 || random.chance(FORGETFUL_SHARE) ? ready : trusted
    return links[random.below(links.length)]
  }

  #sendTo(link: ValidatorLink, pendings: readonly PendingTransaction[], nowMs: number): void {
    for (const pending of pendings) {
      Object.assign(pending, { state: 'sent', sinceMs: nowMs, link })
      link.enqueue(pending.row, 0, pending.signed.bytes)
    }
    link.flush()
  }

  /** A validator has the transaction. `isDurable` is false if that is no guarantee. */
  #onTaken(row: number, isDurable: boolean): void {
    const entry = this.entries[row]
    if (isDurable && entry?.isAcknowledged === false) {
      entry.isAcknowledged = true
      this.#acknowledged++
    }
    const pending = this.#byRow.get(row)
    if (pending === undefined || pending.state === 'done') return
    pending.state = 'acknowledged'
    pending.sinceMs = performance.now()
  }

  #onRefused(row: number, code: RefusalName | 'unknown'): void {
    // A duplicate: either its commit event follows, or it is sent again later.
    if (code === 'NONCE_USED' || code === 'NONCE_TAKEN') return this.#onTaken(row, false)
    const pending = this.#byRow.get(row)
    // Answered, and asked again when it is overdue.
    if (['NONCE_AHEAD', 'OUTBOX_FULL', 'NOT_VOTING', 'DISK_LOW'].includes(code)) return
    if (pending === undefined) return
    if (pending.state === 'done') return
    this.refusals.push(`${code} for ${pending.signed.id.slice(0, 16)}`)
    pending.state = 'done'
  }

  #onEvent(event: CommitEvent): void {
    const { shard, height } = event
    const seen = this.#seenHeights[shard]
    if (seen === undefined || seen.has(height)) return
    seen.add(height)
    this.#heights[shard] = Math.max(height, this.heightOf(shard))
    for (const { count, tags, results, reads } of event.batches) {
      for (let index = 0; index < count; index++) {
        const tag = hexOf(tags.subarray(index * TAG_BYTES, (index + 1) * TAG_BYTES))
        const code = results[index]
        const pending = this.#byTag.get(tag)
        if (pending === undefined || code === undefined) continue
        const read = findCellRead(reads, index)
        const result = resultNameOf(code)
        this.#onResult(pending, { height, result, read: read === null ? null : hexOf(read) })
      }
    }
  }

  #onResult(pending: PendingTransaction, outcome: Outcome): void {
    if (hasNoEffect(outcome.result)) return
    Object.assign(must(this.entries[pending.row], 'a row is that of an entry'), outcome)
    pending.state = 'done'
    this.#committed++
    must(this.#times[pending.row], 'each row has its times').untilMs = performance.now()
    this.#byTag.delete(pending.signed.tag)
    this.#byRow.delete(pending.row)
    pending.onOutcome(outcome)
  }

  #reopen(pendings: readonly PendingTransaction[]): void {
    for (const pending of pendings) {
      if (pending.state !== 'sent') continue
      pending.state = 'open'
      this.#open.push(pending)
    }
  }

  #reopenOverdue(nowMs: number): void {
    if (nowMs < this.#overdueAtMs) return
    this.#overdueAtMs = nowMs + RESEND_AFTER_MS / 8
    for (const pending of this.#byTag.values()) {
      const isWaiting = pending.state === 'sent' || pending.state === 'acknowledged'
      if (!isWaiting || nowMs - pending.sinceMs < RESEND_AFTER_MS) continue
      pending.state = 'open'
      this.#open.push(pending)
    }
  }
}
