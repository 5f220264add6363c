import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '@shardnet/node/until'
import { findOverviewQuery } from '../../monitoring/board-queries.ts'
import { startMonitored } from '../../monitoring/start-monitored.ts'

const MAX_MS = 180_000
const LAG = findOverviewQuery('Cross-shard message lag')
const STALL_SECONDS = 40

test('the lag of messages is the age of a stall, from the shard that stands and towards it', async (context) => {
  const monitored = await startMonitored('lag', '--shards=2 --validators=4')
  context.after(async () => {
    await monitored.stop()
    monitored.testnet.remove()
  })
  const load = monitored.load('--rate=10 --duration=20m --cross-shard=100%')
  let lags: readonly number[] = []
  const waitForBoth = (what: string, fits: (seconds: number) => boolean) => {
    const haveFit = async (): Promise<boolean> => {
      lags = (await monitored.ofPeople.samplesOf(LAG)).map(({ value }) => value)
      return lags.length === 2 && lags.every(fits)
    }
    return load.during(until(what, haveFit, { withinMs: MAX_MS, explain: () => lags.join(', ') }))
  }
  await load.during(
    monitored.prometheus.untilSeries('shardnet_load_committed_transactions_total > 20', MAX_MS),
  )
  await waitForBoth('a short lag', (seconds) => seconds < STALL_SECONDS / 4)

  const startMs = performance.now()
  await monitored.testnet.expect('fault partition --shard=1 --validator=0,1 --for=10m', /^0 /)
  await waitForBoth('the age of the stall', (seconds) => seconds > STALL_SECONDS)
  const stalledSeconds = (performance.now() - startMs) / 1_000
  context.diagnostic(JSON.stringify({ stalledSeconds, lags }))
  // A message may be a little older than the stall.
  assert.ok(
    Math.max(...lags) < stalledSeconds + STALL_SECONDS / 4,
    `${lags.join(', ')} after ${stalledSeconds}`,
  )

  await monitored.testnet.expect('fault clear', /^0 /)
  await waitForBoth('the end of the lag', (seconds) => seconds < STALL_SECONDS / 4)
})
