/** The number of the latest blocks that can be described in words. */
const DESCRIBED = 200_000
const PAGE = 4_096

/** A driver's block as it is compared: a digest of 12 hex digits, then words for a reader. */
export interface BlockDigest {
  readonly hash: string
}

/** The first block that any node showed at each height. An old one takes only eight bytes. */
export class SeenBlocks {
  count = 0
  lowest = Infinity
  highest = 0
  /** The time from the first of these blocks to the last. */
  spanMs = 0
  readonly #pages = new Map<number, Float64Array>()
  readonly #words = new Map<number, string>()
  #firstMs: number | undefined

  /** Remembers a block that a node has shown, and returns whether its height is new. */
  add(height: number, { hash }: BlockDigest, node: string): boolean {
    if (this.has(height)) return false
    const create = () => new Float64Array(PAGE).fill(-1)
    this.#pages.getOrInsertComputed(Math.floor(height / PAGE), create)[height % PAGE] = parse(hash)
    this.#words.set(height, `${hash} at ${node}`)
    this.#words.delete(height - DESCRIBED)
    this.count += 1
    this.lowest = Math.min(this.lowest, height)
    this.highest = Math.max(this.highest, height)
    this.spanMs = performance.now() - (this.#firstMs ??= performance.now())
    return true
  }

  has(height: number): boolean {
    return this.#find(height) >= 0
  }

  isSame(height: number, { hash }: BlockDigest): boolean {
    return this.#find(height) === parse(hash)
  }

  describe(height: number): string {
    return this.#words.get(height) ?? this.#find(height).toString(16).padStart(12, '0')
  }

  /** Lists the heights up to a head, the newest first. */
  *listDownFrom(head: number): Generator<number, void> {
    for (let height = Math.min(head, this.highest); height >= this.lowest; height--)
      if (this.has(height)) yield height
  }

  #find(height: number): number {
    return this.#pages.get(Math.floor(height / PAGE))?.[height % PAGE] ?? -1
  }
}

function parse(hash: string): number {
  return Number.parseInt(hash, 16)
}
