import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readFile, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { delimiter, join } from 'node:path'
import { json } from 'node:stream/consumers'
import { test, type TestContext } from 'node:test'
import { gzipSync } from 'node:zlib'
import { exampleResult } from '@shardnet/load-generator/testing'
import { createCliProgram } from '../src/program.ts'
import { listSubcommands } from '../src/run-program.ts'
import { runHere } from './run-here.ts'
import { LocalTestnet, textOf } from './local-testnet.ts'

const LOAD = `apiVersion: shardnet.dev/v1alpha1
kind: LoadTest
metadata: { generateName: light- }
spec: { testnet: demo }`

const FAULT = `apiVersion: shardnet.dev/v1alpha1
kind: Fault
metadata: { name: one }
spec: { testnet: demo, action: kill, selector: { all: true } }`

type Answer = (
  method: string,
  path: string,
  query?: URLSearchParams,
) => readonly [status: number, body?: object | string]

/** One server for the contexts east and west, which tells them apart by their tokens. */
async function startClusters(context: TestContext) {
  const local = LocalTestnet.forTest(context)
  const state = {
    requests: [] as string[],
    created: [] as unknown[],
    answer: (() => [403]) as Answer,
  }
  const server = createServer((request, response) => {
    const { method = '', url = '', headers } = request
    const [path = '', query] = url.split('?')
    // A dry run changes nothing, so it counts as a read.
    const verb = url.includes('dryRun=All') ? 'GET' : method
    state.requests.push(`${headers.authorization?.slice('Bearer '.length)} ${verb} ${path}`)
    void (['POST', 'PATCH'].includes(method) ? json(request) : Promise.resolve(null)).then(
      (sent) => {
        if (sent !== null) state.created.push(sent)
        const [status, body = { message: 'forbidden' }] = state.answer(
          method,
          path,
          new URLSearchParams(query),
        )
        return response
          .writeHead(status)
          .end(typeof body === 'string' ? body : JSON.stringify(body))
      },
    )
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  context.after(() => server.close())
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const names = ['east', 'west']
  const config = {
    clusters: [{ name: 'one', cluster: { server: url, 'insecure-skip-tls-verify': true } }],
    users: names.map((name) => ({ name, user: { token: name } })),
    contexts: names.map((name) => ({
      name,
      context: { cluster: 'one', user: name, namespace: `of-${name}` },
    })),
    'current-context': 'east',
  }
  await writeFile(join(local.home, 'config'), JSON.stringify(config))
  await writeFile(join(local.home, 'load.yaml'), LOAD)
  await writeFile(join(local.home, 'fault.yaml'), FAULT)
  process.env['INIT_CWD'] = local.home
  const wordsOf = (line: string) => `${line} --kubeconfig config`.split(' ')
  const start = (line: string) => local.start(wordsOf(line))
  return { local, state, start, run: (line: string) => runHere(context, wordsOf(line)) }
}

/** Every command that talks to a cluster, but for `dump`, which goes on after a refusal. */
const COMMANDS = [
  'start --cluster',
  'load --cluster load.yaml',
  'report show light --cluster',
  'report --cluster',
  'report ls --cluster',
  'report diff a b --cluster',
  'report fetch --cluster',
  'report rm --cluster --all',
  'status demo --cluster',
  'logs demo --cluster',
  'open demo --cluster',
  'profile --cluster',
  'scale 3 --cluster',
  ...'kill pause partition delay loss bandwidth ls clear'
    .split(' ')
    .map((word) => `fault ${word} --cluster`),
  'fault apply fault.yaml --cluster',
  'operator',
  'join other',
  'sweep --cluster --vary shards=1',
  'validator replace demo-g1-shard-0-2 --cluster',
]

for (const command of COMMANDS) {
  test(`${command} finds its cluster and namespace as kubectl does, and says when it has no rights`, async (context) => {
    const { state, run } = await startClusters(context)
    const isJoin = command.startsWith('join')
    // The namespace of join is the hub's, and that of operator is for its Lease, which needs a run.
    const cases = [
      [isJoin ? '--context west' : '', isJoin ? 'west' : 'east', 'of-east'],
      ['--context west -n nets', 'west', 'nets'],
    ]
    for (const [flags, user, namespace] of cases) {
      state.requests = []
      const { code, errors } = await run(`${command} ${flags}`.trim())
      assert.notEqual(code, 0)
      assert.match(errors, /^shardnet: .*forbidden/)
      const path = command.startsWith('operator') ? '' : `.*/namespaces/${namespace}/`
      assert.match(state.requests.at(-1) ?? '', new RegExp(`^${user} GET ${path}`))
    }
  })
}

test('each command has all of --kubeconfig, --context and --namespace or none, and is tested here', () => {
  const flags = new Set<string | undefined>(['--kubeconfig', '--context', '--namespace', '-n'])
  const names = listSubcommands(createCliProgram(() => undefined)).flatMap((command) => {
    const found = command.options
      .flatMap(({ long, short }) => [long, short])
      .filter((each) => flags.has(each))
    assert.ok(found.length === 0 || found.length === flags.size, command.name())
    return found.length === 0 || command.name() === 'dump' ? [] : [command.name()]
  })
  const tested = new Set(COMMANDS.flatMap((line) => line.split(' ')))
  assert.deepEqual(
    names.filter((name) => !tested.has(name)),
    [],
  )
  assert.equal(names.length, COMMANDS.length)
})

test('a command that cannot use the cluster says why and exits with 2', async (context) => {
  const { local, state, run } = await startClusters(context)
  const far = {
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'Testnet',
    metadata: { name: 'a', namespace: 'far' },
  }
  await writeFile(join(local.home, 'far.json'), JSON.stringify(far))
  const load = 'load --cluster load.yaml'
  const cases: readonly (readonly [string, Answer, RegExp])[] = [
    [load, () => [404], /no CRDs of shardnet in namespace of-east of context east/],
    [
      load,
      () => [200, { items: [{ metadata: { name: 'other' } }] }],
      /no Testnet demo .* has other/,
    ],
    [load, () => [401], /credentials .* were refused/],
    [`${load} --context north`, () => [500], /no context "north": it has east, west/],
    [`${load} --budget 1`, () => [500], /--budget: not allowed with --cluster/],
    [`${load} --replay none.csv`, () => [500], /--replay: expected a readable file/],
    ['sweep --cluster --vary shards=1', () => [404], /no CRDs of shardnet/],
    ['sweep --cluster --vary shards=1 far.json', () => [500], /--namespace: expected far, /],
    ['report rm --all', () => [500], /--kubeconfig: expected --cluster as well/],
    ['report rm --cluster genesis', () => [200, { items: [] }], /REPORT: expected a result/],
  ]
  for (const [line, answer, said] of cases) {
    state.answer = answer
    const { code, errors } = await run(line)
    assert.match(errors, said)
    assert.equal(code, 2, line)
  }
  assert.deepEqual(
    state.requests.filter((each) => !each.includes(' GET ')),
    [],
  )
  const none = await runHere(context, [...load.split(' '), '--kubeconfig', 'none'])
  assert.match(none.errors, /--kubeconfig: expected a file/)
})

test('what a Testnet cannot take is refused before anything is written to its cluster', async (context) => {
  const { state, run } = await startClusters(context)
  const load = 'load --cluster load.yaml'
  const sweep = 'sweep --cluster --vary rate=10'
  const kill = (selector: string) => `--set faults=[{"action":"kill","selector":${selector}}]`
  const small = { protocol: { payloadBytesMax: 100 } }
  const lab = { placement: { clusters: [{ name: 'lab' }] } }
  const cases: readonly (readonly [line: string, spec: object, said: RegExp])[] = [
    [`${load} --profile blob`, small, /blobBytesMax: expected at most 100/],
    [`${load} --profile erc20`, {}, /genesis\.evm: expected Ethereum chains/],
    [`${load} --set workload.deals=50%`, { genesis: { balance: '1' } }, /deals whose fees/],
    [`${load} ${kill('{"shards":[9]}')}`, {}, /selector\.shards\[0\]: expected below/],
    [`${load} ${kill('{"clusters":["far"]}')}`, lab, /clusters\[0\]: expected .*\(lab\)/],
    [`${sweep} ${kill('{"shards":[9]}')}`, {}, /selector\.shards\[0\]: expected below/],
    [load, { suspend: true }, /spec\.suspend: expected false for a load/],
    [`${sweep} --set suspend=true`, {}, /spec\.suspend: expected false for a load/],
    ['scale 3 --cluster --name demo', { suspend: true }, /suspend: expected false for a reshard/],
    ['fault kill 0/1 --cluster --name demo', { suspend: true }, /expected false for a fault/],
    ['open demo --cluster', { suspend: true }, /expected false for a port forward/],
  ]
  const testnet = {
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'Testnet',
    metadata: { name: 'demo' },
  }
  for (const [line, spec, said] of cases) {
    await context.test(line, async () => {
      state.answer = (method, path) =>
        method === 'GET' && path.endsWith('/demo') ? [200, { ...testnet, spec, status: {} }] : [403]
      const { code, errors } = await run(line)
      assert.match(errors, said)
      assert.equal(code, 2)
    })
  }
  assert.deepEqual(state.created, [])
})

function clusterWith(status: () => object, kind: 'passed' | 'failed' | 'invalid'): Answer {
  const result = exampleResult()
  const text = JSON.stringify({ ...result, verdict: { ...result.verdict, kind } })
  return (_method, path) => {
    if (path.endsWith('/testnets')) return [200, { items: [{ metadata: { name: 'demo' } }] }]
    if (path.includes('/loadtests'))
      return [200, { metadata: { name: 'light-x7k2p' }, status: status() }]
    return [200, { items: [], binaryData: { 'result.json.gz': gzipSync(text).toString('base64') } }]
  }
}

test('a run in a cluster, and its report afterwards, end with the exit code of its verdict', async (context) => {
  const { local, state, run } = await startClusters(context)
  for (const [kind, code] of [
    ['passed', 0],
    ['failed', 1],
    ['invalid', 3],
  ] as const) {
    state.answer = clusterWith(() => ({ verdict: 'Any', result: 'stored' }), kind)
    for (const line of ['load --cluster load.yaml --rate 7', 'report show light-x7k2p --cluster']) {
      const outcome = await run(`${line} --out ${kind}`)
      assert.equal(outcome.code, code, outcome.errors)
      assert.match(outcome.output, new RegExp(kind.toUpperCase()))
    }
    assert.match(await readFile(join(local.home, kind, 'report.html'), 'utf8'), /<html/)
  }
  const spec = { arrivals: { schedule: [{ rate: 7 }] } }
  assert.partialDeepStrictEqual(state.created, [{ metadata: { generateName: 'light-' }, spec }])
  state.answer = clusterWith(
    () => ({ verdict: 'Aborted', message: 'The testnet is gone.' }),
    'passed',
  )
  assert.partialDeepStrictEqual(await run('load --cluster load.yaml'), {
    code: 3,
    errors: 'shardnet: LoadTest light-x7k2p left no result. Aborted: The testnet is gone.\n',
  })
})

test('a sweep deletes its Testnets, but only suspends one that failed its safety check', async (context) => {
  const { state, run } = await startClusters(context)
  const testnet = { metadata: { name: 'one' } }
  for (const kind of ['passed', 'failed'] as const) {
    const text = JSON.stringify({ ...exampleResult(), safety: { kind, findings: [], facts: [] } })
    const usual = clusterWith(() => ({ verdict: 'Any', result: 'stored' }), kind)
    state.requests.length = 0
    state.answer = (method, path) => {
      if (path.endsWith('/testnets')) return [200, { ...testnet, items: [testnet] }]
      if (path.endsWith('/testnets/one')) return method === 'PATCH' ? [200, testnet] : [404]
      if (!path.endsWith('/stored')) return usual(method, path)
      return [200, { binaryData: { 'result.json.gz': gzipSync(text).toString('base64') } }]
    }
    const { output, errors } = await run(`sweep --cluster --vary rate=20,30 --out ${kind}`)
    const changes = state.requests.flatMap(
      (each) => /(DELETE|PATCH) .*\/testnets\/one/.exec(each)?.[1] ?? [],
    )
    const verb = kind === 'failed' ? 'PATCH' : 'DELETE'
    assert.doesNotMatch(output, /no result/)
    assert.deepEqual(changes, [verb, verb], output + errors)
  }
  assert.deepEqual(state.created.at(-1), { spec: { suspend: true, ttl: null, idleAfter: null } })
})

test('load --cluster sends a local file in a ConfigMap that goes with its LoadTest', async (context) => {
  const { local, state, run } = await startClusters(context)
  await writeFile(join(local.home, 'day.csv'), 'from,to\na,b\n')
  const line = 'load --cluster load.yaml --replay day.csv --out out'
  const usual = clusterWith(() => ({ verdict: 'Any', result: 'stored' }), 'passed')
  const answer: Answer = (method, path) =>
    path.endsWith('/configmaps') ? [200, { metadata: { name: 'files' } }] : usual(method, path)
  state.answer = answer
  assert.equal((await run(line)).code, 0)
  assert.partialDeepStrictEqual(state.created, [
    { kind: 'ConfigMap' },
    { spec: { workload: { profile: 'replay' }, workloadConfigMap: 'files' } },
    { metadata: { ownerReferences: [{ kind: 'LoadTest', name: 'light-x7k2p' }] } },
  ])
  state.answer = (method, path) => (path.endsWith('/loadtests') ? [422] : answer(method, path))
  assert.equal((await run(`${line}2`)).code, 2)
  assert.match(state.requests.at(-1) ?? '', /DELETE .*configmaps\/files$/)
})

test('load --cluster prints why its LoadTest waits, and Ctrl-C deletes the LoadTest', async (context) => {
  const { state, start } = await startClusters(context)
  const cause = { reason: 'Unschedulable', message: 'No node fits.' }
  const times = { observedGeneration: 1, lastTransitionTime: '' }
  const conditions = [{ type: 'Finished', status: 'False', ...cause, ...times }]
  state.answer = clusterWith(() => ({ state: 'Waiting: Unschedulable', conditions }), 'passed')
  const running = start('load --cluster load.yaml')
  await running.says(/Waiting: Unschedulable\. No node fits\./)
  running.child.kill('SIGINT')
  assert.equal((await running.ended).code, 130)
  assert.match(state.requests.at(-1) ?? '', /DELETE .*loadtests\/light-x7k2p$/)
})

test('validator replace deletes one volume claim, and refuses if the keys cannot be replaced', async (context) => {
  const { state, start } = await startClusters(context)
  const name = 'demo-g1-shard-0-2'
  const deleted = () => state.requests.filter((line) => line.includes(' DELETE '))
  const others = Array.from({ length: 7 }, (_, at) => `other-${at}`)
  const claim = (pod: string): object => ({ metadata: { name: `data-ab-${pod}` } })
  const readyPod = (pod: string): object => ({
    metadata: { name: pod },
    spec: { volumes: [{ persistentVolumeClaim: { claimName: `data-ab-${pod}` } }] },
    status: { conditions: [{ type: 'Ready', status: 'True' }] },
  })
  const replace = async (keys: string, generations: readonly string[], pods: string[]) => {
    state.answer = (_, path) => {
      const testnet = {
        apiVersion: 'shardnet.dev/v1alpha1',
        kind: 'Testnet',
        metadata: { name: 'demo' },
      }
      if (path.endsWith('/demo')) return [200, { ...testnet, spec: { genesis: { keys } } }]
      if (path.includes('/secrets')) return [200, { items: [{ metadata: { name: 'demo-root' } }] }]
      if (path.includes('/persistentvolumeclaims/')) return [200, claim(name)]
      if (/\/(?:pods|persistentvolumeclaims)(?:\?|$)/.test(path))
        return [200, { items: others.map(path.includes('/pods') ? readyPod : claim) }]
      const items = generations.map((each) => ({
        metadata: { labels: { 'shardnet.dev/generation': each } },
      }))
      if (!path.includes('/pods/')) return [200, { items }]
      const [uid, status] = pods.shift()?.split(' ') ?? []
      const spec = { volumes: [{}, { persistentVolumeClaim: { claimName: `data-ab-${name}` } }] }
      return uid
        ? [
            200,
            { metadata: { name, uid }, spec, status: { conditions: [{ type: 'Ready', status }] } },
          ]
        : [404]
    }
    return textOf(await start(`validator replace pod/${name} --cluster`).ended)
  }
  assert.match(await replace('Dealer', ['1'], []), /^2 Working in .* east\.\n.*from a dealer/)
  assert.match(await replace('Distributed', ['1', '2'], []), /^2 Working in .* east\.\n.*resharded/)
  assert.match(await replace('Distributed', ['1'], []), /^2 Working in .* east\.\n.*no pod/)
  assert.deepEqual(deleted(), [])
  const pods = ['old True', 'old True', '', 'new False', 'new True']
  assert.match(await replace('Distributed', ['1', '1'], pods), /^0 .*evict.*not ready.*votes/s)
  assert.deepEqual(pods, [])
  assert.deepEqual(deleted(), [
    `east DELETE /api/v1/namespaces/of-east/persistentvolumeclaims/data-ab-${name}`,
  ])
})

/** A member cluster, which has no Testnet, with two pods of testnet demo that have one log. */
function memberWith(log: readonly string[]): Answer {
  const pod = (name: string, status: string) => ({
    metadata: { name: `demo-g1-shard-${name}` },
    status: { conditions: [{ type: 'Ready', status }] },
  })
  return (_, path, query) => {
    if (path.endsWith('/pods')) return [200, { items: [pod('0-0', 'False'), pod('1-2', 'True')] }]
    if (path.endsWith('0-0/log')) return [400]
    if (!path.endsWith('/log')) return [404]
    const since = query?.get('sinceTime')?.slice(0, -1) ?? ''
    const lines = log.filter((line) => line >= since).slice(-Number(query?.get('tailLines')))
    return [200, lines.map((line) => `${line}\n`).join('')]
  }
}

test('logs --cluster follows the pods that have started, and prints each line once', async (context) => {
  const { state, start, run } = await startClusters(context)
  const lineOf = (msg: string, at: number) =>
    `2027-01-01T00:00:00.00000000${at}Z ${JSON.stringify({ level: 30, time: 0, msg })}`
  const log = ['old', 'first'].map(lineOf)
  state.answer = memberWith(log)
  const running = start('logs demo --cluster --lines 1 --follow')
  await running.says(/first/)
  log.push(lineOf('second', 2))
  await running.says(/second/)
  running.child.kill()
  const shown = ['first', 'second'].map((msg) => `1970-01-01T00:00:00.000Z  1/2  info   ${msg}\n`)
  assert.equal((await running.ended).output, shown.join(''))
  assert.equal((await run('logs demo --cluster --shard 0')).output, '')
  assert.match((await run('logs demo 1/3 --cluster')).errors, /expected a validator of demo/)
  assert.match((await run('logs --cluster demo --shard 3')).errors, /a shard .* 0\/0 to 1\/2/)
})

test('open has kubectl forward a port to a ready validator of a member cluster', async (context) => {
  const { local, state, start } = await startClusters(context)
  state.answer = memberWith([])
  await writeFile(join(local.home, 'kubectl'), '#!/bin/sh\necho "$@"\n', { mode: 0o755 })
  const { PATH = '' } = process.env
  process.env['PATH'] = `${local.home}${delimiter}${PATH}`
  context.after(() => (process.env['PATH'] = PATH))
  assert.match(
    textOf(await start('open demo --cluster --port 9000 --context west').ended),
    /^0 .*port-forward pod\/demo-g1-shard-1-2 9000:8080 --context=west --kubeconfig=/s,
  )
})

const LINK = {
  from: 'east',
  to: 'west',
  caller: 'demo-g1-shard-0-0',
  target: 'demo-g1-shard-1-2',
  address: '192.0.2.7:31002',
}

/** Answers as a hub whose Testnet has shards in two clusters, observed `ageMs` ago. */
function hubObserved(ageMs: number, more: object = {}): Answer {
  const row = { state: 'committing', readyValidators: 4, committedPerSecond: 250, lag: 0 }
  const status = {
    state: 'Available',
    message: 'Every shard commits blocks.',
    observedTime: new Date(Date.now() - ageMs).toISOString().replace(/\.\d+/, ''),
    shards: 2,
    validators: 8,
    survives: 'machine: yes, zone: unknown, cluster: no',
    byShard: ['east', 'west'].map((name, shard) => {
      return { ...row, shard, clusters: [name], height: 70 + shard }
    }),
    ...more,
  }
  const testnet = {
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'Testnet',
    metadata: { name: 'demo' },
  }
  return () => [200, { ...testnet, spec: {}, status }]
}

test('logs --cluster names the other clusters that have validators', async (context) => {
  const { state, run } = await startClusters(context)
  const readErrors = async (line: string, names: readonly string[]) => {
    const part = { validators: 2, readyValidators: 2, reachable: true }
    const hub = hubObserved(0, { clusters: names.map((name) => ({ ...part, name })) })
    const shard = { metadata: { name: 'demo-g1-shard-0' }, spec: { cluster: 'east' } }
    state.answer = (method, path, query) => {
      if (path.endsWith('/shards')) return [200, { items: [shard] }]
      return (path.endsWith('/demo') ? hub : memberWith([]))(method, path, query)
    }
    return (await run(`logs demo ${line} --cluster`)).errors
  }
  const hint = 'Testnet demo also has validators in west: read their logs with --context.\n'
  assert.equal(await readErrors('--shard 0', ['east', 'west']), hint)
  assert.ok((await readErrors('0/3', ['east', 'west'])).startsWith(hint))
  assert.equal(await readErrors('0/0', ['east', 'west']), '')
  assert.equal(await readErrors('--shard 0', ['east']), '')
  state.answer = memberWith([])
  assert.match((await run('logs demo --cluster')).errors, /in other clusters: .* --context/)
})

test('status --cluster has a row for the shards of every cluster, and names broken links', async (context) => {
  const { state, run } = await startClusters(context)
  state.answer = hubObserved(0)
  const healthy = textOf(await run('status demo --cluster'))
  assert.match(
    healthy,
    /0 +committing +4\/4 +70 +250 +0 +east\s+1 +committing +4\/4 +71 +250 +0 +west/,
  )
  assert.match(healthy, /Survives +the loss of a machine: yes, zone: unknown, cluster: no/)
  assert.match(healthy.replaceAll(/\s+/g, ' '), /cluster: no \(if all validators are up\)/)
  assert.doesNotMatch(healthy, /Broken links/)
  assert.match(textOf(await run('status demo --cluster --json -')), /"brokenLinks": \[\]/)
  state.answer = hubObserved(0, { brokenLinks: [LINK] })
  const broken = textOf(await run('status demo --cluster'))
  assert.match(broken, /Broken links +east to west: demo-g1-shard-0-0 .*192\.0\.2\.7:31002/s)
  state.answer = hubObserved(600_000)
  const stale = textOf(await run('status demo --cluster --json -'))
  for (const field of ['commits', 'brokenLinks', 'survives', 'readyValidators'])
    assert.ok(stale.includes(`"${field}": null`), field)
})

test('status --cluster in a member lists its Shards, and does not judge the testnet', async (context) => {
  const { state, run } = await startClusters(context)
  const shard = {
    metadata: { name: 'demo-g1-shard-1' },
    status: { phase: 'Serving', ready: '2/2' },
  }
  state.answer = (_, path) => (path.endsWith('/demo') ? [404] : [200, { items: [shard] }])
  const text = textOf(await run('status demo --cluster'))
  assert.match(text, /^0 Testnet demo has its hub in another .*demo-g1-shard-1 +Serving +2\/2/s)
  assert.match(textOf(await run('status demo --cluster --json -')), /"commits": null/)
})

test('status --cluster says how old it is, and exits with 1 when no operator observes', async (context) => {
  const { state, run } = await startClusters(context)
  const statusAfter = async (ageMs: number) => {
    state.answer = hubObserved(ageMs)
    return textOf(await run('status demo --cluster'))
  }
  assert.match(
    await statusAfter(0),
    /^0 Testnet demo: Available, .* committing .*Observed +\d+ s ago/s,
  )
  const stale = await statusAfter(600_000)
  assert.match(stale, /^1 Testnet demo: Unknown: StatusStale, .*Observed +10:\d\d ago/s)
  assert.doesNotMatch(stale, /commits blocks|committing|250/)
})
