import { runLoad } from '@shardnet/load-generator'
import { must } from '@shardnet/protocol/primitives'
import { BenchError } from './bench-error.ts'
import { withBenchTestnet } from './bench-testnet.ts'
import type { BenchContext } from './context.ts'
import type { Figures } from './figures.ts'
import { benchCriteria, benchWorkload } from './load-settings.ts'
import { meanPssMegabytes } from './process-readings.ts'
import type { Row } from './tables.ts'
import { costOf, type Sample, takeSample } from './window.ts'

const LIGHT_PER_SECOND = 100
const FOR_MS = 25_000
/** Cold validators fall behind half of their peak for some seconds. */
const WARM_UP_MS = 10_000

/** An open loop at light load and at half of saturation, each on a new testnet. */
export async function measureLatency(context: BenchContext): Promise<Figures> {
  const peak = must(context.earlier.signedCommittedPerSecond, 'saturation ran before')
  const rates = { light: LIGHT_PER_SECOND, half: Math.ceil(peak / 2) }
  for (const [load, rate] of Object.entries(rates))
    context.tables.latency.push({ load, ...(await measureAt(context, rate)) })
  return {}
}

function measureAt(
  { signal, log, warn }: BenchContext,
  rate: number,
): Promise<Omit<Row<'latency'>, 'load'>> {
  return withBenchTestnet(signal, async ({ network, targets, pids }) => {
    const samples: Sample[] = []
    log(`latency: sending ${rate}/s`)
    const { latency, generator, counts, committedPerSecond } = await runLoad({
      network,
      targets,
      workload: benchWorkload(2),
      criteria: benchCriteria,
      signal,
      arrivals: { process: 'poisson', schedule: [{ rate, forMs: FOR_MS }] },
      signs: 'before',
      warmUpMs: WARM_UP_MS,
      onProgress: (progress) => {
        const { elapsedMs } = progress
        if (elapsedMs >= WARM_UP_MS && elapsedMs <= FOR_MS) samples.push(takeSample(pids, progress))
      },
    })
    signal.throwIfAborted()
    if (generator.wasLimit)
      warn(`at ${rate}/s the load generator was the limit: ${generator.reasons.join('; ')}`)
    if (counts.lost > 0) warn(`at ${rate}/s ${counts.lost} transactions were lost`)
    const cost = costOf(samples)
    if (cost === null || latency.summary === null)
      throw new BenchError(`nothing was committed in the window at ${rate}/s`)
    return {
      committedPerSecond,
      p50Ms: latency.summary.p50Ms,
      p99Ms: latency.summary.p99Ms,
      cores: (cost.cpuMicroseconds * cost.committedPerSecond) / 1e6,
      memoryMegabytes: meanPssMegabytes(pids),
      othersShare: cost.othersShare,
    }
  })
}
