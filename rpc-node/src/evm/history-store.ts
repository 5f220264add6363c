import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ClassicLevel } from 'classic-level'
import { openEntry, sealEntry } from '@shardnet/node/sealed-entry'
import { throwIfLocked } from '../index/segments.ts'

/** A key with its new value, which is null to delete the entry. */
export type Change = readonly [key: Buffer, value: Uint8Array | null]

/** A file with this name says that the database was found damaged. */
const DAMAGE_MARK = 'DAMAGED'
/** LevelDB passes on the system's text for an error, and not its code. */
const SHORTAGE = /too many open files|no space left|quota exceeded|cannot allocate memory/i
const LEVEL_OPTIONS = {
  keyEncoding: 'buffer',
  valueEncoding: 'buffer',
  cacheSize: 4 * 2 ** 20,
  maxOpenFiles: 100,
}

/** The LevelDB database of a chain's history, with a checksum for each value. */
export class HistoryStore {
  /** The first failure of a read or write. After it, the store must be opened again. */
  problem: Error | null = null
  readonly #level: ClassicLevel<Buffer, Buffer>

  private constructor(level: ClassicLevel<Buffer, Buffer>) {
    this.#level = level
  }

  /**
   * Opens the database. It is replaced by an empty one if it is damaged or not `isUsable`.
   * @throws FolderInUseError, or LevelDB's error if the machine lacks files, space or memory.
   */
  static async open(folder: string, isUsable: (store: HistoryStore) => boolean) {
    mkdirSync(folder, { recursive: true })
    const level = new ClassicLevel<Buffer, Buffer>(folder, LEVEL_OPTIONS)
    try {
      await level.open()
      const store = new HistoryStore(level)
      if (!existsSync(join(folder, DAMAGE_MARK)) && isUsable(store)) return store
    } catch (error) {
      throwIfLocked(folder, error)
      if (isShortage(error)) {
        await level.close()
        throw error
      }
    }
    await level.close()
    rmSync(folder, { recursive: true, force: true })
    await level.open()
    return new HistoryStore(level)
  }

  /** @throws Error if the database is damaged. */
  get(key: Buffer): Buffer | null {
    try {
      const stored = this.#level.getSync(key)
      return stored === undefined ? null : valueOf(key, stored)
    } catch (error) {
      throw this.#markDamaged(error)
    }
  }

  /** Yields the entries with keys from `gte` and below `lt`, ascending. */
  async *entries(gte: Buffer, lt: Buffer): AsyncGenerator<readonly [Buffer, Buffer]> {
    try {
      for await (const [key, stored] of this.#level.iterator({ gte, lt }))
        yield [key, valueOf(key, stored)]
    } catch (error) {
      throw this.#markDamaged(error)
    }
  }

  /** Applies all changes or none. It does not sync, so a loss of power may undo the last writes. */
  async write(changes: Iterable<Change>): Promise<void> {
    // A chained batch would keep its native memory until a full garbage collection.
    const operations = Array.from(changes, ([key, value]) =>
      value === null
        ? ({ type: 'del', key } as const)
        : ({ type: 'put', key, value: sealEntry(key, value) } as const),
    )
    await this.#level.batch(operations).catch((error: unknown) => {
      // Damage that a compaction has found shows only in the next write.
      if (String(error).includes('Corruption')) throw this.#markDamaged(error)
      // After a failed write, LevelDB refuses later ones or loses them at its next start.
      this.problem ??= new Error(`${this.#level.location} cannot be written`, { cause: error })
      throw error
    })
  }

  /** Frees the disk space of deleted entries between two keys. A closed store does nothing. */
  async compact(from: Buffer, to: Buffer): Promise<void> {
    if (this.#level.status === 'open') await this.#level.compactRange(from, to)
  }

  close(): Promise<void> {
    return this.#level.close()
  }

  #markDamaged(cause: unknown): unknown {
    // A read that failed because the store was closing is no sign of damage.
    if (this.#level.status !== 'open') return cause
    if (isShortage(cause))
      return (this.problem ??= new Error(`${this.#level.location} cannot be read`, { cause }))
    this.problem ??= new Error(`${this.#level.location} is damaged`, { cause })
    writeFileSync(join(this.#level.location, DAMAGE_MARK), '')
    return this.problem
  }
}

/** Whether an error comes from a resource that ran out, and so says nothing about the data. */
function isShortage(error: unknown): boolean {
  if (!(error instanceof Error)) return false
  return SHORTAGE.test(error.message) || isShortage(error.cause)
}

function valueOf(key: Buffer, stored: Buffer): Buffer {
  const value = openEntry(key, stored)
  if (value === null) throw new Error(`the entry ${key.toString('hex')} has a wrong checksum`)
  return value
}
