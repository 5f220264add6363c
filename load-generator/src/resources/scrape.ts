import { appendUrlPath } from '@shardnet/client/rpc'
import { parseMetrics, type Scrape } from '@shardnet/node/metrics'

/** Fetches and parses all Prometheus metrics of the validator at `host:port`. */
export async function scrapeMetrics(httpAddress: string, signal: AbortSignal): Promise<Scrape> {
  const url = new URL(appendUrlPath(httpAddress, '/metrics'))
  url.searchParams.set('profile', 'full')
  const response = await fetch(url, { signal })
  if (!response.ok) throw new Error(`${httpAddress} answers ${response.status}`)
  return parseMetrics(await response.text())
}

/** Sums how much the buckets of several histograms grew between two scrapes, by upper bound. */
export function sumBucketIncreases(
  before: readonly ReadonlyMap<number, number>[],
  after: readonly ReadonlyMap<number, number>[],
): ReadonlyMap<number, number> {
  const sums = new Map<number, number>()
  for (const [index, buckets] of after.entries()) {
    for (const [bound, count] of buckets)
      sums.set(bound, (sums.get(bound) ?? 0) + count - (before[index]?.get(bound) ?? 0))
  }
  return sums
}

/** Interpolates a quantile (0 to 1) from cumulative histogram buckets; null if they are empty. */
export function interpolateQuantile(
  buckets: ReadonlyMap<number, number>,
  quantile: number,
): number | null {
  const sorted = [...buckets].toSorted(([a], [b]) => a - b)
  const count = sorted.at(-1)?.[1] ?? 0
  if (count === 0) return null
  let lower = { bound: 0, count: 0 }
  for (const [bound, upTo] of sorted) {
    if (upTo >= quantile * count) {
      if (bound === Number.POSITIVE_INFINITY) return lower.bound
      const share = (quantile * count - lower.count) / Math.max(1, upTo - lower.count)
      return lower.bound + share * (bound - lower.bound)
    }
    lower = { bound, count: upTo }
  }
  return lower.bound
}
