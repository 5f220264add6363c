import assert from 'node:assert/strict'
import { test } from 'node:test'
import { memoize } from '../../src/primitives/memoize.ts'

test('a value is computed once for an object, and again for an equal one', () => {
  const copyOf = memoize((key: { height: number }) => ({ ...key }))
  const key = { height: 1 }
  assert.equal(copyOf(key), copyOf(key))
  assert.notEqual(copyOf(key), copyOf({ ...key }))
})

test('a value of another context is replaced, and never returned', () => {
  const at = memoize(
    (key: object, epoch: number) => ({ ...key, epoch }),
    (known, epoch) => known.epoch === epoch,
  )
  const key = {}
  assert.equal(at(key, 1), at(key, 1))
  assert.deepEqual([at(key, 2), at(key, 1)], [{ epoch: 2 }, { epoch: 1 }])
})
