import { BenchError } from './bench-error.ts'
import type { BenchResult } from './bench-result.ts'
import { type Cell, cellText, spreadText } from './cell-text.ts'
import { figureDefinitions } from './figures.ts'
import type { Summary } from './recording.ts'
import type { FigureColumns, Shown, TableColumns } from './sections.ts'
import { titleOf } from './tables.ts'

/** @throws {BenchError} if there is any of these reasons to distrust a result. */
export function refuseUnreliable(reasons: readonly string[]): void {
  if (reasons.length > 0) throw new BenchError(`its result is unreliable: ${reasons.join('; ')}`)
}

/** Makes the table of a bench's result. @throws {BenchError} if that is unreliable. */
export function tabulateBench(shown: Shown, result: BenchResult): Summary {
  refuseUnreliable(result.problems)
  return 'figures' in shown ? figureTable(shown, result) : groupedTable(shown, result)
}

function figureTable({ figures }: FigureColumns, result: BenchResult): Summary {
  const rows = figures.flatMap((name) => {
    // A machine without vector arithmetic has no figures to compare with `native-portable`.
    const values = result.figures[name]?.values
    if (values === undefined) return []
    const { label, unit } = figureDefinitions[name]
    return [[label, unit === 'ratio' ? spreadText(values) : `${spreadText(values)} ${unit}`]]
  })
  return { columns: ['Figure', 'Measured'], rows }
}

/** Rows that agree in the key columns are repetitions, and become one row. */
function groupedTable({ table, keys, values }: TableColumns, result: BenchResult): Summary {
  const all: readonly Readonly<Record<string, Cell>>[] = result.tables[table]
  const groups = Map.groupBy(all, (row) => keys.map((key) => cellText(row[key] ?? null)).join('|'))
  const rows = [...groups].map(([key, group]) => [
    ...key.split('|'),
    ...values.map((column) =>
      spreadText(group.map((row) => row[column]).filter((cell) => typeof cell === 'number')),
    ),
  ])
  return { columns: [...keys, ...values].map((column) => titleOf(table, column)), rows }
}
