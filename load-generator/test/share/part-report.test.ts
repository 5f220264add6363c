import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { measureScheduleAdherence, worstAdherence } from '../../src/analysis/generator-limit.ts'
import { TallyShape } from '../../src/runs/tally-shape.ts'
import type { Completion } from '../../src/counting/final-status.ts'
import { Tally } from '../../src/counting/tally.ts'

interface Sent extends Completion {
  readonly sentMs: number
  readonly generator: number
}

const GENERATORS = 3
const SHARDS = 2
const RUN_MS = 40_000

const sent: fc.Arbitrary<Sent> = fc
  .record({
    generator: fc.nat({ max: GENERATORS - 1 }),
    payerShard: fc.nat({ max: SHARDS - 1 }),
    crossShard: fc.boolean(),
    isDeal: fc.boolean(),
    scheduledMs: fc.double({ min: 0, max: RUN_MS, noNaN: true }),
    lateMs: fc.double({ min: 0, max: 50, noNaN: true }),
    takesMs: fc.double({ min: 1, max: 5_000, noNaN: true }),
    status: fc.constantFrom<Completion['status']>(
      { kind: 'committed' },
      { kind: 'committed' },
      { kind: 'failed', code: 'INSUFFICIENT' },
      { kind: 'refused', code: 'TOO_LARGE' },
      { kind: 'refused', code: 'the long error of another chain '.repeat(6) },
      { kind: 'expired' },
      { kind: 'lost' },
    ),
  })
  .map(({ lateMs, takesMs, ...rest }) => {
    const sentMs = rest.scheduledMs + lateMs
    return { ...rest, sentMs, nowMs: sentMs + takesMs }
  })

function figuresOf({ each }: Tally['latency']) {
  return each.map(({ kind, histogram }) => [kind, histogram.summary(), histogram.bins()])
}

function tallyOf(some: readonly Sent[]): Tally {
  const tally = new Tally(SHARDS, { fromMs: 0, toMs: RUN_MS })
  for (const each of some) {
    tally.onScheduled(each.scheduledMs)
    tally.onSent(each.payerShard, each.scheduledMs, each.sentMs)
    tally.clientBytes += 150
    tally.onFinalStatus(each)
  }
  return tally
}

test('what several generators counted adds up to what one would have counted, through JSON', async () => {
  await fc.assert(
    fc.property(fc.array(sent, { maxLength: 300 }), (all) => {
      const one = tallyOf(all)
      const parts = Array.from({ length: GENERATORS }, (_, generator) =>
        tallyOf(all.filter((each) => each.generator === generator)),
      )
      const [sum, ...others] = parts
      assert.ok(sum !== undefined)
      for (const other of others)
        sum.add(TallyShape.parse(JSON.parse(JSON.stringify(other.record()))))
      assert.deepEqual(sum.record().counts, one.record().counts)
      assert.deepEqual(sum.failedByCode, one.failedByCode)
      assert.deepEqual(sum.stage.sentByShard, one.stage.sentByShard)
      assert.deepEqual(figuresOf(sum.latency), figuresOf(one.latency))
      assert.deepEqual(sum.lateness.summary(), one.lateness.summary())
      const slices = (tally: Tally) => {
        const { latency, blocks: _blocks, ...columns } = tally.stage.slices.columns(RUN_MS)
        return { ...columns, latency: latency.map(figuresOf) }
      }
      assert.deepEqual(slices(sum), slices(one))
      const series = (tally: Tally) => {
        const { heights: _heights, inFlight: _inFlight, ...columns } = tally.series.columns()
        return columns
      }
      assert.deepEqual(series(sum), series(one))
    }),
  )
})

test('one late generator makes the whole run generator-limited, even if the others keep up', () => {
  const held = tallyOf([])
  for (let i = 0; i < 10_000; i++) held.onSent(0, i, i)
  const late = tallyOf([])
  for (let i = 0; i < 100; i++) late.onSent(0, i, i + 400)
  const { reasons, latenessP99Ms } = worstAdherence([
    measureScheduleAdherence(held),
    measureScheduleAdherence(late),
  ])
  assert.equal(reasons.length, 1)
  assert.match(
    reasons[0] ?? '',
    /^generator 1 of 2: 1 % of the transactions were sent more than 400 ms late/,
  )
  assert.ok((latenessP99Ms ?? 0) >= 400)
  held.add(late.record())
  assert.deepEqual(measureScheduleAdherence(held).reasons, [], 'all together would hide it')
})
