import { readFileSync } from 'node:fs'
import { InputError } from './input-error.ts'
import { resolveTyped } from './place.ts'

const UNREADABLE: ReadonlySet<unknown> = new Set(['ENOENT', 'EISDIR', 'EACCES', 'ENOTDIR'])
const TOO_LONG: ReadonlySet<unknown> = new Set(['ERR_STRING_TOO_LONG', 'ERR_FS_FILE_TOO_LARGE'])

/**
 * Text of a file that somebody named, in `name`.
 * @throws {InputError} when it cannot be read.
 */
export function readTyped(file: string, name = 'FILE'): string {
  return readWith(file, name, (path) => readFileSync(path, 'utf8'))
}

/** As `readTyped`, its bytes. */
export function readTypedBytes(file: string): Uint8Array {
  return readWith(file, 'FILE', (path) => readFileSync(path))
}

function readWith<T>(file: string, name: string, read: (path: string) => T): T {
  try {
    return read(resolveTyped(file))
  } catch (error) {
    if (error instanceof Error && 'code' in error && TOO_LONG.has(error.code))
      throw new InputError([`${name}: expected a file of less than 512 MB, got ${file}`])
    if (!(error instanceof Error && 'code' in error && UNREADABLE.has(error.code))) throw error
    throw new InputError([`${name}: expected a readable file, got ${JSON.stringify(file)}`])
  }
}
