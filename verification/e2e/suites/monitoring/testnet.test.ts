import assert from 'node:assert/strict'
import { availableParallelism, tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, afterEach, before, describe, test } from 'node:test'
import { SEGMENT_FULL_BYTES } from '@shardnet/protocol/log'
import { canMount, SmallDisks } from '@shardnet/chaos/small-disk'
import { DEFAULT_PROTOCOL, computeDiskReserve } from '@shardnet/node/config'
import { measureFolderBytes } from '@shardnet/node/folder-size'
import { until } from '@shardnet/node/until'
import {
  boardQueries,
  isAnnotation,
  isOfOperator,
  isOfRuns,
  ruleQueries,
} from '../../monitoring/board-queries.ts'
import {
  type AlertSought,
  type BoardQuery,
  filledIn,
  type PrometheusClient,
} from '../../monitoring/prometheus-client.ts'
import { interrupt, type Monitored, startMonitored } from '../../monitoring/start-monitored.ts'

/**
 * Each alert takes seconds at the short pace; the rest is for a machine that others use as well.
 */
const MAX_MS = 180_000
const NAME = 'monitored'
const STEADY_LOAD = '--rate=20 --duration=10m --cross-shard=50%'
/** All that these cores can sign, while they also have a testnet to run. */
const FLOOD_PER_SECOND = 8_000 * availableParallelism()
const COMMITTED_BY_CLIENTS = 'shardnet_load_committed_transactions_total'

const annotations = boardQueries.filter(isAnnotation)
// Alerts and most rows of the timeline exist only in an outage.
const panels = boardQueries.filter(
  (query) =>
    !isAnnotation(query) &&
    !isOfOperator(query) &&
    !isOfRuns(query) &&
    !/(?:and when|Firing alerts)$/.test(query.where),
)
const ofShard = (name: string, shard: number): AlertSought => ({
  name,
  labels: { shard: String(shard) },
})
const ofValidator = (name: string, instance: string): AlertSought => ({
  name,
  labels: { instance },
})

// The alerts here are those that operators get, at the short pace of `monitoring/short-pace.ts`.
describe('a real Prometheus on a real testnet', () => {
  const disks = new SmallDisks()
  let monitored: Monitored
  before(async () => {
    monitored = await startMonitored(NAME, '--shards=2 --validators=4')
  })
  after(async () => {
    await monitored?.stop()
    disks.close()
    monitored?.testnet.remove()
  })
  // So that one that failed leaves nothing to the next.
  afterEach(() => monitored.quiet())
  const fires = (alert: AlertSought): Promise<void> =>
    monitored.prometheus.untilAlert(alert, true, MAX_MS)
  const resolves = (alert: AlertSought): Promise<void> =>
    monitored.prometheus.untilAlert(alert, false, MAX_MS)
  /** Into all boards, over what they show. */
  const isDrawn = async (annotation: string): Promise<void> => {
    const queries = annotations.filter(({ where }) => where.endsWith(annotation))
    assert.ok(queries.length > 1, annotation)
    for (const query of queries)
      await monitored.prometheus.untilSeries(filledIn(query).expression, MAX_MS)
  }

  test('has data for every query of every board and for every rule while load is on', async () => {
    const load = monitored.load(STEADY_LOAD)
    // This testnet has no price, conditions, chains or program, and no load or pause has ended.
    const isLacking = ({ expression, where }: BoardQuery): boolean =>
      /namespace:shardnet|_price_|_condition|_verdict|_load_evm_|_evm_(height|cells)|_rpcnode_chain_/.test(
        expression,
      ) || /of each (?:node|agent)$|Pause of the last resharding$/.test(where)
    const filled = (prometheus: PrometheusClient, queries: readonly BoardQuery[]) => {
      const lacking = queries.filter(isLacking).map(({ where }) => where)
      return load.during(prometheus.untilFilled(queries, MAX_MS, lacking))
    }
    await filled(monitored.prometheus, [...panels, ...ruleQueries])
    assert.deepEqual(await monitored.prometheus.ruleErrors(), [])
    await filled(monitored.ofPeople, ruleQueries)
    assert.deepEqual(await monitored.ofPeople.ruleErrors(), [])

    await interrupt(load)
    await monitored.ofPeople.untilSeries('count(shardnet_testnet_verdict) == 1', MAX_MS)
  })

  test('ShardnetDiskFilling: a validator on a disk with little space, until the disk is enlarged', async (context) => {
    if (!canMount(tmpdir())) return context.skip('mounting needs root')
    const alert = ofValidator('ShardnetDiskFilling', '0/1')
    await resolves(alert)
    await monitored.testnet.expect('fault kill --shard=0 --validator=1 --for=2m', /^0 /)
    await until(
      'the end of 0/1',
      async () => {
        return (await monitored.testnet.validator({ shard: 0, validator: 1 })).state === 'down'
      },
      { withinMs: MAX_MS },
    )
    const { dataDirectory } = await monitored.testnet.validator({ shard: 0, validator: 1 })
    const log = join(dataDirectory, 'log')
    const usedBytes = measureFolderBytes(log)
    // At least 82 % of what the log may take are used from the start, and it grows.
    const keptBytes =
      SEGMENT_FULL_BYTES +
      computeDiskReserve({ validatorsPerShard: 4, protocol: DEFAULT_PROTOCOL }).low
    const diskBytes = Math.ceil((usedBytes * 1.22 + keptBytes) / 4_096) * 4_096
    disks.mount(log, diskBytes)
    await monitored.testnet.expect('fault clear', /^0 /)
    await isDrawn('Restarts')
    await fires(alert)
    disks.resize(log, 100 * diskBytes)
    await resolves(alert)
  })

  test('ShardnetShardNotCommitting, ShardnetOutboxStuck, ShardnetValidatorLagging: two paused validators, and one cut off', async () => {
    const notCommitting = ofShard('ShardnetShardNotCommitting', 1)
    const stuck = ofShard('ShardnetOutboxStuck', 0)
    const [paused, cutOff] = ['1/0', '0/3'].map((place) =>
      ofValidator('ShardnetValidatorLagging', place),
    )
    assert.ok(paused !== undefined && cutOff !== undefined)
    const all = [notCommitting, stuck, paused, cutOff]
    for (const alert of all) await resolves(alert)
    const load = monitored.load(STEADY_LOAD)
    // A generator that cannot read both shards does not start.
    await load.during(monitored.prometheus.untilSeries(`${COMMITTED_BY_CLIENTS} > 0`, MAX_MS))

    await monitored.testnet.expect('fault pause --shard=1 --validator=0,1 --for=10m', /^0 /)
    await monitored.testnet.expect('fault partition --shard=0 --validator=3 --for=10m', /^0 /)
    await Promise.all(all.map(fires))
    // Cut off and not down: it answers, and is behind.
    const behind = 'instance:shardnet_behind:seconds{instance="0/3"} > 30'
    assert.equal(await monitored.prometheus.seriesOf(behind), 1)
    await isDrawn('Scrape failures')
    await isDrawn('Links shaped')
    await isDrawn('Faults')
    await fires({ name: 'ShardnetFaultActive', labels: { testnet: NAME } })

    await monitored.testnet.expect('fault clear', /^0 /)
    await Promise.all(all.map(resolves))
  })

  test('ShardnetQueueFull, ShardnetGeneratorLimited: more load than testnet and generator can take', async () => {
    const limited: AlertSought = { name: 'ShardnetGeneratorLimited', labels: { instance: 'load' } }
    const full: AlertSought = { name: 'ShardnetQueueFull', labels: { testnet: NAME } }
    await Promise.all([limited, full].map(resolves))
    const flood = monitored.load(`--rate=${FLOOD_PER_SECOND} --duration=1m`)
    await flood.during(Promise.all([limited, full].map(fires)))
    await interrupt(flood)
    await Promise.all([limited, full].map(resolves))
  })
})
