import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { parseOptions } from '../scale/options.ts'
import { missedLimits } from '../scale/limits.ts'
import type { OperatorFigures } from '../scale/scale-run.ts'
import { cellsOf, type ScaleRow } from '../scale/scale-text.ts'

const operator: OperatorFigures = {
  cpuSeconds: 3,
  residentBytesMax: 256 * 2 ** 20,
  callsPerValidator: 0.4,
  writesPerShard: 9,
  applied: {},
  readySeconds: 66,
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
  readySeconds: 65,
  versions: 'Kubernetes 1.36.1, etcd 3.6.10',
  operator,
  byHand: null,
}
const missedBy = (change: Partial<OperatorFigures>): readonly string[] =>
  missedLimits({ ...row, operator: { ...operator, ...change } })

test('the Testnet’s whole time, keys and genesis included, is compared with ready pods by hand', () => {
  const byHand = { firstSetSeconds: 1, createdSeconds: 30, readySeconds: 60 }
  assert.ok(cellsOf({ ...row, byHand }).some(([, figure]) => figure === '1.10 ×'))
})

describe('a scale run with --check', () => {
  test('passes at its limits, however long pods took', () => {
    assert.deepEqual(missedLimits(row), [])
    assert.deepEqual(missedLimits({ ...row, createdSeconds: 9_000, readySeconds: 9_000 }), [])
  })

  test('fails by each write in steady state, and by a testnet that is not ready', () => {
    assert.deepEqual(missedBy({ steadyWrites: 1 }), [
      'half a minute of steady state had 1 writes, the limit is 0',
    ])
    assert.deepEqual(missedBy({ readySeconds: null }), ['the Testnet did not become ready'])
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
