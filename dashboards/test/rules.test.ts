import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { allBoards } from '../src/boards/all-boards.ts'
import { renderDashboard } from '../src/boards/board.ts'
import { exportedSeries, exporters } from '../src/catalogues.ts'
import { renderMetricsPage } from '../src/docs/metrics-page.ts'
import { listBoardQueries, type LintedBoard } from '../src/lint/linted.ts'
import { lintQuerySyntax, lintLabelMatchers, lintSeriesNames } from '../src/lint/query-rules.ts'
import { analysePromql } from '../src/promql/analyse.ts'
import { buildAlerts } from '../src/rules/alerts.ts'
import { renderAlertRuleFile } from '../src/rules/rule-files.ts'
import { givenSeries } from '../src/rules/state-rules.ts'
import { levelLabels, parseRuleLevel } from '../src/rules/recording-rule.ts'
import { buildRecordingGroups } from '../src/rules/recording-rules.ts'

const root = join(import.meta.dirname, '../..')
const groups = buildRecordingGroups()
const rules = groups.flatMap((group) => group.rules)
const ruleQueries = rules.map(({ record, expression }) => ({ where: record, expression }))
const alertQueries = buildAlerts().map(({ name, expression }) => ({ where: name, expression }))

/** Metrics for a query by hand, without their prefix. */
const DETAILS = `
  batches_coded_total consensus_votes_total crossshard_bundles_total
  epoch_start_height evm_height evm_work_total load_paused load_sent_transactions_total
  log_first_height log_parts network_received_frames_total network_sent_frames_total
  process_validators signatures_checked_total testnet_price_per_hour_dollars`
  .trim()
  .split(/\s+/)

describe('recording rules', () => {
  test('are PromQL over series and labels that exist', () => {
    assert.deepEqual(lintQuerySyntax(ruleQueries), [])
    assert.deepEqual(lintSeriesNames(ruleQueries), [])
    assert.deepEqual(lintLabelMatchers(ruleQueries), [])
  })

  test('have names of the form level:metric:operation, each once', () => {
    const names = rules.map(({ record }) => record)
    assert.equal(new Set(names).size, names.length)
    for (const name of names) {
      assert.match(name, /^[a-z]+:shardnet_[a-z_]+:[a-z0-9_]+$/)
      assert.ok(parseRuleLevel(name) !== undefined, name)
    }
  })

  test('read only what an earlier rule recorded, or their own last value', () => {
    const seen = new Set<string>(Object.values(givenSeries).map(({ record }) => record))
    for (const { record, expression } of rules) {
      seen.add(record)
      for (const { metric } of analysePromql(expression).selectors)
        assert.ok(!metric.includes(':') || seen.has(metric), `${record} reads ${metric} too early`)
    }
  })

  test('aggregate to the labels of their level', () => {
    for (const { record, expression } of rules) {
      const level = parseRuleLevel(record)
      if (level === undefined || level === 'instance') continue
      const first = /\bby \(([^)]*)\)/.exec(expression)?.[1]?.split(', ')
      // A rule without an aggregation of its own is made of recorded series.
      if (first === undefined) continue
      for (const label of levelLabels[level])
        assert.ok(first.includes(label), `${record}: ${label}`)
    }
  })
})

describe('another pace', () => {
  const withoutTimes = (text: string): string => text.replace(/\b\d+[smh]\b/g, 'TIME')

  test('of alerts changes their windows and durations, but no threshold', () => {
    const quick = buildAlerts({ short: '3s', long: '9s', trend: '8s' })
    assert.notDeepEqual(quick, buildAlerts())
    const reported = (each: ReturnType<typeof buildAlerts>) =>
      each.map((alert) => ({ ...alert, for: '', expression: withoutTimes(alert.expression) }))
    assert.deepEqual(reported(quick), reported(buildAlerts()))
  })

  test('of recording rules changes their windows and nothing else', () => {
    const quick = buildRecordingGroups({ silence: '7s', now: '3s', steady: '9s' })
    assert.notDeepEqual(quick, groups)
    assert.equal(withoutTimes(JSON.stringify(quick)), withoutTimes(JSON.stringify(groups)))
  })
})

describe('alerts', () => {
  test('are PromQL over series and labels that exist', () => {
    assert.deepEqual(lintQuerySyntax(alertQueries), [])
    assert.deepEqual(lintSeriesNames(alertQueries), [])
    assert.deepEqual(lintLabelMatchers(alertQueries), [])
  })

  test('have unique names, a duration, a summary with labels and a description', () => {
    const names = buildAlerts().map(({ name }) => name)
    assert.equal(new Set(names).size, names.length)
    for (const alert of buildAlerts()) {
      assert.match(alert.name, /^Shardnet[A-Z][A-Za-z]+$/)
      assert.match(alert.for, /^\d+[smh]$/)
      assert.match(alert.summary, /\{\{ (?:with )?\$labels\.\w+ \}\}/, alert.name)
      assert.match(alert.description, /^[A-Z].*\.$/s, alert.name)
    }
  })

  test('page only for a stalled shard or resharding, a broken link and a failed safety check', () => {
    const pages = buildAlerts().filter(({ severity }) => severity === 'page')
    assert.deepEqual(
      pages.map(({ name }) => name),
      [
        'ShardnetShardNotCommitting',
        'ShardnetSafetyCheckFailed',
        'ShardnetReshardingStuck',
        'ShardnetLinkDown',
      ],
    )
  })
})

describe('runbooks', () => {
  const sections = readFileSync(join(root, 'docs/how-to/runbooks.md'), 'utf8')
    .split(/^## /m)
    .slice(1)

  test('are one for each alert, under the anchor that the alert links to', () => {
    const titles = sections.map((section) => section.slice(0, section.indexOf('\n')))
    assert.deepEqual(
      titles,
      buildAlerts().map(({ name }) => name),
    )
    assert.deepEqual(
      renderAlertRuleFile(buildAlerts()).match(/(?<=runbook_url: ).*/g),
      titles.map((title) => `docs/how-to/runbooks.md#${title.toLowerCase()}`),
    )
  })

  for (const { name, severity } of buildAlerts()) {
    test(`explain what to do about ${name}`, () => {
      const text = sections.find((section) => section.startsWith(`${name}\n`)) ?? ''
      assert.ok(text.includes(`Severity: ${severity}`), 'its severity')
      assert.match(text, /^- .*(?:\n {2}.*)*`/m, 'a command or a series to look at')
      assert.match(text, /^1\. .*^2\. /ms, 'steps in their order')
    })
  }
})

describe('metrics', () => {
  test('each is documented with its meaning', () => {
    const page = renderMetricsPage(groups)
    for (const { metrics } of exporters)
      for (const { name, help } of metrics)
        assert.ok(new RegExp(`\`${name}[\`{]`).test(page) && page.includes(help), name)
    for (const { record } of rules) assert.ok(page.includes(`\`${record}\``), record)
  })

  test('each is used by a dashboard or a rule, or is listed here with a reason', () => {
    const unseen = new Map([
      ['shardnet_batches_made_total', 'its count stands in batches_size_transactions'],
      ['shardnet_batches_received_total', 'refusals show in refused messages; kept for questions'],
      ['shardnet_log_fsyncs_total', 'the count of log_fsync_seconds'],
      ['shardnet_log_written_bytes_total', 'log_used_bytes shows the growth'],
      ['shardnet_signatures_batch_size', 'for tuning the kernel, by hand'],
      ['shardnet_signatures_check_seconds', 'for tuning the kernel, by hand'],
      ['shardnet_signatures_cpu_seconds_total', 'for the bottleneck of a report'],
      ['shardnet_process_cpu_wait_seconds_total', 'for a report; boards show cpu_wait_ratio'],
      ['shardnet_signatures_kernel_live', 'a fact, not a measurement'],
      ['shardnet_signatures_vector_disabled', 'the log has it as an error, with the reason'],
      ['shardnet_rpc_request_seconds', 'people wait for it, testnets do not'],
      ['shardnet_rpc_acknowledged_transactions_total', 'for comparing with submitted, by hand'],
      ['shardnet_process_heap_used_bytes', 'part of resident_bytes'],
      ['shardnet_process_external_bytes', 'part of resident_bytes'],
      ...DETAILS.map((name) => [`shardnet_${name}`, 'a detail of what a panel shows'] as const),
    ])
    const boards: readonly LintedBoard[] = allBoards.map((board) =>
      JSON.parse(JSON.stringify(renderDashboard(board))),
    )
    const read = new Set(
      [...ruleQueries, ...alertQueries, ...boards.flatMap(listBoardQueries)].flatMap(
        ({ expression }) =>
          analysePromql(expression).selectors.map(
            ({ metric }) => exportedSeries.get(metric)?.name ?? metric,
          ),
      ),
    )
    const names = exporters.flatMap(({ metrics }) => metrics.map(({ name }) => name))
    assert.deepEqual(new Set(names.filter((name) => !read.has(name))), new Set(unseen.keys()))
  })
})

test('the parser names what an expression reads', () => {
  const { selectors, errors } = analysePromql(
    'sum by (shard) (rate(a_total{shard=~"$shard", vote!="skip"}[$__rate_interval])) / b',
  )
  assert.deepEqual(errors, [])
  assert.deepEqual(selectors, [
    {
      metric: 'a_total',
      matchers: [
        { label: 'shard', operator: '=~', value: '$shard' },
        { label: 'vote', operator: '!=', value: 'skip' },
      ],
      range: '$__rate_interval',
      function: 'rate',
    },
    { metric: 'b', matchers: [], range: null, function: null },
  ])
  assert.ok(analysePromql('rate(a[5m]').errors.length > 0)
})
