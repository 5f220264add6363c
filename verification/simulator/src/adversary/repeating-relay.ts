import type { Ledger } from '@shardnet/protocol/ledger'
import { encodePeerMessage } from '@shardnet/protocol/wire'
import { Frame } from '../world/frame.ts'

const REPEATED_MAX = 8

/**
 * The replay that ordering allows: a valid bundle with earlier messages in front of its own. The
 * node's relays seldom send one. Any other frame stays as it is. `ledger` is the sender's.
 */
export function withRepeatedMessages(frame: Frame, ledger: Ledger): Frame {
  const decoded = frame.decode()
  if (decoded.kind !== 'value' || decoded.value.kind !== 'import') return frame
  const { bundle } = decoded.value
  const { header, destination, first, count } = bundle
  if (count === 0 || header.shard !== ledger.parameters.shard) return frame
  const from = Math.max(ledger.acknowledgedOf(destination), first - REPEATED_MAX)
  if (from >= first) return frame
  const range = ledger.bundleRange(header.executed.height, destination, from, first + count - from)
  if (range === null) return frame
  const bytes = encodePeerMessage({ kind: 'import', bundle: { ...bundle, ...range } })
  return new Frame(bytes, frame.isDecodedOnce)
}
