/** The shipped CronJob and its role on real pods, and the board of their runs in a Prometheus. */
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
    const toSeconds = Date.now() / 1_000 + 15
    const view = { name: 'nightly', fromSeconds: toSeconds - 900, toSeconds, only: 'shardnet-runs' }
    const [[rate] = []] = await drawBoards(pods.prometheus, [view])
    assert.match(rate?.text ?? '', new RegExp(`new image ${SHARDNET_IMAGE}`))
    assert.match(
      (await shardnet('report', 'diff', 'nightly-*', 'nightly')).text,
      /Compared: 2 and 1/,
    )
  })

  test('keeps no more runs than it is asked to', async () => {
    const [oldest] = await listRuns()
    await runNight('fourth')
    await until('the removal', async () => (await listRuns())[0]?.name !== oldest?.name, {
      withinMs: MAX_MS,
    })
    assert.equal((await listRuns()).length, 3)
    assert.equal(
      (await pods.fixture.kubectl('get', 'loadtests', '-o', 'name')).trim().split('\n').length,
      3,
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
    await fixture.kubectl('delete', 'rolebinding', 'nightly')
    await fixture.kubectl(
      'create',
      'role',
      'half',
      '--verb=get,list,create',
      '--resource=loadtests,testnets',
    )
    await fixture.kubectl('create', 'rolebinding', 'half', '--role=half', `--user=${ACCOUNT}`)
    const config = JSON.parse(
      await fixture.kubectl('config', 'view', '--raw', '--minify', '-o', 'json'),
    )
    config.users[0].user = { token: (await fixture.kubectl('create', 'token', 'nightly')).trim() }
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
})
