import { authorAllowanceOf, proposerAllowanceOf } from '@shardnet/protocol/consensus'
import { faultyMaxOf, OUTBOX_MESSAGE_BYTES } from '@shardnet/protocol/wire'
import { certificateSchemeOf, type ProtocolParameters } from '@shardnet/client/genesis'
import { type EvmFactors, evmSnapshotBytesOf } from './evm-budget.ts'

/** The parameters of a genesis that the size of a data folder depends on. */
export interface DiskFactors extends EvmFactors {
  readonly validatorsPerShard: number
  /**
   * The funded accounts: `perShard` in each of the first generation's `shards`, which defaults to
   * the shards of this network.
   */
  readonly accounts: { readonly shards?: number | undefined; readonly perShard: number }
  readonly protocol: ProtocolParameters
}

/** The smallest disk budget (`diskBytesMax`) that a validator of any network may have, in bytes. */
export const DISK_BYTES_MIN = 64 * 2 ** 20

/** Log bytes of a block's proposal, votes and certificates, with BLS or up to four members. */
const BLOCK_BYTES_MIN = 2_048
/** Log bytes that each further member adds to a block: an Ed25519 vote in four certificates. */
const LISTED_BYTES_PER_MEMBER = 4 * 64
/** An account in a snapshot, with its share of the hashes there. */
const ACCOUNT_BYTES = 64
/**
 * Epochs that the disk must hold: two snapshots with their parts of the log, while a third is
 * written.
 */
const KEPT = 3
/** The blocks that close an epoch, or a range of blocks from a peer. */
const MARGIN_BLOCKS = 128
/** The part of the budget for Ethereum blocks, which is at least one epoch's bytes. */
const EVM_BLOCK_SHARE = 1 / 4
/** About twice the largest state without Ethereum chains. */
const JOIN_FILE_BYTES = 256 * 2 ** 20

type BlockFactors = Parameters<typeof certificateSchemeOf>[0]

/** The bytes that a block without transactions takes in the log. */
export function blockBytesOf(network: BlockFactors): number {
  const listed = certificateSchemeOf(network) === 'ed25519' ? network.validatorsPerShard : 0
  return BLOCK_BYTES_MIN + LISTED_BYTES_PER_MEMBER * Math.max(0, listed - 4)
}

/** The maximum size of the file in which a join keeps its pieces, which a restart reads whole. */
export function joinFileBytesOf(factors: EvmFactors, diskBytesMax: number): number {
  return Math.min(diskBytesMax / 3, JOIN_FILE_BYTES + 2 * evmSnapshotBytesOf(factors))
}

/** The bytes of a disk budget that are set aside for Ethereum blocks; 0 without chains. */
export function evmBlockBytesOf({ evm }: Pick<DiskFactors, 'evm'>, diskBytesMax: number): number {
  return evm === undefined ? 0 : Math.floor(EVM_BLOCK_SHARE * diskBytesMax)
}

/**
 * The smallest disk budget, in bytes, with which a validator can run indefinitely
 * (docs/how-to/disks.md). It is 0 without epochs, where no budget is enough. It has room for full
 * Ethereum chains. Other accounts, cells and escrows that clients add come on top.
 */
export function diskBytesNeeded({
  shards,
  validatorsPerShard,
  accounts,
  protocol,
  evm,
}: DiskFactors): number {
  const { epochBlocks, epochBytes, batchBytesMax, outboxWindow } = protocol
  if (epochBlocks === 0) return 0
  const held = Math.ceil((accounts.perShard * (accounts.shards ?? shards)) / shards)
  const snapshot =
    ACCOUNT_BYTES * held +
    OUTBOX_MESSAGE_BYTES * outboxWindow * (shards - 1) +
    evmSnapshotBytesOf({ shards, evm })
  const unordered =
    validatorsPerShard * authorAllowanceOf(batchBytesMax) +
    faultyMaxOf(validatorsPerShard) * proposerAllowanceOf(batchBytesMax)
  // Should the third part need as much too, the oldest is pruned early.
  const blocks = blockBytesOf({ validatorsPerShard, protocol }) * epochBlocks
  const bytes = KEPT * (epochBytes + snapshot) + (KEPT - 1) * (blocks + unordered)
  return evm === undefined ? bytes : Math.ceil(bytes / (1 - EVM_BLOCK_SHARE))
}

/** The largest `epochBytes` that a disk budget allows; negative if the budget is too small. */
export function epochBytesFitting(factors: DiskFactors, diskBytesMax: number): number {
  const rest = diskBytesNeeded({ ...factors, protocol: { ...factors.protocol, epochBytes: 0 } })
  const share = factors.evm === undefined ? 1 : 1 - EVM_BLOCK_SHARE
  return Math.floor(((diskBytesMax - rest) * share) / KEPT)
}

/**
 * The thresholds of free disk space, in bytes, below which a validator takes each step to save
 * space (docs/how-to/disks.md). The space for its next snapshot does not count as free.
 */
export interface DiskReserve {
  /** Below this, the validator keeps only its newest snapshot and the log since. */
  readonly prune: number
  /**
   * Below this, the validator refuses transactions. The space down to `full` is for data that
   * others have logged and then order.
   */
  readonly low: number
  /**
   * Below this, the disk counts as full. The space down to `exhausted` is for one epoch of empty
   * blocks, with votes and certificates.
   */
  readonly full: number
  /**
   * Below this, the disk counts as exhausted. The rest is for the batches that a handover signs
   * again.
   */
  readonly exhausted: number
  /** The bytes allowed at each threshold for what is logged before its step takes effect. */
  readonly margin: number
}

/**
 * Computes the free disk space, in bytes, below which a validator prunes its history (`prune`),
 * refuses transactions (`low`), and counts its disk as `full` and then as `exhausted`.
 * @param dataBytes the gap from `prune` to `low`, and from `low` to `full`; by default the data of
 * one block.
 */
export function diskReserveOf(
  network: BlockFactors & { protocol: Pick<ProtocolParameters, 'epochBlocks' | 'batchBytesMax'> },
  dataBytes = proposerAllowanceOf(network.protocol.batchBytesMax),
  margin = MARGIN_BLOCKS * blockBytesOf(network),
): DiskReserve {
  const { epochBlocks, batchBytesMax } = network.protocol
  const exhausted = margin + (epochBlocks === 0 ? 0 : authorAllowanceOf(batchBytesMax))
  const full = exhausted + margin + blockBytesOf(network) * epochBlocks
  return { prune: full + 2 * dataBytes, low: full + dataBytes, full, exhausted, margin }
}
