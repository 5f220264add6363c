import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { until } from '@shardnet/node/until'
import { PrometheusClient } from '../../monitoring/prometheus-client.ts'
import { tiles } from '../../monitoring/tiles.ts'
import { renumberMachines } from '../../pulumi/cloud-machines.ts'
import { type Running, runningKubectl } from '../pods/forwarded.ts'
import { AWS, AZURE, ExampleStack, GCP, STEP_MS } from './example-stack.ts'

const PROMETHEUS =
  '/api/v1/namespaces/shardnet-monitoring/services/shardnet-monitoring-prometheus:9090/proxy'
const HEALTHY = /^"(Available|Ends in \w+)"$/
const P50 = tiles.find(({ name }) => name === 'overview / Latency, p50')?.expression ?? ''

describe('a day of a testnet whose committees span three clouds', () => {
  const stack = new ExampleStack()
  let proxy: Running | undefined
  let prometheus: PrometheusClient

  before(() =>
    stack.prepare({
      monitoring: true,
      testnet: { shards: 1, spread: 'Validators' },
      load: {
        workload: { crossShard: '30%' },
        // The load only has to outlast the day's steps, which the last test checks.
        arrivals: { schedule: [{ rate: 5, for: '10m' }] },
        criteria: { lostMax: 0 },
      },
    }),
  )
  after(async () => {
    proxy?.[Symbol.dispose]()
    await stack.stop()
  })

  test('commits with votes from three clusters, and says what it survives', async () => {
    const run = await stack.pulumi.up()
    assert.equal(run.code, 0, `${run.said}\n${await stack.describe()}`)
    await stack.waitFor('state', /Running/, STEP_MS, 'loadtest', 'demo')
    await stack.waitFor('state', HEALTHY, STEP_MS)
    await stack.waitFor('survives', /machine: no, zone: no, cluster: no/, STEP_MS)
    const { clusters, message } = await stack.readStatus()
    const counts = [2, 1, 1].map((count) => ({ validators: count, readyValidators: count }))
    assert.partialDeepStrictEqual(clusters, counts)
    assert.match(String(message), /The loss of node node-1 would stop shard 0/)
    const { text } = (proxy = runningKubectl(stack.site(AWS), 'proxy', '--port=0'))
    const address = await until('a proxy', () => /127\.0\.0\.1:\d+/.exec(text())?.[0])
    prometheus = new PrometheusClient(`http://${address}${PROMETHEUS}`)
    const scraped = 'count(count by (cluster) (shardnet_consensus_committed_height)) == 3'
    await prometheus.untilSeries(scraped, STEP_MS)
  })

  test('is resharded by kubectl scale', async () => {
    await stack.kubectl('scale', 'testnet/demo', '--replicas=2')
    await stack.waitFor('lastResharding', /"to":\{"generation":2/, STEP_MS)
    await stack.waitFor('state', HEALTHY, STEP_MS)
  })

  test('follows the new addresses of both members', async () => {
    for (const name of [GCP, AZURE]) await renumberMachines(stack.site(name))
    const path = '-o=jsonpath={.items[*].data.peers\\.json}'
    const isKnown = async () => {
      const books = await stack.kubectl('get', 'configmaps', '-l', 'shardnet.dev/part=peers', path)
      return books.includes('203.0.113.19:') && books.includes('203.0.113.35:')
    }
    await until('the new addresses', isKnown, { withinMs: 60_000, everyMs: 1_000 })
    const { height } = await stack.readStatus()
    const hasGrown = async () => Number((await stack.readStatus())['height']) > Number(height) + 20
    await until('new blocks', hasGrown, { withinMs: STEP_MS, everyMs: 1_000 })
    await stack.waitFor('state', HEALTHY, STEP_MS)
  })

  test('names a link that is cut in one direction, and an alert fires', async () => {
    const message =
      /gcp-europe-west4.* cannot reach cluster .*aws-us-east-1.*: 203\.0\.113\.2:3\d{4} does/
    const alert = `ALERTS{alertname="ShardnetLinkDown", alertstate="firing", from="${GCP}", to="${AWS}"}`
    await stack.expectCutNamed([[GCP, AWS]], { state: 'Degraded: LinkDown', message }, () =>
      prometheus.untilSeries(alert, 150_000),
    )
  })

  test('names a link that is cut in both directions', async () => {
    const message =
      /Clusters (?=[^:]*gcp-europe-west4)(?=[^:]*azure-swedencentral)[^:]* each other: 203/
    const directions = [
      [GCP, AZURE],
      [AZURE, GCP],
    ] as const
    await stack.expectCutNamed(directions, { state: 'Degraded: LinkDown', message })
  })

  test('has carried its load throughout', async () => {
    assert.match(String((await stack.readStatus('loadtest', 'demo'))['state']), /Running/)
    assert.equal(await prometheus.seriesOf(P50), 1)
    await stack.expectPassed('demo')
  })
})
