/**
 * Turns what a program's node says of itself into what a validator reports: whether it is ready,
 * and for how long it has had no block. Pure.
 *
 * Some chains make blocks only for transactions, and are healthy while their height stands. So the
 * time without a block counts only on a chain that was seen to make empty ones.
 */
import type { NodeProgress } from '@shardnet/load-generator/chain'

/** The blocks that any chain may make without transactions, at its start. */
const FIRST_BLOCKS = 2

/** A node's progress since its agent started. */
export interface Progress {
  /** Null before the first answer, and on a chain that only a driver can ask. */
  readonly height: number | null
  /** The reason why the node is not ready; null if it is. */
  readonly notReady: string | null
  /** When it last had a new block, or was seen to need none. */
  readonly progressedMs: number
  readonly blocks: number
  readonly transactions: number
  /** Whether its newest block is empty. */
  readonly isEmpty: boolean
  readonly makesEmptyBlocks: boolean
}

/** The outcome of one probe: an answer, only an open port, or the reason why there was neither. */
export type Probed = NodeProgress | { readonly isOpen: true } | { readonly silence: string }

export function beginProgress(makesEmptyBlocks: boolean, nowMs: number): Progress {
  const counts = { blocks: 0, transactions: 0, isEmpty: false }
  return { ...counts, height: null, notReady: 'it starts', progressedMs: nowMs, makesEmptyBlocks }
}

export function advanceProgress(before: Progress, probed: Probed, nowMs: number): Progress {
  if ('silence' in probed) return { ...before, notReady: probed.silence }
  if ('isOpen' in probed) return { ...before, notReady: null, blocks: 1, progressedMs: nowMs }
  const { height, isSyncing, transactions: counts } = probed
  const gain = Math.max(0, height - (before.height ?? Math.max(0, height - 1)))
  const sum = counts.reduce((total, count) => total + count, 0)
  const empties = [before.isEmpty, ...counts.map((count) => count === 0)]
  // One empty block may only record the state after the block before it.
  const hasTwoEmpty = empties.length > 1 && empties.slice(-2).every(Boolean)
  const makesEmptyBlocks = before.makesEmptyBlocks || (hasTwoEmpty && height > FIRST_BLOCKS + 1)
  return {
    height,
    notReady: explainNotReady(height, isSyncing),
    progressedMs: gain > 0 || (height > 0 && !makesEmptyBlocks) ? nowMs : before.progressedMs,
    blocks: before.blocks + gain,
    // Blocks that were too many to read count as the others do on average.
    transactions: before.transactions + Math.round((sum * gain) / Math.max(1, counts.length)),
    isEmpty: empties.at(-1) ?? false,
    makesEmptyBlocks,
  }
}

function explainNotReady(height: number, isSyncing: boolean): string | null {
  if (height === 0) return 'it has no block yet'
  return isSyncing ? 'it fetches blocks' : null
}
