/**
 * Reads measured round trips in the shapes in which they are published: a list of pairs, a matrix,
 * and cloudping's JSON. Each shape becomes a list of measurements. The round trip of a pair is the
 * mean of its two directions, or the one that was measured.
 */
import {
  findTableStart,
  readTableRows,
  TableError,
  type TableRow as Row,
} from '@shardnet/load-generator/schema'
import type { Problem } from '@shardnet/node/config'
import { isObject } from '../common/is-object.ts'
import { parseYamlValue } from './read-yaml.ts'
import { REGION_NAME } from './schema/field.ts'

/** Round trips between pairs of regions, the same in both directions. */
export interface RoundTripTable {
  readonly names: readonly string[]
  /** How a user's file was understood, such as `a matrix of round trips`. */
  readonly reading?: string
  /** The round trip between two regions in milliseconds; undefined if the table lacks the pair. */
  between(a: string, b: string): number | undefined
}

type Refusal = Omit<Problem, 'path'>

/** A cell of a file of round-trip times: its text, and its position for an error message. */
interface Cell {
  readonly text: string
  readonly place: string
}

interface Measurement {
  readonly from: Cell
  readonly to: Cell
  readonly ms: Cell
}

/** The measurements of a file, and the words for the shape that it was read as. */
interface Measurements {
  readonly all: readonly Measurement[]
  readonly shape: string
  readonly isOneWay: boolean
}

const ROUND_TRIP_MS_MAX = 10_000
const MILLISECONDS = /^\d+(?:\.\d+)?(?:e[-+]?\d+)?(?: ?ms)?$/i
const NOT_MEASURED = /^(?:|[-–—]|n\/?a|nan|null|none)$/i
const SHAPES = "the header a,b,roundTripMs, a matrix with names on both sides, or cloudping's JSON"

/**
 * Patterns of the column names in a list of round-trip times, in lower case and with letters only.
 */
const COLUMNS = {
  from: /^(?:a|(?:from|source|src)(?:region)?)$/,
  to: /^(?:b|(?:to|destination|dest|dst)(?:region)?)$/,
  ms: /^(?:avg|(?:avg|mean|median)?(?:roundtrip|rtt|ping))(?:ms)?$/,
}
const ONE_WAY = /one.?way/i
/** The corner of CometBFT's `aws-latencies.csv`, which has one-way delays and does not say so. */
const COMETBFT_CORNER = /^from\/to$/i
const COMETBFT_REGION = /^N_Virginia$/i
const OTHER_UNIT = /(?:^|[^a-zµμ])(?:[nuµμ]?s|(?:micro|nano)?sec(?:ond)?s?)(?![a-z])/i

/**
 * Parses a file of round-trip times between regions. Returns the table, or its first problem with
 * the line and the column, both counted from 1.
 */
export function parseRoundTrips(text: string): RoundTripTable | Refusal {
  const content = text.replace(/^\uFEFF/, '')
  const measurements = /^\s*\{/.test(content) ? readJson(content) : readTable(content)
  if ('expected' in measurements) return measurements
  const { all, shape, isOneWay } = measurements
  const directions = new Map<string, number[]>()
  const names = new Set<string>()
  for (const { from, to, ms } of all) {
    const a = toRegionName(from.text)
    const b = toRegionName(to.text)
    if (!REGION_NAME.pattern.test(a)) return refuse(from, REGION_NAME.expected)
    if (!REGION_NAME.pattern.test(b)) return refuse(to, REGION_NAME.expected)
    names.add(a).add(b)
    if (NOT_MEASURED.test(ms.text)) continue
    const roundTripMs = Number.parseFloat(ms.text) * (isOneWay ? 2 : 1)
    if (!MILLISECONDS.test(ms.text) || roundTripMs > ROUND_TRIP_MS_MAX)
      return refuse(ms, `milliseconds from 0 to ${ROUND_TRIP_MS_MAX}, such as 71.5`)
    const samples = directions.get(formatDirection(a, b)) ?? []
    samples.push(roundTripMs)
    directions.set(formatDirection(a, b), samples)
  }
  if (directions.size === 0) return { expected: 'round trips in the table', got: 'none' }
  const between = (a: string, b: string) => {
    const samples = [formatDirection(a, b), formatDirection(b, a)].map(
      (key) => directions.get(key) ?? [],
    )
    // Beside another figure, 0 stands for a ping that was lost.
    const means = samples.flatMap((one) => average(one.filter((ms) => ms > 0)) ?? [])
    return average(means) ?? average(samples.flat())
  }
  const hasLost = [...directions].some(([key, samples]) => {
    const [a = '', b = ''] = key.split(',')
    return samples.includes(0) && between(a, b) !== 0
  })
  return {
    names: [...names],
    reading: hasLost ? `${shape}, with 0 as a lost ping` : shape,
    between,
  }
}

/** The key of a direction's figures. `North` and `north` are one region. */
function formatDirection(from: string, to: string): string {
  return `${from},${to}`.toLowerCase()
}

function readTable(text: string): Measurements | Refusal {
  const start = findTableStart(text, ({ row, below, separator }) => {
    const [header, ...rows] = tidyRows([row, ...below], separator)
    return header?.line === row.line && (isList(header) || isMatrix(header, rows))
  })
  let all: readonly Row[]
  try {
    all = tidyRows([...readTableRows([text], start.separator)], start.separator)
  } catch (error) {
    if (!(error instanceof TableError)) throw error
    return { expected: error.expected, got: `${error.got} in line ${error.line}` }
  }
  const [header, ...rows] = all.filter(({ line }) => line >= start.line)
  if (header === undefined) return { expected: SHAPES, got: 'an empty file' }
  const title = all.filter(({ line }) => line < start.line).find(mayChangeMeaning)
  if (title !== undefined) {
    const expected = "round trips in milliseconds, or one-way in a matrix's corner"
    return { expected, got: `a title in line ${title.line} that says otherwise` }
  }
  const columns = findListColumns(header)
  if (isList(header) && columns.ms >= 0) return findLongRow(header, rows) ?? readList(header, rows)
  if (isMatrix(header, rows)) return findLongRow(header, rows) ?? readMatrix(header, rows)
  // The line is not quoted: a file that was given by mistake may hold a secret.
  const wanted = 'a column of round trips in milliseconds, named roundTripMs'
  return { expected: isList(header) ? wanted : SHAPES, got: `none in line ${header.line}` }
}

/**
 * Drops empty rows and the marks of Markdown. Beside semicolons, which spreadsheets write where the
 * decimal mark is a comma, it converts that comma.
 */
function tidyRows(rows: readonly Row[], separator: string): readonly Row[] {
  const tidy = (cell: string) =>
    separator === ';' ? cell.replace(/^(\d+),(?=\d)/, '$1.') : cell.replaceAll('**', '')
  const hasLeftBar = separator === '|' && rows.at(-1)?.cells[0] === ''
  return rows
    .map(({ line, cells }) => ({
      line,
      cells: cells.slice(hasLeftBar && !cells[0] ? 1 : 0).map(tidy),
    }))
    .filter(({ cells }) => !cells.every((cell) => /^:?-*:?$/.test(cell)))
}

function findListColumns({ cells }: Row): Record<keyof typeof COLUMNS, number> {
  const names = cells.map((cell) => cell.toLowerCase().replaceAll(/[^a-zµμ]/g, ''))
  const find = (pattern: RegExp) => names.findIndex((name) => pattern.test(name))
  return { from: find(COLUMNS.from), to: find(COLUMNS.to), ms: find(COLUMNS.ms) }
}

function isList(header: Row): boolean {
  const { from, to } = findListColumns(header)
  return from >= 0 && to >= 0
}

/** Whether a row is the header of a matrix: a row below begins with one of its names. */
function isMatrix({ cells }: Row, rows: readonly Row[]): boolean {
  const names = cells.map((cell) => cell.toLowerCase())
  if (MILLISECONDS.test(names[0] ?? '')) return false
  return rows.some(({ cells: [name = ''] }) => name !== '' && names.includes(name.toLowerCase(), 1))
}

function mayChangeMeaning({ cells }: Row): boolean {
  return cells.some((cell) => ONE_WAY.test(cell) || OTHER_UNIT.test(cell))
}

/**
 * Returns an error for the first row of a round-trip table that has more cells than its header,
 * which a decimal comma or a missing corner causes.
 */
function findLongRow({ cells: { length } }: Row, rows: readonly Row[]): Refusal | undefined {
  const row = rows.find(({ cells }) => cells.slice(length).some((cell) => cell !== ''))
  return row && refuse(takeCell(row, length), `${length} columns, as in the header`)
}

function readList(header: Row, rows: readonly Row[]): Measurements {
  const columns = findListColumns(header)
  // A file that was joined from parts repeats its header.
  const data = rows.filter(({ cells }) => cells.join() !== header.cells.join())
  const all = data.map((row) => ({
    from: takeCell(row, columns.from),
    to: takeCell(row, columns.to),
    ms: takeCell(row, columns.ms),
  }))
  const shape = `a list of round trips in the column ${header.cells[columns.ms]}`
  return { all, shape, isOneWay: false }
}

function readMatrix(header: Row, rows: readonly Row[]): Measurements | Refusal {
  const corner = takeCell(header, 0)
  if (OTHER_UNIT.test(corner.text)) return refuse(corner, 'a matrix in milliseconds')
  const isCometBft = COMETBFT_CORNER.test(corner.text)
  const names = [...header.cells, ...rows.map(({ cells }) => cells[0] ?? '')]
  if (isCometBft && !names.some((name) => COMETBFT_REGION.test(name))) {
    const expected = "one-way or round-trip in the corner, since CometBFT's From/to means one-way"
    return refuse(corner, expected)
  }
  const isOneWay = isCometBft || ONE_WAY.test(corner.text)
  const length = header.cells.findLastIndex((cell) => cell !== '') + 1
  // The last row may have lost its empty cells with the white space at the file's end.
  const short = rows.slice(0, -1).find(({ cells }) => cells.length < length)
  if (short !== undefined) {
    const expected = `${length} columns, as in the header; a cell may be empty`
    return { expected, got: `${short.cells.length} in line ${short.line}` }
  }
  const all = rows.flatMap((row) =>
    Array.from({ length: length - 1 }, (_, index) => {
      const ms = takeCell(row, index + 1)
      // Published matrices have 0 where nothing was measured, and not only on the diagonal.
      const text = Number.parseFloat(ms.text) === 0 ? '' : ms.text
      return {
        from: takeCell(row, 0),
        to: takeCell(header, index + 1),
        ms: { ...ms, text },
      }
    }),
  )
  const shape = isOneWay ? 'a matrix of one-way delays, doubled' : 'a matrix of round trips'
  return { all, shape, isOneWay }
}

/**
 * Parses JSON with the round trips between regions in milliseconds, such as `{"a": {"b": 80}}`.
 * cloudping has them in the field `data`.
 */
function readJson(text: string): Measurements | Refusal {
  const parsed = parseYamlValue(text)
  if (!('value' in parsed)) return { expected: SHAPES, got: `invalid JSON in line ${parsed.line}` }
  const rows = Object.entries(Object(Reflect.get(Object(parsed.value), 'data') ?? parsed.value))
  const measurements: Measurement[] = []
  for (const [from, row] of rows) {
    if (!isObject(row)) return { expected: SHAPES, got: 'other JSON' }
    for (const [to, ms] of Object.entries(row)) {
      if (typeof ms !== 'number' && ms !== null) return { expected: SHAPES, got: 'other JSON' }
      const place = `the entry from ${from} to ${to}`
      const cell = (value: string) => ({ text: value, place })
      measurements.push({ from: cell(from), to: cell(to), ms: cell(String(ms)) })
    }
  }
  return { all: measurements, shape: 'JSON with round trips', isOneWay: false }
}

/** Turns `EU (Ireland) eu-west-1` into `eu-west-1`, and `São Paulo` into `Sao-Paulo`. */
function toRegionName(label: string): string {
  if (REGION_NAME.pattern.test(label)) return label
  const code = / ([a-z]{2}(?:-[a-z]+)+-\d)$/.exec(label)?.[1]
  const unaccented = label.normalize('NFD').replaceAll(/\p{Mark}/gu, '')
  return code ?? unaccented.replaceAll(/[ :/(),]+/g, '-').replace(/-$/, '')
}

function takeCell({ line, cells }: Row, index: number): Cell {
  return { text: cells[index] ?? '', place: `line ${line}, column ${index + 1}` }
}

function refuse({ text, place }: Cell, expected: string): Refusal {
  return { expected, got: `${JSON.stringify(text.slice(0, 40))} in ${place}` }
}

/** Returns the mean, rounded to nanoseconds so that it prints well; undefined for no values. */
function average(values: readonly number[] = []): number | undefined {
  if (values.length === 0) return undefined
  return Number((values.reduce((sum, value) => sum + value) / values.length).toFixed(6))
}

/** Suggests the three names most like a mistyped one, by shared character pairs, best first. */
export function suggestSimilarNames(typed: string, names: readonly string[]): readonly string[] {
  const listCharacterPairs = (text: string) =>
    new Set(Array.from(text, (_, index) => text.slice(index, index + 2)))
  const wanted = listCharacterPairs(typed)
  const likeness = (name: string): number =>
    listCharacterPairs(name).intersection(wanted).size / listCharacterPairs(name).union(wanted).size
  return names.toSorted((a, b) => likeness(b) - likeness(a)).slice(0, 3)
}
