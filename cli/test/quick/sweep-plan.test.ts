import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { API_VERSION } from '@shardnet/operator/api'
import { ClusterBackend } from '../../src/backends/cluster.ts'
import { LocalBackend } from '../../src/backends/local.ts'
import { SimulatedBackend } from '../../src/backends/simulated.ts'
import { InputError } from '../../src/process/input-error.ts'
import { createCliProgram } from '../../src/program.ts'
import { listManifestFieldPaths, findManifestField } from '../../src/arguments/fields.ts'
import {
  IGNORED_NAMES,
  planSweep,
  type SweepRequest,
  VARIABLE_FLAGS,
} from '../../src/sweep/plan.ts'
import { estimateRemainingSweepMs } from '../../src/sweep/run-sweep.ts'

function plan(vary: string, request: Partial<SweepRequest> = {}) {
  const base = { file: undefined, flags: {}, repeats: 1, backend: new LocalBackend() }
  return planSweep({ ...base, vary: vary.split(' '), ...request }).runs
}

function problemsOf(vary: string, request: Partial<SweepRequest> = {}): readonly string[] {
  try {
    plan(vary, request)
  } catch (error) {
    if (error instanceof InputError) return error.lines
    throw error
  }
  return assert.fail(`${vary} was accepted`)
}

function tempFile(context: test.TestContext, name: string, content: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-sweep-'))
  context.after(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, name), content)
  return join(folder, name)
}

/** A backend whose cluster is never asked. */
function clusterBackend(context: test.TestContext): ClusterBackend {
  const config = {
    clusters: [{ name: 'a', cluster: { server: 'https://127.0.0.1:1' } }],
    users: [{ name: 'a', user: { token: 'a' } }],
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
    'current-context': 'a',
  }
  return new ClusterBackend({ kubeconfig: tempFile(context, 'config', JSON.stringify(config)) })
}

function fileWithFault(context: test.TestContext): string {
  const faults = [{ action: 'delay', selector: { all: true }, latency: '1ms', for: '5s' }]
  const documents = [
    { kind: 'Testnet', metadata: { name: 'a' }, spec: {} },
    { kind: 'LoadTest', metadata: { name: 'b' }, spec: { testnet: 'a', faults } },
  ].map((each) => JSON.stringify({ apiVersion: API_VERSION, ...each }))
  return tempFile(context, 'run.yaml', documents.join('\n---\n'))
}

test('each round runs every point with the next seed, and every second one in reverse', () => {
  const runs = plan('shards=1,2 protocol.batchAgeMs=10,50', { repeats: 2, flags: { seed: '7' } })
  const seen = runs.map(({ testnet, load: { loadTest } }) =>
    [testnet.spec.shards, testnet.spec.protocol.batchAgeMs, loadTest.spec.workload.seed].join(' '),
  )
  const points = ['1 10', '1 50', '2 10', '2 50']
  assert.deepEqual(seen, [
    ...points.map((at) => `${at} 7`),
    ...points.map((at) => `${at} 8`).toReversed(),
  ])
  assert.equal(new Set(runs.map(({ folder }) => folder)).size, 8)
})

test('a value may be compared with itself, and have a name', () => {
  const request = { file: undefined, flags: {}, repeats: 1, backend: new LocalBackend() }
  const { axes, runs, baseline } = planSweep({
    ...request,
    vary: ['validators=4,4,7 as larger'],
    baseline: '4',
  })
  assert.deepEqual(
    [axes[0]?.values, baseline],
    [['4', '4 again', 'larger'], { axis: 0, value: '4' }],
  )
  assert.deepEqual(
    runs.map(({ testnet }) => testnet.spec.validatorsPerShard),
    [4, 4, 7],
  )
  assert.equal(new Set(runs.map(({ id }) => id)).size, 3)
  assert.match(problemsOf('validators=4,4').join(), /points that differ/)
  assert.match(problemsOf('validators=4,7', { baseline: '5' }).join(), /^--baseline: .*\(4, 7\)/)
  assert.match(problemsOf('validators=4,7 shards=1,4', { baseline: '4' }).join(), /only one --vary/)
})

test('a field takes its value in its own type, on top of the file and the flags', (context) => {
  const file = fileWithFault(context)
  const first = (vary: string, flags = {}) => plan(vary, { file, flags })[0]
  assert.equal(first('spec.faults[0].latency=40ms')?.load.loadTest.spec.faults[0]?.latency, '40ms')
  assert.equal(first('genesis.balance=5000000')?.testnet.spec.genesis.balance, '5000000')
  assert.equal(first('criteria.steady=true')?.load.loadTest.spec.criteria.steady, true)
  const hot = first('workload.hotShare=5%', { profile: 'hot-account' })
  assert.equal(hot?.load.loadTest.spec.workload.hotShare, '5%')
  for (const name of ['regions', 'placement.regions'])
    assert.deepEqual(
      first(`${name}=aws-us-east-1,aws-eu-west-1;aws-us-east-1`)?.testnet.spec.placement.regions,
      ['aws-us-east-1', 'aws-eu-west-1'],
    )
})

test('every field that an error may suggest is found, and every flag of a run can be varied', () => {
  assert.deepEqual(
    listManifestFieldPaths().filter((path) => findManifestField(path) === null),
    [],
  )
  assert.equal(findManifestField('resources.limits.cpu')?.kind, 'Testnet')
  assert.equal(findManifestField('LoadTest.resources.limits.cpu')?.kind, 'LoadTest')
  const sweep = createCliProgram(() => undefined).commands.find((each) => each.name() === 'sweep')
  const ofSweep = /^(?:vary|set|repeat|baseline|tolerance|judge|out|kubeconfig|context|namespace)$/
  const names = sweep?.options.filter(({ required }) => required).map((each) => each.name())
  assert.deepEqual(
    [...(names?.filter((name) => !ofSweep.test(name)) ?? []), 'file'].toSorted(),
    VARIABLE_FLAGS.toSorted(),
  )
})

test('bad input is refused for all points at once, and names the points that have it', (context) => {
  const file = fileWithFault(context)
  const refused: readonly (readonly [string, Partial<SweepRequest>, ...RegExp[]])[] = [
    ['shards=0,1,x', {}, /got 0 \(at shards=0\)$/, /got "x" \(at shards=x\)$/],
    ['shards=1,2', { flags: { rate: '0' } }, /^--rate: expected at least 1, got 0$/],
    ['batchAge=1', {}, /such as protocol.batchAgeMs, .*got "batchAge"/],
    ['shards=1,,2', {}, /NAME=VALUE/],
    ['shards=1 rate=1 seed=1', {}, /one or two/],
    ['shards=1 shards=2', {}, /each name once/],
    ['shards=1', { flags: { shards: '2' } }, /^--shards: not allowed with --vary shards/],
    [
      'genesis.seed=a',
      { flags: { set: ['spec.genesis.seed=b'] } },
      /^--set genesis.seed: not allowed/,
    ],
    ['shards=1,2 spec.shards=3', {}, /the same run at shards=1, .* and shards=2/],
    ['seed=1,2', { repeats: 2 }, /the same run at seed=2 and repeat 2 of seed=1$/],
    ['faults[0].action=kill faults[0].selector.shards=1,2', {}, /below 2 .*shards=2\)$/],
    ['generators=1,2', {}, /--cluster with generators/],
    ['storage.className=a,b', {}, /--cluster with storage.className/],
    ['faults[0].at=1s,1m', { file }, /ends at 30s, got 1m \(at .*at=1m\)$/],
    ['genesis.keys=Dealer,Distributed', { flags: { mode: 'dense' } }, /--mode: .*=Distributed\)/],
    ['arrivals.process=constant', { flags: { search: true } }, /none in a search/],
    [
      'workload.deals=0%,5%',
      { backend: new SimulatedBackend() },
      /deals: .*\(at workload.deals=5%\)/,
    ],
  ]
  for (const [vary, request, ...expected] of refused) {
    const lines = problemsOf(vary, request)
    assert.equal(lines.length, expected.length, lines.join('\n'))
    for (const [index, line] of lines.entries()) assert.match(line, expected[index] ?? /^$/)
  }
})

test('a name is refused if it has an effect at no point', (context) => {
  const replay = [tempFile(context, 'timed.csv', 'from,to,timeMs\na,b,0\n')]
  for (const [vary, flags] of [
    ['cross-shard=10%,90%', { shards: '1' }],
    ['spec.reshard=Live,Never', {}],
    ['placement.spread=Shards,Validators', {}],
    ['arrivals.schedule[0].rate=10,20', { replay }],
    ['criteria.p99Max=1s,2s', { search: true }],
    ['genesis.evm.gasLimit=20000000,40000000', { evm: true }],
  ] as const)
    assert.match(problemsOf(vary, { flags }).join(), /expected a name that has an effect/)
  assert.equal(plan('shards=1,2 cross-shard=10%,90%').length, 4)
  const flags = { evm: true, profile: 'erc20' }
  assert.equal(plan('genesis.evm.gasLimit=20000000,40000000', { flags }).length, 2)
  assert.equal(plan('arrivals.schedule[0].for=1s,2s', { flags: { replay } }).length, 2)
})

test('a simulation takes the smaller payload that a small batch demands', () => {
  const vary = 'protocol.batchBytesMax=4096,524288'
  const backend = new SimulatedBackend()
  assert.match(problemsOf(vary, { backend, flags: { simulate: true } }).join(), /payloadBytesMax/)
  const payloads = problemsOf('protocol.payloadBytesMax=0,9', {
    backend,
    flags: { simulate: true },
  })
  assert.match(payloads.join(), /has none in a simulation/)
  const flags = { simulate: true, set: ['protocol.payloadBytesMax=0'] }
  assert.equal(plan(vary, { backend, flags }).length, 2)
})

test('every name that a sweep knows to be ignored is a flag, a field or a group of fields', () => {
  const paths = [...VARIABLE_FLAGS, ...listManifestFieldPaths()].map((path) =>
    path.replace('[', '.'),
  )
  const isKnown = (name: string) => paths.some((path) => `${path}.`.startsWith(`${name}.`))
  assert.deepEqual(
    IGNORED_NAMES.filter((name) => !isKnown(name)),
    [],
  )
})

test('a sweep in a cluster needs no local copy of the files in its workloadConfigMap', (context) => {
  const flags = { cluster: true, replay: ['absent.csv'] }
  const vary = 'workloadConfigMap=a,b arrivals.process=poisson,constant'
  assert.equal(plan(vary, { flags, backend: clusterBackend(context) }).length, 4)
  assert.match(
    problemsOf('shards=1,2', { flags, backend: clusterBackend(context) }).join(),
    /a readable file/,
  )
})

test('all points of a sweep on this machine run in one mode', () => {
  assert.deepEqual(
    plan('shards=1,256').map(({ mode }) => mode),
    ['dense', 'dense'],
  )
  assert.deepEqual(
    plan('shards=1,2').map(({ mode }) => mode),
    ['processes', 'processes'],
  )
})

test('a run is recognised in a larger sweep, but not after its input has changed', (context) => {
  const row = (payer: string) => `0x${payer.repeat(40)},0x${'f'.repeat(40)}\n`
  const file = tempFile(context, 'a.csv', `from,to\n${row('1')}`)
  const flags = { replay: [file], rate: '10' }
  const [known] = plan('shards=2', { flags })
  const has = (runs: ReturnType<typeof plan>) => runs.some(({ folder }) => folder === known?.folder)
  assert.ok(has(plan('shards=1,2', { flags, repeats: 2 })))
  assert.ok(!has(plan('shards=2', { flags: { ...flags, duration: '61s' } })))
  assert.ok(!has(plan('shards=2', { flags, backend: clusterBackend(context) })))
  writeFileSync(file, `from,to\n${row('1')}`)
  assert.ok(has(plan('shards=2', { flags })))
  writeFileSync(file, `from,to\n${row('2')}`)
  assert.ok(!has(plan('shards=2', { flags })))
})

test('a run is another after the artefact of its contract has changed', (context) => {
  const artefact = (code: string) => JSON.stringify({ abi: [], bytecode: code })
  const box = tempFile(context, 'box.json', artefact('0x00'))
  const code = `import box from '${box}' with { type: 'json' }\nexport default async () => box`
  const flags = { evm: true, profile: tempFile(context, 'mine.js', code) }
  const [before] = plan('rate=3', { flags })
  writeFileSync(box, artefact('0xfd'))
  assert.notEqual(plan('rate=3', { flags })[0]?.id, before?.id)
})

test('a testnet gets the accounts that its replay needs, unless the user has set them', (context) => {
  const rows = Array.from({ length: 6_000 }, (_, row) => `a${row},b${row}\n`)
  const flags = { replay: [tempFile(context, 'a.csv', `from,to\n${rows.join('')}`)] }
  const accounts = plan('shards=1,2', { flags }).map(
    (run) => run.testnet.spec.genesis.accountsPerShard,
  )
  assert.deepEqual(accounts, [12_000, 10_000])
  const set = ['accountsPerShard=10000']
  assert.match(problemsOf('shards=1', { flags: { ...flags, set } }).join(), /at least 12000/)
})

test('the time left follows the runs that have ended, and is unknown before the first search', () => {
  const runs = plan('shards=1,2,3')
  const real = { mode: 'local', isSearch: false } as const
  assert.equal(estimateRemainingSweepMs(runs, [], real), 180_000)
  assert.equal(estimateRemainingSweepMs(runs, [], { ...real, isSearch: true }), null)
  const timings = [
    { label: 'shards=1', tookMs: 1 },
    { label: 'shards=2', tookMs: 10 },
  ]
  assert.equal(estimateRemainingSweepMs(runs, timings, real), 21)
})

test('a field that both manifests have may be set in one and varied in the other', (context) => {
  const flags = { cluster: true, set: ['resources.limits.cpu=4'] }
  const runs = plan('LoadTest.resources.limits.cpu=1,2', {
    flags,
    backend: clusterBackend(context),
  })
  const cpus = runs.map(({ testnet, load }) =>
    [testnet, load.loadTest].map(({ spec }) => spec.resources?.limits?.cpu),
  )
  assert.deepEqual(cpus, [
    [4, 1],
    [4, 2],
  ])
})

test('a judged metric that some runs will not have is refused, with the reason', (context) => {
  const simulated = { backend: new SimulatedBackend() }
  for (const [name, reason, request] of [
    ['blockGapMs', 'without a fault or an upgrade', {}],
    ['carriedPerSecond', 'without --search', {}],
    ['cpuUsPerTransaction', 'in a simulation', simulated],
    ['crossShareWithMoves', 'without a replay or accountPlacement', {}],
    ['acrossP99Ms', 'with one shard (at shards=1)', {}],
    [
      'insideP50Ms',
      'with a cross-shard share of 100% (at shards=2)',
      { flags: { crossShard: '100%' } },
    ],
    ['dealP50Ms', 'without deals', {}],
  ] as const)
    assert.deepEqual(problemsOf('shards=1,2', { ...request, judged: ['meanMs', name] }), [
      `--judge: expected metrics that every run has, got ${name}, which is not measured in a run ${reason}`,
    ])
  const judged = ['blockGapMs', 'acrossP99Ms', 'insideP50Ms', 'cpuUsPerTransaction']
  assert.equal(plan('shards=2,4', { file: fileWithFault(context), judged }).length, 2)
})

test('a search on a trace that is too short for its moves is refused, and its advice works', (context) => {
  const request = (rows: number, ...set: string[]) => {
    const lines = Array.from(
      { length: rows },
      (_, at) => `a${at % 500},b${(at * at + (at >> 10)) % 499}\n`,
    )
    const replay = [tempFile(context, 'trace.csv', `from,to\n${lines.join('')}`)]
    const flags = { replay, search: true, set: ['cores=0.05', 'epoch=1000', ...set] }
    return { backend: new SimulatedBackend(), flags }
  }
  const vary = 'accountPlacement=hash,clpa'
  const [problem = '', ...others] = problemsOf(vary, request(6_000))
  assert.deepEqual(others, [])
  const [, rows = '', rate] =
    /about ([\d,]+) transfers.*rateMax=(\d+).*got 6,000,.*\(at accountPlacement=clpa\)$/.exec(
      problem,
    ) ?? assert.fail(problem)
  assert.equal(plan(vary, request(Number(rows.replaceAll(',', '')))).length, 2)
  assert.equal(plan(vary, request(6_000, `search.rateMax=${rate}`)).length, 2)
})
