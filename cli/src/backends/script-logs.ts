/**
 * The logs of a program's scripts on this machine. The scripts write to a folder of their own, and
 * this copies their lines into the run's folder, with the private texts masked. So that folder has
 * none at any moment, also after a kill. The verdict quotes the copies, whose offsets are those of
 * the originals.
 */
import { removeScriptsFolder } from '@shardnet/operator/local'
import { readFileRange } from '@shardnet/node/rotating-log'
import { closeSync, mkdirSync, openSync, readdirSync, statSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { commandMasks } from '../arguments/private-texts.ts'

const COPY_EVERY_MS = 250
/** The most bytes that are read at once. A longer line is copied in parts. */
const READ_BYTES_MAX = 16 * 2 ** 20
const NEWLINE = 0x0a

/** Copies the logs of scripts as they grow. `close` has to follow. */
export class ScriptLogs {
  /** The folder to which the scripts write. */
  readonly originals: string
  readonly #copies: string
  readonly #copiedBytes = new Map<string, number>()
  readonly #timer = setInterval(() => this.#copyAll(false), COPY_EVERY_MS).unref()
  readonly #copyRest = () => this.#copyAll(true)

  constructor(originals: string, copies: string) {
    this.originals = originals
    this.#copies = copies
    removeScriptsFolder(originals)
    mkdirSync(originals, { mode: 0o700 })
    // A second Ctrl-C ends the process at once.
    process.on('exit', this.#copyRest)
  }

  /** Brings the copy of a log up to date, and returns its path. */
  open(name: string): string {
    this.#copyAll(false)
    return join(this.#copies, `${name}.log`)
  }

  /** The size of a log now. */
  countBytes(name: string): number {
    return statSync(join(this.originals, `${name}.log`), { throwIfNoEntry: false })?.size ?? 0
  }

  /** Copies the rest when the scripts have ended, and removes the originals if that succeeds. */
  close(): void {
    clearInterval(this.#timer)
    process.off('exit', this.#copyRest)
    if (this.#copyRest()) removeScriptsFolder(this.originals)
  }

  /** Returns false after an error such as a full disk, which stops no run. */
  #copyAll(hasEnded: boolean): boolean {
    try {
      for (const file of readdirSync(this.originals)) this.#copy(file, hasEnded)
      return true
    } catch (error) {
      if (error instanceof Error && 'syscall' in error) return false
      throw error
    }
  }

  #copy(file: string, hasEnded: boolean): void {
    const original = join(this.originals, file)
    const { size } = statSync(original)
    for (let from = this.#copiedBytes.get(file) ?? 0; from < size;) {
      const bytes = readFileRange(original, from, Math.min(size, from + READ_BYTES_MAX))
      // A line that is still being written may end in half of a private text.
      const isLast = hasEnded || bytes.length === READ_BYTES_MAX
      const length = bytes.lastIndexOf(NEWLINE) + 1 || (isLast ? bytes.length : 0)
      if (length === 0) return
      const masked = commandMasks.maskBytes(bytes.subarray(0, length))
      const copy = openSync(join(this.#copies, file), from === 0 ? 'w' : 'r+')
      try {
        for (let done = 0; done < length;)
          done += writeSync(copy, masked, done, length - done, from + done)
      } finally {
        closeSync(copy)
      }
      this.#copiedBytes.set(file, (from += length))
    }
  }
}
