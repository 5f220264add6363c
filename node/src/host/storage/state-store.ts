import { mkdir } from 'node:fs/promises'
import { ClassicLevel } from 'classic-level'
import { StateStoreError, type StateChanges, type StateEntry } from '@shardnet/protocol/ledger'
import {
  mustHold,
  decodeWith,
  type ByteReader,
  ByteWriter,
  type Hash,
} from '@shardnet/protocol/primitives'
import { PackedEntries } from './packed-entries.ts'
import { CHECKSUM_BYTES, readChecksummedEntry, addEntryChecksum } from './sealed-entry.ts'
import { asStateError } from './state-folder-error.ts'

/** The folder, network and shard of a state store. */
export interface StateStoreOptions {
  /** The state store's own folder; made when it is missing. */
  readonly directory: string
  readonly networkId: Hash
  readonly shard: number
}

/** The state as of an executed height. */
export interface StoredState {
  readonly height: number
  readonly entries: Iterable<StateEntry>
}

type Level = ClassicLevel<Uint8Array, Uint8Array>

const STORE_FORMAT_VERSION = 1
/**
 * The key of the state store's metadata. It collides with no key of the ledger, which all have the
 * prefix `ENTRY`.
 */
const META_KEY = Uint8Array.of(0)
const ENTRY = 1
/**
 * First byte of the keys of the state store's entries that `load` leaves out. They are read one at
 * a time.
 */
export const UNLOADED_KEY = 0xff
const READ_AT_ONCE = 1_024
/**
 * LevelDB's write buffer, a quarter of its default: little is read while it runs, so more memory
 * gains nothing.
 */
const WRITE_BUFFER_BYTES = 1_048_576

/**
 * The executed state in LevelDB: a cache of the log, so that a restart need not execute everything
 * again. Height and changes go in one atomic batch that is not synced: after a power cut it is at
 * some earlier height, whole.
 */
export class StateStore {
  /** Compactions take turns, because each holds a thread that log syncs of a dense process need. */
  static #compaction = Promise.resolve()
  readonly #level: Level
  readonly #options: StateStoreOptions
  #height: number | null
  #isSaving = false

  private constructor(level: Level, options: StateStoreOptions, height: number | null) {
    this.#level = level
    this.#options = options
    this.#height = height
  }

  /**
   * Opens the state store's folder, or makes it.
   * @throws StateStoreError when it is damaged, of another network or shard, or newer: `discard`
   * it, the log has all.
   * @throws StateFolderError when the file system or another process is in the way.
   */
  static async open(options: StateStoreOptions): Promise<StateStore> {
    const { directory } = options
    try {
      await mkdir(directory, { recursive: true })
      const level: Level = new ClassicLevel(directory, {
        keyEncoding: 'view',
        valueEncoding: 'view',
        writeBufferSize: WRITE_BUFFER_BYTES,
      })
      await level.open()
      try {
        return new StateStore(level, options, await readStoredHeight(level, options))
      } catch (error) {
        await level.close()
        throw error
      }
    } catch (error) {
      throw asStateError(error, directory)
    }
  }

  /**
   * Removes the files of the state store (LevelDB); the log rebuilds it. No process may have it
   * open.
   */
  static async discard(directory: string): Promise<void> {
    await ClassicLevel.destroy(directory)
  }

  /** Height of the state in the state store; null when there is none yet. */
  get height(): number | null {
    return this.#height
  }

  /**
   * Loads the saved state; null in a fresh folder. The ledger checks it against the roots that it
   * leads to.
   * @throws StateStoreError when an entry is damaged.
   */
  async load(): Promise<StoredState | null> {
    const height = this.#height
    if (height === null) return null
    try {
      return { height, entries: await this.#readEntries() }
    } catch (error) {
      throw asStateError(error, this.#options.directory)
    }
  }

  /** The keys that begin with {@link UNLOADED_KEY}, ascending. Throws like `load`. */
  async unloadedKeys(): Promise<Uint8Array[]> {
    try {
      const keys = await this.#level.keys({ gte: Uint8Array.of(ENTRY, UNLOADED_KEY) }).all()
      return keys.map((key) => key.subarray(1))
    } catch (error) {
      throw asStateError(error, this.#options.directory)
    }
  }

  /** Reads the value of one entry of the state store; null if it is missing or damaged. */
  async read(key: Uint8Array): Promise<Uint8Array | null> {
    const stored = prefixKey(key)
    const sealed = await this.#level.get(stored)
    return sealed === undefined ? null : readChecksummedEntry(stored, sealed)
  }

  /**
   * Frees the disk space of deleted entries from {@link UNLOADED_KEY} to a key. LevelDB's own
   * compactions do not return to them (verification/findings/classic-level-queue-space.sh). Do not
   * save meanwhile, because each new table would make this compaction begin again. It is skipped if
   * the store closes before its turn.
   */
  compactThrough(key: Uint8Array): Promise<void> {
    const compact = async () => {
      if (this.#level.status !== 'open') return
      await this.#level.compactRange(Uint8Array.of(ENTRY, UNLOADED_KEY), prefixKey(key))
    }
    StateStore.#compaction = StateStore.#compaction.then(compact, compact)
    return StateStore.#compaction
  }

  async #readEntries(): Promise<PackedEntries> {
    const entries = new PackedEntries()
    const iterator = this.#level.iterator({
      gte: Uint8Array.of(ENTRY),
      lt: Uint8Array.of(ENTRY, UNLOADED_KEY),
    })
    try {
      for (
        let some = await iterator.nextv(READ_AT_ONCE);
        some.length > 0;
        some = await iterator.nextv(READ_AT_ONCE)
      ) {
        entries.add(some.map(([key, sealed]) => this.#unseal(key, sealed)))
      }
    } finally {
      await iterator.close()
    }
    return entries
  }

  #unseal(key: Uint8Array, sealed: Uint8Array): StateEntry {
    const value = readChecksummedEntry(key, sealed)
    if (value === null) throw new StateStoreError(`${this.#options.directory}: an entry is damaged`)
    return { key: key.subarray(1), value }
  }

  /** Moves the stored state to a greater height, all changes or none. One save at a time. */
  async save(changes: StateChanges): Promise<void> {
    const { height, puts, deletes } = changes
    mustHold(this.#height === null || height > this.#height, 'saved heights ascend')
    mustHold(!this.#isSaving, 'one save at a time')
    this.#isSaving = true
    try {
      const batch = this.#buildBatch(puts)
      const meta = addEntryChecksum(META_KEY, encodeMeta(this.#options, height))
      batch.put(META_KEY, meta)
      for (const key of deletes) batch.del(prefixKey(key))
      await batch.write({ sync: false })
      this.#height = height
      // LevelDB moves a full table from memory to disk only when the next write comes.
      await this.#level.put(META_KEY, meta)
    } catch (error) {
      throw asStateError(error, this.#options.directory)
    } finally {
      this.#isSaving = false
    }
  }

  /**
   * Writes a whole state into an empty store. The height comes last, so that a partly written state
   * does not count.
   */
  async fill(height: number, slices: Iterable<readonly StateEntry[]>): Promise<void> {
    for (const puts of slices) await this.putAhead(puts)
    await this.save({ height, puts: [], deletes: [] })
  }

  /** Writes entries into a store without a height. They count only with the first `save`. */
  async putAhead(puts: readonly StateEntry[]): Promise<void> {
    mustHold(this.#height === null, 'only an empty store is filled')
    try {
      await this.#buildBatch(puts).write({ sync: false })
    } catch (error) {
      throw asStateError(error, this.#options.directory)
    }
  }

  #buildBatch(puts: Iterable<StateEntry>) {
    const batch = this.#level.batch()
    // The batch copies keys and values, so entries of one length share their buffers.
    let stored = Buffer.alloc(0)
    let sealed = Buffer.alloc(0)
    for (const { key, value } of puts) {
      stored = resized(stored, 1 + key.length)
      sealed = resized(sealed, CHECKSUM_BYTES + value.length)
      batch.put(prefixKey(key, stored), addEntryChecksum(stored, value, sealed))
    }
    return batch
  }

  async close(): Promise<void> {
    await this.#level.close()
  }
}

/**
 * Returns the given buffer if it has the wanted length, or else a new one from Node's pool: a small
 * array of its own is moved off V8's heap when native code reads it.
 */
function resized(buffer: Buffer<ArrayBuffer>, length: number): Buffer<ArrayBuffer> {
  return buffer.length === length ? buffer : Buffer.allocUnsafe(length)
}

function prefixKey(key: Uint8Array, stored = Buffer.allocUnsafe(1 + key.length)): Uint8Array {
  stored[0] = ENTRY
  stored.set(key, 1)
  return stored
}

function encodeMeta({ networkId, shard }: StateStoreOptions, height: number): Uint8Array {
  return new ByteWriter(64).u8(STORE_FORMAT_VERSION).hash(networkId).u16(shard).u64(height).finish()
}

async function readStoredHeight(
  level: Level,
  { directory, networkId, shard }: StateStoreOptions,
): Promise<number | null> {
  const sealed = await level.get(META_KEY)
  if (sealed === undefined) {
    const keys = await level.keys({ limit: 1 }).all()
    if (keys.length > 0) throw new StateStoreError(`${directory}: holds entries of no known height`)
    return null
  }
  const meta = readChecksummedEntry(META_KEY, sealed)
  if (meta === null) throw new StateStoreError(`${directory}: the stored height is damaged`)
  if (meta[0] !== STORE_FORMAT_VERSION) {
    throw new StateStoreError(
      `${directory}: written in state format ${meta[0] ?? 'none'}, not ${STORE_FORMAT_VERSION}`,
    )
  }
  const read = decodeWith(meta, readMeta)
  if (read.kind === 'malformed')
    throw new StateStoreError(`${directory}: the stored height is damaged`)
  const isOurs = read.value.networkId === networkId && read.value.shard === shard
  if (!isOurs) throw new StateStoreError(`${directory}: the state is of another network or shard`)
  return read.value.height
}

function readMeta(reader: ByteReader): { networkId: Hash; shard: number; height: number } {
  reader.u8()
  return { networkId: reader.hash(), shard: reader.u16(), height: reader.u64() }
}
