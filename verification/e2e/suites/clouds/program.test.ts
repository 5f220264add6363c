import { unwrapped } from '@shardnet/cli/testing'
import { LoadResult } from '@shardnet/load-generator'
import { resolveProgramPath } from '@shardnet/node/config'
import { until } from '@shardnet/node/until'
import assert from 'node:assert/strict'
import { mkdtempDisposableSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { capture } from '../../cluster/process/capture.ts'
import { loadTeamImages, TEAM_IMAGE } from '../../image/team-image.ts'
import { PrometheusClient } from '../../monitoring/prometheus-client.ts'
import { tiles } from '../../monitoring/tiles.ts'
import { ABCI_BUGS, assertBugFound } from '../../test/chains/abci-bugs.ts'
import { ROOT } from '../../test/chains/user.ts'
import { runningKubectl } from '../pods/forwarded.ts'
import { readExampleSpec, withOwnMetrics } from '../pods-program/program-fixture.ts'
import { AWS, AZURE, ExampleStack, GCP, STEP_MS } from './example-stack.ts'

const NAMES = [AWS, GCP, AZURE]
const PROMETHEUS =
  '/api/v1/namespaces/shardnet-monitoring/services/shardnet-monitoring-prometheus:9090/proxy'
const upgrades = [0, 1, 2, 3].map((validator) => {
  return { validators: [validator], at: `${35 + 15 * validator}s`, env: { RELEASE: 'next' } }
})

describe('examples/abci across three clouds', () => {
  const stack = new ExampleStack()
  const folder = mkdtempDisposableSync(join(tmpdir(), 'shardnet-clouds-program-'))

  before(async ({ signal }) => {
    const { program } = readExampleSpec('abci', { upgrades, ...withOwnMetrics() })
    const faults = [{ action: 'partition', selector: { clusters: [GCP] }, at: '10s', for: '15s' }]
    await stack.prepare({
      monitoring: true,
      testnet: { shards: 1, spread: 'Validators', program },
      load: { arrivals: { schedule: [{ rate: 10, for: '100s' }] }, faults },
    })
    const clusters = NAMES.map((name) => stack.site(name).cluster)
    await loadTeamImages(clusters, folder.path, signal)
  })
  after(async () => {
    await stack.stop()
    folder.remove()
  })

  test('a stack takes it, and it passes under a cut cluster and a rolling upgrade', async () => {
    const run = await stack.pulumi.up()
    assert.equal(run.code, 0, `${run.said}\n${await stack.describe()}`)
    const counts = [2, 1, 1].map((validators) => ({ validators }))
    assert.partialDeepStrictEqual((await stack.readStatus())['clusters'], counts)
    const { chain, events } = await stack.expectPassed('demo')
    assert.equal(chain?.program?.upgrades.length, 4)
    assert.equal(chain.program.check?.end, 0)
    assert.match(events.map(({ text }) => text).join('\n'), /^partition /m)
  })

  test('Prometheus has its own metrics and the Overview’s, from every cluster', async () => {
    using proxy = runningKubectl(stack.site(AWS), 'proxy', '--port=0')
    const address = await until('a proxy', () => /127\.0\.0\.1:\d+/.exec(proxy.text())?.[0])
    const prometheus = new PrometheusClient(`http://${address}${PROMETHEUS}`)
    const own = 'cometbft_consensus_height{job="shardnet-program", testnet="demo"}'
    await prometheus.untilSeries(`count(count by (cluster) (${own})) == 3`, STEP_MS)
    for (const title of ['Shards committing', 'Validators up']) {
      const tile = tiles.find(({ name }) => name === `overview / ${title}`) ?? assert.fail(title)
      await prometheus.untilSeries(`(${tile.expression}) == 1`, STEP_MS)
    }
    assert.equal(await prometheus.seriesOf('ALERTS{alertname="ShardnetRpcNodeNotServing"}'), 0)
    await stack.kubectl('delete', 'testnet', 'demo')
  })

  for (const bug of Object.keys(ABCI_BUGS)) {
    test(`the bug ${bug} gets the verdict and quote of one machine`, async (context) => {
      const out = join(folder.path, bug)
      const placement = { spread: 'Validators', clusters: NAMES.map((name) => ({ name })) }
      const sets = [
        `program.image=${TEAM_IMAGE}`,
        `placement=${JSON.stringify(placement)}`,
        `program.env.BUG=${bug}`,
      ]
      const words = ['start', join(ROOT, 'examples', 'abci', 'chain.yaml'), '--out', out]
      const flags = ['--cluster', '-n', 'shardnet', ...sets.flatMap((each) => ['--set', each])]
      const env = { ...stack.site(AWS).cluster.environment(), SHARDNET_HOME: folder.path }
      const cli = resolveProgramPath('cli/src/main.ts')
      const { code, text } = await capture(process.execPath, [cli, ...words, ...flags], { env })
      context.diagnostic(text)
      assert.equal(code, 1, text)
      const result = LoadResult.parse(JSON.parse(readFileSync(join(out, 'result.json'), 'utf8')))
      assertBugFound(bug, result, unwrapped(text))
    })
  }
})
