/**
 * A database with checks for damage, which it reports as an error.
 *
 * LevelDB alone can miss damage. Its Node binding verifies no checksums of tables, and a damaged
 * part of its log is skipped while later writes are kept. So the disk port checks a database's
 * tables when it first opens it, and each value carries a checksum over key and value. Each write
 * also updates a numbered marker, by which `open` notices a write that was lost before a kept one.
 * Losing the last writes, as in a power cut, is no damage.
 */
import { readChecksummedEntry, addEntryChecksum } from '@shardnet/node/sealed-entry'
import { type Database, type Disk, type Entry, type KeyRange, StoreError } from './ports.ts'

/** A key with its new value, which is null to delete the entry. */
export type Change = readonly [key: Buffer, value: Uint8Array | null]

/**
 * The key that marks a store's first write, and is never deleted. Other keys must not begin with
 * this byte.
 */
const FIRST_MARKER = Buffer.of(0xff)
const END = Buffer.of(0xff, 0xff)
const NUMBER_BYTES = 6
const NO_BYTES = Buffer.alloc(0)

/** One database of the data folder. After a failure, every method throws until it is opened. */
export class Store {
  readonly path: string
  /** The error that makes the store unusable; null while it is usable. */
  problem: StoreError | null
  /** The number of writes to the database since it was created. */
  writes = 0
  readonly #disk: Disk
  #database: Database | null = null

  constructor(disk: Disk, path: string) {
    this.#disk = disk
    this.path = path
    this.problem = new StoreError('unavailable', `${path} is being opened`)
  }

  /**
   * Opens or creates the database, also after a failure.
   * @returns the size of its files in bytes.
   * @throws StoreError
   */
  async open(): Promise<number> {
    await this.close()
    try {
      const database = (this.#database = await this.#disk.open(this.path))
      const markers = await database.entries({ gte: FIRST_MARKER, lt: END, limit: 3 })
      const [any] = await database.entries({ gte: NO_BYTES, lt: END, limit: 1 })
      const [first, last] = markers.map((entry) => this.#verifyEntry(entry)[0])
      if (any !== undefined && (markers.length !== 2 || first?.length !== 1))
        throw new StoreError('damaged', `${this.path} has lost a write`)
      this.writes = last?.readUIntBE(1, NUMBER_BYTES) ?? 0
      this.problem = null
      return database.bytes
    } catch (error) {
      throw error instanceof StoreError ? (this.problem = error) : error
    }
  }

  /**
   * Reads and verifies a key's value; null if there is none.
   * @throws StoreError
   */
  get(key: Buffer): Buffer | null {
    const database = this.#usable()
    try {
      const stored = database.get(key)
      return stored === undefined ? null : this.#verifyEntry([key, stored])[1]
    } catch (error) {
      throw this.#recordFailure(database, error)
    }
  }

  /**
   * Reads and verifies the entries of a range of keys.
   * @throws StoreError
   */
  async entries(range: KeyRange): Promise<Entry[]> {
    const database = this.#usable()
    try {
      return (await database.entries(range)).map((entry) => this.#verifyEntry(entry))
    } catch (error) {
      throw this.#recordFailure(database, error)
    }
  }

  /** Applies all changes or none. Only one write may be under way. @throws StoreError */
  async write(changes: readonly Change[]): Promise<void> {
    const database = this.#usable()
    const before: Change =
      this.writes === 0 ? [FIRST_MARKER, NO_BYTES] : [encodeMarkerKey(this.writes), null]
    const all = [...changes, before, [encodeMarkerKey(this.writes + 1), NO_BYTES] as const]
    try {
      await database.write(all.map(([key, value]) => [key, value && addEntryChecksum(key, value)]))
      this.writes++
    } catch (error) {
      // After a failed write, LevelDB refuses later ones or loses them at its next start.
      throw this.#recordFailure(database, error)
    }
  }

  /** Frees the disk space of deleted entries between two keys, unless the store has failed. */
  async compact(from: Buffer, to: Buffer): Promise<void> {
    if (this.problem === null) await this.#database?.compact(from, to)
  }

  async close(): Promise<void> {
    const database = this.#database
    this.#database = null
    this.problem ??= new StoreError('unavailable', `${this.path} is closed`)
    await database?.close()
  }

  /**
   * Closes the database and renames it, so that the next `open` creates one. It may hold the only
   * copy of old blocks, so it is never replaced by one that is set aside later.
   * @returns its new path, which ends with the given Unix time.
   * @throws StoreError
   */
  async setAside(wallMs: number): Promise<string> {
    const time = new Date(wallMs).toISOString().replaceAll(/[-:]/g, '')
    const path = `${this.path}-set-aside-${time}`
    await this.close()
    this.#disk.rename(this.path, path)
    return path
  }

  #usable(): Database {
    if (this.problem === null && this.#database !== null) return this.#database
    throw this.problem ?? new StoreError('unavailable', `${this.path} is closed`)
  }

  #verifyEntry([key, stored]: Entry): Entry {
    const value = readChecksummedEntry(key, stored)
    if (value !== null) return [key, value]
    throw new StoreError('damaged', `${this.path} has an entry with a wrong checksum`)
  }

  /**
   * Remembers a `StoreError` as the store's problem, unless its database was closed meanwhile: that
   * failure says nothing about the data.
   */
  #recordFailure(database: Database, error: unknown): unknown {
    if (error instanceof StoreError && database === this.#database) this.problem ??= error
    return error
  }
}

function encodeMarkerKey(writes: number): Buffer {
  const key = Buffer.alloc(1 + NUMBER_BYTES, FIRST_MARKER)
  key.writeUIntBE(writes, 1, NUMBER_BYTES)
  return key
}
