import { AccountTable } from '../ledger/account-table.ts'
import { CellTable } from '../ledger/cell-table.ts'
import { CellTree } from '../ledger/cell-tree.ts'
import { FIRST_ROWS, packChangedRows } from '../ledger/changed-rows.ts'
import { addAccountRows, addCellRows, KEY_BYTES } from '../ledger/frozen-state.ts'
import { NO_ROW, type KeyTable } from '../ledger/key-table.ts'
import { computeStateRoot } from '../ledger/key-walk.ts'
import type { Ledger } from '../ledger/ledger.ts'
import { StateTree } from '../ledger/state-tree.ts'
import { decodeWith } from '../primitives/byte-reader.ts'
import { must } from '../primitives/errors.ts'
import type { Hash } from '../primitives/hash.ts'
import type { KeyedHash } from '../primitives/keyed-hash.ts'
import { CELL_VALUE_BYTES_MAX } from '../wire/cell-form.ts'
import { computeSlotRange, type SlotRange } from '../wire/committee.ts'
import { checkEpochLink, type EpochLink } from '../wire/epoch-link.ts'
import { arenaOf, readAmount } from '../wire/transaction.ts'
import { createDamagedSnapshotError, resolveSnapshotPieceBytes } from './context.ts'
import { encodeCopyAnswer, readCopyAnswer, type CopyPage } from './copy-message.ts'
import { createUnprovedSnapshotError } from './file.ts'
import {
  createFirstLedger,
  isHandoverDecision,
  listSourceShards,
  matchesHandoverDecision,
  selectOwnRows,
  type InheritanceContext,
} from './inherit-ledger.ts'
import { ROW_BYTES } from './piece.ts'
import type { TreeKind } from './subtree-hash.ts'

/** The certificates that an inherited state is checked against. */
export interface HandoverProof {
  /** An epoch link of the predecessor's shard 0 that shows its decision for the successor. */
  readonly decision: EpochLink
  /** A link of that attempt from each shard of `listSourceShards`, in that order. */
  readonly links: readonly EpochLink[]
}

/** A finished copy as a standby stores it: its encoded pages in order, and their proof. */
export interface CopiedFiles extends HandoverProof {
  readonly pages: readonly Uint8Array[]
}

/** What it takes, besides the inherited accounts, to compute the state root of one old shard. */
interface Mirror {
  readonly slots: SlotRange
  /** All cells of the old shard: they form one trie, in which a slot has no subtree. */
  readonly cells: CellTable
  readonly cellTree: CellTree
  /** The newest page without its rows; null before the first. */
  head: Pick<CopyPage, 'height' | 'state' | 'outerNodes'> | null
}

/**
 * The tables and Merkle trees of a successor's shard while they are copied, page by page. They are
 * unverified until `computeOldRoot` gives a certified root for each old shard. The accounts' tree
 * has the same nodes above a slot in every layout, so one tree serves the old roots and the new.
 */
export class LedgerCopy {
  readonly #context: InheritanceContext
  readonly #accounts: AccountTable
  readonly #cells: CellTable
  readonly #tree: StateTree
  readonly #cellTree: CellTree
  readonly #mirrors = new Map<number, Mirror>()

  constructor(context: InheritanceContext, hash: KeyedHash) {
    const { parameters } = context
    this.#context = context
    this.#accounts = new AccountTable(hash, parameters.accountsMax)
    this.#cells = new CellTable(hash, parameters)
    this.#tree = new StateTree(parameters, this.#accounts)
    this.#cellTree = new CellTree(this.#cells, parameters.hashRows)
    for (const shard of listSourceShards(context)) {
      const cells = new CellTable(hash, parameters)
      const cellTree = new CellTree(cells, parameters.hashRows)
      this.#mirrors.set(shard, {
        slots: findSharedSlots(context, shard),
        cells,
        cellTree,
        head: null,
      })
    }
  }

  /** The size of the rows that {@link LedgerCopy.pages} yields. */
  get rowBytes(): number {
    const cells = this.#mirrors.values().reduce((sum, { cells: { count } }) => sum + count, 0)
    return this.#accounts.count * ROW_BYTES.accounts + cells * ROW_BYTES.cells
  }

  /**
   * Writes a page's rows over those with the same keys, and hashes their paths. Returns false, and
   * changes nothing, if the rows are malformed or do not fit.
   */
  apply(page: CopyPage): boolean {
    const mirror = this.#mirrors.get(page.shard)
    if (mirror === undefined || !isWellFormed(page, mirror.slots)) return false
    const ownCells = selectOwnRows(page.cells, 'cells', this.#context.parameters)
    if (!hasRoom(this.#accounts, page.accounts, 'accounts', this.#accounts.freeRows)) return false
    if (!hasRoom(mirror.cells, page.cells, 'cells', mirror.cells.freeRows)) return false
    if (!hasRoom(this.#cells, ownCells, 'cells', this.#cells.clientPlaces)) return false
    addAccountRows(this.#accounts, page.accounts)
    // mutant: dropped-copied-cells
    addCellRows(this.#cells, ownCells)
    addCellRows(mirror.cells, page.cells)
    for (const tree of [this.#tree, this.#cellTree, mirror.cellTree]) tree.update()
    for (const table of [this.#accounts, this.#cells, mirror.cells]) table.beginBlock()
    mirror.head = { height: page.height, state: page.state, outerNodes: page.outerNodes }
    return true
  }

  /** Computes an old shard's state root from the copy; null without a usable page of it. */
  computeOldRoot(shard: number): Hash | null {
    const { slots, head, cellTree } = must(this.#mirrors.get(shard), 'the shard is a source')
    const accounts = head && this.#tree.computeRootBetween(slots, head.outerNodes)
    return accounts && computeStateRoot(accounts, cellTree.root())
  }

  /** Yields encoded pages that rebuild this copy, with each row once. */
  *pages(): Generator<Uint8Array, void, void> {
    const pageBytes = resolveSnapshotPieceBytes(this.#context)
    for (const [shard, { slots, cells, head }] of this.#mirrors) {
      if (head === null) continue
      const query = { slots, blocks: Infinity, pageBytes }
      for (let cursor = FIRST_ROWS, isLast = false; !isLast;) {
        const rows = packChangedRows({ accounts: this.#accounts, cells }, { ...query, cursor })
        yield encodeCopyAnswer({ kind: 'page', shard, ...head, ...rows })
        cursor = rows.next
        isLast = rows.rowsLeft === 0
      }
    }
  }

  /**
   * Turns the copy into the ledger at height 0, without hashing a row again. The caller has checked
   * the roots, and applies no further page.
   * @throws SnapshotError when the shard has no room for its fee account.
   */
  finish(): Ledger {
    const trees = { accounts: this.#tree, cells: this.#cellTree }
    const parts = { accounts: this.#accounts, cells: this.#cells, trees }
    return createFirstLedger(parts, this.#context.parameters)
  }
}

/** The slots that this shard of the successor takes from one shard of the predecessor. */
export function findSharedSlots(
  { parameters, predecessor }: InheritanceContext,
  source: number,
): SlotRange {
  const own = computeSlotRange(parameters.shard, parameters.shards)
  const old = computeSlotRange(source, predecessor.committees.length)
  return { first: Math.max(own.first, old.first), end: Math.min(own.end, old.end) }
}

/** Whether a link proves the state that an old shard had when the resharding was decided. */
export function isFinalLink(
  link: EpochLink,
  shard: number,
  decision: EpochLink,
  { predecessor }: InheritanceContext,
): boolean {
  // mutant: unchecked-final-link
  return (
    matchesHandoverDecision(link, decision) && checkEpochLink(link, shard, predecessor) === null
  )
}

/**
 * Builds the ledger at height 0 from a stored copy, as `inheritLedger` does from snapshots.
 * @throws SnapshotError when the pages are damaged, or do not give the certified roots.
 */
export function restoreCopiedLedger(
  { decision, links, pages }: CopiedFiles,
  context: InheritanceContext,
  hash: KeyedHash,
): Ledger {
  if (!isHandoverDecision(decision, context))
    throw createUnprovedSnapshotError('no decision names this network')
  const copy = new LedgerCopy(context, hash)
  for (const bytes of pages) {
    const page = decodeWith(bytes, readCopyAnswer)
    if (page.kind === 'malformed' || page.value.kind !== 'page' || !copy.apply(page.value))
      throw createDamagedSnapshotError('a page of the copy is malformed')
  }
  for (const [at, shard] of listSourceShards(context).entries()) {
    const link = links[at]
    if (link === undefined || !isFinalLink(link, shard, decision, context))
      throw createUnprovedSnapshotError('it is not of the decided attempt')
    if (copy.computeOldRoot(shard) !== link.header.executed.roots.state)
      throw createUnprovedSnapshotError(`the copy of shard ${shard} has another root`)
  }
  return copy.finish()
}

function isWellFormed({ accounts, cells }: CopyPage, { first, end }: SlotRange): boolean {
  if (accounts.length % ROW_BYTES.accounts !== 0) return false
  if (cells.length % ROW_BYTES.cells !== 0) return false
  const arena = arenaOf(accounts)
  for (let at = 0; at < accounts.length; at += ROW_BYTES.accounts) {
    const slot = arena.view.getUint16(at)
    // No old root covers an account of another slot.
    if (slot < first || slot >= end) return false
    // A balance or nonce that is too large would be hashed as zero.
    if (readAmount(arena, at + KEY_BYTES) === Infinity) return false
    if (readAmount(arena, at + KEY_BYTES + 8) === Infinity) return false
  }
  for (let at = KEY_BYTES; at < cells.length; at += ROW_BYTES.cells)
    if ((cells[at] ?? 0) > CELL_VALUE_BYTES_MAX) return false
  return true
}

function hasRoom(table: KeyTable, rows: Uint8Array, kind: TreeKind, places: number): boolean {
  if (rows.length <= places * ROW_BYTES[kind]) return true
  const { view } = arenaOf(rows)
  let added = 0
  for (let at = 0; at < rows.length; at += ROW_BYTES[kind])
    if (table.find(view, at) === NO_ROW) added += 1
  return added <= places
}
