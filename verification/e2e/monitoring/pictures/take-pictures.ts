import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { E2eError } from '../../cluster/e2e-error.ts'
import { capture } from '../../cluster/process/capture.ts'
import { filledIn, type PrometheusClient } from '../prometheus-client.ts'
import { loadGrafanaDisplay } from '../grafana-display.ts'
import { type Span, type WrittenBoard, writtenBoards, type WrittenPanel } from '../written-board.ts'
import { type BoardData, boardPage, pageSize } from './board-page.ts'
import { type DrawnLine, STEP_SECONDS } from './plot.ts'

/** A page of our own, from a file: nothing that asks a network. */
const FLAGS = ['--headless', '--no-sandbox', '--disable-gpu', '--no-first-run', '--hide-scrollbars']

/**
 * Draws boards into `board-NAME.png`, from what a Prometheus holds. Queries and places are those of
 * the boards, and Grafana's code formats the values; the drawing is ours.
 */
export async function takePictures(
  prometheus: PrometheusClient,
  span: Span,
  names: readonly string[],
  folder: string,
): Promise<void> {
  const grafana = await loadGrafanaDisplay()
  for (const board of writtenBoards) {
    const name = board.uid.replace('shardnet-', '')
    if (!names.includes(name)) continue
    const lines = await Promise.all(board.panels.map((panel) => linesOf(prometheus, panel, span)))
    const marks = await marksOf(prometheus, board, span)
    await draw(board, { span, lines, marks, grafana }, join(folder, `board-${name}.png`))
  }
}

async function linesOf(
  prometheus: PrometheusClient,
  { type, targets = [] }: WrittenPanel,
  whole: Span,
): Promise<readonly DrawnLine[]> {
  const isInstant = type === 'stat' || type === 'table'
  const span = isInstant ? { ...whole, fromSeconds: whole.toSeconds } : whole
  const lines: DrawnLine[] = []
  for (const { expr, legendFormat } of targets) {
    const { expression } = filledIn({ where: '', expression: expr })
    for (const series of await prometheus.rangeOf(expression, span, STEP_SECONDS))
      lines.push({
        ...series,
        legend: legendFormat.replace(/\{\{(\w+)\}\}/g, (_, label) => series.labels[label] ?? ''),
      })
  }
  return lines
}

async function marksOf(
  prometheus: PrometheusClient,
  { annotations }: WrittenBoard,
  span: Span,
): Promise<BoardData['marks']> {
  const marks: { second: number; colour: string }[] = []
  for (const { expr, iconColor } of annotations.list) {
    const { expression } = filledIn({ where: '', expression: expr })
    const found = await prometheus.rangeOf(expression, span, STEP_SECONDS)
    // The moment at which it begins; a fault that lasts would paint the panel over.
    for (const { points } of found) {
      const second = points[0]?.[0]
      if (second !== undefined) marks.push({ second, colour: iconColor })
    }
  }
  return marks
}

async function draw(board: WrittenBoard, data: BoardData, target: string): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'shardnet-picture-'))
  try {
    const page = join(folder, 'board.html')
    const source =
      'Drawn by this project from the JSON of the board and a real Prometheus on a real testnet; not by Grafana.'
    await writeFile(page, boardPage(board, data, source))
    const { width, height } = pageSize(board)
    const { code, text } = await capture('chromium', [
      ...FLAGS,
      `--user-data-dir=${join(folder, 'browser')}`,
      `--window-size=${width},${height}`,
      `--screenshot=${target}`,
      pathToFileURL(page).href,
    ])
    if (code !== 0) throw new E2eError(`no picture of ${board.uid}: ${text.slice(-1_000)}`)
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}
