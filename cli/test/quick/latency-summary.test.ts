import assert from 'node:assert/strict'
import { test } from 'node:test'
import { exampleResult, exampleSearchResult } from '@shardnet/load-generator/testing'
import { summaryText } from '../../src/view/summary.ts'

test('a summary has the latency and the legs of each kind, unnamed if nothing crossed', () => {
  const mixed = exampleResult()
  const linesOf = (kinds: number): string[] => {
    const latency = { ...mixed.latency, byKind: mixed.latency.byKind.slice(0, kinds) }
    const text = summaryText({ ...mixed, latency }, process.stdout)
    const rows = /^Latency.*?(?=\nTransactions)/ms.exec(text)?.[0] ?? ''
    return rows
      .replaceAll(/[\d,.]+ ms/g, 'T')
      .replaceAll(/ +/g, ' ')
      .split('\n')
  }
  assert.deepEqual(linesOf(2), [
    'Latency p50 T p99 T inside a shard',
    ' p50 T p99 T across shards',
    'Mean by leg proposed T + executed T inside a shard',
    ' proposed T + executed T + relayed T + credited T across shards',
  ])
  assert.deepEqual(linesOf(1), ['Latency p50 T p99 T', 'Mean by leg proposed T + executed T'])
  assert.deepEqual(linesOf(0), ['Latency –'])
})

test('the trials of a search have the latency of each kind', () => {
  const text = summaryText(exampleSearchResult(), process.stdout)
  assert.match(text, /COMMITTED +P50 INSIDE +P99 INSIDE +P50 ACROSS +P99 ACROSS/)
  assert.match(text, /1,000\/s +140 ms +360 ms +400 ms +720 ms +met/)
})
