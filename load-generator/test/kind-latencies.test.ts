import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { KindLatencies } from '../src/counting/kind-latencies.ts'
import { Tally } from '../src/counting/tally.ts'
import { renderReport } from '../src/report/render-report.ts'
import type { LatencyKind } from '../src/result/latency-shape.ts'
import { exampleResult } from './example-result.ts'

function meansOf(latencies: KindLatencies, kind: LatencyKind): number[] | undefined {
  return latencies.computeMeanLegs(kind)?.means.map(({ meanMs }) => meanMs)
}

test('a deal is a kind of its own, wherever its accounts are, and has no legs', () => {
  const tally = new Tally(2, { fromMs: 0, toMs: 1_000 })
  const legEnds = { proposedMs: 1, executedMs: 1, relayedMs: 1 }
  const common = { status: { kind: 'committed' }, payerShard: 0, scheduledMs: 0, legEnds } as const
  tally.onFinalStatus({ ...common, crossShard: true, isDeal: true, nowMs: 900 })
  tally.onFinalStatus({ ...common, crossShard: false, isDeal: true, nowMs: 800 })
  tally.onFinalStatus({ ...common, crossShard: true, nowMs: 300 })
  tally.onFinalStatus({ ...common, crossShard: false, nowMs: 100 })
  assert.deepEqual(
    tally.latency.each.map(({ kind, histogram }) => [kind, histogram.summary()?.maxMs]),
    [
      ['inside', 100],
      ['across', 300],
      ['deal', 900],
    ],
  )
  assert.equal(tally.latency.computeMeanLegs('deal'), null)
})

test('legs are means over the transactions of all generators, on a later stage too', () => {
  const tallyOf = (proposedMs: number): Tally => {
    const tally = new Tally(2, { fromMs: 0, toMs: 2_000 })
    tally.beginStage({ networkId: '', shards: 2, validatorsPerShard: 4 }, 1_000)
    tally.onFinalStatus({
      status: { kind: 'committed' },
      payerShard: 0,
      crossShard: true,
      scheduledMs: 1_000,
      nowMs: 1_400,
      legEnds: { proposedMs, executedMs: 1_100, relayedMs: 1_250 },
    })
    return tally
  }
  const sum = tallyOf(1_040)
  // This proposer's clock is behind, so its block seems older than the transaction.
  sum.add(tallyOf(500).record())
  for (const latencies of [sum.latency, sum.stage.slices.columns(1_000).latency[0]]) {
    assert.ok(latencies !== undefined)
    assert.deepEqual(meansOf(latencies, 'across'), [20, 80, 150, 150])
    assert.equal(latencies.computeMeanLegs('across')?.clampedShare, 0.5)
  }
})

test('whatever the times of blocks, no leg is negative and the legs add up to the latency', async () => {
  const time = fc.integer({ min: -1_000, max: 2_000 })
  const ends = fc.record({ proposedMs: time, executedMs: time, relayedMs: time })
  await fc.assert(
    fc.property(fc.constantFrom('inside', 'across'), ends, (kind, legEnds) => {
      const latencies = new KindLatencies()
      latencies.onCommitted(kind, 100, 900, legEnds)
      const means = meansOf(latencies, kind) ?? []
      assert.equal(means.length, kind === 'inside' ? 2 : 4)
      assert.ok(means.every((ms) => ms >= 0))
      assert.equal(
        means.reduce((sum, ms) => sum + ms),
        800,
      )
    }),
  )
})

test('the report headlines the median of each kind, and names no kind if nothing crossed', () => {
  const mixed = exampleResult()
  const headlines = (result: typeof mixed) => renderReport(result).match(/(?<=<dt>).*atency[^<]*/g)
  assert.deepEqual(headlines(mixed), [
    'Median latency inside a shard',
    'Median latency across shards',
  ])
  const latency = { ...mixed.latency, byKind: mixed.latency.byKind.slice(0, 1) }
  assert.deepEqual(headlines({ ...mixed, latency }), [
    'Latency, median',
    'Latency, 99th percentile',
  ])
})
