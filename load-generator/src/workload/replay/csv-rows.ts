import { findTableStart, readTableRows, TableError, type TableRow } from '../../common/table.ts'
import { WorkloadError } from '../../common/workload-error.ts'
import { isNamedHeader, WHOLE_ADDRESS } from './columns.ts'
import { type OpenFile, readTextPieces } from './unpacked.ts'

/** The characters at the beginning of a file in which its separator and its header are sought. */
const HEAD_CHARACTERS = 16_384

/**
 * Yields the rows of a replay's file while it is read, without a title above its header.
 * @param fitsWithoutHeader whether a file may begin with these cells in place of a header.
 * @throws {WorkloadError} for JSON, a row over 16 MiB, or wrong quotes.
 */
export function* readCsvRows(
  file: string,
  open: OpenFile,
  fitsWithoutHeader: (cells: readonly string[]) => boolean,
): Generator<TableRow> {
  const pieces = readTextPieces(file, open)
  try {
    const head = takeHead(pieces)
    if (/^\s*[[{]/.test(head))
      throw new WorkloadError([{ path: file, expected: 'CSV', got: 'JSON' }])
    const start = findTableStart(head.slice(0, HEAD_CHARACTERS), ({ row, above, below }) => {
      if (isNamedHeader(row.cells)) return !above.some(hasAddress)
      // An empty row is XBlock's header, unless it belongs to a title.
      const isTitle = !hasAddress(row) && below.some(({ cells }) => isNamedHeader(cells))
      return above.length === 0 && !isTitle && fitsWithoutHeader(row.cells)
    })
    for (const row of readTableRows(Iterator.concat([head], pieces), start.separator))
      if (row.line >= start.line) yield row
  } catch (error) {
    if (!(error instanceof TableError)) throw error
    const { line, expected, got } = error
    throw new WorkloadError([{ path: `${file}:${line}`, expected, got }])
  } finally {
    pieces.return(undefined)
  }
}

function takeHead(pieces: Iterator<string>): string {
  let head = ''
  while (head.length < HEAD_CHARACTERS) {
    const piece = pieces.next()
    if (piece.done === true) break
    head += piece.value
  }
  return head
}

/** Whether a row has a cell that is an address, and so is data and no title. */
function hasAddress({ cells }: TableRow): boolean {
  return cells.some((cell) => WHOLE_ADDRESS.test(cell))
}
