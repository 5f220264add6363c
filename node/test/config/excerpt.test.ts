import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { formatJsonExcerpt } from '../../src/config/excerpt.ts'

test('an excerpt is the JSON of a value, truncated only if it exceeds the limit', async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      const text = JSON.stringify(value)
      const expected = text.length <= 60 ? text : `${text.slice(0, 59)}…`
      assert.equal(formatJsonExcerpt(value, 60), expected)
    }),
  )
})

test('an excerpt of an infinite value visits no more values than it shows', () => {
  let walked = 0
  const endless = (): object => ({
    get a(): object {
      walked++
      return [endless(), endless()]
    },
  })
  assert.equal(formatJsonExcerpt(endless(), 60).length, 60)
  assert.ok(walked <= 60, `${walked} values`)
})
