import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'

const POLL_EVERY_MS = 100
/**
 * A quarter of the smallest budget. No factor on the first size would do: the epoch after an outage
 * orders all that waited, and its part is as large as the machine was slow.
 */
const BYTES_MAX = 16 * 1_048_576

/** A validator's log and snapshots. */
export interface DiskUse {
  readonly files: number
  readonly bytes: number
}

/** Watches a data folder from outside. */
export class DiskWatch {
  /** One for each time that the log was seen to begin with a later segment. */
  readonly removals: DiskUse[] = []
  readonly #timer: NodeJS.Timeout
  #first = 1

  constructor(dataDirectory: string) {
    this.#timer = setInterval(() => this.#poll(dataDirectory), POLL_EVERY_MS)
  }

  stop(): void {
    clearInterval(this.#timer)
  }

  #poll(folder: string): void {
    const first = Math.min(...segmentsIn(folder).map((name) => Number.parseInt(name, 10)))
    if (first === this.#first) return
    this.#first = first
    this.removals.push(diskUseOf(folder))
  }
}

function segmentsIn(dataDirectory: string): string[] {
  return readdirSync(join(dataDirectory, 'log')).filter((name) => name.endsWith('.log'))
}

/** What the log and the snapshots of a data folder take now. */
export function diskUseOf(folder: string): DiskUse {
  const paths = [
    ...segmentsIn(folder).map((name) => join(folder, 'log', name)),
    ...readdirSync(join(folder, 'snapshot')).map((name) => join(folder, 'snapshot', name)),
  ]
  const sizes = paths.map((path) => statSync(path, { throwIfNoEntry: false })?.size ?? 0)
  return { files: paths.length, bytes: sizes.reduce((sum, size) => sum + size, 0) }
}

/** Why disk use was not flat from the first removal on; empty when it was. */
export function growthOf(removals: readonly DiskUse[]): readonly string[] {
  const [first] = removals
  if (first === undefined) return ['nothing was ever removed']
  // A snapshot and a part may be under way, and a crash may have left one of each.
  const grown = removals.find(({ files, bytes }) => files > first.files + 4 || bytes > BYTES_MAX)
  return grown ? [`disk use grew from ${JSON.stringify(first)} to ${JSON.stringify(grown)}`] : []
}
