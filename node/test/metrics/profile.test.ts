import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { OutboxAges } from '../../src/host/chain/outbox-ages.ts'
import { catalogue, selectMetricCatalogue } from '../../src/host/metrics/catalogue.ts'
import { createMetrics } from '../../src/host/metrics/create-metrics.ts'
import { MedianWindow } from '../../src/host/metrics/median-window.ts'
import { chooseMetricsProfile } from '../../src/host/metrics/profile.ts'

const seriesIn = (text: string) =>
  text.split('\n').filter((line) => line !== '' && !line.startsWith('#'))

test('a smaller profile leaves series out, and the full one still has their values', async () => {
  const { handles, render, setProfile } = createMetrics(selectMetricCatalogue({}), {
    constantLabels: { shard: '3' },
  })
  setProfile('minimal')
  handles.certificateSeconds.observe(0.1, { certificate: 'commit' })
  handles.busy.inc()
  const minimal = new Set(seriesIn(await render()))
  const lean = new Set(seriesIn(await render('lean')))
  const full = new Set(seriesIn(await render('full')))
  assert.ok(minimal.size <= 27 && lean.size <= 53, `${minimal.size} and ${lean.size} series`)
  assert.ok(minimal.isSubsetOf(lean) && lean.isSubsetOf(full))
  assert.ok(minimal.has('shardnet_rpc_busy_transactions_total{shard="3"} 1'))
  assert.match([...full.difference(lean)].join('\n'), /certificate_seconds_count.*commit.* 1$/m)
})

test('the results of envelopes are exported with Ethereum chains', async () => {
  const { render } = createMetrics(selectMetricCatalogue({ evm: {} }))
  assert.match(await render('lean'), /result="CHAIN_FULL"/)
})

test('above 256 validators, five spread seats of a shard export its state', () => {
  const listProfiles = (shards: number, size: number, profile: 'auto' | 'lean' = 'auto') => {
    const network = { shards, validatorsPerShard: size }
    const seats = Array.from({ length: size }, (_, seat) => seat)
    return Object.groupBy(seats, (validator) =>
      chooseMetricsProfile({ metrics: { profile }, validator }, network),
    )
  }
  assert.deepEqual({ ...listProfiles(64, 4) }, { full: [0, 1, 2, 3] })
  assert.deepEqual({ ...listProfiles(65, 4) }, { full: [0], lean: [1, 2, 3] })
  assert.deepEqual({ ...listProfiles(1, 4, 'lean') }, { lean: [0, 1, 2, 3] })
  const { full, lean, minimal } = listProfiles(112, 370)
  assert.deepEqual([full, lean, minimal?.length], [[0], [74, 148, 222, 296], 365])
})

test('every metric of the catalogue is written somewhere: none is documented and always zero', () => {
  const host = join(import.meta.dirname, '../../src/host')
  const text = globSync('**/*.ts', { cwd: host })
    .filter((path) => !path.endsWith('catalogue.ts'))
    .map((path) => readFileSync(join(host, path), 'utf8'))
    .join('\n')
  const silent = Object.keys(catalogue).filter(
    (key) => !new RegExp(`\\b${key}\\.(?:set|inc|add|total|observe)\\(`).test(text),
  )
  assert.deepEqual(silent, [])
})

test('the age of an outbox is that of the oldest message without acknowledgement', async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.record({ sent: fc.nat(3), acknowledged: fc.nat(4) }), { maxLength: 200 }),
      (blocks) => {
        const ages = new OutboxAges(2)
        const sentAt: number[] = []
        let acknowledged = 0
        for (const [index, block] of blocks.entries()) {
          const height = index + 1
          for (let i = 0; i < block.sent; i++) sentAt.push(height)
          const now = { height, ms: 250 * height }
          ages.note(1, now, sentAt.length)
          acknowledged = Math.min(sentAt.length, acknowledged + block.acknowledged)
          const oldest = sentAt[acknowledged]
          const expected = oldest === undefined ? 0 : height - oldest
          assert.deepEqual(ages.ageOf(1, now, acknowledged), {
            height: expected,
            ms: 250 * expected,
          })
        }
      },
    ),
  )
})

test('an outbox that nobody acknowledges keeps its age', () => {
  const ages = new OutboxAges(2)
  for (let height = 1; height <= 100_000; height++) ages.note(1, { height, ms: height }, height)
  assert.deepEqual(ages.ageOf(1, { height: 100_000, ms: 100_000 }, 0), {
    height: 99_999,
    ms: 99_999,
  })
})

test('a message grows older while its own shard makes no block', () => {
  const ages = new OutboxAges(2)
  ages.note(1, { height: 7, ms: 1_000 }, 1)
  assert.deepEqual(ages.ageOf(1, { height: 7, ms: 99_000 }, 0), { height: 0, ms: 98_000 })
})

test('the median forgets what is older than its window and is not moved by one outlier', () => {
  const window = new MedianWindow(3)
  assert.equal(window.median, 0)
  for (const value of [5, 1, 900]) window.add(value)
  assert.equal(window.median, 5)
  for (const value of [2, 2]) window.add(value)
  assert.equal(window.median, 2)
})
