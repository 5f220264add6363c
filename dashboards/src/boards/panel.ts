import type { Builder, Dataquery } from '@grafana/grafana-foundation-sdk/cog'
import {
  BigValueColorMode,
  BigValueGraphMode,
  GraphThresholdsStyleConfigBuilder,
  GraphThresholdsStyleMode,
  LegendDisplayMode,
  LegendPlacement,
  TooltipDisplayMode,
  VisibilityMode,
  VizLegendOptionsBuilder,
  VizTooltipOptionsBuilder,
  ReduceDataOptionsBuilder,
  VizOrientation,
} from '@grafana/grafana-foundation-sdk/common'
import {
  FieldColorBuilder,
  FieldColorModeId,
  MappingType,
  ThresholdsConfigBuilder,
  ThresholdsMode,
  type Panel,
  type ValueMapping,
} from '@grafana/grafana-foundation-sdk/dashboard'
import { DataqueryBuilder, PromQueryFormat } from '@grafana/grafana-foundation-sdk/prometheus'
import { PanelBuilder as StatBuilder } from '@grafana/grafana-foundation-sdk/stat'
import { PanelBuilder as StatesBuilder } from '@grafana/grafana-foundation-sdk/statetimeline'
import { PanelBuilder as TableBuilder } from '@grafana/grafana-foundation-sdk/table'
import { PanelBuilder as TimeseriesBuilder } from '@grafana/grafana-foundation-sdk/timeseries'
import { COLUMNS } from './layout.ts'

/** One query of a panel: a PromQL expression and its legend. */
export interface Query {
  readonly expression: string
  /** The legend, as a Grafana template over labels, such as `shard {{shard}}`. */
  readonly legend: string
}

/** The texts and unit that every panel needs. Write the description for a first-time reader. */
export interface PanelText {
  readonly title: string
  readonly description: string
  readonly unit: string
  /** The latency histogram whose percentiles a panel shows. They cannot exceed its last bucket. */
  readonly histogram?: { readonly buckets: readonly number[] }
}

/** The display name and colour that a panel shows for each of the values 0, 1, 2 and so on. */
export type Names = readonly (readonly [name: string, colour: string])[]

/** The texts of a stat panel. */
export interface TileText extends PanelText {
  /** The text that a stat panel shows instead of "No data". */
  readonly absent?: `No ${string}`
  readonly names?: Names
}

/** Colour thresholds in ascending order: [value, colour]. Below the first, a value is neutral. */
export type Steps = readonly (readonly [from: number, colour: string])[]

export const dataSource = { type: 'prometheus', uid: '${datasource}' } as const

/** Grafana's name for the colour of text. */
export const NEUTRAL = 'text'

/** Builds a Grafana unit that follows a scaled number: `countUnit('tx/s')` gives "1.5K tx/s". */
export const countUnit = (what: string): string => `count:${what}`

const STAT_HEIGHT = 4
const PLOT_HEIGHT = 7
/**
 * The soft maximum of the y-axis, by unit. Without one, a line at 0 gets a range of 100. Other
 * rates have 1, and counts 5, which keeps their ticks whole.
 */
const SOFT_MAX: Readonly<Record<string, number>> = {
  s: 0.01,
  percentunit: 0.1,
  bytes: 1_024,
  Bps: 1_000,
  [countUnit('cores')]: 0.1,
}
/** Keeps series that are 0 throughout the time range out of the legend and the tooltip. */
const ZEROS_UNLISTED = {
  matcher: { id: 'byValue', options: { reducer: 'allIsZero', op: 'gte', value: 0 } },
  properties: [{ id: 'custom.hideFrom', value: { legend: true, tooltip: true, viz: false } }],
}

/** Builds a time series panel, half a screen wide. */
export function plotPanel(text: PanelText, ...queries: readonly Query[]): TimeseriesBuilder {
  const legend = new VizLegendOptionsBuilder()
    .displayMode(LegendDisplayMode.List)
    .placement(LegendPlacement.Bottom)
    .showLegend(true)
  const builder = new TimeseriesBuilder()
    .title(text.title)
    .description(text.description)
    .unit(text.unit)
    .datasource(dataSource)
    .height(PLOT_HEIGHT)
    .span(COLUMNS / 2)
    .fillOpacity(8)
    .lineWidth(1)
    .axisSoftMin(0)
    .axisSoftMax(SOFT_MAX[text.unit] ?? (/[/p]s$/.test(text.unit) ? 1 : 5))
    .withOverride(ZEROS_UNLISTED)
    .legend(legend)
    .tooltip(new VizTooltipOptionsBuilder().mode(TooltipDisplayMode.Multi))
  const bound = text.histogram?.buckets.at(-1)
  if (bound !== undefined)
    builder
      .description(`${text.description} At the dashed line it is ${bound} s or more.`)
      .mappings([overflowMapping(bound)])
      .thresholds(buildThresholds([[bound, 'red']]))
      .thresholdsStyle(
        new GraphThresholdsStyleConfigBuilder().mode(GraphThresholdsStyleMode.Dashed),
      )
  for (const target of grafanaTargets(queries)) builder.withTarget(target)
  return builder
}

/** Points without a line, for the series whose names begin with `prefix`. */
interface Mark {
  readonly prefix: string
  readonly colour: string
  readonly size: number
}

/**
 * Builds a plot across the screen with a point for each series of an instant query. Its label
 * `started` is the point's time, and `line` names the line that it is on.
 */
export function runsPanel(text: PanelText, expression: string, marks: readonly Mark[]) {
  const matrix = {
    rowField: 'started',
    columnField: 'line',
    valueField: 'Value',
    emptyValue: 'null',
  }
  // Grafana names the first column of a matrix after its rows and columns.
  const conversions = [{ targetField: 'started\\line', destinationType: 'time' }]
  const builder = plotPanel(text)
    .span(COLUMNS)
    .timeFrom('$span')
    .fillOpacity(0)
    .spanNulls(true)
    .showPoints(VisibilityMode.Always)
    .pointSize(5)
    .withTarget(
      new DataqueryBuilder().expr(expression).format(PromQueryFormat.Table).instant().refId('A'),
    )
    .withTransformation({ id: 'sortBy', options: { sort: [{ field: 'started' }] } })
    .withTransformation({ id: 'groupingToMatrix', options: matrix })
    .withTransformation({ id: 'convertFieldType', options: { conversions } })
    .noValue('No run has this figure')
  for (const { prefix, colour, size } of marks)
    builder.overrideByRegexp(`/^${prefix}.*/`, [
      { id: 'custom.drawStyle', value: 'points' },
      { id: 'custom.pointSize', value: size },
      { id: 'color', value: { mode: 'fixed', fixedColor: colour } },
    ])
  return builder
}

/**
 * Builds a stat panel with the present value, a sixth of a screen wide. Give it green only if its
 * query also counts missing validators, since those that still answer in an outage are usually
 * healthy.
 */
export function statPanel(text: TileText, query: Query, steps: Steps = []): Builder<Panel> {
  const { absent = 'No data', names, histogram } = text
  const bound = histogram?.buckets.at(-1)
  return new StatBuilder()
    .title(text.title)
    .description(text.description)
    .unit(text.unit)
    .datasource(dataSource)
    .height(STAT_HEIGHT)
    .span(COLUMNS / 6)
    .graphMode(BigValueGraphMode.None)
    .colorMode(BigValueColorMode.Value)
    .colorScheme(new FieldColorBuilder().mode(FieldColorModeId.Thresholds))
    .orientation(VizOrientation.Auto)
    .reduceOptions(new ReduceDataOptionsBuilder().calcs(['last']).values(false))
    .noValue(absent)
    .mappings([
      ...(names ? [valueNamesMapping(names)] : []),
      ...(bound === undefined ? [] : [overflowMapping(bound)]),
    ])
    .thresholds(buildThresholds(steps))
    .withTarget(
      new DataqueryBuilder().expr(query.expression).legendFormat(query.legend).instant().refId('A'),
    )
}

function buildThresholds(steps: Steps): ThresholdsConfigBuilder {
  return new ThresholdsConfigBuilder()
    .mode(ThresholdsMode.Absolute)
    .steps([{ value: null, color: NEUTRAL }, ...steps.map(([value, color]) => ({ value, color }))])
}

function valueNamesMapping(names: Names): ValueMapping {
  const entries = names.map(([text, color], index) => [index, { text, color, index }])
  return { type: MappingType.ValueToText, options: Object.fromEntries(entries) }
}

function overflowMapping(seconds: number): ValueMapping {
  const result = { text: `> ${seconds} s`, color: 'red' }
  return { type: MappingType.RangeToText, options: { from: seconds, to: null, result } }
}

/**
 * Builds a state timeline panel across the screen. Each query's value is an index into the given
 * list of state names and colours.
 */
export function stateTimelinePanel(
  text: PanelText,
  names: Names,
  ...queries: readonly Query[]
): Builder<Panel> {
  const builder = new StatesBuilder()
    .title(text.title)
    .description(text.description)
    .unit(text.unit)
    .datasource(dataSource)
    .height(PLOT_HEIGHT)
    .span(COLUMNS)
    .mergeValues(true)
    .colorScheme(new FieldColorBuilder().mode(FieldColorModeId.Fixed).fixedColor(NEUTRAL))
    .legend(new VizLegendOptionsBuilder().showLegend(false))
    .mappings([valueNamesMapping(names)])
  for (const target of grafanaTargets(queries)) builder.withTarget(target)
  return builder
}

/** The columns of a table that come first, and those that it leaves out. */
interface Columns {
  readonly first?: readonly string[]
  readonly hidden?: readonly string[]
}

/** Builds a table panel with one row per series and the labels as columns. */
export function tablePanel(text: PanelText, query: Query, columns: Columns = {}): TableBuilder {
  const { first = [], hidden = [] } = columns
  const excluded = ['Time', '__name__', ...hidden]
  const target = new DataqueryBuilder()
    .expr(query.expression)
    .legendFormat(query.legend)
    .format(PromQueryFormat.Table)
    .instant()
    .refId('A')
  return new TableBuilder()
    .title(text.title)
    .description(text.description)
    .unit(text.unit)
    .datasource(dataSource)
    .height(PLOT_HEIGHT)
    .span(COLUMNS)
    .withTransformation({
      id: 'organize',
      options: {
        excludeByName: Object.fromEntries(excluded.map((name) => [name, true])),
        indexByName: Object.fromEntries(first.map((name, index) => [name, index])),
        renameByName: {},
      },
    })
    .withTarget(target)
}

function grafanaTargets(queries: readonly Query[]): readonly Builder<Dataquery>[] {
  return queries.map(({ expression, legend }, index) =>
    new DataqueryBuilder().expr(expression).legendFormat(legend).range().refId(toRefId(index)),
  )
}

const toRefId = (index: number): string => String.fromCodePoint(65 + index)
