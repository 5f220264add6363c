const HASH_WORDS = 8
/**
 * Nodes of one page. Even, so that siblings, which are neighbours from an even position on, lie in
 * one page.
 */
const PAGE_NODES = 128
const PAGE_BITS = 7

/**
 * Hashes of the nodes of a large, mostly empty tree. A page is allocated when something on it
 * is written, so that a ledger with few accounts costs little to make.
 */
export class NodePages {
  readonly #pages: (Uint32Array | undefined)[]

  constructor(nodes: number) {
    this.#pages = Array<Uint32Array | undefined>(Math.ceil(nodes / PAGE_NODES)).fill(undefined)
  }

  /**
   * The array that holds the node at a position, for reading and writing, from word
   * `offsetOf(position)` on.
   */
  wordsAt(position: number): Uint32Array {
    return (this.#pages[position >> PAGE_BITS] ??= new Uint32Array(PAGE_NODES * HASH_WORDS))
  }

  /** Becomes a copy of the pages of as many nodes. */
  copyFrom(other: NodePages): void {
    for (const [index, page] of other.#pages.entries()) this.#pages[index] = page?.slice()
  }

  offsetOf(position: number): number {
    return (position & (PAGE_NODES - 1)) * HASH_WORDS
  }
}
