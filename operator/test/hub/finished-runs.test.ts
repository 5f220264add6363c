import assert from 'node:assert/strict'
import { test } from 'node:test'
import { exampleResult } from '@shardnet/load-generator/testing'
import { until } from '@shardnet/node/until'
import { OperatorMetrics } from '../../src/client/operator-metrics.ts'
import { buildResultConfigMap } from '../../src/objects/result-config-map.ts'
import type { FakeApiServer } from '../client/fake-api-server.ts'
import { MAPS, OWN, startHub } from './hub-fixture.ts'

const RESULT = exampleResult()

interface Night {
  readonly load?: string
  readonly image?: string
  readonly keepResults?: number
}

/** Stores the result of a night, whose rate is its day times ten, with its finished LoadTest. */
function putNight(hub: FakeApiServer, day: number, night: Night = {}) {
  const { load = 'nightly', image = 'a', keepResults } = night
  const name = `${load}-${day}`
  const metadata = { name, namespace: 'default', generateName: `${load}-`, uid: 'u' }
  const result = {
    ...RESULT,
    startedAt: `2026-01-0${day}T02:00:00.123Z`,
    committedPerSecond: 10 * day,
    configuration: { ...RESULT.configuration, facts: [{ name: 'image', value: image }] },
  }
  const map = buildResultConfigMap(metadata, result, keepResults)
  hub.put(`${MAPS}/${map.metadata.name}`, map)
  hub.put(`${OWN}/loadtests/${name}`, {
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'LoadTest',
    metadata,
    spec: { testnet: 'demo', keepResults },
    status: { verdict: 'Passed', result: map.metadata.name },
  })
  return map
}

test('the hub exports each stored run, also of an earlier release or without its LoadTest', async (context) => {
  const metrics = new OperatorMetrics()
  const { hub } = await startHub(context, { metrics })
  const old = putNight(hub, 1)
  const { 'shardnet.dev/summary': _, ...annotations } = old.metadata.annotations ?? {}
  hub.put(`${MAPS}/${old.metadata.name}`, { ...old, metadata: { ...old.metadata, annotations } })
  hub.remove(`${OWN}/loadtests/nightly-1`)
  putNight(hub, 2)
  putNight(hub, 4, { image: 'b' })
  hub.put(`${OWN}/loadtests/nightly-3`, {
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'LoadTest',
    metadata: { name: 'nightly-3', namespace: 'default', generateName: 'nightly-' },
    spec: { testnet: 'demo' },
    status: { verdict: 'Error', startTime: '2026-01-03T02:00:00Z' },
  })
  await until('the last run', async () => (await metrics.render(true)).includes('nightly-3'))
  await until('the results', async () => (await metrics.render(true)).includes('nightly-4'))
  const text = await metrics.render(true)
  const read = (pattern: RegExp) =>
    [...text.matchAll(pattern)].map((found) => found.slice(1).join(' '))
  assert.deepEqual(
    read(/^shardnet_run_transactions.*started="(.*?)".*,image="(\w)",new_image="(\w+)"} (.*)/gm),
    [
      '2026-01-04T02:00:00Z b true 40',
      '2026-01-02T02:00:00Z a false 20',
      '2026-01-01T02:00:00Z a true 10',
    ],
  )
  assert.deepEqual(read(/^shardnet_run_start.*"nightly-3".*verdict="(\w+)"/gm), ['Error'])
  const median = RESULT.latency.byKind.find(({ kind }) => kind === 'inside')
  const p50Ms = median?.p50Ms?.value ?? median?.summary.p50Ms ?? assert.fail()
  assert.deepEqual(read(/^shardnet_run_latency.*"nightly-1-.*"inside",percentile="p50"} (.*)/gm), [
    String(p50Ms / 1_000),
  ])
})

test('keepResults removes the oldest runs of its load that have it, and no others', async (context) => {
  const { hub } = await startHub(context)
  putNight(hub, 1)
  putNight(hub, 1, { load: 'other', keepResults: 2 })
  for (const day of [2, 3, 4]) putNight(hub, day, { keepResults: 2 })
  await until('the removal', () => hub.get(`${MAPS}/nightly-2-result-u`) === undefined)
  // A higher limit of a later run counts.
  putNight(hub, 5, { keepResults: 3 })
  putNight(hub, 6, { keepResults: 3 })
  await until('the next removal', () => hub.get(`${MAPS}/nightly-3-result-u`) === undefined)
  const list = (prefix: string) =>
    [...hub.objects.keys()].flatMap(
      (path) => new RegExp(`^${prefix}/((?:nightly|other)-\\d)`).exec(path)?.[1] ?? [],
    )
  const kept = ['nightly-1', 'other-1', 'nightly-4', 'nightly-5', 'nightly-6']
  assert.deepEqual([list(MAPS), list(`${OWN}/loadtests`)], [kept, kept])
})
