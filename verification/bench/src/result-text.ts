import { formatColumns } from '@shardnet/cli'
import {
  estimatePairedChange,
  formatRatioWithInterval,
  type Pair,
} from '@shardnet/load-generator/report'
import type { BenchResult } from './bench-result.ts'
import { type Cell, cellText, spreadText } from './cell-text.ts'
import { figureDefinitions, figureNames } from './figures.ts'
import { lightSummary } from './light/summaries.ts'
import { type PlainTable, rowShapes, titleOf } from './tables.ts'

/** A result as the terminal shows it. */
export function resultText(result: BenchResult): string {
  const figures = figureNames.flatMap((name) => {
    const { unit, label } = figureDefinitions[name]
    const figure = result.figures[name]
    return figure === undefined ? [] : [[name, spreadText(figure.values), unit, label]]
  })
  const facts = formatColumns(result.facts.map(({ name, value }) => [name, value]))
  const problems = result.problems.map((problem) => `UNRELIABLE: ${problem}`)
  const { light: _, ...plain } = result.tables
  const tables = Object.entries(plain).map(([name, rows]) =>
    // The keys of the tables are what their type says.
    rowsText(name as PlainTable, rows),
  )
  const { columns, rows: compared } = lightSummary(result.tables)
  const light = compared.length === 0 ? '' : formatColumns([columns, ...compared])
  const parts = [
    facts,
    formatColumns(figures),
    ...tables,
    formatPeerRatios(result),
    formatPauseRatios(result),
    light,
    ...problems,
  ]
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`
}

/** Formats shardnet's peak rate over that of each peer, from the rounds that have a ratio. */
function formatPeerRatios({ tables: { peers } }: BenchResult): string {
  const compared = peers.filter(({ ratio }) => ratio !== null)
  const rows = [...Map.groupBy(compared, ({ system }) => system)].map(([system, rounds]) => [
    `Rate of shardnet over ${system}`,
    formatRatioWithInterval(
      estimatePairedChange(rounds.map(({ ratio }): Pair => [1, Number(ratio)])),
    ),
  ])
  return formatColumns(rows)
}

/** Formats shardnet's pause in a resharding over that of the baseline, for each size of ledger. */
function formatPauseRatios({ tables: { resharding } }: BenchResult): string {
  const rows = [...Map.groupBy(resharding, ({ accounts }) => accounts)].flatMap(([size, runs]) => {
    const pauseOf = (system: string, pair: number) =>
      runs.find((run) => run.system === system && run.pair === pair)?.pauseSeconds ?? Number.NaN
    const pairs = runs
      .filter(({ system }) => system === 'baseline')
      .map(({ pair, pauseSeconds }): Pair => [pauseSeconds, pauseOf('shardnet', pair)])
    if (pairs.length === 0) return []
    const label = `Pause of shardnet over the baseline, ${cellText(size)} accounts`
    return [[label, formatRatioWithInterval(estimatePairedChange(pairs))]]
  })
  return formatColumns(rows)
}

/** One table under the titles of its columns; empty without rows. */
export function rowsText(
  name: PlainTable,
  rows: readonly Readonly<Record<string, Cell>>[],
): string {
  if (rows.length === 0) return ''
  const columns = Object.keys(rowShapes[name].shape)
  return formatColumns([
    columns.map((column) => titleOf(name, column)),
    ...rows.map((row) => columns.map((column) => cellText(row[column] ?? null))),
  ])
}
