import { NO_ROW, openWebSocketStream, type Target, ValidatorLink } from '@shardnet/load-generator'
import { type RefusalName, refusalNameOf, type ServerFrame } from '@shardnet/node/client'
import { decodeWith, hexOf, must, type Random } from '@shardnet/protocol/primitives'
import {
  type CommitEvent,
  readAt,
  readCommitEvent,
  resultNameOf,
  type Seat,
  seatName,
  TAG_BYTES,
} from '@shardnet/protocol/wire'
import { type LedgerEntry, isTraceless } from './client-ledger.ts'
import type { SignedTransaction } from './signer.ts'

/** What a commit event said about a transaction. */
export interface Outcome {
  readonly result: string
  readonly height: number
  /** Hexadecimal; null when it is no read. */
  readonly read: string | null
}

/** One transaction on its way. */
interface Flight {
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

/** How the client works. */
export interface LedgerClientOptions {
  readonly shards: number
  readonly validators: readonly Target[]
  /** Validators whose word is worth nothing: they may lose what they said is durable. */
  readonly forgetful: readonly Seat[]
  readonly random: Random
}

const TICK_MS = 25
/** Share of the ticks in which a validator that may forget is drawn like any other. */
const FORGETFUL_SHARE = 0.3
/**
 * Unanswered, or taken and not committed for so long, a transaction is sent to somebody else as
 * well: a copy is harmless, and one that a liar took stops its payer when 63 nonces follow it.
 */
const PATIENCE_MS = 8_000

/**
 * Sends transactions and keeps its own ledger of what it was told. Trusts acknowledgements only of
 * validators that do not lose durable data; sends the same bytes again, to others, until it hears
 * of their commit.
 */
export class LedgerClient {
  readonly entries: LedgerEntry[] = []
  /** Transactions that were refused for what an honest client's never are. */
  readonly refusals: string[] = []
  readonly #options: LedgerClientOptions
  readonly #links: readonly ValidatorLink[]
  readonly #byTag = new Map<string, Flight>()
  /** Those of `#byTag` by the number of their entry, under which the links know them. */
  readonly #byRow = new Map<number, Flight>()
  /** Links tell uses of a row apart by these; here each is used once. */
  readonly #generations: number[] = []
  readonly #heights: number[]
  /** Heights whose event was taken already, by shard. */
  readonly #seenHeights: readonly Set<number>[]
  readonly #forgetful: ReadonlySet<string>
  #open: Flight[] = []
  #timer: NodeJS.Timeout | null = null
  #overdueAtMs = 0
  #acknowledged = 0
  #committed = 0

  constructor(options: LedgerClientOptions) {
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
   * Sent, and not seen in a commit event yet. What nobody acknowledged counts too: somebody may at
   * any time, also while the validators are stopped.
   */
  get underWay(): number {
    let count = 0
    for (const { state } of this.#byRow.values()) if (state !== 'done') count++
    return count
  }

  /** Height of the newest event of a shard. */
  heightOf(shard: number): number {
    return this.#heights[shard] ?? 0
  }

  start(): void {
    for (const link of this.#links) link.connect()
    this.#timer = setInterval(() => this.#tick(), TICK_MS)
  }

  close(): void {
    if (this.#timer !== null) clearInterval(this.#timer)
    for (const link of this.#links) link.close()
  }

  /**
   * Sends a transaction of a payer of that shard, for as long as it takes; `onOutcome` hears of its
   * commit.
   */
  submit(shard: number, signed: SignedTransaction, onOutcome: (outcome: Outcome) => void): void {
    const entry: LedgerEntry = {
      id: signed.id,
      shard,
      isAcknowledged: false,
      result: null,
      height: null,
      read: null,
    }
    const row = this.entries.push(entry) - 1
    const flight: Flight = { signed, row, shard, onOutcome, state: 'open', sinceMs: 0, link: null }
    this.#generations.push(0)
    this.#byTag.set(signed.tag, flight)
    this.#byRow.set(row, flight)
    this.#open.push(flight)
  }

  #onFrame(link: ValidatorLink, frame: ServerFrame): void {
    switch (frame.kind) {
      case 'welcome':
        link.accept()
        return link.subscribe('full', this.heightOf(link.target.shard) + 1)
      case 'acknowledged': {
        const isPromise = !this.#forgetful.has(seatName(link.target))
        for (const range of frame.ranges)
          for (const row of this.#rowsOf(link, range)) this.#onTaken(row, isPromise)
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
        return
    }
  }

  /** Rows of the transactions that a validator answers. */
  #rowsOf(
    link: ValidatorLink,
    { firstReference, count }: { readonly firstReference: number; readonly count: number },
  ): readonly number[] {
    return Array.from({ length: count }, (_, index) =>
      link.rowOf((firstReference + index) >>> 0, this.#generations),
    ).filter((row) => row !== NO_ROW)
  }

  #tick(): void {
    const nowMs = performance.now()
    this.#reopenOverdue(nowMs)
    const byShard = Map.groupBy(this.#open, ({ shard }) => shard)
    this.#open = []
    for (const [shard, flights] of byShard) {
      const link = this.#drawLink(shard)
      if (link === undefined) this.#open.push(...flights)
      else this.#sendTo(link, flights, nowMs)
    }
  }

  /**
   * All of one tick goes to one validator, the next tick to another; seldom to one whose word is
   * worth nothing.
   */
  #drawLink(shard: number): ValidatorLink | undefined {
    const { random } = this.#options
    const ready = this.#links.filter((link) => link.isReady && link.target.shard === shard)
    const trusted = ready.filter(({ target }) => !this.#forgetful.has(seatName(target)))
    const links = trusted.length === 0 || random.chance(FORGETFUL_SHARE) ? ready : trusted
    return links[random.below(links.length)]
  }

  #sendTo(link: ValidatorLink, flights: readonly Flight[], nowMs: number): void {
    for (const flight of flights) {
      Object.assign(flight, { state: 'sent', sinceMs: nowMs, link })
      link.enqueue(flight.row, 0, flight.signed.bytes)
    }
    link.flush()
  }

  /** Somebody has it; where that one never forgets, it is a promise. */
  #onTaken(row: number, isPromise: boolean): void {
    const entry = this.entries[row]
    if (isPromise && entry?.isAcknowledged === false) {
      entry.isAcknowledged = true
      this.#acknowledged++
    }
    const flight = this.#byRow.get(row)
    if (flight === undefined || flight.state === 'done') return
    flight.state = 'acknowledged'
    flight.sinceMs = performance.now()
  }

  #onRefused(row: number, code: RefusalName | 'unknown'): void {
    // A copy of what was taken before: its commit event will tell, or it is sent again later.
    if (code === 'NONCE_USED' || code === 'NONCE_TAKEN') return this.#onTaken(row, false)
    const flight = this.#byRow.get(row)
    // Answered, and asked again when it is overdue.
    if (code === 'NONCE_AHEAD' || code === 'OUTBOX_FULL' || code === 'NOT_VOTING') return
    if (flight === undefined) return
    if (flight.state === 'done') return
    this.refusals.push(`${code} for ${flight.signed.id.slice(0, 16)}`)
    flight.state = 'done'
  }

  #onEvent(event: CommitEvent): void {
    const { shard, height } = event
    const seen = this.#seenHeights[shard]
    if (seen === undefined || seen.has(height)) return
    seen.add(height)
    this.#heights[shard] = Math.max(height, this.#heights[shard] ?? 0)
    for (const { count, tags, results, reads } of event.batches) {
      for (let index = 0; index < count; index++) {
        const tag = hexOf(tags.subarray(index * TAG_BYTES, (index + 1) * TAG_BYTES))
        const code = results[index]
        const flight = this.#byTag.get(tag)
        if (flight === undefined || code === undefined) continue
        const read = readAt(reads, index)
        const result = resultNameOf(code)
        this.#onResult(flight, { height, result, read: read === null ? null : hexOf(read) })
      }
    }
  }

  #onResult(flight: Flight, outcome: Outcome): void {
    if (isTraceless(outcome.result)) return
    Object.assign(must(this.entries[flight.row], 'a row is that of an entry'), outcome)
    flight.state = 'done'
    this.#committed++
    this.#byTag.delete(flight.signed.tag)
    this.#byRow.delete(flight.row)
    flight.onOutcome(outcome)
  }

  #reopen(flights: readonly Flight[]): void {
    for (const flight of flights) {
      if (flight.state !== 'sent') continue
      flight.state = 'open'
      this.#open.push(flight)
    }
  }

  #reopenOverdue(nowMs: number): void {
    if (nowMs < this.#overdueAtMs) return
    this.#overdueAtMs = nowMs + PATIENCE_MS / 8
    for (const flight of this.#byTag.values()) {
      const isWaiting = flight.state === 'sent' || flight.state === 'acknowledged'
      if (!isWaiting || nowMs - flight.sinceMs < PATIENCE_MS) continue
      flight.state = 'open'
      this.#open.push(flight)
    }
  }
}
