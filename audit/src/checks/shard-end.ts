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
import {
  encodeImportedHeaders,
  encodeSignedBlocks,
  fingerprintBlock,
  packSigners,
} from '../formats/header-rows.ts'
import { isGatewayCall, readGatewayCounters } from '../formats/gateway-form.ts'
import type { FolderFacts } from '../read/folder.ts'
import { type Channel, summarizeChannelState } from '../replay/channel.ts'
import type { Replay } from '../replay/replay.ts'
import type { ForeignImport, ReplayedShard } from './cross-shard.ts'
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
  foreign: readonly ForeignImport[],
  untilMs: number,
): Omit<ShardEnd, 'piece' | 'report' | 'cut'> {
  const { replay, records, kept, replayed, isWhole, isStateless } = shard
  const { size } = records.rules
  const bySource = Map.groupBy(foreign, ({ header }) => `${header.shard} ${header.epoch}`)
  return {
    isWhole,
    isStateless,
    showsItsEnd: showsItsEnd(shard),
    hasStarted: folders.some(({ hasStarted }) => hasStarted),
    folders: folders.length,
    foldersNeeded: Math.floor((size - 1) / 3) + 1,
    escrows: String(replay.deals.escrows.total()),
    lateAmount: String(replay.drain.lateAmount),
    channels: replay.channels.map(summarizeChannel),
    calls: summarizeCalls(replay),
    chain: kept.map((one) => summarizeChain(one, size, replayed.includes(one))),
    imported: [...bySource.values()].map((bundles) => summarizeImports(bundles, size, untilMs)),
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

function summarizeChain(epoch: KeptEpoch, size: number, isReplayed: boolean): KeptHeaders {
  const { base, blocks } = epoch.chain
  const kept = {
    epoch: epoch.epoch,
    base: base.height,
    length: blocks.length,
    isReplayed,
    ...summarizeVotes(epoch, size),
  }
  const last = blocks.at(-1)
  if (last?.body.mark?.kind !== 'end') return { ...kept, filler: null }
  const root = bodyRootOf({ imports: [], batches: [], mark: { kind: 'filler', end: last.hash } })
  return { ...kept, filler: fingerprintContent(root, last.header) }
}

function summarizeVotes({ chain, parts }: KeptEpoch, size: number) {
  const fingerprints = new Map<string, string>()
  const nameOf = (view: number, hash: Hash) =>
    fingerprints.getOrInsertComputed(`${view} ${hash}`, () => fingerprintBlock(view, hash))
  const voters = new Map(
    chain.blocks.map(({ header, hash }) => [nameOf(header.view, hash), [] as number[]]),
  )
  const floors = Array.from({ length: size }, () => 0)
  for (const { validator, history, floor } of parts.filter(({ isWhole }) => isWhole)) {
    floors[validator] = floor.view
    for (const one of history)
      if (one.record === 'vote' && one.kind === 'commit')
        voters.getOrInsertComputed(nameOf(one.view, one.value), () => []).push(validator)
  }
  const rows = Array.from(voters, ([block, seats]) => ({
    block,
    signers: packSigners(seats, size),
  }))
  return { voted: encodeSignedBlocks(rows), floors }
}

/** A filler names the epoch's end in its body, and has the outbox of that end. */
function fingerprintContent(bodyRoot: Hash, { executed }: BlockHeader): string {
  return computeFingerprint(`${bodyRoot} ${executed.roots.outbox}`)
}

/**
 * Summarises the bundles from one epoch of one source. A false header may have any time, so one
 * counts as late only above all that are in time. Only the source knows which headers are fillers;
 * they are the highest, and have one body.
 */
function summarizeImports(
  bundles: readonly ForeignImport[],
  size: number,
  untilMs: number,
): ImportedHeaders {
  const distinct = new Map(bundles.map((one) => [one.headerHash, one]))
  const sorted = [...distinct.values()].toSorted((a, b) => a.header.height - b.header.height)
  const top = must(sorted.at(-1), 'a group has a bundle').header
  const mayBeFiller = (header: BlockHeader) =>
    header === top || (header.bodyRoot === top.bodyRoot && top.bodyRoot !== EMPTY_BODY_ROOT)
  const rows = sorted.map(({ header, headerHash, signers }) => ({
    height: header.height,
    view: header.view,
    block: fingerprintBlock(header.view, headerHash),
    signers: packSigners(signers, size),
    content: mayBeFiller(header) ? fingerprintContent(header.bodyRoot, header) : '',
  }))
  return {
    source: top.shard,
    epoch: top.epoch,
    dueHeight: sorted.findLast(({ header }) => header.timeMs <= untilMs)?.header.height ?? 0,
    headers: encodeImportedHeaders(rows),
  }
}
