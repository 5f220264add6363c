import type { ChainIndex } from '../../runtime/chain/chain-index.ts'

/** Where a start can get its ledger. */
export type StateSource =
  | { readonly kind: 'checkpoint' }
  /** `isAhead`: a join or an import brought it, and the log has yet to begin its epoch. */
  | { readonly kind: 'snapshot'; readonly epoch: number; readonly isAhead: boolean }
  | { readonly kind: 'genesis' }

/**
 * The sources that fit a log, best first. If none can be read, the state has to come from peers,
 * and the log with its votes stays. A checkpoint does not fit in front of the log's first part, nor
 * behind its end, which a log may have lost.
 * @param snapshots ascending.
 */
export function stateSourcesOf(
  index: ChainIndex,
  checkpointHeight: number | null,
  snapshots: readonly { readonly epoch: number }[],
): readonly StateSource[] {
  const newestFirst = snapshots
    .filter(({ epoch }) => epoch >= index.first.epoch)
    .map(({ epoch }) => ({ kind: 'snapshot', epoch, isAhead: !index.partOf(epoch) }) as const)
    .toReversed()
  const sources: StateSource[] = newestFirst.filter(({ isAhead }) => isAhead)
  if (index.moved !== null) return sources
  const height = checkpointHeight ?? -1
  if (height >= index.first.height && height <= index.height) sources.push({ kind: 'checkpoint' })
  sources.push(...newestFirst.filter(({ isAhead }) => !isAhead))
  if (index.first.epoch === 0) sources.push({ kind: 'genesis' })
  return sources
}
