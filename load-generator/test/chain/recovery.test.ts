import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { RunEvent } from '../../src/result/event-shape.ts'
import type { Recovery } from '../../src/result/program-shape.ts'
import { chainWith } from '../example-result.ts'
import { resultOf, type RunScript } from '../scripted-run.ts'

/** Judges a run of a minute, after which all four validators have the same block. */
function judge(
  hasWritten: boolean | null,
  isIdle: boolean,
  faultUntilMs: number,
  {
    profile = 'transfer',
    ends = [],
    ...more
  }: Partial<Recovery> & Pick<RunScript, 'ends'> & { profile?: string } = {},
) {
  const clients = ['a', 'b', 'c', 'd']
  const found = { withinMs: 60_000, height: 70, reached: 4, lagging: [], silent: [], clients }
  const recovery = { ...found, finality: null, hasWritten, ...more }
  const program = { ends: [], upgrades: [], votingPowers: [], tolerates: 'third' as const }
  const fault = { atMs: 20_000, untilMs: faultUntilMs, text: 'kill', stopped: ['0/1'] }
  const events: RunEvent[] = [{ kind: 'fault', ...fault }]
  const chain = { ...chainWith(40), isIdle, profile, recovery, program }
  const { verdict } = resultOf({
    seconds: 60,
    chain,
    events,
    ends,
    criteria: { failedShareMax: 0.1 },
  })
  return [verdict.kind, verdict.criteria.find(({ name }) => name === 'recovery')?.codes ?? []]
}

test('a chain whose validators agree has not recovered unless it orders a new write', () => {
  assert.deepEqual(judge(true, false, 61_000), ['passed', []])
  assert.deepEqual(judge(false, false, 61_000), ['failed', ['noWrite']])
})

test('a block that may have the write and cannot be read does not accuse the chain', () => {
  const unreadBlock = { height: 69, problem: 'HTTP 500' }
  assert.deepEqual(judge(false, false, 30_000, { unreadBlock }), ['undecided', ['unreadBlock']])
})

test('without a write, a late fault leaves a chain with blocks on demand undecided', () => {
  assert.deepEqual(judge(null, true, 61_000), ['undecided', ['noNewBlock']])
  assert.deepEqual(judge(null, true, 30_000), ['passed', []])
  assert.deepEqual(judge(null, false, 61_000), ['passed', []])
})

test('a signed file that has no transaction left leaves a late fault undecided', () => {
  assert.deepEqual(judge(null, false, 61_000, { profile: 'signed' }), ['undecided', ['noSpare']])
  assert.deepEqual(judge(null, false, 30_000, { profile: 'signed' }), ['passed', []])
})

test('a signed write that may wait behind a refused one does not accuse the chain', () => {
  const ends = [{ kind: 'refused', code: 'no' }] as const
  assert.deepEqual(judge(false, false, 61_000, { profile: 'signed' }), ['failed', ['noWrite']])
  assert.deepEqual(judge(false, false, 61_000, { profile: 'signed', ends }), [
    'undecided',
    ['heldUp'],
  ])
})

test('a validator that stays behind, or loses its blocks at the last restart, fails', () => {
  const behind = [{ validator: 2, blocks: 50 }]
  const afterRestart = [{ validator: 0, loss: 'no longer had block 70' }]
  assert.deepEqual(judge(true, false, 30_000, { behind }), ['failed', ['behind']])
  assert.deepEqual(judge(true, false, 30_000, { afterRestart }), ['failed', ['lostAtRestart']])
})
