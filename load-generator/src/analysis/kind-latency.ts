import { must } from '@shardnet/protocol/primitives'
import { KindLatencies } from '../counting/kind-latencies.ts'
import type { SliceColumns } from '../counting/slices.ts'
import type { KindLatency } from '../result/latency-shape.ts'
import type { Estimate } from '../result/shapes.ts'
import type { SteadyState } from '../result/steady-state-shape.ts'
import { estimateOf } from './batch-means.ts'

/** Merges the latencies of the transactions scheduled from `firstSlice` up to before `endSlice`. */
export function mergedLatency(
  { latency }: SliceColumns,
  firstSlice: number,
  endSlice = latency.length,
): KindLatencies {
  const merged = new KindLatencies()
  for (const each of latency.slice(firstSlice, endSlice)) merged.add(each)
  return merged
}

/** The latency figures of each kind of transaction, with confidence intervals by batch means. */
export function latencyByKindOf(
  window: KindLatencies,
  columns: SliceColumns,
  { batches }: SteadyState,
): KindLatency[] {
  const sliceAt = (ms: number): number => Math.round(ms / columns.sliceMs)
  const parts =
    batches?.fromMs.map((ms) =>
      mergedLatency(columns, sliceAt(ms), sliceAt(ms + batches.lengthMs)),
    ) ?? []
  return window.each.map(({ kind, histogram }) => {
    const summary = must(histogram.summary(), 'a kind that has occurred has a value')
    const ofBatches = (percentile: number): number[] =>
      parts.flatMap((part) => part.percentileMs(kind, percentile) ?? [])
    return {
      kind,
      summary,
      p50Ms: quantileEstimate(ofBatches(50), summary.p50Ms),
      p99Ms: quantileEstimate(ofBatches(99), summary.p99Ms),
      legs: window.legsOf(kind),
      bins: histogram.bins(),
      encoded: histogram.encoded(),
    }
  })
}

/**
 * A quantile of the whole window, with a confidence interval from the quantiles of its batches. The
 * centre is not their mean, which is biased towards the median (A. F. Seila, "A batching approach
 * to quantile estimation", 1982).
 */
function quantileEstimate(batches: readonly number[], value: number): Estimate | null {
  const estimate = estimateOf(batches, value)
  return estimate === null ? null : { ...estimate, low: Math.max(0, estimate.low) }
}
