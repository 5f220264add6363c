import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { BENCH_FORMAT, type BenchResult, summarise } from '../src/bench-result.ts'
import { benchNames } from '../src/benches.ts'
import { git } from '../src/git.ts'
import { manifestSections } from '../src/manifest-sections.ts'
import { benchmarksPage } from '../src/page.ts'
import { committedHead, recordingOf } from '../src/record.ts'
import { loadRecording, Recording } from '../src/recording.ts'
import { benchSections } from '../src/sections.ts'
import { emptyTables } from '../src/tables.ts'

const sizes = { validators: 4, sumMs: 9, listBytes: 236, sumBytes: 140 }

const result: BenchResult = {
  format: BENCH_FORMAT,
  startedAt: '2030-01-02T03:04:05.000Z',
  repeat: 2,
  benches: ['micro', 'saturation'],
  facts: [
    { name: 'Node.js', value: '24.0.0' },
    { name: 'processor', value: '2 x Some CPU' },
  ],
  figures: summarise([
    { signedCommittedPerSecond: 140, othersShare: 0.02 },
    { signedCommittedPerSecond: 150, othersShare: 0.02 },
  ]),
  tables: { ...emptyTables(), certificates: [1, 2].map((listMs) => ({ ...sizes, listMs })) },
  problems: ['saturation: 3 transactions were lost'],
}

const shownIn = (wanted: string) =>
  benchSections.find(({ name }) => name === wanted)?.shown ?? assert.fail(wanted)

test('repetitions become one row, with median and range', () => {
  assert.deepEqual(recordingOf('micro', shownIn('certificates'), result), {
    date: '2030-01-02',
    machine: '2 x Some CPU, Node 24.0.0',
    columns: ['validators', 'Ed25519 ms', 'BLS ms', 'Ed25519 bytes', 'BLS bytes'],
    rows: [['4', '1.5 (1–2)', '9', '236', '140']],
    notes: [],
  })
})

test('the page shows a recording with its source and its problems, and no table without one', () => {
  const source = { command: 'npm run bench -- saturation', commit: 'abc1234' }
  const made = recordingOf('saturation', shownIn('saturation'), result)
  const recording = Recording.parse({ ...source, ...made })
  const page = benchmarksPage((name) => (name === 'saturation' ? recording : null))
  assert.deepEqual(page.match(/^\|.*/gm)?.slice(2), [
    '| Committed | 145 (140–150) transactions/s |',
    '| Other processes | 0.02 of the CPU |',
  ])
  assert.match(page, /saturation` at `abc1234`, 2030-01-02, 2 x Some CPU.*Unreliable: 3 trans/)
  assert.match(page, /--out million\n```\n\nNo result is recorded/)
})

test('every file of results/ has a section, and every bench a section with a table', () => {
  for (const file of readdirSync(new URL('../results', import.meta.url)))
    assert.ok(
      [...manifestSections, ...benchSections].some(({ name }) => file === `${name}.json`),
      file,
    )
  const recordable = benchSections.filter(({ shown }) => shown !== undefined)
  assert.deepEqual(new Set(recordable.map(({ name, bench }) => bench ?? name)), new Set(benchNames))
  for (const { name, shown } of benchSections) assert.ok(shown ?? loadRecording(name), name)
})

test('a source that git does not track keeps a result from being recorded', (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-record-'))
  context.after(() => rmSync(folder, { recursive: true }))
  const write = (file: string, text = '') => writeFileSync(join(folder, file), text)
  const author = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com']
  git('init', '--quiet', folder)
  write('.gitignore', '*.log\n')
  git('-C', folder, 'add', '.')
  git('-C', folder, ...author, 'commit', '--quiet', '--no-gpg-sign', '--message', 'first')
  write('run.log')
  write('notes.md')
  assert.match(committedHead(folder), /^[0-9a-f]{7}$/)
  write('new.ts')
  assert.throws(() => committedHead(folder), { name: 'InputError', message: /new\.ts$/ })
  git('-C', folder, 'add', 'new.ts')
  assert.throws(() => committedHead(folder), { name: 'InputError', message: /new\.ts$/ })
})
