import { must } from '@shardnet/protocol/primitives'
import { latencyKinds, type LatencyKind } from '../result/latency-shape.ts'
import type { SeriesColumns } from '../result/series-shape.ts'
import { KindLatencies, type KindLatenciesRecord } from './kind-latencies.ts'
import { LatencyHistogram, minSamplesForPercentile } from './latency-histogram.ts'

/** The most rows that a time series keeps before neighbours are merged: an hour at one a second. */
const ROWS_MAX = 3_600

/** The names of the counters that a time series keeps for each interval. */
export type SeriesCounter = 'offered' | 'sent' | 'committed' | 'failed' | 'lost'

/** A run's time series of counts and latencies, serialised as JSON data. */
export interface SeriesRecord {
  readonly intervalMs: number
  readonly rows: readonly {
    readonly offered: number
    readonly sent: number
    readonly committed: number
    readonly failed: number
    readonly lost: number
    readonly momentMs: number
    readonly inFlight: number
    readonly gapMs: number
    readonly heights: readonly number[]
    readonly latency: KindLatenciesRecord
  }[]
}

interface Row {
  offered: number
  sent: number
  committed: number
  failed: number
  /** The arrivals of the interval that were lost in the end. */
  lost: number
  /**
   * The sum of the times of the arrivals in a series' interval, less those of the final statuses in
   * it. The mean backlog follows from it.
   */
  momentMs: number
  inFlight: number
  gapMs: number
  heights: readonly number[]
  /**
   * The latencies of the transactions that were *scheduled* in one interval of a run's time series.
   */
  readonly latency: KindLatencies
}

/**
 * Counts and gauges over time at one row a second. When an hour is full, neighbours are merged and
 * a row covers twice as long: the memory of a run does not depend on its length.
 */
export class Series {
  #intervalMs: number
  #rows: Row[] = []

  constructor(intervalMs = 1_000) {
    this.#intervalMs = intervalMs
  }

  count(counter: SeriesCounter, timeMs: number, by = 1): void {
    const row = this.#rowAt(timeMs)
    row[counter] += by
    if (counter !== 'sent' && counter !== 'lost')
      row.momentMs += (counter === 'offered' ? by : -by) * timeMs
  }

  /**
   * Records the latency of a committed transaction under the interval in which it was scheduled.
   */
  latency(kind: LatencyKind, scheduledMs: number, nowMs: number): void {
    this.#rowAt(scheduledMs).latency.onCommitted(kind, scheduledMs, nowMs)
  }

  /**
   * Records a sample in a run's time series: the transactions in flight and the shards' heights, of
   * which an interval keeps the last, and the time since a shard's last block, of which it keeps
   * the longest.
   */
  gauge(timeMs: number, inFlight: number, heights: readonly number[], gapMs = 0): void {
    const row = this.#rowAt(timeMs)
    row.inFlight = inFlight
    row.gapMs = Math.max(row.gapMs, gapMs)
    row.heights = [...heights]
  }

  record(): SeriesRecord {
    const rows = this.#rows.map((row) => ({ ...row, latency: row.latency.record() }))
    return { intervalMs: this.#intervalMs, rows }
  }

  /**
   * Merges another generator's series of the same run. Heights stay, since both watched the same
   * chains.
   */
  add(record: SeriesRecord): void {
    const other = new Series(record.intervalMs)
    for (const row of record.rows) {
      const latency = new KindLatencies(2)
      latency.addRecord(row.latency)
      other.#rows.push({ ...row, latency })
    }
    while (other.#intervalMs < this.#intervalMs) other.#halve()
    while (this.#intervalMs < other.#intervalMs) this.#halve()
    while (this.#rows.length < other.#rows.length) this.#rows.push(this.#emptyRow())
    const last = other.#rows.at(-1)?.inFlight ?? 0
    for (const [i, row] of this.#rows.entries()) {
      const theirs = other.#rows[i]
      row.inFlight += theirs?.inFlight ?? last
      if (theirs !== undefined) addCounts(row, theirs)
    }
  }

  columns(): SeriesColumns {
    const rows = this.#rows
    return {
      intervalMs: this.#intervalMs,
      timeMs: rows.map((_, i) => i * this.#intervalMs),
      offered: rows.map((row) => row.offered),
      sent: rows.map((row) => row.sent),
      committed: rows.map((row) => row.committed),
      failed: rows.map((row) => row.failed),
      ...(rows.some(({ lost }) => lost > 0) && { lost: rows.map((row) => row.lost) }),
      inFlight: rows.map((row) => row.inFlight),
      backlog: averageBacklog(rows, this.#intervalMs),
      blockGapMs: rows.map((row) => Math.round(row.gapMs)),
      latencyByKind: latencyKinds
        .map((kind) => ({
          kind,
          p50Ms: computePercentiles(rows, kind, 50),
          p99Ms: computePercentiles(rows, kind, 99),
        }))
        .filter(({ p50Ms }) => p50Ms.some((ms) => ms !== null)),
      heights: rows.map((row) => [...row.heights]),
    }
  }

  #rowAt(timeMs: number): Row {
    const at = (): number => Math.max(0, Math.floor(timeMs / this.#intervalMs))
    while (at() >= ROWS_MAX) this.#halve()
    while (this.#rows.length <= at()) this.#rows.push(this.#emptyRow())
    return must(this.#rows[at()], 'rows exist up to now')
  }

  #emptyRow(): Row {
    const last = this.#rows.at(-1)
    return {
      offered: 0,
      sent: 0,
      committed: 0,
      failed: 0,
      lost: 0,
      momentMs: 0,
      inFlight: last?.inFlight ?? 0,
      gapMs: 0,
      heights: last?.heights ?? [],
      latency: new KindLatencies(2),
    }
  }

  #halve(): void {
    const merged: Row[] = []
    for (let i = 0; i < this.#rows.length; i += 2) {
      const first = must(this.#rows[i], 'rows are dense')
      const second = this.#rows[i + 1]
      if (second !== undefined) mergeLaterRow(first, second)
      merged.push(first)
    }
    this.#rows = merged
    this.#intervalMs *= 2
  }
}

/**
 * The mean number of transactions without a final status over the time of each row of a run's time
 * series, including arrivals that never left the generator. A single sample would depend on its
 * place between blocks.
 */
function averageBacklog(rows: readonly Row[], intervalMs: number): number[] {
  let atEnd = 0
  return rows.map((row, i) => {
    const change = row.offered - row.committed - row.failed
    atEnd += change
    const mean = atEnd - (row.momentMs - change * i * intervalMs) / intervalMs
    return Math.max(0, Math.round(100 * mean) / 100)
  })
}

/**
 * Computes a latency percentile for each row of a run's time series. A row with too few samples is
 * pooled with the rows that follow.
 */
function computePercentiles(
  rows: readonly Row[],
  kind: LatencyKind,
  percentile: number,
): (number | null)[] {
  const column: (number | null)[] = rows.map(() => null)
  const needed = minSamplesForPercentile(percentile)
  const group = new Map<number, LatencyHistogram>()
  let count = 0
  for (const [i, row] of rows.entries()) {
    const histogram = row.latency.histogram(kind)
    if (histogram === undefined) continue
    group.set(i, histogram)
    count += histogram.count
    if (count < needed) continue
    const pooled = group.size === 1 ? histogram : new LatencyHistogram(2)
    if (pooled !== histogram) for (const each of group.values()) pooled.add(each)
    const ms = pooled.percentileMs(percentile)
    for (const index of group.keys()) column[index] = ms
    group.clear()
    count = 0
  }
  return column
}

function mergeLaterRow(row: Row, later: Row): void {
  addCounts(row, later)
  row.inFlight = later.inFlight
  row.heights = later.heights
}

function addCounts(row: Row, other: Row): void {
  row.offered += other.offered
  row.sent += other.sent
  row.committed += other.committed
  row.failed += other.failed
  row.lost += other.lost
  row.momentMs += other.momentMs
  row.gapMs = Math.max(row.gapMs, other.gapMs)
  row.latency.add(other.latency)
}
