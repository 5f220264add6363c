import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { RunEvent } from '../../src/result/event-shape.ts'
import { chainWith } from '../example-result.ts'
import { resultOf } from '../scripted-run.ts'

/** Judges a run of a minute, after which all four validators have the same block. */
function judge(hasWritten: boolean | null, isIdle: boolean, faultUntilMs: number) {
  const clients = ['a', 'b', 'c', 'd']
  const found = { withinMs: 60_000, height: 70, reached: 4, lagging: [], silent: [], clients }
  const recovery = { ...found, finality: null, hasWritten }
  const program = { ends: [], upgrades: [], votingPowers: [], tolerates: 'third' as const }
  const fault = { atMs: 20_000, untilMs: faultUntilMs, text: 'kill', stopped: ['0/1'] }
  const events: RunEvent[] = [{ kind: 'fault', ...fault }]
  const chain = { ...chainWith(40), isIdle, recovery, program }
  const { verdict } = resultOf({ seconds: 60, chain, events })
  return [verdict.kind, verdict.criteria.find(({ name }) => name === 'recovery')?.codes ?? []]
}

test('a chain whose validators agree has not recovered unless it orders a new write', () => {
  assert.deepEqual(judge(true, false, 61_000), ['passed', []])
  assert.deepEqual(judge(false, false, 61_000), ['failed', ['noWrite']])
})

test('without a write, a late fault leaves a chain with blocks on demand undecided', () => {
  assert.deepEqual(judge(null, true, 61_000), ['undecided', ['noNewBlock']])
  assert.deepEqual(judge(null, true, 30_000), ['passed', []])
  assert.deepEqual(judge(null, false, 61_000), ['passed', []])
})
