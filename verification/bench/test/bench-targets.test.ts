import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseAgainstArguments } from '../src/against-arguments.ts'
import { parseBenchArguments } from '../src/bench-arguments.ts'
import { missedLimits, summarise } from '../src/bench-result.ts'
import { measureCurves, mustFit } from '../src/curves-bench.ts'
import { pricesOf, rowsOfPrices } from '../src/micro-bench.ts'
import { soakFiguresOf } from '../src/soak-bench.ts'
import { emptyTables, Tables } from '../src/tables.ts'
import { commitsIn, costOf } from '../src/window.ts'

/** A block of 3,000 every 3 s, read each second; of two cores the sides take 1.5, 0.1 and 0.2. */
const moments = Array.from({ length: 20 }, (_, second) => ({
  elapsedMs: 1_000 * second,
  committed: 3_000 * Math.floor(second / 3),
  validatorsMicroseconds: 1_500_000 * second,
  loadMicroseconds: 100_000 * second,
  machineMicroseconds: 1_800_000 * second,
}))

test('a window is cut to its commits, so its ends do not change the rate', () => {
  for (const warmUpMs of [3_000, 4_000, 5_000]) {
    const commits = commitsIn(moments, { warmUpMs, windowMs: 10_000 })
    assert.ok(commits.every(({ elapsedMs }) => elapsedMs >= warmUpMs))
    assert.ok(commits.every(({ elapsedMs }) => elapsedMs <= warmUpMs + 10_000))
    assert.deepEqual(costOf(commits, 2), {
      committedPerSecond: 1_000,
      cpuMicroseconds: 1_500,
      loadCpuMicroseconds: 100,
      processorShare: 0.8,
      othersShare: 0.1,
    })
  }
})

test('a window with one commit has no rate', () => {
  assert.equal(costOf(commitsIn(moments, { warmUpMs: 4_000, windowMs: 4_000 })), null)
})

test('prices are those of one transaction and one validator of four, each beside its limit', () => {
  const costs = { signature: 45, execution: 5, admission: 10, form: 2, votes: 6_000 }
  const rows = rowsOfPrices(pricesOf({ ...costs, network: 20, log: 10 }))
  assert.deepEqual(
    rows.map((row) => [row.part, row.microseconds.toFixed(2), row.limitMicroseconds, row.isMet]),
    [
      ['signature', '45.00', 45, true],
      ['execution', '5.00', 4, false],
      ['admission and batch form', '4.00', 6, true],
      ['network', '2.52', 5, true],
      ['log', '1.68', 3, true],
      ['BLS', '3.00', 5, true],
      ['together', '61.20', 68, true],
    ],
  )
})

test('memory that grows after the first quarter of a soak misses its limit', () => {
  const missesOf = (megabytes: readonly number[]) => {
    const rows = megabytes.map((mean, seconds) => ({
      ...{ seconds, committedPerSecond: 1 },
      ...{ memoryMegabytes: mean, memoryMegabytesMax: mean + 5 },
    }))
    return missedLimits(summarise([soakFiguresOf(rows)])).map((words) => words.split(' ')[0])
  }
  assert.deepEqual(missesOf([90, 120, 138, 142, 140, 145, 141, 140]), [])
  assert.deepEqual(missesOf([100, 104, 108, 112, 116, 120, 124, 128]), ['soakMemoryGrowth'])
  assert.deepEqual(missesOf([140, 140, 146, 140]), ['soakMegabytesMax'])
})

test('a point that does not fit the memory has its reason in the table, and the next is tried', async () => {
  assert.doesNotThrow(() => mustFit({ shards: 1, validators: 31, accounts: 10_000 }, 8e9))
  const points = [512, 511].map((validators) => ({ shards: 256, validators, accounts: 1_000_000 }))
  const tables = emptyTables()
  const problems: string[] = []
  const ignore = (): void => undefined
  await measureCurves({
    ...{ signal: new AbortController().signal, turn: 1, choices: { points }, tables },
    ...{ say: ignore, note: ignore, miss: ignore, checksPerSecond: 0, committedPerSecond: 0 },
    object: (problem) => problems.push(problem),
  })
  assert.equal(problems.length, 2)
  for (const [index, row] of Tables.parse(tables).curves.entries()) {
    assert.equal(row.validators, points[index]?.validators)
    assert.equal(row.committedPerSecond, null)
    assert.match(row.problem, /^needs .* TB of memory, and .* are free$/)
  }
  assert.equal(tables.curves.length, 2)
})

test('points, warm-up and window are read, and --micro names a bench', () => {
  const words = ['curves', '--points=2x4,1x7x500', '--warm-up=3', '--window', '5', '--micro']
  const { names, choices } = parseBenchArguments(words)
  assert.deepEqual(names, ['curves', 'micro'])
  assert.deepEqual(choices, {
    points: [
      { shards: 2, validators: 4, accounts: 10_000 },
      { shards: 1, validators: 7, accounts: 500 },
    ],
    warmUpMs: 3_000,
    windowMs: 5_000,
  })
})

test('a wrong point, and a flag that no named bench reads, are refused', () => {
  for (const point of ['4', '1x3', '0x4', '1x4x0', '1x4x1000001', '1x4x5x6', '1x4,', '1.5x4'])
    assert.throws(() => parseBenchArguments(['curves', '--points', point]), /--points: expected/)
  assert.throws(
    () => parseBenchArguments(['peers', '--points', '1x4']),
    /only with the name curves/,
  )
  assert.throws(() => parseBenchArguments(['log', '--window', '5']), /--window: expected only/)
  assert.throws(() => parseBenchArguments(['peers', '--window', '600']), /at most 120/)
  assert.equal(parseBenchArguments(['soak', '--window', '600']).choices.windowMs, 600_000)
})

test('a comparison with a commit reads its flags in any order, and refuses those that clash', () => {
  assert.deepEqual(parseAgainstArguments(['--half-load', '--rate=900', '--against', 'ee05255']), {
    ...{ commit: 'ee05255', pairsMax: 3, rate: 900 },
    ...{ isAtOnce: false, isSaturated: false, isHalfLoad: true },
  })
  const parse = (text: string) => () => parseAgainstArguments(`--against a ${text}`.split(' '))
  assert.throws(parse('--half-load --at-once'), /--half-load: expected without/)
  assert.throws(parse('--rate 5'), /--rate: expected only with --half-load/)
  assert.throws(parse('--repeat 0 --fast'), /--repeat: expected[^]*--fast: expected/)
})
