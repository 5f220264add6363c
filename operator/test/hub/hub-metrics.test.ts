import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '@shardnet/node/until'
import { renderStateMetrics } from '../../src/client/state-metrics.ts'
import { OperatorMetrics } from '../../src/client/operator-metrics.ts'
import { OWN, setStatus, startHub, TESTNET } from './hub-fixture.ts'

const DEMO = 'namespace="default",testnet="demo"'
const ofShard = (name: string, shard: number, value: number): string =>
  `shardnet_shard_${name}_validators{${DEMO},generation="1",shard="${shard}"} ${value}\n`

test('the leading hub exports what is wanted and what its members report, while the objects exist', async (context) => {
  const metrics = new OperatorMetrics()
  const { hub, east, west } = await startHub(context, { metrics })
  const exports = (...lines: readonly string[]) =>
    until(lines.join(''), async () => {
      const text = await metrics.render(true)
      return lines.every((line) => text.includes(line))
    })
  await exports(
    `shardnet_testnet_phase{${DEMO}} 0`,
    ofShard('desired', 1, 4),
    ofShard('ready', 1, 0),
  )
  assert.doesNotMatch(await metrics.render(false), /shardnet_(testnet|shard|cluster)/)

  setStatus(east, `${OWN}/shards/demo-g1-shard-0`, { readyValidators: 4, activated: true })
  setStatus(west, `${OWN}/shards/demo-g1-shard-1`, { readyValidators: 1, activated: true })
  await exports(
    `shardnet_testnet_phase{${DEMO}} 1`,
    `shardnet_testnet_condition{${DEMO},type="Available",status="False"`,
    ofShard('ready', 0, 4),
    ofShard('ready', 1, 1),
  )

  const stale = { readyValidators: 4, activated: true, observedTime: '2020-01-01T00:00:00Z' }
  setStatus(west, `${OWN}/shards/demo-g1-shard-1`, stale)
  // An empty line ends the metric: what a silent member last said is not exported.
  await exports(`${ofShard('ready', 0, 4)}\n`, ofShard('desired', 1, 4))

  const cluster = hub.get(`${OWN}/clusters/east`) ?? assert.fail()
  const spec = { kubeconfigSecret: { name: 'east' }, pricePerHour: 1.25 }
  hub.put(`${OWN}/clusters/east`, { ...cluster, spec })
  const price = 'shardnet_cluster_price_per_hour_dollars{namespace="default",member="east"} 1.25'
  await exports(price, `shardnet_testnet_price_per_hour_dollars{${DEMO}} 1.25`)

  // The successor that this asks for does not serve yet.
  const testnet = hub.get(TESTNET) ?? assert.fail()
  const larger = { ...(testnet['spec'] as object), shards: 3, validatorsPerShard: 7 }
  hub.put(TESTNET, { ...testnet, spec: larger, metadata: { ...testnet.metadata, generation: 2 } })
  await until('the successor', () => east.get(`${OWN}/shards/demo-g2-shard-0`) !== undefined)
  const desired = (await metrics.render(true)).match(/^shardnet_shard_desired.*\n/gm)
  assert.deepEqual(desired, [ofShard('desired', 0, 4), ofShard('desired', 1, 4)])

  hub.remove(TESTNET)
  await exports('shardnet_testnets 0', price)
  assert.doesNotMatch(await metrics.render(true), /testnet="demo"/)
})

test('the verdict is that of the latest load test, and there is none while the next one runs', async (context) => {
  const metrics = new OperatorMetrics()
  const { hub } = await startHub(context, { metrics })
  const put = (name: string, testnet: string, verdict: string | undefined, year: number): void =>
    hub.put(`${OWN}/loadtests/${name}`, {
      apiVersion: 'shardnet.dev/v1alpha1',
      kind: 'LoadTest',
      spec: { testnet },
      metadata: { name, namespace: 'default', uid: name, generation: 1 },
      status: { generators: 1, verdict, completionTime: `${year}-01-01T00:00:00Z` },
    })
  const becomes = (verdicts: string) =>
    until(`the verdicts "${verdicts}"`, async () => {
      const found =
        (await metrics.render(true)).match(/(?<=^shardnet_testnet_verdict.*verdict=")\w+/gm) ?? []
      return found.join() === verdicts
    })
  put('of-another', 'other', 'Error', 3003)
  put('second', 'demo', 'Failed', 3002)
  put('first', 'demo', 'Passed', 3001)
  await becomes('Failed')
  // The hub could not abort it now, so it stays without a verdict.
  hub.interfere = (method) => (method === 'GET' ? null : { status: 503, body: {} })
  put('third', 'demo', undefined, 3004)
  await becomes('')
  put('third', 'demo', 'Invalid', 3004)
  await becomes('Invalid')
})

test('a Fault has a series while it is injected, and for 30 s if it is shorter', async (context) => {
  const metrics = new OperatorMetrics()
  const { hub } = await startHub(context, { metrics })
  // The hub leaves the statuses as they are.
  hub.interfere = (method) => (method === 'GET' ? null : { status: 503, body: {} })
  const ago = (seconds: number) => new Date(Date.now() - seconds * 1_000).toISOString()
  const statuses = {
    waiting: { state: 'Waiting' },
    over: { state: 'Undone', startTime: ago(90), endTime: ago(5) },
    overdue: { state: 'Unknown', startTime: ago(700) },
    earlier: { state: 'Active', startTime: ago(60), testnetUid: 'earlier' },
    active: { state: 'Active', startTime: ago(60) },
    brief: { state: 'Undone', startTime: ago(2), endTime: ago(1) },
  }
  for (const [name, status] of Object.entries(statuses))
    hub.put(`${OWN}/faults/${name}`, {
      apiVersion: 'shardnet.dev/v1alpha1',
      kind: 'Fault',
      metadata: { name, namespace: 'default' },
      spec: { testnet: 'demo', action: 'pause', for: '10m' },
      status: { testnetUid: 'one', ...status },
    })
  const text = await until('the last Fault', () => metrics.render(true), {
    holds: (seen) => seen.includes('fault="brief"'),
  })
  assert.deepEqual(
    text.match(/^shardnet_fault.*/gm),
    ['active', 'brief'].map(
      (name) => `shardnet_fault_active{${DEMO},fault="${name}",action="pause"} 1`,
    ),
  )
})

test('a testnet of 41,440 validators has a few series for each shard, and none once it has ended', async () => {
  const conditions = ['Ready', 'Progressing', 'Degraded'].map(
    (type) => ({ type, status: 'False', reason: 'Any' }) as const,
  )
  const shards = Array.from({ length: 592 }, (_, shard) => {
    return { generation: 1, shard, desired: 70, ready: 70, conditions }
  })
  const count = async (phase: 'started' | 'ended'): Promise<number | undefined> => {
    const testnet = { namespace: 'a', name: 'b', createdMs: 0, pricePerHour: 1, conditions, shards }
    const text = await renderStateMetrics({ testnets: [{ ...testnet, phase }], clusters: [] })
    return text.match(/^shardnet/gm)?.length
  }
  assert.equal(await count('started'), 7 + 5 * 592)
  assert.equal(await count('ended'), 7)
})
