/**
 * Computes the first state of a network that starts from exported snapshots, for `cut-check.ts`. No
 * drain has settled them, so the audit itself pays out the money in flight and in escrows. If a
 * snapshot is missing or is not the one that the genesis names, that state stays unknown.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ByteReader, FormatError, must } from '@shardnet/protocol/primitives'
import { blockHashOf } from '@shardnet/protocol/wire'
import { createUnknownInheritance as unknown, type Inheritance } from './cut-check.ts'
import type { FindingLog } from '../findings/finding-log.ts'
import { isSystemError } from '../read/log-reader.ts'
import { type NetworkFacts, type OriginFacts, deriveShardRules } from '../formats/network.ts'
import { type Message, messageKinds, decodeOutboxMessage, shardOf } from '../formats/message.ts'
import { Replay } from '../replay/replay.ts'
import { parseSnapshot, type Snapshot } from '../read/snapshot-reader.ts'

/**
 * The byte offset of the genesis in an exported snapshot file. The configurations and a checksum
 * follow it.
 */
const GENESIS_AT = 12

/**
 * Computes the state that a network began with from exported snapshots: messages in flight are
 * delivered, and the deposits of undecided deals are returned.
 */
export function computeOriginState(
  facts: NetworkFacts,
  { blocks, directory }: OriginFacts,
  findings: FindingLog,
): Inheritance {
  if (directory === undefined) return unknown('the snapshots that it began with were not given')
  const base = must(deriveShardRules(facts)[0], 'a network has a shard')
  const networkId = must(facts.predecessor, 'snapshots are of a network')
  const sources: { readonly snapshot: Snapshot; readonly replay: Replay }[] = []
  for (const [shard, block] of blocks.entries()) {
    const file = join(directory, `shard-${shard}.snapshot`)
    const rules = { ...base, networkId, shard, shards: blocks.length }
    try {
      const snapshot = parseSnapshot(extractSnapshot(readFileSync(file)), rules)
      const replay = new Replay(rules, {}, snapshot)
      const own = replay.roots()
      const { header } = snapshot.link
      const { state, outbox } = header.executed.roots
      if (blockHashOf(header) !== block || own.state !== state || own.outbox !== outbox)
        return unknown(`${file} is not the snapshot that the genesis names`)
      sources.push({ snapshot, replay })
    } catch (error) {
      if (!(error instanceof FormatError) && !isSystemError(error)) throw error
      return unknown(`${file} cannot be read: ${error.message}`)
    }
  }
  const replays = sources.map(({ replay }) => replay)
  const snapshots = sources.map(({ snapshot }) => snapshot)
  for (const [shard, { escrows }] of snapshots.entries()) {
    const deposits = escrows.flatMap((escrow) => escrow.deposits)
    for (const { from, amount } of deposits) pay(replays, from, amount)
    for (const message of listUntakenMessages(shard, snapshots, findings)) {
      const { kind, from, to, amount } = message
      if (kind === messageKinds.fragment) findOwningReplay(replays, to).evm.inboxes.append(message)
      if (amount > 0n) pay(replays, kind === messageKinds.deposit ? from : to, amount)
    }
  }
  return { outcome: { kind: 'settled' }, replays }
}

function extractSnapshot(file: Buffer): Buffer {
  const reader = new ByteReader(file.subarray(GENESIS_AT))
  reader.sized(reader.left)
  reader.sized(reader.left)
  reader.u32()
  return file.subarray(file.length - reader.left)
}

function* listUntakenMessages(
  shard: number,
  snapshots: readonly Snapshot[],
  findings: FindingLog,
): Generator<Message> {
  for (const [other, channel] of must(snapshots[shard], 'a shard').channels.entries()) {
    if (channel === null) continue
    const { acknowledged, outSequence } = channel.pair
    const taken = must(snapshots[other]?.channels[shard], 'a channel has two ends').pair.inNext
    if (taken < acknowledged || taken > outSequence) {
      const message = `of the snapshots that it began with, that of shard ${other} has taken ${taken} messages of shard ${shard}, which keeps ${acknowledged} to ${outSequence}`
      findings.add({ code: 'cutUnsettled', shard: 0, message })
    }
    yield* [...channel.messages].slice(Math.max(0, taken - acknowledged)).map(decodeOutboxMessage)
  }
}

function pay(replays: readonly Replay[], address: string, amount: bigint): void {
  findOwningReplay(replays, address).accounts.findOrAdd(address).balance += amount
}

function findOwningReplay(replays: readonly Replay[], address: string): Replay {
  return must(replays[shardOf(address, replays.length)], 'an address has a shard')
}
