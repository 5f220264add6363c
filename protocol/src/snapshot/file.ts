/**
 * A snapshot is a shard's state after an epoch end, with the epoch link that proves it. Validators
 * prune their logs behind snapshots, and one that is too far behind fetches a snapshot from peers
 * that it does not trust. If only the whole state could be checked against its root, one wrong byte
 * would waste the download, and would not show who sent it.
 *
 * So the state is cut into pieces, each with the rows below one node of its Merkle trees
 * (`piece.ts`, `subtree-hash.ts`). The manifest is the top of those trees, and hashes to the roots
 * in the link (`manifest.ts`). Each piece can then be verified alone. The manifest lists the pieces
 * in advance, so a server needs no inner hashes and a download no round trip for each level. A
 * state has one valid cut, so peers with the same state offer the same pieces.
 *
 * This file has the layout: a head, the pieces, and a tail with link, manifest and checksums
 * (protocol/spec/snapshot-format.md). `draft.ts` cuts a frozen ledger in short steps, and
 * `read-snapshot.ts` verifies a file and builds its ledger. `join.ts` fetches a snapshot, and
 * `state-server.ts` answers it. `early-copy.ts` and `inheritance.ts` tell how a new network begins
 * with the state of another. Nothing here does I/O; `node/src/host/snapshot` has the files and
 * timers.
 */
import type { Checksum } from '../log/format.ts'
import { ByteReader, decodeWith, FormatError, type Decoded } from '../primitives/byte-reader.ts'
import { ByteWriter } from '../primitives/byte-writer.ts'
import { asciiBytes, equalBytes, joinBytes } from '../primitives/bytes.ts'
import type { Hash } from '../primitives/hash.ts'
import { readEpochLink, writeEpochLink, type EpochLink } from '../wire/epoch-link.ts'
import { createDamagedSnapshotError, SnapshotError, type SnapshotContext } from './context.ts'
import { parseSnapshotManifest, type Manifest } from './manifest.ts'
import { computeSnapshotPieceBytes, type Piece } from './piece.ts'

/** Length of the fixed header of a snapshot file. */
export const SNAPSHOT_HEAD_BYTES = 68
const MAGIC = asciiBytes('shardsnp')
const FORMAT = 4
const FOOT_BYTES = 8
/**
 * The maximum size of a snapshot file's tail, so that a damaged footer cannot make a server read
 * the whole file.
 */
const TAIL_BYTES_MAX = 16 * 2 ** 20

/** A snapshot file that is yet to be written. */
export interface SnapshotDraft {
  readonly epoch: number
  /** An upper bound on the file's size. */
  readonly bytesMax: number
  /**
   * The snapshot file's bytes in order. Each chunk takes a few ms, owns its memory and may be
   * empty.
   */
  readonly chunks: Iterable<Uint8Array>
}

interface SnapshotHead {
  readonly shard: number
  readonly shards: number
  readonly networkId: Hash
  readonly epoch: number
  readonly accounts: number
  readonly cells: number
}

/** A snapshot file by its epoch and length. */
export interface SnapshotFile {
  readonly epoch: number
  readonly bytes: number
}

/** A computation that yields the ranges of snapshot files that it needs, and takes their bytes. */
export type FileReads<T> = Generator<
  { readonly epoch: number; readonly offset: number; readonly length: number },
  T,
  Uint8Array
>

/**
 * The index of a snapshot file: everything but its rows. The manifest fits the link, whose
 * certificate is not checked.
 */
export interface FileIndex {
  readonly link: EpochLink
  readonly manifest: Manifest
  readonly entries: readonly {
    readonly piece: Piece
    readonly offset: number
    readonly checksum: number
  }[]
}

/** The contents from which a snapshot file is written. */
interface FileContent {
  readonly link: EpochLink
  readonly accounts: number
  readonly cells: number
  /** An upper bound on the size of a snapshot file's rows, manifest and checksums. */
  readonly bytesMax: number
  /** Yields the rows of each snapshot piece, or no bytes for a pause; returns the manifest. */
  pieces(): Generator<Uint8Array, Uint8Array, undefined>
}

export function createSnapshotDraft(content: FileContent, context: SnapshotContext): SnapshotDraft {
  const writer = new ByteWriter()
  writeEpochLink(writer, content.link)
  const link = writer.finish()
  return {
    epoch: content.link.header.epoch + 1,
    bytesMax: SNAPSHOT_HEAD_BYTES + content.bytesMax + 4 + link.length + 4 + FOOT_BYTES,
    chunks: { [Symbol.iterator]: () => generateChunks(content, link, context) },
  }
}

function* generateChunks(
  content: FileContent,
  link: Uint8Array,
  { parameters, checksum }: SnapshotContext,
): Generator<Uint8Array> {
  const writer = new ByteWriter()
    .raw(MAGIC)
    .u32(FORMAT)
    .u16(parameters.shard)
    .u16(parameters.shards)
  writer.hash(parameters.networkId).u64(content.link.header.epoch + 1)
  const head = writer.u32(content.accounts).u32(content.cells).finish()
  yield joinBytes([head, new ByteWriter().u32(checksum(head)).finish()])
  const checksums = new ByteWriter()
  const pieces = content.pieces()
  let step = pieces.next()
  for (; step.done !== true; step = pieces.next()) {
    if (step.value.length > 0) checksums.u32(checksum(step.value))
    yield step.value
  }
  const tail = new ByteWriter().sized(link).sized(step.value).raw(checksums.finish()).finish()
  yield joinBytes([tail, new ByteWriter().u32(tail.length).u32(checksum(tail)).finish()])
}

/**
 * Parses a snapshot file's header from its first `SNAPSHOT_HEAD_BYTES`, without verifying it.
 * @throws SnapshotError `damaged` or `newerFormat`.
 */
export function readSnapshotHead(front: Uint8Array, checksum: Checksum): SnapshotHead {
  const read = (reader: ByteReader): SnapshotHead => {
    if (!equalBytes(front.subarray(0, MAGIC.length), MAGIC))
      throw new FormatError('it does not begin like a snapshot')
    const head = reader.raw(SNAPSHOT_HEAD_BYTES - 4)
    if (checksum(head) !== reader.u32()) throw new FormatError('its head has another checksum')
    const from = new ByteReader(head.subarray(MAGIC.length))
    const format = from.u32()
    if (format > FORMAT)
      throw new SnapshotError(
        'newerFormat',
        `the snapshot has format ${format}, and this program reads only format ${FORMAT}`,
      )
    if (format < FORMAT) throw new FormatError(`it has the older format ${format}`)
    return {
      shard: from.u16(),
      shards: from.u16(),
      networkId: from.hash(),
      epoch: from.u64(),
      accounts: from.u32(),
      cells: from.u32(),
    }
  }
  return unwrapDecoded(decodeWith(front.subarray(0, SNAPSHOT_HEAD_BYTES), read))
}

/**
 * Reads and checks a snapshot file's header and tail, and returns its index.
 * @throws SnapshotError
 */
export function* readSnapshotFileIndex(
  file: SnapshotFile,
  context: SnapshotContext,
): FileReads<FileIndex> {
  const { epoch, bytes } = file
  // Read before any refusal, because the reads tell the caller which file is damaged.
  const front = yield { epoch, offset: 0, length: Math.min(bytes, SNAPSHOT_HEAD_BYTES) }
  if (bytes < SNAPSHOT_HEAD_BYTES + FOOT_BYTES)
    throw createDamagedSnapshotError('it ends too early')
  const head = readSnapshotHead(front, context.checksum)
  refuseForeign(head, context)
  const foot = yield { epoch, offset: bytes - FOOT_BYTES, length: FOOT_BYTES }
  const { length, checksum } = unwrapDecoded(
    decodeWith(foot, (from) => ({ length: from.u32(), checksum: from.u32() })),
  )
  const offset = bytes - FOOT_BYTES - length
  if (offset < SNAPSHOT_HEAD_BYTES || length > TAIL_BYTES_MAX)
    throw createDamagedSnapshotError('it does not end like a snapshot')
  const tail = new Uint8Array(yield { epoch, offset, length })
  if (context.checksum(tail) !== checksum)
    throw createDamagedSnapshotError('its end has another checksum')
  const index = unwrapDecoded(decodeWith(tail, (reader) => readTail(reader, context)))
  if (head.epoch !== epoch || index.link.header.epoch + 1 !== epoch)
    throw createDamagedSnapshotError(`it is not of epoch ${epoch}`)
  const { accounts, cells, rowBytes } = index.manifest
  if (
    accounts !== head.accounts ||
    cells !== head.cells ||
    SNAPSHOT_HEAD_BYTES + rowBytes !== offset
  )
    throw createDamagedSnapshotError('it has other rows than its manifest counts')
  return index
}

export function createUnprovedSnapshotError(reason: string): SnapshotError {
  return new SnapshotError('unproved', `the snapshot is not proved by its epoch link: ${reason}`)
}

function refuseForeign(head: SnapshotHead, { parameters }: SnapshotContext): void {
  const { networkId, shard, shards } = parameters
  if (head.networkId !== networkId)
    throw new SnapshotError(
      'otherNetwork',
      `the snapshot is of network ${head.networkId}, not of ${networkId}`,
    )
  if (head.shard !== shard || head.shards !== shards)
    throw new SnapshotError(
      'otherShard',
      `the snapshot is of shard ${head.shard} of ${head.shards}, not of shard ${shard} of ${shards}`,
    )
}

function readTail(reader: ByteReader, context: SnapshotContext): FileIndex {
  const link = unwrapDecoded(decodeWith(reader.sized(reader.left), readEpochLink))
  const manifest = parseSnapshotManifest(
    reader.sized(reader.left),
    link.header.executed.roots,
    context,
  )
  if (manifest.kind === 'malformed') throw createUnprovedSnapshotError(manifest.reason)
  let end = SNAPSHOT_HEAD_BYTES
  const entries = manifest.value.pieces.map((piece) => {
    const offset = end
    end += computeSnapshotPieceBytes(piece)
    return { piece, offset, checksum: reader.u32() }
  })
  return { link, manifest: manifest.value, entries }
}

function unwrapDecoded<T>(decoded: Decoded<T>): T {
  if (decoded.kind === 'malformed') throw createDamagedSnapshotError(decoded.reason)
  return decoded.value
}
