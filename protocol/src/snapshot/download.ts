import { hexOf } from '../primitives/bytes.ts'
import { must } from '../primitives/errors.ts'
import type { EpochLink } from '../wire/epoch-link.ts'
import type { SnapshotContext } from './context.ts'
import { draftOf, type SnapshotDraft } from './file.ts'
import type { Manifest } from './manifest.ts'
import { encodePiece, type Piece } from './piece.ts'

/** A piece of a manifest. */
export interface Wanted {
  readonly key: string
  readonly index: number
  readonly piece: Piece
}

/** Names the rows of a piece, whichever manifest has it. */
export function keyOf(piece: Piece): string {
  return hexOf(encodePiece(piece))
}

/** One offered manifest, and the pieces of it that are here. */
export class Download {
  readonly epoch: number
  readonly manifest: Manifest
  readonly wanted: readonly Wanted[]
  readonly #link: EpochLink
  /** The missing pieces, those requested longest ago or never first. */
  readonly #missing: Map<string, Wanted>
  readonly #rows = new Map<string, Uint8Array>()
  #heldBytes = 0

  constructor(link: EpochLink, manifest: Manifest) {
    this.epoch = link.header.epoch + 1
    this.manifest = manifest
    this.wanted = manifest.pieces.map((piece, index) => ({ key: keyOf(piece), index, piece }))
    this.#link = link
    this.#missing = new Map(this.wanted.map((wanted) => [wanted.key, wanted]))
  }

  get isComplete(): boolean {
    return this.#missing.size === 0
  }

  get heldBytes(): number {
    return this.#heldBytes
  }

  get progress(): number {
    return this.isComplete ? 1 : this.#heldBytes / this.manifest.rowBytes
  }

  /** Checked rows by key. */
  get rows(): ReadonlyMap<string, Uint8Array> {
    return this.#rows
  }

  /** Takes checked rows if it misses them. */
  add(key: string, rows: Uint8Array): void {
    if (!this.#missing.delete(key)) return
    this.#rows.set(key, rows)
    this.#heldBytes += rows.length
  }

  /** Forgets its rows. */
  clear(): void {
    for (const wanted of this.wanted) this.#missing.set(wanted.key, wanted)
    this.#rows.clear()
    this.#heldBytes = 0
  }

  /** The first missing piece that fits; it becomes the last. */
  takeTurn(fits: (key: string) => boolean): Wanted | null {
    for (const [key, wanted] of this.#missing) {
      if (!fits(key)) continue
      this.#missing.delete(key)
      this.#missing.set(key, wanted)
      return wanted
    }
    return null
  }

  /** The file of a complete download. */
  draft(context: SnapshotContext): SnapshotDraft {
    const { accounts, cells, rowBytes, bytes } = this.manifest
    const bytesMax = rowBytes + bytes.length + 4 * this.wanted.length
    return draftOf(
      { link: this.#link, accounts, cells, bytesMax, pieces: () => this.#pieces() },
      context,
    )
  }

  *#pieces(): Generator<Uint8Array, Uint8Array, undefined> {
    for (const { key } of this.wanted) yield must(this.#rows.get(key), 'the piece is here').slice()
    return this.manifest.bytes
  }
}
