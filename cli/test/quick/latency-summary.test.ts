import assert from 'node:assert/strict'
import { test } from 'node:test'
import { stripVTControlCharacters } from 'node:util'
import { judgeRun } from '@shardnet/load-generator'
import {
  exampleFigures,
  exampleResult,
  exampleSearchResult,
} from '@shardnet/load-generator/testing'
import { formatResultSummary } from '../../src/view/summary.ts'
import { unwrapped } from '../local-testnet.ts'

test('a summary has the latency of each kind, unnamed if nothing crossed', () => {
  const mixed = exampleResult()
  const linesOf = (kinds: number): string[] => {
    const latency = { ...mixed.latency, byKind: mixed.latency.byKind.slice(0, kinds) }
    const text = formatResultSummary({ ...mixed, latency }, process.stdout)
    const rows = /^Latency.*?(?=\nTransactions)/ms.exec(text)?.[0] ?? ''
    return rows
      .replaceAll(/[\d,.]+ ms/g, 'T')
      .replaceAll(/ +/g, ' ')
      .split('\n')
  }
  assert.deepEqual(linesOf(2), ['Latency p50 T p99 T inside a shard', ' p50 T p99 T across shards'])
  assert.deepEqual(linesOf(1), ['Latency p50 T p99 T'])
  assert.deepEqual(linesOf(0), ['Latency –'])
})

test('the trials of a search have the latency of each kind', () => {
  const text = formatResultSummary(exampleSearchResult(), process.stdout)
  assert.match(text, /COMMITTED +P50 INSIDE +P99 INSIDE +P50 ACROSS +P99 ACROSS/)
  assert.match(text, /1,000\/s +140 ms +360 ms +400 ms +720 ms +met/)
})

test('a summary begins with the verdict, omits zeros, and wraps what is unusual at 100 columns', () => {
  const result = exampleResult()
  const reason = 'One reason is long. '.repeat(12).trim()
  const counts = { ...result.counts, failed: 0, refused: 0, expired: 0, lost: 3, unobserved: 0 }
  const verdict = { ...result.verdict, kind: 'failed' as const, reasons: [reason] }
  const text = stripVTControlCharacters(
    formatResultSummary({ ...result, counts, verdict }, process.stdout),
  )
  assert.ok(unwrapped(text).startsWith(`Verdict       FAILED: ${reason}\nCommitted `), text)
  assert.match(text, /^Transactions .* cross-shard\), 3 lost$/m)
  assert.deepEqual(
    text.split('\n').filter(({ length }) => length > 100),
    [],
  )
})

test('a summary marks each figure in doubt, and says what PASSED does not cover', () => {
  const result = exampleResult({ copies: 0.5 })
  const steadyState = { ...result.steadyState, kind: 'notSteady' as const }
  const text = formatResultSummary({ ...result, steadyState }, process.stdout)
  assert.match(stripVTControlCharacters(text), /^Verdict +PASSED, safety not checked$/m)
  assert.match(unwrapped(text), /^Committed .*, not steady \(.*; 50 % more sent as copies\)$/m)
  assert.match(text, /^Latency .*, not steady$/m)
})

test('a rate of zero beside committed transactions is explained', () => {
  const textOf = (committedPerSecond: number) =>
    unwrapped(formatResultSummary({ ...exampleResult(), committedPerSecond }, process.stdout))
  assert.match(textOf(0), /offered for [^;]+; all commits came before or after that time/)
  assert.doesNotMatch(textOf(1), /all commits/)
})

test('a summary says once why a run was not steady, and advises only if a criterion asks', () => {
  const { steadyState, configuration } = exampleFigures()
  for (const kind of ['notSteady', 'unknown'] as const)
    for (const [steady, interrupted] of [
      [false, false],
      [true, false],
      [true, true],
    ] as const) {
      const figures = exampleFigures({
        interrupted,
        steadyState: { ...steadyState, kind, reasons: ['because'] },
        configuration: {
          ...configuration,
          criteria: {
            ...configuration.criteria,
            committedPerSecondMin: null,
            p99MaxMs: null,
            steady,
          },
        },
      })
      const text = formatResultSummary(judgeRun(figures), process.stdout)
      const times = kind === 'unknown' && !steady ? undefined : 1
      assert.equal(text.match(/because/g)?.length, times, text)
    }
})
