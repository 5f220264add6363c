import { arenaOf, type CommitEvent, resultCode, TAG_BYTES } from '@shardnet/protocol/wire'
import type { SizePlan } from './size-plan.ts'

export const SLICE_MS = 250
/** A bucket of latencies ends at this many times the end of the one before, the first at 1 ms. */
export const BUCKET_GROWTH = 1.01
const BUCKETS = 1_600
const LOG_GROWTH = Math.log(BUCKET_GROWTH)

/**
 * Commit events name a transfer by the first bytes of its signature. A stand-in has there the
 * time at which it was to be sent, and whether it leaves its shard: so the shard that credits it
 * can count it, in whichever thread that shard runs.
 */
export function writeTag(view: DataView, at: number, sentMs: number, isCross: boolean): void {
  view.setFloat64(at, isCross ? -sentMs : sentMs)
}

/** What one shard has counted. Series have a number for each slice of the load. */
export interface Counts {
  sent: number
  committed: number
  failed: number
  readonly sentSeries: Float64Array
  readonly committedSeries: Float64Array
  readonly failedSeries: Float64Array
  /** Of the transfers that were to be sent after the warm-up. */
  readonly latencies: Float64Array
  failedOfWindow: number
  /** Sum of entries a second from proposal to commit, over the window's blocks with entries. */
  blockRates: number
  blocksWithEntries: number
}

/** Counts transfers as clients do: once, when the last shard that they touch has reported them. */
export class Tally {
  readonly counts: Counts
  readonly #plan: Pick<SizePlan, 'warmUpMs' | 'loadMs'>

  constructor(plan: Pick<SizePlan, 'warmUpMs' | 'loadMs'>) {
    const series = () => new Float64Array(Math.ceil(plan.loadMs / SLICE_MS))
    this.#plan = plan
    this.counts = {
      sent: 0,
      committed: 0,
      failed: 0,
      sentSeries: series(),
      committedSeries: series(),
      failedSeries: series(),
      latencies: new Float64Array(BUCKETS),
      failedOfWindow: 0,
      blockRates: 0,
      blocksWithEntries: 0,
    }
  }

  onSent(sentMs: number): void {
    this.counts.sent++
    bump(this.counts.sentSeries, Math.floor(sentMs / SLICE_MS))
  }

  /**
   * f + 1 members have executed a block. A credit is always the last report of its transfer: its
   * bundle needs a header whose voters, a quorum of the payer's shard, had executed the debit.
   */
  onReported(event: Pick<CommitEvent, 'batches' | 'credits'>, nowMs: number, busyMs: number): void {
    let entries = 0
    for (const { count, tags, results } of event.batches) {
      const { view } = arenaOf(tags)
      for (let i = 0; i < count; i++) {
        const tag = view.getFloat64(i * TAG_BYTES)
        if (results[i] !== resultCode.ok) this.#onFailed(Math.abs(tag), nowMs)
        else if (tag > 0) this.#onCommitted(tag, nowMs)
      }
      entries += count
    }
    for (const { count, tags } of event.credits) {
      const { view } = arenaOf(tags)
      for (let i = 0; i < count; i++) this.#onCommitted(-view.getFloat64(i * TAG_BYTES), nowMs)
      entries += count
    }
    if (entries === 0 || nowMs < this.#plan.warmUpMs || nowMs >= this.#plan.loadMs) return
    this.counts.blockRates += (1_000 * entries) / Math.max(1, busyMs)
    this.counts.blocksWithEntries++
  }

  #onCommitted(sentMs: number, nowMs: number): void {
    this.counts.committed++
    bump(this.counts.committedSeries, Math.floor(nowMs / SLICE_MS))
    if (sentMs < this.#plan.warmUpMs) return
    const bucket = Math.ceil(Math.log(Math.max(1, nowMs - sentMs)) / LOG_GROWTH)
    bump(this.counts.latencies, Math.min(bucket, BUCKETS - 1))
  }

  #onFailed(sentMs: number, nowMs: number): void {
    this.counts.failed++
    bump(this.counts.failedSeries, Math.floor(nowMs / SLICE_MS))
    if (sentMs >= this.#plan.warmUpMs) this.counts.failedOfWindow++
  }
}

/** What happens after the load has no slice. */
function bump(series: Float64Array, at: number): void {
  if (at < series.length) series[at] = (series[at] ?? 0) + 1
}
