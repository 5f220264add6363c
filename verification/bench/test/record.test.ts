import type { LoadResult } from '@shardnet/load-generator'
import { activeSignatureKernel } from '@shardnet/node/signatures'
import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { exampleResult, exampleSearchResult } from '@shardnet/load-generator/testing'
import { BENCH_FORMAT, type BenchResult, summarise } from '../src/bench-result.ts'
import { tabulateBench } from '../src/bench-table.ts'
import { git } from '../src/git.ts'
import { renderModelErrors } from '../src/model-errors.ts'
import { renderBenchmarks } from '../src/page.ts'
import { comparePeers, listLightFigures, questions } from '../src/questions.ts'
import { committedHead } from '../src/record.ts'
import { makeRecording } from '../src/record-page.ts'
import { loadRecording, type Recording } from '../src/recording.ts'
import { benchSections } from '../src/sections.ts'
import { emptyTables } from '../src/tables.ts'

const sizes = { validators: 4, sumMs: 9, listBytes: 236, sumBytes: 140 }

const result: BenchResult = {
  format: BENCH_FORMAT,
  startedAt: '2030-01-02T03:04:05.000Z',
  repeat: 2,
  benches: ['micro', 'saturation'],
  facts: [],
  figures: summarise([
    { signedCommittedPerSecond: 140, othersShare: 0.02 },
    { signedCommittedPerSecond: 150, othersShare: 0.02 },
  ]),
  tables: { ...emptyTables(), certificates: [1, 2].map((listMs) => ({ ...sizes, listMs })) },
  problems: [],
}

const shownIn = (wanted: string) =>
  benchSections.find(({ name }) => name === wanted)?.shown ?? assert.fail(wanted)

test('repetitions become one row, with median and range', () => {
  assert.deepEqual(tabulateBench(shownIn('certificates'), result), {
    columns: ['validators', 'Ed25519 ms', 'BLS ms', 'Ed25519 bytes', 'BLS bytes'],
    rows: [['4', '1.5 (1–2)', '9', '236', '140']],
  })
})

test('a result that is marked as unreliable is refused', () => {
  const lossy = { ...result, problems: ['micro: 3 transactions were lost'] }
  assert.throws(() => tabulateBench(shownIn('certificates'), lossy), /unreliable: micro: 3/)
  const question = {
    ...(questions[0] ?? assert.fail()),
    tabulate: () => ({ columns: [], rows: [] }),
  }
  const run: LoadResult = { ...exampleResult(), resources: null }
  const record = (changes: Partial<LoadResult>, benches: readonly BenchResult[] = []) =>
    makeRecording(
      question,
      { runs: [{ name: 'a', result: { ...run, ...changes } }], benches, scales: [] },
      '',
    )
  assert.deepEqual(record({}).notes, [])
  assert.throws(() => record({}, [lossy]), /unreliable: micro/)
  const verdict = { ...run.verdict, kind: 'overloaded' as const, reasons: ['Too much'] }
  assert.throws(() => record({ verdict }), /unreliable: a: Too much/)
  const { search } = exampleSearchResult()
  const open = search && { ...search, limit: 'ceiling' as const, endedBecause: 'No limit' }
  assert.throws(() => record({ search: open }), /unreliable: a: No limit/)
  const generator = { ...run.generator, wasLimit: true }
  assert.throws(() => record({ generator }), /unreliable: a: generator fell behind/)
  const measured = exampleResult().resources ?? assert.fail()
  const resources = { ...measured, cores: 2, generatorCpuSeconds: 1, machineCpuSeconds: 1e6 }
  assert.throws(() => record({ resources }), /unreliable: a: other processes took 100 %/)
  const resharding = { stages: [], pauses: [], mainStage: 0, earlyEnd: null }
  assert.deepEqual(record({ resources, resharding }).notes, [])
})

test('the table of the platform has a column for each size, with the worse of its two loads and generators', () => {
  const part = { cores: 0.5, bytes: 2 ** 28 }
  const scales = [250, 25].map((shards) => ({
    shards,
    validatorsPerShard: 40,
    operator: part,
    rpcNode: part,
    prometheus: { cores: 1, bytes: shards * 2 ** 24 },
    partition: { startSeconds: 5 },
    stall: { startSeconds: shards },
    generators: [1, 2].map((each) => ({ cpuSeconds: each, residentBytesMax: 2 ** 30 / each })),
    queries: [{ seconds: 0.1 }, { seconds: 0.25 }],
  }))
  const question = questions.find(({ name }) => name === 'platform') ?? assert.fail()
  const { columns, rows, machine } = makeRecording(question, { runs: [], benches: [], scales }, '')
  assert.deepEqual(columns, ['Validators', '1,000 (25 × 40)', '10,000 (250 × 40)'])
  assert.deepEqual(rows.slice(5), [
    ['Prometheus, MiB', '400', '4,000'],
    ['The busier generator, s of CPU time', '2', '2'],
    ['The larger generator, MiB', '1,024', '1,024'],
    ['Longest time until a load begins, s', '25', '250'],
    ['Slowest query of the Overview, s', '0.25', '0.25'],
  ])
  const kernel = activeSignatureKernel().name
  assert.ok(
    machine.endsWith(`, Node ${process.versions.node}, signature kernel ${kernel}`),
    machine,
  )
})

test('the row of a peer says which system is better, also if that is the peer', () => {
  const pairs = [
    [100, 200],
    [110, 210],
    [90, 190],
  ] as const
  const figure = { title: 'MB', peer: 'CometBFT', pairs }
  assert.deepEqual(comparePeers({ ...figure, better: 'lower' }).slice(2), [
    '200',
    '100',
    '2.01 (1.77 to 2.27)',
    '**CometBFT**',
  ])
  assert.equal(comparePeers({ ...figure, better: 'higher' }).at(-1), 'shardnet')
  assert.equal(
    comparePeers({ ...figure, better: 'higher', pairs: [...pairs, [300, 100]] }).at(-1),
    'undecided',
  )
  assert.throws(
    () => comparePeers({ ...figure, better: 'lower', pairs: [[1, Number.NaN]] }),
    /not every round/,
  )
})

test('the table of CometBFT has the costs of a light load, beside its latency', () => {
  const common = { testnet: '4 processes', offeredPerSecond: 100, othersShare: 0, problem: '' }
  const lightRuns = [1, 2, 3].flatMap((pair) => {
    const alike = { ...common, pair, p99Ms: 100, memoryMegabytes: 60, firstBlockSeconds: 1 }
    return [
      { ...alike, system: 'CometBFT, tuned', p50Ms: 80 + pair, cores: 0.5 },
      { ...alike, system: 'shardnet', p50Ms: 40, cores: 1 + pair / 100 },
    ]
  })
  const rows = listLightFigures({ ...result, tables: { ...emptyTables(), lightRuns } }).map(
    comparePeers,
  )
  const findWinner = (word: string) => rows.find(([title]) => title?.includes(word))?.at(-1)
  assert.deepEqual(['median latency', 'cores', 'memory'].map(findWinner), [
    'shardnet',
    '**CometBFT**',
    'undecided',
  ])
})

test('the page opens with the noise, and names one commit unless its tables differ in that', () => {
  const record = (commit: string): Recording => ({
    command: 'true',
    commit,
    date: '2030-01-02',
    machine: 'Some CPU',
    columns: ['Figure'],
    rows: [['1']],
    notes: ['A row is left out.'],
  })
  const page = renderBenchmarks(() => record('abc1234'))
  assert.match(page, /\|\s+A row is left out\./)
  assert.match(page, /^[^|]*at `abc1234`, 2030-01-02, Some CPU\.\n\n## How noisy/)
  assert.equal(page.match(/Recorded at/g)?.length, 1)
  const mixed = renderBenchmarks((name) => (name === 'pauses' ? null : record(name)))
  assert.equal(mixed.match(/Recorded at/g)?.length, questions.length - 1)
  assert.match(mixed, /No result is recorded/)
})

test('a simulation quotes the largest error of each kind, too high or too low', () => {
  const columns = ['Figure', 'Error']
  const rows = [
    ['Median latency inside a shard, ms', '+4 %'],
    ['Median latency across shards, ms', '−12 %'],
    ['p99 inside a shard, ms', '−30 %'],
    ['Millicores of a validator', '+221 %'],
    ['Millicores of a validator', '−9 %'],
  ]
  assert.match(renderModelErrors({ columns, rows }), /median: 12, p99: 30, cpu: 221 /)
  assert.throws(() => renderModelErrors({ columns, rows: rows.slice(0, 3) }), /Millicores/)
})

test('every file of results/ has a section, and a section without a bench has its file', () => {
  for (const { name, shown } of benchSections) assert.ok(shown ?? loadRecording(name), name)
  for (const file of readdirSync(new URL('../results', import.meta.url)))
    assert.ok(
      [...questions, ...benchSections].some(({ name }) => file === `${name}.json`),
      file,
    )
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
