import { ZERO_HASH, type Random } from '@shardnet/protocol/primitives'
import {
  bodyRootOf,
  drainRound,
  EMPTY_BODY,
  type BlockBody,
  type PeerMessage,
  type Proposal,
} from '@shardnet/protocol/wire'

/** Of a `state` message that brings a piece: its tag, and the last byte of the piece's number. */
const PIECE_TAG = 2
const PIECE_NUMBER_AT = 12

/** The answer that does most harm, whatever is true: all is open, pruned and unsigned. */
export function falseAnswerTo(message: PeerMessage): PeerMessage | null {
  if (message.kind === 'askEpochOpen') return { ...message, kind: 'epochOpen' }
  if (message.kind === 'askLastSigned')
    return { ...message, kind: 'lastSigned', vote: null, proposal: null, batch: null }
  return message.kind === 'fetchLink' ? { ...message, kind: 'gone' } : null
}

/**
 * A block with a wrong mark, the same for all receivers and right in all else but its signature:
 * a wrong epoch end, a closing block without its mark, or that mark in an open epoch, where it
 * would hold deadlines back. Null for the blocks that stay as they are.
 */
export function withWrongMark(proposal: Proposal): Proposal | null {
  const { header } = proposal
  const bodies = wrongBodiesOf(proposal)
  const body = bodies[header.timeMs % bodies.length]
  return body ? { ...proposal, body, header: { ...header, bodyRoot: bodyRootOf(body) } } : null
}

/** One of them is chosen; null leaves the block as it is. */
function wrongBodiesOf({ header, body }: Proposal): readonly (BlockBody | null)[] {
  const { mark } = body
  const closing: BlockBody = { ...body, mark: { kind: 'closing' } }
  if (mark === undefined) return [closing, ...Array.from({ length: 10 }, () => null)]
  if (mark.kind === 'closing') return [EMPTY_BODY, null]
  if (mark.kind === 'filler') return [null]
  return [
    { ...EMPTY_BODY, mark: { ...mark, previous: header.parentHash } },
    { ...EMPTY_BODY, mark: { ...mark, previous: ZERO_HASH } },
    { ...EMPTY_BODY, mark: { kind: 'filler', end: header.parentHash } },
    EMPTY_BODY,
    closing,
    null,
  ]
}

/**
 * A block with the true roots, whose header claims that the ledger is handed over, or denies it
 * where it is. Its signature is left as it was.
 */
export function withWrongDrain(proposal: Proposal): Proposal {
  const { header } = proposal
  const { roots } = header.executed
  const last = header.shard === 0 ? drainRound.decided : drainRound.drained
  const made = { attempt: 1, successor: header.parentHash, shards: 1, escrows: 0 }
  const round = roots.drain?.round === last ? drainRound.open : last
  const drain = { ...made, overfullShard: null, ...roots.drain, round }
  const executed = { ...header.executed, roots: { ...roots, drain } }
  return { ...proposal, header: { ...header, executed } }
}

/** A piece of a snapshot with a wrong row, or under another number; null for other messages. */
export function withWrongPiece(message: PeerMessage, random: Random): PeerMessage | null {
  if (message.kind !== 'state' || message.bytes[0] !== PIECE_TAG) return null
  const bytes = new Uint8Array(message.bytes)
  const at = random.pick([PIECE_NUMBER_AT, bytes.length - 1])
  bytes[at] = (bytes[at] ?? 0) ^ 1
  return { kind: 'state', bytes }
}
