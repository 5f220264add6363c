/**
 * The text log of a validator or of a program's script, on its volume. The writer appends to the
 * file itself, so a kill loses no line. When the file is full, its bytes move to an older one,
 * whose name has their offset. So an offset means the same byte for as long as that is kept.
 */
import { appendFileSync, closeSync, openSync, readdirSync, readSync } from 'node:fs'
import { renameSync, rmSync, statSync, truncateSync } from 'node:fs'
import { copyFile } from 'node:fs/promises'
import { basename, dirname } from 'node:path'

const FILE_BYTES_MAX = 32 * 2 ** 20

/** Reads the bytes of a file from one offset up to another, or to its end. */
export function readFileRange(file: string, from: number, until: number): Buffer {
  const bytes = Buffer.alloc(Math.max(0, until - from))
  const descriptor = openSync(file, 'r')
  try {
    return bytes.subarray(0, readSync(descriptor, bytes, 0, bytes.length, from))
  } finally {
    closeSync(descriptor)
  }
}

/** A log in two files, each of which holds about `bytesMax`. */
export class RotatingLog {
  readonly file: string
  readonly #bytesMax: number
  /** The offsets of the first byte of the older file, and of the present one. */
  #older = 0
  #base = 0

  constructor(file: string, bytesMax = FILE_BYTES_MAX) {
    this.file = file
    this.#bytesMax = bytesMax
    appendFileSync(file, '')
    const offsets = readdirSync(dirname(file))
      .filter((name) => name.startsWith(`${basename(file)}.`))
      .map((name) => Number(name.split('.').at(-1)))
      .filter((offset) => Number.isInteger(offset))
    if (offsets.length === 0) return
    this.#older = Math.max(...offsets)
    this.#base = this.#older + statSync(this.#olderFile).size
  }

  /** The number of bytes that were ever written. */
  get bytes(): number {
    return this.#base + statSync(this.file).size
  }

  /** Reads a range of the log. The returned `from` is later if the start is no longer kept. */
  read(asked: number, until: number): { readonly from: number; readonly bytes: Buffer } {
    const base = this.#base
    const from = Math.max(asked, this.#older)
    const old =
      from < base
        ? [readFileRange(this.#olderFile, from - this.#older, Math.min(until, base) - this.#older)]
        : []
    const recent = readFileRange(this.file, Math.max(0, from - base), until - base)
    return { from, bytes: Buffer.concat([...old, recent]) }
  }

  /** Moves the present file's bytes to the older one, if it is full. Calls must not overlap. */
  async rotate(): Promise<void> {
    if (statSync(this.file).size < this.#bytesMax) return
    const copy = `${this.file}.copy`
    await copyFile(this.file, copy)
    // Only a line that is written between the next two calls is lost.
    const rest = readFileRange(this.file, statSync(copy).size, statSync(this.file).size)
    truncateSync(this.file)
    appendFileSync(copy, rest)
    rmSync(this.#olderFile, { force: true })
    this.#older = this.#base
    renameSync(copy, this.#olderFile)
    this.#base += statSync(this.#olderFile).size
  }

  get #olderFile(): string {
    return `${this.file}.${this.#older}`
  }
}
