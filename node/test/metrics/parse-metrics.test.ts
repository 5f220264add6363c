import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseMetrics } from '../../src/host/metrics/parse-metrics.ts'

test('values may be infinite, NaN or have an exponent', () => {
  const scrape = parseMetrics('# HELP a b\na +Inf\na -Inf\na NaN\na 1.5e+03\n')
  assert.deepEqual(
    scrape.samples('a').map(({ value }) => value),
    [Infinity, -Infinity, Number.NaN, 1_500],
  )
})

test('label values may hold commas, braces and escaped quotes', () => {
  const [sample] = parseMetrics(String.raw`a{x="1,}",y="q\"z\\",le="+Inf"} 2`).samples('a')
  assert.deepEqual(Object.fromEntries(sample?.labels ?? []), {
    x: '1,}',
    y: String.raw`q\"z\\`,
    le: '+Inf',
  })
})
