import { CHECKSUM_BYTES } from '@shardnet/node/sealed-entry'
import { must } from '@shardnet/protocol/primitives'
import { type Ports, StoreError } from '../ports.ts'
import { Store } from '../store.ts'

/** A key with its value. */
export type Entry = readonly [key: string, value: Buffer]

type SegmentPorts = Pick<Ports, 'clock' | 'disk' | 'log'>

interface Segment {
  /**
   * The time at which this database of the index was begun, in Unix milliseconds. This is the name
   * of its folder.
   */
  readonly fromMs: number
  readonly store: Store
  bytes: number
}

const FOLDER = 'index'
const SEGMENTS_MAX = 4
const SEGMENT_BYTES_MAX = 64 * 2 ** 20
/** The bytes that LevelDB stores for an entry beside its key and value. */
const ENTRY_BYTES = 16
/**
 * The key under which a segment records the previous one's start time and final number of writes.
 */
const PREVIOUS = Buffer.from('<')

/**
 * A key-value store of bounded size. It writes to the newest of a few databases, and deletes the
 * oldest one as a whole, so that nothing has to find and delete single keys. A database that proves
 * damaged is set aside with all older ones, so no read fails and `fromMs` stays true.
 */
export class Segments {
  readonly #ports: SegmentPorts
  readonly #bytesMax: number
  /** The databases (segments) that make up the index, newest first. */
  #segments: readonly Segment[] = []

  private constructor(ports: SegmentPorts, bytesMax: number) {
    this.#ports = ports
    this.#bytesMax = bytesMax
  }

  /**
   * Opens or creates the index's store. If a full disk keeps a segment from opening, each write
   * tries again.
   * @throws StoreError `inUse`.
   */
  static async open(ports: SegmentPorts, segmentBytesMax = SEGMENT_BYTES_MAX): Promise<Segments> {
    const segments = new Segments(ports, segmentBytesMax)
    const times = ports.disk.list(FOLDER).filter((name) => /^\d+$/.test(name))
    const newestFirst = times.map(Number).sort((a, b) => b - a)
    segments.#segments = newestFirst.map((fromMs) => segments.#createSegment(fromMs))
    await segments.write([]).catch((error: unknown) => {
      if (!(error instanceof StoreError) || error.code === 'inUse') throw error
    })
    return segments
  }

  /**
   * The time since which all entries written to the index can still be read, in Unix milliseconds.
   */
  get fromMs(): number {
    return this.#readable().at(-1)?.fromMs ?? this.#ports.clock.wallMs()
  }

  /** Writes entries atomically. Only one write may be under way. @throws StoreError */
  async write(entries: readonly Entry[]): Promise<void> {
    await this.#repair()
    if ((this.#segments[0]?.bytes ?? Infinity) >= this.#bytesMax) await this.#rotate()
    const segment = must(this.#segments[0], 'there is a segment')
    const previous = this.#segments[1]
    const changes = entries.map(([key, value]) => [Buffer.from(key), value] as const)
    if (segment.store.writes === 0)
      changes.push([PREVIOUS, Buffer.from(formatFingerprint(previous))])
    await segment.store.write(changes)
    for (const [key, value] of changes)
      segment.bytes += key.length + value.length + CHECKSUM_BYTES + ENTRY_BYTES
  }

  /**
   * The newest value of a key in the index; undefined if none of its readable databases has one.
   */
  get(key: string): Buffer | undefined {
    try {
      for (const { store } of this.#readable()) {
        const value = store.get(Buffer.from(key))
        if (value !== null) return value
      }
    } catch (error) {
      ignoreStoreError(error)
    }
    return undefined
  }

  /**
   * The last `limit` entries of the index whose keys begin with `prefix`, in descending order of
   * their keys.
   */
  async scan(prefix: string, limit: number): Promise<Entry[]> {
    const gte = Buffer.from(prefix)
    const lt = Buffer.from(`${prefix}\u007f`)
    const scanSegment = async ({ store }: Segment): Promise<Entry[]> => {
      const found = await store.entries({ gte, lt, reverse: true, limit }).catch(ignoreStoreError)
      return found?.map(([key, value]) => [key.toString(), value]) ?? []
    }
    const parts = await Promise.all(this.#readable().map(scanSegment))
    const entries = [...new Map(parts.toReversed().flat())]
    return entries.sort(([a], [b]) => (a < b ? 1 : -1)).slice(0, limit)
  }

  async close(): Promise<void> {
    await Promise.all(this.#segments.map(({ store }) => store.close()))
  }

  /** The index's databases that are newer than every one that has failed. */
  #readable(): readonly Segment[] {
    const failed = this.#segments.findIndex(({ store }) => store.problem !== null)
    return failed === -1 ? this.#segments : this.#segments.slice(0, failed)
  }

  /**
   * Opens the index's databases that are closed or have failed, and sets aside damaged ones.
   */
  async #repair(): Promise<void> {
    for (const [at, segment] of this.#segments.entries()) {
      try {
        if (segment.store.problem !== null) await this.#open(segment, this.#segments[at - 1])
      } catch (error) {
        if (!(error instanceof StoreError) || error.code !== 'damaged') throw error
        return this.#setAsideFrom(at, error)
      }
    }
  }

  async #open(segment: Segment, next: Segment | undefined): Promise<void> {
    const { store } = segment
    if (store.problem?.code === 'damaged') throw store.problem
    segment.bytes = await store.open()
    const named = next?.store.get(PREVIOUS)?.toString() ?? formatFingerprint(segment)
    if (named !== formatFingerprint(segment))
      throw new StoreError('damaged', `${store.path} has lost its end`)
  }

  async #rotate(): Promise<void> {
    const last = this.#segments[0]?.fromMs ?? 0
    const newest = this.#createSegment(Math.max(this.#ports.clock.wallMs(), last + 1))
    await newest.store.open()
    this.#segments = [newest, ...this.#segments]
    await this.#dropFrom(SEGMENTS_MAX)
  }

  /** Sets aside one of the index's databases and all older ones, the oldest first. */
  async #setAsideFrom(at: number, damage: StoreError): Promise<void> {
    const { clock, disk, log } = this.#ports
    const unused = this.#segments.slice(at)
    this.#segments = this.#segments.slice(0, at)
    await Promise.all(unused.map(({ store }) => store.close()))
    const names = disk.list(FOLDER)
    for (const { store, fromMs } of unused.toReversed()) {
      if (!names.includes(String(fromMs))) continue
      const path = await store.setAside(clock.wallMs())
      log(`A part of the index is set aside as ${path}, because ${damage.message}.`)
    }
  }

  /** Deletes one of the index's databases and all older ones, the oldest first. */
  async #dropFrom(at: number): Promise<void> {
    const dropped = this.#segments.slice(at)
    this.#segments = this.#segments.slice(0, at)
    for (const { store } of dropped.toReversed()) {
      await store.close()
      this.#ports.disk.remove(store.path)
    }
  }

  #createSegment(fromMs: number): Segment {
    return { fromMs, store: new Store(this.#ports.disk, `${FOLDER}/${fromMs}`), bytes: 0 }
  }
}

function formatFingerprint(segment: Segment | undefined): string {
  return `${segment?.fromMs} ${segment?.store.writes}`
}

/**
 * Ignores a `StoreError` and rethrows any other. A store remembers its failure, which `fromMs` then
 * shows.
 */
function ignoreStoreError(error: unknown): undefined {
  if (!(error instanceof StoreError)) throw error
}
