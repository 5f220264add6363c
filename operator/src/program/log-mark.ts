import { appendFileSync, statSync } from 'node:fs'

/** The start of a line that shardnet adds to a log. Each log in a run's folder opens with one. */
export const LOG_MARK = '# shardnet: '

/**
 * Appends a marked line with the time to a script's log, and returns the log's size. A full disk
 * stops no validator.
 */
export function appendLogMark(log: string, text: string): number {
  try {
    appendFileSync(log, `${LOG_MARK}${new Date().toISOString()} ${text}\n`)
    return statSync(log).size
  } catch {
    return 0
  }
}
