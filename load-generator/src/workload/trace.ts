/** A recorded load: when what kind of transaction was sent. */
export interface Trace {
  /** Milliseconds after the start, ascending. */
  readonly timesMs: Float64Array
  /** Places in the list of profile names that it was read with. */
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
/** Who begins later did not count from the start of the load: seconds since 1970 come to weeks. */
const FIRST_MS_MAX = 3_600_000
const CLOCK = /^\d{4}-\d\d-\d\d|^\d\d?:\d\d/
const FROM_START =
  'timeMs in milliseconds after the start of the load: subtract the first time from all, and multiply seconds by 1000'
const GOT_CHARACTERS_MAX = 40
const PROBLEMS_MAX = 100

/**
 * Reads a CSV text (RFC 4180) with the header `timeMs,kind`: one row per transaction, times in
 * milliseconds after the start, not falling. Returns the problems, each with its line, when there
 * are any: the first hundred, and one for a file that is no trace.
 */
export function parseTrace(
  text: string,
  kinds: readonly string[],
): Trace | readonly TraceProblem[] {
  const lines = linesOf(text)
  const header = lines.next().value?.text ?? ''
  const problems: TraceProblem[] = []
  const problem = (line: number, expected: string, got: string): void => {
    if (problems.length < PROBLEMS_MAX)
      problems.push({ line, expected, got: JSON.stringify(got.slice(0, GOT_CHARACTERS_MAX)) })
  }
  const isHeaded = cellsOf(header).join() === HEADER
  if (!isHeaded) problem(1, `the header ${HEADER}`, header)
  const rowsMax = Math.min(ROWS_MAX, lineEndsOf(text) + 1)
  const timesMs = new Float64Array(rowsMax)
  const places = new Uint8Array(rowsMax)
  let rows = 0
  let lastMs = 0
  let isTrace = false
  for (const { line, text: row } of lines) {
    if (rows === ROWS_MAX) return [{ line, expected: `at most ${ROWS_MAX} rows`, got: 'more' }]
    const cells = cellsOf(row)
    const [time = '', kind = ''] = cells
    const place = kinds.indexOf(kind)
    const timeMs = DECIMAL.test(time) ? Number(time) : Number.NaN
    if (cells.length > 2) problem(line, 'two columns', row)
    if (place < 0) problem(line, `kind one of ${kinds.join(', ')}`, kind)
    const expected = expectedTime(timeMs, time, rows === 0 ? null : lastMs)
    if (expected !== null) problem(line, expected, time)
    isTrace ||= place >= 0 && expected === null
    lastMs = Math.max(lastMs, Number.isFinite(timeMs) ? timeMs : 0)
    timesMs[rows] = lastMs
    places[rows] = Math.max(0, place)
    rows += 1
  }
  if (rows === 0) problem(2, 'at least one row', '')
  if (problems.length > 0) return isTrace || rows === 0 ? problems : inShort(problems, isHeaded)
  return { timesMs: timesMs.slice(0, rows), kinds: places.slice(0, rows) }
}

/** Where no row can be read, all say the same; under another header, it is another kind of file. */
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

/** Lines that hold something, one at a time: a day of load is too long for a list of texts. */
function* linesOf(text: string): Generator<{ readonly line: number; readonly text: string }> {
  const end = lineEndOf(text)
  // Spreadsheets put a mark of the byte order in front.
  let from = text.startsWith('\uFEFF') ? 1 : 0
  for (let line = 1; from < text.length; line++) {
    const found = text.indexOf(end, from)
    const until = found < 0 ? text.length : found
    const content = text.slice(from, until)
    if (line === 1 || content.trim() !== '') yield { line, text: content }
    from = until + 1
  }
}

function lineEndOf(text: string): string {
  return text.includes('\n') ? '\n' : '\r'
}

function lineEndsOf(text: string): number {
  const end = lineEndOf(text)
  let count = 0
  for (let place = text.indexOf(end); place >= 0; place = text.indexOf(end, place + 1)) count += 1
  return count
}

/** Cells without the quotes around them; a comma may stand within quotes, and a quote as two. */
function cellsOf(line: string): readonly string[] {
  if (!line.includes('"')) return line.split(',').map((cell) => cell.trim())
  const cells = line.matchAll(/(?:^|,)(?:\s*"((?:[^"]|"")*)"\s*(?=,|$)|([^,]*))/g)
  return Array.from(
    cells,
    ([, quoted, plain = '']) => quoted?.replaceAll('""', '"') ?? plain.trim(),
  )
}

/** Whether reading a trace found problems. */
export function hasTraceProblems(
  read: Trace | readonly TraceProblem[],
): read is readonly TraceProblem[] {
  return Array.isArray(read)
}
