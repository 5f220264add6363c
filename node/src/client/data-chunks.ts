/**
 * Cuts a validator's files into chunks, so that a safety check needs only one copy of what all
 * validators of a shard have alike: batches, imports and the rows of snapshots. Such a chunk is
 * called shared. A validator sends only the hash of one that the check says it has
 * (protocol/spec/log-format.md). The check puts the files together again byte for byte, so where
 * the cuts are decides nothing but the size of a copy.
 */
import { hash } from 'node:crypto'

interface FullChunk {
  readonly kind: 'own' | 'shared'
  readonly bytes: Buffer
}

/** A range of a file: its bytes, or the SHA-256 of bytes that were left out. */
export type Chunk =
  | FullChunk
  | { readonly kind: 'omitted'; readonly length: number; readonly hash: Buffer }

/** Returns exactly the next `length` bytes of a stream. */
type Take = (length: number) => Promise<Buffer>

/** The bytes of a hash by which a request names a chunk that it has. */
const KNOWN_BYTES = 8
/** Maximum size of a request's list of chunks. Those that do not fit are sent again. */
export const KNOWN_BYTES_MAX = 16 * 2 ** 20
const CHUNK_BYTES_MAX = 16 * 2 ** 20
const PLAIN_CHUNK_BYTES = 2 ** 18
const KINDS = ['own', 'shared', 'omitted'] as const
const FRAME_HEADER_BYTES = 5
const HASH_BYTES = 32

const SEGMENT_HEADER_BYTES = 64
const GROUP_HEADER_BYTES = 24
const RECORD_HEADER_BYTES = 8
/** The tags of the log records `batch` and `import`. */
const SHARED_TAGS = new Set([2, 3])

/** Reads a stream in ranges of given lengths. */
export function createTake(stream: AsyncIterable<Buffer>): Take {
  const source = stream[Symbol.asyncIterator]()
  let rest: Buffer = Buffer.alloc(0)
  return async (length) => {
    const parts = [rest]
    for (let have = rest.length; have < length;) {
      const next = await source.next()
      if (next.done === true) throw new Error('the answer ended early')
      parts.push(next.value)
      have += next.value.length
    }
    const all = parts.length === 1 ? rest : Buffer.concat(parts)
    rest = all.subarray(length)
    return all.subarray(0, length)
  }
}

/** Cuts the next `bytes` of a stream, which are the file `name` of a data folder, into chunks. */
export async function* cutFile(name: string, bytes: number, take: Take): AsyncGenerator<FullChunk> {
  const left = { bytes }
  const next = (length: number) => {
    const taken = Math.min(length, left.bytes)
    left.bytes -= taken
    return take(taken)
  }
  if (name.startsWith('log/') && bytes > 0) {
    yield { kind: 'own', bytes: await next(SEGMENT_HEADER_BYTES) }
    while (left.bytes >= GROUP_HEADER_BYTES) {
      const header = await next(GROUP_HEADER_BYTES)
      const length = header.readUInt32BE(12)
      yield { kind: 'own', bytes: header }
      if (length === 0 || length > CHUNK_BYTES_MAX) break
      yield* cutRecords(await next(length))
    }
  }
  const kind = name.startsWith('snapshot/') ? 'shared' : 'own'
  while (left.bytes > 0) yield { kind, bytes: await next(PLAIN_CHUNK_BYTES) }
}

function* cutRecords(payload: Buffer): Generator<FullChunk> {
  let from = 0
  for (let at = 0, end = 0; at + RECORD_HEADER_BYTES < payload.length; at = end) {
    end = at + RECORD_HEADER_BYTES + payload.readUInt32BE(at)
    if (!SHARED_TAGS.has(payload.readUInt8(at + RECORD_HEADER_BYTES))) continue
    if (from < at) yield { kind: 'own', bytes: payload.subarray(from, at) }
    yield { kind: 'shared', bytes: payload.subarray(at, end) }
    from = end
  }
  if (from < payload.length) yield { kind: 'own', bytes: payload.subarray(from) }
}

/** Encodes the body of a request: the beginnings of these hashes in hexadecimal, ascending. */
export function encodeKnownChunks(hashes: Iterable<string>): Buffer {
  const beginnings = Array.from(hashes, (one) => one.slice(0, 2 * KNOWN_BYTES)).sort()
  return Buffer.from(beginnings.join(''), 'hex').subarray(0, KNOWN_BYTES_MAX)
}

/** Encodes a chunk as a frame of the answer, without its bytes if the request has named it. */
export function encodeChunk({ kind, bytes }: FullChunk, known: Buffer): readonly Buffer[] {
  const digest = kind === 'shared' ? hash('sha256', bytes, 'buffer') : null
  const isOmitted = digest !== null && isKnown(digest, known)
  const header = Buffer.of(KINDS.indexOf(isOmitted ? 'omitted' : kind), 0, 0, 0, 0)
  header.writeUInt32BE(bytes.length, 1)
  return [header, isOmitted ? digest : bytes]
}

function isKnown(digest: Buffer, known: Buffer): boolean {
  let low = 0
  let high = Math.floor(known.length / KNOWN_BYTES)
  while (low < high) {
    const middle = (low + high) >> 1
    const at = middle * KNOWN_BYTES
    const order = digest.compare(known, at, at + KNOWN_BYTES, 0, KNOWN_BYTES)
    if (order === 0) return true
    if (order < 0) high = middle
    else low = middle + 1
  }
  return false
}

/**
 * Decodes the frames of a file that has so many bytes.
 * @throws Error if they are malformed, or exceed the file.
 */
export async function* decodeChunks(bytes: number, take: Take): AsyncGenerator<Chunk> {
  for (let left = bytes; left > 0;) {
    const header = await take(FRAME_HEADER_BYTES)
    const kind = KINDS[header.readUInt8(0)]
    const length = header.readUInt32BE(1)
    if (kind === undefined || length === 0 || length > Math.min(left, CHUNK_BYTES_MAX))
      throw new Error('the answer has a malformed chunk')
    left -= length
    if (kind === 'omitted') yield { kind, length, hash: await take(HASH_BYTES) }
    else yield { kind, bytes: await take(length) }
  }
}
