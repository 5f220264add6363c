/**
 * The format number of a data folder, which stands for the layout of everything in it. A program
 * checks it before it opens anything else there, because it would take a later layout for damage
 * and replace it. The number is the text of the file `format`. A folder without that file has
 * format 1, as release 0.5.0 wrote it.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { readText, writeFileDurably } from './files.ts'
import { ConfigError, describeValue } from './problems.ts'

const FORMAT_FILE = 'format'
const UNMARKED_FORMAT = 1

/** The format of a validator's data folder. Its log and its snapshots have numbers of their own. */
export const VALIDATOR_FOLDER_FORMAT = 1

/**
 * Checks that a data folder, which need not exist, has the format that this program reads.
 * @throws ConfigError if it has another.
 */
export async function assertFolderFormat(folder: string, format: number): Promise<void> {
  const file = join(folder, FORMAT_FILE)
  const found = existsSync(file) ? (await readText(file)).trim() : String(UNMARKED_FORMAT)
  if (found === String(format)) return
  const expected = `format ${format}: nothing in the folder was changed, so run the version of shardnet that wrote it`
  throw new ConfigError(file, [{ path: '', expected, got: describeValue(found) }])
}

/**
 * Writes the format number into a data folder that has none, and makes the folder if needed. A
 * failure is only reported, so that a program starts on a full disk too.
 */
export async function markFolderFormat(
  folder: string,
  format: number,
  warn: (sentence: string) => void,
): Promise<void> {
  const file = join(folder, FORMAT_FILE)
  if (existsSync(file)) return
  await writeFileDurably(file, new TextEncoder().encode(`${format}\n`)).catch((error: unknown) =>
    warn(`${file} cannot be written, which the next start tries again: ${String(error)}`),
  )
}
