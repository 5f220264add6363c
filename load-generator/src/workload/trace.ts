import { CsvError, parse } from 'csv-parse/sync'

/** A recorded load: the time and the profile of each transaction, in two arrays of equal length. */
export interface Trace {
  /** Milliseconds after the start, ascending. */
  readonly timesMs: Float64Array
  /** Each transaction's profile, as an index into the names that `parseTrace` was given. */
  readonly kinds: Uint8Array
}

/** Something wrong with a line of a trace. */
export interface TraceProblem {
  /** Counted from 1. */
  readonly line: number
  readonly expected: string
  readonly got: string
}

const HEADER = 'timeMs,kind'
const ROWS_MAX = 10_000_000
const DECIMAL = /^(\d+(\.\d*)?|\.\d+)([eE][-+]?\d+)?$/
/** The latest time of a trace's first row. A later one is probably a timestamp, not an offset. */
const FIRST_MS_MAX = 3_600_000
const CLOCK = /^\d{4}-\d\d-\d\d|^\d\d?:\d\d/
const FROM_START =
  'timeMs in milliseconds after the start of the load: subtract the first time from all, and multiply seconds by 1000'
const QUOTED = 'timeMs a number of milliseconds and a kind, each with two quotes or none'
const GOT_CHARACTERS_MAX = 40
const PROBLEMS_MAX = 100
/** Throwing is the only way to stop csv-parse from a callback. */
const STOP = new Error('enough problems')

/**
 * Reads a CSV text (RFC 4180) with the header `timeMs,kind`: one row per transaction, times in
 * milliseconds after the start, not falling. Returns the problems, each with its line, when there
 * are any: the first hundred, and one for a file that is no trace.
 */
export function parseTrace(
  text: string,
  kinds: readonly string[],
): Trace | readonly TraceProblem[] {
  const problems: TraceProblem[] = []
  const problem = (line: number, expected: string, got: string): void => {
    if (problems.length < PROBLEMS_MAX)
      problems.push({ line, expected, got: JSON.stringify(got.slice(0, GOT_CHARACTERS_MAX)) })
  }
  const timesMs: number[] = []
  const places: number[] = []
  let header: string | null = null
  let isTrace = false
  const onRow = (cells: readonly string[], line: number): void => {
    const [time = '', kind = ''] = cells
    const place = kinds.indexOf(kind)
    const timeMs = DECIMAL.test(time) ? Number(time) : Number.NaN
    if (cells.length > 2) problem(line, 'two columns', cells.join())
    if (place < 0) problem(line, `kind one of ${kinds.join(', ')}`, kind)
    const lastMs = timesMs.at(-1) ?? null
    const expected = expectedTime(timeMs, time, lastMs)
    if (expected !== null) problem(line, expected, time)
    isTrace ||= place >= 0 && expected === null
    timesMs.push(Math.max(lastMs ?? 0, Number.isFinite(timeMs) ? timeMs : 0))
    places.push(place)
  }
  const end = readRecords(text, (cells, line) => {
    if (header !== null) onRow(cells, line)
    else if ((header = cells.join()) !== HEADER) problem(line, `the header ${HEADER}`, header)
    return problems.length < PROBLEMS_MAX
  })
  if (timesMs.length > ROWS_MAX && end !== null) return [end]
  if (header === null) problem(1, `the header ${HEADER}`, '')
  if (end !== null) problems.push(end)
  else if (timesMs.length === 0) problem(2, 'at least one row', '')
  if (problems.length === 0)
    return { timesMs: Float64Array.from(timesMs), kinds: Uint8Array.from(places) }
  return isTrace || (timesMs.length === 0 && end === null)
    ? problems
    : inShort(problems, header === HEADER)
}

/** Shortens the problems of a file without a valid row: one of each kind, or just the header's. */
function inShort(problems: readonly TraceProblem[], isHeaded: boolean): readonly TraceProblem[] {
  const expectations = problems.map(({ expected }) => expected)
  return isHeaded
    ? problems.filter(({ expected }, place) => expectations.indexOf(expected) === place)
    : problems.slice(0, 1)
}

/** What a time should have been; null when it is right. */
function expectedTime(timeMs: number, text: string, lastMs: number | null): string | null {
  if (CLOCK.test(text) || (lastMs === null && timeMs > FIRST_MS_MAX)) return FROM_START
  if (!Number.isFinite(timeMs)) return 'timeMs a number of milliseconds'
  return timeMs < (lastMs ?? 0) ? `timeMs at or after ${lastMs}, the row before` : null
}

/**
 * Passes the records on one at a time, because a day of load is too long for a list of texts.
 * Stops when `onRecord` returns false. Returns the problem that ended the reading early, if there
 * is one.
 */
function readRecords(
  text: string,
  onRecord: (cells: readonly string[], line: number) => boolean,
): TraceProblem | null {
  let line = 0
  let emptyLines = 0
  let records = 0
  try {
    parse(text, {
      bom: true,
      trim: true,
      record_delimiter: ['\r\n', '\n', '\r'],
      relax_column_count: true,
      relax_quotes: true,
      skip_empty_lines: true,
      to: ROWS_MAX + 2,
      on_record: (cells, { lines, empty_lines }) => {
        line = lines
        emptyLines = empty_lines
        records += 1
        if (!onRecord(cells, line)) throw STOP
        return null
      },
    })
  } catch (error) {
    if (error === STOP) return null
    if (!(error instanceof CsvError)) throw error
    // An open quote is noticed only at the end of the text.
    const next = line + 1 + Number(error['empty_lines']) - emptyLines
    const at = error.code === 'CSV_QUOTE_NOT_CLOSED' ? next : Number(error['lines'])
    return { line: at, expected: QUOTED, got: 'a stray quote' }
  }
  return records > ROWS_MAX + 1 ? { line, expected: `at most ${ROWS_MAX} rows`, got: 'more' } : null
}

/** Whether `parseTrace` returned problems instead of a trace. */
export function hasTraceProblems(
  read: Trace | readonly TraceProblem[],
): read is readonly TraceProblem[] {
  return Array.isArray(read)
}
