import assert from 'node:assert/strict'
import { join } from 'node:path'
import { layOutPanels } from '@shardnet/dashboards'
import { build } from 'esbuild'
import { chromium, type Page } from 'playwright-core'
import { chromiumProgram } from '../browser/chromium.ts'
import { ensureTools } from '../cluster/build/build-tools.ts'
import { grafanaTools } from '../cluster/build/tool-set.ts'
import { filledIn, type PrometheusClient } from './prometheus-client.ts'
import { type WrittenPanel, writtenBoards } from './written-board.ts'

const PICTURES = join(import.meta.dirname, '../../../.cache/boards')
const STEP_SECONDS = 15
const WIDTH = 1_400
const ROW_HEIGHT = 38

/** A panel as it was drawn. */
export interface DrawnPanel {
  /** Such as `overview / Throughput`. */
  readonly name: string
  readonly type: string
  /** All its text, without what is drawn on a canvas, such as axes. */
  readonly text: string
}

/** The time range of one picture of each board, in Unix seconds. Tiles show its end. */
export interface View {
  readonly name: string
  readonly fromSeconds: number
  readonly toSeconds: number
  /** Whether the collapsed rows are opened. */
  readonly isOpened?: boolean
  /** The uid of the only board to draw. */
  readonly only?: string
}

/**
 * Draws every board in each view with Grafana's own packages, in Chromium, and leaves the pictures
 * in `.cache/boards`. Variables are "All", and annotations are left out.
 * @returns the panels of each view.
 * @throws if the page has an error.
 */
export async function drawBoards(prometheus: PrometheusClient, views: readonly View[]) {
  const executablePath = (await chromiumProgram()) ?? assert.fail('there is no Chromium')
  await using browser = await chromium.launch({ executablePath, args: ['--no-sandbox'] })
  const page = await browser.newPage({ viewport: { width: WIDTH, height: 900 } })
  const failure = new Promise<never>((_, reject) => page.on('pageerror', reject))
  failure.catch(() => undefined)
  // Grafana's code wants an origin, and asks it for icons and fonts that are not on npm.
  await page.route('**', (route) =>
    route.fulfill({ contentType: 'text/html', body: '<!doctype html>' }),
  )
  await page.goto('http://grafana.test/')
  await addBundle(page)
  const drawn: DrawnPanel[][] = []
  for (const view of views) {
    const panels: DrawnPanel[] = []
    for (const board of writtenBoards.filter(({ uid }) => uid === (view.only ?? uid)))
      panels.push(...(await Promise.race([draw(page, prometheus, board, view), failure])))
    drawn.push(panels)
  }
  return drawn
}

async function addBundle(page: Page): Promise<void> {
  const modules = join(await ensureTools(grafanaTools), 'node_modules')
  const { outputFiles } = await build({
    entryPoints: [join(import.meta.dirname, 'board-page.cjs')],
    nodePaths: [modules],
    define: { 'process.env.NODE_ENV': '"production"', global: 'globalThis' },
    loader: { '.ttf': 'empty', '.svg': 'empty' },
    bundle: true,
    write: false,
    outdir: PICTURES,
    logLevel: 'error',
  })
  for (const { path, text: content } of outputFiles)
    await (path.endsWith('.css') ? page.addStyleTag({ content }) : page.addScriptTag({ content }))
}

async function draw(
  page: Page,
  prometheus: PrometheusClient,
  board: (typeof writtenBoards)[number],
  view: View,
) {
  const name = board.uid.replace('shardnet-', '')
  const opened = board.panels.flatMap(({ panels = [], ...each }) => [
    { ...each, collapsed: false },
    ...panels,
  ])
  const shown: readonly WrittenPanel[] = view.isOpened ? layOutPanels(opened) : board.panels
  const [from = 0, to = 0] = [view.fromSeconds, view.toSeconds].map(
    (at) => at - (at % STEP_SECONDS),
  )
  const panels = await Promise.all(
    shown.map(async (panel) => ({ ...panel, series: await seriesOf(prometheus, panel, from, to) })),
  )
  const rows = Math.max(...shown.map(({ gridPos }) => gridPos.y + gridPos.h))
  await page.setViewportSize({ width: WIDTH, height: rows * ROW_HEIGHT + 12 })
  await page.evaluate(
    `drawPanels(${JSON.stringify({ panels, fromMs: from * 1_000, toMs: to * 1_000 })})`,
  )
  const plots = panels.filter(({ type, series }) => type === 'timeseries' && series.length > 0)
  await page.waitForFunction(`document.querySelectorAll('canvas').length >= ${plots.length}`)
  await page.screenshot({ path: join(PICTURES, `${name}-${view.name}.png`) })
  return Promise.all(
    (await page.locator('[data-panel]').all()).map(async (each): Promise<DrawnPanel> => ({
      name: `${name} / ${await each.getAttribute('data-panel')}`,
      type: (await each.getAttribute('data-type')) ?? '',
      text: (await each.textContent()) ?? '',
    })),
  )
}

async function seriesOf(
  prometheus: PrometheusClient,
  { title, targets = [] }: WrittenPanel,
  from: number,
  toSeconds: number,
) {
  const answers = targets.map(async ({ expr, legendFormat = '', instant }) => {
    const fromSeconds = instant === true ? toSeconds : from
    const { expression } = filledIn({ where: title, expression: expr })
    // Only an instant query keeps the order of `sort`.
    const found =
      instant === true
        ? (await prometheus.samplesOf(expression, toSeconds)).map(({ labels, value }) => ({
            labels,
            points: [[toSeconds, value] as const],
          }))
        : await prometheus.rangeOf(expression, { fromSeconds, toSeconds }, STEP_SECONDS)
    const length = 1 + (toSeconds - fromSeconds) / STEP_SECONDS
    const seconds = Array.from({ length }, (_, step) => fromSeconds + step * STEP_SECONDS)
    return found.map(({ labels, points }) => {
      const values = new Map(points)
      return {
        labels,
        name: legendFormat.replaceAll(/\{\{(\w+)\}\}/g, (_, label: string) => labels[label] ?? ''),
        timesMs: seconds.map((second) => second * 1_000),
        values: seconds.map((second) => values.get(second) ?? null),
      }
    })
  })
  return (await Promise.all(answers)).flat()
}
