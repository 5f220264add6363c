import { closeSync, existsSync, fstatSync, openSync, readFileSync, readSync } from 'node:fs'
import { join } from 'node:path'
import { must, mustHold } from '@shardnet/protocol/primitives'

/** The file, beside the data folders of a shard's copies, with the chunks that they share. */
export const SHARED_FILE = 'shared'
/** The ending of the file that lists the extents of a copy which has shared chunks. */
export const INDEX_SUFFIX = '.index'

/** A range of the copy's own file, or of the shared one. */
export interface Extent {
  readonly isShared: boolean
  readonly offset: number
  readonly length: number
}

/** An entry of an index is u8 1 if shared ‖ u48 offset ‖ u48 length. */
const ENTRY_BYTES = 13

export function encodeExtents(extents: readonly Extent[]): Buffer {
  const bytes = Buffer.alloc(extents.length * ENTRY_BYTES)
  for (const [index, { isShared, offset, length }] of extents.entries()) {
    const at = index * ENTRY_BYTES
    bytes.writeUInt8(Number(isShared), at)
    bytes.writeUIntBE(offset, at + 1, 6)
    bytes.writeUIntBE(length, at + 7, 6)
  }
  return bytes
}

/**
 * A log segment or a snapshot as its validator has it, read from the file itself or from the parts
 * of a copy (`copy-store.ts`).
 */
export class DataFile implements Disposable {
  readonly size: number
  readonly #path: string
  readonly #own: number
  readonly #shared: number | null = null
  readonly #index: Buffer
  /** The position at which each extent begins in the validator's file. */
  readonly #starts: Float64Array

  /** @throws errors of the file system. */
  constructor(path: string) {
    this.#path = path
    this.#own = openSync(path, 'r')
    const isCopy = existsSync(`${path}${INDEX_SUFFIX}`)
    if (isCopy) this.#shared = openSync(join(path, '../../..', SHARED_FILE), 'r')
    this.#index = isCopy
      ? readFileSync(`${path}${INDEX_SUFFIX}`)
      : encodeExtents([{ isShared: false, offset: 0, length: fstatSync(this.#own).size }])
    this.#starts = new Float64Array(this.#index.length / ENTRY_BYTES)
    let size = 0
    for (const index of this.#starts.keys()) {
      this.#starts[index] = size
      size += this.#index.readUIntBE(index * ENTRY_BYTES + 7, 6)
    }
    this.size = size
  }

  read(position: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length)
    for (let index = this.#findExtent(position), done = 0; done < length; index++) {
      const at = index * ENTRY_BYTES
      const skipped = position + done - must(this.#starts[index], 'a range is inside its file')
      const count = Math.min(length - done, this.#index.readUIntBE(at + 7, 6) - skipped)
      const file = this.#index[at] === 1 ? must(this.#shared, 'a shared file') : this.#own
      const read = readSync(file, bytes, done, count, this.#index.readUIntBE(at + 1, 6) + skipped)
      mustHold(read === count, `${this.#path} became shorter during the audit`)
      done += count
    }
    return bytes
  }

  [Symbol.dispose](): void {
    closeSync(this.#own)
    if (this.#shared !== null) closeSync(this.#shared)
  }

  #findExtent(position: number): number {
    let low = 0
    for (let high = this.#starts.length; high - low > 1;) {
      const middle = (low + high) >> 1
      if ((this.#starts[middle] ?? 0) <= position) low = middle
      else high = middle
    }
    return low
  }
}

/** Reads all of a log segment or a snapshot. @throws errors of the file system. */
export function readDataFile(path: string): Buffer {
  using file = new DataFile(path)
  return file.read(0, file.size)
}
