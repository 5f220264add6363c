import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { parseOptions } from '../scale/options.ts'
import { missedLimits } from '../scale/limits.ts'
import type { OperatorFigures } from '../scale/scale-run.ts'
import type { ScaleRow } from '../scale/scale-text.ts'

const operator: OperatorFigures = {
  cpuSeconds: 3,
  residentBytesMax: 256 * 2 ** 20,
  callsPerValidator: 0.4,
  writesPerShard: 9,
  applied: {},
  readyMsBehindScheduled: 700,
  steadyCalls: 14,
  steadyWrites: 0,
}
const row: ScaleRow = {
  shards: 25,
  validatorsPerShard: 40,
  clusters: 1,
  planSeconds: 1,
  firstSetSeconds: 1,
  createdSeconds: 60,
  scheduledSeconds: 60,
  operator,
  byHand: null,
}
const missedBy = (change: Partial<OperatorFigures>): readonly string[] =>
  missedLimits({ ...row, operator: { ...operator, ...change } })

describe('a scale run with --check', () => {
  test('passes at its limits, however long pods took', () => {
    assert.deepEqual(missedLimits(row), [])
    assert.deepEqual(missedLimits({ ...row, createdSeconds: 9_000, scheduledSeconds: 9_000 }), [])
  })

  test('fails by each write in steady state, and by a testnet that is not ready', () => {
    assert.deepEqual(missedBy({ steadyWrites: 1 }), [
      'half a minute of steady state had 1 writes, the limit is 0',
    ])
    assert.deepEqual(missedBy({ readyMsBehindScheduled: null }), [
      'the Testnet did not become ready',
    ])
  })

  test('fails above the memory and the time of a plan that are allowed, and reports both', () => {
    const much = { ...operator, residentBytesMax: 300 * 2 ** 20 }
    assert.deepEqual(missedLimits({ ...row, planSeconds: 1.26, operator: much }), [
      'an operator took 300 MiB, the limit is 256 MiB',
      'the plan took 1.3 s, the limit is 1 s',
    ])
  })

  test('is turned on only by that flag', () => {
    assert.equal(parseOptions(['--operator', '--check']).isChecked, true)
    assert.equal(parseOptions(['--operator']).isChecked, false)
  })
})
