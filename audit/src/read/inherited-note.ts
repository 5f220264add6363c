import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isSystemError } from './log-reader.ts'

/** What a successor's validator says in `inherited.json` about the state that it began with. */
export interface InheritedNote {
  readonly attempt: number
  readonly roots: { readonly state: string; readonly outbox: string; readonly result: string }
  readonly accounts: number
  readonly cells: number
  /** The sum of all balances, as decimal text. */
  readonly balance: string
}

/** The note of a data folder; null without one, and a sentence for one that cannot be used. */
export function readInheritedNote(dataDirectory: string): InheritedNote | string | null {
  const file = join(dataDirectory, 'inherited.json')
  if (!existsSync(file)) return null
  try {
    return noteOf(JSON.parse(readFileSync(file, 'utf8'))) ?? 'inherited.json is not of format 1'
  } catch (error) {
    if (!(error instanceof SyntaxError) && !isSystemError(error)) throw error
    return `inherited.json: ${error.message}`
  }
}

function noteOf(document: unknown): InheritedNote | null {
  const { format, attempt, roots, accounts, cells, balance } = fieldsOf(document)
  const { state, outbox, result } = fieldsOf(roots)
  if (format !== 1 || !isCount(attempt) || !isCount(accounts) || !isCount(cells)) return null
  if (!isHash(state) || !isHash(outbox) || !isHash(result)) return null
  if (!isCount(balance) && typeof balance !== 'string') return null
  return { attempt, roots: { state, outbox, result }, accounts, cells, balance: String(balance) }
}

function fieldsOf(value: unknown): Record<string, unknown> {
  return typeof value === 'object' ? { ...value } : {}
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value)
}

function isHash(value: unknown): value is string {
  return typeof value === 'string' && /^[0-9a-f]{64}$/.test(value)
}
