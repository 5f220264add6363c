import assert from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import { test } from 'node:test'
import { BENCH_FORMAT, type BenchResult, summarise } from '../src/bench-result.ts'
import { benchNames } from '../src/benches.ts'
import { benchmarksPage } from '../src/page.ts'
import { recordingOf } from '../src/record.ts'
import { loadRecording, Recording } from '../src/recording.ts'
import { sections } from '../src/sections.ts'
import { emptyTables } from '../src/tables.ts'

const light = { load: 'light', committedPerSecond: 100, p99Ms: 300, cores: 0.5, othersShare: 0 }

const result: BenchResult = {
  format: BENCH_FORMAT,
  startedAt: '2030-01-02T03:04:05.000Z',
  repeat: 2,
  benches: ['latency', 'overload'],
  facts: [
    { name: 'Node.js', value: '24.0.0' },
    { name: 'processor', value: '2 x Some CPU' },
  ],
  figures: summarise([
    { overloadPeakPerSecond: 140, overloadKeptShare: 1.02 },
    { overloadPeakPerSecond: 150, overloadKeptShare: 1.02 },
  ]),
  tables: {
    ...emptyTables(),
    latency: [180, 200].map((p50Ms) => ({ ...light, p50Ms, memoryMegabytes: 90 })),
  },
  problems: ['overload: 3 transactions were lost'],
}

test('repetitions become one row, with median and range', () => {
  assert.deepEqual(recordingOf('latency', result), {
    date: '2030-01-02',
    machine: '2 x Some CPU, Node 24.0.0',
    columns: ['load', 'committed/s', 'p50 ms', 'p99 ms', 'cores', 'MB'],
    rows: [['light', '100', '190 (180–200)', '300', '0.5', '90']],
    notes: [],
  })
})

test('the page shows a recording with its source and its problems, and no table without one', () => {
  const source = { command: 'npm run bench -- overload', commit: 'abc1234' }
  const overload = Recording.parse({ ...source, ...recordingOf('overload', result) })
  const page = benchmarksPage((name) => (name === 'overload' ? overload : null))
  assert.deepEqual(page.match(/^\|.*/gm)?.slice(2), [
    '| Throttled peak | 145 (140–150) transactions/s |',
    '| Committed, over the higher of two peaks | 1.02 |',
  ])
  assert.match(page, /`abc1234`, 2030-01-02, 2 x Some CPU.*Unreliable: 3 transactions were lost\./)
  assert.match(page, /Not recorded; run `npm run bench -- saturation`/)
})

test('every file of results/ has a section, and every section a bench or a file', () => {
  for (const file of readdirSync(new URL('../results', import.meta.url)))
    assert.ok(
      sections.some(({ name }) => file === `${name}.json`),
      file,
    )
  const recordable = sections.filter(({ shown }) => shown !== undefined).map(({ name }) => name)
  assert.deepEqual(new Set(recordable), new Set(benchNames))
  for (const { name, shown } of sections) assert.ok(shown ?? loadRecording(name), name)
})
