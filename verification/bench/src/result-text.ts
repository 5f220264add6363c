import type { z } from 'zod'
import { tableText } from '@shardnet/cli'
import type { BenchResult } from './bench-result.ts'
import { type FigureDefinition, figureDefinitions, figureNames } from './figures.ts'
import { rowShapes, type TableName } from './tables.ts'

/** The table that people read. */
export function resultText(result: BenchResult): string {
  const hasTurns = result.repeat > 1
  const rows = figureNames.flatMap((name) => {
    const figure = result.figures[name]
    if (figure === undefined) return []
    const { unit, text, atMost, atLeast }: FigureDefinition = figureDefinitions[name]
    const most = atMost === undefined ? '' : ` At most ${atMost}.`
    const limit = atLeast === undefined ? most : ` At least ${atLeast}.`
    const spread = hasTurns ? [`${numberText(figure.min)} – ${numberText(figure.max)}`] : []
    return [[name, numberText(figure.median), ...spread, unit, `${text}${limit}`]]
  })
  const facts = tableText(result.facts.map(({ name, value }) => [name, value]))
  const problems = result.problems.map((problem) => `NOT TO BE TRUSTED: ${problem}`)
  const missed = result.missed.map((words) => `MISSED: ${words}`)
  const tables = Object.entries(result.tables ?? {}).map(([name, each]) =>
    // The keys of the tables are what their type says.
    rowsText(name as TableName, each),
  )
  const parts = [facts, tableText(rows), ...tables, ...missed, ...problems]
  return [...parts.filter((part) => part !== ''), ''].join('\n\n')
}

type Cell = string | number | boolean | null

/** One table under the titles of its columns; empty without rows. */
export function rowsText(name: TableName, rows: readonly Readonly<Record<string, Cell>>[]): string {
  if (rows.length === 0) return ''
  const columns = Object.entries<z.ZodType>(rowShapes[name].shape)
  return tableText([
    columns.map(([, shape]) => shape.meta()?.title ?? ''),
    ...rows.map((row) => columns.map(([key]) => cellText(row[key] ?? null))),
  ])
}

function cellText(cell: Cell): string {
  if (typeof cell === 'number') return numberText(cell)
  if (typeof cell === 'boolean') return cell ? 'yes' : 'NO'
  return cell ?? '–'
}

function numberText(value: number): string {
  const digits = Math.abs(value) >= 100 ? 0 : Math.abs(value) >= 10 ? 1 : 2
  return value.toLocaleString('en-US', { maximumFractionDigits: digits })
}
