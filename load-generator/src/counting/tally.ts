/**
 * The counts of a run. A driver reports a transaction's arrival, its first sending and its final
 * status (`final-status.ts`), and the send loop adds samples of the heights and of the number in
 * flight. The tally has no clock: callers pass milliseconds since the start of the schedule, so the
 * model can fill one in simulated time.
 *
 * Latency runs from the scheduled time, so that a stall shows in the transactions that waited
 * behind it. A commit counts towards the rate at the time of the commit, and towards latency at its
 * scheduled time.
 *
 * A list of all transactions would grow with the run, so they go into counters and histograms
 * (`latency-histogram.ts`, `kind-latencies.ts`). `series.ts` keeps the rows of the report's charts,
 * and `slices.ts` the observations of the steady-state test; both merge neighbours when they are
 * full. `stage-tally.ts` has the counts for each network of a resharded run, and `pause-log.ts` the
 * pauses. `overdue-log.ts` keeps when transactions expired or timed out, and `gap-log.ts` when no
 * blocks came, so that the verdict can put that down to a fault of which it learns later.
 *
 * `record` and `add` carry a tally to another process and merge it there. They cover a counter that
 * is listed in `counters`. New kinds of data need code in both, and in `runs/tally-shape.ts`.
 */
import { must } from '@shardnet/protocol/primitives'
import type { Completion } from './final-status.ts'
import { KindLatencies, type KindLatenciesRecord, type LegEnds } from './kind-latencies.ts'
import { LatencyHistogram, type HistogramRecord } from './latency-histogram.ts'
import { type OverdueGroup, OverdueLog } from './overdue-log.ts'
import { PauseLog, type PauseRecord } from './pause-log.ts'
import { Series, type SeriesRecord } from './series.ts'
import { StageTally, type StageRecord, type Successor } from './stage-tally.ts'

/** The part of a run that figures are taken from, in milliseconds after its start. */
export interface MeasuredWindow {
  readonly fromMs: number
  readonly toMs: number
}

/** The names of a tally's plain counters. */
export const counters = [
  'scheduled',
  'scheduledInWindow',
  'unsentInPause',
  'heldBackSweeps',
  'sent',
  'committed',
  'committedCrossShard',
  'committedInWindow',
  'sentDeals',
  'committedDeals',
  'movesSent',
  'movesConfirmed',
  'expired',
  'lost',
  'unobserved',
  'acknowledged',
  'resent',
  'busy',
  'waited',
  'clientBytes',
] as const
type Counter = (typeof counters)[number]

/**
 * The maximum length of a failure or refusal code, which for another chain is the text of its
 * error.
 */
export const CODE_LENGTH_MAX = 256

/** The most ids of lost transactions that a result has. */
export const LOST_IDS_MAX = 3

/** The most rows that one kind of series of all shards has together during the schedule. */
const SHARD_ROWS_MAX = 16_384

export const codeCounters = [
  'failedByCode',
  'refusedByCode',
  'refusalsByCode',
  'lostByAnswer',
] as const

/** A tally as JSON data, which `Tally.add` merges into the tally of another process. */
export interface TallyRecord {
  readonly window: MeasuredWindow
  readonly counts: Readonly<Record<Counter, number>>
  readonly byCode: Readonly<Record<(typeof codeCounters)[number], Readonly<Record<string, number>>>>
  readonly latency: KindLatenciesRecord
  readonly lateness: HistogramRecord
  readonly series: SeriesRecord
  readonly insideByShard: readonly SeriesRecord[]
  readonly acrossByShard: readonly SeriesRecord[]
  readonly stages: readonly StageRecord[]
  readonly pauses: readonly PauseRecord[]
  readonly overdue: readonly OverdueGroup[]
  readonly lostIds: readonly string[]
}

/**
 * The counters, latency histograms and time series of one run, in bounded memory. It has no clock:
 * callers pass times in milliseconds since the start of the schedule.
 */
export class Tally {
  readonly series = new Series()
  /** By shard, the arrivals and ends of the transactions that no other shard can delay. */
  readonly insideByShard: Series[] = []
  /** Those of the other transactions, by their payer's shard. */
  readonly acrossByShard: Series[] = []
  /** The counts of each stage. A run has one stage for each network that it has sent to. */
  readonly stages: StageTally[]
  readonly pauses = new PauseLog()
  readonly overdue: OverdueLog
  /** The latencies of the transactions that were scheduled in the window. */
  readonly latency = new KindLatencies()
  /**
   * The latencies of a run's warm-up, which a live view shows until the measured window has its
   * own.
   */
  readonly warmUpLatency = new KindLatencies()
  readonly lateness = new LatencyHistogram()
  scheduled = 0
  scheduledInWindow = 0
  /** Transactions never sent because a resharding still paused the testnet when the run ended. */
  unsentInPause = 0
  /** Whether the run sends nothing and only watches, expecting blocks all the same. */
  isOnlyWatching = false
  /**
   * The number of periodic checks at which a slow testnet kept the generator at its limit of
   * transactions in flight.
   */
  heldBackSweeps = 0
  sent = 0
  committed = 0
  committedCrossShard = 0
  committedInWindow = 0
  sentDeals = 0
  committedDeals = 0
  /** The number of account moves that were sent, which no other count includes. */
  movesSent = 0
  movesConfirmed = 0
  expired = 0
  lost = 0
  unobserved = 0
  acknowledged = 0
  resent = 0
  busy = 0
  waited = 0
  /** Total bytes of transactions sent to validators, resends included. */
  clientBytes = 0
  readonly failedByCode = new Map<string, number>()
  readonly refusedByCode = new Map<string, number>()
  readonly refusalsByCode = new Map<string, number>()
  readonly lostByAnswer = new Map<string, number>()
  /** The ids of the first few lost transactions. */
  readonly lostIds: string[] = []
  #window: MeasuredWindow
  /** The last height that was seen of each shard, and since when. */
  #tips: readonly { readonly height: number; readonly sinceMs: number }[] = []

  constructor(shards: number, window: MeasuredWindow) {
    this.#window = window
    this.overdue = new OverdueLog(window.toMs)
    this.stages = [new StageTally(shards, 0, window.toMs)]
    this.#addShardSeries(shards)
  }

  /** The tally of the run's latest stage, which is that of the network it sends to now. */
  get stage(): StageTally {
    return must(this.stages.at(-1), 'a run has a stage')
  }

  beginStage({ networkId, shards, validatorsPerShard }: Successor, fromMs: number): void {
    const successor = { networkId, shards, validatorsPerShard }
    this.stages.push(new StageTally(successor, fromMs, this.#window.toMs))
    this.#addShardSeries(shards)
  }

  #addShardSeries(shards: number): void {
    const rows = (shards * this.#window.toMs) / 1_000
    const intervalMs = 1_000 * 2 ** Math.max(0, Math.ceil(Math.log2(rows / SHARD_ROWS_MAX)))
    for (const all of [this.insideByShard, this.acrossByShard])
      while (all.length < shards) all.push(new Series(intervalMs))
  }

  get window(): MeasuredWindow {
    return this.#window
  }

  /** Cuts the measurement window off at `atMs`, the time at which sending stopped. */
  endWindow(atMs: number): void {
    const toMs = Math.min(this.#window.toMs, atMs)
    this.#window = { fromMs: Math.min(this.#window.fromMs, toMs), toMs }
  }

  record(): TallyRecord {
    return {
      window: this.#window,
      counts: recordByName(counters, (name) => this[name]),
      byCode: recordByName(codeCounters, (name) => Object.fromEntries(this[name])),
      latency: this.latency.record(),
      lateness: this.lateness.record(),
      series: this.series.record(),
      insideByShard: this.insideByShard.map((series) => series.record()),
      acrossByShard: this.acrossByShard.map((series) => series.record()),
      stages: this.stages.map((stage) => stage.record()),
      pauses: structuredClone(this.pauses.all),
      overdue: this.overdue.groups,
      lostIds: [...this.lostIds],
    }
  }

  /** Merges another generator's tally of the same run. The order of merges does not matter. */
  add(record: TallyRecord): void {
    const { fromMs, toMs } = record.window
    this.#window = {
      fromMs: Math.min(this.#window.fromMs, fromMs),
      toMs: Math.max(this.#window.toMs, toMs),
    }
    for (const name of counters) this[name] += record.counts[name]
    for (const name of codeCounters)
      for (const [code, count] of Object.entries(record.byCode[name]))
        increment(this[name], code, count)
    this.latency.addRecord(record.latency)
    this.lateness.addRecord(record.lateness)
    this.series.add(record.series)
    for (const [index, stage] of record.stages.entries()) {
      if (index === this.stages.length && stage.successor !== null)
        this.beginStage(stage.successor, stage.fromMs)
      this.stages[index]?.add(stage)
    }
    for (const name of ['insideByShard', 'acrossByShard'] as const)
      for (const [shard, series] of record[name].entries()) this[name][shard]?.add(series)
    this.pauses.add(record.pauses)
    for (const group of record.overdue) this.overdue.add(group)
    this.lostIds.push(...record.lostIds)
    this.lostIds.sort().splice(LOST_IDS_MAX)
  }

  /** Counts a transaction that the schedule called for, whether or not it is sent. */
  onScheduled(scheduledMs: number): void {
    this.scheduled += 1
    if (this.#isInWindow(scheduledMs)) this.scheduledInWindow += 1
    this.series.count('offered', scheduledMs)
    const { slices, fromMs } = this.stage
    // Those that have waited for a resharding are the backlog with which its stage begins.
    slices.offered(Math.max(0, scheduledMs - fromMs))
  }

  /** Counts a transaction that was due but not yet sent when sending stopped. */
  onUnsent(scheduledMs: number): void {
    this.onScheduled(scheduledMs)
    const pause = this.pauses.open
    if (pause === null) return
    pause.waited += 1
    this.unsentInPause += 1
  }

  /** Counts a confirmed block. `busyMs` is the time from its proposal to its confirmation. */
  onBlock(nowMs: number, shard: number, entries: number, busyMs: number): void {
    const { slices, fromMs } = this.stage
    slices.block(nowMs - fromMs, shard, entries, busyMs)
  }

  /**
   * Takes a sample of the transactions in flight and of the confirmed heights.
   * @param awaited by shard, whether a transaction waits for it; if omitted, all that have had
   * load.
   */
  onSample(
    nowMs: number,
    inFlight: number,
    heights: readonly number[],
    awaited?: readonly boolean[],
  ): void {
    const { sentByShard, creditedByShard, gaps, blockIntervals } = this.stage
    // A shard without load may sleep.
    const isLoaded = (shard: number): boolean =>
      this.isOnlyWatching || (sentByShard[shard] ?? 0) + (creditedByShard[shard] ?? 0) > 0
    let gapMs = 0
    this.#tips = heights.map((height, shard) => {
      const tip = this.#tips[shard]
      if (tip === undefined || !isLoaded(shard)) return { height, sinceMs: nowMs }
      gapMs = Math.max(gapMs, nowMs - tip.sinceMs)
      return tip.height === height ? tip : { height, sinceMs: nowMs }
    })
    const isPaused = this.pauses.open !== null
    const isAnyWaiting = !isPaused && (inFlight > 0 || this.isOnlyWatching)
    const isAwaited = (shard: number): boolean =>
      isAnyWaiting && (this.isOnlyWatching || (awaited?.[shard] ?? isLoaded(shard)))
    gaps.observe(nowMs, heights, isAwaited)
    if (!isPaused) blockIntervals.observe(nowMs, heights)
    this.series.gauge(nowMs, inFlight, heights, gapMs)
  }

  /** Counts the first sending of a transaction, and records how late it was. */
  onSent(payerShard: number, scheduledMs: number, nowMs: number): void {
    this.sent += 1
    const { sentByShard } = this.stage
    sentByShard[payerShard] = (sentByShard[payerShard] ?? 0) + 1
    const lateMs = this.pauses.onSent(scheduledMs, nowMs)
    if (lateMs !== null) this.lateness.recordMs(lateMs)
    this.series.count('sent', nowMs)
  }

  /**
   * Moves a transaction that a drain has left without effect to the stage that has just begun. It
   * stays one transaction of the run.
   */
  onSignedAgain(oldShard: number, newShard: number): void {
    const before = must(this.stages.at(-2), 'a resharding has ended a stage').sentByShard
    const { sentByShard, slices } = this.stage
    before[oldShard] = (before[oldShard] ?? 0) - 1
    sentByShard[newShard] = (sentByShard[newShard] ?? 0) + 1
    slices.offered(0)
    must(this.pauses.all.at(-1), 'a resharding has a pause').signedAgain += 1
  }

  onFinalStatus(completion: Completion): void {
    const { status } = completion
    if (completion.nowMs >= this.#window.toMs) this.#onOpenAtEnd(completion)
    this.#countForShard(completion)
    if (status.kind !== 'committed' && status.kind !== 'lost' && status.kind !== 'unobserved') {
      this.stage.slices.ended(completion.nowMs - this.stage.fromMs)
      if (!this.pauses.onUnsuccessful(status)) this.overdue.onFinalStatus(completion)
    }
    switch (status.kind) {
      case 'committed':
        return this.#onCommitted(completion)
      case 'failed':
        this.series.count('failed', completion.nowMs)
        return increment(this.failedByCode, status.code)
      case 'refused':
        this.series.count('failed', completion.nowMs)
        return increment(this.refusedByCode, status.code)
      case 'expired':
        this.series.count('failed', completion.nowMs)
        this.expired += 1
        return
      case 'lost':
        return this.#onLost(completion, status.answer)
      case 'unobserved':
        this.unobserved += 1
    }
  }

  /** Whether the id of a further lost transaction would be kept. */
  get wantsLostId(): boolean {
    return this.lostIds.length < LOST_IDS_MAX
  }

  #onLost({ id, scheduledMs }: Completion, answer: string | undefined): void {
    this.lost += 1
    this.series.count('lost', scheduledMs)
    if (answer !== undefined) increment(this.lostByAnswer, answer)
    if (id !== undefined && this.wantsLostId) this.lostIds.push(id.slice(0, CODE_LENGTH_MAX))
  }

  onRefusal(code: string): void {
    increment(this.refusalsByCode, code)
  }

  /**
   * Counts a committed transaction. It counts towards the rate by its commit time and towards
   * latency by its scheduled time, so that neither figure favours fast transactions.
   */
  #onCommitted(completion: Completion): void {
    const { payerShard, payeeShard, crossShard, isDeal, scheduledMs, nowMs, legEnds } = completion
    const kind = isDeal === true ? 'deal' : crossShard ? 'across' : 'inside'
    const untilMs = Math.max(nowMs, completion.finalMs ?? 0)
    this.committed += 1
    const { committedByShard, creditedByShard, slices, entries, fromMs } = this.stage
    committedByShard[payerShard] = (committedByShard[payerShard] ?? 0) + 1
    if (payeeShard !== undefined && payeeShard !== payerShard)
      creditedByShard[payeeShard] = (creditedByShard[payeeShard] ?? 0) + 1
    if (crossShard) this.committedCrossShard += 1
    if (isDeal === true) this.committedDeals += 1
    if (this.#isInWindow(nowMs)) this.committedInWindow += 1
    if (this.#isInWindow(scheduledMs)) this.latency.onCommitted(kind, scheduledMs, untilMs, legEnds)
    else this.warmUpLatency.onCommitted(kind, scheduledMs, untilMs)
    // The wait for a resharding is no validator's doing.
    if (this.#isInWindow(scheduledMs) && scheduledMs >= fromMs) entries.onCommitted(completion)
    slices.committed(nowMs - fromMs)
    slices.latency(
      kind,
      scheduledMs - fromMs,
      untilMs - fromMs,
      legEnds && shiftLegEnds(fromMs, legEnds),
    )
    this.pauses.onCommitted(payerShard, scheduledMs, nowMs)
    this.series.count('committed', nowMs)
    this.series.latency(kind, scheduledMs, untilMs)
  }

  #countForShard({ status, payerShard, crossShard, scheduledMs, nowMs }: Completion): void {
    const series = (crossShard ? this.acrossByShard : this.insideByShard)[payerShard]
    series?.count('offered', scheduledMs)
    if (status.kind === 'lost') return series?.count('lost', scheduledMs)
    if (status.kind === 'unobserved') return
    series?.count(status.kind === 'committed' ? 'committed' : 'failed', nowMs)
  }

  #onOpenAtEnd({ payerShard, payeeShard, crossShard }: Completion): void {
    const { openByShard, openCreditsByShard } = this.stage
    // No shard can be blamed for a transaction that may wait for any of them.
    if (crossShard && payeeShard === undefined) return
    openByShard[payerShard] = (openByShard[payerShard] ?? 0) + 1
    if (payeeShard !== undefined && payeeShard !== payerShard)
      openCreditsByShard[payeeShard] = (openCreditsByShard[payeeShard] ?? 0) + 1
  }

  #isInWindow(timeMs: number): boolean {
    return timeMs >= this.#window.fromMs && timeMs < this.#window.toMs
  }
}

/** Sums the counts of all codes. */
export function sumCountsByCode(counts: ReadonlyMap<string, number>): number {
  let total = 0
  for (const count of counts.values()) total += count
  return total
}

function shiftLegEnds(fromMs: number, { proposedMs, executedMs, relayedMs }: LegEnds): LegEnds {
  return {
    proposedMs: proposedMs - fromMs,
    executedMs: executedMs - fromMs,
    relayedMs: relayedMs - fromMs,
  }
}

function increment(counts: Map<string, number>, key: string, by = 1): void {
  counts.set(key, (counts.get(key) ?? 0) + by)
}

function recordByName<const Name extends string, Value>(
  names: readonly Name[],
  valueOf: (name: Name) => Value,
): Readonly<Record<Name, Value>> {
  // One entry for each name of the list.
  return Object.fromEntries(names.map((name) => [name, valueOf(name)])) as Record<Name, Value>
}
