import { must, type Random } from '@shardnet/protocol/primitives'

/** How a disk call failed; the host's word for it is an error code of the file system. */
export class DiskError extends Error {
  override readonly name = 'DiskError'
  readonly code: 'full' | 'sync'

  constructor(code: 'full' | 'sync') {
    super(code)
    this.code = code
  }
}

/** Bytes from an offset up to another one. */
interface Range {
  readonly from: number
  readonly to: number
}

interface SegmentFile {
  bytes: Uint8Array
  length: number
  /**
   * Bytes below are clean; those above are in the page cache alone, and the medium may have any of
   * them.
   */
  synced: number
  /** Clean, and yet not on the medium: what a sync that failed gave up, ascending. */
  givenUp: Range[]
  /**
   * Something whole was synced behind this place: bytes below that cannot be read were damaged, and
   * not cut off.
   */
  syncedBefore: number
}

/** What a power cut left of the bytes that were not on the medium. */
export type CutOutcome = 'kept' | 'lost' | 'torn' | 'sectors' | 'given up'

/** Place of the file that is to become a segment, or a snapshot. */
export const NEW_SEGMENT = 0

const SECTOR_BYTES = 512
const FIRST_BYTES = 8_192

/**
 * The segments of one machine's log as a disk under a page cache: written is not durable, and
 * durable may rot. What a sync did not get onto the medium stays dirty, or is given up as ext4 and
 * xfs do it: read from the cache as if it were there, and never written again (Rebello et al., "Can
 * Applications Recover from fsync Failures?", 2020).
 */
export class Disk {
  /** No space is left: a write puts down a part and fails. */
  isFull = false
  /** The next sync fails, and gives up what was unsynced then, or leaves it dirty. */
  failsNextSync = false
  /** Above 1 while the disk is slow. */
  slowness = 1
  /** Names as a process sees them, and as the medium has them. */
  #files = new Map<number, SegmentFile>()
  #syncedNames = new Map<number, SegmentFile>()
  readonly #random: Random
  readonly #onGivenUp: () => void

  constructor(random: Random, onGivenUp: () => void) {
    this.#random = random
    this.#onGivenUp = onGivenUp
  }

  /** Numbers and lengths of the segments that a process sees, ascending. */
  places(): { number: number; bytes: number }[] {
    const places = [...this.#files].map(([number, { length }]) => ({ number, bytes: length }))
    return places.filter(({ number }) => number !== NEW_SEGMENT).sort((a, b) => a.number - b.number)
  }

  /** A view of at most `length` bytes. */
  read(segment: number, offset: number, length: number): Uint8Array {
    const file = this.#fileOf(segment)
    return file.bytes.subarray(offset, Math.min(offset + length, file.length))
  }

  create(segment: number): void {
    const bytes = new Uint8Array(FIRST_BYTES)
    this.#files.set(segment, { bytes, length: 0, synced: 0, givenUp: [], syncedBefore: 0 })
  }

  /**
   * Writes at a place; what lies behind stays. @throws DiskError `full` after some of the bytes.
   */
  write(segment: number, offset: number, parts: readonly Uint8Array[]): void {
    const file = this.#fileOf(segment)
    let left = Number.POSITIVE_INFINITY
    if (this.isFull) left = this.#random.below(lengthOf(parts))
    let at = offset
    for (const part of parts) {
      const written = Math.min(part.length, left)
      reserve(file, at + written)
      file.bytes.set(written === part.length ? part : part.subarray(0, written), at)
      at += written
      file.length = Math.max(file.length, at)
      left -= written
      if (written < part.length) throw new DiskError('full')
    }
  }

  /** @throws DiskError `sync`. */
  sync(segment: number): void {
    const file = this.#fileOf(segment)
    const { synced: from, length: to } = file
    if (this.failsNextSync) {
      this.failsNextSync = false
      if (to > from && this.#random.chance(0.5)) {
        giveUp(file, { from, to })
        this.#onGivenUp()
      }
      throw new DiskError('sync')
    }
    if (to > from) file.syncedBefore = from
    file.synced = to
  }

  syncNames(): void {
    this.#syncedNames = new Map(this.#files)
  }

  /** A segment takes the place of the one that it was written from; a snapshot gets its name. */
  rename(from: number, to: number): void {
    const file = this.#fileOf(from)
    if (this.#files.has(to)) file.syncedBefore = provenOf(this.#fileOf(to), file.length)
    this.#files.delete(from)
    this.#files.set(to, file)
  }

  remove(segment: number): void {
    this.#files.delete(segment)
  }

  /** Copies the files of a disk without power; the function returned puts them back, once. */
  copy(): () => void {
    const files = structuredClone(this.#files)
    return () => {
      this.#files = files
      this.syncNames()
    }
  }

  erase(): void {
    this.#files.clear()
    this.syncNames()
  }

  /**
   * The power fails: names that were not synced are all there or all gone, and what was dirty is
   * kept, lost, cut off or left in sectors, file by file.
   */
  cutPower(): CutOutcome[] {
    const outcomes: CutOutcome[] = []
    if (!this.#areNamesSynced() && this.#random.chance(0.5)) {
      this.#files = new Map(this.#syncedNames)
      outcomes.push('lost')
    }
    this.syncNames()
    for (const file of this.#files.values()) {
      if (file.synced < file.length) outcomes.push(this.#cut(file))
      file.synced = file.length
      if (file.givenUp.length > 0) outcomes.push(loseGivenUp(file))
    }
    return outcomes
  }

  #areNamesSynced(): boolean {
    return (
      this.#files.size === this.#syncedNames.size &&
      [...this.#files].every(([number, file]) => this.#syncedNames.get(number) === file)
    )
  }

  #cut(file: SegmentFile): CutOutcome {
    const outcome = this.#random.pick(['kept', 'lost', 'torn', 'sectors'] as const)
    const unsynced = file.length - file.synced
    if (outcome === 'lost') file.length = file.synced
    if (outcome === 'torn') file.length = file.synced + this.#random.below(unsynced)
    if (outcome === 'sectors') this.#loseSectors(file)
    return outcome
  }

  /** The length of the file reached the medium, some of its sectors did not. */
  #loseSectors(file: SegmentFile): void {
    let at = file.synced
    while (at < file.length) {
      const end = Math.min(file.length, (Math.floor(at / SECTOR_BYTES) + 1) * SECTOR_BYTES)
      if (this.#random.chance(0.5)) file.bytes.fill(0, at, end)
      at = end
    }
  }

  /** Bytes at the front of a segment that are on the medium. */
  syncedOf(segment: number): number {
    const file = this.#fileOf(segment)
    return this.#syncedNames.get(segment) === file ? durableLengthOf(file) : 0
  }

  /**
   * Flips one bit of what was synced before something else was. False when there is nothing of the
   * kind.
   */
  flipBit(): boolean {
    const last = this.places().at(-1)?.number
    const ends = this.places().map(({ number }) => {
      const file = this.#fileOf(number)
      return { file, end: number === last ? file.syncedBefore : this.syncedOf(number) }
    })
    const rotting = ends.filter(({ end }) => end > 0)
    if (rotting.length === 0) return false
    const { file, end } = this.#random.pick(rotting)
    const at = this.#random.below(end)
    file.bytes[at] = must(file.bytes[at], 'the byte is in the file') ^ (1 << this.#random.below(8))
    return true
  }

  #fileOf(segment: number): SegmentFile {
    const file = this.#files.get(segment)
    if (file === undefined) throw new RangeError(`no segment ${segment}`)
    return file
  }
}

function durableLengthOf({ givenUp: [first], synced }: SegmentFile): number {
  return first?.from ?? synced
}

/**
 * Where the last group of a copy's `length` bytes begins, or less: what is damaged below is not
 * taken for cut off.
 */
function provenOf(original: SegmentFile, length: number): number {
  const durable = durableLengthOf(original)
  const before = durable < length ? durable : original.syncedBefore
  return before < length ? before : 0
}

function giveUp(file: SegmentFile, range: Range): void {
  file.givenUp.push(range)
  file.synced = range.to
}

/**
 * The file ends where it did for the medium; in the middle of it is what was there before, which is
 * nothing.
 */
function loseGivenUp(file: SegmentFile): 'given up' {
  for (const { from, to } of file.givenUp.splice(0).toReversed()) {
    if (to < file.length) file.bytes.fill(0, from, to)
    else file.length = from
  }
  file.synced = file.length
  return 'given up'
}

function lengthOf(parts: readonly Uint8Array[]): number {
  let length = 0
  for (const part of parts) length += part.length
  return length
}

function reserve(file: SegmentFile, needed: number): void {
  if (needed <= file.bytes.length) return
  const grown = new Uint8Array(Math.max(needed, file.bytes.length * 2))
  grown.set(file.bytes.subarray(0, file.length))
  file.bytes = grown
}
