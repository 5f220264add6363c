/**
 * Copies of running validators end at different moments, so a shard may have taken messages from a
 * block that the copies of the sending shard lack. `alignShardHistories` shortens the shards'
 * histories until no such import is left, which gives a consistent cut (Chandy and Lamport, 1985).
 * `../outcome/running-outcome.ts` checks that the cut reaches the heights seen before the copying.
 */
import { must } from '@shardnet/protocol/primitives'
import type { BlockHeader } from '@shardnet/protocol/wire'
import { type KeptEpoch, takeReplayableEpochs } from './history.ts'

type History = readonly KeptEpoch[]
type Histories = ReadonlyMap<number, History>

/**
 * Shortens the histories of a piece's shards until none imports from a block that another of them
 * lacks.
 * @param heights for each shard, a height that was committed before the copying began.
 */
export function alignShardHistories(
  histories: Histories,
  heights: ReadonlyMap<number, number>,
): Histories {
  const change = (all: Histories, truncate: (own: History, shard: number) => History): Histories =>
    new Map(all.entries().map(([shard, own]) => [shard, truncate(own, shard)]))
  let current = change(histories, (own, shard) =>
    truncateAtMissingBody(own, heights.get(shard) ?? 0),
  )
  for (;;) {
    const before = current
    current = change(before, (own) => truncateAtOpenImport(own, before))
    if (current.entries().every(([shard, own]) => own === before.get(shard))) return current
  }
}

/** Whether a header belongs to a block beyond the end of its shard's history. */
export function isBeyondHistory({ epoch, height }: BlockHeader, history: History): boolean {
  const last = history.at(-1)
  if (last === undefined || epoch > last.epoch) return true
  const { base, blocks } = last.chain
  const hasEnded = epoch < last.epoch || blocks.at(-1)?.body.mark?.kind === 'end'
  return !hasEnded && height > base.height + blocks.length
}

/**
 * Truncates a shard's history of epochs at the last block that is reached from a given height with
 * no batch or bundle missing.
 */
function truncateAtMissingBody(history: History, height: number): History {
  const from = history.findLast(({ chain }) => chain.base.height <= height) ?? history[0]
  if (from === undefined) return history
  const last = must(takeReplayableEpochs(history, from.epoch).at(-1), 'a run has its first epoch')
  return truncateHistory(history, last, last.ordered.length)
}

function truncateAtOpenImport(history: History, all: Histories): History {
  const isOpen = (header: BlockHeader) => {
    const source = all.get(header.shard)
    return source !== undefined && isBeyondHistory(header, source)
  }
  for (const kept of history) {
    const open = kept.ordered.findIndex(({ imports }) =>
      imports.some(({ header }) => isOpen(header)),
    )
    if (open >= 0) return truncateHistory(history, kept, open)
  }
  return history
}

function truncateHistory(history: History, last: KeptEpoch, blocks: number): History {
  const chain = { ...last.chain, blocks: last.chain.blocks.slice(0, blocks) }
  const earlier = history.filter(({ epoch }) => epoch < last.epoch)
  return [...earlier, { ...last, chain, ordered: last.ordered.slice(0, blocks) }]
}
