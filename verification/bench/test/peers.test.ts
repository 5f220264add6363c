import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { TRANSFER_BYTES } from '../src/load-settings.ts'
import {
  parseAcceptedCount,
  parseBlockEvent,
  parseStatus,
  parseTransactions,
} from '../src/peers/cometbft-answers.ts'
import { kvNumberOf, kvTransactionOf } from '../src/peers/cometbft-open-load.ts'
import { defaultTuning, fastTuning } from '../src/peers/cometbft-settings.ts'
import { OUR_SYSTEM, rowsOfRound } from '../src/peers/round.ts'
import { rowsText } from '../src/result-text.ts'

/**
 * Answers of CometBFT 0.38.19 with a mempool of two: to three transactions in one request, and to
 * the calls after it. The last three are from a subscription, and the part of a block that is read.
 */
const recorded = JSON.parse(
  readFileSync(new URL('fixtures/cometbft-answers.json', import.meta.url), 'utf8'),
) as Record<string, unknown>

test('a full mempool accepts less, and any other refusal ends the measurement', () => {
  assert.equal(parseAcceptedCount(recorded['batch']), 2)
  assert.equal(parseAcceptedCount(recorded['single']), 1)
  assert.throws(() => parseAcceptedCount(recorded['twice']), /tx already exists in cache/)
})

test('a status is read, and an error or another form is never taken for a height', () => {
  assert.ok(parseStatus(recorded['status']).height >= 3)
  assert.equal(parseStatus(recorded['status']).isCatchingUp, false)
  assert.throws(() => parseStatus(recorded['ahead']), /refused a call: min height 100/)
  assert.throws(() => parseStatus(recorded['block']), { name: 'BenchError' })
})

test('an event gives the size of a block, and the block the numbers of its transactions', () => {
  assert.equal(parseBlockEvent(recorded['subscribed']), null)
  assert.deepEqual(parseBlockEvent(recorded['blockEvent']), { height: 9, transactions: 1 })
  assert.throws(() => parseBlockEvent(recorded['ahead']), /refused a call/)
  assert.deepEqual(parseTransactions(recorded['block']), [kvTransactionOf(0)])
  assert.equal(kvNumberOf(kvTransactionOf(123_456)), 123_456)
})

test('transactions for CometBFT are as long as ours, differ, and set one key each', () => {
  const texts = [0, 1, 10, 10_000, 123_456_789].map((number) => kvTransactionOf(number).toString())
  assert.equal(new Set(texts).size, texts.length)
  for (const text of texts) {
    assert.equal(text.length, TRANSFER_BYTES)
    assert.match(text, /^\d{1,4}=[^=:]+$/)
  }
})

test('the table of a round has a ratio for each tuning', () => {
  const rest = { loadCpuMicroseconds: 20, memoryMegabytes: 140, processorShare: 1, othersShare: 0 }
  const systems = new Map([
    [fastTuning.name, { committedPerSecond: 4_000, cpuMicroseconds: 500, ...rest }],
    [defaultTuning.name, { committedPerSecond: 2_000, cpuMicroseconds: 1_000, ...rest }],
    [OUR_SYSTEM, { committedPerSecond: 7_000, cpuMicroseconds: 330, ...rest }],
  ])
  assert.deepEqual(rowsText('peers', rowsOfRound(2, systems)).split('\n'), [
    'round  system              committed/s  CPU µs  generator µs  MB   busy  others  ratio',
    '2      CometBFT, tuned     4,000        500     20            140  1     0       1.75',
    '2      CometBFT, defaults  2,000        1,000   20            140  1     0       3.5',
    '2      shardnet            7,000        330     20            140  1     0       –',
  ])
})

test('a pair has no ratio if either load generator saturated a core', () => {
  const rest = { cpuMicroseconds: 100, memoryMegabytes: 140, processorShare: 1, othersShare: 0 }
  const at = (loadCpuMicroseconds: number) => ({
    committedPerSecond: 10_000,
    loadCpuMicroseconds,
    ...rest,
  })
  const ratioOf = (theirs: number, ours: number) =>
    rowsOfRound(
      1,
      new Map([
        ['other', at(theirs)],
        [OUR_SYSTEM, at(ours)],
      ]),
    )[0]?.ratio
  assert.deepEqual([ratioOf(20, 20), ratioOf(90, 20), ratioOf(20, 90)], [1, null, null])
})

test('without Go the bench ends with 2 and names what is missing', () => {
  const main = fileURLToPath(new URL('../src/main.ts', import.meta.url))
  const { status, stderr } = spawnSync(process.execPath, [main, 'peers'], {
    encoding: 'utf8',
    env: { ...process.env, PATH: '/nowhere' },
  })
  assert.equal(status, 2, stderr)
  assert.match(stderr, /CometBFT: expected Go 1\.27 or newer/)
})
