import { estimateBundleBytes } from '@shardnet/protocol/consensus'
import {
  encodePeerMessage,
  type ImportBundle,
  type LogRecord,
  type PeerMessage,
} from '@shardnet/protocol/wire'

/** The approximate length of a log record without a body. */
const RECORD_BYTES = 256

/** Cached lengths of the most frequent kinds of message, each of which has a fixed length. */
const fixedBytes: Partial<Record<PeerMessage['kind'], number>> = {}
const bytesOfShape = new Map<number, number>()
/** Cached message lengths by bundle, since hundreds of members may fetch the same bundle. */
const bytesOfImport = new WeakMap<ImportBundle, number>()

/** Returns a message's length on the wire, in bytes. */
export function measureMessageBytes(message: PeerMessage): number {
  const { kind } = message
  if (kind === 'vote' || kind === 'batchAck' || kind === 'importAck')
    return (fixedBytes[kind] ??= encodePeerMessage(message).length)
  if (kind === 'acks') return measureAcks(message)
  if (kind !== 'import') return encodePeerMessage(message).length
  const bytes = bytesOfImport.get(message.bundle) ?? encodePeerMessage(message).length
  bytesOfImport.set(message.bundle, bytes)
  return bytes
}

/** Returns the length of an `acks` message, cached by its numbers of batches and imports. */
function measureAcks(message: Extract<PeerMessage, { kind: 'acks' }>): number {
  const shape = message.batches.length * 2 ** 8 + message.imports.length
  const bytes = bytesOfShape.get(shape) ?? encodePeerMessage(message).length
  bytesOfShape.set(shape, bytes)
  return bytes
}

/** Estimates a record's length in the log, in bytes. */
export function estimateRecordBytes(record: LogRecord): number {
  if (record.kind === 'import') return estimateBundleBytes(record.bundle)
  return RECORD_BYTES + (record.kind === 'batch' ? record.body.length : 0)
}
