/**
 * The hub dates a testnet's events by its own clock, and a generator dates the start of its run by
 * the clock of another machine. The hub reads that clock once, when the load begins, and moves the
 * run onto its own before it judges it.
 */
import type { LoadFigures } from '@shardnet/load-generator'
import { LOAD_PORT } from '@shardnet/load-generator/pod'
import type { KubernetesObject } from '../../api/kubernetes-object.ts'
import { formatTimestampMs } from '../../plan/faults/fault-order.ts'
import { findGeneratorUrl } from './load-pods.ts'

const ANSWER_MS = 2_000

/**
 * Measures by how many milliseconds the clock of a generator's pod is ahead of this process's.
 * Returns undefined if it does not answer, or if the time of the request explains the difference.
 */
export async function measureClockAheadMs(
  pod: KubernetesObject,
  port = LOAD_PORT,
): Promise<number | undefined> {
  const url = findGeneratorUrl(pod, port)
  if (url === null) return undefined
  const askedMs = Date.now()
  const shown = await fetch(`${url}/started`, {
    redirect: 'error',
    signal: AbortSignal.timeout(ANSWER_MS),
  })
    .then((response) => response.text())
    .catch(() => '')
  const answeredMs = Date.now()
  if (!/^\d{13}$/.test(shown)) return undefined
  const shownMs = Number(shown)
  return shownMs - Math.max(askedMs, Math.min(shownMs, answeredMs)) || undefined
}

/** Dates a run by the hub's clock, which has none of the jumps of the generators' clocks. Pure. */
export function dateByHubClock(figures: LoadFigures, aheadMs = 0): LoadFigures {
  const { startedAt, generator } = figures
  const clockJumps = generator.clockJumps.map((jump) => ({ generator: 0, ...jump }))
  return {
    ...figures,
    startedAt: formatTimestampMs(Date.parse(startedAt) - aheadMs),
    generator: { ...generator, clockJumps },
  }
}
