import type { DiskReserve } from '@shardnet/node/config'
import type { EpochLimits } from '@shardnet/protocol/consensus'
import type { Random } from '@shardnet/protocol/primitives'

/** How long the epochs of a world are, and what its machines keep of them. */
export interface EpochPlan extends EpochLimits {
  /** Parts of the log that stay, unless the snapshots need more. */
  readonly partsMax: number
  /** Small disks: the budget of each seat, read at every start. */
  readonly disks?: { readonly bytesMax: readonly number[]; readonly reserve: DiskReserve }
  /** Of a piece of a snapshot. */
  readonly pieceBytes: number
  /**
   * A long fault phase with few other faults, so that logs are pruned and joins happen within it.
   */
  readonly isFocused: boolean
}

export const NO_EPOCHS: EpochPlan = {
  epochBlocks: 0,
  epochBytes: 2 ** 30,
  partsMax: 16,
  pieceBytes: 131_072,
  isFocused: false,
}

/** A fault phase has a few dozen blocks: only short epochs are pruned while it lasts. */
export function drawEpochPlan(random: Random): EpochPlan {
  const isFocused = random.chance(0.25)
  return {
    isFocused,
    epochBlocks: random.pick(isFocused ? [1, 2, 3] : [0, 2, 3, 5, 10, 20, 20]),
    epochBytes: random.chance(0.25) ? random.pick([1_000, 5_000]) : NO_EPOCHS.epochBytes,
    partsMax: random.pick([1, 1, 3, isFocused ? 1 : 16]),
    pieceBytes: random.pick([200, 1_000, NO_EPOCHS.pieceBytes]),
  }
}
