import assert from 'node:assert/strict'
import { inflateSync } from 'node:zlib'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { decodeFromCompressedBase64 } from 'hdr-histogram-js'
import { LatencyHistogram } from '../src/counting/latency-histogram.ts'
import { Series } from '../src/counting/series.ts'
import { Tally } from '../src/counting/tally.ts'

const times = fc.array(fc.double({ min: 0, max: 100_000, noNaN: true }), {
  minLength: 1,
  maxLength: 200,
})

test('a percentile is within a thousandth of the exact one', async () => {
  await fc.assert(
    fc.property(times, fc.constantFrom(50, 90, 99, 100), (values, percentile) => {
      const histogram = new LatencyHistogram()
      for (const value of values) histogram.recordMs(value)
      const sorted = values
        .map((value) => Math.round(value * 1_000) / 1_000)
        .toSorted((a, b) => a - b)
      const exact = sorted[Math.max(0, Math.ceil((percentile / 100) * sorted.length) - 1)] ?? 0
      const measured = histogram.sampleAtMs(percentile) ?? Number.NaN
      assert.ok(Math.abs(measured - exact) <= exact / 1_000 + 0.002, `${measured} for ${exact}`)
    }),
  )
})

test('a percentile is given only from the number of samples that it needs', () => {
  const histogram = new LatencyHistogram()
  const firstCounts: Record<string, number> = {}
  while (histogram.count < 3_000) {
    histogram.recordMs(1)
    for (const percentile of [50, 90, 99, 99.9])
      if (histogram.percentileMs(percentile) !== null) firstCounts[percentile] ??= histogram.count
  }
  assert.deepEqual(firstCounts, { 50: 5, 90: 29, 99: 299, 99.9: 2_995 })
})

test('merging two histograms is recording all values in one, also through the result file’s text', async () => {
  await fc.assert(
    fc.property(times, times, (first, second) => {
      const a = new LatencyHistogram()
      const b = new LatencyHistogram()
      const both = new LatencyHistogram()
      for (const value of first) a.recordMs(value)
      for (const value of second) b.recordMs(value)
      for (const value of [...first, ...second]) both.recordMs(value)
      a.add(b)
      const { meanMs, ...merged } = a.summary() ?? assert.fail()
      const { meanMs: meanOfBoth, ...expected } = both.summary() ?? assert.fail()
      assert.deepEqual(merged, expected)
      assert.ok(Math.abs(meanMs - meanOfBoth) <= 1e-9 * meanOfBoth + 1e-9)
      assert.deepEqual(a.bins(), both.bins())
      assert.equal(
        a.bins().reduce((sum, bin) => sum + bin.count, 0),
        first.length + second.length,
      )
      const p90 = a.sampleAtMs(90) ?? 0
      assert.ok(Math.abs(encodedPercentileMs(a.encoded(), 90) - p90) <= p90 / 1_000 + 0.001)
    }),
    { numRuns: 30 },
  )
})

test('an empty histogram has no summary, rather than a latency of zero', () => {
  const histogram = new LatencyHistogram()
  assert.equal(histogram.summary(), null)
  assert.deepEqual(histogram.bins(), [])
})

test('a run longer than the series holds is kept in wider intervals, with every count', () => {
  const series = new Series()
  for (let second = 0; second < 9_000; second++) {
    series.count('committed', second * 1_000, 2)
    series.latency('inside', second * 1_000, second * 1_000 + (second < 4_500 ? 10 : 20))
    if (second >= 4_500) series.latency('across', second * 1_000, second * 1_000 + 60)
    series.gauge(second * 1_000, second, [second])
  }
  const columns = series.columns()
  assert.equal(columns.intervalMs, 4_000)
  assert.equal(columns.timeMs.length, 2_250)
  assert.equal(
    columns.committed.reduce((sum, count) => sum + count),
    18_000,
  )
  assert.equal(columns.inFlight[0], 3)
  assert.deepEqual(columns.heights.at(-1), [8_999])
  assert.deepEqual(
    columns.latencyByKind.map(({ kind, p50Ms }) => [kind, p50Ms[0], p50Ms[2_000]]),
    [
      ['inside', 10, 20],
      ['across', null, 60],
    ],
  )
})

test('rate counts what committed in the window, latency what was scheduled in it', () => {
  const tally = new Tally(1, { fromMs: 1_000, toMs: 2_000 })
  const commit = (scheduledMs: number, nowMs: number): void =>
    tally.onFinalStatus({
      status: { kind: 'committed' },
      payerShard: 0,
      crossShard: false,
      scheduledMs,
      nowMs,
    })
  commit(500, 900)
  commit(900, 1_100)
  commit(1_900, 9_000)
  assert.equal(tally.committed, 3)
  assert.equal(tally.committedInWindow, 1)
  assert.equal(tally.latency.mergeKinds().count, 1)
  assert.equal(Math.round(tally.latency.mergeKinds().summary()?.maxMs ?? 0), 7_100)
})

test('a window cannot end after the sending', () => {
  const tally = new Tally(1, { fromMs: 1_000, toMs: 30_000 })
  tally.endWindow(5_000)
  assert.deepEqual(tally.window, { fromMs: 1_000, toMs: 5_000 })
  tally.endWindow(400)
  assert.deepEqual(tally.window, { fromMs: 400, toMs: 400 })
})

test('the encoded histogram has the header that HdrHistogram’s Rust and C libraries expect', () => {
  const histogram = new LatencyHistogram()
  for (const ms of [1, 2, 3]) histogram.recordMs(ms)
  const bytes = Buffer.from(histogram.encoded(), 'base64')
  const plain = inflateSync(bytes.subarray(8))
  // With other values, the crate hdrhistogram 7.6.0 refuses it and hdrhistogram-c 0.11.9 shifts
  // it: verification/findings/hdr-histogram-js-header.sh.
  assert.deepEqual(
    { length: bytes.readInt32BE(4), offset: plain.readInt32BE(8), ratio: plain.readDoubleBE(32) },
    { length: bytes.length - 8, offset: 0, ratio: 1 },
  )
  assert.equal(encodedPercentileMs(histogram.encoded(), 50), 2)
})

/** Reads a result's histogram as another tool would. */
function encodedPercentileMs(encoded: string, percentile: number): number {
  return decodeFromCompressedBase64(encoded).getValueAtPercentile(percentile) / 1_000
}
