import type { Curve } from '../recording.ts'
import { cellText } from '../cell-text.ts'

const [WIDTH, HEIGHT] = [760, 440]
const FRAME = { left: 72, right: WIDTH - 32, top: 52, bottom: HEIGHT - 56 }
/** Colours of Okabe and Ito, which most readers can tell apart; the dashes serve the others. */
const STYLES = [
  'stroke="#0072b2"',
  'stroke="#d55e00" stroke-dasharray="9 4"',
  'stroke="#009e73" stroke-dasharray="2 4"',
  'stroke="#666666" stroke-dasharray="10 4 2 4"',
]

interface Axis {
  readonly ticks: readonly number[]
  readonly placeOf: (value: number) => number
}

/** An SVG of p50 over the offered rate, both logarithmic. It has its own background. */
export function latencyPlot(curves: readonly Curve[]): string {
  const points = curves.flatMap((curve) => curve.points)
  const [rates, p50sMs] = [points.map(({ rate }) => rate), points.map(({ p50Ms }) => p50Ms)]
  const x = logAxis(rates, FRAME.left, FRAME.right)
  const y = logAxis(p50sMs, FRAME.bottom, FRAME.top)
  const lines = [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${HEIGHT}" viewBox="0 0 ${WIDTH} ${HEIGHT}" font-family="sans-serif" font-size="13">`,
    '<title>Median latency over the offered rate</title>',
    `<rect width="${WIDTH}" height="${HEIGHT}" fill="#ffffff"/>`,
    ...gridOf(x, y),
    ...curves.flatMap((curve, index) => marksOf(curve, index, x, y)),
    '</svg>',
  ]
  return `${lines.join('\n')}\n`
}

/** Ticks at 1, 2 and 5 times the powers of ten, from below the values to above them. */
function logAxis(values: readonly number[], from: number, to: number): Axis {
  const all = Array.from({ length: 9 }, (_, power) => [1, 2, 5].map((m) => (m * 10 ** power) / 10))
  const steps = all.flat()
  const low = steps.findLast((step) => step <= Math.min(...values, 100)) ?? 0.1
  const high = steps.find((step) => step > low && step >= Math.max(...values)) ?? 1e8
  const share = (value: number): number => Math.log(value / low) / Math.log(high / low)
  return {
    ticks: steps.filter((step) => step >= low && step <= high),
    placeOf: (value) => Math.round(from + share(value) * (to - from)),
  }
}

function gridOf(x: Axis, y: Axis): string[] {
  const { left, right, top, bottom } = FRAME
  const line = (path: string): string => `<path d="${path}" stroke="#e0e0e0"/>`
  return [
    ...x.ticks.flatMap((tick) => [
      line(`M${x.placeOf(tick)} ${top}V${bottom}`),
      textAt(x.placeOf(tick), bottom + 20, cellText(tick), 'middle'),
    ]),
    ...y.ticks.flatMap((tick) => [
      line(`M${left} ${y.placeOf(tick)}H${right}`),
      textAt(left - 10, y.placeOf(tick) + 4, cellText(tick), 'end'),
    ]),
    textAt((left + right) / 2, HEIGHT - 12, 'offered transactions a second', 'middle'),
    `<g transform="rotate(-90)">${textAt(-(top + bottom) / 2, 20, 'p50 latency, ms', 'middle')}</g>`,
  ]
}

/** The line of a system with its points, and its entry in the legend. */
function marksOf({ name, points }: Curve, index: number, x: Axis, y: Axis): string[] {
  const style = `${STYLES[index % STYLES.length]} stroke-width="2"`
  const colour = /#\w+/.exec(style)?.[0]
  const places = points.map(({ rate, p50Ms }) => [x.placeOf(rate), y.placeOf(p50Ms)])
  const legendX = 32 + index * 176
  return [
    `<polyline points="${places.join(' ')}" fill="none" ${style}/>`,
    ...places.map(([cx, cy]) => `<circle cx="${cx}" cy="${cy}" r="3.5" fill="${colour}"/>`),
    `<path d="M${legendX} 22h30" ${style}/>`,
    textAt(legendX + 36, 26, name, 'start'),
  ]
}

function textAt(x: number, y: number, text: string, anchor: 'start' | 'middle' | 'end'): string {
  return `<text x="${x}" y="${y}" text-anchor="${anchor}" fill="#222222">${text}</text>`
}
