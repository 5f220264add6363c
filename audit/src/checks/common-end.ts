/**
 * Copies of running validators end at different moments, so a shard may have taken messages from a
 * block that the copies of the sending shard lack. `toCommonEnd` shortens the shards' histories
 * until no such import is left, which gives a consistent cut (Chandy and Lamport, 1985).
 * `../outcome/running-outcome.ts` checks that the cut reaches the heights seen before the copying.
 */
import { must } from '@shardnet/protocol/primitives'
import type { BlockHeader } from '@shardnet/protocol/wire'
import { type KeptEpoch, unbrokenFrom } from './history.ts'

type History = readonly KeptEpoch[]

/** @param heights by shard, a height that was committed by then. */
export function toCommonEnd(
  histories: readonly History[],
  heights: readonly number[],
): readonly History[] {
  let current = histories.map((own, shard) => asFarAsWhole(own, heights[shard] ?? 0))
  for (;;) {
    const before = current
    current = before.map((own) => beforeOpenImport(own, before))
    if (current.every((own, shard) => own === before[shard])) return current
  }
}

/** Whether a header of a shard is of a later block than its history has. */
export function isAhead({ epoch, height }: BlockHeader, history: History): boolean {
  const last = history.at(-1)
  if (last === undefined || epoch > last.epoch) return true
  const { base, blocks } = last.chain
  const hasEnded = epoch < last.epoch || blocks.at(-1)?.body.mark?.kind === 'end'
  return !hasEnded && height > base.height + blocks.length
}

/** Cuts a history at the last block that is reached from `height` with no body missing. */
function asFarAsWhole(history: History, height: number): History {
  const from = history.findLast(({ chain }) => chain.base.height <= height) ?? history[0]
  if (from === undefined) return history
  const last = must(unbrokenFrom(history, from.epoch).at(-1), 'a run has its first epoch')
  return endedIn(history, last, last.ordered.length)
}

function beforeOpenImport(history: History, all: readonly History[]): History {
  for (const kept of history) {
    const open = kept.ordered.findIndex(({ imports }) =>
      imports.some(({ header }) => isAhead(header, all[header.shard] ?? [])),
    )
    if (open >= 0) return endedIn(history, kept, open)
  }
  return history
}

function endedIn(history: History, last: KeptEpoch, blocks: number): History {
  const chain = { ...last.chain, blocks: last.chain.blocks.slice(0, blocks) }
  const earlier = history.filter(({ epoch }) => epoch < last.epoch)
  return [...earlier, { ...last, chain, ordered: last.ordered.slice(0, blocks) }]
}
