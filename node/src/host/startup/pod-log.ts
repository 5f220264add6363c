import { appendFileSync } from 'node:fs'
import { destination } from 'pino'
import { RotatingLog } from '../storage/rotating-log.ts'

/** The size of each of the two files of a pod's log. */
const FILE_BYTES_MAX = 128 * 1_024

interface Output {
  write(text: string): unknown
}

/**
 * The log of a validator's pod. Kubernetes deletes a log with its pod, so each line also goes to
 * the volume, and the next process prints what is kept there before its own lines. Whoever may read
 * the pod's log so finds the lines before a kill, even while the validator does not start.
 */
export class PodLog {
  readonly #output: Output
  #kept: RotatingLog | null = null
  #isRotating = false

  /** Prints the kept lines. A volume that cannot be read or written stops no validator. */
  constructor(file: string, output: Output = destination()) {
    this.#output = output
    try {
      this.#kept = new RotatingLog(file, FILE_BYTES_MAX)
      this.#printEarlierLines(this.#kept)
    } catch (error) {
      output.write(`The log is not kept on the volume: ${String(error)}\n`)
    }
  }

  /** Prints whole lines, and keeps them. */
  write(lines: string): void {
    this.#output.write(lines)
    this.keep(lines)
  }

  /** Keeps whole lines that were printed elsewhere. */
  keep(lines: string): void {
    const kept = this.#kept
    if (kept === null) return
    try {
      appendFileSync(kept.file, lines)
    } catch {
      return
    }
    if (this.#isRotating) return
    this.#isRotating = true
    void kept
      .rotate()
      .catch(() => undefined)
      .finally(() => (this.#isRotating = false))
  }

  #printEarlierLines(kept: RotatingLog): void {
    const { bytes } = kept
    if (bytes === 0) return
    const text = kept.read(Math.max(0, bytes - 2 * FILE_BYTES_MAX), bytes).bytes.toString()
    // The bound may cut the first line, and a full disk the last.
    const lines = text.slice(bytes > 2 * FILE_BYTES_MAX ? text.indexOf('\n') + 1 : 0)
    this.#output.write(lines)
    if (!lines.endsWith('\n')) this.write('\n')
    const msg = 'a new process starts; the lines above were kept on the volume'
    this.write(`${JSON.stringify({ level: 30, time: Date.now(), msg })}\n`)
  }
}
