/**
 * Reads a user's table with `csv-parse`. A table has one separator, which is the one under which
 * the caller finds its header: if several were accepted at once, a semicolon in a cell would shift
 * the columns. A few lines of a title may stand above the header.
 */
import { CsvError, Parser } from 'csv-parse'

/** The cells of one row of a table, without the spaces around them. */
export interface TableRow {
  /** The number of the line in which the row ends, counted from 1. */
  readonly line: number
  readonly cells: readonly string[]
}

/** The place where a table begins in its file, and its separator. */
interface TableStart {
  readonly line: number
  readonly separator: (typeof SEPARATORS)[number]
}

/** A row that may be a table's header, with its neighbours, as one separator splits them. */
interface HeaderCandidate extends Pick<TableStart, 'separator'> {
  readonly row: TableRow
  readonly above: readonly TableRow[]
  readonly below: readonly TableRow[]
}

/** The error for a table whose text cannot be split into cells. */
export class TableError extends Error {
  override readonly name = 'TableError'
  readonly line: number
  readonly expected: string
  readonly got: string

  constructor(line: number, expected: string, got: string) {
    super(`line ${line}: expected ${expected}, got ${got}`)
    this.line = line
    this.expected = expected
    this.got = got
  }
}

const SEPARATORS = [',', ';', '\t', '|'] as const
/** The rows among which the header is sought. */
const HEAD_ROWS = 10
/** The maximum length of a row. The call data of a transaction can take a few megabytes. */
const ROW_BYTES_MAX = 16 * 2 ** 20

/**
 * Finds the separator and the header in the beginning of a file. Without a header, the table is
 * taken to begin in line 1 and to have commas.
 */
export function findTableStart(
  head: string,
  isHeader: (candidate: HeaderCandidate) => boolean,
): TableStart {
  for (const separator of SEPARATORS) {
    const rows: TableRow[] = []
    try {
      for (const row of readTableRows([head], separator)) rows.push(row)
    } catch (error) {
      // The head may end inside quotes, and other separators do not fit them.
      if (!(error instanceof TableError)) throw error
    }
    const header = rows
      .slice(0, HEAD_ROWS)
      .find((row, at) =>
        isHeader({ row, above: rows.slice(0, at), below: rows.slice(at + 1), separator }),
      )
    if (header !== undefined) return { line: header.line, separator }
  }
  return { line: 1, separator: ',' }
}

/**
 * Yields the rows of a table while its text arrives, without the empty lines.
 * @throws {TableError} for wrong quotes or a row over 16 MiB, after the rows before it.
 */
export function* readTableRows(
  pieces: Iterable<string>,
  separator: TableStart['separator'],
): Generator<TableRow> {
  const rows: TableRow[] = []
  let lastLine = 0
  const parser = new Parser({
    delimiter: separator,
    record_delimiter: ['\r\n', '\n', '\r'],
    max_record_size: ROW_BYTES_MAX,
    relax_column_count: true,
    skip_empty_lines: true,
    // A tab would be trimmed too.
    trim: separator !== '\t',
    on_record: (cells: string[], { lines }) => {
      rows.push({ line: (lastLine = lines), cells: cells.map((cell) => cell.trim()) })
      return null
    },
  })
  // The parser works while it is written to, so its error is read below and not from the event.
  parser.on('error', () => undefined)
  function* takeRows(): Generator<TableRow> {
    yield* rows.splice(0)
    if (parser.errored !== null) throw convertError(parser.errored, lastLine + 1)
  }
  for (const piece of pieces) {
    parser.write(piece)
    yield* takeRows()
  }
  parser.end()
  yield* takeRows()
}

function convertError(error: Error, line: number): Error {
  if (!(error instanceof CsvError)) return error
  if (error.code === 'CSV_MAX_RECORD_SIZE')
    return new TableError(line, 'rows of 16 MiB at most', 'more, or a quote that is not closed')
  const got = error.code === 'CSV_QUOTE_NOT_CLOSED' ? 'one that is not closed' : 'one inside a cell'
  return new TableError(line, 'quotes around whole cells', got)
}
