import { ACCUMULATOR_DEPTH, zeroNodeOf } from '../crossshard/accumulator.ts'
import { messageLeavesOf } from '../crossshard/message-leaf.ts'
import { parentsOf, widened } from '../crossshard/range-proof.ts'
import { ACCOUNT_ROW_BYTES, CELL_ROW_BYTES } from '../ledger/frozen-state.ts'
import { hashOfPlaces, readGroup } from '../ledger/escrow.ts'
import { bitCountOf } from '../ledger/stored-state.ts'
import { decodeWith, FormatError, type ByteReader } from '../primitives/byte-reader.ts'
import { ByteWriter } from '../primitives/byte-writer.ts'
import { bytesOfHash, HASH_BYTES, hashOfBytes, ZERO_HASH, type Hash } from '../primitives/hash.ts'
import type { PairState } from '../wire/import-bundle.ts'
import { OUTBOX_MESSAGE_BYTES } from '../wire/outbox-message.ts'
import { pieceBytesOf, type PieceContext } from './context.ts'
import { subtreeHashOf, type Work } from './subtree-hash.ts'

const KINDS = ['accounts', 'cells', 'messages', 'escrows'] as const
type PieceKind = (typeof KINDS)[number]

/** The size of one row of each kind of piece, in bytes. */
export const ROW_BYTES = {
  accounts: ACCOUNT_ROW_BYTES,
  cells: CELL_ROW_BYTES,
  messages: OUTBOX_MESSAGE_BYTES,
  /** Escrows differ in length, so a group of them is counted in bytes. */
  escrows: 1,
} as const

/** How the rows of a piece are hashed. */
export interface PieceShape {
  readonly kind: PieceKind
  /** Rows, at least 1. */
  readonly count: number
  /** The level of its node: the depth for accounts, 16 in a trie, the height for messages. */
  readonly level: number
  /** Acknowledged messages below its node, and their frontier; none for other kinds. */
  readonly skipped: number
  readonly frontier: readonly Hash[]
}

/** The rows below one node, by all that is needed to check them. */
export interface Piece extends PieceShape {
  readonly hash: Hash
}

/** An outbox without its messages. */
export interface PairSummary {
  readonly state: PairState
  readonly frontier: readonly Hash[]
}

/** The piece of one group of escrows. */
export function escrowsShapeOf(bytes: number): PieceShape {
  return { kind: 'escrows', count: bytes, level: 0, skipped: 0, frontier: [] }
}

/** Bytes of its rows. */
export function lengthOf({ kind, count }: PieceShape): number {
  return count * ROW_BYTES[kind]
}

export function rowsMaxOf(kind: PieceKind, context: PieceContext): number {
  return Math.max(1, Math.floor(pieceBytesOf(context) / ROW_BYTES[kind]))
}

/** The pieces of an outbox's unacknowledged messages, in order. */
export function* messageShapesOf(
  { state, frontier }: PairSummary,
  context: PieceContext,
): Iterable<PieceShape> {
  const level = 31 - Math.clz32(rowsMaxOf('messages', context))
  for (let first = state.acknowledged; first < state.outSequence;) {
    const skipped = first % 2 ** level
    const count = Math.min(2 ** level - skipped, state.outSequence - first)
    yield {
      kind: 'messages',
      count,
      level,
      skipped,
      frontier: frontier.slice(0, bitCountOf(skipped)),
    }
    first += count
  }
}

/**
 * The accumulator's node at height `to` above packed nodes of height `from`. The first of them is
 * above message `skipped`, the frontier covers what is left of that, and right of them is nothing.
 */
export function foldNodes(
  packed: Uint8Array,
  { skipped, frontier }: Pick<PieceShape, 'skipped' | 'frontier'>,
  from: number,
  to: number,
): Hash | null {
  let nodes = packed
  let used = bitCountOf(skipped % 2 ** from)
  for (let height = from; height < to; height++) {
    const lefts = (skipped >>> height) & 1
    const left = lefts === 1 ? bytesOfHash(frontier[used++] ?? ZERO_HASH) : null
    const right = (lefts + nodes.length / HASH_BYTES) % 2 === 1 ? zeroNodeOf(height) : null
    nodes = parentsOf(widened(nodes, left, right))
  }
  return nodes.length === HASH_BYTES ? hashOfBytes(nodes) : null
}

/** Hashes the rows of a piece; null when they cannot be a piece of this shape. */
export function* pieceHashOf(
  shape: PieceShape,
  rows: Uint8Array,
  { parameters }: PieceContext,
): Work<Hash | null> {
  if (rows.length !== lengthOf(shape)) return null
  if (shape.kind === 'escrows') {
    const group = decodeWith(rows, readGroup)
    yield rows.length / HASH_BYTES
    return group.kind === 'value' ? hashOfPlaces(group.value) : null
  }
  if (shape.kind !== 'messages')
    return yield* subtreeHashOf(shape.kind, shape.level, rows, parameters.hashRows)
  const leaves = messageLeavesOf(rows, parameters.hashRows)
  yield 4 * shape.count
  return foldNodes(leaves, shape, 0, shape.level)
}

/** Whether the rows hash to the piece's hash, which only one string of bytes does. */
export function isPiece(piece: Piece, rows: Uint8Array, context: PieceContext): boolean {
  const work = pieceHashOf(piece, rows, context)
  let step = work.next()
  while (step.done !== true) step = work.next()
  return step.value === piece.hash
}

/** Encodes a piece's shape and hash. Equal bytes stand for equal rows, in whichever epoch. */
export function encodePiece({ kind, count, level, skipped, frontier, hash }: Piece): Uint8Array {
  const writer = new ByteWriter().u8(KINDS.indexOf(kind)).u32(count).u8(level).u32(skipped)
  return writer
    .list(frontier, (to, node) => to.hash(node))
    .hash(hash)
    .finish()
}

export function readPiece(reader: ByteReader): Piece {
  const [kind, count, level, skipped] = [
    KINDS[reader.u8()],
    reader.u32(),
    reader.u8(),
    reader.u32(),
  ]
  if (kind === undefined || count === 0 || level > ACCUMULATOR_DEPTH)
    throw new FormatError('no piece has this shape')
  return {
    kind,
    count,
    level,
    skipped,
    frontier: readFrontier(reader, skipped),
    hash: reader.hash(),
  }
}

/** One hash for each set bit of the boundary. */
export function readFrontier(reader: ByteReader, boundary: number): Hash[] {
  const frontier = reader.list(ACCUMULATOR_DEPTH, (from) => from.hash())
  if (frontier.length !== bitCountOf(boundary))
    throw new FormatError('a frontier has another length')
  return frontier
}
