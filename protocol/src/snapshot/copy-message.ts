import type { ChangedRows, RowCursor } from '../ledger/changed-rows.ts'
import { SLOT_DEPTH } from '../ledger/state-tree.ts'
import { FormatError, type ByteReader } from '../primitives/byte-reader.ts'
import { ByteWriter } from '../primitives/byte-writer.ts'
import type { Hash } from '../primitives/hash.ts'
import type { SlotRange } from '../wire/committee.ts'
import { readEpochLink, writeEpochLink, type EpochLink } from '../wire/epoch-link.ts'

/** A standby's request for one page of the rows that an old shard has changed. */
export interface PageRequest {
  readonly kind: 'page'
  /** The slots whose accounts the standby inherits from this shard. */
  readonly slots: SlotRange
  /** The first height whose changes the standby lacks; 0 asks for every row. */
  readonly fromHeight: number
  readonly cursor: RowCursor
  /** The state root that the standby has. A request may wait while the shard has no final one. */
  readonly state: Hash
}

/** A request of `shardnet_fetchCopy`: for a page, or for the epoch link of a drain's last round. */
export type CopyRequest = PageRequest | { readonly kind: 'link' }

/** A page of an old shard's rows, with the values that they had after `height`. */
export interface CopyPage extends ChangedRows {
  readonly kind: 'page'
  readonly shard: number
  readonly height: number
  /** The state root after `height`, as the server claims it. */
  readonly state: Hash
  /** The nodes of the accounts' tree that cover all other slots, from left to right. */
  readonly outerNodes: readonly Hash[]
}

/** An old validator's answer to a `CopyRequest`; `none` if it has no such page or link yet. */
export type CopyAnswer =
  | { readonly kind: 'none' }
  | { readonly kind: 'link'; readonly link: EpochLink }
  | CopyPage

const TAGS = { none: 0, link: 1, page: 2 } as const

export function encodeCopyRequest(request: CopyRequest): Uint8Array {
  const writer = new ByteWriter().u8(TAGS[request.kind])
  if (request.kind === 'link') return writer.finish()
  const { slots, fromHeight, cursor, state } = request
  writer.u32(slots.first).u32(slots.end).u64(fromHeight)
  return writer.u32(cursor.accounts).u32(cursor.cells).hash(state).finish()
}

/** Reads a request of `shardnet_fetchCopy`. @throws {FormatError} if it is malformed. */
export function readCopyRequest(reader: ByteReader): CopyRequest {
  const tag = reader.u8()
  if (tag === TAGS.link) return { kind: 'link' }
  if (tag !== TAGS.page) throw new FormatError(`copy request ${tag}`)
  return {
    kind: 'page',
    slots: { first: reader.u32(), end: reader.u32() },
    fromHeight: reader.u64(),
    cursor: { accounts: reader.u32(), cells: reader.u32() },
    state: reader.hash(),
  }
}

/** Encodes an answer of `shardnet_fetchCopy`, as protocol/spec/snapshot-format.md defines it. */
export function encodeCopyAnswer(answer: CopyAnswer): Uint8Array {
  const writer = new ByteWriter().u8(TAGS[answer.kind])
  if (answer.kind === 'link') writeEpochLink(writer, answer.link)
  if (answer.kind !== 'page') return writer.finish()
  writer.u16(answer.shard).u64(answer.height).hash(answer.state)
  writer.list(answer.outerNodes, (to, node) => to.hash(node))
  writer.u32(answer.next.accounts).u32(answer.next.cells).u32(answer.rowsLeft)
  return writer.sized(answer.accounts).sized(answer.cells).finish()
}

/** Reads an answer of `shardnet_fetchCopy`. It verifies nothing, and a page's rows are views. */
export function readCopyAnswer(reader: ByteReader): CopyAnswer {
  const tag = reader.u8()
  if (tag === TAGS.none) return { kind: 'none' }
  if (tag === TAGS.link) return { kind: 'link', link: readEpochLink(reader) }
  if (tag !== TAGS.page) throw new FormatError(`copy answer ${tag}`)
  return {
    kind: 'page',
    shard: reader.u16(),
    height: reader.u64(),
    state: reader.hash(),
    outerNodes: reader.list(2 * SLOT_DEPTH, (from) => from.hash()),
    next: { accounts: reader.u32(), cells: reader.u32() },
    rowsLeft: reader.u32(),
    accounts: reader.sized(reader.left),
    cells: reader.sized(reader.left),
  }
}
