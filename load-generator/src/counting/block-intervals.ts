interface Growth {
  readonly firstMs: number
  readonly firstHeight: number
  lastMs: number
  lastHeight: number
  longestGapMs: number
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
        const first = { firstMs: nowMs, firstHeight: height }
        this.#shards.set(shard, { ...first, lastMs: nowMs, lastHeight: height, longestGapMs: 0 })
      } else if (nowMs <= this.#endMs || growth.lastHeight - growth.firstHeight < 2) {
        growth.longestGapMs = Math.max(growth.longestGapMs, nowMs - growth.lastMs)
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
      return gaps === 1 ? spanMs : (spanMs - growth.longestGapMs) / (gaps - 1)
    })
    return means.length === 0 ? null : Math.min(...means)
  }
}
