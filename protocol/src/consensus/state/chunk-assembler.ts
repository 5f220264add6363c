import { must } from '../../primitives/errors.ts'
import type { Hash } from '../../primitives/hash.ts'
import { batchDigestOf, type BatchHeader } from '../../wire/batch.ts'
import type { Chunk } from '../../wire/chunk.ts'

/** What all chunks of a batch have in common, with both signatures checked. */
type Head = Pick<Chunk, 'signed' | 'rootSignature'>

/** The chunks under the first root that came for a place in an author's sequence. */
export class Assembly {
  readonly head: Head
  readonly digest: Hash
  readonly root: Hash
  readonly #tried = new Set<number>()
  #chunks: Map<number, Uint8Array> | null = new Map()
  #grewAtMs = 0

  constructor({ signed, rootSignature }: Head, root: Hash) {
    this.head = { signed, rootSignature }
    this.digest = batchDigestOf(signed.header)
    this.root = root
  }

  /** The chunks received so far, by index; null once the assembly is closed. */
  get chunks(): ReadonlyMap<number, Uint8Array> | null {
    return this.#chunks
  }

  /** When its newest chunk came. */
  get grewAtMs(): number {
    return this.#grewAtMs
  }

  /** Notes an attempt to deliver this chunk; false if its only sender has tried before. */
  try(index: number): boolean {
    return this.#tried.size < this.#tried.add(index).size
  }

  add(index: number, bytes: Uint8Array, nowMs: number): void {
    this.#chunks?.set(index, bytes)
    this.#grewAtMs = nowMs
  }

  /** Drops the bytes. The place stays taken, so that an author gets one decoding for it. */
  close(): void {
    this.#chunks = null
  }
}

/**
 * One assembly for each place within an author's quota. Only the author's signature opens one, so
 * nobody else can take its places.
 */
export class ChunkAssembler {
  readonly #byPlace = new Map<string, Assembly>()

  at(header: BatchHeader): Assembly | undefined {
    return this.#byPlace.get(placeOf(header))
  }

  open(head: Head, root: Hash): Assembly {
    const assembly = new Assembly(head, root)
    this.#byPlace.set(placeOf(head.signed.header), assembly)
    return assembly
  }

  get size(): number {
    return this.#byPlace.size
  }

  /** Those that still wait for chunks. */
  unfinished(): Assembly[] {
    return [...this.#byPlace.values()].filter(({ chunks }) => chunks !== null)
  }

  /** Forgets the places that final blocks have passed; `last` has the last of them by author. */
  dropThrough(last: readonly number[]): void {
    for (const [place, { head }] of this.#byPlace) {
      const { author, sequence } = head.signed.header
      if (sequence <= must(last[author], 'an author is a member')) this.#byPlace.delete(place)
    }
  }
}

function placeOf({ author, sequence }: BatchHeader): string {
  return `${author} ${sequence}`
}
