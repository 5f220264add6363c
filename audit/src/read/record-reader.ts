import { closeSync, openSync, readSync } from 'node:fs'
import { mustHold } from '@shardnet/protocol/primitives'
import type { RecordLocation } from './log-reader.ts'

/** Reads log records that were checked earlier from disk again. Files stay open until `close`. */
export class RecordReader {
  readonly #files = new Map<string, number>()

  read(place: RecordLocation): Buffer {
    const bytes = Buffer.allocUnsafe(place.length)
    const file = this.#files.getOrInsertComputed(place.file, () => openSync(place.file, 'r'))
    const count = readSync(file, bytes, 0, place.length, place.offset)
    mustHold(count === place.length, `${place.file} became shorter during the audit`)
    return bytes
  }

  close(): void {
    for (const file of this.#files.values()) closeSync(file)
    this.#files.clear()
  }
}
