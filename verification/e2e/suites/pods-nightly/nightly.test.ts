/**
 * The shipped CronJob and its role on real pods, the board of their runs in a Prometheus, and the
 * profiles and logs that explain a bad night.
 */
import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { until } from '@shardnet/node/until'
import { z } from 'zod'
import { SHARDNET_IMAGE } from '../../image/image-archive.ts'
import { boardQueries, isAnnotation, isOfRuns } from '../../monitoring/board-queries.ts'
import { drawBoards } from '../../monitoring/draw-boards.ts'
import { filledIn } from '../../monitoring/prometheus-client.ts'
import { MAX_MS, NAMESPACE } from '../pods/pod-fixture.ts'
import { type MonitoredPods, startMonitoredPods } from '../pods-outages/monitored-pods.ts'

const EXAMPLE = join(import.meta.dirname, '../../../../examples/nightly.yaml')
const ACCOUNT = `system:serviceaccount:${NAMESPACE}:nightly`
const Listed = z.array(z.object({ name: z.string(), figures: z.record(z.string(), z.number()) }))

describe('a nightly load', () => {
  let pods: MonitoredPods
  before(async () => {
    pods = await startMonitoredPods(1)
    const text = (await readFile(EXAMPLE, 'utf8'))
      .replace('localhost/shardnet:VERSION', SHARDNET_IMAGE)
      .replace('rate: 20, for: 5m', 'rate: 5, for: 10s')
      .replace('# keepResults: 90', 'keepResults: 3')
    await pods.fixture.cluster.mustRun('kubectl', ['-n', NAMESPACE, 'apply', '-f', '-'], text)
  })
  after(async () => pods?.[Symbol.asyncDispose]())

  const shardnet = (...words: string[]) =>
    pods.fixture.shardnet(...words, '--cluster', '-n', NAMESPACE)
  const listRuns = async () =>
    Listed.parse(JSON.parse((await shardnet('report', 'ls', '--json', '-')).text))

  /** Runs the CronJob now, and returns its log. It may fail as worse, since cores are shared. */
  async function runNight(name: string): Promise<string> {
    const { fixture } = pods
    await fixture.kubectl('create', 'job', name, '--from=cronjob/nightly')
    await fixture.until('jsonpath={.status.conditions[0].status}=True', `job/${name}`)
    const log = await fixture.kubectl('logs', `job/${name}`)
    console.log(log)
    assert.match(log, /^Passed\./m)
    return log
  }

  test('leaves three results, whose figures the queries of the board return', async () => {
    await runNight('first')
    assert.equal((await pods.fixture.read('job', 'first'))['succeeded'], 1)
    await runNight('second')
    assert.match(await runNight('third'), /^Rule: .*factor of 2/m)
    const runs = await listRuns()
    assert.equal(runs.length, 3)
    await pods.prometheus.untilSeries('count(shardnet_run_start_time_seconds) == 3', MAX_MS)
    const ask = (title: string) => {
      const query = boardQueries.find(
        (each) => isOfRuns(each) && !isAnnotation(each) && each.where.endsWith(title),
      )
      return pods.prometheus.samplesOf(filledIn(query ?? assert.fail(title)).expression)
    }
    for (const [title, figure, unit] of [
      ['Rate', 'committedPerSecond', 1],
      ['Latency, p50', 'insideP50Ms', 1_000],
    ] as const) {
      const line = (await ask(title))
        .filter(({ labels }) => labels['line']?.includes('nightly'))
        .sort((a, b) => String(a.labels['started']).localeCompare(String(b.labels['started'])))
      assert.deepEqual(
        line.map(({ value }) => value),
        runs.map(({ figures }) => (figures[figure] ?? NaN) / unit),
      )
    }
    assert.deepEqual(
      (await ask('Verdicts')).map(({ labels }) => [labels['name'], labels['verdict']]),
      runs.map(({ name }) => [name, 'Passed']).toReversed(),
    )
    assert.match(
      (await shardnet('report', 'diff', 'nightly-*', 'nightly')).text,
      /Compared: 2 and 1/,
    )
  })

  test('has a role that changes no Testnet, and starts nothing without the right to its result', async () => {
    const { fixture } = pods
    for (const words of [
      'delete testnet demo',
      'annotate testnet demo a=b',
      'delete configmap nightly',
    ])
      assert.match(await fixture.typed(`kubectl --as ${ACCOUNT} ${words}`), /forbidden/)
    await fixture.kubectl('create', 'serviceaccount', 'half')
    await fixture.kubectl(
      'create',
      'role',
      'half',
      '--verb=get,list,create',
      '--resource=loadtests,testnets',
    )
    await fixture.kubectl(
      'create',
      'rolebinding',
      'half',
      '--role=half',
      `--serviceaccount=${NAMESPACE}:half`,
    )
    const config = JSON.parse(
      await fixture.kubectl('config', 'view', '--raw', '--minify', '-o', 'json'),
    )
    config.users[0].user = { token: (await fixture.kubectl('create', 'token', 'half')).trim() }
    await writeFile(join(fixture.folder, 'half'), JSON.stringify(config))
    const { code, text } = await shardnet(
      'load',
      '--name',
      'demo',
      '--rate',
      '5',
      '--kubeconfig',
      'half',
    )
    assert.match(`${code} ${text}`, /^2 [^]*get\s+configmaps\.\s+Nothing\s+was\s+started/)
  })

  test('a CPU profile of a pod is named after its validator', async () => {
    const { fixture } = pods
    const words = ['0/1', '--for', '2s', '--out', 'profiles']
    const { code, text } = await shardnet('profile', ...words)
    assert.equal(code, 0, text)
    const file = join(fixture.folder, 'profiles/demo-g1-shard-0-1.cpuprofile')
    const { nodes, samples } = JSON.parse(await readFile(file, 'utf8'))
    assert.ok(nodes.length > 3 && samples.length > 10)
  })

  test('a failed load keeps the ends of the logs, and a killed pod’s log survives', async () => {
    const { fixture } = pods
    const pod = 'demo-g1-shard-0-2'
    const uid = () => fixture.kubectl('get', 'pod', pod, '-o', 'jsonpath={.metadata.uid}')
    const before = { uid: await uid(), log: await fixture.kubectl('logs', pod) }
    const { code, text, result } = await fixture.load('strict', {
      testnet: 'demo',
      safetyCheck: false,
      arrivals: { schedule: [{ rate: 40, for: '12s' }] },
      criteria: { p99Max: '1ms' },
      faults: [{ action: 'kill', selector: { validators: [2] }, at: '6s' }],
    })
    assert.equal(code, 1, text)
    assert.equal(result.breakdown?.validators.length, 4)
    assert.ok((result.breakdown.stepsMs?.ordering ?? 0) > 0)
    const logs = new Map(result.logs?.map(({ name, lines }) => [name, lines.join('\n')]))
    assert.equal(logs.size, 5)
    assert.match(logs.get('demo-g1-shard-0-0') ?? '', /info +ready/)
    const [generator = '', generatorLog = ''] = [...logs].at(-1) ?? []
    assert.match(generator, /^strict-\w+-load-0/)
    assert.notEqual(generatorLog, '')
    assert.doesNotMatch(generatorLog, /result-end|could not be read/)

    const read = () => fixture.kubectl('logs', pod).catch(() => '')
    const holds = (log: string) => log.includes('kept on the volume')
    const log = await until('its next pod', read, { holds, everyMs: 1_000, withinMs: MAX_MS })
    assert.notEqual(await uid(), before.uid)
    assert.match(before.log, /"msg":"ready"/)
    assert.ok(log.startsWith(before.log), log)
  })

  test('keeps no more runs than it is asked to, and leaves those of other loads', async () => {
    const listNames = async () => (await listRuns()).map(({ name }) => name)
    const [oldest = '', ...others] = await listNames()
    await runNight('fourth')
    await until('the removal', async () => !(await listNames()).includes(oldest), {
      withinMs: MAX_MS,
    })
    assert.deepEqual((await listNames()).slice(0, -1), others)
    const loadTests = await pods.fixture.kubectl('get', 'loadtests', '-o', 'name')
    assert.equal(loadTests.match(/\/nightly-/g)?.length, 3)
  })

  test('has a board that marks its image', async () => {
    const toSeconds = Date.now() / 1_000 + 15
    const view = { name: 'nightly', fromSeconds: toSeconds - 900, toSeconds, only: 'shardnet-runs' }
    const [[rate] = []] = await drawBoards(pods.prometheus, [view])
    assert.match(rate?.text ?? '', new RegExp(`new image ${SHARDNET_IMAGE}`))
  })
})
