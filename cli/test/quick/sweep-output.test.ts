import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { LoadResult } from '@shardnet/load-generator'
import { exampleResult, exampleSearchResult } from '@shardnet/load-generator/testing'
import { logger, Warn } from 'vega'
import { compile } from 'vega-lite'
import { formatComparisons, judgeSweep } from '../../src/sweep/comparisons.ts'
import { groupRunsIntoPoints, describeSweepWorkload } from '../../src/sweep/points.ts'
import { isSweepOutputFile, renderSweep, SWEEP_FILES } from '../../src/sweep/render.ts'
import type { Sweep, SweepRun } from '../../src/sweep/sweep.ts'
import { formatRunSummary, formatSweepTable } from '../../src/sweep/text.ts'
import { chooseXAxis } from '../../src/sweep/x-axis.ts'

/** Vega-Lite only warns when it drops a part of a specification. */
const STRICT = logger(Warn, undefined, (_, __, words) => assert.fail([...words].join(' ')))

const EXAMPLE = { ...exampleResult(), events: [] }
const SEARCH = { ...exampleSearchResult(), events: [] }
const UNSTEADY: Partial<LoadResult> = {
  steadyState: { ...EXAMPLE.steadyState, kind: 'notSteady', reasons: ['the backlog grows'] },
  verdict: { ...EXAMPLE.verdict, kind: 'notSteady', reasons: ['the backlog grows'] },
}

const MOVING: Partial<LoadResult> = {
  moves: { sent: 30, confirmed: 30 },
  epochs: [100, 100, 3].map((transfers, at) => ({
    transfers,
    crossing: 2,
    moves: 10 * at,
    busiestShard: 1 + at,
  })),
}

function cpuAt(load: number): Pick<LoadResult, 'bottleneck'> {
  const loads = [{ kind: 'cpu', load, limit: 0.9, text: `cores at ${load}` } as const]
  return { bottleneck: { kind: load < 0.9 ? 'none' : 'cpu', text: '', loads } }
}

/** A run that ended with this error, or with the example result changed in these fields. */
function runAt(point: string, ended: string | Partial<LoadResult>, repeat = 1): SweepRun {
  const outcome =
    typeof ended === 'string' ? { error: ended } : { result: { ...EXAMPLE, ...ended } }
  return { values: point.split(' '), repeat, seed: repeat, folder: `${point}/${repeat}`, outcome }
}

/** A search whose last trial ran at 90 % of the rate that it found. */
function carrying(value: number, load = 0.1): LoadResult {
  const knee = { value, carried: value, missed: value }
  const search = SEARCH.search && { ...SEARCH.search, knee, limit: 'testnet' as const }
  return { ...SEARCH, ...cpuAt(load), offeredPerSecond: 0.9 * value, search }
}

/** An unsteady run under a fault, whose backlog was gone after that time, or never. */
function recovering(catchUpMs: number | null): Partial<LoadResult> {
  const effect = { lowestPerSecond: 5, blockGapMs: 2_000, catchUpMs }
  return {
    steadyState: { ...EXAMPLE.steadyState, kind: 'notSteady' },
    events: [{ kind: 'fault', atMs: 0, text: 'kill on 0/1', effect }],
  }
}

function sweepOf(runs: readonly SweepRun[], changes: Partial<Sweep> = {}): Sweep {
  const axes = [{ name: 'shards', values: ['1', '2', '4', '8'] }]
  const command = 'shardnet sweep --vary shards=1,2,4,8'
  return { command, mode: 'local', isSearch: false, axes, repeats: 2, runs, ...changes }
}

async function rendered(sweep: Sweep) {
  const files = new Map((await renderSweep(sweep)).map(({ name, content }) => [name, content]))
  for (const [name, content] of files)
    if (name.endsWith('.vl.json')) compile(JSON.parse(content), { logger: STRICT })
  const file = (name: string): string => files.get(name) ?? assert.fail(`no ${name}`)
  return {
    names: [...files.keys()].toSorted(),
    file,
    /** The words that a reader of the plot and its caption sees. */
    words: (plot: string) =>
      (file(`${plot}.svg`) + file(`${plot}.txt`)).replaceAll(/(?:<[^>]*>|\n)+/g, ' '),
    /** Some fields of each row of a plot's data. */
    data: (plot: string, ...fields: readonly string[]): unknown[][] => {
      const rows: Record<string, unknown>[] = JSON.parse(file(`${plot}.vl.json`)).data.values
      return rows.map((row) => fields.map((field) => row[field]))
    },
  }
}

const MIXED = sweepOf([
  runAt('1', { committedPerSecond: 100 }),
  runAt('2', { committedPerSecond: 200, ...UNSTEADY }),
  runAt('4', { committedPerSecond: 250, ...cpuAt(0.97) }),
  runAt('8', '=port "9000", <b>\nis taken'),
  runAt('1', { committedPerSecond: 120 }, 2),
  runAt('2', { committedPerSecond: 220 }, 2),
])

/** Three rounds of an old and a new build. `ended` has the changes of the new one's results. */
function comparing(ended: (round: number) => string | Partial<LoadResult>): Sweep {
  const runs = [1, 2, 3].flatMap((round) => {
    const own = ended(round)
    const shared = { round: String(round), committedPerSecond: 100 + round }
    return [
      runAt('old', shared, round),
      runAt('new', typeof own === 'string' ? own : { ...shared, name: 'new', ...own }, round),
    ]
  })
  return sweepOf(runs, {
    axes: [{ name: 'program.env.PROGRAM', values: ['old', 'new'] }],
    repeats: 3,
    baseline: { axis: 0, value: 'old', tolerance: 0.05, judged: ['committedPerSecond'] },
  })
}

test('a comparison has a table, a plot of its ratios and an exit code', async () => {
  const slower = comparing((round) => ({ committedPerSecond: 80 + round }))
  const { file, words } = await rendered(slower)
  assert.match(file('sweep.md'), /^\*\*new is worse than old \(committed rate: worse\)\.\*\*$/m)
  assert.match(file('sweep.md'), /\*\*0\.804 ×\*\* \| \*\*0\.799 to 0\.809\*\* \| \*\*worse\*\*/)
  assert.match(formatComparisons(slower), /These 3 rounds would show a change of/)
  assert.match(words('ratio'), /new ÷ old.*committed rate.*WORSE/)
  const failed = { verdict: { ...EXAMPLE.verdict, kind: 'failed' } } as const
  const codes = [
    slower,
    comparing(() => ({})),
    comparing((round) => ({ committedPerSecond: 200 + round })),
    comparing((round) => ({ committedPerSecond: 50 * round })),
    comparing((round) => (round === 2 ? failed : {})),
    comparing((round) => (round === 2 ? 'no memory' : {})),
    comparing(() => 'it does not start'),
    comparing(() => ({ round: 'of another sweep' })),
  ].map(judgeSweep)
  assert.deepEqual(codes, [1, 0, 0, 3, 1, 3, 1, 3])
})

test('the table and the plot of a comparison tell of failed, missing and unfinished runs', async () => {
  const failing = comparing(() => ({
    verdict: { ...EXAMPLE.verdict, kind: 'failed', reasons: ['7 lost'] },
  }))
  assert.match((await rendered(failing)).words('ratio'), /Some runs: failed/)
  const broken = await rendered(comparing(() => 'its log ends with:\n a line\n the cause'))
  assert.match(broken.file('sweep.md'), /new has no result in 3 of 3 rounds: its log.* the cause/)
  assert.match((await rendered(failing)).file('sweep.md'), /new failed in 3 of 3 rounds: 7 lost/)
  const { file } = await rendered({ ...failing, runs: failing.runs.slice(0, 4) })
  assert.match(file('sweep.md'), /has not ended: 2 runs are missing/)
  assert.doesNotMatch(file('sweep.md'), /worse/)
})

test('a sweep writes the same files each time, and tells them from those of a user', async () => {
  const sweep = comparing(() => ({ ...recovering(1), ...MOVING }))
  const files = await renderSweep(sweep)
  assert.deepEqual(await renderSweep(sweep), files)
  assert.deepEqual(files.map(({ name }) => name).toSorted(), SWEEP_FILES.toSorted())
  for (const { name, content } of files) {
    assert.ok(isSweepOutputFile(name, content.slice(0, 2_000)), name)
    assert.ok(!isSweepOutputFile(`my-${name}`, content), name)
    for (const own of ['a,b\n1,2\n', '<svg></svg>', '<title>sweep</title>', '{"mark": "bar"}'])
      assert.ok(!isSweepOutputFile(name, own), `${name} with ${own}`)
  }
})

test('each epoch is in a table and a plot, but a short last one decides no balance', async () => {
  const { file, words } = await rendered(sweepOf([runAt('2', MOVING)]))
  assert.match(
    file('epochs.csv'),
    /^shards,repeat,epoch,.*\n2,1,1,100,2,0,1\n2,1,2,100,2,10,2\n2,1,3,/,
  )
  assert.match(words('epochs'), /Moves per transfer.*Epoch \(of 100 transfers\)/)
  const [names = [], cells = []] = file('sweep.csv')
    .split('\n')
    .map((line) => line.split(','))
  assert.deepEqual(
    ['moves', 'busiestShardMax'].map((name) => cells[names.indexOf(name)]),
    ['30', '2'],
  )
})

test('without a result there is a table and a page, but no plot', async () => {
  for (const runs of [[], [runAt('1', 'no memory')]]) {
    const { names, file } = await rendered(sweepOf(runs))
    assert.deepEqual(names, ['sweep.csv', 'sweep.html'])
    assert.ok(isSweepOutputFile('sweep.csv', file('sweep.csv')))
    assert.match(file('sweep.html'), new RegExp(`${runs.length} of 8 runs have ended`))
  }
})

test('an invalid run is left out of the means, and a plot of latency admits losses', async () => {
  const verdict = { ...EXAMPLE.verdict, kind: 'invalid' } as const
  const { data, words } = await rendered(
    sweepOf([
      runAt('1', { committedPerSecond: 100, counts: { ...EXAMPLE.counts, lost: 5 } }),
      runAt('1', { committedPerSecond: 0, verdict }, 2),
    ]),
  )
  assert.deepEqual(data('throughput', 'mean', 'isHollow'), [[100, true]])
  assert.match(words('latency'), /Some transactions were lost/)
  assert.match(words('latency'), /Setup: \d+ shards?; \d+ validators a shard; /)
})

test('the table has a row for each run, with empty cells for what is unknown', async () => {
  const { file } = await rendered({ ...MIXED, axes: [{ name: 'mode', values: ['1', '8'] }] })
  const [head = '', first = '', , failed] = file('sweep.csv').split('\n')
  const names = head.split(',')
  const cells = new Map(first.split(',').map((cell, column) => [names[column], cell]))
  assert.equal(cells.size, names.length)
  const wanted = ['varied.mode', 'mode', 'committedPerSecond', 'carriedPerSecond', 'dealP50Ms']
  assert.deepEqual(
    wanted.map((name) => cells.get(name)),
    ['1', 'local', '100', '', ''],
  )
  const across = EXAMPLE.latency.byKind[1]?.summary
  assert.ok(Math.abs(Number(cells.get('acrossP99Ms')) - Number(across?.p99Ms)) < 0.01)
  const unknown = ','.repeat(names.length - 8)
  assert.equal(failed, `8,1,1,local,error,failed${unknown}8/1,,"'=port ""9000"", <b> is taken"`)
})

test('a point is the mean of its repeats, and the plot and the page say why it is in doubt', async () => {
  const { data, words, file } = await rendered(MIXED)
  const rows = data('throughput', 'x', 'mean', 'high', 'isHollow', 'isOnLine')
  // Two rounds 20 apart have a standard error of 10, and t(1) is 12.7.
  assert.deepEqual(
    rows.map((row) => row.map((cell) => (typeof cell === 'number' ? Math.round(cell) : cell))),
    [
      [1, 110, 237, false, true],
      [2, 210, 337, true, true],
      [4, 250, 250, true, false],
      [8, null, null, true, false],
    ],
  )
  for (const plot of ['throughput', 'latency'])
    assert.match(
      words(plot),
      /Measured on one machine.*of 1 to 2 rounds.*Hollow: .*machine was full/,
    )
  const page = file('sweep.html')
  assert.match(page, /shards=2<\/b> \(round 1\): the backlog grows/)
  assert.match(page, /shards=4<\/b> \(round 1\): cores at 0.97/)
  assert.match(page, /&lt;b&gt;\nis taken/)
  assert.match(page, /href="\.\/2\/2\/report\.html"/)
  assert.doesNotMatch(page, /href="\.\/8\//)
})

test('a line breaks at a point that a shared processor limited', async () => {
  const runs = [runAt('1', {}), runAt('2', {}), runAt('4', cpuAt(0.97)), runAt('8', {})]
  const svg = (await rendered(sweepOf(runs))).file('throughput.svg')
  const path = /"line mark" d="([^"]*)" stroke="#0072b2"/.exec(svg)?.[1]
  assert.equal(path?.replaceAll(/[^ML]/g, ''), 'MLM')
})

test('a full processor is shared only on one machine, and a sample says that it is one', async () => {
  const usage = {
    threadShareMax: 1,
    cores: 1,
    coresMax: 1,
    uplinkMbit: 1,
    uplinkMbitMax: 1,
    uplinkMbitSustained: 64,
  }
  const sample = { ...cpuAt(0.97), simulated: { shards: 8, sampledShards: 2, usage } }
  const whole = { ...sample, simulated: { shards: 2, sampledShards: 2, usage } }
  const runs = [runAt('2', whole), runAt('8', sample)]
  const { data, words } = await rendered(sweepOf(runs, { mode: 'simulated' }))
  assert.deepEqual(data('throughput', 'isHollow', 'isOnLine'), [
    [false, true],
    [false, true],
  ])
  for (const plot of ['throughput', 'latency', 'legs'])
    assert.match(words(plot), /Simulated, not measured.*One run per point.*from a sample/)
})

test('searches are drawn against linear scaling, unless there are several lines', async () => {
  const alone = [runAt('2', carrying(1_000)), runAt('4', carrying(1_900))]
  const { file } = await rendered(sweepOf(alone, { isSearch: true }))
  assert.deepEqual(JSON.parse(file('throughput.vl.json')).layer[0].data.values, [
    { x: 2, mean: 1_000 },
    { x: 4, mean: 2_000 },
  ])
  const axes = [
    { name: 'shards', values: ['4', '2'] },
    { name: 'cross-shard', values: ['0%', '90%'] },
  ]
  const runs = [
    runAt('2 0%', carrying(1_000)),
    runAt('4 0%', carrying(1_900)),
    runAt('2 90%', carrying(600)),
    runAt('4 90%', carrying(700, 0.85)),
  ]
  const { data, words } = await rendered(sweepOf(runs, { axes, isSearch: true }))
  assert.deepEqual(data('throughput', 'x', 'line', 'mean', 'isHollow'), [
    [4, '0%', 1_900, false],
    [4, '90%', 700, true],
    [2, '0%', 1_000, false],
    [2, '90%', 600, false],
  ])
  assert.match(words('throughput'), /Highest rate.* 0% 90% Share across shards/)
  assert.doesNotMatch(words('throughput'), /linear scaling/)
  assert.match(words('latency'), /near the highest rate.*540 to 1,710 transactions\/s/)
})

test('a search is in doubt if its trial was not steady, and says why it missed the next rate', async () => {
  const { search, ...found } = carrying(400)
  const [trial = assert.fail()] = search?.trials ?? []
  const trials = [900, 300, 500].map(
    (rate) => ({ ...trial, rate, outcome: 'missed', reason: `slow at ${rate}` }) as const,
  )
  const runs = (['unknown', 'notSteady'] as const).map((kind, index) =>
    runAt(String(index + 1), {
      ...found,
      steadyState: { ...found.steadyState, kind },
      search: search && { ...search, trials },
    }),
  )
  const { data, file, words } = await rendered(sweepOf(runs, { isSearch: true }))
  assert.deepEqual(data('throughput', 'isHollow'), [[false], [true]])
  for (const name of ['sweep.csv', 'sweep.html']) assert.match(file(name), /slow at 500/)
  assert.doesNotMatch(words('throughput'), /log scale/)
})

test('a search that found no limit is in doubt, and one that found no rate has no figure', async () => {
  const { search, ...found } = carrying(400)
  const verdict = { ...found.verdict, kind: 'failed' as const }
  const runs = [
    runAt('1', { ...found, search: search && { ...search, limit: 'ceiling' } }),
    runAt('2', { ...found, verdict, search: search && { ...search, limit: 'floor', knee: null } }),
  ]
  const { data } = await rendered(sweepOf(runs, { isSearch: true }))
  assert.deepEqual(data('throughput', 'mean', 'isHollow', 'isMissing'), [
    [400, true, false],
    [null, true, true],
  ])
})

test('the legs of a point add up to its mean latency across shards', async () => {
  const legs = (await rendered(sweepOf([runAt('2', {})]))).data('legs', 'legMs').flat()
  assert.equal(legs.length, 4)
  const sumMs = legs.reduce((sum: number, ms) => sum + Number(ms), 0)
  assert.ok(Math.abs(sumMs / Number(EXAMPLE.latency.byKind[1]?.summary.meanMs) - 1) < 0.01)
})

test('values lie on the x axis by their size, and words in the order given', () => {
  const cases = [
    ['1,2,4,8,16', 'X (log scale)', [1, 2, 4, 8, 16]],
    ['100,200,500,1000', 'X (log scale)', [100, 200, 500, 1_000]],
    ['4,7,10', 'X', [4, 7, 10]],
    ['0%,30%,100%', 'X (%)', [0, 30, 100]],
    ['2s,50ms', 'X (ms)', [2_000, 50]],
    ['30s,1m,1m30s', 'X (s)', [30, 60, 90]],
    ['processes,dense', 'X', ['processes', 'dense']],
    ['off,20s', 'X', ['off', '20s']],
    ['1s,1000ms', 'X', ['1s', '1000ms']],
  ] as const
  for (const [typed, title, xs] of cases) {
    const values = typed.split(',')
    const { xOf, encoding } = chooseXAxis({ name: 'x', values })
    assert.deepEqual([encoding.title, values.map(xOf)], [title, xs])
  }
})

test('the terminal shows a row for each point and a line for each run', () => {
  const timeless = (text: string) => text.replaceAll(/[\d.]+ m?s\b/g, 'T').replaceAll(/ +/g, ' ')
  assert.deepEqual(timeless(formatSweepTable(MIXED)).split('\n').slice(0, 8), [
    'shards COMMITTED VERDICT',
    '1 110/s 2 passed',
    '2 210/s 1 not steady, 1 passed *',
    '4 250/s passed ‡',
    '8 – no result †',
    '†: a run failed or has no valid result',
    '*: a run was not steady, or too short to tell',
    '‡: the validators or other programs filled the shared processor',
  ])
  assert.equal(
    timeless(formatRunSummary(runAt('2', { committedPerSecond: 200, ...UNSTEADY }), false)),
    '200/s committed; p50 T inside, T across; not steady: the backlog grows',
  )
  assert.match(formatRunSummary(runAt('2', carrying(1_900)), true), /^1,900\/s carried; /)
  assert.equal(formatRunSummary(runAt('2', 'no\nmemory'), false), 'no result: no memory')
})

test('what differs between the points comes first, and the rest is folded', async () => {
  const crossing = (share: number) => ({
    counts: { ...EXAMPLE.counts, committedCrossShard: share * EXAMPLE.counts.committed },
  })
  const sweep = sweepOf([runAt('1', crossing(0.51)), runAt('2', crossing(0.07))], { repeats: 1 })
  assert.match(
    formatSweepTable(sweep),
    /^shards +ACROSS +VERDICT\n1 +51 %.*\n2 +7 %[^]*Alike at all points: committed[^]*one run/,
  )
  const { file } = await rendered(sweep)
  assert.match(file('sweep.html'), /across\.svg[^]*<details[^]*throughput\.svg/)
  const noisy = [...sweep.runs, runAt('1', crossing(0.01), 2)]
  assert.match(formatSweepTable(sweepOf(noisy)), /^shards +VERDICT\n/)
})

test('a recovery that the load did not see is not averaged away, and a fault is no doubt', async () => {
  const runs = [
    runAt('1', recovering(900)),
    runAt('2', recovering(500)),
    runAt('2', recovering(null), 2),
  ]
  assert.match(
    formatSweepTable(sweepOf(runs)),
    /CAUGHT UP.*\n1 +900 ms +passed\n2 +no end +2 passed\n/,
  )
  const { data, file } = await rendered(sweepOf(runs))
  assert.deepEqual(data('catch-up', 'mean', 'isMissing'), [
    [900, false],
    [null, true],
  ])
  assert.match(file('sweep.csv'), /,Inf,/)
})

test('a trace that was barely begun again is not said to be sent once', () => {
  const transfers = EXAMPLE.counts.scheduled - 1
  const skipped = { noAddress: 0, contractCall: 0, failed: 0, noValue: 0, toItself: 0 }
  const columns = { from: 'from', to: 'to' }
  const replay = { transfers, rowsRead: transfers, accounts: 2, hasMore: false, skipped, columns }
  const workload = { ...EXAMPLE.configuration.workload, replay }
  const run = runAt('1', { configuration: { ...EXAMPLE.configuration, workload } })
  assert.match(
    describeSweepWorkload(groupRunsIntoPoints(sweepOf([run]))).join(),
    /up to 1\.1 times over/,
  )
})

test('a search that did not reach the capacity is named, and a lower bound joins no line', async () => {
  const search = carrying(100).search ?? assert.fail()
  const [trial = assert.fail()] = search.trials
  const slow = { ...trial, rate: 105, outcome: 'missed', isOnlySlow: true } as const
  const bound = { limit: 'ceiling', endedBecause: 'The trace is too short.' } as const
  const runs = [
    runAt('1', { ...carrying(100), search: { ...search, trials: [slow] } }),
    runAt('2', { ...carrying(100), search: { ...search, ...bound, trials: [] } }),
  ]
  const sweep = sweepOf(runs, { isSearch: true })
  const { data, file } = await rendered(sweep)
  assert.deepEqual(data('throughput', 'isOnLine'), [[true], [false]])
  for (const text of [file('throughput.txt'), formatSweepTable(sweep)])
    assert.match(
      text,
      /At \(2\): The trace is too short\.\sThe limit on latency set the rate at \(1\)/,
    )
  assert.match(file('throughput.txt'), /Measured on one machine\..* seed \d+/)
})
