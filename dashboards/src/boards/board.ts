/**
 * A board is data: rows of panels, in one file for each board, such as `overview.ts`.
 * `all-boards.ts` lists them, and `renderDashboard` renders one as Grafana's JSON, with the
 * variables, links and annotations that all boards share. `layout.ts` places the panels, so no
 * board states a position.
 *
 * A panel is made with the builders of `panel.ts`. Its queries name their series through
 * `select.ts`, which narrows them by the board's variables, and `lines.ts` has the common kinds of
 * line. During a resharding two generations have a shard 0, so a grouping, join or legend that
 * names the shard has to name the generation too. `../lint` checks that in the tests.
 * `timeline.ts`, `firing-alerts.ts`, `clusters.ts` and `rpc-node.ts` are parts of the overview.
 */
import { crc32 } from 'node:zlib'
import type { Builder } from '@grafana/grafana-foundation-sdk/cog'
import {
  AnnotationQueryBuilder,
  CustomVariableBuilder,
  DashboardBuilder,
  DashboardCursorSync,
  DashboardLinkBuilder,
  DashboardLinkType,
  DatasourceVariableBuilder,
  QueryVariableBuilder,
  RowBuilder,
  VariableRefresh,
  VariableSort,
  type AnnotationQuery,
  type Dashboard,
  type Panel,
  type RowPanel,
} from '@grafana/grafana-foundation-sdk/dashboard'
import { state, validator } from '../catalogues.ts'
import { buildLevelClause, levelLabels } from '../rules/recording-rule.ts'
import { recorded } from '../rules/recording-rules.ts'
import { layOutPanels } from './layout.ts'
import { dataSource } from './panel.ts'
import { inCurrentGeneration, selectRecordedSeries, selectMetric, buildSelector } from './select.ts'

/** A group of panels under one heading that says which question they answer. */
export interface BoardRow {
  readonly title: string
  /** Set if a dashboard row is collapsed until a reader opens it. */
  readonly isDetail?: true
  readonly panels: readonly Builder<Panel>[]
}

/** One dashboard. `uid` never changes: links and bookmarks hold it. */
export interface Board {
  readonly uid: string
  readonly title: string
  readonly description: string
  /** Set if it has the variable `span`, the time that its plots of runs show. */
  readonly hasSpan?: true
  readonly rows: readonly BoardRow[]
}

const TAG = 'shardnet'
const REFRESH = '10s'
const PANEL_IDS = 1_000_000

/**
 * Renders a board as Grafana's dashboard model, with the variables, links and annotations that all
 * boards share.
 * @example
 * const files = allBoards.map((board) => JSON.stringify(renderDashboard(board)))
 */
export function renderDashboard({ uid, title, description, hasSpan, rows }: Board): Dashboard {
  const builder = new DashboardBuilder(`shardnet / ${title}`)
    .uid(uid)
    .description(description)
    .tags([TAG])
    .readonly()
    .timezone('utc')
    .tooltip(DashboardCursorSync.Crosshair)
    .time({ from: 'now-30m', to: 'now' })
    .refresh(REFRESH)
    .withVariable(
      new DatasourceVariableBuilder('datasource').label('Data source').type('prometheus'),
    )
  for (const variable of variables) builder.withVariable(variable())
  if (hasSpan) builder.withVariable(buildSpanVariable())
  builder.link(
    new DashboardLinkBuilder('Other boards')
      .type(DashboardLinkType.Dashboards)
      .tags([TAG])
      .asDropdown(true)
      .includeVars(true)
      .keepTime(true),
  )
  for (const annotation of annotations()) builder.annotation(annotation)
  for (const row of rows) {
    const heading = new RowBuilder(row.title)
    if (row.isDetail) for (const panel of row.panels) heading.collapsed(true).withPanel(panel)
    builder.withRow(heading)
    if (!row.isDetail) for (const panel of row.panels) builder.withPanel(panel)
  }
  const dashboard = builder.build()
  // The SDK places every link in a menu, and Grafana shows one without a place above the panels.
  const links = (dashboard.links ?? []).map(({ placement: _placement, ...link }) => link)
  return { ...dashboard, links, panels: layOutPanels((dashboard.panels ?? []).map(assignIds)) }
}

/** Gives ids to a panel, or to a row and the panels in it. */
function assignIds(panel: Panel | RowPanel): Panel | RowPanel {
  if (!('panels' in panel)) return assignId(panel)
  return { ...assignId(panel), panels: panel.panels.map(assignId) }
}

/**
 * Gives a panel or row an id that is hashed from its title, so a link to a panel lasts when others
 * come or move.
 */
function assignId<Each extends Panel | RowPanel>(panel: Each): Each {
  const name = panel.type === 'row' ? `row ${panel.title}` : `panel ${panel.title}`
  return { ...panel, id: 1 + (crc32(name) % PANEL_IDS) }
}

const VALIDATORS = validator.height.name
/**
 * The name of the recorded series of a shard's wanted validators, which exists even while a testnet
 * is down.
 */
const WANTED = recorded.shard.validators.record
/**
 * A PromQL matcher for the series from which boards list testnets: the desired number of validators
 * and, for a chain that is not shardnet's, the offered load.
 */
const NAMED = `__name__=~"${WANTED}|${recorded.load.offered.record}"`

/** The boards' template variables. Each offers only the values that the earlier ones leave. */
const variables = [
  variable('cluster', 'Cluster', 'label_values(up{job=~"shardnet-.+"}, cluster)'),
  variable('namespace', 'Namespace', `label_values({${NAMED}}, namespace)`),
  variable('testnet', 'Testnet', `label_values({${NAMED}, namespace=~"$namespace"}, testnet)`),
  variable(
    'generation',
    'Generation',
    `label_values(${WANTED}{namespace=~"$namespace", testnet=~"$testnet"}, generation)`,
  ),
  variable('job', 'Job', 'label_values(up{job=~"shardnet-.+", testnet=~"$testnet"}, job)'),
  variable('shard', 'Shard', `label_values(${WANTED}{testnet=~"$testnet"}, shard)`),
  variable(
    'instance',
    'Validator',
    `label_values(${VALIDATORS}{testnet=~"$testnet", shard=~"$shard"}, instance)`,
  ),
]

/** Links between boards keep the time range, and half an hour would show no nightly run. */
function buildSpanVariable(): CustomVariableBuilder {
  return new CustomVariableBuilder('span')
    .label('Runs of the last')
    .values('1h,1d,7d,30d,90d,1y')
    .current({ selected: true, text: '30d', value: '30d' })
}

function variable(name: string, label: string, query: string) {
  return (): QueryVariableBuilder =>
    new QueryVariableBuilder(name)
      .label(label)
      .datasource(dataSource)
      .query(query)
      .refresh(VariableRefresh.OnTimeRangeChanged)
      .sort(VariableSort.NaturalAsc)
      .multi(true)
      .includeAll(true)
      // Not `.+`: with one cluster or one testnet a scrape may leave the label out.
      .allValue('.*')
      .current({ selected: true, text: 'All', value: '$__all' })
}

/** Events that every panel marks: reshardings, restarts, scrape failures, epoch ends, faults. */
function annotations(): readonly Builder<AnnotationQuery>[] {
  const isCurrent = selectRecordedSeries(recorded.generation.current)
  return [
    annotation({
      name: 'Resharding pauses',
      colour: 'yellow',
      expression: `${selectRecordedSeries(recorded.testnet.phase)} > 1`,
      text: '{{namespace}} {{testnet}} refuses transactions: it drains, or its successor starts',
      step: '5s',
    }),
    // A pause may fall between two scrapes; its outcome is seen in any case.
    annotation({
      name: 'New generations',
      colour: 'blue',
      expression: `${isCurrent} == 1 and changes(${isCurrent}[$__rate_interval]) > 0`,
      text: 'generation {{generation}} of {{namespace}} {{testnet}} took over',
    }),
    annotation({
      name: 'Faults',
      colour: 'dark-purple',
      expression: selectMetric(state.faultActive),
      text: 'fault {{fault}} ({{action}}) is injected into {{namespace}} {{testnet}}',
      step: '5s',
    }),
    annotation({
      name: 'Restarts',
      colour: 'orange',
      expression: `changes(${selectMetric(validator.startTimeSeconds)}[$__rate_interval]) > 0`,
      text: 'g{{generation}} shard {{shard}} {{instance}} restarted',
    }),
    annotation({
      name: 'Scrape failures',
      colour: 'red',
      expression: inCurrentGeneration(
        `${buildSelector('up', levelLabels.instance, ['job="shardnet-validator"'])} == 0`,
      ),
      text: 'g{{generation}} shard {{shard}} {{instance}} does not answer',
    }),
    annotation({
      name: 'Epoch ends',
      isOff: true,
      colour: 'green',
      // The median of the shard, because a validator that catches up passes old epoch ends.
      expression: `quantile ${buildLevelClause('by', 'shard')} (0.5, changes(${selectMetric(validator.epoch)}[$__rate_interval])) > 0`,
      text: 'an epoch of g{{generation}} shard {{shard}} ended',
    }),
    annotation({
      name: 'Links shaped',
      colour: 'purple',
      expression: `${selectMetric(validator.linkRules)} > 0`,
      text: 'a fault shapes the links of g{{generation}} shard {{shard}} {{instance}}',
    }),
  ]
}

function annotation(parts: {
  readonly name: string
  readonly colour: string
  readonly expression: string
  readonly text: string
  readonly step?: string
  /**
   * Hides a dashboard annotation by default, for events that a healthy testnet has all the time.
   */
  readonly isOff?: true
}): Builder<AnnotationQuery> {
  return new AnnotationQueryBuilder()
    .name(parts.name)
    .datasource(dataSource)
    .enable(parts.isOff !== true)
    .iconColor(parts.colour)
    .expr(parts.expression)
    .titleFormat(parts.name)
    .textFormat(parts.text)
    .step(parts.step ?? '30s')
}
