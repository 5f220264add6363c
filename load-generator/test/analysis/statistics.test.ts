import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { chooseBatchMeansSize, estimateConfidenceInterval } from '../../src/analysis/batch-means.ts'
import {
  normalQuantile,
  studentQuantile,
  twoSidedNormalTail,
} from '../../src/analysis/distributions.ts'
import { estimateQuantile } from '../../src/analysis/kind-latency.ts'
import { meanOf } from '../../src/analysis/moments.ts'
import { detectTrend } from '../../src/analysis/trend-test.ts'
import { LatencyHistogram } from '../../src/counting/latency-histogram.ts'
import { autoregression } from './synthetic-run.ts'

const SEEDS = Array.from({ length: 200 }, (_, i) => i + 1)
const near = (value: number, expected: number, error: number): void =>
  assert.ok(Math.abs(value - expected) <= error, `${value}, expected ${expected}`)

test('quantiles and tails are those of the tables', () => {
  near(normalQuantile(0.975), 1.959964, 1e-5)
  near(normalQuantile(0.001), -3.090232, 1e-5)
  near(twoSidedNormalTail(1.959964), 0.05, 1e-6)
  near(twoSidedNormalTail(-2.575829), 0.01, 1e-6)
  for (const [degrees, expected] of [
    [1, 12.7062],
    [2, 4.3027],
    [5, 2.5706],
    [9, 2.2622],
    [29, 2.0452],
    [1_000, 1.9623],
  ] as const)
    near(studentQuantile(degrees), expected, 0.002)
})

test('trends: one in a hundred series without any is called one, also when neighbours resemble each other', () => {
  for (const [memory, most] of [
    [0, 5],
    [0.5, 8],
    [0.8, 12],
  ] as const) {
    const found = SEEDS.filter(
      (seed) => (detectTrend(autoregression(seed, 100, memory))?.pValue ?? 1) < 0.01,
    )
    assert.ok(found.length <= most, `memory ${memory}: ${found.length} of ${SEEDS.length}`)
  }
})

test('trends: a slope of one deviation in twenty observations is always found, and measured', () => {
  for (const seed of SEEDS) {
    const trend = detectTrend(autoregression(seed, 100, 0.3).map((value, i) => value + i / 20))
    assert.ok(trend !== null && trend.pValue < 0.01, `seed ${seed}`)
    near(trend.slope, 0.05, 0.02)
    assert.ok(trend.low <= trend.slope && trend.slope <= trend.high)
  }
})

test('trends: reversing a series negates the slope and keeps the p-value', async () => {
  const series = fc.array(fc.integer({ min: -50, max: 50 }), { minLength: 4, maxLength: 40 })
  await fc.assert(
    fc.property(series, (values) => {
      const there = detectTrend(values)
      const back = detectTrend(values.toReversed())
      assert.ok(there !== null && back !== null)
      near(there.slope, -back.slope, 1e-9)
      near(there.pValue, back.pValue, 1e-9)
    }),
    // Its points lie on a line whose slope, a third, is no double: their ranks must not depend on
    // how it rounds.
    { examples: [[[0, 0, 0, -3, -10, -7, -5, -3, 0, 11, 22, 24, 10, 28]]] },
  )
})

test('intervals by batch means contain the true mean about as often as their confidence level', () => {
  for (const memory of [0, 0.5, 0.8]) {
    const holding = SEEDS.filter((seed) => {
      const values = autoregression(seed, 200, memory).map((value) => 500 + 20 * value)
      const batching = chooseBatchMeansSize(values)
      assert.ok(batching !== null && batching.count >= 10)
      const means = Array.from({ length: batching.count }, (_, i) =>
        meanOf(values.slice(i * batching.size, (i + 1) * batching.size)),
      )
      const estimate = estimateConfidenceInterval(means)
      assert.ok(estimate !== null)
      return estimate.low <= 500 && 500 <= estimate.high
    })
    assert.ok(
      holding.length >= 0.88 * SEEDS.length,
      `memory ${memory}: ${holding.length} of ${SEEDS.length}`,
    )
  }
})

test('batches grow until their means are uncorrelated', () => {
  const short = chooseBatchMeansSize(autoregression(3, 300, 0))
  const long = chooseBatchMeansSize(autoregression(3, 300, 0.9))
  assert.ok(
    short !== null && long !== null && long.size > short.size,
    `${short?.size} ${long?.size}`,
  )
  assert.ok(
    (chooseBatchMeansSize(autoregression(3, 56, -0.8))?.size ?? 0) > 1,
    'also if they alternate',
  )
  assert.equal(chooseBatchMeansSize([1, 2, 3]), null)
  assert.equal(chooseBatchMeansSize(Array.from({ length: 50 }, () => 7))?.areIndependent, true)
})

test('a percentile’s interval holds the true value, and is open for a thin tail', () => {
  for (const [quantile, blocks, perBlock, isClosed] of [
    [0.5, 160, 10, true],
    [0.99, 1_600, 1, true],
    // A thinner tail has no estimate at all, since a p99 needs 299 samples.
    [0.99, 300, 1, false],
    [0.99, 160, 10, false],
  ] as const) {
    const estimates = SEEDS.flatMap((seed) => {
      const window = new LatencyHistogram(2)
      const batches = Array.from({ length: 20 }, () => new LatencyHistogram(2))
      // Latency is log-normal, and the same for all transactions of a block.
      for (const [block, normal] of autoregression(seed, blocks, 0).entries())
        for (let i = 0; i < perBlock; i++) {
          window.recordMs(Math.exp(normal))
          batches[Math.floor((20 * block) / blocks)]?.recordMs(Math.exp(normal))
        }
      return estimateQuantile(window, batches, quantile) ?? []
    })
    const truth = Math.exp(normalQuantile(quantile))
    const missed = estimates.filter(
      ({ low, high, isOpen }) => truth < low || (!isOpen && high < truth),
    ).length
    const name = `${quantile} of ${blocks} x ${perBlock}: ${missed} of ${estimates.length} miss`
    assert.ok(missed <= 0.1 * SEEDS.length, name)
    assert.equal(estimates.length, SEEDS.length)
    assert.equal(
      estimates.filter(({ isOpen }) => !isOpen).length > 0.9 * SEEDS.length,
      isClosed,
      name,
    )
  }
})
