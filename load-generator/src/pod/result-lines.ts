import { createHash } from 'node:crypto'
import { gunzipSync, gzipSync } from 'node:zlib'

/**
 * The most base64 characters in a log line, since lines are cut at 16 KiB on their way to the API
 * server.
 */
const CHUNK_CHARACTERS = 8_000
const RESULT_BYTES_MAX = 64 * 2 ** 20
const PREFIX = 'result '
const END = 'result-end '

/**
 * Encodes a result as log lines: gzip in base64 chunks, then their SHA-256. A log leaves a pod
 * without a port, a volume or a permission.
 */
export function encodeResultLines(json: string): readonly string[] {
  const text = gzipSync(json).toString('base64')
  const chunks = text.match(new RegExp(`.{1,${CHUNK_CHARACTERS}}`, 'g')) ?? []
  return [...chunks.map((chunk) => `${PREFIX}${chunk}`), `${END}${computeChecksum(text)}`]
}

/**
 * Decodes the JSON text that `encodeResultLines` wrote into a log; null when it is missing or
 * incomplete.
 */
export function decodeResultLines(log: string): string | null {
  const lines = log.split('\n')
  const end = lines.find((line) => line.startsWith(END))
  const text = lines
    .filter((line) => line.startsWith(PREFIX))
    .map((line) => line.slice(PREFIX.length).trim())
    .join('')
  if (end === undefined || end.slice(END.length).trim() !== computeChecksum(text)) return null
  return gunzipSync(Buffer.from(text, 'base64'), { maxOutputLength: RESULT_BYTES_MAX }).toString()
}

/** Whether a line of a log is one of those that `encodeResultLines` wrote. */
export function isResultLine(line: string): boolean {
  return line.startsWith(PREFIX) || line.startsWith(END)
}

function computeChecksum(text: string): string {
  return createHash('sha256').update(text).digest('hex')
}
