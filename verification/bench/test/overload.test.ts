import assert from 'node:assert/strict'
import { test } from 'node:test'
import { normalFromMs } from '../src/overload-bench.ts'

const seriesOf = (...p50Ms: (number | null)[]) => ({
  intervalMs: 500,
  latencyByKind: [{ kind: 'inside' as const, p50Ms, p99Ms: p50Ms }],
})
const BEFORE = seriesOf(900, 100, null, 90, 100, 110)

test('latency is back when it stays low, not at its first low interval', () => {
  assert.equal(normalFromMs(BEFORE, seriesOf(800, 100, 126, 125, 100, 100, 90, 100)), 1_500)
})

test('intervals in which nothing committed are no recovery', () => {
  const silent = seriesOf(null, null, null, null, null, 100)
  assert.equal(normalFromMs(BEFORE, silent), null)
})
