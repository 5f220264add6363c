import type { DrawnSeries, Span, WrittenPanel } from '../written-board.ts'

/** Between two points of a line. */
export const STEP_SECONDS = 2

/** Grafana's names of colours, in its dark theme. */
export const NAMED: Readonly<Record<string, string>> = {
  green: '#73bf69',
  yellow: '#fade2a',
  blue: '#5794f2',
  orange: '#ff9830',
  red: '#f2495c',
  purple: '#b877d9',
}
const COLOURS = [...Object.values(NAMED), '#6ed0e0', '#c4c8d0']
const GREY = '#8e8ea0'
const AXIS_PX = 66
const TIMES_PX = 16
const TOP_PX = 8

/** A line of a panel with the words of its legend. */
export interface DrawnLine extends DrawnSeries {
  readonly legend: string
}

/** Something that happened, drawn through every panel. */
export interface DrawnMark {
  readonly second: number
  readonly colour: string
}

/** The place of a plot, in pixels, and what all plots of a board share. */
export interface Frame {
  readonly width: number
  readonly height: number
  readonly span: Span
  readonly marks: readonly DrawnMark[]
  /** A value in the panel's unit. */
  readonly text: (value: number) => string
}

export const escaped = (text: string): string =>
  text.replace(/[&<>"]/g, (character) => `&#${character.codePointAt(0)};`)

const across = ({ span: { fromSeconds, toSeconds }, width }: Frame, second: number): number =>
  AXIS_PX + ((second - fromSeconds) / (toSeconds - fromSeconds)) * (width - AXIS_PX)

const label = (x: number, y: number, anchor: string, text: string): string =>
  `<text x="${x}" y="${y}" text-anchor="${anchor}" fill="${GREY}" font-size="10">${escaped(text)}</text>`

/** Multiples of a step that lie between two values. */
function multiples(step: number, low: number, high: number): readonly number[] {
  const first = Math.ceil(low / step)
  return Array.from({ length: Math.floor(high / step) - first + 1 }, (_, i) => (first + i) * step)
}

/** The time axis, the marks and a legend around what is drawn. */
function framed(
  frame: Frame,
  body: string,
  legend: readonly (readonly [string, string])[],
): string {
  const { width, height, span, marks } = frame
  const upright = (second: number, style: string): string => {
    const x = across(frame, second)
    return `<line x1="${x}" x2="${x}" y1="${TOP_PX}" y2="${height - TIMES_PX}" ${style}/>`
  }
  const step = 30 * Math.ceil((span.toSeconds - span.fromSeconds) / 200)
  const times = multiples(step, span.fromSeconds, span.toSeconds - step / 5).map((second) => {
    const clock = new Date(second * 1_000).toISOString().slice(11, 19)
    return (
      upright(second, 'stroke="#2c2f36"') +
      label(across(frame, second), height - 3, 'middle', clock)
    )
  })
  const marked = marks.map(({ second, colour }) =>
    upright(second, `stroke="${NAMED[colour]}" stroke-dasharray="2 3"`),
  )
  const words = legend.map(
    ([text, colour]) => `<span><i style="color:${colour}">━</i> ${escaped(text)}</span>`,
  )
  return `<svg width="${width}" height="${height}">${times.join('')}${body}${marked.join('')}</svg><div>${words.join(' ')}</div>`
}

/** Lines over a scale of round values. A line has a gap where its series has one. */
export function plot(lines: readonly DrawnLine[], frame: Frame): string {
  const values = lines.flatMap(({ points }) => points.map(([, value]) => value))
  const [least, most] = [Math.min(0, ...values), Math.max(0, ...values)]
  const range = most - least || 1
  const power = 10 ** Math.floor(Math.log10(range / 4))
  const step = power * ([1, 2, 5].find((each) => each * power >= range / 4) ?? 10)
  const [low, high] = [Math.floor(least / step) * step, Math.ceil((least + range) / step) * step]
  const up = (value: number): number =>
    TOP_PX + ((high - value) / (high - low)) * (frame.height - TIMES_PX - TOP_PX)
  const scale = multiples(step, low, high + step / 2).map((value) => {
    const y = up(value)
    return `<line x1="${AXIS_PX}" x2="${frame.width}" y1="${y}" y2="${y}" stroke="#2c2f36"/>${label(AXIS_PX - 5, y + 3, 'end', frame.text(value))}`
  })
  const colourAt = (index: number): string => COLOURS[index % COLOURS.length] ?? GREY
  const drawn = lines.map(({ points }, index) => {
    const path = points.map(([second, value], at) => {
      const isJoined = second - (points[at - 1]?.[0] ?? -Infinity) < 1.5 * STEP_SECONDS
      return `${isJoined ? 'L' : 'M'}${across(frame, second)},${up(value)}`
    })
    return `<path d="${path.join('')}" fill="none" stroke="${colourAt(index)}" stroke-width="1.3"/>`
  })
  const legend = lines.map((line, index) => [line.legend, colourAt(index)] as const)
  return framed(frame, scale.join('') + drawn.join(''), legend.slice(0, 10))
}

/** A bar for each series, in the colours of the panel's states. */
export function timeline(panel: WrittenPanel, lines: readonly DrawnLine[], frame: Frame): string {
  const states = panel.fieldConfig?.defaults?.mappings?.[0]?.options ?? {}
  const colourOf = (value: number): string => NAMED[states[value]?.color ?? ''] ?? GREY
  const height = (frame.height - TIMES_PX - TOP_PX) / lines.length
  const bars = lines.map(({ points, legend }, index) => {
    const y = TOP_PX + (index + 0.25) * height
    const parts = points.map(([second, value]) => {
      const [x, end] = [across(frame, second), across(frame, second + STEP_SECONDS)]
      return `<rect x="${x}" y="${y}" width="${end - x + 1}" height="${height / 2}" fill="${colourOf(value)}"/>`
    })
    return parts.join('') + label(AXIS_PX - 5, y + height / 4, 'end', legend)
  })
  const seen = new Set(lines.flatMap(({ points }) => points.map(([, value]) => value)))
  const legend = [...seen].map((value) => [frame.text(value), colourOf(value)] as const)
  return framed(frame, bars.join(''), legend)
}
