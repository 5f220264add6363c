/**
 * Draws panels in a browser with Grafana's own packages. Grafana's panel plugins are not on npm, so
 * this file stands in for them: it makes frames as the Prometheus data source does, applies a
 * panel's overrides, and draws the bars of a state timeline. `draw-boards.ts` bundles and calls it.
 * It is CommonJS, because esbuild cannot resolve the default imports of those packages' ES modules.
 */
const data = require('@grafana/data')
const ui = require('@grafana/ui')
const { createElement: h } = require('react')
const { flushSync } = require('react-dom')
const { createRoot } = require('react-dom/client')
const { of } = require('rxjs')

const theme = data.createTheme({ colors: { mode: 'dark' } })
/** Grafana's grid, in pixels. */
const ROW = 38
const GAP = 8
const COLUMNS = 24
const NAMES_WIDTH = 360

function applyOverrides(overrides, field, frame) {
  for (const { matcher, properties } of overrides) {
    if (!data.getFieldMatcher(matcher)(field, frame, [])) continue
    for (const { id, value } of properties)
      if (id.startsWith('custom.')) field.config.custom[id.replace('custom.', '')] = value
      else field.config[id] = value
  }
}

/** Transforms the table of an instant query, as a plot of runs asks for. */
function transformTable({ series, transformations }) {
  const names = [...new Set(series.flatMap(({ labels }) => Object.keys(labels)))]
  const fields = [
    ...names.map((name) => ({ name, values: series.map(({ labels }) => labels[name]) })),
    { name: 'Value', type: 'number', values: series.map(({ values }) => values[0]) },
  ]
  let frames = [data.toDataFrame({ fields })]
  for (const { id, options } of transformations) {
    const transformer = Object.values(data.standardTransformers).find((each) => each.id === id)
    const operator = transformer.operator(
      { ...transformer.defaultOptions, ...options },
      { interpolate: String },
    )
    operator(of(frames)).subscribe((made) => (frames = made))
  }
  const [time, ...lines] = frames[0].fields
  if (time.type !== 'time') throw new Error(`the plot has no times, but ${time.name}`)
  return lines.map(({ name, values }) => ({ name, timesMs: time.values, values }))
}

function framesOf(panel) {
  const { fieldConfig, type, transformations } = panel
  const isOfRuns = type === 'timeseries' && transformations && panel.series.length > 0
  const series = isOfRuns ? transformTable(panel) : panel.series
  const { thresholds, color = { mode: 'palette-classic' } } = fieldConfig.defaults
  // JSON has no minus infinity.
  const steps = thresholds?.steps.map((step) => ({ ...step, value: step.value ?? -Infinity }))
  const config = { ...fieldConfig.defaults, color, thresholds: steps && { ...thresholds, steps } }
  const frames = series.map(({ name, labels, timesMs, values }) => {
    const own = { ...structuredClone(config), displayNameFromDS: name }
    const field = { name: 'Value', type: 'number', labels, values, config: own, state: {} }
    const frame = data.createDataFrame({
      fields: [{ name: 'Time', type: 'time', values: timesMs }, field],
    })
    applyOverrides(fieldConfig.overrides, frame.fields[1], frame)
    return frame
  })
  const none = { defaults: {}, overrides: [] }
  return data.applyFieldOverrides({
    data: frames,
    fieldConfig: none,
    replaceVariables: String,
    theme,
    timeZone: 'utc',
  })
}

function Tile({ panel, frames, width, height }) {
  const { fieldConfig, options } = panel
  const shown = data.getFieldDisplayValues({
    ...options,
    data: frames,
    theme,
    fieldConfig,
    replaceVariables: String,
  })
  const values = shown.map(({ display }, key) =>
    h(ui.BigValue, {
      key,
      height,
      theme,
      width: width / shown.length,
      colorMode: 'value',
      graphMode: 'none',
      value: { ...display, title: shown.length > 1 ? display.title : undefined },
    }),
  )
  return h('div', { style: { display: 'flex' } }, values)
}

function Timeline({ frames, width, height, range }) {
  const barsWidth = width - NAMES_WIDTH
  const leftOf = (ms) => NAMES_WIDTH + (barsWidth * (ms - range.from)) / (range.to - range.from)
  const step = Math.min(32, (height - 20) / frames.length)
  const rows = frames.flatMap(({ fields: [time, field] }, index) => [
    h(
      'text',
      { x: NAMES_WIDTH - GAP, y: (index + 0.65) * step, textAnchor: 'end' },
      field.config.displayNameFromDS,
    ),
    ...time.values.flatMap((ms, at) => {
      if (field.values[at] === null) return []
      const x = leftOf(ms)
      const fill = field.display(field.values[at]).color
      return h('rect', {
        x,
        fill,
        y: index * step,
        width: leftOf(time.values[at + 1] ?? ms) - x + 3,
        height: step - 3,
      })
    }),
  ])
  const minutes = frames[0].fields[0].values.filter((ms) => ms % 60_000 === 0)
  const ticks = minutes.map((ms) =>
    h(
      'text',
      { x: leftOf(ms), y: frames.length * step + 14, textAnchor: 'middle' },
      new Date(ms).toISOString().slice(11, 16),
    ),
  )
  return h(
    'svg',
    { width, height, fill: theme.colors.text.primary, fontSize: 12 },
    ...rows,
    ...ticks,
  )
}

function Table({ panel: { series, transformations, fieldConfig }, width, height }) {
  const { excludeByName, indexByName } = transformations[0].options
  const names = [...new Set(series.flatMap(({ labels }) => Object.keys(labels)))]
  const fields = [
    ...names.map((name) => ({
      name,
      type: 'string',
      values: series.map((each) => each.labels[name] ?? ''),
    })),
    { name: 'Value', type: 'number', values: series.map(({ values }) => values[0]) },
  ]
    .filter(({ name }) => !excludeByName[name])
    .sort((a, b) => (indexByName[a.name] ?? names.length) - (indexByName[b.name] ?? names.length))
    .map((field) => {
      const config = { noValue: fieldConfig.defaults.noValue, custom: {} }
      applyOverrides(fieldConfig.overrides, { ...field, config }, { fields: [field] })
      return {
        ...field,
        config,
        display: data.getDisplayProcessor({ field: { ...field, config }, theme }),
      }
    })
  return h(ui.Table, { data: data.createDataFrame({ fields }), width, height })
}

function Body(properties) {
  const { panel, frames, width, height, range } = properties
  if (panel.type === 'stat') return h(Tile, properties)
  const middle = { textAlign: 'center', lineHeight: `${height}px`, opacity: 0.6 }
  if (frames.length === 0)
    return h('div', { style: middle }, panel.fieldConfig.defaults.noValue ?? 'No data')
  if (panel.type !== 'timeseries') return h(panel.type === 'table' ? Table : Timeline, properties)
  const legend = { calcs: [], ...panel.options.legend }
  return h(ui.TimeSeries, {
    frames,
    width,
    height,
    legend,
    options: panel.options,
    timeRange: range,
    timeZone: 'utc',
    structureRev: 1,
  })
}

function Placed({ panel, range }) {
  const { title, gridPos } = panel
  const column = document.body.clientWidth / COLUMNS
  const width = gridPos.w * column - GAP
  const height = gridPos.h * ROW - GAP
  const style = {
    position: 'absolute',
    left: gridPos.x * column + GAP / 2,
    top: gridPos.y * ROW + GAP,
  }
  if (panel.type === 'row') return h('h5', { style }, `${panel.collapsed ? '▸' : '▾'} ${title}`)
  const frames = framesOf(panel)
  const body = (inner, innerHeight) =>
    h(Body, { panel, frames, range, width: inner, height: innerHeight })
  return h(
    'div',
    { style, 'data-panel': title, 'data-type': panel.type },
    h(ui.PanelChrome, { title, width, height }, body),
  )
}

const root = createRoot(document.body.appendChild(document.createElement('div')))

/** Replaces the page's panels. Each has its `series`; the range is in Unix milliseconds. */
globalThis.drawPanels = ({ panels, fromMs, toMs }) => {
  const from = data.dateTime(fromMs)
  const to = data.dateTime(toMs)
  const range = { from, to, raw: { from, to } }
  const placed = panels.map((panel) => h(Placed, { panel, range }))
  flushSync(() => root.render(null))
  flushSync(() =>
    root.render(h(data.ThemeContext.Provider, { value: theme }, h(ui.GlobalStyles), ...placed)),
  )
}
