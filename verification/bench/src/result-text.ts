import { tableText } from '@shardnet/cli'
import { type BenchResult, spreadOf } from './bench-result.ts'
import { figureDefinitions, figureNames } from './figures.ts'
import { rowShapes, type TableName, titleOf } from './tables.ts'

/** A value in a row of a table; null where nothing was measured. */
export type Cell = string | number | null

/** A result as the terminal shows it. */
export function resultText(result: BenchResult): string {
  const figures = figureNames.flatMap((name) => {
    const { unit, label } = figureDefinitions[name]
    const figure = result.figures[name]
    return figure === undefined ? [] : [[name, spreadText(figure.values), unit, label]]
  })
  const facts = tableText(result.facts.map(({ name, value }) => [name, value]))
  const problems = result.problems.map((problem) => `UNRELIABLE: ${problem}`)
  const tables = Object.entries(result.tables).map(([name, rows]) =>
    // The keys of the tables are what their type says.
    rowsText(name as TableName, rows),
  )
  const parts = [facts, tableText(figures), ...tables, ...problems]
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`
}

/** One table under the titles of its columns; empty without rows. */
export function rowsText(name: TableName, rows: readonly Readonly<Record<string, Cell>>[]): string {
  if (rows.length === 0) return ''
  const columns = Object.keys(rowShapes[name].shape)
  return tableText([
    columns.map((column) => titleOf(name, column)),
    ...rows.map((row) => columns.map((column) => cellText(row[column] ?? null))),
  ])
}

/** The median of repeated measurements, with their range if they differ: `12 (10–15)`. */
export function spreadText(values: readonly number[]): string {
  if (values.length === 0) return cellText(null)
  const { min, median, max } = spreadOf(values)
  const [low, high] = [cellText(min), cellText(max)]
  return low === high ? low : `${cellText(median)} (${low}–${high})`
}

/** Numbers get thousands separators, and decimals only below 100. */
export function cellText(cell: Cell): string {
  if (typeof cell !== 'number') return cell ?? '–'
  const digits = Math.abs(cell) >= 100 ? 0 : Math.abs(cell) >= 10 ? 1 : 2
  return cell.toLocaleString('en-US', { maximumFractionDigits: digits })
}
