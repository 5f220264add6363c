import assert from 'node:assert/strict'
import { test } from 'node:test'
import { boardQueries } from '../../monitoring/board-queries.ts'
import { filledIn } from '../../monitoring/prometheus-client.ts'
import { startMonitored } from '../../monitoring/start-monitored.ts'

const MAX_MS = 180_000
const NAME = 'resharded'
const SUPPLY = 'testnet:shardnet_supply:amount'
const COMMITTED = 'testnet:shardnet_committed:rate'
const SHARDS = 'testnet:shardnet_shards:count'

test('the Prometheus of `up --monitor` follows a resharding under load', async (context) => {
  const monitored = await startMonitored(NAME, '--shards=1 --validators=4')
  context.after(async () => {
    await monitored.stop()
    monitored.testnet.remove()
  })
  const prometheus = monitored.ofPeople
  const load = monitored.load('--rate=20 --duration=10m')
  const untilSeries = (expression: string) =>
    load.during(prometheus.untilSeries(expression, MAX_MS))
  await untilSeries(`${SUPPLY} and ${COMMITTED} > 0`)
  const fromSeconds = Math.ceil(Date.now() / 1_000)

  await load.during(monitored.testnet.expect('scale 2', /^0 /))
  const mark = boardQueries.find(({ where }) => where.endsWith('annotation New generations'))
  await untilSeries(filledIn(mark ?? assert.fail('no annotation')).expression)
  await untilSeries('count(shard:shardnet_committed:rate{generation="2"} > 0) == 2')
  await untilSeries('count(shard:shardnet_supply:amount{generation="2"}) == 2')
  await untilSeries(`testnet:shardnet_reported_supply:amount and ${SHARDS} == 2`)
  await untilSeries('absent(up{generation="1"})')

  const span = { fromSeconds, toSeconds: Math.floor(Date.now() / 1_000) }
  /** The values of a series one after the other; it must have one in every second. */
  const valuesOf = async (expression: string): Promise<readonly number[]> => {
    const [series, ...others] = await prometheus.rangeOf(expression, span, 1)
    assert.deepEqual(others, [], expression)
    const values = series?.points.map(([, value]) => value) ?? []
    assert.equal(values.length, span.toSeconds - fromSeconds + 1, `${expression} has a gap`)
    return values.filter((value, index) => value !== values[index - 1])
  }
  assert.equal((await valuesOf(SUPPLY)).length, 1)
  assert.deepEqual(await valuesOf(SHARDS), [1, 2])
  assert.deepEqual(await valuesOf('testnet:shardnet_validators:count'), [4, 8])
  assert.ok(Math.min(...(await valuesOf(COMMITTED))) > 0)
  const phases = await valuesOf('testnet:shardnet_resharding:phase')
  context.diagnostic(`phases that a scrape saw: ${phases.join(', ')}`)
  assert.equal(phases.at(-1), 0)
  // Whether the generator keeps up is a matter of the machine.
  const alerts = 'ALERTS{alertstate="firing", alertname!="ShardnetGeneratorLimited"}'
  assert.deepEqual(await prometheus.rangeOf(alerts, span, 1), [])
  assert.deepEqual(await prometheus.ruleErrors(), [])
})
