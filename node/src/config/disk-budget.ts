import { authorAllowanceOf, proposerAllowanceOf } from '@shardnet/protocol/consensus'
import { faultyMaxOf, OUTBOX_MESSAGE_BYTES } from '@shardnet/protocol/wire'
import type { ProtocolParameters } from '@shardnet/client/genesis'

/** The parameters of a genesis that the size of a data folder depends on. */
export interface DiskFactors {
  readonly shards: number
  readonly validatorsPerShard: number
  /** `shards` is of the first generation, which funded them; that of the network by default. */
  readonly accounts: { readonly shards?: number | undefined; readonly perShard: number }
  readonly protocol: ProtocolParameters
}

/** The least `diskBytesMax` of any network. */
export const DISK_BYTES_MIN = 64 * 2 ** 20

/** A block's proposal, votes and certificates in the log. */
const BLOCK_BYTES = 2_048
/** An account in a snapshot, with its share of the hashes there. */
const ACCOUNT_BYTES = 64
/** Two snapshots stay with their parts of the log, while a third is written and a third begins. */
const KEPT = 3
/** The blocks that close an epoch, or a range of blocks from a peer. */
const MARGIN_BYTES = 128 * BLOCK_BYTES

/**
 * The least `diskBytesMax` with which a validator runs for ever (docs/how-to/disks.md), in bytes; 0
 * without epochs, where none is enough. Accounts, cells and escrows that clients add come on top.
 */
export function diskBytesNeeded({
  shards,
  validatorsPerShard,
  accounts,
  protocol,
}: DiskFactors): number {
  const { epochBlocks, epochBytes, batchBytesMax, outboxWindow } = protocol
  if (epochBlocks === 0) return 0
  const held = Math.ceil((accounts.perShard * (accounts.shards ?? shards)) / shards)
  const snapshot = ACCOUNT_BYTES * held + OUTBOX_MESSAGE_BYTES * outboxWindow * (shards - 1)
  const unordered =
    validatorsPerShard * authorAllowanceOf(batchBytesMax) +
    faultyMaxOf(validatorsPerShard) * proposerAllowanceOf(batchBytesMax)
  // Should the third part need as much too, the oldest is pruned early.
  return KEPT * (epochBytes + snapshot) + (KEPT - 1) * (BLOCK_BYTES * epochBlocks + unordered)
}

/** The largest `epochBytes` that a disk budget allows; negative if the budget is too small. */
export function epochBytesFitting(factors: DiskFactors, diskBytesMax: number): number {
  const rest = diskBytesNeeded({ ...factors, protocol: { ...factors.protocol, epochBytes: 0 } })
  return Math.floor((diskBytesMax - rest) / KEPT)
}

/**
 * The bytes of free space below which a validator takes each step (docs/how-to/disks.md). The space
 * for its next snapshot does not count as free.
 */
export interface DiskReserve {
  /** It keeps only its newest snapshot, and the log since. */
  readonly prune: number
  /** What is left above `full` takes the data that others had logged and then order. */
  readonly low: number
  /** What is left above `exhausted` takes an epoch of empty blocks, with votes and certificates. */
  readonly full: number
  /** What is left takes the batches that a handover signs again. */
  readonly exhausted: number
  /** Allowed in each of them for what is logged before a step has its effect. */
  readonly margin: number
}

/**
 * What a validator of this network keeps back of its disk.
 * @param dataBytes the distance between the first three steps; by default the data of one block.
 */
export function diskReserveOf(
  { epochBlocks, batchBytesMax }: Pick<ProtocolParameters, 'epochBlocks' | 'batchBytesMax'>,
  dataBytes = proposerAllowanceOf(batchBytesMax),
  margin = MARGIN_BYTES,
): DiskReserve {
  const exhausted = margin + (epochBlocks === 0 ? 0 : authorAllowanceOf(batchBytesMax))
  const full = exhausted + margin + BLOCK_BYTES * epochBlocks
  return { prune: full + 2 * dataBytes, low: full + dataBytes, full, exhausted, margin }
}
