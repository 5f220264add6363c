import { proposerOf } from '@shardnet/protocol/wire'

/** A shard at one moment, as its most advanced validator reports it. */
export interface ShardSample {
  readonly atMs: number
  /** The view that it is in. */
  readonly view: number
  /** Its newest committed block. */
  readonly block: { readonly height: number; readonly view: number }
}

/** The exit of a validator of that shard. */
export interface ProcessExit {
  /** From here on its process is gone. */
  readonly atMs: number
  readonly validator: number
  /** Members of its shard. */
  readonly size: number
}

/** How long the exit stalled the shard. */
export interface CommitGap {
  /** The next view in which the killed validator was the proposer. */
  readonly turn: number
  /** The longest time without another block. */
  readonly gapMs: number
}

/**
 * The longest interval without a new block, from a proposer's exit until a block of its next view
 * or a later one commits. The gap appears only in that view, because others propose in the views
 * before. All samples must be later than the exit. Null while no such block is committed.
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
