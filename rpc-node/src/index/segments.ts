import { mkdirSync, readdirSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { ClassicLevel } from 'classic-level'
import { must } from '@shardnet/protocol/primitives'

/** Another process has the index open. */
export class FolderInUseError extends Error {
  override readonly name = 'FolderInUseError'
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
 * deletes the oldest one as a whole, so that nothing has to find and delete single keys.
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
   * Opens or creates the store. A damaged database is deleted with all older ones.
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
        const code: unknown = Reflect.get(Object(Reflect.get(Object(error), 'cause')), 'code')
        if (code === 'LEVEL_LOCKED')
          throw new FolderInUseError(`another process uses ${folder}`, { cause: error })
        isDamaged = true
      }
      if (isDamaged) rmSync(join(folder, String(fromMs)), { recursive: true })
    }
    if (store.#segments.length === 0) await store.#rotate()
    return store
  }

  /** Since when all that was written is still here, in Unix milliseconds. */
  get fromMs(): number {
    return must(this.#segments.at(-1), 'there is a segment').fromMs
  }

  /** Writes entries atomically, without a sync. Only one write may be under way. */
  async write(entries: readonly Entry[]): Promise<void> {
    if ((this.#segments[0]?.bytes ?? 0) >= this.#bytesMax) await this.#rotate()
    const segment = must(this.#segments[0], 'there is a segment')
    const batch = segment.level.batch()
    for (const [key, value] of entries) {
      batch.put(key, value)
      segment.bytes += key.length + value.length + ENTRY_BYTES
    }
    await batch.write()
  }

  /** The newest value of a key; undefined if there is none. */
  get(key: string): Buffer | undefined {
    for (const { level } of this.#segments) {
      const value = level.getSync(key)
      if (value !== undefined) return value
    }
    return undefined
  }

  /** The last `limit` entries whose keys begin with `prefix`, in descending order of their keys. */
  async scan(prefix: string, limit: number): Promise<Entry[]> {
    const range = { gte: prefix, lt: `${prefix}\u007f`, reverse: true, limit }
    const parts = await Promise.all(this.#segments.map(({ level }) => level.iterator(range).all()))
    const entries = [...new Map(parts.toReversed().flat())]
    return entries.sort(([a], [b]) => (a < b ? 1 : -1)).slice(0, limit)
  }

  async close(): Promise<void> {
    await Promise.all(this.#segments.map(({ level }) => level.close()))
  }

  async #rotate(): Promise<void> {
    const newest = await this.#open(Math.max(Date.now(), (this.#segments[0]?.fromMs ?? 0) + 1))
    const all = [newest, ...this.#segments]
    this.#segments = all.slice(0, SEGMENTS_MAX)
    for (const { level, fromMs } of all.slice(SEGMENTS_MAX)) {
      await level.close()
      rmSync(join(this.#folder, String(fromMs)), { recursive: true })
    }
  }

  async #open(fromMs: number): Promise<Segment> {
    const path = join(this.#folder, String(fromMs))
    const options = { valueEncoding: 'buffer', compression: false, cacheSize: 2 ** 20 }
    const level = new ClassicLevel<string, Buffer>(path, options)
    await level.open()
    const sizeOf = (name: string) => statSync(join(path, name), { throwIfNoEntry: false })?.size
    const bytes = readdirSync(path).reduce((sum, name) => sum + (sizeOf(name) ?? 0), 0)
    return { fromMs, level, bytes }
  }
}
