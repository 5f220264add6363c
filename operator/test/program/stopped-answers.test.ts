import assert from 'node:assert/strict'
import { test } from 'node:test'
import { StoppedAnswers } from '../../src/program-run/stopped-answers.ts'
import type { ScriptRun } from '../../src/program/index.ts'

const killed: ScriptRun = {
  name: '2',
  validator: 2,
  log: '',
  startedMs: 0,
  fromByte: 0,
  upgrades: 0,
  executables: [],
  stop: { cause: 'kill', atByte: 0 },
  exit: { end: 'SIGKILL', atMs: 5_000, atByte: 0 },
}
const restarted: ScriptRun = { ...killed, startedMs: 8_000, stop: null, exit: null }

function judge(head: number, askedMs: number, answeredMs: number): string[] {
  const answers = new StoppedAnswers()
  answers.onHead(killed, head, askedMs, answeredMs)
  return answers.listDeviations([killed, restarted])
}

test('a height from a validator that is down departs from the plan', () => {
  assert.match(judge(7, 5_100, 5_200).join(), /^Validator 2 gave its height while/)
})

test('a late answer of the old process, one of the new and a height of 0 do not', () => {
  assert.deepEqual(
    [judge(7, 4_900, 5_200), judge(7, 5_100, 8_100), judge(0, 5_100, 5_200)],
    [[], [], []],
  )
})
