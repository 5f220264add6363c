import { proposerOf } from '@shardnet/protocol/wire'

/** A shard at one moment, as its furthest validator told it. */
export interface ShardSample {
  readonly atMs: number
  /** The view that it is in. */
  readonly view: number
  /** Its newest committed block. */
  readonly block: { readonly height: number; readonly view: number }
}

/** A exit of a validator of that shard. */
export interface ProcessExit {
  /** From here on its process is gone. */
  readonly atMs: number
  readonly validator: number
  /** Members of its shard. */
  readonly size: number
}

/** What a exit cost its shard. */
export interface CommitGap {
  /** The view in which the dead one was next to propose. */
  readonly turn: number
  /** The longest time without another block. */
  readonly gapMs: number
}

/**
 * The longest time that a shard was without another block, from a proposer's exit until a block of
 * its next turn or of a later view is committed. Blocks that are on their way at the exit are
 * committed without it: only in its turn nobody proposes. All looks are later than the exit. Null
 * as long as its turn is not over. Pure.
 */
export function commitGapAfter(
  exit: ProcessExit,
  polled: readonly ShardSample[],
): CommitGap | null {
  const [first] = polled
  if (first === undefined) return null
  const turn = nextProposerView(first.view, exit)
  let { height } = first.block
  let sinceMs = exit.atMs
  let gapMs = 0
  for (const { atMs, block } of polled) {
    if (block.height <= height) continue
    height = block.height
    gapMs = Math.max(gapMs, atMs - sinceMs)
    sinceMs = atMs
    if (block.view >= turn) return { turn, gapMs }
  }
  return null
}

/** Not the view of the moment: whether it had proposed in that one already is not known. */
function nextProposerView(view: number, { validator, size }: ProcessExit): number {
  for (let turn = view + 1; ; turn++) if (proposerOf(turn, size) === validator) return turn
}
