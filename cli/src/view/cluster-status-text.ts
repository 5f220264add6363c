import type { ServedShard, ServedTestnet } from '@shardnet/operator/run'
import { clockText, tableText } from './format.ts'
import { blockText } from './launch-text.ts'
import { layoutText } from './resharding-text.ts'
import { sentencesText, titledRows } from './wrap.ts'

/** What a cluster has of a testnet. One that is only a member has Shards, and no Testnet. */
export interface ClusterView {
  readonly name: string
  readonly testnet: ServedTestnet | null
  readonly shards: readonly ServedShard[]
}

/** A testnet's state as its operator has reported it, and a row for each Shard in this cluster. */
export function clusterStatusText({ name, testnet, shards }: ClusterView, nowMs: number): string {
  const ageOf = (time: string | undefined, isStale: boolean) => {
    const ageMs = nowMs - Date.parse(time ?? '')
    return time && (isStale && ageMs < 0 ? 'unknown' : `${clockText(ageMs)} ago`)
  }
  const rows = shards.map(({ name: shard, status, isStale }) => {
    const { phase, ready, height, committedPerSecond, lag, observedTime } = status
    const [state, rate] = isStale ? ['Unknown'] : [phase, committedPerSecond]
    const cells = [shard, state, ready, height, rate, lag, ageOf(observedTime, isStale)]
    return cells.map((cell) => String(cell ?? '–'))
  })
  const titles = ['SHARD', 'STATE', 'READY', 'HEIGHT', 'TPS', 'LAG', 'OBSERVED']
  const table = rows.length === 0 ? [] : ['', tableText([titles, ...rows])]
  if (testnet === null)
    return [`Testnet ${name} has its hub in another cluster.`, ...table].join('\n')
  const { network, status } = testnet
  const { state = 'Unknown', message = '' } = status
  const clusters = (status.clusters ?? []).flatMap((each) => {
    const ready = `${each.readyValidators} of ${each.validators} validators are ready`
    return each.name === '' ? [] : `${each.name}: ${each.reachable ? ready : 'cannot be reached'}`
  })
  const facts = Object.entries({
    Observed: ageOf(status.observedTime, testnet.isStale),
    Height: status.height,
    'Committed/s': status.committedPerSecond,
    Conditions: status.conditions?.map((each) => `${each.type}=${each.status}`).join(' '),
    'Page and RPC': status.endpoints?.rpc,
    'Network id': status.networkId,
  }).flatMap(([title, value]) => (value === undefined ? [] : [[title, String(value)]]))
  return [
    `Testnet ${name}: ${state}, ${layoutText(network)}`,
    sentencesText(message),
    ...table,
    blockText([...facts, ...titledRows('Clusters', clusters)]),
  ].join('\n')
}
