/**
 * A checkpoint is the ledger as entries of a key-value store, from which a validator starts without
 * executing its whole log again. Writing the whole state each time would take too long, so this
 * file collects the changes since the last checkpoint: pages of accounts (`account-pages.ts`),
 * cells, escrows and outbox messages. The head entry has the height and the roots.
 *
 * `node/src/host/chain/checkpointer.ts` takes the changes through `Ledger.takeDirty`, and they must
 * be stored in one atomic write. `stored-state.ts` reads the entries back, and `Ledger.restore`
 * refuses them unless they give the stored state and outbox roots. `state-entry.ts` has the kinds
 * of entries and the version of the format.
 */
import type { Outbox } from '../crossshard/outbox.ts'
import { ByteWriter } from '../primitives/byte-writer.ts'
import { must } from '../primitives/errors.ts'
import { writeRoots, type Roots } from '../wire/block.ts'
import { CELL_KEY_BYTES } from '../wire/cell-form.ts'
import {
  buildCheckpointAddressPages,
  PAGE_ROWS,
  buildCheckpointBalancePages,
} from './account-pages.ts'
import type { AccountTable } from './account-table.ts'
import type { CellTable } from './cell-table.ts'
import { copyIntoLarger, type KeyTable } from './key-table.ts'
import type { LedgerParameters } from './ledger-parameters.ts'
import type { PairTable } from './pair-table.ts'
import type { EscrowTable } from './escrow-table.ts'
import { ENTRY_KIND, concatStateEntries, STATE_FORMAT_VERSION } from './state-entry.ts'
import type { StateChanges, StateEntry } from './state-entry.ts'
import type { ExecutedState } from './executed-state.ts'

const SLICE_ENTRIES = 4_096

/** Tracks the ledger's changes since the last checkpoint, so that only differences are written. */
export class Checkpoint {
  readonly #parameters: LedgerParameters
  readonly #accounts: AccountTable
  readonly #pairs: PairTable
  readonly #cells: CellTable
  readonly #escrows: EscrowTable
  readonly #dirtyAccounts = new DirtyPages(PAGE_ROWS)
  readonly #dirtyCells = new DirtyPages(1)
  /** The number of accounts whose addresses are already stored in the checkpoint. */
  #storedCount = 0
  /** The first stored outbox message to each shard. `#storedTo` has the number after the last. */
  readonly #storedFrom: number[]
  readonly #storedTo: number[]

  constructor(parameters: LedgerParameters, { accounts, pairs, cells, escrows }: ExecutedState) {
    this.#parameters = parameters
    this.#accounts = accounts
    this.#pairs = pairs
    this.#cells = cells
    this.#escrows = escrows
    this.#storedFrom = Array.from<number>({ length: parameters.shards }).fill(0)
    this.#storedTo = Array.from<number>({ length: parameters.shards }).fill(0)
  }

  /** Marks the account and cell rows that a block touched as dirty, for the next checkpoint. */
  noteTouched(): void {
    this.#dirtyAccounts.note(this.#accounts)
    this.#dirtyCells.note(this.#cells)
  }

  /** Records that the current addresses, escrows and outbox messages are all stored. */
  noteStored(): void {
    this.#storedCount = this.#accounts.count
    this.#escrows.unstored.clear()
    for (const [other, outbox] of this.#pairs.outboxes.entries()) {
      this.#storedFrom[other] = outbox?.acknowledged ?? 0
      this.#storedTo[other] = outbox?.outSequence ?? 0
    }
  }

  /** Returns the ledger's changes since the last checkpoint, and marks them as stored. */
  take(height: number, roots: Roots): StateChanges {
    const pages = this.#dirtyAccounts.take()
    const { count } = this.#accounts
    // A new account is touched in its first block, so its page is among these.
    const longer = pages.filter(
      (page) => Math.min(count, (page + 1) * PAGE_ROWS) > this.#storedCount,
    )
    const accounts = concatStateEntries(
      buildCheckpointBalancePages(this.#accounts, pages),
      buildCheckpointAddressPages(this.#accounts, longer),
    )
    const puts = this.#dirtyCells.take().map((row) => this.#cellEntry(row))
    const deletes: Uint8Array[] = []
    for (const place of this.#escrows.unstored) {
      const escrow = this.#escrows.places[place]
      if (escrow) puts.push(escrowEntry(place, escrow))
      else deletes.push(escrowKey(place))
    }
    for (const [other, outbox] of this.#pairs.outboxes.entries()) {
      if (outbox !== null) this.#takePair(other, outbox, { puts, deletes })
    }
    this.noteStored()
    return {
      height,
      puts: concatStateEntries([this.#headEntry(height, roots)], accounts, puts),
      deletes,
    }
  }

  /**
   * Yields the whole ledger as checkpoint entries, changed or not, in slices. The head entry comes
   * last.
   */
  *all(height: number, roots: Roots): Iterable<readonly StateEntry[]> {
    yield* this.rows()
    const { places } = this.#escrows
    for (const slice of sliceRange(0, places.length))
      yield slice.flatMap((place) => (places[place] ? [escrowEntry(place, places[place])] : []))
    const pairs: StateEntry[] = []
    for (const [other, outbox] of this.#pairs.outboxes.entries()) {
      if (outbox === null) continue
      pairs.push(this.#pairEntry(other, outbox))
      for (const sequences of sliceRange(outbox.acknowledged, outbox.outSequence))
        yield sequences.map((sequence) => messageEntry(other, outbox, sequence))
    }
    yield [...pairs, this.#headEntry(height, roots)]
  }

  /** Yields all accounts and cells as checkpoint entries, in slices that are read when taken. */
  *rows(): Iterable<readonly StateEntry[]> {
    for (const pages of sliceRange(0, Math.ceil(this.#accounts.count / PAGE_ROWS)))
      yield [
        ...buildCheckpointBalancePages(this.#accounts, pages),
        ...buildCheckpointAddressPages(this.#accounts, pages),
      ]
    for (const rows of sliceRange(0, this.#cells.count))
      yield rows.map((row) => this.#cellEntry(row))
  }

  #takePair(
    other: number,
    outbox: Outbox,
    to: { puts: StateEntry[]; deletes: Uint8Array[] },
  ): void {
    to.puts.push(this.#pairEntry(other, outbox))
    const from = must(this.#storedFrom[other], 'a pair is of two shards')
    const end = must(this.#storedTo[other], 'a pair is of two shards')
    for (let sequence = from; sequence < Math.min(outbox.acknowledged, end); sequence++) {
      to.deletes.push(messageKey(other, sequence))
    }
    for (
      let sequence = Math.max(outbox.acknowledged, end);
      sequence < outbox.outSequence;
      sequence++
    ) {
      to.puts.push(messageEntry(other, outbox, sequence))
    }
  }

  #headEntry(height: number, roots: Roots): StateEntry {
    const { networkId, shard, shards } = this.#parameters
    const writer = new ByteWriter(160)
      .u8(STATE_FORMAT_VERSION)
      .hash(networkId)
      .u16(shard)
      .u16(shards)
      .u64(height)
    writeRoots(writer, roots)
    this.#pairs.writeShown(writer)
    return { key: Uint8Array.of(ENTRY_KIND.head), value: writer.finish() }
  }

  #cellEntry(row: number): StateEntry {
    const key = new Uint8Array(1 + CELL_KEY_BYTES)
    key[0] = ENTRY_KIND.cell
    key.set(this.#cells.keyOf(row), 1)
    // mutant: short-cell
    return { key, value: this.#cells.valueAt(row).slice() }
  }

  #pairEntry(other: number, outbox: Outbox): StateEntry {
    const writer = new ByteWriter(256)
      .u64(outbox.acknowledged)
      .u64(outbox.outSequence)
      .u64(outbox.totalOut)
    writer
      .u64(must(this.#pairs.inNext[other], 'a pair is of two shards'))
      .u64(must(this.#pairs.totalIn[other], 'a pair is of two shards'))
    const value = writer.list(outbox.frontier(), (to, hash) => to.hash(hash)).finish()
    return { key: new ByteWriter(3).u8(ENTRY_KIND.pair).u16(other).finish(), value }
  }
}

function* sliceRange(first: number, end: number): Iterable<number[]> {
  for (let from = first; from < end; from += SLICE_ENTRIES)
    yield Array.from({ length: Math.min(SLICE_ENTRIES, end - from) }, (_, i) => from + i)
}

function messageEntry(other: number, outbox: Outbox, sequence: number): StateEntry {
  return { key: messageKey(other, sequence), value: outbox.copyMessages(sequence, 1) }
}

function escrowEntry(place: number, escrow: Uint8Array): StateEntry {
  return { key: escrowKey(place), value: escrow.slice() }
}

function escrowKey(place: number): Uint8Array {
  return new ByteWriter(3).u8(ENTRY_KIND.escrow).u16(place).finish()
}

function messageKey(other: number, sequence: number): Uint8Array {
  return new ByteWriter(11).u8(ENTRY_KIND.message).u16(other).u64(sequence).finish()
}

/** The set of a table's pages in which a row changed since the last `take`. */
class DirtyPages {
  readonly #pageRows: number
  #isDirty = new Uint8Array(0)

  /** @param pageRows the number of consecutive rows in one page. */
  constructor(pageRows: number) {
    this.#pageRows = pageRows
  }

  /** Marks the pages of the table rows that the block changed as dirty, for the next checkpoint. */
  note({ touched, touchedCount, count }: KeyTable): void {
    const pages = Math.ceil(count / this.#pageRows)
    if (this.#isDirty.length < pages)
      this.#isDirty = copyIntoLarger(this.#isDirty, new Uint8Array(pages * 2))
    // mutant: forgotten-account
    for (let i = 0; i < touchedCount; i++)
      this.#isDirty[Math.floor((touched[i] ?? 0) / this.#pageRows)] = 1
  }

  /**
   * Returns and clears the numbers of a table's pages that changed since the last checkpoint,
   * ascending, which a sorted store writes faster.
   */
  take(): readonly number[] {
    const pages: number[] = []
    for (let page = 0; page < this.#isDirty.length; page++) {
      if (this.#isDirty[page] === 1) pages.push(page)
    }
    this.#isDirty.fill(0)
    return pages
  }
}
