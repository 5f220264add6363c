import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { gunzipSync } from 'node:zlib'
import { renderJunit, renderMarkdownSummary } from '../../src/report/ci-files.ts'
import { compareRuns, Comparison } from '../../src/report/compare.ts'
import { renderReport } from '../../src/report/render-report.ts'
import { type LoadResult, RESULT_FORMAT } from '../../src/result/result.ts'
import {
  describeResultRefusal,
  parseStoredFigures,
  parseStoredResult,
} from '../../src/result/stored-result.ts'
import { withholdText } from '../../src/result/withheld.ts'
import { exampleResult } from '../example-result.ts'

/** The formats of releases, whose published JSON Schemas lie beside this file. */
const RELEASED = [7, 8]
/** More than any enum of a schema has values. */
const VARIANTS = 24
const STAGE_INDEXES = new Set(['stage', 'mainStage'])

interface Schema {
  readonly type?: string | readonly string[]
  readonly const?: unknown
  readonly enum?: readonly unknown[]
  readonly anyOf?: readonly Schema[]
  readonly properties?: Readonly<Record<string, Schema>>
  readonly items?: Schema
  readonly format?: string
  readonly pattern?: string
  readonly exclusiveMaximum?: number
}

const readFixture = (name: string) => readFileSync(new URL(name, import.meta.url))

/** Builds a value with every field of a schema. The variant chooses among the values of enums. */
function fill(schema: Schema, variant: number): unknown {
  const { anyOf, properties = {}, items = {}, format, pattern } = schema
  if (anyOf?.[0]) return fill(anyOf[0], variant)
  if (schema.enum) return schema.enum[variant % schema.enum.length]
  if ('const' in schema) return schema.const
  const [type] = [schema.type].flat()
  if (type === 'array') return Array.from({ length: 2 }, () => fill(items, variant))
  if (type === 'boolean') return variant % 2 === 0
  if (format === 'date') return '2027-01-01'
  if (format === 'date-time') return '2027-01-01T00:00:00.000Z'
  if (type === 'string') return pattern?.includes('{64}') ? 'a'.repeat(64) : '1'
  if (type !== 'object') return schema.exclusiveMaximum === 1 ? 0.5 : 1
  return Object.fromEntries(
    Object.entries(properties).map(([name, each]) => [
      name,
      STAGE_INDEXES.has(name) ? 0 : fill(each, variant),
    ]),
  )
}

function storedIn(format: number, variant = 0): Record<string, unknown> {
  const schema = JSON.parse(gunzipSync(readFixture(`result-${format}.schema.json.gz`)).toString())
  return fill(schema, variant) as Record<string, unknown>
}

function read(stored: object): LoadResult {
  const reading = parseStoredResult(JSON.stringify(stored))
  if (reading.kind !== 'read') assert.fail(describeResultRefusal(reading))
  return reading.result
}

function refuse(text: string): string {
  const reading = parseStoredResult(text)
  assert.ok(reading.kind !== 'read')
  return describeResultRefusal(reading)
}

for (const format of RELEASED) {
  test(`every field and value of format ${format} opens, and the verdict stays`, () => {
    for (let variant = 0; variant < VARIANTS; variant++) {
      const { chain, ...own } = storedIn(format, variant)
      const result = read(variant % 3 === 0 ? own : { ...own, chain })
      assert.deepEqual(result.verdict, own['verdict'])
      assert.deepEqual(read(result), result)
      const page = renderReport(result).replaceAll(/<script>.*?<\/script>/gs, '')
      for (const text of [page, renderMarkdownSummary(result), renderJunit(result)])
        assert.equal(/.{0,40}(?:undefined|NaN)/.exec(text)?.[0], undefined)
    }
  })
}

test('what format 7 lacks or measured in another way is absent, and shown so', () => {
  const result = read(storedIn(7))
  const { blockGaps, steadyState, resources, simulated, search, chain, resharding } = result
  const absent = [
    blockGaps,
    steadyState.latencyRiseMs,
    resources?.skips,
    simulated?.usage.coresMax,
    search?.knee?.carried,
    search?.overload?.backlogAfter,
    chain?.repeated,
    chain?.recovery?.lagging,
    resharding?.stages[0]?.latencySummary,
    result.configuration.workload.replay?.skipped.failed,
  ]
  assert.deepEqual(new Set(absent), new Set([undefined]))
  assert.equal(result.measuredInFormat, 7)
  assert.match(renderMarkdownSummary(result), /gaps between blocks not recorded/)
  assert.match(renderReport(result), /Views skipped<\/th>\s*<td[^>]*>–/)
  assert.match(renderReport(result), /the estimate was 1 to 1/)
})

test('a comparison warns of runs that were measured in different formats', () => {
  const warn = (result: LoadResult) =>
    compareRuns([{ name: 'a', result: read(storedIn(7)) }], [{ name: 'b', result }], {
      tolerance: 0.05,
    }).warnings.join()
  assert.match(warn(exampleResult()), /differ in the format/)
  assert.doesNotMatch(warn(read(storedIn(7, 1))), /differ in the format/)
})

test('options in plain text are the same load as their digests, and no other', () => {
  const run = (name: string, options: Record<string, string>, format = 8) => {
    const { configuration, ...rest } = exampleResult()
    const workload = { ...configuration.workload, settings: { options } }
    return {
      name,
      result: read({ ...rest, format, configuration: { ...configuration, workload } }),
    }
  }
  const same = run('same', { mode: 'hot', share: '0.5' })
  const other = run('other', { mode: 'cold', share: '0.5' })
  const after = [run('new', { share: '0.5', mode: withholdText('hot') }, RESULT_FORMAT)]
  const compare = (...before: (typeof same)[]) => compareRuns(before, after, { tolerance: 0.05 })
  assert.doesNotMatch(compare(same).warnings.join(), /workload|another testnet or load/)
  assert.match(compare(other).warnings.join(), /differ in workload/)
  assert.deepEqual(compare(other, same).before, ['same'])
  assert.deepEqual(same.result.configuration.workload.settings, {
    options: { mode: 'hot', share: '0.5' },
  })
})

test('a result that cannot be read is refused with the reason', () => {
  const changed = (fields: object) => JSON.stringify({ ...storedIn(7), ...fields })
  assert.match(refuse(changed({ format: 6 })), /format 7 or later, got the older format 6/)
  assert.match(refuse(changed({ format: RESULT_FORMAT + 1 })), /newer format \d+. Upgrade/)
  assert.match(refuse(changed({ events: 1 })), /format 7, got a damaged one \(events: /)
  assert.match(refuse(changed({ copies: -1 })), /damaged one \(copies: /)
  for (const text of ['', 'null', '{"format": 8', readFixture('comparison-5.json').toString()])
    assert.match(refuse(text), /the JSON of a result/)
})

test('figures of format 8 can be judged, and those without gaps between blocks cannot', () => {
  const kinds = RELEASED.map((format) => {
    const { verdict: _verdict, deviations: _all, safety: _safety, ...figures } = storedIn(format)
    return parseStoredFigures(JSON.stringify(figures)).kind
  })
  assert.deepEqual(kinds, ['tooOld', 'read'])
})

test('a comparison of format 5 fits the schema of today', () => {
  const stored: unknown = JSON.parse(readFixture('comparison-5.json').toString())
  assert.deepEqual(Comparison.parse(stored), stored)
})
