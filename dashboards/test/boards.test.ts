import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { allBoards } from '../src/boards/all-boards.ts'
import { type Board, renderDashboard } from '../src/boards/board.ts'
import { statPanel } from '../src/boards/panel.ts'
import {
  lintDataSources,
  lintPanelIds,
  lintLayout,
  lintBoardTexts,
  lintUnits,
  lintVariables,
} from '../src/lint/board-rules.ts'
import { listBoardQueries, type LintedBoard, type LintedPanel } from '../src/lint/linted.ts'
import { lintUnmeasuredPanelValues, lintStatPanels } from '../src/lint/panel-rules.ts'
import {
  lintGenerationLabels,
  lintRateUsage,
  lintRateIntervals,
  lintSelectorVariables,
  lintQuerySyntax,
  lintLabelMatchers,
  lintSeriesNames,
} from '../src/lint/query-rules.ts'
import { levelLabels } from '../src/rules/recording-rule.ts'

/** As Grafana reads them: through JSON, whatever the SDK's types say. */
const boards: readonly LintedBoard[] = allBoards.map((board) =>
  JSON.parse(JSON.stringify(renderDashboard(board))),
)

describe('every dashboard', () => {
  const boardRules = {
    dataSourceProblems: lintDataSources,
    idProblems: lintPanelIds,
    layoutProblems: lintLayout,
    variableProblems: lintVariables,
    textProblems: lintBoardTexts,
    unitProblems: lintUnits,
    tileProblems: lintStatPanels,
    madeUpValueProblems: lintUnmeasuredPanelValues,
  }
  const queryRules = {
    syntaxProblems: lintQuerySyntax,
    unknownSeriesProblems: lintSeriesNames,
    unknownLabelProblems: lintLabelMatchers,
    selectorProblems: lintSelectorVariables,
    rateIntervalProblems: lintRateIntervals,
    kindProblems: lintRateUsage,
    generationProblems: lintGenerationLabels,
  }
  for (const [name, rule] of Object.entries(boardRules))
    test(`has no ${name}`, () => assert.deepEqual(boards.flatMap(rule), []))
  for (const [name, rule] of Object.entries(queryRules))
    test(`has no ${name} in its queries`, () =>
      assert.deepEqual(
        boards.flatMap((board) => rule(listBoardQueries(board))),
        [],
      ))

  test('tells testnets of one name in two namespaces apart in its legends', () => {
    const named = boards
      .flatMap(listBoardQueries)
      .filter(({ legend }) => legend?.includes('{{testnet}}'))
    assert.ok(named.length > 0)
    for (const { where, legend = '', expression } of named) {
      assert.match(legend, /\{\{namespace\}\}/, where)
      for (const grouping of expression.match(/\bby \([^)]*\btestnet\b[^)]*\)/g) ?? [])
        assert.match(grouping, /\bnamespace\b/, where)
    }
  })

  test('has an address of its own that no other board has', () => {
    assert.equal(new Set(boards.map(({ uid }) => uid)).size, boards.length)
  })

  test('keeps the ids of its panels and rows when another row comes before them', () => {
    const panels = [
      statPanel({ title: 'New', description: '', unit: 's' }, { expression: '', legend: '' }),
    ]
    const listIds = (board: Board) =>
      (renderDashboard(board).panels ?? [])
        .flatMap((each) => [each, ...('panels' in each ? each.panels : [])])
        .map(({ title, id }) => [title, id])
    for (const board of allBoards) {
      const longer = { ...board, rows: [{ title: 'New', panels }, ...board.rows] }
      assert.deepEqual(listIds(longer).slice(2), listIds(board))
    }
  })

  test('is well below the size of a ConfigMap', () => {
    for (const board of boards) assert.ok(JSON.stringify(board).length < 500_000, board.uid)
  })
})

describe('the rules fire on planted boards', () => {
  const panel: LintedPanel = {
    type: 'timeseries',
    title: 'Height',
    description: 'Height of the newest committed block.',
    datasource: { uid: '${datasource}' },
    fieldConfig: { defaults: { unit: 's' } },
  }
  const good: LintedBoard = {
    uid: 'shardnet-x',
    title: 'X',
    description: 'A board.',
    editable: false,
    links: [{ type: 'dashboards' }],
    templating: {
      list: [
        { type: 'datasource', name: 'datasource', query: 'prometheus' },
        ...levelLabels.instance.map((name) => ({
          type: 'query',
          name,
          datasource: { uid: '${datasource}' },
        })),
      ],
    },
    panels: [panel, { type: 'row', title: 'A heading needs no description' }],
  }
  const withPanel = (changes: LintedPanel): LintedBoard => ({
    ...good,
    panels: [{ ...panel, ...changes }],
  })

  test('a good one has no problem', () => {
    for (const rule of [lintDataSources, lintVariables, lintBoardTexts, lintUnits])
      assert.deepEqual(rule(good), [])
  })

  test('a panel, variable or annotation that does not use the data source variable is reported', () => {
    assert.equal(lintDataSources(withPanel({ datasource: { uid: 'abc' } })).length, 1)
    assert.equal(lintDataSources({ ...good, templating: { list: [] } }).length, 1)
    const annotations = { list: [{ name: 'a', expr: 'up' }] }
    assert.equal(lintDataSources({ ...good, annotations }).length, 1)
  })

  test('a panel that crosses the edge, overlaps another or has no position is reported', () => {
    const at = (x: number, y: number): LintedPanel => ({ ...panel, gridPos: { x, y, w: 12, h: 8 } })
    const problemCount = (...panels: LintedPanel[]) => lintLayout({ ...good, panels }).length
    assert.equal(problemCount(at(0, 0), at(12, 0), at(0, 8)), 0)
    assert.equal(problemCount(at(20, 0)), 1)
    assert.equal(problemCount(at(0, 0), at(8, 7)), 1)
    assert.equal(problemCount(panel), 1)
  })

  test('a panel or row without an id, or with that of another, is reported', () => {
    const countProblems = (...panels: LintedPanel[]) => lintPanelIds({ ...good, panels }).length
    const row = { type: 'row', id: 1, panels: [{ id: 2 }] }
    assert.equal(countProblems(row, { id: 3 }), 0)
    assert.equal(countProblems(row, { id: 2 }), 1)
    assert.equal(countProblems({ ...row, id: 0 }, panel), 2)
  })

  test('a missing variable is reported', () => {
    assert.equal(lintVariables({ ...good, templating: { list: [] } }).length, 7)
  })

  test('a board without uid, description, links or panels, or an editable one, is reported', () => {
    assert.equal(lintBoardTexts({ panels: [] }).length, 5)
    assert.equal(lintBoardTexts(withPanel({ title: '', description: 'no full stop' })).length, 2)
    assert.equal(lintBoardTexts({ ...good, panels: [panel, panel] }).length, 1)
  })

  test('a missing unit, or one that Grafana does not know, is reported', () => {
    assert.equal(lintUnits(withPanel({ fieldConfig: {} })).length, 1)
    assert.equal(lintUnits(withPanel({ fieldConfig: { defaults: { unit: 'furlong' } } })).length, 1)
  })

  test('a tile with a range query, or without text and a neutral colour for no data, is reported', () => {
    assert.equal(lintStatPanels(withPanel({ type: 'stat', targets: [{ range: true }] })).length, 3)
  })

  test('a zero in place of missing data, or a percentile without its bound, is reported', () => {
    for (const expr of ['up or vector(0)', 'histogram_quantile(0.99, up)'])
      assert.equal(lintUnmeasuredPanelValues(withPanel({ targets: [{ expr }] })).length, 1)
  })

  const all = levelLabels.instance.map((label) => `${label}=~"$${label}"`).join(', ')
  const query = (expression: string) => [{ where: 'here', expression }]

  test('a query that is not valid PromQL is reported', () => {
    assert.deepEqual(lintQuerySyntax(query(`rate(up{${all}}[$__rate_interval])`)), [])
    assert.equal(lintQuerySyntax(query('sum by (shard (up)')).length > 0, true)
    assert.equal(lintQuerySyntax(query('')).length, 1)
  })

  test('series and labels that nobody exports', () => {
    assert.equal(lintSeriesNames(query('shardnet_consensus_heigth')).length, 1)
    assert.equal(lintSeriesNames(query('shard:shardnet_height:min')).length, 1)
    assert.deepEqual(lintSeriesNames(query('shard:shardnet_height:max + up')), [])
    const vote = (text: string) => query(`shardnet_consensus_votes_total{${text}}`)
    assert.equal(lintLabelMatchers(vote('vote="final"')).length, 1)
    assert.equal(lintLabelMatchers(vote('kind="commit"')).length, 1)
    assert.deepEqual(lintLabelMatchers(vote('vote="commit", shard=~"$shard"')), [])
  })

  test('a series that is not narrowed by the labels of its level', () => {
    assert.deepEqual(lintSelectorVariables(query(`shardnet_consensus_view{${all}}`)), [])
    assert.equal(lintSelectorVariables(query('shardnet_consensus_view{job=~"$job"}')).length, 1)
    assert.equal(lintSelectorVariables(query('shard:shardnet_height:max{job=~"$job"}')).length, 1)
    assert.equal(lintSelectorVariables(query('testnet:shardnet_cpu:rate{job="x"}')).length, 1)
  })

  test('shards of two generations in one line, or under one name', () => {
    assert.equal(lintGenerationLabels(query('sum by (shard, code) (up)')).length, 1)
    assert.deepEqual(lintGenerationLabels(query('sum by (generation, shard) (up)')), [])
    const named = [{ where: 'here', expression: 'up', legend: 'shard {{shard}}' }]
    assert.equal(lintGenerationLabels(named).length, 1)
  })

  test('a rate over any range other than $__rate_interval is reported', () => {
    const votes = `shardnet_consensus_votes_total{${all}}`
    assert.equal(lintRateIntervals(query(`rate(${votes}[5m])`)).length, 1)
    assert.equal(lintRateIntervals(query(`rate(${votes}[$__interval])`)).length, 1)
    assert.equal(lintRateIntervals(query('testnet:shardnet_committed:rate')).length, 1)
    assert.equal(lintRateIntervals(query('shard:shardnet_order_seconds:p99')).length, 1)
    assert.deepEqual(lintRateIntervals(query(`rate(${votes}[$__rate_interval])`)), [])
  })

  test('a counter without rate, or a gauge with rate, is reported', () => {
    assert.equal(lintRateUsage(query('shardnet_consensus_votes_total')).length, 1)
    assert.equal(lintRateUsage(query('rate(shardnet_consensus_view[5m])')).length, 1)
    assert.deepEqual(lintRateUsage(query('sum(rate(shardnet_consensus_votes_total[5m]))')), [])
  })
})

test('the link to the other boards has no placement, so Grafana shows it above the panels', () => {
  for (const board of allBoards) {
    const { links = [] } = renderDashboard(board)
    assert.deepEqual(
      links.map(({ title, placement }) => [title, placement]),
      [['Other boards', undefined]],
    )
  }
})
