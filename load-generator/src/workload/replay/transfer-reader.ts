import type { LoadProblem } from '../../common/network.ts'
import type { TableRow } from '../../common/table.ts'
import { quoteExcerpt, WorkloadError } from '../../common/workload-error.ts'
import type { ReplayColumn as Column, ReplayFacts } from '../../result/replay-shape.ts'
import {
  ADDRESS,
  listCsvColumnNames,
  type Layout,
  detectCsvLayout,
  findUnnamedLayout,
  isBlankRow,
  WHOLE_ADDRESS,
} from './columns.ts'
import { readCsvRows } from './csv-rows.ts'
import type { OpenFile } from './unpacked.ts'

type Columns = Layout['positions']

/** A plain transfer from one CSV row. A field is null if the file has no column for it. */
export interface RecordedTransfer {
  /** The payer's address in lower-case hexadecimal digits, without `0x`; likewise `to`. */
  readonly from: string
  readonly to: string
  readonly fromShard: number | null
  readonly toShard: number | null
  readonly timeMs: number | null
  /** The sort key for chain order, made of the block number and the index in the block. */
  readonly order: number | null
}

/** Matches what Python, pandas, Go, PostgreSQL and ClickHouse write for a cell without a value. */
const EMPTY = /^(?:|0x|\\[xN]|None|null|NULL|nan|NaN|<nil>)$/
const NO = /^(?:0|0\.0|f|false)$/i
const CALL_COLUMNS = ['input', 'toIsContract', 'fromIsContract'] as const
/** Matches the kinds of call that repeat their caller's value in a trace, and move none. */
const BORROWED_CODE = /^(?:delegate_?call|static_?call|call_?code)/i
const FAILED = /^(?:0|0\.0|0x0|f|false|(?:fail|error|revert).*)$/i
const SUCCEEDED = /^(?:1|1\.0|0x1|t|true|ok|succe.*)$/i
/** Matches an amount, which an explorer writes with groups of digits or a currency: `1,200 ETH`. */
const AMOUNT = /^(?:\d[\d,]*(?:\.\d*)?(?:e[-+]?\d+)?(?: [a-z]+)?|0x[\da-f]+)$/i
const ZERO = /^(?:0[0,.]*(?:e[-+]?\d+)?(?: [a-z]+)?|0x0+)$/i
const NUMBER = /^(?:\d+(?:\.\d*)?(?:e[-+]?\d+)?|0x[\da-f]+)$/i
const WHOLE = /^(?:\d{1,10}(?:\.0)?|0x[\da-f]{1,8})$/i
const ANYTHING = /^/
const SHARD = /^\d{1,4}$/
const BLOCK_TRANSACTIONS_MAX = 2 ** 20
const PROBLEMS_MAX = 10

/** Reads the plain transfers of CSV files one by one, and counts the rows that it skips. */
export class TransferReader {
  rows = 0
  readonly skipped = { noAddress: 0, contractCall: 0, failed: 0, noValue: 0, toItself: 0 }
  /** The highest shard number in the CSV rows read so far, and the first CSV cell that has it. */
  shardMax: { readonly shard: number; readonly path: string } | null = null
  /** The CSV columns that a replay reads, with their names in the first file. */
  columns: ReplayFacts['columns'] = {}
  readonly #problems: LoadProblem[] = []
  readonly #hasOwnShards: boolean
  #file = ''
  #layout: Layout | null = null
  #columns: Columns = {}
  #row: TableRow = { line: 0, cells: [] }
  #lastMs = 0
  /**
   * The path, in the tree of calls of a CSV call trace, of the latest call that failed. It is a
   * prefix of the paths of the calls that it made.
   */
  #failedCall: string | null = null

  /**
   * Creates a reader of the transfers in CSV files.
   * @param hasOwnShards whether the columns fromShard and toShard are read.
   */
  constructor(hasOwnShards: boolean) {
    this.#hasOwnShards = hasOwnShards
  }

  /**
   * Yields the plain transfers of CSV files, in the order of their rows.
   * @throws {WorkloadError} for a file that lacks required columns, and at the tenth invalid cell.
   */
  *read(files: readonly string[], open: OpenFile): Generator<RecordedTransfer> {
    for (const file of files) {
      let isFirst = true
      let previous = this.#row
      const fits = (cells: readonly string[]) => findUnnamedLayout(cells, this.#layout) !== null
      for (const row of readCsvRows(file, open, fits)) {
        if (!isFirst && isBlankRow(row.cells)) continue
        const isHeader = isFirst ? this.#begin(file, row) : this.#isHeader(row)
        isFirst = false
        previous = this.#row
        const transfer = isHeader ? null : this.#parseTransfer(row)
        if (this.#problems.length >= PROBLEMS_MAX) this.refuseProblems()
        if (transfer !== null) yield transfer
      }
      this.#checkEnd(previous)
    }
  }

  /**
   * Throws if any CSV cell read so far was invalid.
   * @throws {WorkloadError} with the invalid cells of the rows read so far.
   */
  refuseProblems(): void {
    if (this.#problems.length > 0) throw new WorkloadError(this.#problems)
  }

  /** Detects the columns of the next CSV file, and returns whether its first row is a header. */
  #begin(file: string, row: TableRow): boolean {
    const { layout, isHeader } = detectCsvLayout(file, row, this.#layout)
    const { fromShard: _from, toShard: _to, ...others } = layout.positions
    const columns = this.#hasOwnShards ? layout.positions : others
    if (this.#layout === null) this.columns = listCsvColumnNames({ ...layout, positions: columns })
    if (
      this.#file !== '' &&
      describeOptionalColumns(columns) !== describeOptionalColumns(this.#columns)
    ) {
      const expected = `the optional columns of ${this.#file} (${describeOptionalColumns(this.#columns)})`
      throw new WorkloadError([
        { path: `${file}:${row.line}`, expected, got: describeOptionalColumns(columns) },
      ])
    }
    this.#file = file
    this.#layout = layout
    this.#columns = columns
    return isHeader
  }

  /**
   * Checks that a replay's CSV file was not cut off inside its last address, which would add an
   * account.
   */
  #checkEnd(previous: TableRow): void {
    for (const column of ['from', 'to'] as const)
      if (
        WHOLE_ADDRESS.test(previous.cells[this.#columns[column] ?? -1] ?? '') &&
        !this.#isEmpty(column)
      )
        this.#readValidCell(column, WHOLE_ADDRESS, 'a whole address; the file seems to be cut off')
  }

  /** Whether a row repeats the header, as in a file that was joined from parts. */
  #isHeader({ cells }: TableRow): boolean {
    return this.#layout?.header?.every((name, at) => name === cells[at]) === true
  }

  #parseTransfer(row: TableRow): RecordedTransfer | null {
    this.#row = row
    this.rows += 1
    const isReverted = this.#trackFailure()
    if (this.#isEmpty('to') || this.#isEmpty('from')) return this.#skip('noAddress')
    const from = this.#address('from')
    const to = this.#address('to')
    if (this.#isCall()) return this.#skip('contractCall')
    if (isReverted) return this.#skip('failed')
    if (
      this.#columns.value !== undefined &&
      !this.#hasAmount('value') &&
      !this.#hasAmount('valueOut')
    )
      return this.#skip('noValue')
    if (from === to) return this.#skip('toItself')
    const fromShard = this.#shard('fromShard')
    const toShard = this.#shard('toShard')
    return { from, to, fromShard, toShard, timeMs: this.#timeMs(), order: this.#order() }
  }

  #skip(reason: keyof TransferReader['skipped']): null {
    this.skipped[reason] += 1
    return null
  }

  /**
   * Returns whether the CSV row's transaction failed or, in a call trace, a call above it did,
   * which undoes it too.
   */
  #trackFailure(): boolean {
    const path = this.#callPath()
    if (this.#failedCall !== null && path?.startsWith(this.#failedCall)) return true
    const status = this.#text('status')
    if (status !== '' && !FAILED.test(status) && !SUCCEEDED.test(status))
      this.#refuse('status', '1, true or success, or else 0, false or failed')
    const error = this.#text('error')
    const hasFailed = FAILED.test(status) || (error !== '' && !NO.test(error))
    if (hasFailed) this.#failedCall = path
    return hasFailed
  }

  /**
   * Returns the path of a CSV row's call: its block, its transaction and its position in the tree
   * of calls; null unless the file is a call trace.
   */
  #callPath(): string | null {
    if (this.#columns.traceAddress === undefined || !isSortable(this.#columns)) return null
    const steps = this.#text('traceAddress').match(/\d+/g) ?? []
    return [this.#text('block'), this.#text('index'), ...steps, ''].join('/')
  }

  #hasAmount(column: Column): boolean {
    if (this.#columns[column] === undefined || this.#isEmpty(column)) return false
    return !ZERO.test(this.#readValidCell(column, AMOUNT, 'an amount') ?? '')
  }

  #isCall(): boolean {
    if (BORROWED_CODE.test(this.#text('callType'))) return true
    // An explorer has no call data, and gives a payment the method Transfer.
    const isPayment = /^(?:transfer\*?)?$/i.test(this.#text('method'))
    if (!isPayment && this.#columns.input === undefined) return true
    return CALL_COLUMNS.some((column) => {
      const text = this.#readValidCell(column, ANYTHING, 'a cell')
      return text !== null && !EMPTY.test(text) && !NO.test(text)
    })
  }

  #address(column: Column): string {
    const text = this.#readValidCell(column, ADDRESS, 'an address in hexadecimal digits') ?? ''
    const digits = text.toLowerCase()
    return digits[1] === 'x' ? digits.slice(2) : digits
  }

  #shard(column: Column): number | null {
    const shard = this.#number(column, SHARD, 'the number of a shard, from 0')
    if (shard !== null && shard > (this.shardMax?.shard ?? -1))
      this.shardMax = { shard, path: this.#formatCellPath(column) }
    return shard
  }

  #timeMs(): number | null {
    const timeMs = this.#number('timeMs', NUMBER, 'a number of milliseconds')
    if (timeMs === null) return null
    if (timeMs < this.#lastMs) this.#refuse('timeMs', `${this.#lastMs} or later, as times ascend`)
    this.#lastMs = timeMs
    return timeMs
  }

  #order(): number | null {
    if (!isSortable(this.#columns)) return null
    const block = this.#number('block', WHOLE, 'a whole number') ?? 0
    return block * BLOCK_TRANSACTIONS_MAX + (this.#number('index', WHOLE, 'a whole number') ?? 0)
  }

  #number(column: Column, form: RegExp, expected: string): number | null {
    const text = this.#readValidCell(column, form, expected)
    return text === null ? null : Number(text)
  }

  /**
   * Returns a column's text in the current CSV row; null if the column is absent, or the text is
   * invalid, which is recorded.
   */
  #readValidCell(column: Column, form: RegExp, expected: string): string | null {
    if (this.#columns[column] === undefined) return null
    const text = this.#cell(column)
    if (text !== undefined && form.test(text)) return text
    this.#refuse(column, expected)
    return null
  }

  #refuse(column: Column, expected: string): void {
    const text = this.#cell(column)
    const got = text === undefined ? 'a line that ends before it' : quoteExcerpt(text)
    this.#problems.push({ path: this.#formatCellPath(column), expected, got })
  }

  #isEmpty(column: Column): boolean {
    const text = this.#cell(column)
    return text !== undefined && EMPTY.test(text)
  }

  /** The text of a column in the current CSV row; empty if it has no value or is absent. */
  #text(column: Column): string {
    return this.#isEmpty(column) ? '' : (this.#cell(column) ?? '')
  }

  #cell(column: Column): string | undefined {
    const position = this.#columns[column]
    return position === undefined ? undefined : this.#row.cells[position]
  }

  #formatCellPath(column: Column): string {
    return `${this.#file}:${this.#row.line}: column ${(this.#columns[column] ?? 0) + 1} (${column})`
  }
}

/** Whether to sort a file's rows by block and index. A file with send times keeps its order. */
function isSortable({ block, index, timeMs }: Columns): boolean {
  return block !== undefined && index !== undefined && timeMs === undefined
}

/** Names the optional columns that change how the rows of all files are replayed. */
function describeOptionalColumns(columns: Columns): string {
  const tellsCalls = [...CALL_COLUMNS, 'method' as const].some((column) => column in columns)
  const names = [
    ...(columns.value === undefined ? [] : ['value']),
    ...(tellsCalls ? ['input'] : []),
    ...(columns.timeMs === undefined ? [] : ['timeMs']),
    ...(columns.fromShard === undefined ? [] : ['fromShard, toShard']),
    ...(isSortable(columns) ? ['block_number, transaction_index'] : []),
  ]
  return names.join(', ') || 'none'
}
