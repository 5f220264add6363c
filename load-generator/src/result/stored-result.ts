/**
 * The one reader of stored results, in files and in ConfigMaps. It brings a result of an earlier
 * format to today's, one format at a time, and then checks it against today's schema.
 *
 * A migration renames and moves what was recorded. It invents no figure and judges nothing: what an
 * earlier format lacks, or measured in another way, is optional in the schema and stays absent, and
 * the verdict stays the one that the run was given. To raise `RESULT_FORMAT`, add the migration
 * from the format before it to `MIGRATIONS`.
 */
import { z } from 'zod'
import { migrateFormat7 } from './format-7.ts'
import { LoadFigures, LoadResult, RESULT_FORMAT } from './result.ts'

/**
 * Changes a result, or figures that have no verdict yet, into those of the next format.
 * @throws {z.ZodError} if the parts that it changes are not of its format.
 */
type Migration = (stored: object) => object

/** The migration from each earlier format to the one after it. */
const MIGRATIONS: Readonly<Record<number, Migration>> = {
  7: migrateFormat7,
  // Format 9 only adds optional fields.
  8: (stored) => stored,
}

const OLDEST_RESULT_FORMAT = 7
/** Earlier figures lack the gaps between blocks, without which no run can be judged. */
const OLDEST_FIGURES_FORMAT = 8
const ISSUES_SHOWN = 3

/** Comparisons and genesis files have a `format` too, but no `startedAt`. */
const Head = z.looseObject({ format: z.int().min(1), startedAt: z.string() })

/** Why a stored result cannot be read. */
export type ResultRefusal =
  | { readonly kind: 'notResult' }
  | { readonly kind: 'tooOld'; readonly format: number; readonly oldest: number }
  | { readonly kind: 'tooNew'; readonly format: number }
  | { readonly kind: 'damaged'; readonly format: number; readonly issues: readonly string[] }

/** A stored result in today's format, or why it cannot be read. */
export type ResultReading<Value = LoadResult> =
  | { readonly kind: 'read'; readonly result: Value }
  | ResultRefusal

/** Reads the text of a `result.json` of any format from 7 on. */
export function parseStoredResult(text: string): ResultReading {
  return parseStored(text, LoadResult, OLDEST_RESULT_FORMAT)
}

/** Reads the figures of a load generator, which may have started before an upgrade. */
export function parseStoredFigures(text: string): ResultReading<LoadFigures> {
  return parseStored(text, LoadFigures, OLDEST_FIGURES_FORMAT)
}

function parseStored<Value>(
  text: string,
  schema: z.ZodType<Value>,
  oldest: number,
): ResultReading<Value> {
  const stored = Head.safeParse(parseJson(text)).data
  if (stored === undefined) return { kind: 'notResult' }
  const { format } = stored
  if (format < oldest) return { kind: 'tooOld', format, oldest }
  if (format > RESULT_FORMAT) return { kind: 'tooNew', format }
  try {
    return { kind: 'read', result: schema.parse(migrate(stored, format)) }
  } catch (error) {
    if (!(error instanceof z.ZodError)) throw error
    const issues = error.issues.map(({ path, message }) => `${path.join('.') || '.'}: ${message}`)
    return { kind: 'damaged', format, issues }
  }
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

function migrate(stored: object, format: number): object {
  if (format === RESULT_FORMAT) return stored
  const migrated = Object.entries(MIGRATIONS)
    .filter(([from]) => Number(from) >= format)
    .reduce((value, [, migration]) => migration(value), stored)
  // A result that was migrated and written before keeps the format in which it was measured.
  return { measuredInFormat: format, ...migrated, format: RESULT_FORMAT }
}

/** Says why a result cannot be read, as `expected …, got …`. */
export function describeResultRefusal(refusal: ResultRefusal): string {
  switch (refusal.kind) {
    case 'notResult':
      return 'expected the JSON of a result, got something else'
    case 'tooOld':
      return `expected a result of format ${refusal.oldest} or later, got the older format ${refusal.format}. Open it with the shardnet that wrote it`
    case 'tooNew':
      return `expected a result of format ${RESULT_FORMAT} or earlier, got the newer format ${refusal.format}. Upgrade shardnet to open it`
    case 'damaged':
      return `expected a result of format ${refusal.format}, got a damaged one (${refusal.issues.slice(0, ISSUES_SHOWN).join('; ')})`
  }
}
