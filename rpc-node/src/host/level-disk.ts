import { readdirSync, renameSync, rmSync, statSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { ClassicLevel } from 'classic-level'
import { measureFolderBytes } from '@shardnet/node/folder-size'
import { type Database, type Disk, StoreError } from '../ports.ts'
import { isLevelDbTableDamaged } from './level-table.ts'

/**
 * Matches the error messages that indicate damage. LevelDB passes on the system's text for an
 * error, and not its code.
 */
const DAMAGE = /Corruption|does not exist|No such file|Is a directory|Not a directory/i
const OPTIONS = { keyEncoding: 'buffer', valueEncoding: 'buffer', maxOpenFiles: 100 }

/** The settings in which the databases of the index and of the histories differ. */
interface LevelOptions {
  readonly compression: boolean
  /** The cache of each database, in bytes. */
  readonly cacheSize: number
}

/** Creates a `Disk` whose databases are LevelDB databases below a data folder. */
export function createLevelDisk(root: string, options: LevelOptions): Disk {
  /**
   * The databases whose tables were checked, so that the retries on a full disk do not repeat the
   * check each second.
   */
  const checked = new Set<string>()
  const list = (folder: string) => {
    const path = join(root, folder)
    return attempt(path, () => (statSync(path, { throwIfNoEntry: false }) ? readdirSync(path) : []))
  }
  const remove = (path: string) =>
    attempt(join(root, path), () => rmSync(join(root, path), { recursive: true, force: true }))
  return {
    list,
    remove,
    rename: (path, to) =>
      attempt(join(root, path), () => renameSync(join(root, path), join(root, to))),
    async open(path) {
      // Without its file CURRENT, LevelDB would create a database and adopt the old log.
      const names = list(path)
      const isNew = !names.some((name) => /\.(log|ldb)$/.test(name))
      if (!checked.has(path)) await checkTables(join(root, path), names)
      checked.add(path)
      const settings = { ...OPTIONS, ...options, createIfMissing: isNew }
      const level = new ClassicLevel<Buffer, Buffer>(join(root, path), settings)
      await level.open().catch((error: unknown) => {
        const problem = toStoreError(level.location, error)
        // A new database that a full disk left incomplete would count as damaged at the next
        // attempt.
        if (names.length === 0 && problem.code !== 'inUse') remove(path)
        throw problem
      })
      return wrapDatabase(level)
    },
  }
}

async function checkTables(folder: string, names: readonly string[]): Promise<void> {
  for (const path of names.filter((name) => name.endsWith('.ldb')).map((it) => join(folder, it))) {
    const file = await readFile(path).catch((error: unknown) => {
      // Whoever has the database open may have compacted it.
      if (Reflect.get(Object(error), 'code') !== 'ENOENT') throw toStoreError(path, error)
    })
    if (file && isLevelDbTableDamaged(file))
      throw new StoreError('damaged', `${path} has a wrong checksum`)
  }
}

function wrapDatabase(level: ClassicLevel<Buffer, Buffer>): Database {
  const { location } = level
  const fail = (error: unknown): never => {
    throw toStoreError(location, error)
  }
  return {
    bytes: measureFolderBytes(location),
    get: (key) => attempt(location, () => level.getSync(key)),
    entries: (range) => level.iterator(range).all().catch(fail),
    write(changes) {
      // A chained batch would keep its native memory until a full garbage collection.
      const operations = changes.map(([key, value]) =>
        value === null ? ({ type: 'del', key } as const) : ({ type: 'put', key, value } as const),
      )
      return level.batch(operations).catch(fail)
    },
    compact: async (from, to) =>
      level.status === 'open' ? level.compactRange(from, to) : undefined,
    close: () => level.close(),
  }
}

function attempt<T>(path: string, work: () => T): T {
  try {
    return work()
  } catch (error) {
    throw toStoreError(path, error)
  }
}

/**
 * Classifies an error as a `StoreError`. Only clear signs count as damage: any other failure may
 * pass, and costs no data.
 */
function toStoreError(path: string, error: unknown): StoreError {
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error
  if (Reflect.get(Object(cause), 'code') === 'LEVEL_LOCKED')
    return new StoreError('inUse', `another process uses ${path}`, { cause })
  const text = cause instanceof Error ? cause.message : String(cause)
  return new StoreError(DAMAGE.test(text) ? 'damaged' : 'unavailable', text, { cause })
}
