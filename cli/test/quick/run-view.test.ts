import assert from 'node:assert/strict'
import { test } from 'node:test'
import { elapsedText } from '../../src/view/run-view.ts'

test('progress shows the wait for the last transactions separately from the scheduled time', () => {
  assert.equal(elapsedText(5_000, 20_000), '5 s of 20 s')
  assert.equal(elapsedText(20_300, 20_000), '20 s of 20 s')
  assert.equal(elapsedText(70_000, 20_000), '20 s of 20 s, waiting 50 s for the last transactions')
})
