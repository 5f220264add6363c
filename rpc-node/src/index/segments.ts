import { mkdirSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { ClassicLevel } from 'classic-level'
import { folderBytes } from '@shardnet/node/folder-size'
import { CHECKSUM_BYTES, openEntry, sealEntry } from '@shardnet/node/sealed-entry'
import { must } from '@shardnet/protocol/primitives'

/** Another process has a database of the RPC node open. */
export class FolderInUseError extends Error {
  override readonly name = 'FolderInUseError'
}

/** @throws FolderInUseError if LevelDB failed to open the folder because it is locked. */
export function throwIfLocked(folder: string, error: unknown): void {
  const code: unknown = Reflect.get(Object(Reflect.get(Object(error), 'cause')), 'code')
  if (code === 'LEVEL_LOCKED')
    throw new FolderInUseError(`another process uses ${folder}`, { cause: error })
}

/** A key with its value. */
export type Entry = readonly [key: string, value: Buffer]

interface Segment {
  /** When it was begun, in Unix milliseconds. This is the name of its folder. */
  readonly fromMs: number
  readonly level: ClassicLevel<string, Buffer>
  bytes: number
}

const SEGMENTS_MAX = 4
const SEGMENT_BYTES_MAX = 64 * 2 ** 20
/** What LevelDB stores for an entry beside its key and value. */
const ENTRY_BYTES = 16

/**
 * A key-value store of bounded size. It writes to the newest of a few LevelDB databases, and
 * deletes the oldest one as a whole, so that nothing has to find and delete single keys. A database
 * that proves damaged is deleted with all older ones, so no read fails and `fromMs` stays true.
 */
export class Segments {
  readonly #folder: string
  readonly #bytesMax: number
  /** The newest comes first. */
  #segments: readonly Segment[] = []

  private constructor(folder: string, bytesMax: number) {
    this.#folder = folder
    this.#bytesMax = bytesMax
  }

  /**
   * Opens or creates the store.
   * @throws FolderInUseError
   */
  static async open(folder: string, segmentBytesMax = SEGMENT_BYTES_MAX): Promise<Segments> {
    const store = new Segments(folder, segmentBytesMax)
    mkdirSync(folder, { recursive: true })
    const times = readdirSync(folder).filter((name) => /^\d+$/.test(name))
    let isDamaged = false
    for (const fromMs of times.map(Number).sort((a, b) => b - a)) {
      try {
        if (!isDamaged) store.#segments = [...store.#segments, await store.#open(fromMs)]
      } catch (error) {
        throwIfLocked(folder, error)
        isDamaged = true
      }
      if (isDamaged) store.#remove(fromMs)
    }
    // On a full disk this fails, and the next write tries again.
    if (store.#segments.length === 0) await store.#rotate().catch(() => undefined)
    return store
  }

  /** Since when all that was written is still here, in Unix milliseconds. */
  get fromMs(): number {
    return this.#segments.at(-1)?.fromMs ?? Date.now()
  }

  /** Writes entries atomically, without a sync. Only one write may be under way. */
  async write(entries: readonly Entry[]): Promise<void> {
    if ((this.#segments[0]?.bytes ?? Infinity) >= this.#bytesMax) await this.#rotate()
    const segment = must(this.#segments[0], 'there is a segment')
    // A chained batch would keep its native memory until a full garbage collection.
    const puts = entries.map(([key, value]) => {
      segment.bytes += key.length + value.length + CHECKSUM_BYTES + ENTRY_BYTES
      return { type: 'put', key, value: sealEntry(key, value) } as const
    })
    await segment.level.batch(puts).catch((error: unknown) => {
      // After a failed write, LevelDB refuses later ones or loses them at its next start.
      segment.bytes = Infinity
      throw error
    })
  }

  /** The newest value of a key; undefined if there is none. */
  get(key: string): Buffer | undefined {
    for (const segment of this.#segments) {
      try {
        const stored = segment.level.getSync(key)
        if (stored !== undefined) return checkedValueOf(key, stored)
      } catch {
        void this.#dropFrom(segment)
        break
      }
    }
    return undefined
  }

  /** The last `limit` entries whose keys begin with `prefix`, in descending order of their keys. */
  async scan(prefix: string, limit: number): Promise<Entry[]> {
    const range = { gte: prefix, lt: `${prefix}\u007f`, reverse: true, limit }
    const entriesOf = async (segment: Segment): Promise<Entry[]> => {
      try {
        const stored = await segment.level.iterator(range).all()
        return stored.map(([key, value]) => [key, checkedValueOf(key, value)])
      } catch {
        await this.#dropFrom(segment)
        return []
      }
    }
    const parts = await Promise.all(this.#segments.map(entriesOf))
    const entries = [...new Map(parts.toReversed().flat())]
    return entries.sort(([a], [b]) => (a < b ? 1 : -1)).slice(0, limit)
  }

  async close(): Promise<void> {
    await Promise.all(this.#segments.map(({ level }) => level.close()))
  }

  async #rotate(): Promise<void> {
    const fromMs = Math.max(Date.now(), (this.#segments[0]?.fromMs ?? 0) + 1)
    const newest = await this.#open(fromMs).catch((error: unknown) => {
      this.#remove(fromMs)
      throw error
    })
    this.#segments = [newest, ...this.#segments]
    await this.#dropFrom(this.#segments[SEGMENTS_MAX])
  }

  /** Deletes a segment and all older ones, unless it is gone already. */
  async #dropFrom(segment: Segment | undefined): Promise<void> {
    const at = this.#segments.findIndex((each) => each === segment)
    // A read that failed because the store was closing is no sign of damage.
    if (at === -1 || segment?.level.status !== 'open') return
    const dropped = this.#segments.slice(at)
    this.#segments = this.#segments.slice(0, at)
    for (const { level, fromMs } of dropped) {
      // A read must not fail because of this. What cannot be deleted now is tried after a restart.
      await level
        .close()
        .then(() => this.#remove(fromMs))
        .catch(() => undefined)
    }
  }

  #remove(fromMs: number): void {
    rmSync(join(this.#folder, String(fromMs)), { recursive: true, force: true })
  }

  async #open(fromMs: number): Promise<Segment> {
    const path = join(this.#folder, String(fromMs))
    const options = { valueEncoding: 'buffer', compression: false, cacheSize: 2 ** 20 }
    const level = new ClassicLevel<string, Buffer>(path, options)
    await level.open()
    return { fromMs, level, bytes: folderBytes(path) }
  }
}

/** @throws Error if the stored bytes are not what was written under this key. */
function checkedValueOf(key: string, stored: Buffer): Buffer {
  const value = openEntry(key, stored)
  if (value !== null) return value
  throw new Error(`the entry ${key} is damaged`)
}
