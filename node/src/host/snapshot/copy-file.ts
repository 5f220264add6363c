/**
 * The early copy of a standby, as a file (protocol/spec/validator-files.md). Pages are appended and
 * synced as they arrive, so that the pause has only the last ones to write. The file gets the name
 * `inheritance` when its last record, the proof, is durable. Under its own name it is never read.
 */
import { basename, dirname } from 'node:path'
import { crc32 } from 'node:zlib'
import { LogError } from '@shardnet/protocol/log'
import {
  asciiBytes,
  ByteWriter,
  decodeWith,
  equalBytes,
  FormatError,
  type ByteReader,
} from '@shardnet/protocol/primitives'
import type { CopyWrite } from '@shardnet/protocol/snapshot'
import { resolveDataPaths } from '../storage/data-folders.ts'
import { asLogError } from '../storage/disk-error.ts'
import type { FilePort, OpenFile } from '../storage/file-port.ts'
import { realFiles } from '../storage/real-files.ts'
import { removeIfExists } from '../storage/replace-file.ts'

const MAGIC = asciiBytes('shardinh')
/** Format 1 has whole snapshots, and begins with a checksum in place of `MAGIC`. */
const FORMAT = 2

/** Writes the file of an early copy, one operation after the other. Methods throw a LogError. */
export class CopyFile {
  readonly #files: FilePort
  readonly #path: string
  readonly #finalPath: string
  #file: OpenFile | null = null
  #length = 0
  #queue = Promise.resolve()

  constructor(dataDirectory: string, files = realFiles) {
    const paths = resolveDataPaths(dataDirectory)
    this.#files = files
    this.#path = paths.earlyCopy
    this.#finalPath = paths.inheritance
  }

  /** Resolves when the pages, and all before them, are durable. */
  write({ isFresh, pages }: CopyWrite): Promise<void> {
    return this.#enqueue(async () => {
      if (isFresh) await this.#remove()
      if (pages.length > 0) await this.#append(pages)
    })
  }

  /** Ends the file with the proof, and resolves when it is durable under its final name. */
  finish(proof: Uint8Array): Promise<void> {
    return this.#enqueue(async () => {
      await this.#append([proof])
      await this.#files.rename(this.#path, this.#finalPath)
      await this.#files.syncFolder(dirname(this.#path))
    })
  }

  /** Closes the file, and removes it unless it was finished. */
  close(): Promise<void> {
    this.#queue = this.#queue.catch(() => {})
    return this.#enqueue(() => this.#remove())
  }

  /** After a failure every later operation fails too, so that no file has a gap. */
  #enqueue(work: () => Promise<void>): Promise<void> {
    this.#queue = this.#queue
      .then(work)
      .catch((error: unknown) => Promise.reject(asLogError(error, this.#path)))
    return this.#queue
  }

  async #append(records: readonly Uint8Array[]): Promise<void> {
    const head = this.#file === null ? [new ByteWriter().raw(MAGIC).u32(FORMAT).finish()] : []
    const framed = records.flatMap((record) => [
      new ByteWriter(8).u32(crc32(record)).u32(record.length).finish(),
      record,
    ])
    const parts = [...head, ...framed]
    this.#file ??= await this.#files.open(this.#path, 'create')
    await this.#file.write(parts, this.#length)
    this.#length += parts.reduce((sum, { length }) => sum + length, 0)
    await this.#file.sync()
  }

  async #remove(): Promise<void> {
    await this.#file?.close()
    this.#file = null
    this.#length = 0
    await removeIfExists(this.#files, dirname(this.#path), basename(this.#path))
  }
}

/** Whether the file `inheritance` is an early copy, and not one of whole snapshots. */
export function isCopyFile(bytes: Uint8Array): boolean {
  return equalBytes(bytes.subarray(0, MAGIC.length), MAGIC)
}

/**
 * Splits a finished file of an early copy into its pages and its proof; null if it is damaged.
 * @throws LogError `newerFormat`.
 */
export function decodeCopyFile(
  bytes: Uint8Array,
  path: string,
): { readonly pages: Uint8Array[]; readonly proof: Uint8Array } | null {
  const decoded = decodeWith(bytes.subarray(MAGIC.length), (reader) => {
    const format = reader.u32()
    if (format !== FORMAT) {
      const sentence = `${path} has format ${format}, and this program reads only formats up to ${FORMAT}.`
      throw new LogError('newerFormat', sentence)
    }
    const pages: Uint8Array[] = []
    let last = readRecord(reader)
    for (; reader.left > 0; last = readRecord(reader)) pages.push(last)
    return { pages, proof: last }
  })
  return decoded.kind === 'value' ? decoded.value : null
}

function readRecord(reader: ByteReader): Uint8Array {
  const checksum = reader.u32()
  const record = reader.sized(reader.left)
  if (crc32(record) !== checksum) throw new FormatError('a record has another checksum')
  return record
}
