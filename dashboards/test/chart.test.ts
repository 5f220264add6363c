import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { parse } from 'yaml'
import { allBoards } from '../src/boards/all-boards.ts'
import { exporters } from '../src/catalogues.ts'
import { ChartValues } from '../src/chart/values-schema.ts'
import { givenSeries } from '../src/rules/state-rules.ts'
import { levelLabels } from '../src/rules/recording-rule.ts'

const chart = join(import.meta.dirname, '../../charts/shardnet-monitoring')
const textOf = (path: string): string => readFileSync(join(chart, path), 'utf8')
const templates = readdirSync(join(chart, 'templates')).map((name) => textOf(`templates/${name}`))

test('the default values are complete and match the schema', () => {
  const values: unknown = parse(textOf('values.yaml'))
  assert.deepEqual(ChartValues.parse(values), values)
})

test('values that the chart does not know are refused', () => {
  const values: Record<string, unknown> = parse(textOf('values.yaml'))
  for (const wrong of [
    { ...values, clusters: [] },
    { ...values, scrape: { interval: 'often' } },
    { ...values, budget: -1 },
    { ...values, podMonitor: { enabled: true, labels: {} } },
  ])
    assert.equal(ChartValues.safeParse(wrong).success, false)
})

test('every value is used by a template', () => {
  const used = templates.join('\n')
  const values: Record<string, unknown> = parse(textOf('values.yaml'))
  for (const name of Object.keys(values)) assert.ok(used.includes(`.Values.${name}`), name)
})

test('the chart records the series that rules expect from it, and scrapes every exporter', () => {
  const helpers = textOf('templates/_helpers.tpl')
  for (const { record } of Object.values(givenSeries))
    assert.ok(helpers.includes(`record: ${record}\n`), record)
  const { jobs, labels } = parse(textOf('generated/scrape.yaml')) as {
    readonly jobs: readonly { readonly name: string }[]
    readonly labels: object
  }
  assert.deepEqual(
    jobs.map(({ name }) => name),
    exporters.map(({ job }) => job),
  )
  // Each series tells its testnet from others of that name: by these, all recorded ones are taken
  // together.
  const given = new Set([...Object.keys(labels), 'job', 'cluster'])
  for (const label of Object.values(levelLabels).flat()) assert.ok(given.has(label), label)
})

test('every board is in the chart, and nothing else', () => {
  assert.deepEqual(
    readdirSync(join(chart, 'generated/dashboards')).toSorted(),
    allBoards.map(({ uid }) => `${uid}.json`).toSorted(),
  )
})
