import { must } from '@shardnet/protocol/primitives'
import type { Row } from '../tables.ts'
import type { Saturation } from '../window.ts'

export const OUR_SYSTEM = 'shardnet'

/** Every second round runs in reverse order, so that a drift of the machine cancels. */
export function inOrderOf<Item>(round: number, items: readonly Item[]): readonly Item[] {
  return round % 2 === 1 ? items : items.toReversed()
}

/** The rows of one round; each of CometBFT has the ratio of shardnet's rate to its own. */
export function rowsOfRound(
  round: number,
  systems: ReadonlyMap<string, Saturation>,
): Row<'peers'>[] {
  const ours = must(systems.get(OUR_SYSTEM), 'shardnet was measured').committedPerSecond
  return [...systems].map(([system, saturation]) => {
    const ratio = system === OUR_SYSTEM ? null : ours / saturation.committedPerSecond
    return { round, system, ...saturation, ratio }
  })
}
