import { spreadOf } from '../bench-result.ts'
import { OUR_SYSTEM } from '../peers/round.ts'
import type { Curve, Summary } from '../recording.ts'
import { type Cell, cellText, spreadText } from '../cell-text.ts'
import type { Row, Tables } from '../tables.ts'

type Point = Row<'lightCurve'>

/** A line for each row, with the figures of all pairs in their order. */
export function lightSummary({ light }: Tables): Summary {
  const rows = [...Map.groupBy(light, ({ row }) => row).values()].map((pairs) => [
    pairs[0]?.label ?? '',
    eachText(pairs.map(({ figure }) => figure)),
    cellText(pairs[0]?.reference ?? null),
    eachText(pairs.map(({ referenceFigure }) => referenceFigure)),
    eachText(pairs.map(({ ratio }) => ratio)),
  ])
  return { columns: ['figure', OUR_SYSTEM, 'compared with', 'its figure', 'ratio'], rows }
}

/** Words that all pairs share are said once. */
function eachText(cells: readonly Cell[]): string {
  const [first = null] = cells
  if (typeof first !== 'number' && cells.every((cell) => cell === first)) return cellText(first)
  // An idle network takes thousandths of a core.
  const textOf = (cell: Cell): string =>
    typeof cell === 'number' && cell < 0.1 ? cell.toFixed(3) : cellText(cell)
  return cells.map(textOf).join(' / ')
}

/** A line for each rate with the p50 of each system, and the curves of the plot. */
export function curveSummary({ lightCurve }: Tables): Summary {
  const systems = Map.groupBy(lightCurve, ({ system }) => system)
  const rates = [...new Set(lightCurve.flatMap((point) => point.offeredPerSecond ?? []))]
  rates.sort((a, b) => a - b)
  const rows = rates.map((rate) => [
    cellText(rate),
    ...[...systems.values()].map((points) => p50Text(atRate(points, rate))),
  ])
  return {
    columns: ['offered/s', ...systems.keys()],
    rows,
    curves: [...systems].map(([name, points]) => curveOf(name, points, rates)),
  }
}

/** The point of each pair. A pair that ended at a lower rate has that rate's problem here too. */
function atRate(points: readonly Point[], rate: number): Point[] {
  return [...Map.groupBy(points, ({ pair }) => pair).values()].flatMap(
    (own) => own.find(({ offeredPerSecond }) => offeredPerSecond === rate) ?? own.slice(-1),
  )
}

function p50Text(points: readonly Point[]): string {
  const values = points.flatMap(({ p50Ms }) => p50Ms ?? [])
  const problems = new Set(points.map(({ problem }) => problem.replace(/:.*/, '')).filter(Boolean))
  const words = [...problems].join(' or ')
  if (values.length === 0) return words
  const others = points.length - values.length
  return spreadText(values) + (others === 0 ? '' : `; ${words} in ${others} of ${points.length}`)
}

/** The medians of the rates that a system kept up with in most pairs. */
function curveOf(name: string, all: readonly Point[], rates: readonly number[]): Curve {
  const points: Curve['points'] = []
  for (const rate of rates) {
    const pairs = atRate(all, rate)
    const values = pairs.flatMap(({ p50Ms }) => p50Ms ?? [])
    if (2 * values.length <= pairs.length) break
    points.push({ rate, p50Ms: Number(spreadOf(values).median.toPrecision(4)) })
  }
  return { name, points }
}
