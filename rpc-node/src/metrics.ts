import { createMetrics } from '@shardnet/node/metric-registry'
import { rpcNodeCatalogue } from './metrics-catalogue.ts'
import type { ChainRow } from './views.ts'

const MICROSECONDS = 1e6

/**
 * Renders the RPC node's metrics in Prometheus' text format. It keeps no state, so no series
 * outlives its chain.
 * @param missed the number of transactions that the index has left out.
 * @param pauseMs of the resharding that began the serving network; null if there is none to report.
 */
export function renderMetrics(
  chains: readonly ChainRow[],
  missed: number,
  pauseMs: number | null,
): Promise<string> {
  const { handles, render } = createMetrics(rpcNodeCatalogue)
  for (const { index, failure, head, confirmed, pool, gap } of chains) {
    const labels = { chain: String(index) }
    handles.served.set(failure === null ? 1 : 0, labels)
    if (head !== null) handles.head.set(head.number, labels)
    handles.confirmed.set(confirmed, labels)
    handles.pool.set(pool, labels)
    handles.gap.set(gap === null ? 0 : gap.last - gap.first + 1, labels)
  }
  const { user, system } = process.cpuUsage()
  handles.missed.total(missed)
  if (pauseMs !== null) handles.pause.set(pauseMs / 1_000)
  handles.residentBytes.set(process.memoryUsage.rss())
  handles.cpuSeconds.total((user + system) / MICROSECONDS)
  return render()
}
