import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { domainHash, mustHold } from '@shardnet/protocol/primitives'
import { WriteAheadLog } from '../src/host/storage/write-ahead-log.ts'

const GROUP_BYTES = 100_000
const FOR_MS = 3_000

/**
 * Microseconds of CPU time, in all threads, that the write-ahead log takes for a kilobyte. Appends
 * and syncs groups of 100 kB for three seconds, in a temporary folder below `directory`.
 */
export async function measureLogCost(directory: string): Promise<number> {
  const folder = await mkdtemp(join(directory, 'log-cost-'))
  try {
    const { log, recovered } = await WriteAheadLog.open({
      directory: folder,
      networkId: domainHash('shardnet/bench/v1'),
    })
    // A log takes appends only after its recovery has been read to the end.
    for await (const { bytes } of recovered) mustHold(bytes.length === 0, 'a new log is empty')
    const record = new Uint8Array(GROUP_BYTES).map((_, index) => index * 31)
    const before = process.cpuUsage()
    const endMs = performance.now() + FOR_MS
    let groups = 0
    for (; performance.now() < endMs; groups++) await log.append([record])
    const { user, system } = process.cpuUsage(before)
    await log.close()
    return (user + system) / ((groups * GROUP_BYTES) / 1_000)
  } finally {
    await rm(folder, { recursive: true })
  }
}
