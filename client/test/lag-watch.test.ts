import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LagWatch } from '../src/lag-watch.ts'

/** The verdicts after each pair of a validator's height and the confirmed one, 200 ms apart. */
function judge(...heights: readonly (readonly [own: number, confirmed: number])[]): string {
  const lags = new LagWatch<string>()
  const verdicts = heights.map(([own, confirmed], step) => {
    lags.observe('a', own, confirmed, 200 * step)
    return lags.isBehind('a') ? 'B' : '-'
  })
  return verdicts.join('')
}

test('a validator that stands still while its shard commits is behind until it has caught up', () => {
  assert.equal(judge([5, 5], [5, 6], [5, 7], [5, 8], [7, 9], [9, 10]), '---BB-')
})

test('a stalled shard, one late block and a steady distance leave nobody behind', () => {
  assert.equal(judge([5, 5], [5, 5], [5, 5], [5, 5]), '----')
  assert.equal(judge([5, 6], [5, 6], [5, 6], [5, 6]), '----')
  assert.equal(judge([1, 5], [2, 6], [3, 7], [4, 8]), '----')
})
