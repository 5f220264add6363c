import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { findFreePorts, LOCAL_HOST } from '@shardnet/operator/ports'
import { after, before, describe, test } from 'node:test'
import { boardQueries, isAnnotation, isOfOperator } from '../../monitoring/board-queries.ts'
import { renderChart } from '../../monitoring/chart.ts'
import { WatchingPrometheus } from '../../monitoring/watching-prometheus.ts'
import { Fixture } from '../../operator/fixture.ts'
import { TestnetHandle } from '../../operator/testnets.ts'

const MAX_MS = 180_000

describe('a real Prometheus on an operator at work', () => {
  let fixture: Fixture
  let watching: WatchingPrometheus
  before(async () => {
    fixture = await Fixture.create('watched')
    const [port = 0] = await findFreePorts(1, 'watched operator', new Set())
    await fixture.startOperator({ SHARDNET_HTTP_PORT: String(port) })
    const targets = join(fixture.cluster.folder, 'operator-targets.json')
    const labels = { cluster: 'hub', instance: 'operator-0' }
    await writeFile(targets, JSON.stringify([{ targets: [`${LOCAL_HOST}:${port}`], labels }]))
    watching = await WatchingPrometheus.start({
      folder: join(fixture.cluster.folder, 'watching'),
      targets: { 'shardnet-operator': targets },
    })
  })
  after(async () => {
    await watching?.stop()
    await fixture?.stop()
  })

  test('has data for every query of its board while a testnet is made', async () => {
    const demo = new TestnetHandle(fixture.cluster.api, fixture.namespace, 'demo')
    await demo.apply()
    await demo.becomes('Ready', 'True', MAX_MS)
    const queries = boardQueries.filter((query) => isOfOperator(query) && !isAnnotation(query))
    await watching.client.untilFilled(queries, MAX_MS)
  })

  test('knows from the operator alone which validators are wanted, until the testnet is deleted', async () => {
    const { client } = watching
    const where = `{namespace="${fixture.namespace}", testnet="demo", generation="1"}`
    await client.untilSeries(
      `shard:shardnet_ready_validators:max${where} == shard:shardnet_validators:count`,
      MAX_MS,
    )
    await client.untilSeries('shardnet_testnet_condition{type="Ready", status="True"}', MAX_MS)
    await client.untilAlert(
      { name: 'ShardnetValidatorsMissing', labels: { shard: '0' } },
      true,
      MAX_MS,
    )
    assert.deepEqual(await client.ruleErrors(), [])
    const words = ['delete', 'testnet', 'demo', '--wait=false', '--namespace', fixture.namespace]
    assert.equal((await fixture.cluster.run('kubectl', words)).code, 0)
    await client.untilSeries('absent({testnet="demo"})', MAX_MS)
  })

  test('the API server takes everything that the chart makes by itself', async () => {
    const objects = await renderChart({
      values: { cluster: 'hub', prometheus: { enabled: true }, grafana: { enabled: true } },
    })
    const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects })
    const words = ['apply', '--dry-run=server', '--filename', '-']
    const { code, text } = await fixture.cluster.run('kubectl', words, list)
    assert.equal(code, 0, text)
  })
})
