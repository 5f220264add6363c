import type { GrafanaDisplay } from '../grafana-display.ts'
import type { Span, WrittenBoard, WrittenPanel } from '../written-board.ts'
import { type DrawnLine, type DrawnMark, escaped, NAMED, plot, timeline } from './plot.ts'

const COLUMN_PX = 50
const ROW_PX = 26
const GAP_PX = 6
const HEAD_PX = 74

/** What Prometheus answered for a board. */
export interface BoardData {
  readonly span: Span
  /** By the index of the panel. */
  readonly lines: readonly (readonly DrawnLine[])[]
  readonly marks: readonly DrawnMark[]
  readonly grafana: GrafanaDisplay
}

export const pageSize = ({ panels }: WrittenBoard): { width: number; height: number } => ({
  width: 24 * COLUMN_PX,
  height: HEAD_PX + Math.max(...panels.map(({ gridPos: { y, h } }) => y + h)) * ROW_PX,
})

/**
 * The board's panels at their places with the data of their queries. It is our own drawing, and the
 * page says so.
 */
export function boardPage(board: WrittenBoard, data: BoardData, source: string): string {
  const panels = board.panels.map((panel, index) => panelBox(panel, data.lines[index] ?? [], data))
  return `<!doctype html><meta charset="utf-8"><style>
body { margin: 0; background: #111217; color: #ccccdc; font: 12px system-ui, sans-serif }
header { height: ${HEAD_PX}px; box-sizing: border-box; padding: 10px 14px }
h1 { font-size: 18px; margin: 0 }
p { margin: 4px 0 0; color: #8e8ea0 }
section, h2 { position: absolute; box-sizing: border-box }
section { background: #181b1f; border: 1px solid #2c2f36; border-radius: 3px; padding: 6px 8px; overflow: hidden }
h2 { font-size: 14px; margin: 0; padding: 4px 10px }
h3 { font-size: 12px; margin: 0; font-weight: 600 }
b { font-size: 24px; font-weight: 500; display: block; margin-top: 14px; text-align: center }
span { margin-right: 10px; white-space: nowrap }
i { font-style: normal }
section div { font-size: 10px }
svg { display: block }
td { padding: 1px 14px 1px 0 }
</style><header><h1>${escaped(board.title)}</h1><p>${escaped(board.description)}</p><p>${escaped(source)}</p></header>
${panels.join('\n')}`
}

function panelBox(panel: WrittenPanel, lines: readonly DrawnLine[], data: BoardData): string {
  const { x, y, w, h } = panel.gridPos
  const [left, top] = [x * COLUMN_PX + GAP_PX / 2, HEAD_PX + y * ROW_PX + GAP_PX / 2]
  const [width, height] = [w * COLUMN_PX - GAP_PX, h * ROW_PX - GAP_PX]
  const place = `left:${left}px;top:${top}px;width:${width}px;height:${height}px`
  const title = escaped(panel.title)
  if (panel.type === 'row') return `<h2 style="${place}">${title}</h2>`
  const { span, marks, grafana } = data
  const text = (value: number): string => grafana.text(panel, value)
  const frame = { width: width - 18, height: height - 58, span, marks, text }
  const body = (): string => {
    if (panel.type === 'stat') return tile(panel, lines, grafana)
    if (lines.length === 0) return '<b>No data</b>'
    if (panel.type === 'table') return rows(lines)
    return panel.type === 'state-timeline' ? timeline(panel, lines, frame) : plot(lines, frame)
  }
  return `<section style="${place}"><h3>${title}</h3>${body()}</section>`
}

function tile(panel: WrittenPanel, lines: readonly DrawnLine[], grafana: GrafanaDisplay): string {
  const answer = lines.flatMap(({ labels, points }) =>
    points.map(([, value]) => ({ labels, value })),
  )
  const values = grafana
    .tile(panel, answer)
    .map(
      ({ text, colour }) => `<i style="color:${NAMED[colour] ?? 'inherit'}">${escaped(text)}</i>`,
    )
  return `<b style="font-size:${values.length > 1 ? 14 : 24}px">${values.join(' · ')}</b>`
}

function rows(lines: readonly DrawnLine[]): string {
  const cells = lines.map(({ labels }) =>
    Object.values(labels).map((text) => `<td>${escaped(text)}</td>`),
  )
  return `<table>${cells.map((row) => `<tr>${row.join('')}</tr>`).join('')}</table>`
}
