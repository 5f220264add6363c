import { parseMetrics } from '@shardnet/node/metrics'
import type { ApiClient } from '../cluster/api/api-client.ts'

/**
 * How often objects of each resource were applied, such as `shards/status`: of a scale run's
 * programs only operators apply.
 */
export type Applied = ReadonlyMap<string, number>

/** Counts of several API servers together, by their own metrics. */
export async function appliedIn(apis: readonly ApiClient[]): Promise<Applied> {
  const texts = await Promise.all(
    apis.map(async (api) => String(await api.must({ path: '/metrics' }))),
  )
  const counts = new Map<string, number>()
  const requests = texts.flatMap((text) => parseMetrics(text).samples('apiserver_request_total'))
  for (const { labels, value } of requests) {
    if (labels.get('verb') !== 'APPLY') continue
    const name = [labels.get('resource'), labels.get('subresource')].filter(Boolean).join('/')
    counts.set(name, (counts.get(name) ?? 0) + value)
  }
  return counts
}

/** What was applied between two counts, most first. */
export function appliedBetween(before: Applied, after: Applied): Readonly<Record<string, number>> {
  const grown = [...after].map(([name, count]) => [name, count - (before.get(name) ?? 0)] as const)
  const nonzero = grown.filter(([, count]) => count > 0)
  return Object.fromEntries(nonzero.sort((one, other) => other[1] - one[1]))
}
