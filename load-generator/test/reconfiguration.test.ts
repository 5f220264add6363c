import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ReconfigurationLog } from '../src/drivers/shardnet/reconfiguration-log.ts'
import {
  describeCaptureRisk,
  summariseReconfigurations,
  describeReconfigurations,
} from '../src/result/reconfiguration-text.ts'
import { findOutages } from '../src/verdict/tolerance.ts'
import { exampleFigures, exampleResult, exampleSearchResult } from './example-result.ts'

const EXAMPLE = exampleResult()
const NONE = new Uint8Array(0)
const BATCH = { author: 0, sequence: 1, count: 1, tags: NONE, results: NONE, reads: NONE }

/** Seat 2 of shard 0 gets a new holder in configuration 5. */
const SEATING = {
  describeDraw: () => ({ randomness: '', moved: 2 }),
  membersOf: (_: number, configuration: number) => [0, 1, configuration < 5 ? 2 : 6, 3],
}

test('a pause spans the empty blocks around a change, and is unknown in a stalled shard', () => {
  const log = new ReconfigurationLog(2, SEATING)
  log.onEvent({ shard: 0, view: 3, configuration: 4, batches: [BATCH] }, 100)
  log.onEvent({ shard: 1, view: 3, configuration: 4, batches: [BATCH] }, 100)
  log.onEvent({ shard: 0, view: 4, configuration: 4, batches: [] }, 200)
  log.onEvent({ shard: 0, view: 5, configuration: 5, batches: [] }, 300)
  assert.equal(summariseReconfigurations(log.all), 'once: 2 moves, pause unknown')
  log.onEvent({ shard: 0, view: 6, configuration: 5, batches: [BATCH] }, 700)
  log.onEvent({ shard: 0, view: 7, configuration: 5, batches: [BATCH] }, 9_000)
  assert.deepEqual(log.all, [
    { configuration: 5, randomness: '', moved: 2, atMs: 300, pausesMs: [600, null] },
  ])
  assert.match(summariseReconfigurations(log.all), /up to 600\sms \(1 of 2 pauses unknown\)$/)
})

test('a pause is the longest gap until the newcomer has proposed, also after other blocks', () => {
  const log = new ReconfigurationLog(1, SEATING)
  log.onEvent({ shard: 0, view: 3, configuration: 4, batches: [BATCH] }, 100)
  const timesMs = { 5: 400, 7: 1_900, 9: 2_000, 10: 2_100, 11: 9_000 }
  for (const [view, atMs] of Object.entries(timesMs))
    log.onEvent({ shard: 0, view: Number(view), configuration: 5, batches: [BATCH] }, atMs)
  assert.deepEqual(log.all[0]?.pausesMs, [1_500])
})

test('a newcomer that never proposes is not blamed for a gap of much later', () => {
  const log = new ReconfigurationLog(1, SEATING)
  log.onEvent({ shard: 0, view: 3, configuration: 4, batches: [BATCH] }, 0)
  for (let second = 1; second <= 60; second++)
    log.onEvent({ shard: 0, view: 4 * second, configuration: 5, batches: [BATCH] }, 1_000 * second)
  log.onEvent({ shard: 0, view: 400, configuration: 5, batches: [BATCH] }, 75_000)
  assert.deepEqual(log.all[0]?.pausesMs, [1_000])
})

test('a run says when configurations that were due did not come', () => {
  const textOf = (everyMs: number, ...timesMs: number[]) => {
    const all = timesMs.map((atMs, at) => ({
      configuration: at + 1,
      randomness: '',
      moved: 0,
      atMs,
      pausesMs: [],
    }))
    const configuration = { facts: [{ name: 'reconfigureEveryMs', value: String(everyMs) }] }
    const run = { ...EXAMPLE, configuration, elapsedMs: 58_000 }
    return (
      describeReconfigurations({ ...run, ...(all.length > 0 && { reconfigurations: all }) }) ?? ''
    )
  }
  assert.deepEqual([textOf(0), textOf(60_000)], ['', ''])
  assert.doesNotMatch(textOf(20_000, 20_000, 45_000), /none/)
  assert.match(textOf(20_000), /^none seen for 58.*s after the start, .* every 20s$/)
  assert.match(
    textOf(5_000, 3_000, 8_000),
    /^2 times: .*; none seen for 50.*s after configuration 2/,
  )
  assert.match(textOf(5_000, 3_000, 55_000), /for 52.*s after configuration 1/)
})

test('the other trials of a search are no time without a reconfiguration', () => {
  const configuration = { facts: [{ name: 'reconfigureEveryMs', value: '20000' }] }
  const run = { ...exampleSearchResult(), configuration, elapsedMs: 300_000 }
  const textAfter = (seconds: number) => {
    const timeMs = Array.from({ length: seconds }, (_, at) => 1_000 * at)
    return describeReconfigurations({
      ...run,
      series: { ...run.series, timeMs, intervalMs: 1_000 },
    })
  }
  assert.equal(textAfter(15), null)
  assert.match(textAfter(60) ?? '', /^none seen for 60/)
})

test('two faulty validators of eight share a committee of four with probability 3/7', () => {
  assert.match(describeCaptureRisk(2, 4), /^If 2 of 8 .*more than 1 of 4.* at most 0\.429$/)
})

test('a fault takes validators from the shards in which they have their seats', () => {
  const swapped = [
    [0, 1, 6, 3],
    [4, 5, 2, 7],
  ]
  const log = new ReconfigurationLog(2, {
    ...SEATING,
    membersOf: (shard, configuration) =>
      configuration < 5 ? [0, 1, 2, 3].map((seat) => 4 * shard + seat) : (swapped[shard] ?? null),
  })
  log.onEvent({ shard: 0, view: 3, configuration: 4, batches: [] }, 100)
  for (const shard of [0, 1]) log.onEvent({ shard, view: 4, configuration: 5, batches: [] }, 5_000)
  const shardsOut = (atMs: number, ...stopped: string[]) => {
    const events = [{ kind: 'fault' as const, atMs, untilMs: atMs + 2_000, text: '', stopped }]
    const { committees } = log
    return findOutages(exampleFigures({ committees, events })).map(({ shard }) => shard)
  }
  assert.deepEqual(shardsOut(1_000, '0/1', '0/2'), [0])
  assert.deepEqual(shardsOut(9_000, '0/1', '0/2'), [])
  assert.deepEqual(shardsOut(9_000, '1/1', '0/2'), [1])
  assert.deepEqual(shardsOut(4_000, '1/1', '0/2'), [1], 'the seats change during the fault')
})
