import { formatCount, formatPercent } from './number-text.ts'
import type { PlacedEpochs, PlacementFacts, ReplayFacts } from './replay-shape.ts'
import type { LoadResult } from './result.ts'

type Row = readonly [title: string, text: string]

/**
 * Lists the summary rows on a workload's files and epochs, and on payers that the generator had to
 * substitute.
 */
export function listWorkloadRows(result: LoadResult): readonly Row[] {
  const { counts, generator } = result
  const { substitutions } = generator
  const substituted: Row = [
    'Substituted',
    `${formatCount(substitutions)} payers (${((100 * substitutions) / Math.max(1, substitutions, counts.scheduled)).toFixed(1)} %) had no free nonce, so another account of the same shard paid`,
  ]
  const epochs = result.shards.length > 1 ? describeReplayEpochs(result) : null
  const ofEpochs: readonly Row[] = epochs === null ? [] : [['Epochs', epochs]]
  return [...listWorkloadFileRows(result), ...ofEpochs, ...(substitutions > 0 ? [substituted] : [])]
}

/** Lists the epochs of a result without a short last one, whose figures are mostly chance. */
export function listWholeReplayEpochs({ epochs = [] }: LoadResult): PlacedEpochs {
  return epochs.filter(({ transfers }) => 2 * transfers >= (epochs[0]?.transfers ?? 0))
}

/** Describes the moves and the worst balance in the epochs of a trace; null without epochs. */
export function describeReplayEpochs(result: LoadResult): string | null {
  const { epochs = [], moves, counts } = result
  if (epochs.length === 0 || moves === undefined) return null
  const busiest = Math.max(...listWholeReplayEpochs(result).map(({ busiestShard }) => busiestShard))
  const share = (counts.committedCrossShard + moves.confirmed) / Math.max(1, counts.committed)
  const moved =
    moves.sent === 0
      ? 'no account moved'
      : `${formatCount(moves.sent)} moves, with which ${formatPercent(share)} cross shards`
  return `${formatCount(epochs.length)}; ${moved}; the busiest shard has up to ${busiest.toFixed(2)} × the mean in a whole epoch`
}

/**
 * Lists the summary rows on a workload's files: the rows that a replay used and skipped, the
 * account placement, or the hash of a profile.
 */
export function listWorkloadFileRows({
  configuration,
  counts: { scheduled },
  resharding,
}: LoadResult): readonly Row[] {
  const { workload, arrivals } = configuration
  const { profile, replay, placement, sha256 } = workload
  if (sha256 !== undefined) return [['Profile', `SHA-256 ${sha256}`]]
  const shardCounts = new Set(resharding?.stages.map(({ shards }) => shards.length))
  const placed: readonly Row[] = placement
    ? [['Placement', describePlacement(placement, shardCounts.size > 1)]]
    : []
  if (profile === 'synthetic-ethereum')
    return [['Trace', 'synthetic, with planted communities; not recorded data'], ...placed]
  if (replay === undefined) return []
  const { transfers, accounts, hasMore, columns } = replay
  const which = placement?.trainedOn === 'earlier' ? 'the next' : hasMore ? 'the first' : 'all'
  const passes = (scheduled / transfers).toLocaleString('en-US', { maximumFractionDigits: 2 })
  const taken = [
    `${which} ${formatCount(transfers)} transfers between ${formatCount(accounts)} accounts`,
    ...(placement ? [] : [`placed by ${columns.fromShard === undefined ? 'a hash' : 'the file'}`]),
    'each of amount 1',
    ...(arrivals.process === 'recorded' ? ['at their recorded times'] : []),
    ...(scheduled < transfers ? [`of which ${formatCount(scheduled)} were sent`] : []),
    ...(scheduled > transfers ? [`${passes} times over to send ${formatCount(scheduled)}`] : []),
  ]
  return [
    ...placed,
    ['Replayed', taken.join(', ')],
    ['Skipped', describeSkippedRows(replay)],
    ['Columns', describeReplayColumns(columns)],
  ]
}

/** Describes how many rows a replay skipped as not being plain transfers, by reason. */
export function describeSkippedRows({
  skipped,
  rowsRead,
}: Pick<ReplayFacts, 'skipped' | 'rowsRead'>): string {
  const reasons = Object.entries({
    'without payer or payee': skipped.noAddress,
    'contract calls': skipped.contractCall,
    'that failed': skipped.failed,
    'without value': skipped.noValue,
    'to the payer itself': skipped.toItself,
  }).flatMap(([reason, count]) => (count ? [`${formatCount(count)} ${reason}`] : []))
  return `${reasons.join(', ') || 'none'} of ${formatCount(rowsRead)} rows read`
}

function describePlacement(
  { name, trainedOn, transfers, placedShare }: PlacementFacts,
  wasScaled: boolean,
): string {
  const source = trainedOn === 'sent' ? 'that were then sent' : 'that were not sent'
  if (name === 'hash')
    return `hash, as the baseline for ${formatCount(transfers)} transfers ${source}`
  return [
    `${name} first saw ${formatCount(transfers)} transfers ${source}, and placed ${formatPercent(placedShare)} of the addresses`,
    ...(placedShare < 1 ? ['the others go by hash'] : []),
    ...(wasScaled ? ['it did not run again when the number of shards changed'] : []),
  ].join('; ')
}

/** Describes the columns that a replay read, and the consequences of the missing ones. */
export function describeReplayColumns(columns: ReplayFacts['columns']): string {
  const { value, input, method, fromIsContract, toIsContract, block, index, timeMs } = columns
  const isSorted = block !== undefined && index !== undefined && timeMs === undefined
  const used = Object.entries(columns).filter(
    ([name]) => isSorted || !/^(?:block|index)$/.test(name),
  )
  return [
    used.map(([, name]) => name).join(', '),
    ...((input ?? method ?? fromIsContract ?? toIsContract) === undefined
      ? ['none has call data, so contract calls count as transfers']
      : []),
    ...(value === undefined ? ['none has the value, so rows without one count as transfers'] : []),
    ...(isSorted || timeMs !== undefined ? [] : ['rows are sent in the order of the file']),
  ].join('; ')
}
