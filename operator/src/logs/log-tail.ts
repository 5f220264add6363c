import { closeSync, fstatSync, openSync, readSync } from 'node:fs'

/** Maximum bytes of a log that one call reads. */
const READ_BYTES_MAX = 4 * 1024 * 1024
const NEWLINE = 0x0a

/** Reads the last lines of a log file and then whatever is appended, like `tail -f`. */
export class LogTail {
  readonly #file: string
  readonly #lines: number
  #position: number | null = null

  constructor(file: string, lines: number) {
    this.#file = file
    this.#lines = lines
  }

  /**
   * Returns the file's last lines at the first call, and the new lines at later calls. It returns
   * only whole lines.
   */
  read(): readonly string[] {
    const isFirst = this.#position === null
    const { from, bytes, isCut } = this.#readEnd()
    const end = bytes.lastIndexOf(NEWLINE) + 1
    this.#position = from + end
    const lines = bytes
      .toString('utf8', 0, end)
      .split('\n')
      .slice(isCut ? 1 : 0, -1)
    return isFirst ? lines.slice(Math.max(0, lines.length - this.#lines)) : lines
  }

  #readEnd(): { readonly from: number; readonly bytes: Buffer; readonly isCut: boolean } {
    let descriptor
    try {
      descriptor = openSync(this.#file, 'r')
    } catch (error) {
      // The log's process has not started yet.
      if (error instanceof Error && 'code' in error && error.code === 'ENOENT')
        return { from: 0, bytes: Buffer.alloc(0), isCut: false }
      throw error
    }
    try {
      const { size } = fstatSync(descriptor)
      // A file that has shrunk was emptied or replaced.
      const wanted = this.#position !== null && this.#position <= size ? this.#position : 0
      const from = Math.max(wanted, size - READ_BYTES_MAX)
      const buffer = Buffer.alloc(size - from)
      const count = readSync(descriptor, buffer, 0, buffer.length, from)
      return { from, bytes: buffer.subarray(0, count), isCut: from > wanted }
    } finally {
      closeSync(descriptor)
    }
  }
}
