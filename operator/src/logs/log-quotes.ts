/**
 * Finds the line of a log that explains why a validator is stuck or gone. A log's last lines tell
 * how the process wound down, and a healthy node logs errors all the time. So the quote is the
 * first error after the validator's last block that is of a new kind, where lines that differ only
 * in their numbers are of one kind. A panic goes before a logged error. Errors about peers and
 * about stopping usually follow from another one, and are quoted only if there is no other.
 *
 * It knows no program's format, and reads a bounded part of the log on each side of that block.
 */
import type { Quote } from '@shardnet/load-generator'
import { closeSync, openSync, readSync, statSync } from 'node:fs'
import { basename } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { LOG_MARK } from '../program/log-mark.ts'
import { formatLogLine, parseLogLine } from './log-lines.ts'
import { LogTail } from './log-tail.ts'

/** The folder below a report that has the logs of its run. */
export const LOGS_FOLDER = 'logs'
const READ_BYTES_MAX = 8 << 20
const LINE_LENGTH_MAX = 400
const QUOTES_MAX = 4
const TRACE_LINES_MAX = 50
/**
 * The rank, among the logged causes of a failure, of an error that usually follows from another
 * one. Lower ranks are likelier causes.
 */
const CONSEQUENCE_RANK = 2
const NEWLINE = 0x0a

/** Matches a log level below error, at the start of a line (after its time) or as a JSON field. */
const ROUTINE =
  /^(?:[DIW]\[|.{0,40}\b(?:INFO?|DBG|DEBUG|TRACE|WARN|WARNING|WRN|info|debug|warn)\b)|"level":"(?:info|debug|warn)/
const ERROR = /^E\[|\b(?:err|crit|errors?|fail(?:s|ed|ure)?)\b/i
const SEVERE =
  /\b(?:panic(?:ked)?|[fF]atal|SIG(?:SEGV|ABRT|BUS))\b|FATAL|FAILURE|(?:Error|Exception)\b[^:=]{0,40}:|Segmentation fault/
/** Matches the start of a runtime's crash message, whose text may hold any word. */
const CRASH_MESSAGE =
  /^(?:panic|fatal|thread .{1,60} panicked|[\w.]{0,60}(?:Error|Exception)\b[^[]|\{"level":"(?:panic|fatal))/i
const CONSEQUENCE =
  /peer|\bdial|p2p|\bstop|\bclos(?:ed|ing)|\bcancel|\bEOF\b|websocket|mempool|broken pipe/i
/**
 * Matches the lines of source code and stack frames that a runtime prints around an uncaught error.
 */
const CODE = /^\s+(?:at |File )|\b(?:throw|raise) |\bnew \w*Error\(/

/** A byte range of a log. */
interface Range {
  readonly from: number
  readonly until: number
}

/** The part of a validator's log in which the cause of its failure lies, in bytes. */
export interface LogPart extends Pick<Range, 'from'> {
  readonly validator: string
  readonly file: string
  /** Where a user finds the log, if that is not the report's folder. */
  readonly source?: string
  readonly until?: number
  readonly skipped?: readonly Range[]
  /**
   * Whether a validator's process ended at the end of the searched range of its log, so that its
   * last line is quoted if it logged no error.
   */
  readonly hasEnded?: boolean
  /**
   * Whether the validator's process hangs, so that logged errors about its peers do not explain its
   * failure.
   */
  readonly isBlocked?: boolean
}

interface Line {
  /** The log line's offset in its file, in bytes. */
  readonly at: number
  readonly text: string
}

/**
 * Finds, in each range of a validator's log, the line that best explains its failure. Validators
 * with the same kind of line share a quote.
 */
export function findFailureLogLines(parts: readonly LogPart[]): Quote[] {
  return mergeQuotes(parts.flatMap(quoteLog))
}

/** Quotes the line of a log's range that best explains a failure; empty if there is none. */
export function quoteLog(part: LogPart): Quote[] {
  const { validator, file, source = `${LOGS_FOLDER}/${basename(file)}` } = part
  const cause = findCause(part)
  if (cause === undefined) return []
  const line = countLines(file, cause.at) + 1
  return [{ validators: [validator], file: source, line, text: cause.text }]
}

/** Joins the quotes with the same kind of line, and keeps the first few. */
export function mergeQuotes(quotes: readonly Quote[]): Quote[] {
  const groups = [...Map.groupBy(quotes, ({ text }) => findKind(text)).values()]
  return groups.slice(0, QUOTES_MAX).flatMap((group) =>
    group.slice(0, 1).map((first) => ({
      ...first,
      validators: [...new Set(group.flatMap(({ validators }) => validators))],
    })),
  )
}

/** Reads the last lines that a script has printed, cleaned and shortened for display. */
export function readLastLines(file: string, count: number): readonly string[] {
  const lines = new LogTail(file, Infinity).read().filter(isOutput)
  return lines.slice(-count).map(shorten)
}

/** Reads the error message from a script's log: its uncaught error, or else its last line. */
export function readScriptError(file: string): string {
  const lines = new LogTail(file, Infinity).read().filter(isOutput).slice(-TRACE_LINES_MAX)
  const hasTrace = lines.some((line) => CODE.test(line))
  const error = lines.findLast((line) => hasTrace && SEVERE.test(line) && !CODE.test(line))
  return shorten(error ?? lines.at(-1) ?? '')
}

function isOutput(line: string): boolean {
  return !line.startsWith(LOG_MARK) && line.trim() !== ''
}

function findCause({ file, from, until = Infinity, skipped = [], hasEnded, isBlocked }: LogPart) {
  const rankLimit = isBlocked === true ? CONSEQUENCE_RANK : Infinity
  const earlier = readLines(file, { from: Math.max(0, from - READ_BYTES_MAX), until: from })
  const known = new Set(
    earlier.flatMap(({ text }) => (rankCause(text) === null ? [] : findKind(text))),
  )
  const lines = readEnds(file, { from, until }).filter(({ at }) =>
    skipped.every((range) => at < range.from || at >= range.until),
  )
  let best: { readonly index: number; readonly rank: number } | undefined
  for (const [index, { text }] of lines.entries()) {
    const own = rankCause(text)
    if (own !== null && own < (best?.rank ?? rankLimit) && !known.has(findKind(text)))
      best = { index, rank: own }
  }
  const index = best?.index ?? (hasEnded === true ? lines.length - 1 : -1)
  const line = lines[index]
  if (line === undefined) return undefined
  // Rust has the message of a panic in the next line, JavaScript and Java an error's place.
  const next = lines[index + 1]?.text ?? ''
  const rest = line.text.endsWith(':') || /^\s+at /.test(next) ? ` ${next}` : ''
  return { at: line.at, text: shorten(`${describeLine(line.text)}${rest}`) }
}

/**
 * Ranks a log line as the cause of a failure, lowest for the likeliest. Returns null if it reports
 * no error.
 */
function rankCause(text: string): number | null {
  const level = text.startsWith('{') ? parseLogLine('', text).level : null
  if (level !== null) return level === 'error' || level === 'fatal' ? 0 : null
  if (CODE.test(text) || (ROUTINE.test(text) && !CRASH_MESSAGE.test(text))) return null
  if (/^E\[.*peer/.test(text)) return CONSEQUENCE_RANK
  const isSevere = SEVERE.test(text)
  if (!isSevere && !ERROR.test(text)) return null
  return Number(!isSevere) + Number(CONSEQUENCE.test(text))
}

function findKind(text: string): string {
  return text.replaceAll(/\b(?:0x)?[\da-f]{6,}\b|\d+/gi, '').slice(0, LINE_LENGTH_MAX / 2)
}

/** Formats a JSON log line of a shardnet validator as text. Other lines stay as they are. */
function describeLine(text: string): string {
  const entry = parseLogLine('', text)
  return entry.level === null ? text : formatLogLine(entry)
}

function shorten(line: string): string {
  const text = stripVTControlCharacters(line)
    .replace(/ stack="goroutine .*/s, '')
    .replaceAll(/[\p{C}\s]+/gu, ' ')
    .replaceAll(/\b([\da-f]{8})[\da-f]{32,}\b/gi, '$1…')
    .trim()
  return text.length > LINE_LENGTH_MAX ? `${text.slice(0, LINE_LENGTH_MAX - 1)}…` : text
}

function readBytes(file: string, { from, until }: Range): Buffer {
  const size = statSync(file, { throwIfNoEntry: false })?.size ?? 0
  const buffer = Buffer.alloc(Math.max(0, Math.min(size, until) - from))
  if (buffer.length === 0) return buffer
  const descriptor = openSync(file, 'r')
  try {
    return buffer.subarray(0, readSync(descriptor, buffer, 0, buffer.length, from))
  } finally {
    closeSync(descriptor)
  }
}

/**
 * Reads the lines in a byte range of a log file that its process printed, each cut to a bounded
 * length.
 */
function readLines(file: string, range: Range): readonly Line[] {
  const bytes = readBytes(file, range)
  const lines: Line[] = []
  for (let start = 0; start < bytes.length;) {
    const found = bytes.indexOf(NEWLINE, start)
    const end = found < 0 ? bytes.length : found
    const text = bytes.toString('utf8', start, Math.min(end, start + 20 * LINE_LENGTH_MAX))
    if (isOutput(text)) lines.push({ at: range.from + start, text: stripVTControlCharacters(text) })
    start = end + 1
  }
  return lines
}

/**
 * Reads the lines in a byte range of a log file, but only those at the start and the end of a long
 * range.
 */
function readEnds(file: string, { from, until }: Range): readonly Line[] {
  const end = Math.min(until, statSync(file, { throwIfNoEntry: false })?.size ?? 0)
  if (end - from <= 2 * READ_BYTES_MAX) return readLines(file, { from, until: end })
  return [
    ...readLines(file, { from, until: from + READ_BYTES_MAX }).slice(0, -1),
    ...readLines(file, { from: end - READ_BYTES_MAX, until: end }).slice(1),
  ]
}

function countLines(file: string, until: number): number {
  let count = 0
  for (let from = 0; from < until; from += READ_BYTES_MAX) {
    const bytes = readBytes(file, { from, until: Math.min(until, from + READ_BYTES_MAX) })
    for (let at = -1; (at = bytes.indexOf(NEWLINE, at + 1)) >= 0;) count += 1
  }
  return count
}
