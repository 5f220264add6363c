import type { BrokenLink } from '@shardnet/operator/api'
import type { ServedShard } from '@shardnet/operator/user'
import type { ClusterStatusReport, ShardReport } from '../testnet/status-report.ts'
import { formatClockTime, formatColumns } from './format.ts'
import { formatIndentedBlock } from './launch-text.ts'
import { formatTestnetSize } from './resharding-text.ts'
import { formatShardState } from './status-text.ts'
import { wrapSentences, buildTitledRows, formatWrappedTable } from './wrap.ts'

/** A testnet's state as its operator has reported it, with a row for each shard. */
export function formatClusterStatus(report: ClusterStatusReport, nowMs: number): string {
  const { name, summary, message, network, shards, testnet } = report
  if (testnet === null || network === null)
    return [message, '', formatParts(report.parts, nowMs)].join('\n')
  const clusters = (testnet.clusters ?? []).flatMap((each) => {
    const ready =
      each.readyValidators === undefined
        ? 'does not report'
        : `${each.readyValidators} of ${each.validators} validators are ready`
    return each.name === '' ? [] : `${each.name}: ${each.reachable ? ready : 'cannot be reached'}`
  })
  const facts = Object.entries({
    Observed: formatAge(testnet.observedTime, report.isStale, nowMs),
    Height: testnet.height,
    'Committed/s': testnet.committedPerSecond,
    Conditions: testnet.conditions?.map((each) => `${each.type}=${each.status}`).join(' '),
    'Page and RPC': report.url,
    'Network id': report.networkId,
    Survives: report.survives && `the loss of a ${report.survives} (if all validators are up)`,
  }).flatMap(([title, value]) => ((value ?? null) === null ? [] : [[title, String(value)]]))
  return [
    `Testnet ${name}: ${summary}, ${formatTestnetSize(network)}`,
    wrapSentences(message),
    ...(shards.length === 0 ? [] : ['', formatShards(shards, network.validatorsPerShard)]),
    formatIndentedBlock([
      ...facts,
      ...buildTitledRows('Clusters', report.isStale ? [] : clusters),
      ...buildTitledRows('Broken links', (report.brokenLinks ?? []).map(formatLink)),
    ]),
  ].join('\n')
}

function formatShards(shards: readonly ShardReport[], size: number): string {
  const rows = shards.map((row) =>
    formatCells([
      row.shard,
      formatShardState(row.state),
      row.readyValidators === null ? null : `${row.readyValidators}/${size}`,
      row.height,
      row.committedPerSecond,
      row.lag,
      row.clusters.join(', '),
    ]),
  )
  const clusters = shards.some((row) => row.clusters.length > 0) ? 'CLUSTERS' : ''
  return formatWrappedTable([
    ['SHARD', 'STATE', 'READY', 'HEIGHT', 'TPS', 'LAG', clusters],
    ...rows,
  ])
}

function formatParts(parts: readonly ServedShard[], nowMs: number): string {
  const rows = parts.map(({ name, status, isStale }) =>
    formatCells([
      name,
      isStale ? 'Unknown' : status.phase,
      status.ready,
      status.height,
      isStale ? null : status.committedPerSecond,
      status.lag,
      formatAge(status.observedTime, isStale, nowMs),
    ]),
  )
  return formatColumns([['SHARD', 'STATE', 'READY', 'HEIGHT', 'TPS', 'LAG', 'OBSERVED'], ...rows])
}

function formatCells(cells: readonly (string | number | null | undefined)[]): string[] {
  return cells.map((cell) => String(cell ?? '–'))
}

function formatAge(time: string | undefined, isStale: boolean, nowMs: number): string | null {
  if (time === undefined) return null
  const ageMs = nowMs - Date.parse(time)
  return isStale && ageMs < 0 ? 'unknown' : `${formatClockTime(ageMs)} ago`
}

function formatLink({ from, to, caller, target, address }: BrokenLink): string {
  return `${from || 'the hub'} to ${to || 'the hub'}: ${caller} cannot reach ${target} at ${address}`
}
