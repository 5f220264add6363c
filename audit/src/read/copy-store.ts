/**
 * Keeps the copies of validators' files on disk, with one copy of what they have alike. A chunk of
 * a batch, an import or a snapshot goes into the file `shared`, once for each SHA-256. The copy of
 * a file has the rest, such as the votes, and an index that says where its chunks belong.
 * `data-file.ts` puts it together again, so every check sees each validator's own bytes.
 */
import { hash } from 'node:crypto'
import { closeSync, mkdirSync, openSync, rmSync, writeFileSync, writeSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { encodeKnownChunks } from '@shardnet/node/data-chunks'
import type { DataOffer } from '@shardnet/node/data-copy'
import { encodeExtents, type Extent, INDEX_SUFFIX, SHARED_FILE } from './data-file.ts'

type OfferedFile = ReturnType<DataOffer['read']> extends Iterable<infer File> ? File : never

/** The disk space that all copies of a check may still take. */
export interface Space {
  freeBytes: number
}

/** The error of a copy that does not fit into the space that is left. */
export class NoSpaceError extends Error {
  override readonly name = 'NoSpaceError'
}

/** The copies of the validators of one shard, in a folder of their own. */
export class CopyStore implements Disposable {
  readonly #folder: string
  readonly #space: Space
  readonly #shared: number
  /** The chunks in the shared file, by their hashes. */
  readonly #chunks = new Map<string, Extent>()
  #sharedBytes = 0

  constructor(folder: string, space: Space) {
    mkdirSync(folder, { recursive: true })
    this.#folder = folder
    this.#space = space
    this.#shared = openSync(join(folder, SHARED_FILE), 'w')
  }

  /** Names the shared chunks that are here, for a request to leave them out. */
  listKnown(): Buffer {
    return encodeKnownChunks(this.#chunks.keys())
  }

  /** Keeps only the shared chunks of a validator's files. @throws as {@link CopyStore.save} */
  async saveShared(offer: DataOffer): Promise<void> {
    for (const { chunks } of offer.read())
      for await (const chunk of chunks) if (chunk.kind === 'shared') this.#share(chunk.bytes)
  }

  /**
   * Saves a validator's files under a name, and returns that data folder. A copy that fails is
   * removed, and leaves its space to the others.
   * @throws Error if the answer breaks off, and {@link NoSpaceError}.
   */
  async save(offer: DataOffer, name: string): Promise<string> {
    const folder = join(this.#folder, name)
    const used = { bytes: 0 }
    try {
      for (const file of offer.read()) await this.#saveFile(join(folder, file.name), file, used)
      return folder
    } catch (error) {
      rmSync(folder, { recursive: true, force: true })
      this.#space.freeBytes += used.bytes
      throw error
    }
  }

  [Symbol.dispose](): void {
    closeSync(this.#shared)
  }

  async #saveFile(path: string, { name, chunks }: OfferedFile, used: { bytes: number }) {
    mkdirSync(dirname(path), { recursive: true })
    const file = openSync(path, 'w')
    const extents: Extent[] = []
    let offset = 0
    try {
      for await (const chunk of chunks) {
        // Only the readers of logs and snapshots know of an index.
        if (chunk.kind !== 'own' && !name.includes('/')) throw new Error(`${name} is not whole`)
        if (chunk.kind === 'omitted') append(extents, this.#find(chunk.hash, chunk.length))
        else if (chunk.kind === 'shared') append(extents, this.#share(chunk.bytes))
        else {
          const { length } = chunk.bytes
          this.#write(file, chunk.bytes, offset)
          append(extents, { isShared: false, offset, length })
          offset += length
          used.bytes += length
        }
      }
    } finally {
      closeSync(file)
    }
    if (extents.some(({ isShared }) => isShared))
      writeFileSync(`${path}${INDEX_SUFFIX}`, encodeExtents(extents))
  }

  #find(digest: Buffer, length: number): Extent {
    const known = this.#chunks.get(digest.toString('hex'))
    if (known?.length !== length) throw new Error('the answer leaves out an unknown chunk')
    return known
  }

  #share(bytes: Buffer): Extent {
    return this.#chunks.getOrInsertComputed(hash('sha256', bytes), () => {
      const offset = this.#sharedBytes
      this.#write(this.#shared, bytes, offset)
      this.#sharedBytes += bytes.length
      return { isShared: true, offset, length: bytes.length }
    })
  }

  #write(file: number, bytes: Buffer, position: number): void {
    const fits = bytes.length <= this.#space.freeBytes
    if (!fits || writeSync(file, bytes, 0, bytes.length, position) < bytes.length)
      throw new NoSpaceError()
    this.#space.freeBytes -= bytes.length
  }
}

/** Adds an extent, or lengthens the last one if the new one continues it. */
function append(extents: Extent[], next: Extent): void {
  const last = extents.at(-1)
  if (last?.isShared === next.isShared && last.offset + last.length === next.offset)
    extents[extents.length - 1] = { ...last, length: last.length + next.length }
  else extents.push(next)
}
