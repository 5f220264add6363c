import assert from 'node:assert/strict'
import { test } from 'node:test'
import { renderReport } from '@shardnet/load-generator'
import { exampleSearchResult } from '@shardnet/load-generator/testing'
import { must } from '@shardnet/protocol/primitives'
import { formatSearchResult } from '../../src/view/search-text.ts'

test('a search that could not try a higher rate gives the knee no upper bound', () => {
  const result = exampleSearchResult()
  const found = must(result.search, 'the example is a search')
  assert.match(
    formatSearchResult(found),
    /Highest rate +6,250\/s committed: 6,300\/s were carried, and 6,500\/s missed/,
  )
  for (const limit of ['ceiling', 'generator'] as const) {
    const search = { ...found, limit }
    assert.match(formatSearchResult(search), /Highest rate +at least 6,250\/s committed/)
    assert.match(renderReport({ ...result, search }), /At least 6,250 committed per second, with/)
  }
})
