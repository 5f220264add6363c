import assert from 'node:assert/strict'
import { test } from 'node:test'
import { defaultTestnet } from '@shardnet/operator/api'
import type { FaultStatus } from '@shardnet/operator/local'
import { unplannedMarksOf } from '../../src/backends/fault-run.ts'
import { changesBetween } from '../../src/backends/testnet-changes.ts'

const RUN = { startedAt: new Date(100_000).toISOString(), elapsedMs: 20_000, interrupted: false }
const HIT: FaultStatus = {
  id: 'f1',
  fault: { action: 'pause', for: '5s', selector: { role: 'Proposer' } },
  state: 'over',
  targets: ['my-net-g1-shard-1-0', 'my-net-g1-shard-1-3'],
  startsAtMs: 105_000,
  endsAtMs: 110_000,
  appliedAtMs: 105_000,
  endedAtMs: 110_000,
  notes: [],
}

test('a fault from outside the LoadTest is marked as external if it overlapped the run', () => {
  const before = { ...HIT, appliedAtMs: 90_000, endedAtMs: 95_000 }
  const waiting = { ...HIT, targets: [], appliedAtMs: null, endedAtMs: null }
  const [mark, ...others] = unplannedMarksOf([before, HIT, waiting], RUN)
  const expected = { atMs: 5_000, untilMs: 10_000, hitByShard: [0, 2], unplanned: true }
  assert.partialDeepStrictEqual(mark, expected)
  assert.deepEqual(others, [])
})

test('every change of a testnet during a load is a deviation, except a resharding', () => {
  const document = defaultTestnet()
  const supervisor = { pid: 1, startTime: '1' }
  const before = { document, networkId: 'a', supervisor, generations: [] }
  const changed = (spec: object) => ({ ...document, spec: { ...document.spec, ...spec } })
  const heir = { networkId: 'b', network: { predecessor: { networkId: 'a' } } }
  const cases = [
    [{}, /^$/],
    [{ document: changed({ shards: 5 }), networkId: 'b', generations: [heir] }, /^$/],
    [{ document: changed({ shards: 5 }), networkId: 'b' }, /replaced/],
    [{ document: changed({ logLevel: 'debug' }) }, /changed during the load: spec\.logLevel$/],
    [{ supervisor: null }, /taken down/],
  ] as const
  for (const [change, words] of cases)
    assert.match(changesBetween(before, { ...before, ...change }).join(), words)
})
