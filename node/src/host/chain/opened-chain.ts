/**
 * Turns a validator's data folder into a replica and a ledger. `ShardHost.open` calls this at a
 * start, and again after the validator has fetched a state or moved to another seat, so that it
 * continues the way a restart after a crash does.
 *
 * The replica comes from the log, which alone says what this validator has signed. `log-replay.ts`
 * gives the records to the replica's recovery and to the index of positions. The ledger then comes
 * from the best source that fits the log (`state-sources.ts`, `opened-state.ts`): a fetched
 * snapshot that is ahead of it, the checkpoint, a snapshot of an epoch that the log still has, or
 * the first state (`first-state.ts`). Unlike the log, these can be replaced: without any source the
 * validator keeps its log and has to fetch a state.
 *
 * While the validator runs, `checkpointer.ts` saves the executed state, but only after the log has
 * synced, since a state ahead of its log is of no use. A start from this checkpoint does not
 * execute the blocks below it again, so the data still needed from them is saved with it, by the
 * four files named `*-history.ts`: roots, commit events, results and Ethereum blocks.
 *
 * Other files serve the chain's data. `chain-reader.ts` reads records from the log, and
 * `peer-answers.ts` answers the fetches of other members within a share of the thread.
 * `receipt-cache.ts`, `decision-cache.ts` and `certified-headers.ts` give clients results,
 * decisions and proofs. `relay-pusher.ts` builds the bundles for other shards from the ledger.
 */
import { performance } from 'node:perf_hooks'
import { crc32 } from 'node:zlib'
import { resolveCertificateScheme, computeSleepMs } from '@shardnet/client/genesis'
import {
  Recovery,
  buildReplicaTrust,
  type Replica,
  type ReplicaOptions,
} from '@shardnet/protocol/consensus'
import { LogError, REMEDY } from '@shardnet/protocol/log'
import type { Configurations } from '@shardnet/protocol/membership'
import { type CryptoPort, must } from '@shardnet/protocol/primitives'
import { encodeLogRecord, type EpochStart, type Roots } from '@shardnet/protocol/wire'
import { buildGenesisCommittees, findFirstSeat, GENESIS_EPOCH } from '@shardnet/client/genesis'
import {
  type DiskReserve,
  computeDiskReserve,
  computeEvmBlockBudget,
} from '../../config/disk-budget.ts'
import type { NodeSetup } from '../../config/node-setup.ts'
import { createCrypto, withProvenKeys } from '../crypto/crypto.ts'
import { erasureCoder } from '../crypto/erasure-coder.ts'
import { markFolderFormat, VALIDATOR_FOLDER_FORMAT } from '../../config/folder-format.ts'
import { rowHashing } from '../crypto/row-hashing.ts'
import { resolveDataPaths } from '../storage/data-folders.ts'
import { measureFreeBytes } from '../storage/disk-capacity.ts'
import { asLogError } from '../storage/disk-error.ts'
import {
  WriteAheadLog,
  type GroupSynced,
  type LogOptions,
  type OpenedLog,
} from '../storage/write-ahead-log.ts'
import { readSeatAssignment } from '../membership/mover.ts'
import type { SharedWork } from './shared-work.ts'
import type { Inherited, InheritedLedger } from '../snapshot/inheritance-files.ts'
import { Retention } from '../snapshot/retention.ts'
import { SnapshotFolder } from '../snapshot/snapshot-folder.ts'
import type { Snapshots } from '../snapshot/snapshot-manager.ts'
import { ChainIndex } from '../../runtime/chain/chain-index.ts'
import { loadFundedState, loadInheritedState, NO_FIRST_STATE } from './first-state.ts'
import { buildLedgerParameters } from '../crypto/ledger-parameters.ts'
import { LogReplay } from './log-replay.ts'
import { openLedgerState, type OpenedState } from './opened-state.ts'
import { tableHash } from '../crypto/table-hash.ts'

/**
 * The log, ledger and replica restored from a validator's data folder. The blocks above the
 * ledger's height have to be executed first.
 */
export interface OpenedChain extends OpenedState {
  /** The validator's setup, with the seat that the log gives in place of its id. */
  readonly seated: NodeSetup
  readonly log: WriteAheadLog
  readonly index: ChainIndex
  readonly snapshots: Snapshots
  readonly reserve: DiskReserve
  readonly replica: Replica
  /** The summary of the state inherited from the predecessor; null if there is none. */
  readonly inherited: Inherited | null
  readonly summary: {
    readonly records: number
    readonly readMs: number
    readonly tornBytes: number
    readonly stateHashing: string
  }
}

interface OpenOptions extends SharedWork {
  readonly configurations?: Configurations | undefined
  /**
   * Whether the log is known to begin with the record of a move to another seat, which saves
   * building the ledger of the genesis.
   */
  readonly hasMoved?: boolean
  /** The ledger that a standby has just copied and saved in this folder. */
  readonly copied?: InheritedLedger | null
}

/**
 * Opens the folder, restores the replica from the log, and the ledger from a state that fits it.
 * @throws LogError, StateFolderError with one sentence for the person who runs the validator.
 */
export async function restoreReplicaAndLedger(
  byId: NodeSetup,
  onSync: (group: GroupSynced) => void,
  warn: (sentence: string) => void,
  given: OpenOptions = {},
): Promise<OpenedChain> {
  const { shareChecks = (crypto) => crypto, configurations, hasMoved, copied = null } = given
  const { config, networkId } = byId
  const setup = { ...byId, config: { ...config, ...findFirstSeat(byId.genesis, config) } }
  const diskBytesMax =
    config.diskBytesMax - computeEvmBlockBudget(byId.genesis, config.diskBytesMax)
  const folders = resolveDataPaths(config.dataDirectory)
  const folder = new SnapshotFolder(folders.snapshot)
  const isSuccessor = setup.genesis.predecessor !== undefined
  // A wrong table of accounts leaves no folder behind; an inheritance is read under the log's lock.
  const loadFunded = async () =>
    hasMoved ? NO_FIRST_STATE : loadFundedState(setup, given.loadFirstLedger)
  const funded = isSuccessor ? null : await loadFunded()
  const opened = await openLog({ directory: folders.log, networkId, onSync }, folder)
  // In the dense mode the process outlives a failure, and the next start needs the locks.
  await using onFailure = new AsyncDisposableStack()
  onFailure.defer(() => opened.log.close().catch(() => {}))
  await markFolderFormat(config.dataDirectory, VALIDATOR_FOLDER_FORMAT, warn)
  const first = funded ?? (await loadInheritedState(setup, warn, copied))
  const scheme = resolveCertificateScheme(setup.genesis)
  const crypto = shareChecks(createCrypto(setup.keys, scheme), scheme)
  const options = { ...buildReplicaOptions(setup, first.roots, crypto), configurations }
  const recovery = new Recovery(options, [], config)
  const { index, summary, join } = await replayLog(opened, recovery, folders.log)
  const { shard, validator, configuration } = readSeatAssignment({
    replica: recovery.replica,
    index,
  })
  const seated = { ...setup, config: { ...config, shard, validator } }
  const context = {
    parameters: buildLedgerParameters(seated),
    trust: buildReplicaTrust(options),
    checksum: crc32,
  }
  const store = { directory: folders.state, networkId, shard }
  const files = await folder
    .open()
    .catch((error: unknown) => Promise.reject(asLogError(error, folder.path)))
  if (files.length > 0) first.drop()
  const genesis = () => first.take()
  const sources = { index, store, folder, context, genesis, isSuccessor, configuration }
  const state = await openLedgerState({ ...sources, isInPause: copied !== null, join, warn })
  onFailure.defer(() => state.store.close())
  // The closures below outlive this call, and must not keep the first ledger alive.
  first.drop()
  const { log } = opened
  const freeBytes = () => measureFreeBytes(folders.log)
  const reserve = computeDiskReserve(setup.genesis)
  const space = { diskBytesMax, freeBytes, pruneBytes: reserve.prune }
  const rules = { context, index, ledger: state.ledger, log, isSuccessor, ...space }
  const retention = new Retention(rules, await folder.open())
  for (const { height, roots } of [...state.roots.entries, state.ledger])
    recovery.executed(height, roots)
  const snapshots = { context, folder, retention, log }
  const replica = recovery.finish()
  const { inherited } = first
  onFailure.move()
  return { ...state, seated, log, index, snapshots, reserve, replica, inherited, summary }
}

/**
 * Opens the log and removes a partly written snapshot, which may have taken the space that the lock
 * and the recovery need. Unless the disk is full the lock comes first: another process may be
 * writing it.
 * @throws LogError.
 */
export async function openLog(options: LogOptions, snapshots: SnapshotFolder): Promise<OpenedLog> {
  const opened = await WriteAheadLog.open(options).catch((error: unknown) => {
    if (error instanceof LogError && error.code === 'diskFull') return null
    throw error
  })
  // The folder may not exist yet; `SnapshotFolder.open` reports any other error.
  await snapshots.abandon().catch(() => {})
  return opened ?? WriteAheadLog.open(options)
}

async function replayLog({ log, recovered }: OpenedLog, recovery: Recovery, folder: string) {
  const index = new ChainIndex(tableHash)
  const replay = new LogReplay(index, recovery)
  const take = (position: number, bytes: Uint8Array): void => {
    const problem = replay.take(position, bytes)
    if (problem !== null) throw new LogError('damaged', `${folder}: ${problem}.`)
  }
  const startMs = performance.now()
  for await (const { position, bytes } of recovered) take(position, bytes)
  const problem = replay.finish(log.segmentNumber)
  if (problem !== null) throw new LogError('damaged', `${folder}: ${problem}. ${REMEDY}`)
  const readMs = performance.now() - startMs
  const tornBytes = log.tornTail?.bytes ?? 0
  const summary = { records: replay.records, readMs, tornBytes, stateHashing: rowHashing.name }
  const join = async (start: EpochStart): Promise<void> => {
    const records = recovery.recordsToJoin(start).map(encodeLogRecord)
    const positions = await log.append(records, 'newSegment')
    for (const [at, bytes] of records.entries()) take(must(positions[at], 'a position'), bytes)
  }
  return { index, summary, join }
}

function buildReplicaOptions(
  { config, genesis, networkId, provenKeys }: NodeSetup,
  genesisRoots: Roots,
  crypto: CryptoPort,
): ReplicaOptions {
  return {
    networkId,
    epoch: GENESIS_EPOCH,
    shard: config.shard,
    committees: buildGenesisCommittees(genesis),
    self: config.validator,
    genesisRoots,
    isSuccessor: genesis.predecessor !== undefined,
    batchBytesMax: genesis.protocol.batchBytesMax,
    timing: { ...genesis.protocol, sleepMs: computeSleepMs(genesis.protocol) },
    epochLimits: genesis.protocol,
    crypto: withProvenKeys(crypto, provenKeys),
    coder: erasureCoder,
    hashRows: rowHashing.hashRows,
  }
}
