import type { TableRow } from '../../common/table.ts'
import { quoteExcerpt, WorkloadError } from '../../common/workload-error.ts'
import type { ReplayColumn } from '../../result/replay-shape.ts'

/**
 * Each column's names in the exports of XBlock, ethereum-etl, BigQuery, cryo, Dune, Etherscan and
 * their like, normalised by `normaliseName`. If a header has several, the first in this list is
 * taken.
 */
const NAMES: Readonly<Record<ReplayColumn, readonly string[]>> = {
  from: ['from', 'fromaddress', 'actionfrom', 'sender'],
  to: ['to', 'toaddress', 'actionto', 'receiver', 'recipient', 'txto'],
  value: [
    'value',
    'valuestring',
    'valuef64',
    'valuebinary',
    'valuewei',
    'ethvalue',
    'actionvalue',
    'valuein',
    'tokenvalue',
    'amount',
  ],
  valueOut: ['valueout'],
  input: [
    'input',
    'inputdata',
    'actioninput',
    'calldata',
    'data',
    'callingfunction',
    'ninputbytes',
  ],
  method: ['method', 'methodname'],
  callType: ['calltype', 'actioncalltype', 'typetraceaddress', 'tracetype', 'type'],
  fromIsContract: ['fromiscontract'],
  toIsContract: ['toiscontract'],
  status: ['txsuccess', 'success', 'receiptstatus', 'txreceiptstatus', 'status'],
  error: ['error', 'iserror', 'errcode'],
  traceAddress: ['traceaddress'],
  block: ['blocknumber', 'blockheight', 'blockno', 'block'],
  index: ['transactionindex', 'txindex', 'txposition', 'position', 'index'],
  fromShard: ['fromshard'],
  toShard: ['toshard'],
  timeMs: ['timems'],
}

/** The column positions and the header of a CSV file that a replay reads. */
export interface Layout {
  /** The position of each column in the rows of a replay's CSV file, from 0. */
  readonly positions: Readonly<Partial<Record<ReplayColumn, number>>>
  /** The cells of a CSV file's header row, or null if it has none with names. */
  readonly header: readonly string[] | null
}

/** The column positions of XBlock's CSV files without a header, such as BlockEmulator's samples. */
const UNNAMED: Layout = {
  positions: { from: 3, to: 4, fromIsContract: 6, toIsContract: 7, value: 8 },
  header: null,
}
const UNNAMED_COLUMNS_MIN = 9

/** Matches an address of 1 to 64 hexadecimal digits, plain or after `0x` or PostgreSQL's `\x`. */
export const ADDRESS = /^(?:[0\\]x)?[\da-f]{1,64}$/i
/** Matches an address of Ethereum with all of its 40 digits. */
export const WHOLE_ADDRESS = /^(?:0x)?[\da-f]{40}$/i

/** Whether a row names the columns of payer and payee. */
export function isNamedHeader(cells: readonly string[]): boolean {
  const names = new Set(cells.map(normaliseName))
  return [NAMES.from, NAMES.to].every((known) => known.some((name) => names.has(name)))
}

/**
 * The layout of a file that begins with this row in place of a header with names: that of the file
 * before it, if it has as many columns, or XBlock's. Null if neither fits.
 */
export function findUnnamedLayout(cells: readonly string[], before: Layout | null): Layout | null {
  if (before?.header?.length === cells.length && cells.some((cell) => WHOLE_ADDRESS.test(cell)))
    return before
  const isXBlock =
    WHOLE_ADDRESS.test(cells[3] ?? '') && /^[01],[01]$/.test(cells.slice(6, 8).join())
  return cells.length >= UNNAMED_COLUMNS_MIN && (isBlankRow(cells) || isXBlock) ? UNNAMED : null
}

/** Whether a row has only empty cells, as a spreadsheet saves an empty one. */
export function isBlankRow(cells: readonly string[]): boolean {
  return cells.every((cell) => cell === '')
}

/**
 * Finds the columns of a replay's CSV file from its first row, and tells whether that row is a
 * header.
 * @throws {WorkloadError} without columns for payer and payee, or with only one shard column.
 */
export function detectCsvLayout(
  file: string,
  { line, cells }: TableRow,
  before: Layout | null,
): { readonly layout: Layout; readonly isHeader: boolean } {
  const names = cells.map(normaliseName)
  // Etherscan's Status is 0 for a call that succeeded, so its ErrCode alone decides.
  const ignored = names.includes('errcode') ? 'status' : null
  const positions: Layout['positions'] = Object.fromEntries(
    Object.entries(NAMES).flatMap(([column, known]) => {
      const found = known.find((name) => name !== ignored && names.includes(name))
      return found === undefined ? [] : [[column, names.indexOf(found)]]
    }),
  )
  const refuse = (expected: string, got = quoteExcerpt(cells.join())) =>
    new WorkloadError([{ path: `${file}:${line}`, expected, got }])
  if ((positions.fromShard === undefined) !== (positions.toShard === undefined))
    throw refuse('both of the columns fromShard and toShard, or neither')
  if (positions.from !== undefined && positions.to !== undefined)
    return { layout: { positions, header: cells }, isHeader: true }
  const layout = findUnnamedLayout(cells, before)
  if (layout !== null) return { layout, isHeader: isBlankRow(cells) }
  throw refuse('a CSV header with the columns from and to, or from_address and to_address')
}

/** The name of each column that is read, as the header has it, or else its number. */
export function listCsvColumnNames({ positions, header }: Layout): Record<string, string> {
  return Object.fromEntries(
    Object.entries(positions).map(([column, at]) => [column, header?.[at] ?? `column ${at + 1}`]),
  )
}

function normaliseName(name: string): string {
  const joined = name.toLowerCase().replaceAll(/[-_\s]/g, '')
  // Etherscan adds the chain's currency, as in `Value_IN(ETH)`.
  return joined.replace(/^(value(?:in|out))\(\w+\)$/, '$1')
}
