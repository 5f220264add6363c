interface Growth {
  readonly firstMs: number
  readonly firstHeight: number
  lastMs: number
  lastHeight: number
  /** The longest time between two observed rises, and the number of blocks in the second one. */
  longestGap: { readonly ms: number; readonly blocks: number }
}

/** Measures the time between blocks, from the heights of the shards as they are seen. */
export class BlockIntervals {
  readonly #endMs: number
  #start: { readonly atMs: number; readonly heights: readonly number[] } | null = null
  readonly #shards = new Map<number, Growth>()

  /** After `endMs` the chains are idle, so their blocks count only while too few were seen. */
  constructor(endMs: number) {
    this.#endMs = endMs
  }

  observe(nowMs: number, heights: readonly number[]): void {
    const start = (this.#start ??= { atMs: nowMs, heights: [...heights] })
    for (const [shard, height] of heights.entries()) {
      const growth = this.#shards.get(shard)
      if (height <= (growth?.lastHeight ?? start.heights[shard] ?? 0)) continue
      if (growth === undefined) {
        const first = { firstMs: nowMs, firstHeight: height, longestGap: { ms: 0, blocks: 0 } }
        this.#shards.set(shard, { ...first, lastMs: nowMs, lastHeight: height })
      } else if (nowMs <= this.#endMs || growth.lastHeight - growth.firstHeight < 2) {
        const gap = { ms: nowMs - growth.lastMs, blocks: height - growth.lastHeight }
        if (gap.ms > growth.longestGap.ms) growth.longestGap = gap
        growth.lastMs = nowMs
        growth.lastHeight = height
      }
    }
  }

  /**
   * The mean time between blocks in milliseconds, or null if no block was seen. A stall is not the
   * chain's pace: this is the quickest shard's, without its longest gap. With a single block it is
   * the wait for that block, a lower bound.
   */
  meanMs(): number | null {
    const means = [...this.#shards.values()].map((growth) => {
      const gaps = growth.lastHeight - growth.firstHeight
      const spanMs = growth.lastMs - growth.firstMs
      if (gaps === 0) return growth.firstMs - (this.#start?.atMs ?? 0)
      // A generator that had no CPU sees several blocks at the end of one long gap.
      const { ms, blocks } = growth.longestGap
      return gaps === blocks ? spanMs / gaps : (spanMs - ms) / (gaps - blocks)
    })
    return means.length === 0 ? null : Math.min(...means)
  }
}
