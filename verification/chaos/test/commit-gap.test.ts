import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { commitGapAfter, type ShardSample } from '../src/faults/commit-gap.ts'

/** Validator 2 of 4 is gone at 1,000 ms: of the views from 8 on, its turn is 10. */
const exit = { atMs: 1_000, validator: 2, size: 4 }

function pollOf(atMs: number, view: number, height: number, blockView: number): ShardSample {
  return { atMs, view, block: { height, view: blockView } }
}

test('the commit gap is measured at the missed turn, not at a block that was already in flight', () => {
  const polled = [
    pollOf(1_010, 8, 40, 6),
    pollOf(1_200, 9, 41, 7),
    pollOf(1_500, 10, 43, 9),
    pollOf(3_400, 10, 43, 9),
    pollOf(3_700, 12, 43, 9),
    pollOf(3_900, 13, 44, 11),
  ]
  assert.deepEqual(commitGapAfter(exit, polled), { turn: 10, gapMs: 2_400 })
})

test('the commit gap is null until a block of the missed turn or a later view commits', () => {
  assert.equal(commitGapAfter(exit, []), null)
  const polled = [pollOf(1_010, 8, 40, 6), pollOf(1_500, 10, 43, 9), pollOf(3_700, 12, 43, 9)]
  assert.equal(commitGapAfter(exit, polled), null)
})

test('a validator that restarts before its turn causes only an ordinary commit gap', () => {
  const polled = [pollOf(1_010, 8, 40, 6), pollOf(1_300, 10, 42, 9), pollOf(1_450, 11, 43, 10)]
  assert.deepEqual(commitGapAfter(exit, polled), { turn: 10, gapMs: 300 })
})

test('for a validator that exits in its own view, the commit gap covers that view and its next turn', () => {
  const polled = [
    pollOf(1_010, 10, 40, 9),
    pollOf(3_300, 12, 41, 11),
    pollOf(3_500, 14, 43, 13),
    pollOf(4_600, 16, 44, 15),
  ]
  assert.deepEqual(commitGapAfter(exit, polled), { turn: 14, gapMs: 2_300 })
})

test('the missed turn is within one round, the gap fits the polled period, and later polls change neither', async () => {
  const steps = fc.array(
    fc.record({ afterMs: fc.integer({ min: 1, max: 3_000 }), views: fc.nat(3), blocks: fc.nat(3) }),
    { minLength: 1, maxLength: 40 },
  )
  const property = fc.property(fc.nat(1_000), fc.nat(3), steps, (from, validator, drawn) => {
    let atMs = exit.atMs
    let view = from
    let height = 5
    const polled = drawn.map(({ afterMs, views, blocks }) => {
      atMs += afterMs
      view += views
      height += blocks
      return pollOf(atMs, view + 1, height, view)
    })
    const gap = commitGapAfter({ ...exit, validator }, polled)
    if (gap === null) return
    const { turn, gapMs } = gap
    const first = polled[0]?.view ?? assert.fail()
    assert.equal(turn % 4, validator)
    assert(turn > first && turn <= first + 4)
    assert(gapMs > 0 && gapMs <= atMs - exit.atMs)
    const later = pollOf(atMs + 60_000, view + 40, height + 1, view + 40)
    assert.deepEqual(commitGapAfter({ ...exit, validator }, [...polled, later]), gap)
  })
  await fc.assert(property)
})
