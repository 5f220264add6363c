import { z } from 'zod'
import { formatPercent } from './number-text.ts'
import { count } from './shapes.ts'

const amount = z.number().min(0)

/** The schema of `simulated`, which only simulated results have. */
export const Simulated = z
  .strictObject({
    shards: count.describe('The shards of the whole network.'),
    sampledShards: count.describe(
      'The shards that were simulated with all their validators. If they are fewer than `shards`, ' +
        '`offeredPerSecond`, `committedPerSecond`, `steadyState.committedPerSecond`, `search`, ' +
        '`configuration` and `cost` are those of the whole network, and latencies hold for both. ' +
        'Every other count and rate is that of the sample: `counts`, `counting`, `series`, ' +
        '`shards`, and the trends and batches of `steadyState`.',
    ),
    usage: z
      .strictObject({
        threadShareMax: amount.describe('Share of the time that the busiest main thread worked.'),
        cores: amount.describe('Cores that a validator used, on average.'),
        coresMax: amount.optional().describe('Cores that the busiest validator used.'),
        uplinkMbit: amount.describe('Mbit/s that a validator sent, on average.'),
        uplinkMbitMax: amount.optional().describe('Mbit/s that the busiest validator sent.'),
        uplinkMbitSustained: amount
          .optional()
          .describe('Mbit/s that a machine can send without bursting.'),
      })
      .describe('The work of the modelled machines after the warm-up.'),
  })
  .describe(
    'A large-scale simulation: real code of validators on modelled machines, in simulated time.',
  )
type Simulated = z.infer<typeof Simulated>

/** The note that a simulation ran only a sample of the shards; null if it ran all, or is real. */
export function describeShardSample(simulated: Simulated | undefined): string | null {
  if (simulated === undefined || simulated.sampledShards === simulated.shards) return null
  const { shards, sampledShards } = simulated
  return `${sampledShards} of ${shards} shards were simulated. Offered and committed rates, also those of a search, are scaled up to the whole network; counts, heights, backlogs and plots over time are those of the sample.`
}

const formatAmount = (value: number | undefined) =>
  value === undefined ? '–' : Number(value.toPrecision(3)).toLocaleString('en')

/**
 * Describes the resource use of the mean and the busiest simulated validator, in one line for CPU
 * and one for the uplink.
 */
export function describeSimulatedUsage({ usage }: Simulated): readonly string[] {
  const formatMeanAndMax = (mean: number, max: number | undefined, unit: string) =>
    `${formatAmount(mean)} ${unit} on average, ${formatAmount(max)} at the busiest validator`
  const cores = formatMeanAndMax(usage.cores, usage.coresMax, 'cores')
  const uplink = formatMeanAndMax(usage.uplinkMbit, usage.uplinkMbitMax, 'Mbit/s')
  return [
    `${cores}; busiest main thread ${formatPercent(usage.threadShareMax)}`,
    `${uplink}; a machine sustains ${formatAmount(usage.uplinkMbitSustained)}`,
  ]
}

/** Warns that a simulated validator sent more than its machine sustains; null if none did. */
export function describeUplinkBurst(simulated: Simulated | undefined): string | null {
  if (simulated === undefined) return null
  const { uplinkMbitMax, uplinkMbitSustained } = simulated.usage
  if (uplinkMbitMax === undefined || uplinkMbitSustained === undefined) return null
  if (uplinkMbitMax <= uplinkMbitSustained) return null
  return (
    `The busiest validator sent ${formatAmount(uplinkMbitMax)} Mbit/s, but its machine sustains ` +
    `only ${formatAmount(uplinkMbitSustained)}, so rate and latency hold only during a burst. ` +
    'Try more entries, a lower rate, or a machine with another simulation.uplinkMbit'
  )
}
