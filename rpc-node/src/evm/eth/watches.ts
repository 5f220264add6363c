import { randomBytes } from 'node:crypto'
import { keccak } from '@shardnet/node/evm'
import { type Hash, must } from '@shardnet/protocol/primitives'
import { StoreError } from '../../ports.ts'
import { Budget } from '../budget.ts'
import { toHexData, errorCode, EthError, createPrunedHistoryError } from './answers.ts'
import type { ChainReader } from './chain-reader.ts'
import { getLogs, type LogFilter, searchLogs } from './logs.ts'
import { refuseParams } from './params.ts'
import {
  type EthSession,
  runInSessionTurn,
  Searches,
  type Steps,
  reserveBudgetOrThrow,
} from './session.ts'

const WATCHES_MAX = 1_024
/**
 * The number of addresses and topics for which a log filter counts as one more watch against the
 * limit.
 */
const VALUES_PER_WATCH = 100
const FILTER_IDLE_MS_MAX = 300_000
/** The number of the newest accepted transactions whose hashes are kept for watches. */
const ACCEPTED_KEPT = 16_384
/** The number of blocks or transactions that one poll of a filter covers. */
const POLL_STEPS_MAX = 16_384
/** The length in JSON after which a poll leaves further blocks or transactions to the next. */
const POLL_CHARACTERS_MAX = 4 * 2 ** 20
/** The number of blocks or transactions that a subscription covers in one turn. */
const TURN_STEPS_MAX = { blocks: 16, logs: 1, transactions: 64 }

/**
 * The kind of items that a filter or subscription reports: blocks, transactions or logs. With
 * `isFull`, it reports objects in place of hashes.
 */
export type Interest =
  | { readonly kind: 'blocks' | 'transactions'; readonly isFull: boolean }
  | { readonly kind: 'logs'; readonly filter: LogFilter }

interface Watch {
  readonly interest: Interest
  readonly session: EthSession
  /**
   * The number of the next block, or of the next accepted transaction, that a filter or
   * subscription reports.
   */
  next: number
  polledMs: number
  /** Whether a subscription waits for a turn, or is being served. */
  isNotifying: boolean
}

/**
 * A chain's filters and subscriptions. Each is a cursor into the history or into the list of
 * accepted transactions, so none queues its results, and none adds work to appending a block.
 */
export class Watches {
  readonly #reader: ChainReader
  readonly #log: (line: string) => void
  readonly #budget = new Budget(WATCHES_MAX)
  readonly #deliveries = new Searches()
  readonly #filters = new Map<string, Watch>()
  readonly #subscriptions = new Map<string, Watch>()
  /** A ring buffer of the hashes of the transactions that the pool accepted last. */
  readonly #accepted: Hash[] = []
  #acceptedCount = 0

  constructor(reader: ChainReader, log: (line: string) => void) {
    this.#reader = reader
    this.#log = log
  }

  get hasSubscriptions(): boolean {
    return this.#subscriptions.size > 0
  }

  /** Installs a filter, and returns its id. */
  install(interest: Interest, session: EthSession): string {
    return this.#add(this.#filters, interest, session)
  }

  uninstall(id: string): boolean {
    return this.#remove(this.#filters, id)
  }

  /**
   * Returns the items that are new since a filter's last poll. Items beyond a limit come with the
   * next poll.
   */
  *poll(id: string): Steps<unknown[]> {
    return yield* this.#advance(this.#use(id), POLL_STEPS_MAX)
  }

  /** Returns all logs in the block range of a filter. */
  listFilterLogs(id: string): ReturnType<typeof getLogs> {
    const { interest } = this.#use(id)
    if (interest.kind !== 'logs') throw new EthError('filter not found')
    return getLogs(this.#reader, interest.filter)
  }

  /** Starts a subscription, and returns its id. */
  subscribe(interest: Interest, session: EthSession): string {
    if (session.socket !== null) return this.#add(this.#subscriptions, interest, session)
    throw new EthError('notifications not supported', errorCode.unknownMethod)
  }

  unsubscribe(id: string, session: EthSession): boolean {
    if (this.#subscriptions.get(id)?.session === session) {
      return this.#remove(this.#subscriptions, id)
    }
    throw new EthError('subscription not found')
  }

  endSession(session: EthSession): void {
    if (session.socket === null) return
    for (const [id, watch] of this.#subscriptions) {
      if (watch.session === session) this.#remove(this.#subscriptions, id)
    }
  }

  endAll(): void {
    for (const id of this.#filters.keys()) this.uninstall(id)
    for (const [id, watch] of this.#subscriptions) this.#close(id, watch)
  }

  onAccepted(hash: Hash): void {
    // A watch begins at the end of the ring, so none will ever read this hash.
    if (this.#filters.size + this.#subscriptions.size === 0) return
    this.#accepted[this.#acceptedCount++ % ACCEPTED_KEPT] = hash
    this.notify()
  }

  /** Removes the filters that nobody polls. */
  expire(): void {
    const oldestMs = this.#reader.clock.nowMs() - FILTER_IDLE_MS_MAX
    for (const [id, { polledMs }] of this.#filters) if (polledMs < oldestMs) this.uninstall(id)
  }

  /** Starts to send each subscription its outstanding notifications. */
  notify(): void {
    for (const [id, watch] of this.#subscriptions) {
      if (watch.isNotifying || !this.#isBehind(watch)) continue
      this.#catchUp(id, watch).catch((error) => {
        if (!(error instanceof EthError || error instanceof StoreError))
          this.#log(`A subscription failed: ${String(error)}`)
        this.#close(id, watch)
      })
    }
  }

  /**
   * Ends a subscription by closing its socket. A notification cannot carry an error, and a client
   * must not miss blocks unawares.
   */
  #close(subscription: string, { session }: Watch): void {
    if (this.#remove(this.#subscriptions, subscription)) session.socket?.close()
  }

  async #catchUp(subscription: string, watch: Watch): Promise<void> {
    const { session, interest } = watch
    const steps = () => this.#notifications(subscription, watch, TURN_STEPS_MAX[interest.kind])
    watch.isNotifying = true
    try {
      while (this.#subscriptions.has(subscription) && this.#isBehind(watch)) {
        await runInSessionTurn(session, () => this.#deliveries.run(steps(), session))
      }
    } finally {
      watch.isNotifying = false
    }
  }

  *#notifications(subscription: string, watch: Watch, steps: number): Steps<void> {
    for (const result of yield* this.#advance(watch, steps)) {
      if (!this.#subscriptions.has(subscription)) return
      const params = { subscription, result }
      watch.session.socket?.push({ jsonrpc: '2.0', method: 'eth_subscription', params })
      yield
    }
  }

  #isBehind({ interest, next }: Watch): boolean {
    return next < this.#readableRange(interest).end
  }

  /**
   * Moves a filter or subscription on by up to `steps` blocks or transactions, and returns the
   * items to report.
   */
  *#advance(watch: Watch, steps: number): Steps<unknown[]> {
    const { interest } = watch
    const span = this.#readableRange(interest)
    const start = Math.max(watch.next, span.start)
    // mutant: filter-over-gap
    const isGap = interest.kind !== 'transactions' && start > watch.next
    if (isGap) {
      const missed = `${watch.next} to ${start - 1}`
      watch.next = start
      throw createPrunedHistoryError(
        `this filter has missed the blocks ${missed}, and continues after them`,
      )
    }
    const end = Math.max(start, Math.min(span.end, start + steps))
    if (interest.kind === 'logs') {
      const { fromBlock, toBlock } = interest.filter
      const first = typeof fromBlock === 'number' ? Math.max(start, fromBlock) : start
      const last = typeof toBlock === 'number' ? Math.min(end - 1, toBlock) : end - 1
      const { logs, next, limit } = yield* searchLogs(this.#reader, interest.filter, first, last)
      watch.next = limit === null ? end : next
      return logs
    }
    const results: unknown[] = []
    let number = start
    for (let characters = 0; number < end && characters < POLL_CHARACTERS_MAX; number++) {
      const result = this.#buildResult(number, interest)
      if (result !== null) results.push(result)
      characters += JSON.stringify(result).length
      yield
    }
    watch.next = number
    return results
  }

  /**
   * Builds the item to report for a block or an accepted transaction; null for a whole transaction
   * that has been dropped since.
   */
  #buildResult(number: number, { kind, isFull }: Exclude<Interest, { kind: 'logs' }>): unknown {
    const reader = this.#reader
    if (kind === 'blocks') {
      return isFull ? reader.blockAt(number).header() : toHexData(keccak(reader.headerAt(number)))
    }
    const hash = must(this.#accepted[number % ACCEPTED_KEPT], 'the cursor is within the ring')
    return isFull ? reader.knownTransaction(hash) : `0x${hash}`
  }

  /**
   * Returns the numbers of the blocks or accepted transactions that a filter or subscription can
   * still read: from `start` up to, but excluding, `end`.
   */
  #readableRange({ kind }: Interest): { start: number; end: number } {
    const { oldest, head } = this.#reader.history
    if (kind !== 'transactions') return { start: oldest, end: head.number + 1 }
    return { start: this.#acceptedCount - this.#accepted.length, end: this.#acceptedCount }
  }

  #add(watches: Map<string, Watch>, interest: Interest, session: EthSession): string {
    if (interest.kind === 'logs') {
      const { fromBlock, toBlock } = interest.filter
      if (Number(fromBlock) > Number(toBlock)) refuseParams('invalid block range params')
    }
    reserveBudgetOrThrow(
      this.#budget,
      session.client,
      computeWeight(interest),
      'filters and subscriptions',
    )
    // An id is a QUANTITY, so it must not begin with a zero.
    const id = `0x1${randomBytes(16).toString('hex').slice(1)}`
    const next = this.#readableRange(interest).end
    watches.set(id, {
      interest,
      session,
      next,
      polledMs: this.#reader.clock.nowMs(),
      isNotifying: false,
    })
    return id
  }

  #remove(watches: Map<string, Watch>, id: string): boolean {
    const watch = watches.get(id)
    if (watch !== undefined) this.#budget.take(watch.session.client, -computeWeight(watch.interest))
    return watches.delete(id)
  }

  #use(id: string): Watch {
    const watch = this.#filters.get(id)
    if (watch === undefined) throw new EthError('filter not found')
    watch.polledMs = this.#reader.clock.nowMs()
    return watch
  }
}

function computeWeight(interest: Interest): number {
  if (interest.kind !== 'logs') return 1
  const { address, topics } = interest.filter
  const values = [address, ...topics].reduce((sum, { bits }) => sum + bits.length, 0)
  return 1 + Math.floor(values / VALUES_PER_WATCH)
}
