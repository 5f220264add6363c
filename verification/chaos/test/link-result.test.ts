import assert from 'node:assert/strict'
import { test } from 'node:test'
import { checkLinks } from '../src/slow-links/link-result.ts'

const GOOD = { uplinkShares: [0.9, 0.8], committedShare: 0.8, stalledStreams: 0, reconnections: 0 }

test('a run on slow links is clean only with saturated uplinks, enough payload, and no stall or reconnection', () => {
  assert.deepEqual(checkLinks(GOOD), { violations: [], missing: [] })
  for (const bad of [{ stalledStreams: 1 }, { reconnections: 1 }])
    assert.equal(checkLinks({ ...GOOD, ...bad }).violations.length, 1)
  assert.deepEqual(checkLinks({ ...GOOD, uplinkShares: [0.9, 0.3], committedShare: 0.3 }), {
    violations: [],
    missing: [
      'the uplink of validator 1 carried 30 %',
      'the uplinks carried 60 % on average',
      'committed payloads need only 30 % of the uplinks',
    ],
  })
})
