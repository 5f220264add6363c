import { computeOperatorLimitMib, estimateGeneratorMib } from '@shardnet/operator/plan'
import { computeRpcNodeSize } from '@shardnet/rpc-node/size'
import type { Layout } from '../layout.ts'
import type { ProcessUse } from '../process-use.ts'

/** How a LoadTest ended, and the time from its creation to the start of its load. */
export interface LoadEnd {
  readonly verdict: string
  readonly message: string
  readonly startSeconds: number
}

/** A part's mean processor use during the loads, and its peak memory since its start. */
interface PartUse {
  readonly cores: number
  readonly bytes: number
}

/** The figures of a scale run with loads. */
export interface LoadRow extends Layout {
  readonly partition: LoadEnd
  readonly stall: LoadEnd
  readonly operator: PartUse
  readonly rpcNode: PartUse
  readonly standIn: PartUse
  readonly prometheus: PartUse
  readonly prometheusLimitBytes: number
  /** Those of the load with the partition, from their start to their end. */
  readonly generators: readonly ProcessUse[]
  readonly series: number
  /** The validators whose last scrape succeeded, and the shards that the rules call stalled. */
  readonly scraped: number
  readonly stalledShards: number
  /** The Overview's queries, slowest first. */
  readonly queries: readonly { readonly where: string; readonly seconds: number }[]
}

const MEBIBYTE = 2 ** 20
const QUERY_SECONDS_MAX = 5

/** Lists what a scale run with loads has shown to be wrong or above a limit. Pure. */
export function listMissedLoadLimits(row: LoadRow): string[] {
  const { partition, stall, queries, scraped, stalledShards } = row
  const validators = row.shards * row.validatorsPerShard
  const missed: string[] = []
  if (partition.verdict !== 'Passed') missed.push(`the partition gave ${partition.verdict}`)
  if (stall.verdict !== 'Failed') missed.push(`the stall gave ${stall.verdict}`)
  if (scraped !== validators) missed.push(`Prometheus scraped ${scraped} validators`)
  if (stalledShards !== 1) missed.push(`Prometheus saw ${stalledShards} stalled shards`)
  for (const { where, seconds } of queries)
    if (seconds > QUERY_SECONDS_MAX) missed.push(`${where} took ${seconds.toFixed(1)} s`)
  for (const { name, bytes, limitBytes } of listParts(row))
    if (bytes > limitBytes) missed.push(`${name} took ${formatMib(bytes)}`)
  return missed
}

/** Lists the measured processes of a scale run with their CPU use, memory use and memory limit. */
function listParts({ operator, rpcNode, prometheus, standIn, ...row }: LoadRow) {
  const validators = row.shards * row.validatorsPerShard
  const withCores = (name: string, { cores, bytes }: PartUse, limitBytes: number) => {
    return { name, cpu: `${cores.toFixed(3)} cores`, bytes, limitBytes }
  }
  return [
    withCores('Operator', operator, computeOperatorLimitMib(validators) * MEBIBYTE),
    withCores('RPC node', rpcNode, computeRpcNodeSize().memoryMib.limit * MEBIBYTE),
    withCores('Prometheus', prometheus, row.prometheusLimitBytes),
    ...row.generators.map(({ cpuSeconds, residentBytesMax: bytes }, index) => {
      const limitBytes = estimateGeneratorMib(validators, row.generators.length) * MEBIBYTE
      return { name: `Generator ${index}`, cpu: `${cpuSeconds.toFixed(1)} s`, bytes, limitBytes }
    }),
    withCores('Stand-in', standIn, Infinity),
  ]
}

/** Formats a scale run with loads for the terminal. */
export function formatLoadRow(row: LoadRow): string {
  const parts = listParts(row).map(({ name, cpu, bytes, limitBytes }) => {
    const limit = limitBytes === Infinity ? '' : ` of ${formatMib(limitBytes)}`
    return `  ${name.padEnd(14)}${cpu.padEnd(14)}${formatMib(bytes)}${limit}`
  })
  const loads = (['partition', 'stall'] as const).map((name) => {
    const { verdict, startSeconds } = row[name]
    return `  Load with a ${name}: ${verdict}, begun after ${startSeconds.toFixed(0)} s`
  })
  const [slowest] = row.queries
  const allSeconds = row.queries.reduce((sum, { seconds }) => sum + seconds, 0)
  return `${row.shards} shards of ${row.validatorsPerShard} stand-in validators
${[...loads, ...parts].join('\n')}
  Series: ${row.series}
  ${row.queries.length} queries of the Overview: ${allSeconds.toFixed(1)} s, the slowest ${slowest?.seconds.toFixed(2)} s (${slowest?.where})
`
}

function formatMib(bytes: number): string {
  return `${(bytes / MEBIBYTE).toFixed(0)} MiB`
}
