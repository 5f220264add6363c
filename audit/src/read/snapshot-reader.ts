import { basename } from 'node:path'
import { crc32 } from 'node:zlib'
import { ByteReader, FormatError } from '@shardnet/protocol/primitives'
import { readEpochLink, readPairState, type EpochLink } from '@shardnet/protocol/wire'
import { readDataFile } from './data-file.ts'
import type { ShardRules } from '../formats/network.ts'
import { sha256Of } from '../formats/own-hash.ts'
import { GROUP_PLACES, readEscrow, type Escrow } from '../replay/escrows.ts'
import type { ReplayState } from '../replay/replay.ts'

const FORMAT_VERSION = 4
const HEAD_BYTES = 68
const FOOT_BYTES = 8
const ROW_BYTES = { account: 56, cell: 161, message: 96 }
const OTHER_EPOCH = 'the file name, the header and the link name different epochs'

/** The unverified contents of a snapshot file. */
export interface Snapshot extends ReplayState {
  readonly link: EpochLink
  /**
   * A digest of a snapshot's state, which is equal for files that differ only in the proof of their
   * epoch link.
   */
  readonly digest: string
}

/**
 * Reads a snapshot file as protocol/spec/snapshot-format.md describes it; shares no code with the
 * writer. Of the manifest it reads only the pairs and the lengths of the escrows' groups: the rows
 * are hashed anew.
 * @throws FormatError when it is no snapshot of this shard, and errors of the file system.
 */
export function loadSnapshot(file: string, rules: ShardRules): Snapshot {
  const snapshot = parseSnapshot(readDataFile(file), rules)
  if (Number.parseInt(basename(file), 10) === snapshot.link.header.epoch + 1) return snapshot
  throw new FormatError(OTHER_EPOCH)
}

/** Parses the bytes of a snapshot file; see {@link loadSnapshot}. */
export function parseSnapshot(bytes: Buffer, rules: ShardRules): Snapshot {
  const { epoch, ...counts } = readHead(bytes, rules)
  const footAt = bytes.length - FOOT_BYTES
  const linkAt = footAt - bytes.readUInt32BE(footAt)
  const trailer = bytes.subarray(linkAt, footAt)
  if (linkAt < HEAD_BYTES || crc32(trailer) !== bytes.readUInt32BE(footAt + 4))
    throw new FormatError('the checksum of the footer is wrong')
  const parts = new ByteReader(trailer)
  const link = readEpochLink(new ByteReader(parts.sized(parts.left)))
  if (link.header.epoch + 1 !== epoch) throw new FormatError(OTHER_EPOCH)
  const manifest = parts.sized(parts.left)
  const rows = new ByteReader(bytes.subarray(HEAD_BYTES, linkAt))
  const top = new ByteReader(manifest)
  const pairs = readPairs(top, rules)
  const escrows = readEscrows(top, rows, rules)
  const accounts = take(rows, counts.accounts * ROW_BYTES.account)
  const cells = take(rows, counts.cells * ROW_BYTES.cell)
  const channels = readChannels(pairs, rows)
  if (rows.left > 0) throw new FormatError(`${rows.left} extra bytes follow the messages`)
  const digest = Buffer.concat([bytes.subarray(0, linkAt), manifest].map(sha256Of)).toString('hex')
  return {
    link,
    digest,
    height: link.header.height,
    result: link.header.executed.roots.result,
    accounts: iterateRows(accounts, ROW_BYTES.account),
    cells: iterateRows(cells, ROW_BYTES.cell),
    escrows,
    channels,
  }
}

/** Reads the shard from a snapshot file's header. @throws as {@link loadSnapshot} */
export function readSnapshotShard(file: string): number {
  return new ByteReader(readDataFile(file).subarray(12)).u16()
}

function readHead(bytes: Buffer, { shard, shards, networkId }: ShardRules) {
  if (bytes.length < HEAD_BYTES + FOOT_BYTES || bytes.toString('latin1', 0, 8) !== 'shardsnp')
    throw new FormatError('the file is not a snapshot')
  if (bytes.readUInt32BE(64) !== crc32(bytes.subarray(0, 64)))
    throw new FormatError('the checksum of the header is wrong')
  const head = new ByteReader(bytes.subarray(8))
  const version = head.u32()
  if (version !== FORMAT_VERSION)
    throw new FormatError(`snapshot format version ${version} is not supported`)
  if (head.u16() !== shard || head.u16() !== shards || head.hash() !== networkId)
    throw new FormatError('it belongs to another shard or network')
  return { epoch: head.u64(), accounts: head.u32(), cells: head.u32() }
}

function readPairs(manifest: ByteReader, rules: ShardRules) {
  return Array.from({ length: rules.shards }, (_, other) => {
    if (other === rules.shard) return null
    return { pair: readPairState(manifest), frontier: manifest.list(32, (from) => from.copy(32)) }
  })
}

function readEscrows(manifest: ByteReader, rows: ByteReader, rules: ShardRules): Escrow[] {
  const lengths = manifest.list(rules.escrowsMax / GROUP_PLACES, (from) => {
    const length = from.u32()
    if (length > 0) from.hash()
    return length
  })
  const escrows: Escrow[] = []
  for (const [group, length] of lengths.entries()) {
    if (length === 0) continue
    const places = new ByteReader(take(rows, length))
    for (let at = 0; at < GROUP_PLACES; at++) {
      const bytes = take(places, places.u16())
      if (bytes.length > 0) escrows.push(readEscrow(group * GROUP_PLACES + at, bytes))
    }
    if (places.left > 0)
      throw new FormatError(`${places.left} extra bytes follow group ${group} of escrows`)
  }
  return escrows
}

function readChannels(
  pairs: ReturnType<typeof readPairs>,
  rows: ByteReader,
): ReplayState['channels'] {
  return pairs.map((one, other) => {
    if (one === null) return null
    const { pair, frontier } = one
    const count = pair.outSequence - pair.acknowledged
    if (count < 0) throw new FormatError(`shard ${other} acknowledged more than was sent`)
    const messages = iterateRows(take(rows, count * ROW_BYTES.message), ROW_BYTES.message)
    return { pair, frontier, messages }
  })
}

function take(reader: ByteReader, length: number): Buffer {
  const { buffer, byteOffset } = reader.raw(length)
  return Buffer.from(buffer, byteOffset, length)
}

/**
 * Iterates lazily over the fixed-size rows of a snapshot, as views, since there may be millions.
 */
function iterateRows(bytes: Buffer, rowBytes: number): Iterable<Buffer> {
  return {
    *[Symbol.iterator]() {
      for (let at = 0; at < bytes.length; at += rowBytes) yield bytes.subarray(at, at + rowBytes)
    },
  }
}
