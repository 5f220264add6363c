/** A parsed line of a log, whether it was JSON or plain text. */
export interface LogEntry {
  /** The writer of a log line: a validator's name or id, or `supervisor`. */
  readonly source: string
  /** A log line's time in Unix milliseconds; null for a line that has none, as in a stack trace. */
  readonly timeMs: number | null
  readonly level: string | null
  readonly message: string
  readonly fields: Readonly<Record<string, unknown>>
}

/** The names of pino's log levels 10, 20, and so on. */
const LEVELS = ['trace', 'debug', 'info', 'warn', 'error', 'fatal']
const STAMPED = /^(\d{4}-\d\d-\d\dT[\d:.]+Z) (.*)$/s
const FIELDS_SHOWN = 6
const VALUE_CHARACTERS_MAX = 80
const MESSAGE_CHARACTERS_MAX = 2_000
const TIME_WIDTH = new Date(0).toISOString().length

/**
 * Parses a log line: a validator's JSON, the supervisor's text after a timestamp, or any other
 * text.
 */
export function parseLogLine(source: string, line: string): LogEntry {
  const record = parseJsonObject(line)
  if (typeof record?.['msg'] !== 'string') {
    const [, stamp = '', rest = line] = STAMPED.exec(line) ?? []
    const timeMs = parseTimeMs(stamp)
    return { source, timeMs, level: null, message: timeMs === null ? line : rest, fields: {} }
  }
  const { time, level, msg: _, ...fields } = record
  const name = typeof level === 'number' ? LEVELS[level / 10 - 1] : undefined
  return { source, timeMs: parseTimeMs(time), level: name ?? null, message: record['msg'], fields }
}

function parseJsonObject(line: string): Readonly<Record<string, unknown>> | null {
  try {
    const value: unknown = JSON.parse(line)
    return typeof value === 'object' && value !== null ? { ...value } : null
  } catch (error) {
    if (error instanceof SyntaxError) return null
    throw error
  }
}

function parseTimeMs(value: unknown): number | null {
  if (typeof value !== 'number' && typeof value !== 'string') return null
  const timeMs = new Date(value).getTime()
  return Number.isNaN(timeMs) ? null : timeMs
}

/**
 * Merges several logs by time. Each keeps its order, and a line without a time stays after the line
 * before it.
 */
export function mergeLogsByTime(logs: readonly (readonly LogEntry[])[]): readonly LogEntry[] {
  const placed = logs.flatMap((entries) => {
    let atMs = entries.find(({ timeMs }) => timeMs !== null)?.timeMs ?? 0
    return entries.map((entry) => ({ entry, atMs: (atMs = Math.max(atMs, entry.timeMs ?? 0)) }))
  })
  return placed.toSorted((a, b) => a.atMs - b.atMs).map(({ entry }) => entry)
}

/** Formats a log entry as one readable line: time, source, level, message and the first fields. */
export function formatLogLine(entry: LogEntry, sourceWidth = 0): string {
  const { source, timeMs, level, message, fields } = entry
  const pairs = Object.entries(fields)
    .filter(([name, value]) => !isInSource(source, name, value))
    .map(
      ([name, value]) =>
        `${truncateText(name, VALUE_CHARACTERS_MAX)}=${formatLogField(name, value)}`,
    )
  const more = pairs.length > FIELDS_SHOWN ? [`(+${pairs.length - FIELDS_SHOWN})`] : []
  const columns = [
    (timeMs === null ? '' : new Date(timeMs).toISOString()).padEnd(TIME_WIDTH),
    source.padEnd(sourceWidth),
    (level ?? '').padEnd('error'.length),
    truncateText(message, MESSAGE_CHARACTERS_MAX),
    [...pairs.slice(0, FIELDS_SHOWN), ...more].join(' '),
  ]
  return escapeControls(columns.join('  ').trimEnd())
}

/** Formats a log entry as one JSON object with all its fields. */
export function formatLogJson({ source, timeMs, level, message, fields }: LogEntry): string {
  const time = timeMs === null ? null : new Date(timeMs).toISOString()
  return escapeControls(JSON.stringify({ time, source, level, message, fields }))
}

/**
 * Whether a field of a log line only repeats the shard or index in the name of the validator that
 * wrote it.
 */
function isInSource(source: string, name: string, value: unknown): boolean {
  const [, shard, validator] = /(?:^|-shard-)(\d+)[/-](\d+)$/.exec(source) ?? []
  const own = name === 'shard' ? shard : name === 'validator' ? validator : undefined
  return own !== undefined && value === Number(own)
}

function formatLogField(name: string, value: unknown): string {
  const cause: unknown = name === 'err' ? Reflect.get(Object(value), 'message') : undefined
  if (typeof cause === 'string') return JSON.stringify(truncateText(cause, MESSAGE_CHARACTERS_MAX))
  const isWord = typeof value === 'string' && /^[^\s"=]+$/.test(value)
  return truncateText(isWord ? value : JSON.stringify(value), VALUE_CHARACTERS_MAX)
}

function truncateText(text: string, charactersMax: number): string {
  return text.length > charactersMax ? `${text.slice(0, charactersMax - 1)}…` : text
}

/**
 * Escapes control characters, so that text from peers cannot control a terminal or forge a line.
 */
function escapeControls(text: string): string {
  return text.replaceAll(
    /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}
