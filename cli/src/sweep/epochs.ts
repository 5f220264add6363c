/** The figures of each epoch of a sweep's traces: `epochs.csv`, and a plot. */
import type { LoadResult } from '@shardnet/load-generator'
import { estimateMean } from '@shardnet/load-generator/report'
import { formatCsv } from './csv.ts'
import {
  buildPlotFootnotes,
  type Figure,
  buildFigure,
  buildLineStyleEncodings,
  WIDTH,
} from './figure.ts'
import { labelAxis, labelValue } from './labels.ts'
import { type Point, groupRunsIntoPoints, resultOf } from './points.ts'
import type { Sweep } from './sweep.ts'

type Epoch = NonNullable<LoadResult['epochs']>[number]

/** The columns of `epochs.csv` that follow the varied values. */
export const EPOCH_COLUMNS = ['repeat', 'epoch', 'transfers', 'crossing', 'moves', 'busiestShard']

/**
 * Reads a figure of an epoch. `whole` is the length of an epoch that the load did not cut short.
 */
type Read = (epoch: Epoch, whole: number) => number

const PANELS: readonly (readonly [title: string[], format: string, Read])[] = [
  [['Transfers', 'across shards'], '.0%', ({ crossing, transfers }) => crossing / transfers],
  [['Moves per', 'transfer'], '~f', ({ moves }, whole) => moves / whole],
  [['Busiest shard', '÷ mean'], '~f', ({ busiestShard }) => busiestShard],
]

/** Renders `epochs.csv`, with a row for each epoch of each run; null if no run has epochs. */
export function renderEpochsCsv(sweep: Sweep): string | null {
  const rows = groupRunsIntoPoints(sweep)
    .flatMap(({ runs }) => runs)
    .flatMap((run) =>
      (resultOf(run)?.epochs ?? []).map(({ transfers, crossing, moves, busiestShard }, index) => {
        return [...run.values, run.repeat, index + 1, transfers, crossing, moves, busiestShard]
      }),
    )
  const names = [...sweep.axes.map(({ name }) => name), ...EPOCH_COLUMNS]
  return rows.length === 0 ? null : formatCsv([names, ...rows])
}

/**
 * Plots a sweep's figures for each epoch of a replayed trace, with a line for each value of the
 * last axis. With two axes it shows the last value of the first one. Null unless a run has several
 * epochs.
 */
export function plotSweepEpochs(sweep: Sweep, all: readonly Point[]): Figure | null {
  const [first, second] = sweep.axes
  const axis = second ?? first
  if (first === undefined || axis === undefined) return null
  const shown = all.at(-1)?.values[0] ?? ''
  const points = all.filter(({ values }) => second === undefined || values[0] === shown)
  const listEpochs = ({ results }: Point) =>
    Map.groupBy(
      results.flatMap((result) => [...(result.epochs ?? []).entries()]),
      ([index]) => index,
    )
  if (points.every((point) => listEpochs(point).size < 2)) return null
  const { color, strokeDash } = buildLineStyleEncodings(axis)
  const lengths = points.flatMap(({ results }) => results.flatMap(({ epochs = [] }) => epochs))
  const transfers = Math.max(...lengths.map((epoch) => epoch.transfers))
  const isCutShort = lengths.some((epoch) => 2 * epoch.transfers < transfers)
  const vconcat = PANELS.map(([title, format, read], panel) => {
    const values = points.flatMap((point) =>
      [...listEpochs(point)].map(([index, same]) => {
        const line = labelValue(axis, point.values.at(-1) ?? '')
        const { mean } = estimateMean(same.map(([, epoch]) => read(epoch, transfers)))
        return { epoch: index + 1, line, dash: line, mean }
      }),
    )
    const isLast = panel === PANELS.length - 1
    const x = {
      field: 'epoch',
      type: 'quantitative',
      title: isLast ? `Epoch (of ${transfers.toLocaleString('en')} transfers)` : null,
      scale: { zero: false, nice: false },
      axis: { labels: isLast, tickMinStep: 1, tickCount: 6, grid: false, format: 'd' },
    }
    const y = { field: 'mean', type: 'quantitative', title, axis: { format, tickCount: 3 } }
    const mark = { type: 'line', strokeWidth: 1.5, point: { size: 12 } }
    const encoding = { x, y, color, strokeDash }
    return { width: WIDTH - 20, height: 70, data: { values }, mark, encoding }
  })
  const where = second === undefined ? [] : [`${labelAxis(first)}: ${labelValue(first, shown)}.`]
  const rest = isCutShort ? ['A last epoch is short, and its figures vary by chance.'] : []
  const footnotes = [...where, ...rest, ...buildPlotFootnotes(points, 'Some runs').slice(1)]
  return buildFigure(sweep, points, { footnotes }, { spacing: 8, vconcat })
}
