import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { hasTraceProblems, parseTrace } from '../src/workload/trace.ts'

const KINDS = ['payments', 'cells']

function problemsOf(text: string): string[] {
  const read = parseTrace(text, KINDS)
  assert.ok(hasTraceProblems(read))
  return read.map(({ line, expected, got }) => `${line}: ${expected}, got ${got}`)
}

test('a trace reads back what was written', () => {
  const rows = fc.array(
    fc.record({ gapMs: fc.integer({ min: 0, max: 10_000 }), kind: fc.constantFrom(0, 1) }),
    { minLength: 1, maxLength: 50 },
  )
  fc.assert(
    fc.property(rows, fc.constantFrom('\n', '\r\n'), fc.boolean(), (written, lineEnd, ends) => {
      let timeMs = 0
      const times = written.map(({ gapMs }) => (timeMs += gapMs / 8))
      const lines = written.map(({ kind }, i) => `${times[i]},${KINDS[kind]}`)
      const read = parseTrace(['timeMs,kind', ...lines, ...(ends ? [''] : [])].join(lineEnd), KINDS)
      assert.ok(!hasTraceProblems(read))
      assert.deepEqual([...read.timesMs], times)
      assert.deepEqual(
        [...read.kinds],
        written.map(({ kind }) => kind),
      )
    }),
  )
})

test('an empty trace, a missing header and every bad row are told with their lines, all at once', () => {
  assert.deepEqual(problemsOf(''), [
    '1: the header timeMs,kind, got ""',
    '2: at least one row, got ""',
  ])
  assert.deepEqual(problemsOf('timeMs,kind\n\n'), ['2: at least one row, got ""'])
  assert.deepEqual(
    problemsOf('time,kind\n5,payments\n4,cells\nsoon,payments\n6,swaps\n7\n8,cells,1\n-1,cells'),
    [
      '1: the header timeMs,kind, got "time,kind"',
      '3: timeMs at or after 5, the row before, got "4"',
      '4: timeMs a number of milliseconds, got "soon"',
      '5: kind one of payments, cells, got "swaps"',
      '6: kind one of payments, cells, got ""',
      '7: two columns, got "8,cells,1"',
      '8: timeMs a number of milliseconds, got "-1"',
    ],
  )
})

function rowsOf(text: string): readonly (readonly [number, string | undefined])[] {
  const read = parseTrace(text, KINDS)
  assert.ok(!hasTraceProblems(read), JSON.stringify(read))
  return Array.from(read.timesMs, (timeMs, row) => [timeMs, KINDS[read.kinds[row] ?? -1]])
}

test('traces are read as spreadsheets and scripts write them', () => {
  const expected = [
    [0, 'payments'],
    [12.5, 'cells'],
  ]
  for (const text of [
    '"timeMs","kind"\r\n"0","payments"\r\n"12.5","cells"\r\n',
    '\uFEFFtimeMs,kind\r\n0,payments\r\n12.5,cells',
    'timeMs,kind\r0,payments\r12.5,cells\r',
    'timeMs, kind\n0.0, payments\n\n1.25e1, "cells"\n\n',
  ])
    assert.deepEqual(rowsOf(text), expected)
  assert.deepEqual(
    rowsOf('timeMs,kind\n1e-05,cells\n.5,cells\n12.300000000000001,cells').map(([time]) => time),
    [0.00001, 0.5, 12.300000000000001],
  )
})

test('times of the clock are refused with what makes them times of a load', () => {
  for (const [first, second] of [
    ['1663707084', '1663707085'],
    ['1663707084000', '1663707085000'],
    ['2026-12-20T10:00:00Z', '2026-12-20T10:00:01Z'],
    ['10:00:00', '10:00:01'],
  ]) {
    const problems = problemsOf(`timeMs,kind\n${first},payments\n${second},payments\n`)
    assert.equal(problems.length, 1)
    assert.match(problems[0] ?? '', /^2: .*subtract the first time from all, and multiply seconds/)
  }
})

test('a file that is no trace is told in one sentence', () => {
  for (const text of ['{"a": 1}\n{"b": 2}\n', 'apiVersion: v1\nkind: Pod\n', 'a,b\n1,2\n3,4\n'])
    assert.deepEqual(problemsOf(text), [
      `1: the header timeMs,kind, got ${JSON.stringify(text.split('\n')[0])}`,
    ])
  assert.equal(problemsOf('timeMs,kind\n1,swap\n2,swap\n').length, 1)
  assert.match(problemsOf('timeMs,kind\n"0"5,payments')[0] ?? '', /a number of milliseconds/)
})

test('a quote that is never closed is told with its line', () => {
  assert.deepEqual(problemsOf('timeMs,kind\n1,cells\n2,"cells\n3,cells\n'), [
    '3: timeMs a number of milliseconds and a kind, each with two quotes or none, got a stray quote',
  ])
  assert.match(problemsOf('timeMs,kind\n\n1,cells\n\n\n2,"cells\n3,cells\n').join(), /^6: /)
})

test('reading stops after a hundred problems', () => {
  const problems = problemsOf(`timeMs,kind\n${'1,cells,more\n'.repeat(200)}2,"cells`)
  assert.equal(problems.length, 100)
  assert.match(problems.at(-1) ?? '', /^101: two columns/)
})
