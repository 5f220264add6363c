import { csvCells } from '@shardnet/load-generator/schema'
import type { Problem } from '@shardnet/node/config'
import { REGION_NAME } from './schema/field.ts'

/** Round trips between pairs of regions, the same in both directions. */
export interface RoundTripTable {
  readonly names: readonly string[]
  /** The round trip between two regions in milliseconds; undefined if the table lacks the pair. */
  between(a: string, b: string): number | undefined
}

const HEADER = 'a,b,roundTripMs'
const ROUND_TRIP_MS_MAX = 10_000

/**
 * Parses CSV with the header `a,b,roundTripMs` and one row for each pair of regions. Returns the
 * table, or its first problem with the line and the column, both counted from 1.
 */
export function parseRoundTrips(text: string): RoundTripTable | Omit<Problem, 'path'> {
  const [header, ...rows] = text
    .split('\n')
    // A line with wrong quotes is one cell, which is no region's name.
    .map((line) => (csvCells(line.trim()) ?? [line]).map((cell) => cell.trim()))
    .map((cells, index) => ({ line: index + 1, cells }))
    .filter(({ cells }) => cells.join(',') !== '')
  // The line is not quoted: a file that was given by mistake may hold a secret.
  if (header?.cells.join(',') !== HEADER)
    return { expected: `the header ${HEADER}`, got: `none in line ${header?.line ?? 1}` }
  if (rows.length === 0) return { expected: 'rows below the header', got: 'none' }
  const pairs = new Map<string, number>()
  for (const { line, cells } of rows) {
    const [a = '', b = '', ms = ''] = cells
    const wrong = (column: number, expected: string) => {
      const cell = JSON.stringify((cells[column - 1] ?? '').slice(0, 40))
      return { expected, got: `${cell} in line ${line}, column ${column}` }
    }
    if (!REGION_NAME.pattern.test(a)) return wrong(1, REGION_NAME.expected)
    if (!REGION_NAME.pattern.test(b)) return wrong(2, REGION_NAME.expected)
    if (!/^\d+(\.\d+)?$/.test(ms) || Number(ms) > ROUND_TRIP_MS_MAX)
      return wrong(3, `milliseconds from 0 to ${ROUND_TRIP_MS_MAX}`)
    if (cells.length > 3) return wrong(4, 'three columns')
    if ((pairs.get(`${a},${b}`) ?? Number(ms)) !== Number(ms))
      return wrong(3, `one round trip for ${a},${b} in both directions`)
    pairs.set(`${a},${b}`, Number(ms)).set(`${b},${a}`, Number(ms))
  }
  const names = [...new Set(rows.flatMap(({ cells }) => cells.slice(0, 2)))]
  return { names, between: (a, b) => pairs.get(`${a},${b}`) }
}

/** Suggests the three names most like a mistyped one, by shared character pairs, best first. */
export function nearestNames(typed: string, names: readonly string[]): readonly string[] {
  const pairsOf = (text: string) =>
    new Set(Array.from(text, (_, index) => text.slice(index, index + 2)))
  const wanted = pairsOf(typed)
  const likeness = (name: string): number =>
    pairsOf(name).intersection(wanted).size / pairsOf(name).union(wanted).size
  return names.toSorted((a, b) => likeness(b) - likeness(a)).slice(0, 3)
}
