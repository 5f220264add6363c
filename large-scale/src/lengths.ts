import { bundleBytesOf } from '@shardnet/protocol/consensus'
import {
  encodePeerMessage,
  type ImportBundle,
  type LogRecord,
  type PeerMessage,
} from '@shardnet/protocol/wire'

/** A record that has no body, about. */
const RECORD_BYTES = 256

/** Lengths of the messages that are most frequent, and have one length each. */
const fixedBytes: Partial<Record<PeerMessage['kind'], number>> = {}
const bytesOfShape = new Map<number, number>()
/** Hundreds of members may fetch the same bundle, one by one. */
const bytesOfImport = new WeakMap<ImportBundle, number>()

/** A message's length on the wire. */
export function bytesOf(message: PeerMessage): number {
  const { kind } = message
  if (kind === 'vote' || kind === 'batchAck' || kind === 'importAck')
    return (fixedBytes[kind] ??= encodePeerMessage(message).length)
  if (kind === 'acks') return bytesOfAcks(message)
  if (kind !== 'import') return encodePeerMessage(message).length
  const bytes = bytesOfImport.get(message.bundle) ?? encodePeerMessage(message).length
  bytesOfImport.set(message.bundle, bytes)
  return bytes
}

/** Encodes each shape once. */
function bytesOfAcks(message: Extract<PeerMessage, { kind: 'acks' }>): number {
  const shape = message.batches.length * 2 ** 8 + message.imports.length
  const bytes = bytesOfShape.get(shape) ?? encodePeerMessage(message).length
  bytesOfShape.set(shape, bytes)
  return bytes
}

/** A record's length in the log, about. */
export function bytesOfRecord(record: LogRecord): number {
  if (record.kind === 'import') return bundleBytesOf(record.bundle)
  return RECORD_BYTES + (record.kind === 'batch' ? record.body.length : 0)
}
