import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import {
  parseRpcRequestJson,
  REQUEST_DEPTH_MAX,
  REQUEST_VALUES_MAX,
} from '../../src/host/rpc/request-json.ts'

/**
 * Levels of lists and objects, and how many values there are at most: an object's empty list of
 * fields counts as one.
 */
function shapeOf(value: unknown): { depth: number; values: number } {
  if (typeof value !== 'object' || value === null) return { depth: 0, values: 1 }
  const parts = Object.values(value).map(shapeOf)
  return {
    depth: 1 + Math.max(0, ...parts.map(({ depth }) => depth)),
    values:
      1 +
      Math.max(
        1,
        parts.reduce((sum, { values }) => sum + values, 0),
      ),
  }
}

test('parseRpcRequestJson reads JSON within its bounds unchanged, and refuses JSON that is nested too deeply', async () => {
  const strings = fc.string({
    unit: fc.constantFrom('[', ']', '{', '"', '\\', ',', 'a', 'é', '\n'),
  })
  const { tree } = fc.letrec((tie) => ({
    tree: fc.oneof({ maxDepth: 7 }, strings, fc.integer(), tie('list'), tie('object')),
    list: fc.array(tie('tree'), { maxLength: 5 }),
    object: fc.dictionary(strings, tie('tree'), { maxKeys: 5 }),
  }))
  await fc.assert(
    fc.property(tree, (value) => {
      const parsed = parseRpcRequestJson(Buffer.from(JSON.stringify(value)))
      const { depth, values } = shapeOf(value)
      const isSmall = depth <= REQUEST_DEPTH_MAX && values <= REQUEST_VALUES_MAX
      if (isSmall)
        assert.deepEqual(parsed, { kind: 'value', value: JSON.parse(JSON.stringify(value)) })
      else if (depth > REQUEST_DEPTH_MAX) assert.equal(parsed.kind, 'excessive')
    }),
    { numRuns: 1_000 },
  )
})

test('a list of more values than any request has is refused, as is a string without an end', () => {
  const list = (length: number): Buffer => Buffer.from(JSON.stringify(Array(length).fill(0)))
  assert.equal(parseRpcRequestJson(list(REQUEST_VALUES_MAX - 1)).kind, 'value')
  assert.equal(parseRpcRequestJson(list(REQUEST_VALUES_MAX)).kind, 'excessive')
  assert.equal(parseRpcRequestJson(Buffer.from(`"${'\\\\'.repeat(50_000)}`)).kind, 'malformed')
})
