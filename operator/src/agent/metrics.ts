import { createMetrics } from '@shardnet/node/metric-registry'
import { statfsSync } from 'node:fs'
import { lstat, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { agentCatalogue, sharedCatalogue } from '../client/agent-catalogue.ts'
import type { AgentParts } from './agent-parts.ts'
import { explainNotReady } from './status.ts'

const BLOCK_BYTES = 512
const WALK_EVERY_MS = 60_000

/** Returns a function that renders an agent's metrics, under a validator's names where it can. */
export function createAgentMetrics(parts: AgentParts): () => Promise<string> {
  const { place, history, links, supervisor, startedMs } = parts
  const constantLabels = { shard: '0', validator: String(place.validator) }
  const { results, ...all } = { ...sharedCatalogue, ...agentCatalogue }
  const { handles, render } = createMetrics(all, { constantLabels })
  const counted = createMetrics({ results }, { constantLabels })
  let used = 0
  const walk = async (): Promise<void> => {
    used = await measureUsedBytes(place.data)
    setTimeout(() => void walk(), WALK_EVERY_MS).unref()
  }
  void walk()
  return async () => {
    const { progress } = parts
    const isReady = explainNotReady(parts) === null
    const { user, system } = process.cpuUsage()
    const { bavail, bsize } = statfsSync(place.data)
    handles.height.set(progress.height ?? 0)
    handles.voting.set(Number(isReady))
    handles.idle.set(Number(isReady && !progress.makesEmptyBlocks))
    counted.handles.results.total(progress.transactions, { result: 'OK' })
    handles.starts.total(history.runs.filter((run) => run.startedMs >= startedMs).length)
    handles.cpuSeconds.total(supervisor.usage.cpuMs / 1_000, { mode: 'user' })
    handles.agentCpuSeconds.total((user + system) / 1e6)
    handles.residentBytes.set(supervisor.usage.residentBytes)
    handles.startTimeSeconds.set(startedMs / 1_000)
    handles.bytesSent.total(links.sentBytes, { purpose: 'consensus' })
    handles.linkRules.set(links.rules.rules.length)
    handles.logUsed.set(used)
    handles.logBudget.set(Math.max(used, Math.min(place.config.diskBytes, used + bavail * bsize)))
    // Only a user's driver can read the blocks of some chains.
    return (await render()) + (progress.height === null ? '' : await counted.render())
  }
}

/** Sums the blocks of the files below a folder, without holding up the relay. */
async function measureUsedBytes(folder: string): Promise<number> {
  let bytes = 0
  // A folder may vanish meanwhile, or be closed to this user.
  for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
    const path = join(folder, entry.name)
    if (entry.isDirectory()) bytes += await measureUsedBytes(path)
    else bytes += BLOCK_BYTES * ((await lstat(path).catch(() => null))?.blocks ?? 0)
  }
  return bytes
}
