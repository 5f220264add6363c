import assert from 'node:assert/strict'
import { test } from 'node:test'
import { findBottleneck } from '../../src/analysis/bottleneck.ts'
import { ClockWatch } from '../../src/analysis/clock-watch.ts'
import { computeThroughputPerResource } from '../../src/analysis/counting.ts'
import { measureMsSinceProposal, computeStyle2018Rate } from '../../src/analysis/block-count.ts'
import { measureResourceUse } from '../../src/analysis/resource-use.ts'
import { Slices } from '../../src/counting/slices.ts'
import { extractValidatorReading } from '../../src/resources/reading.ts'
import { parseMetrics } from '@shardnet/node/metrics'
import { Bottleneck, type Resources } from '../../src/result/resources-shape.ts'
import { resourcesSection } from '../example-sections.ts'

const HELD = {
  isDense: false,
  validators: 8,
  latenessP99Ms: 2,
  latenessLimitMs: 100,
  unsentShare: 0,
  unsentLimit: 0.01,
}
const seconds = (resourcesSection.toMs - resourcesSection.fromMs) / 1_000

const table: readonly (readonly [string, Partial<Resources>, Partial<typeof HELD>, string])[] = [
  ['nothing is full', {}, {}, 'none'],
  [
    'the generator is late, whatever else is full',
    { machineCpuSeconds: 2 * seconds, cpuSeconds: 1.8 * seconds },
    { latenessP99Ms: 400 },
    'generator',
  ],
  ['the schedule did not leave', {}, { unsentShare: 0.2 }, 'generator'],
  [
    'the processor is full',
    { machineCpuSeconds: 1.95 * seconds, cpuSeconds: 1.8 * seconds },
    {},
    'cpu',
  ],
  [
    'other programs fill the processor, and delay the generator',
    { machineCpuSeconds: 1.95 * seconds, cpuSeconds: 0.1 * seconds },
    { latenessP99Ms: 400 },
    'otherPrograms',
  ],
  [
    'other programs fill the processor while a validator is killed',
    { machineCpuSeconds: 1.95 * seconds, cpuSeconds: 7, cpuSecondsMax: 1, validators: 7 },
    {},
    'otherPrograms',
  ],
  [
    'killed validators may have worked as much as the busiest',
    { machineCpuSeconds: 1.95 * seconds, cpuSeconds: 27, cpuSecondsMax: 5, validators: 6 },
    {},
    'cpu',
  ],
  [
    'validators that were not read are no other programs',
    { machineCpuSeconds: 1.95 * seconds, cpuSeconds: 0.5 * seconds },
    { validators: 32 },
    'cpu',
  ],
  [
    'the processor is full of signatures',
    { machineCpuSeconds: 1.95 * seconds, cpuSeconds: 40, signatureSeconds: 30 },
    {},
    'signatures',
  ],
  ['signature workers never rest', { signatureSeconds: 8 * seconds * 0.95 }, {}, 'signatures'],
  ['a main thread is late', { eventLoopDelayP99Ms: 900 }, {}, 'eventLoop'],
  [
    'a main thread is late because it gets no processor',
    { eventLoopDelayP99Ms: 900, cpuWaitShareMax: 0.8, cores: null, machineCpuSeconds: null },
    {},
    'cpu',
  ],
  [
    'a main thread is late, and seldom waits for a processor',
    { eventLoopDelayP99Ms: 900, cpuWaitShareMax: 0.2 },
    {},
    'eventLoop',
  ],
  ['a main thread waits for a processor, but is in time', { cpuWaitShareMax: 0.8 }, {}, 'none'],
  [
    'the one thread of a dense run is full',
    { cpuSeconds: 1.2 * seconds, signatureSeconds: 0 },
    { isDense: true },
    'eventLoop',
  ],
  [
    'its one worker is full',
    { cpuSeconds: seconds, signatureSeconds: 0.9 * seconds },
    { isDense: true },
    'signatures',
  ],
  ['disks are waited for', { fsyncSeconds: 8 * seconds * 0.8 }, {}, 'disk'],
  ['queues to peers are long', { networkQueuedBytesMax: 9e6 }, {}, 'network'],
  ['frames are dropped', { networkDroppedFrames: 3 }, {}, 'network'],
]

for (const [name, resources, facts, kind] of table) {
  test(`bottleneck: ${name}: ${kind}`, () => {
    const found = findBottleneck({
      ...HELD,
      ...facts,
      resources: { ...resourcesSection, ...resources },
    })
    assert.equal(found.kind, kind, found.text)
    assert.deepEqual(Bottleneck.parse(found), found)
  })
}

test('bottleneck: a late generator does not hide a full processor', () => {
  const textOf = (resources: Resources) =>
    findBottleneck({ ...HELD, latenessP99Ms: 150, resources }).text
  assert.doesNotMatch(textOf(resourcesSection), /cores/)
  const full = { ...resourcesSection, machineCpuSeconds: 1.96 * seconds, cpuSeconds: 1.8 * seconds }
  assert.match(textOf(full), /at least 150 ms late, and 98 % of 2 cores were used\.$/)
})

test('bottleneck: without validator metrics it is unknown, unless the generator was late', () => {
  assert.equal(findBottleneck({ ...HELD, resources: null }).kind, 'unknown')
  assert.equal(findBottleneck({ ...HELD, latenessP99Ms: 500, resources: null }).kind, 'generator')
})

test('a clock that is set or a machine that slept counts as a jump; a slewed clock does not', () => {
  const watch = new ClockWatch()
  for (let i = 0; i < 100; i++) watch.observe(i * 100, 1_000_000 + i * 100.5)
  assert.deepEqual(watch.jumps, [])
  watch.observe(10_000, 1_000_000 + 10_000 + 3_600_000)
  watch.observe(10_100, 1_000_000 + 10_100 + 3_600_000)
  watch.observe(10_200, 1_000_000 + 10_200)
  assert.deepEqual(
    watch.jumps.map(({ byMs }) => Math.round(byMs / 1_000)),
    [3_600, -3_600],
  )
})

test('the figure of 2018: two shards, busy half of the time, both halves counted', () => {
  const slices = new Slices(2)
  for (let timeMs = 0; timeMs < 10_000; timeMs += 1_000)
    for (const shard of [0, 1]) slices.block(timeMs, shard, 100, 500)
  slices.block(500, 0, 0, 10)
  const figure = computeStyle2018Rate(slices.columns(10_000), 0, 150)
  // 100 entries in half a second is 200/s a shard: 400/s, where 150/s committed.
  assert.equal(figure?.perSecond, 400)
  assert.equal(figure?.ratioToHonest?.toFixed(2), '2.67')
  assert.equal(figure?.blocks, 20, 'an empty block is no block of that figure')
  assert.equal(figure?.busyShare, 0.5)
  assert.equal(computeStyle2018Rate(new Slices(1).columns(1_000), 0, 0), null)
})

test('rates per core, check and byte, by hand', () => {
  const counting = computeThroughputPerResource({
    committedPerSecond: 100,
    validators: 8,
    style2018: null,
    clientBytes: 336_000,
    committed: 2_000,
    resources: {
      ...resourcesSection,
      cpuSeconds: 50,
      signatureChecks: 10_000,
      networkSentBytes: 5e6,
      diskWrittenBytes: 2.5e6,
    },
  })
  assert.equal(counting.perValidatorPerSecond, 12.5)
  assert.equal(counting.perCorePerSecond, 50)
  assert.equal(counting.perCoreSecondUsed, 50)
  assert.equal(counting.perSignatureCheck, 0.25)
  assert.equal(counting.networkBytesPerTransaction, 2_000)
  assert.equal(counting.diskBytesPerTransaction, 1_000)
  assert.equal(counting.clientBytesPerTransaction, 168)
})

const METRICS = (factor: number, start: number) => `shardnet_process_start_time_seconds ${start}
shardnet_process_cpu_seconds_total{mode="user"} ${2 * factor}
shardnet_process_cpu_seconds_total{mode="system"} ${factor}
shardnet_network_sent_bytes_total{purpose="data"} ${1_000 * factor}
shardnet_network_sent_bytes_total{purpose="crossshard"} ${100 * factor}
shardnet_network_dropped_frames_total{purpose="data",reason="shaped"} ${5 * factor}
shardnet_signatures_kernel_live{kernel="webassembly"} 0
shardnet_signatures_kernel_live{kernel="native"} 1
shardnet_log_fsync_seconds_sum ${0.5 * factor}
shardnet_log_fsync_seconds_bucket{le="0.01"} ${90 * factor}
shardnet_log_fsync_seconds_bucket{le="+Inf"} ${100 * factor}
`

test('resource use is the difference of two readings, without validators that restarted', () => {
  const reading = (validator: number, factor: number, start: number) =>
    extractValidatorReading({ shard: 0, validator }, parseMetrics(METRICS(factor, start)))
  const at = (atMs: number, factor: number, starts: readonly number[]) => ({
    atMs,
    validators: [...starts.map((start, i) => reading(i, factor, start)), null],
    generatorCpuSeconds: factor,
    machineCpuSeconds: 10 * factor,
  })
  const readings = [at(0, 1, [7, 7]), at(5_000, 2, [7, 7]), at(20_000, 4, [7, 9])]
  const resources = measureResourceUse(readings, { fromMs: 4_000, toMs: 21_000 }, 2)
  assert.deepEqual(resources?.signatureKernels, ['native'])
  assert.deepEqual(
    [resources?.fromMs, resources?.toMs, resources?.validators, resources?.validatorsMissing],
    [5_000, 20_000, 1, 2],
  )
  assert.deepEqual(
    [resources?.cpuSeconds, resources?.networkSentBytes, resources?.machineCpuSeconds],
    [6, 2_200, 20],
  )
  assert.equal(resources?.networkDroppedFrames, 0, 'what a fault drops is no fault of the network')
  assert.equal(resources?.fsyncP99Ms, 10)
  assert.equal(measureResourceUse(readings.slice(0, 1), { fromMs: 0, toMs: 1 }, 2), null)
})

test('a skipped view counts once, however many validators of its shard saw it', () => {
  const readAt = (atMs: number, skipsByShard: readonly (readonly number[])[]) => ({
    atMs,
    validators: skipsByShard.flatMap((counts, shard) =>
      counts.map((skips, validator) => {
        const scrape = parseMetrics(`shardnet_consensus_skips_total{proposer="other"} ${skips}\n`)
        return extractValidatorReading({ shard, validator }, scrape)
      }),
    ),
    generatorCpuSeconds: 0,
    machineCpuSeconds: null,
  })
  const first = readAt(0, [
    [1, 1, 1, 1],
    [0, 0, 0, 0],
  ])
  const last = readAt(9_000, [
    [3, 37, 37, 37],
    [5, 5, 5, 5],
  ])
  assert.equal(measureResourceUse([first, last], { fromMs: 0, toMs: 9_000 }, 2)?.skips, 36 + 5)

  // Two validators swap shards and take their counts along.
  const swap = ({ validators, ...rest }: typeof last) => ({
    ...rest,
    validators: validators.map((each) =>
      each.validator === 1 ? { ...each, seatShard: 1 - each.shard } : each,
    ),
  })
  const later = readAt(18_000, [
    [13, 37, 47, 47],
    [5, 15, 5, 5],
  ])
  const readings = [first, last, swap({ ...last, atMs: 10_000 }), swap(later)]
  assert.equal(measureResourceUse(readings, { fromMs: 0, toMs: 18_000 }, 2)?.skips, 36 + 5 + 10)
})

/** A validator's count of skipped views and its present shard; null if it does not answer. */
type SkipCount = readonly [skips: number, seatShard?: number] | null

function countSkips(...rows: readonly (readonly SkipCount[])[]): number | undefined {
  const readings = rows.map((row, second) => ({
    atMs: second * 1_000,
    validators: row.map((count, validator) => {
      if (count === null) return null
      const [skips, seatShard = 0] = count
      const empty = extractValidatorReading({ shard: 0, validator }, parseMetrics(''))
      return { ...empty, skips, seatShard }
    }),
    generatorCpuSeconds: 0,
    machineCpuSeconds: null,
  }))
  return measureResourceUse(readings, { fromMs: 0, toMs: rows.length * 1_000 }, 2)?.skips
}

test('skipped views count once although validators miss a reading', () => {
  assert.equal(countSkips([[0], [0]], [null, null], [[40], [40]]), 40)
  assert.equal(countSkips([[0], [0]], [[10], null], [null, [20]], [[30], [30]]), 30)
})

test('skipped views count although every member of a shard has moved between two readings', () => {
  assert.equal(countSkips([[0], [0, 1]], [[7, 1], [7]]), 14)
})

test('a count of skipped views that falls does not make the figure negative', () => {
  assert.equal(countSkips([[9]], [[2]]), 0)
})

test('the wait after the last send does not widen the slices, and its latencies still count', () => {
  const slices = new Slices(1, 10_000)
  for (let timeMs = 0; timeMs < 10_000; timeMs += 50) {
    slices.offered(timeMs)
    const committedMs = timeMs < 9_000 ? timeMs + 100 : 300_000
    slices.committed(committedMs)
    slices.latency('inside', timeMs, committedMs)
  }
  slices.ended(200_000)
  const columns = slices.columns(10_000)
  assert.equal(columns.sliceMs, 250)
  assert.equal(
    columns.committed.reduce((sum, count) => sum + count, 0),
    180,
  )
  assert.equal(columns.backlog.at(-1), 20)
  assert.equal(
    columns.latency.reduce((sum, latency) => sum + latency.mergeKinds().count, 0),
    200,
  )
})

test('a block timestamp in the future gives no busy time, unless it is within the clock skew', () => {
  const proposedMs = 1_800_000_000_000
  const busy = [250, -20, -3_600_000].map((laterMs) =>
    measureMsSinceProposal(proposedMs, proposedMs + laterMs),
  )
  assert.deepEqual(busy, [250, 1, null])
})
