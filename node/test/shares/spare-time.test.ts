import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SpareTime } from '../../src/host/common/fair-scheduler.ts'

/**
 * A thread that is idle for so much of each second; the rest has consensus, or clients. Returns the
 * share after ten seconds.
 */
function shareWith({ idle, clients }: { idle: number; clients: number }): number {
  const seen = { idle: 0, active: 0, utilization: 0 }
  const spare = new SpareTime({ least: 0.05, most: 0.3 }, () => ({ ...seen }))
  for (let second = 1; second <= 10; second++) {
    seen.idle += 1_000 * idle
    seen.active += 1_000 * (1 - idle)
    spare.spend(1_000 * clients)
    spare.shareAt(1_000 * second)
  }
  return spare.shareAt(10_000)
}

test('clients get half of what consensus leaves, within the bounds', () => {
  assert.equal(shareWith({ idle: 0.9, clients: 0 }), 0.3)
  assert.equal(shareWith({ idle: 0.1, clients: 0.2 }).toFixed(3), '0.150')
  assert.equal(shareWith({ idle: 0, clients: 0.02 }), 0.05)
})
