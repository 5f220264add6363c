import { AccountTable, NO_ACCOUNT } from '../ledger/account-table.ts'
import { CellTable } from '../ledger/cell-table.ts'
import { EscrowTable } from '../ledger/escrow-table.ts'
import type { LedgerParts } from '../ledger/executed-state.ts'
import { addAccountRows, addCellRows } from '../ledger/frozen-state.ts'
import { Inboxes } from '../ledger/inboxes.ts'
import { Ledger } from '../ledger/ledger.ts'
import { feeAddressOf, type LedgerParameters } from '../ledger/ledger-parameters.ts'
import { PairTable } from '../ledger/pair-table.ts'
import { ByteReader } from '../primitives/byte-reader.ts'
import { ZERO_HASH } from '../primitives/hash.ts'
import type { KeyedHash } from '../primitives/keyed-hash.ts'
import { isSystemKey } from '../wire/cell-form.ts'
import type { Trust } from '../wire/check-commit.ts'
import { findOverlappingShards, ownerOfSlot, shardOfKey } from '../wire/committee.ts'
import { isInLastDrainRound } from '../wire/drain.ts'
import { checkEpochLink, type EpochLink } from '../wire/epoch-link.ts'
import type { OutboxMessage } from '../wire/outbox-message.ts'
import { arenaOf, type Payee } from '../wire/transaction.ts'
import { SnapshotError, type SnapshotContext } from './context.ts'
import { SNAPSHOT_HEAD_BYTES, createUnprovedSnapshotError } from './file.ts'
import type { Manifest } from './manifest.ts'
import { computeSnapshotPieceBytes, ROW_BYTES } from './piece.ts'
import { verifySnapshotFile } from './read-snapshot.ts'
import type { TreeKind } from './subtree-hash.ts'

/** A shard of a successor network, and the network whose ledger it takes over. */
export interface InheritanceContext extends Omit<SnapshotContext, 'trust'> {
  /** The predecessor's network id, committees and configurations, for verifying its headers. */
  readonly predecessor: Trust
}

/** The predecessor's data that a shard of a successor network builds its first state from. */
export interface InheritedFiles {
  /**
   * An epoch link of the predecessor's shard 0 that shows its decision to hand the ledger to the
   * successor.
   */
  readonly decision: EpochLink
  /** A snapshot file of each shard of {@link listSourceShards}, in that order. */
  readonly snapshots: readonly Uint8Array[]
}

/** A verified snapshot of one of the predecessor's shards, with views of its rows. */
export interface Source {
  readonly link: EpochLink
  readonly manifest: Manifest
  readonly escrows: Uint8Array
  readonly accounts: Uint8Array
  readonly cells: Uint8Array
  readonly messages: Uint8Array
}

/** Lists the predecessor's shards that hold slots of this shard, ascending. */
export function listSourceShards({ parameters, predecessor }: InheritanceContext): number[] {
  const { shard, shards } = parameters
  const { first, last } = findOverlappingShards(shard, shards, predecessor.committees.length)
  return Array.from({ length: last - first + 1 }, (_, i) => first + i)
}

/** Derives the context for reading the snapshots of one of the predecessor's shards. */
export function deriveSourceSnapshotContext(
  context: InheritanceContext,
  shard: number,
): SnapshotContext {
  const { parameters, predecessor: trust, ...rest } = context
  const place = { networkId: trust.networkId, shard, shards: trust.committees.length }
  return { ...rest, trust, parameters: { ...parameters, ...place } }
}

/**
 * Whether a link proves that the predecessor gave its ledger to this network. It verifies one
 * certificate.
 */
export function isHandoverDecision(link: EpochLink, context: InheritanceContext): boolean {
  const { drain } = link.header.executed.roots
  const { networkId, shards } = context.parameters
  // mutant: no-decision, any-successor
  if (!isInLastDrainRound(drain, 0) || drain.successor !== networkId) return false
  return drain.shards === shards && checkEpochLink(link, 0, context.predecessor) === null
}

/**
 * Whether an epoch link claims the state that its shard had when the resharding was decided. A
 * shard may have drained for the same successor in an attempt that was cancelled, and executed
 * transactions since.
 */
export function matchesHandoverDecision({ header }: EpochLink, decision: EpochLink): boolean {
  const { drain } = header.executed.roots
  const decided = decision.header.executed.roots.drain
  if (drain?.successor !== decided?.successor) return false
  // All shards drain under one configuration, and a former committee has no say.
  if (header.configuration !== decision.header.configuration) return false
  // mutant: undrained-snapshot, snapshot-of-any-attempt
  return isInLastDrainRound(drain, header.shard) && drain.attempt === decided?.attempt
}

/**
 * Builds the ledger at height 0 of a successor's shard: the accounts and clients' cells of its
 * slots, with their balances and nonces. Outboxes, escrows and the result root start empty. The
 * ledger counts as stored (see `allEntries`), and nothing refers to the files afterwards.
 * @throws SnapshotError when the files are damaged, or not those of the decision.
 */
export function inheritLedger(
  { decision, snapshots }: InheritedFiles,
  context: InheritanceContext,
  hash: KeyedHash,
): Ledger {
  if (!isHandoverDecision(decision, context))
    throw createUnprovedSnapshotError('no decision names this network')
  const sources = listSourceShards(context).map((shard, at) =>
    readSourceSnapshot(snapshots[at], context, shard),
  )
  if (!sources.every(({ link }) => matchesHandoverDecision(link, decision)))
    throw createUnprovedSnapshotError('it is not of the decided attempt')
  return buildInheritedLedger(sources, { payments: [], fragments: [] }, context.parameters, hash)
}

/**
 * Verifies the snapshot file of one of the predecessor's shards, and returns views of its rows.
 * @throws SnapshotError unless every byte of the file is proved, and of that shard.
 */
export function readSourceSnapshot(
  file: Uint8Array | undefined,
  context: InheritanceContext,
  shard: number,
): Source {
  const bytes = file ?? new Uint8Array(0)
  const { link, manifest } = verifySnapshotFile(bytes, deriveSourceSnapshotContext(context, shard))
  const rows = new ByteReader(bytes.subarray(SNAPSHOT_HEAD_BYTES).subarray(0, manifest.rowBytes))
  const escrows = rows.raw(
    manifest.escrows.reduce((sum, one) => sum + (one ? computeSnapshotPieceBytes(one) : 0), 0),
  )
  const accounts = rows.raw(manifest.accounts * ROW_BYTES.accounts)
  const cells = rows.raw(manifest.cells * ROW_BYTES.cells)
  return { link, manifest, escrows, accounts, cells, messages: rows.raw(rows.left) }
}

/**
 * Builds a shard's ledger from its rows in `sources`, and applies the payments and fragments for
 * its slots.
 */
export function buildInheritedLedger(
  sources: readonly Source[],
  {
    payments,
    fragments,
  }: { readonly payments: readonly Payee[]; readonly fragments: readonly OutboxMessage[] },
  parameters: LedgerParameters,
  hash: KeyedHash,
): Ledger {
  const { shard, shards } = parameters
  const accounts = new AccountTable(hash, parameters.accountsMax)
  const cells = new CellTable(hash, parameters)
  for (const source of sources) {
    const own = (kind: TreeKind, places: number): Uint8Array => {
      const rows = selectOwnRows(source[kind], kind, parameters)
      // Shard 0 decides by the counts that the others report, which a captured one can falsify.
      if (rows.length > places * ROW_BYTES[kind]) throw overfullError(shard, kind)
      return rows
    }
    // mutant: dropped-nonces
    addAccountRows(accounts, own('accounts', accounts.freeRows))
    // mutant: dropped-cells
    addCellRows(cells, own('cells', cells.clientPlaces))
  }
  for (const { address, amount } of payments) {
    if (shardOfKey(address, shards) !== shard) continue
    if (!hasPlace(accounts, address)) throw overfullError(shard, 'accounts')
    const row = accounts.findOrAdd(arenaOf(address).view, 0)
    accounts.balances[row] = (accounts.balances[row] ?? 0) + amount
    accounts.touch(row)
  }
  const inboxes = new Inboxes(parameters, cells)
  for (const fragment of fragments)
    if (shardOfKey(fragment.to, shards) === shard) inboxes.append(fragment)
  return createFirstLedger({ accounts, cells }, parameters)
}

/**
 * Creates a successor's ledger at height 0 from its accounts and cells.
 * @throws SnapshotError when the shard has no room for its fee account.
 */
export function createFirstLedger(
  rows: Pick<LedgerParts, 'accounts' | 'cells' | 'trees'>,
  parameters: LedgerParameters,
): Ledger {
  const { shard, shards } = parameters
  if (!hasPlace(rows.accounts, feeAddressOf(shard, shards))) throw overfullError(shard, 'accounts')
  const pairs = new PairTable(parameters)
  const escrows = new EscrowTable(parameters.escrowsMax)
  const parts = { ...rows, pairs, escrows, height: 0, resultRoot: ZERO_HASH }
  return Ledger.ofStored(parameters, parts)
}

function hasPlace(accounts: AccountTable, address: Uint8Array): boolean {
  return accounts.freeRows > 0 || accounts.find(arenaOf(address).view, 0) !== NO_ACCOUNT
}

/** Selects from a predecessor's rows those of this shard's slots, without system cells. */
export function selectOwnRows(
  rows: Uint8Array,
  kind: TreeKind,
  { shard, shards }: LedgerParameters,
): Uint8Array {
  const { view } = arenaOf(rows)
  const rowBytes = ROW_BYTES[kind]
  const own = new Uint8Array(rows.length)
  let length = 0
  for (let at = 0; at < rows.length; at += rowBytes) {
    if (ownerOfSlot(view.getUint16(at), shards) !== shard) continue
    // mutant: inherited-system-cells, dropped-block-hashes, dropped-inboxes
    if (kind === 'cells' && isSystemKey(view, at)) continue
    own.set(rows.subarray(at, at + rowBytes), length)
    length += rowBytes
  }
  return own.subarray(0, length)
}

function overfullError(shard: number, kind: TreeKind): SnapshotError {
  return new SnapshotError('overfull', `the new shard ${shard} cannot hold its ${kind}`)
}
