import type { LoadResult } from './result.ts'

type Row = readonly [title: string, text: string]

const countText = (count: number): string => count.toLocaleString('en-US')

/** The summary rows on a workload's files, and on payers that the generator had to substitute. */
export function workloadRows({ configuration, counts, generator }: LoadResult): readonly Row[] {
  const { substitutions } = generator
  const substituted: Row = [
    'Substituted',
    `${countText(substitutions)} payers (${((100 * substitutions) / Math.max(1, substitutions, counts.scheduled)).toFixed(1)} %) had no free nonce, so another account of the same shard paid`,
  ]
  return [...fileRows(configuration, counts.scheduled), ...(substitutions > 0 ? [substituted] : [])]
}

/** The summary rows on the transfers that a replay took and skipped, or on a profile's hash. */
export function fileRows(
  { workload: { replay, sha256 }, arrivals }: LoadResult['configuration'],
  scheduled: number,
): readonly Row[] {
  if (sha256 !== undefined) return [['Profile', `SHA-256 ${sha256}`]]
  if (replay === undefined) return []
  const { transfers, accounts, rowsRead, skipped, hasMore, placement } = replay
  const taken = [
    `${hasMore ? 'the first' : 'all'} ${countText(transfers)} transfers between ${countText(accounts)} accounts`,
    `placed by ${placement === 'hash' ? 'a hash' : 'the file'}`,
    'each of amount 1',
    ...(arrivals.process === 'recorded' ? ['at their recorded times'] : []),
    ...(scheduled < transfers ? [`of which ${countText(scheduled)} were sent`] : []),
    ...(scheduled > transfers ? [`repeated to send ${countText(scheduled)}`] : []),
  ]
  const reasons = Object.entries({
    'without payee': skipped.noPayee,
    'contract calls': skipped.contractCall,
    'without value': skipped.noValue,
    'to the payer itself': skipped.toItself,
  }).flatMap(([reason, count]) => (count > 0 ? [`${countText(count)} ${reason}`] : []))
  return [
    ['Replayed', taken.join(', ')],
    ['Skipped', `${reasons.join(', ') || 'none'} of ${countText(rowsRead)} rows read`],
  ]
}
