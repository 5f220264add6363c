import assert from 'node:assert/strict'
import { test } from 'node:test'
import { renderReport } from '../../src/report/render-report.ts'
import { loadResultOf } from '../../src/verdict/verdict.ts'
import { exampleFigures } from '../example-result.ts'

const EXAMPLE = exampleFigures({ events: [] })

/**
 * The result of 30 s at 100/s, in which shard 1 makes no block for `seconds` from second 10 on.
 * Its half of the load waits, and is then worked off at 100/s.
 */
function resultWithStall(seconds: number, faultSecond = 10) {
  const all = Array.from({ length: 45 }, (_, second) => second)
  const stood = (second: number) => Math.max(0, Math.min(seconds, second - 9))
  const backlog = all.map(
    (at) => Math.max(0, 50 * stood(at) - 100 * (at - 9 - stood(at))) * Math.sign(stood(at)),
  )
  const series = {
    ...EXAMPLE.series,
    ...{ intervalMs: 1_000, timeMs: all.map((second) => second * 1_000), backlog },
    committed: all.map((at) => 100 + (backlog[at - 1] ?? 0) - (backlog[at] ?? 0)),
    heights: all.map((at) => [at, at - stood(at)]),
  }
  const from = new Date(Date.parse(EXAMPLE.startedAt) + faultSecond * 1_000).toISOString()
  return loadResultOf({ ...EXAMPLE, series }, [{ kind: 'fault', from, until: from, text: 'kill' }])
}

test('a fault has its lowest rate, the time to the next block and the time to catch up', () => {
  const effects = [0, 8, 20].map((seconds) => resultWithStall(seconds).events[0]?.effect)
  // The last backlog drains only after the schedule has ended.
  assert.deepEqual(effects, [
    { lowestPerSecond: 100, nextBlockMs: 1_000, catchUpMs: 0 },
    { lowestPerSecond: 50, nextBlockMs: 9_000, catchUpMs: 12_000 },
    { lowestPerSecond: 50, nextBlockMs: null, catchUpMs: null },
  ])
  assert.match(renderReport(resultWithStall(8)), /50[.0]*\/s.*after 9\.00? s.*after 12\.0 s/s)
})

test('a fault at the start has no effect, since nothing tells the level before it', () => {
  assert.equal(resultWithStall(8, 0).events[0]?.effect, undefined)
})
