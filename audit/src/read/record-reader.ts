import { DataFile } from './data-file.ts'
import type { RecordLocation } from './log-reader.ts'

/** Reads log records that were checked earlier from disk again. Files stay open until `close`. */
export class RecordReader implements Disposable {
  readonly #files = new Map<string, DataFile>()

  read({ file, offset, length }: RecordLocation): Buffer {
    return this.#files.getOrInsertComputed(file, () => new DataFile(file)).read(offset, length)
  }

  close(): void {
    for (const file of this.#files.values()) file[Symbol.dispose]()
    this.#files.clear()
  }

  [Symbol.dispose](): void {
    this.close()
  }
}
