import { quoted, WorkloadError } from '../../common/workload-error.ts'
import type { CsvRow } from './csv-rows.ts'

/** Each column's header names in XBlock, ethereum-etl, BigQuery and cryo, normalised by `plain`. */
const NAMES = {
  from: ['from', 'fromaddress'],
  to: ['to', 'toaddress'],
  value: ['value', 'valuestring'],
  block: ['blocknumber'],
  index: ['transactionindex'],
  fromIsContract: ['fromiscontract'],
  toIsContract: ['toiscontract'],
  input: ['input', 'callingfunction', 'ninputbytes'],
  fromShard: ['fromshard'],
  toShard: ['toshard'],
  timeMs: ['timems'],
} as const

/** A column that a replay reads. */
export type Column = keyof typeof NAMES
/** The position of each column that a file has, from 0. */
export type Columns = Readonly<Partial<Record<Column, number>>>

/** The column positions in a file with a blank header or none, such as BlockEmulator's samples. */
const UNNAMED: Columns = { from: 3, to: 4, fromIsContract: 6, toIsContract: 7, value: 8 }
const UNNAMED_COLUMNS_MIN = 9

/** Matches an address of 1 to 64 hexadecimal digits, with or without `0x`. */
export const ADDRESS = /^(?:0x)?[\da-f]{1,64}$/i

/**
 * Finds the columns from the first row of a file, and tells whether that row is a header.
 * @throws {WorkloadError} without columns for payer and payee, or with only one shard column.
 */
export function columnsOf(
  file: string,
  { line, cells }: CsvRow,
): { readonly columns: Columns; readonly isHeader: boolean } {
  const names = cells.map(plain)
  const columns: Columns = Object.fromEntries(
    Object.entries<readonly string[]>(NAMES)
      .map(([column, known]) => [column, names.findIndex((name) => known.includes(name))] as const)
      .filter(([, position]) => position >= 0),
  )
  const refuse = (expected: string) =>
    new WorkloadError([{ path: `${file}:${line}`, expected, got: quoted(cells.join()) }])
  if ((columns.fromShard === undefined) !== (columns.toShard === undefined))
    throw refuse('both of the columns fromShard and toShard, or neither')
  if (columns.from !== undefined && columns.to !== undefined) return { columns, isHeader: true }
  const isBlank = names.every((name) => name === '')
  if (cells.length >= UNNAMED_COLUMNS_MIN && (isBlank || ADDRESS.test(names[3] ?? '')))
    return { columns: UNNAMED, isHeader: isBlank }
  throw refuse('a CSV header with the columns from and to, or from_address and to_address')
}

function plain(name: string): string {
  return name.trim().toLowerCase().replaceAll('_', '')
}
