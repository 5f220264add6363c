import type { Hash } from '@shardnet/protocol/primitives'
import {
  blockHashOf,
  bodyRootOf,
  nextConfigurationNumber,
  type BlockBody,
  type BlockHeader,
  type EpochLink,
} from '@shardnet/protocol/wire'
import type { ChainStart } from './chain.ts'
import type { RecordedBlock } from './epoch-records.ts'
import type { ShardRules } from '../formats/network.ts'
import { findFinishedAttempt } from '../formats/system-cells.ts'

/**
 * Bytes that each reference in a block counts towards `epochBytes` (protocol/docs/epochs.md).
 */
const BYTES_PER = { batch: 256, import: 3_072, message: 96, share: 512 }

/**
 * Lists the digest of each bundle and batch in a block's body, with the bytes that it counts
 * towards `epochBytes`.
 */
export function listBatchAndImportSizes({
  imports,
  batches,
}: BlockBody): (readonly [Hash, number])[] {
  return [
    ...imports.map(
      ({ digest, count }) => [digest, BYTES_PER.import + count * BYTES_PER.message] as const,
    ),
    ...batches.map(({ digest, length }) => [digest, BYTES_PER.batch + length] as const),
  ]
}

/** The progress of one branch of blocks towards the end of its epoch. */
interface BranchState {
  readonly bytes: number
  /**
   * The height of the epoch's last block that may order batches or imports; null until it is
   * reached.
   */
  readonly closedAt: number | null
  readonly end: Hash | null
}

/** Checks the rules of closing blocks, the epoch end and fillers on every branch of one epoch. */
export class ClosingCheck {
  readonly #rules: ShardRules
  readonly #base: ChainStart['base']
  readonly #states = new Map<Hash, BranchState>()

  constructor(rules: ShardRules, base: ChainStart['base']) {
    this.#rules = rules
    this.#base = base
    // The only block of a successor's epoch 0 is its end, which certifies the inherited state.
    const closedAt = rules.isSuccessor && rules.epoch === 0 ? 0 : null
    this.#states.set(base.hash, { bytes: 0, closedAt, end: null })
  }

  /**
   * Records a block, and returns why it breaks the rules for ending an epoch; null if it does not,
   * or if its parent was not recorded before.
   */
  take(block: RecordedBlock): string | null {
    const state = this.#states.get(block.header.parentHash)
    if (state === undefined) return null
    this.#states.set(block.hash, this.#advanceState(state, block))
    return this.#findProblem(state, block)
  }

  #findProblem({ closedAt, end }: BranchState, { header, body }: RecordedBlock): string | null {
    const { mark } = body
    if (end !== null)
      return isEpochEndFiller(header, end)
        ? null
        : `it is not a filler block of the epoch end ${end}`
    if (closedAt === null)
      return mark === undefined
        ? null
        : `it has the mark ${mark.kind} although the epoch is still open`
    if (body.batches.length + body.imports.length > 0)
      return `it orders something above the closing height ${closedAt}`
    if (body.lostBytes !== undefined) return `it states a loss above the closing height ${closedAt}`
    if (header.executed.height < closedAt)
      return mark?.kind === 'closing'
        ? null
        : `${mark?.kind ?? 'no mark'} before height ${closedAt} is executed`
    if (mark?.kind !== 'end')
      return `it shows the closing height ${closedAt} but is not marked as the epoch end`
    if (mark.previous !== this.#base.hash) return 'it names a wrong previous epoch end'
    return null
  }

  #advanceState(state: BranchState, { hash, header, body }: RecordedBlock): BranchState {
    if (body.mark?.kind === 'end') return { ...state, end: state.end ?? hash }
    const { epochBlocks, epochBytes, shard, configuration } = this.#rules
    if (state.closedAt !== null || epochBlocks === 0) return state
    let bytes = state.bytes + (body.lostBytes ?? 0)
    for (const [, named] of listBatchAndImportSizes(body)) bytes += named
    const { draw } = body
    if (draw) bytes += BYTES_PER.share * (draw.kind === 'void' ? draw.shares.length : 1)
    const isFull = header.height >= this.#base.height + epochBlocks || bytes >= epochBytes
    const finished = findFinishedAttempt(header.executed.roots.drain, shard)
    const hasFinished =
      finished !== null && finished !== findFinishedAttempt(this.#base.drain, shard)
    const hasNext = nextConfigurationNumber(header) > configuration || body.proof !== undefined
    return { ...state, bytes, closedAt: isFull || hasFinished || hasNext ? header.height : null }
  }
}

/**
 * Returns why an epoch link is not a valid end of a given shard's epoch, or null. It does not
 * verify the certificate's signature.
 */
export function findEpochLinkProblem(link: EpochLink, rules: ShardRules): string | null {
  const { header, mark, filler, certificate } = link
  const certified = filler ?? header
  const isOurs = ({ context, shard, epoch, configuration }: BlockHeader) =>
    context === rules.context &&
    shard === rules.shard &&
    epoch === rules.epoch &&
    configuration === rules.configuration
  if (!isOurs(header) || !isOurs(certified)) return 'it belongs to another committee'
  if (!hasOnly(header, mark)) return 'its block is not that epoch end'
  if (filler !== null && !isEpochEndFiller(filler, blockHashOf(header)))
    return 'its filler does not name the epoch end'
  const { kind, view, value } = certificate
  if (kind !== 'commit' || view !== certified.view || value !== blockHashOf(certified))
    return 'its certificate does not commit its block'
  return null
}

/**
 * Whether a header is that of a filler: a block that orders nothing and names the given epoch end.
 */
export function isEpochEndFiller(header: BlockHeader, end: Hash): boolean {
  return hasOnly(header, { kind: 'filler', end })
}

function hasOnly(header: BlockHeader, mark: NonNullable<BlockBody['mark']>): boolean {
  return header.bodyRoot === bodyRootOf({ imports: [], batches: [], mark })
}
