/**
 * Checks the bundles in a shard's logs against their sources, as far as the replays reach. A bundle
 * must come from a committed block of its source, and hold the messages that the source sent. If
 * the source is in another piece, only its certificate is checked here, and
 * `../join/imported-headers.ts` does the rest.
 */
import type { PairState } from '@shardnet/protocol/wire'
import { blockAt } from '../read/chain.ts'
import { isBeyondHistory } from './common-end.ts'
import type { RecordedBlock, RecordedImport } from '../read/epoch-records.ts'
import { isEpochEndFiller } from '../read/epoch-rules.ts'
import type { FindingSink } from '../findings/finding-log.ts'
import type { KeptEpoch } from './history.ts'
import type { Replay } from '../replay/replay.ts'
import type { ShardRecords } from '../read/shard-records.ts'

/** One shard after its replay. */
export interface ReplayedShard {
  readonly records: ShardRecords
  readonly kept: readonly KeptEpoch[]
  /** The epochs of a shard that validators' logs still hold and that the replay executed. */
  readonly replayed: readonly KeptEpoch[]
  readonly replay: Replay
  /**
   * Whether a shard's replay reached the end of its chain; false if missing data stopped it
   * earlier.
   */
  readonly isWhole: boolean
  /**
   * Whether this is a successor's shard that has ordered nothing and whose inherited state is
   * unknown.
   */
  readonly isStateless: boolean
}

/** The header of a bundle from another piece, with all signers of its verified certificates. */
export interface ForeignImport extends Pick<RecordedImport, 'header' | 'headerHash'> {
  readonly signers: readonly number[]
}

/**
 * Checks the bundles in one shard's logs, and returns the certified ones from other pieces.
 * @param all the records of every shard, which have the certificates of its bundles.
 * @param replayed the piece's own shards, by their numbers.
 */
export function checkImports(
  { epochs }: ShardRecords,
  all: readonly ShardRecords[],
  replayed: ReadonlyMap<number, ReplayedShard>,
): ForeignImport[] {
  const foreign: ForeignImport[] = []
  for (const { imports, rules, findings } of epochs) {
    for (const bundle of imports.values()) {
      const records = all[bundle.header.shard]
      if (records === undefined) continue
      const source = replayed.get(bundle.header.shard)
      const context = { destination: rules.shard, findings }
      const signers = listCommitSigners(bundle, records)
      if (source !== undefined) checkImport(bundle, { ...context, source })
      else if (signers.length > 0) foreign.push({ ...bundle, signers })
      else reportUncommitted(bundle, context)
    }
  }
  return foreign
}

function listCommitSigners({ header, headerHash }: RecordedImport, source: ShardRecords): number[] {
  return source.at(header)?.votes.listSigners('commit', header.view, headerHash) ?? []
}

function reportUncommitted(
  { header, headerHash, first, count, validator }: RecordedImport,
  { destination, findings }: Omit<ImportContext, 'source'>,
): void {
  const message = `import ${first} + ${count} of shard ${header.shard}: header ${headerHash} is not on the source's committed chain`
  findings.add({ code: 'importUncommitted', shard: destination, validator, message })
}

interface ImportContext {
  readonly source: ReplayedShard
  readonly destination: number
  readonly findings: FindingSink
}

function checkImport(
  bundle: RecordedImport,
  { source, destination, findings }: ImportContext,
): void {
  const { header, headerHash, first, count, validator } = bundle
  const name = `import ${first} + ${count} of shard ${header.shard}`
  const at = { shard: destination, validator }
  const kept = source.kept.find(({ epoch }) => epoch === header.epoch)
  const shown = kept === undefined ? undefined : findFinalBlock(bundle, kept)
  const isReplayed = kept !== undefined && source.replayed.includes(kept)
  // If the source's block is pruned, the header's certificate is the only proof.
  const isGone =
    shown === undefined && !isReplayed && source.kept.some(({ epoch }) => epoch > header.epoch)
  const isOnChain =
    shown !== undefined && (shown.hash === headerHash || isEpochEndFiller(header, shown.hash))
  const isProved = listCommitSigners(bundle, source.records).length > 0
  if (isProved && source.records.isRunning && isBeyondHistory(header, source.kept)) return
  if (!isProved || !(isOnChain || isGone)) reportUncommitted(bundle, { destination, findings })
  const pair = source.replay.pairAt(
    (isOnChain ? shown.header : header).executed.height,
    destination,
  )
  if (isReplayed && (pair === null || !isSamePair(pair, bundle.pair))) {
    const message = `${name}: the source's pair at executed height ${header.executed.height} is different`
    findings.add({ code: 'importNotSent', ...at, message })
  }
  const sent = source.replay.channels[destination]?.sent
  if ((isReplayed || source.isWhole) && sent?.hasLeaves(first, bundle.leaves) !== true) {
    findings.add({
      code: 'importNotSent',
      ...at,
      message: `${name}: the source sent other messages at these sequence numbers`,
    })
  }
}

/**
 * Finds the source shard's final block at the height of a bundle's header. For a height above the
 * epoch end, it returns that end.
 */
function findFinalBlock(
  { header }: RecordedImport,
  { chain }: KeptEpoch,
): RecordedBlock | undefined {
  const last = chain.blocks.at(-1)
  return blockAt(chain, header.height) ?? (last?.body.mark?.kind === 'end' ? last : undefined)
}

function isSamePair(a: PairState, b: PairState): boolean {
  return (
    a.accumulator === b.accumulator &&
    a.outSequence === b.outSequence &&
    a.inNext === b.inNext &&
    a.totalOut === b.totalOut &&
    a.totalIn === b.totalIn &&
    a.acknowledged === b.acknowledged
  )
}
