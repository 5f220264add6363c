/** Reduces a replayed shard to the plain data that the checks across shards need. */
import { must, type Hash } from '@shardnet/protocol/primitives'
import { type BlockHeader, bodyRootOf } from '@shardnet/protocol/wire'
import type {
  CallsEnd,
  ChannelEnd,
  ImportedHeaders,
  KeptHeaders,
  ShardEnd,
} from '../findings/piece-report.ts'
import { computeFingerprint } from '../formats/fingerprint.ts'
import { isGatewayCall, readGatewayCounters } from '../formats/gateway-form.ts'
import type { RecordedImport } from '../read/epoch-records.ts'
import type { FolderFacts } from '../read/folder.ts'
import { type Channel, summarizeChannelState } from '../replay/channel.ts'
import type { Replay } from '../replay/replay.ts'
import type { ReplayedShard } from './cross-shard.ts'
import type { KeptEpoch } from './history.ts'

const EMPTY_BODY_ROOT = bodyRootOf({ imports: [], batches: [] })

/**
 * Reduces a replayed shard to what the checks across shards need.
 * @param foreign its certified bundles from the shards of other pieces.
 * @param untilMs the time up to which the other pieces have the blocks of their shards.
 */
export function summarizeShardEnd(
  shard: ReplayedShard,
  folders: readonly FolderFacts[],
  foreign: readonly RecordedImport[],
  untilMs: number,
): Omit<ShardEnd, 'piece' | 'report' | 'cut'> {
  const { replay, records, kept, replayed, isWhole, isStateless } = shard
  const bySource = Map.groupBy(foreign, ({ header }) => `${header.shard} ${header.epoch}`)
  return {
    isWhole,
    isStateless,
    showsItsEnd: showsItsEnd(shard),
    hasStarted: folders.some(({ hasStarted }) => hasStarted),
    folders: folders.length,
    foldersNeeded: Math.floor((records.rules.size - 1) / 3) + 1,
    escrows: String(replay.deals.escrows.total()),
    lateAmount: String(replay.drain.lateAmount),
    channels: replay.channels.map(summarizeChannel),
    calls: summarizeCalls(replay),
    chain: kept.map((one) => summarizeChain(one, replayed.includes(one))),
    imported: [...bySource.values()].flatMap((bundles) => splitLateImports(bundles, untilMs)),
  }
}

/**
 * Whether the validators' folders are sure to show the shard's last state. A quorum has executed
 * what a certified header shows, so they do if every quorum has a member among them; fewer folders
 * may all be of validators that were behind. Copies of running validators never do.
 */
function showsItsEnd({ isWhole, kept, records }: ReplayedShard): boolean {
  const parts = kept.flatMap((epoch) => epoch.parts)
  const newest = new Map(parts.map((part) => [part.validator, part]))
  const voters = [...newest.values()].filter((part) => part.isWhole)
  return isWhole && !records.isRunning && voters.length > records.rules.size - records.rules.quorum
}

function summarizeChannel(channel: Channel): ChannelEnd {
  const { sent, fragmentsEnd, taken, amounts, acknowledged } = channel
  const open = amounts.slice(acknowledged - sent.first)
  const { totalOut: totalSent, totalIn: totalTaken } = summarizeChannelState(channel)
  return { first: sent.first, sent: sent.size, fragmentsEnd, open, taken, totalSent, totalTaken }
}

function summarizeCalls({ evm, rules }: Replay): CallsEnd[] {
  const chainId = rules.evm?.parameters.chainId ?? 0
  return evm.pairs.flatMap((pair) => {
    const { source: other, destination: chain } = pair
    const { sent, taken } = readGatewayCounters(evm.read, chain, chainId + other)
    const waiting = [...evm.inboxes.readMessages(pair)].filter(isGatewayCall).length
    if (sent + taken + waiting === 0) return []
    return { chain, other, otherShard: evm.shardOf(other), sent, taken, waiting }
  })
}

function summarizeChain({ epoch, chain }: KeptEpoch, isReplayed: boolean): KeptHeaders {
  const blocks = chain.blocks.map(({ hash }) => computeFingerprint(hash)).join('')
  const kept = { epoch, base: chain.base.height, blocks, isReplayed }
  const last = chain.blocks.at(-1)
  if (last?.body.mark?.kind !== 'end') return { ...kept, filler: null }
  const root = bodyRootOf({ imports: [], batches: [], mark: { kind: 'filler', end: last.hash } })
  return { ...kept, filler: fingerprintContent(root, last.header) }
}

/** A filler names the epoch's end in its body, and has the outbox of that end. */
function fingerprintContent(bodyRoot: Hash, { executed }: BlockHeader): string {
  return computeFingerprint(`${bodyRoot} ${executed.roots.outbox}`)
}

/**
 * Summarises the bundles of one source in two groups, since its copies may end before the late
 * ones. A false header may have any time, so one counts as late only above all that are in time.
 */
function splitLateImports(bundles: readonly RecordedImport[], untilMs: number): ImportedHeaders[] {
  const dueHeight = bundles
    .filter(({ header }) => header.timeMs <= untilMs)
    .reduce((most, { header }) => Math.max(most, header.height), 0)
  const groups = Map.groupBy(bundles, ({ header }) => header.height > dueHeight)
  return Array.from(groups, ([isLate, group]) => ({ ...summarizeImports(group), isLate }))
}

/** Only the source knows which headers are fillers. They are the highest, and have one body. */
function summarizeImports(bundles: readonly RecordedImport[]): Omit<ImportedHeaders, 'isLate'> {
  const distinct = new Map(bundles.map((one) => [one.headerHash, one]))
  const sorted = [...distinct.values()].toSorted((a, b) => a.header.height - b.header.height)
  const top = must(sorted.at(-1), 'a group has a bundle').header
  const mayBeFiller = ({ header }: RecordedImport) =>
    header === top || (header.bodyRoot === top.bodyRoot && top.bodyRoot !== EMPTY_BODY_ROOT)
  const others = sorted.filter((one) => !mayBeFiller(one))
  const from = others[0]?.header.height ?? 0
  const offsets = others.map(({ header }) => header.height - from)
  const bitmap = Buffer.alloc(Math.floor((offsets.at(-1) ?? 0) / 8) + 1)
  for (const at of offsets) bitmap[at >> 3] = bitmap.readUInt8(at >> 3) | (1 << (at & 7))
  return {
    source: top.shard,
    epoch: top.epoch,
    highest: sorted.filter(mayBeFiller).map(({ header, headerHash }) => ({
      height: header.height,
      block: computeFingerprint(headerHash),
      content: fingerprintContent(header.bodyRoot, header),
    })),
    from,
    heights: bitmap.toString('base64'),
    digest: computeFingerprint(others.map((one) => computeFingerprint(one.headerHash)).join('')),
  }
}
