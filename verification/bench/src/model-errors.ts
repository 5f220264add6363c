import { BenchError } from './bench-error.ts'
import type { Summary } from './recording.ts'

/**
 * Renders the module from which simulated results quote the recorded table of the model's errors.
 * @param table null if none is recorded.
 * @throws {BenchError} if the table lacks the error of a figure.
 */
export function renderModelErrors(table: Summary | null): string {
  const errors =
    table &&
    `{ median: ${findLargestError(table, 'Median')}, p99: ${findLargestError(table, 'p99')}, cpu: ${findLargestError(table, 'Millicores')} }`
  return `// Generated from verification/bench/results/model.json; do not edit.

type Errors = Readonly<Record<'median' | 'p99' | 'cpu', number>>

/** The model's largest errors in docs/reference/benchmarks.md, in percent; null if it has none. */
export const MODEL_ERRORS: Errors | null = ${errors}
`
}

/** Returns the largest error of the figures whose titles begin with a word. */
function findLargestError({ columns, rows }: Summary, word: string): number {
  const errors = rows
    .filter((row) => row[columns.indexOf('Figure')]?.startsWith(word))
    .map((row) => Number(row[columns.indexOf('Error')]?.match(/\d+/)?.[0]))
  if (errors.length === 0) throw new BenchError(`the model's table has no error of "${word}"`)
  return Math.max(...errors)
}
