/**
 * The ledger is a shard's executed state: accounts, cells, escrows and outboxes. A batch is checked
 * and ordered before it executes, and the state never makes it invalid. Each transaction gets a
 * result instead, and the same blocks must give the same roots on every validator. Only final
 * blocks execute, so the tables are changed in place and nothing is rolled back.
 *
 * `executeBlock`, which `node/src/runtime/chain/final-block.ts` calls, does the following in order:
 *
 * - It takes the messages of other shards (`execute-import.ts`).
 * - It runs the Ethereum chains (`evm-pass.ts`, `inboxes.ts`).
 * - It executes the batches. `transaction-executor.ts` has the order of the checks, fees,
 *   transfers and locks, `nonce-window.ts` the nonces, and `cell-executor.ts` the operations on
 *   cells.
 * - Unless the block lies above the closing height of its epoch, it times out deals
 *   (`deal-executor.ts`), and advances a resharding (`drain-executor.ts`) and a reconfiguration
 *   (`reconfiguration-executor.ts`).
 * - It computes three roots. The state root covers accounts and cells (`state-tree.ts`), the outbox
 *   root covers outboxes and escrows (`pair-table.ts`), and the result root covers the results
 *   (`receipt.ts`).
 *
 * Accounts and cells are rows in typed arrays (`key-table.ts`), and are never removed.
 * `ledger-parameters.ts` and `cell-limits.ts` bound their numbers. The ledger does no I/O: it gives
 * the host the entries of a checkpoint (`checkpoint.ts`), a frozen view from which a snapshot is
 * written (`frozen-state.ts`), and the rows that a successor has yet to copy (`changed-rows.ts`).
 */
import type { ReadCell } from '../evm/engine.ts'
import type { DrawProgress } from '../membership/draw.ts'
import { joinBytes } from '../primitives/bytes.ts'
import { must, mustHold } from '../primitives/errors.ts'
import { arenaOf, ADDRESS_BYTES } from '../wire/transaction.ts'
import type { Hash } from '../primitives/hash.ts'
import type { KeyedHash } from '../primitives/keyed-hash.ts'
import type { Roots } from '../wire/block.ts'
import type { BatchOutcome } from '../wire/commit-event.ts'
import { shardOfKey, type SlotRange } from '../wire/committee.ts'
import type { PairState } from '../wire/import-bundle.ts'
import { RESULT_CODES } from '../wire/result-code.ts'
import type { Account } from './account-leaf.ts'
import type { AccountProof } from './account-proof.ts'
import { NO_ACCOUNT, AccountTable, type AccountRow } from './account-table.ts'
import type { CellProof } from './cell-proof.ts'
import type { CellTable } from './cell-table.ts'
import { CellTree } from './cell-tree.ts'
import { packChangedRows, type ChangedRows, type RowsQuery } from './changed-rows.ts'
import { Checkpoint } from './checkpoint.ts'
import { executeImport } from './execute-import.ts'
import type { CommittedBatch, CommittedBlock, ExecutedBlock } from './executed-block.ts'
import { freezeAccounts, freezeCells, freezeOutboxes, type FrozenState } from './frozen-state.ts'
import { buildGenesisLedgerState, buildGenesisTable } from './genesis-table.ts'
import type { BundleRange, SupplyParts } from './ledger-answers.ts'
import type { LedgerParameters } from './ledger-parameters.ts'
import { computeStateRoot } from './key-walk.ts'
import { checkNonce, type NonceVerdict } from './nonce-window.ts'
import type { PairTable } from './pair-table.ts'
import type { EscrowTable, EscrowSummary } from './escrow-table.ts'
import { computeBatchesRoot, hashResultLeaf, chainResultRoot } from './receipt.ts'
import type { Registrations } from './registrations.ts'
import type { StateChanges, StateEntry } from './state-entry.ts'
import { readAccountRow, StateProver } from './state-prover.ts'
import { StateTree } from './state-tree.ts'
import { loadState } from './stored-state.ts'
import type { LedgerParts } from './executed-state.ts'
import { TransactionExecutor } from './transaction-executor.ts'

/**
 * A shard's executed state: accounts, cells, escrows and outboxes, with the Merkle roots that
 * headers carry. Committed blocks are executed in place, in order of height; the same blocks give
 * the same bytes on every validator.
 * @example
 * const ledger = Ledger.genesis(parameters, accountRows, 1_000_000, new KeyedHash(a, b))
 * const { roots, event } = ledger.executeBlock(block)
 */
export class Ledger {
  readonly parameters: LedgerParameters
  readonly #accounts: AccountTable
  readonly #pairs: PairTable
  readonly #cells: CellTable
  readonly #escrows: EscrowTable
  readonly #tree: StateTree
  readonly #cellTree: CellTree
  readonly #executor: TransactionExecutor
  readonly #prover: StateProver
  readonly #checkpoint: Checkpoint
  #height: number
  #roots: Roots

  private constructor(parameters: LedgerParameters, parts: LedgerParts) {
    this.parameters = parameters
    this.#accounts = parts.accounts
    this.#pairs = parts.pairs
    this.#cells = parts.cells
    this.#escrows = parts.escrows
    this.#height = parts.height
    this.#tree = parts.trees?.accounts ?? new StateTree(parameters, parts.accounts)
    this.#cellTree = parts.trees?.cells ?? new CellTree(parts.cells, parameters.hashRows)
    this.#executor = new TransactionExecutor(parameters, parts)
    this.#prover = new StateProver(parts, this.#tree, this.#cellTree)
    this.#checkpoint = new Checkpoint(parameters, parts)
    if (parts.trees !== undefined) {
      // The touched rows are yet to be stored, and hashed already.
      this.#checkpoint.noteTouched()
      this.#accounts.beginBlock()
    }
    this.#roots = this.#seal(parts.resultRoot)
  }

  /**
   * Creates the ledger at height 0 from this shard's `accounts`, in rows of 64 bytes (key,
   * address), each with the same balance. `hash` only lays out the hash tables in memory, and
   * affects no result.
   */
  static genesis(
    parameters: LedgerParameters,
    accounts: Uint8Array,
    balance: number,
    hash: KeyedHash,
  ): Ledger {
    const table = buildGenesisTable(parameters, accounts, balance, hash)
    const ledger = new Ledger(parameters, buildGenesisLedgerState(parameters, table, hash))
    ledger.#checkpoint.noteTouched()
    return ledger
  }

  /** Builds the genesis ledger once, and returns a function that makes cheap copies of it. */
  static genesisCopies(...given: Parameters<typeof Ledger.genesis>): () => Ledger {
    const [parameters, , , hash] = given
    const original = Ledger.genesis(...given)
    return () => {
      const table = new AccountTable(hash, parameters.accountsMax)
      table.copyFrom(original.#accounts)
      const parts = buildGenesisLedgerState(parameters, table, hash)
      const tree = new StateTree(parameters, table)
      tree.copyFrom(original.#tree)
      return new Ledger(parameters, { ...parts, trees: { accounts: tree } })
    }
  }

  /**
   * Rebuilds a ledger from the entries of its checkpoint, in any order.
   * @throws StateStoreError when the entries are not the result of successive calls of `takeDirty`.
   */
  static restore(
    parameters: LedgerParameters,
    stored: Iterable<StateEntry>,
    hash: KeyedHash,
  ): Ledger {
    const state = loadState(parameters, stored, hash)
    const ledger = Ledger.ofStored(parameters, { ...state, resultRoot: state.roots.result })
    state.mustMatch(ledger.roots)
    state.pairs.restoreShown(state.shown)
    return ledger
  }

  /**
   * Builds a ledger from loaded tables; the caller must compare its roots. `takeDirty` assumes a
   * store with the same order of rows, so fill an empty store from `allEntries` first.
   */
  static ofStored(parameters: LedgerParameters, parts: LedgerParts): Ledger {
    const ledger = new Ledger(parameters, parts)
    ledger.#checkpoint.noteStored()
    return ledger
  }

  get height(): number {
    return this.#height
  }

  /** The Merkle roots after the last executed block. */
  get roots(): Roots {
    return this.#roots
  }

  /**
   * Executes the next committed block: imports, envelopes, other transactions, then the
   * end-of-block steps (escrow timeouts, drain, reconfiguration).
   */
  executeBlock(block: CommittedBlock): ExecutedBlock {
    mustHold(block.height === this.#height + 1, 'blocks execute in order')
    this.#accounts.beginBlock()
    this.#cells.beginBlock()
    this.#escrows.beginBlock(block.height, block.timeMs)
    const credits = block.imports.map((bundle) =>
      executeImport(bundle, block.height, this.#pairs, this.#executor),
    )
    const evm = this.#executor.evm.run(block, this.#executor.drain.isStopped)
    const evmBlocks = evm?.blocks.map(({ chain, number, hash }) => ({ chain, number, hash })) ?? []
    const resultLeaves: Hash[] = []
    const resultCounts = Array.from<number>({ length: RESULT_CODES }).fill(0)
    const batches = block.batches.map((batch) => {
      const outcome = this.#executeBatch(batch, block.height)
      resultLeaves.push(hashResultLeaf(batch.digest, outcome))
      for (const code of outcome.results)
        resultCounts[code] = must(resultCounts[code], 'a result has a known code') + 1
      return outcome
    })
    // mutant: deadline-in-closing, drain-in-closing
    if (!block.isClosing) this.#endBlock(block)
    this.#height = block.height
    this.#pairs.shownHeight = block.shownHeight ?? block.height
    this.#roots = this.#seal(chainResultRoot(this.#roots.result, computeBatchesRoot(resultLeaves)))
    this.#checkpoint.noteTouched()
    const { height, view, timeMs, configuration = 0 } = block
    const event = {
      shard: this.parameters.shard,
      height,
      view,
      blockHash: block.hash,
      timeMs,
      configuration,
      batches,
      credits,
      forfeits: joinBytes(this.#executor.forfeits.splice(0)),
      decisions: this.#executor.deals.takeDecisions(),
      ...this.#drainField(),
      ...(evmBlocks.length > 0 && { evmBlocks }),
    }
    return {
      height,
      roots: this.#roots,
      event,
      resultLeaves,
      resultCounts,
      escrowCount: this.#escrows.count,
      hasDeliveries: this.#executor.hasDeliveries(evm),
      drawProgress: this.drawProgress(),
      ...(evm && { evm }),
    }
  }

  /** The number of accounts; none is ever removed. */
  get accountCount(): number {
    return this.#accounts.count
  }

  /** The number of cells, including system cells. */
  get cellCount(): number {
    return this.#cells.count
  }

  get escrowPlaces(): FrozenState['escrows'] {
    return this.#escrows.places
  }

  escrowSummary(): EscrowSummary {
    return this.#escrows.summary()
  }

  /** The shards that the next round of a drain waits for; `roots.drain` has the round. */
  drainWaitsFor(): number[] {
    return this.#executor.drain.waitsFor()
  }

  /** Progress towards the next configuration; null except in shard 0, if it reconfigures. */
  drawProgress(): DrawProgress | null {
    return this.#executor.reconfiguration.progress()
  }

  /**
   * The checker for the owner's `register` transaction, which admits new keys. It executes nothing.
   */
  get registrations(): Pick<Registrations, 'check'> {
    return this.#executor.reconfiguration.registrations
  }

  accountOf(address: Uint8Array): Account | null {
    const row = this.#rowOf(address)
    return row === NO_ACCOUNT ? null : readAccountRow(this.#accounts, row)
  }

  /**
   * Checks a nonce against the window of the payer whose address is at `offset`, without using it
   * up; null when there is no such account.
   */
  checkNonce(addresses: DataView, offset: number, nonce: number): NonceVerdict | null {
    const row = this.#accounts.find(addresses, offset)
    return row === NO_ACCOUNT ? null : checkNonce(this.#accounts, row, nonce)
  }

  /** The number of our messages that the destination shard has not acknowledged. */
  unacknowledgedOf(destination: number): number {
    const { outSequence, acknowledged } = this.#pairs.outboxOf(destination)
    return outSequence - acknowledged
  }

  /** The number of our messages that the destination shard has acknowledged. */
  acknowledgedOf(destination: number): number {
    return this.#pairs.outboxOf(destination).acknowledged
  }

  /** Proves an account's presence or absence under `roots.state`; null in the wrong shard. */
  proveAccount(address: Uint8Array): AccountProof | null {
    return this.#isOwn(address) ? this.#prover.proveAccount(address) : null
  }

  /** The cell's value, empty when there is none; null when the key belongs to another shard. */
  cellOf(key: Uint8Array): Uint8Array | null {
    return this.#isOwn(key) ? this.readCell(key).slice() : null
  }

  /** Reads cells in place; a key of another shard has no cell. */
  get readCell(): ReadCell {
    return this.#executor.evm.read
  }

  /** Proves a cell's value or absence under `roots.state`; null in the wrong shard. */
  proveCell(key: Uint8Array): CellProof | null {
    return this.#isOwn(key) ? this.#prover.proveCell(key) : null
  }

  /**
   * The state of the message exchange with each other shard after an executed height, by shard;
   * null if that height is not executed yet or more than 128 heights old.
   */
  pairsAt(height: number): readonly (PairState | null)[] | null {
    return this.#pairs.recordAt(height)?.pairs ?? null
  }

  /** The newest recent height after which the outbox root was `root`; null if there is none. */
  heightOfOutbox(root: Hash): number | null {
    return this.#pairs.heightOf(root)
  }

  /** The state of the message exchange with one other shard after an executed height. */
  pairAt(height: number, destination: number): PairState | null {
    return this.pairsAt(height)?.[destination] ?? null
  }

  /**
   * Returns up to `countMax` messages of the outbox to a shard, from number `first` on, with their
   * proof under the outbox root of the executed `height`. Null when that height is not at hand, or
   * `first` is acknowledged already or not sent at that height.
   */
  bundleRange(
    height: number,
    destination: number,
    first: number,
    countMax: number,
  ): BundleRange | null {
    return this.#pairs.buildRange(height, destination, first, countMax)
  }

  /** The parts of the shard's supply: balances + escrows + totalOut - totalIn, modulo 2^53. */
  supplyParts(): SupplyParts {
    // Exact: no partial sum exceeds the supply, which the genesis bounds by 2^53 - 1.
    let balances = 0
    for (let row = 0; row < this.#accounts.count; row++)
      balances += must(this.#accounts.balances[row], 'an account has a row')
    const totalOut = this.#pairs.outboxes.map((outbox) => BigInt(outbox?.totalOut ?? 0))
    return {
      balances: BigInt(balances),
      escrows: this.#escrows.total(),
      totalOut,
      totalIn: Array.from(this.#pairs.totalIn, BigInt),
    }
  }

  /**
   * Returns the checkpoint's changes since the last call, or since the genesis. Apply all of them
   * to a key-value store in one batch.
   */
  takeDirty(): StateChanges {
    return this.#checkpoint.take(this.#height, this.#roots)
  }

  /**
   * The whole checkpoint for an empty store, a few thousand entries at a time. The head comes last,
   * so `restore` refuses a half-filled store. No block may execute until the last slice is taken.
   */
  *allEntries(): Iterable<readonly StateEntry[]> {
    const height = this.#height
    for (const slice of this.#checkpoint.all(height, this.#roots)) {
      mustHold(this.#height === height, 'no block executes while all entries are taken')
      yield slice
    }
  }

  /**
   * The checkpoint's entries of accounts and cells, in slices between which blocks may execute.
   * With the first `takeDirty` after them, they fill the empty store of a ledger that counts as
   * stored.
   */
  rowEntries(): Iterable<readonly StateEntry[]> {
    return this.#checkpoint.rows()
  }

  /** Reads a page of the accounts and cells that the newest blocks changed. */
  readChangedRows(query: RowsQuery): ChangedRows {
    return packChangedRows({ accounts: this.#accounts, cells: this.#cells }, query)
  }

  /** The nodes of the accounts' tree that cover all slots outside a range of this shard. */
  listOuterNodes(slots: SlotRange): Hash[] {
    return this.#tree.listOuterNodes(slots)
  }

  /** An immutable view of the current state, for a snapshot. Copies 24 bytes per account. */
  freeze(): FrozenState {
    return {
      height: this.#height,
      roots: this.#roots,
      accounts: freezeAccounts(this.#accounts, this.#tree.tries.places),
      cells: freezeCells(this.#cells, this.#cellTree.tries.places),
      pairs: freezeOutboxes(this.#pairs, this.#height),
      // mutant: no-escrows
      escrows: this.#escrows.places.slice(),
    }
  }

  #executeBatch(batch: CommittedBatch, height: number): BatchOutcome {
    const { author, sequence, body } = batch
    return { author, sequence, ...this.#executor.executeBatch(body, height) }
  }

  /** Times out escrows (all of them in a stopped shard); advances drain and reconfiguration. */
  #endBlock(block: CommittedBlock): void {
    const { height } = block
    const { deals, drain, reconfiguration } = this.#executor
    // mutant: escrows-keep-deadline
    deals.timeOut(drain.isStopped ? Infinity : height)
    drain.advance()
    reconfiguration.advance(block, drain.isStopped)
  }

  #seal(result: Hash): Roots {
    this.#tree.update()
    this.#cellTree.update()
    const state = computeStateRoot(this.#tree.root(), this.#cellTree.root())
    const outbox = this.#pairs.seal(this.#height, this.#escrows.seal())
    const { next } = this.#executor.reconfiguration
    return { state, outbox, result, ...this.#drainField(), ...(next && { next }) }
  }

  #drainField(): Pick<Roots, 'drain'> {
    const { drain } = this.#executor.drain
    return drain === undefined ? {} : { drain }
  }

  /** Whether a key or address belongs to this shard, by the slot that it begins with. */
  #isOwn(key: Uint8Array): boolean {
    return shardOfKey(key, this.parameters.shards) === this.parameters.shard
  }

  #rowOf(address: Uint8Array): AccountRow {
    mustHold(address.length === ADDRESS_BYTES, 'an address has 32 bytes')
    return this.#accounts.find(arenaOf(address).view, 0)
  }
}
