import { Ledger, StateStoreError } from '@shardnet/protocol/ledger'
import { LogError } from '@shardnet/protocol/log'
import { must } from '@shardnet/protocol/primitives'
import { readSnapshot, SnapshotError, type SnapshotContext } from '@shardnet/protocol/snapshot'
import { nextConfigurationNumber, type EpochStart } from '@shardnet/protocol/wire'
import { asLogError } from '../storage/disk-error.ts'
import type { CommitNotice } from '../../runtime/chain/final-block.ts'
import type { SnapshotFile } from '../snapshot/retention.ts'
import type { SnapshotFolder } from '../snapshot/snapshot-folder.ts'
import { StateStore, type StateStoreOptions } from '../storage/state-store.ts'
import { tableHash } from '../crypto/table-hash.ts'
import type { ChainIndex } from '../../runtime/chain/chain-index.ts'
import { EventHistory } from './event-history.ts'
import { EvmHistory } from './evm-history.ts'
import { ResultHistory } from './result-history.ts'
import { RootsHistory } from './roots-history.ts'
import { listStateSources } from './state-sources.ts'

/** The executed state that a validator starts with. */
export interface OpenedState {
  readonly store: StateStore
  /**
   * Whether a state was restored. If not, the ledger is empty and the state has to come from peers.
   */
  readonly hasState: boolean
  readonly ledger: Ledger
  /** Whether the ledger counts as stored, while the store has yet to get its accounts and cells. */
  readonly isUnstored?: boolean
  readonly roots: RootsHistory
  readonly events: EventHistory
  readonly results: ResultHistory
  readonly evmBlocks: EvmHistory
  /** The restored commit events of the heights up to the checkpoint's, ascending. */
  readonly notices: readonly CommitNotice[]
}

export interface StateOptions {
  readonly index: ChainIndex
  readonly store: StateStoreOptions
  readonly folder: SnapshotFolder
  readonly context: SnapshotContext
  /** Returns the ledger at height 0; null when a successor's validator does not have it. */
  genesis(): Promise<Ledger | null>
  /**
   * Whether the network is a successor, whose inherited ledger is written to the store like a
   * snapshot's.
   */
  readonly isSuccessor?: boolean
  /** Whether clients wait for this start, so that an inherited ledger is stored only later. */
  readonly isInPause?: boolean
  /**
   * The number of the configuration in which the log ends. A snapshot ahead of the log must have
   * the same number.
   */
  readonly configuration?: number
  /** Continues the log in the epoch of a snapshot that is ahead of it. */
  join(start: EpochStart): Promise<void>
  warn(sentence: string): void
}

/**
 * Restores the ledger from the best source that can be read. Checkpoint and snapshots are caches,
 * so damaged ones are discarded.
 * @throws LogError for a snapshot of another network, shard or format, which stays as it is.
 */
export async function openLedgerState(options: StateOptions): Promise<OpenedState> {
  const files = await options.folder.open()
  if (options.index.moved !== null) await StateStore.discard(options.store.directory)
  const store = await StateStore.open(options.store).catch(nullIfDamaged)
  try {
    return await restoreState(store, files, options)
  } catch (error) {
    await store?.close()
    throw error
  }
}

async function restoreState(
  store: StateStore | null,
  files: readonly SnapshotFile[],
  options: StateOptions,
): Promise<OpenedState> {
  const { index, context } = options
  const aheadBy = (store?.height ?? 0) - index.height
  if (aheadBy > 0)
    options.warn(
      `the state is ahead of the log by ${aheadBy} blocks: thrown away and executed again`,
    )
  const startWithEmptyStore = async (ledger: Ledger, hasState = true): Promise<OpenedState> => {
    const histories = { roots: new RootsHistory(), events: new EventHistory(), notices: [] }
    const results = new ResultHistory(ledger.height)
    const empty = await clearStore(store, options.store)
    const evmBlocks = new EvmHistory(empty)
    return { store: empty, hasState, ledger, results, evmBlocks, ...histories }
  }
  const startWithFilledStore = async (ledger: Ledger): Promise<OpenedState> => {
    const state = await startWithEmptyStore(ledger)
    await state.store.fill(ledger.height, ledger.allEntries()).catch(async (error: unknown) => {
      await state.store.close()
      throw error
    })
    return state
  }
  for (const source of listStateSources(index, store?.height ?? null, files)) {
    if (source.kind === 'genesis') {
      const ledger = await options.genesis()
      if (ledger === null) continue
      if (options.isInPause === true)
        return { ...(await startWithEmptyStore(ledger)), isUnstored: true }
      return options.isSuccessor === true
        ? startWithFilledStore(ledger)
        : startWithEmptyStore(ledger)
    }
    if (source.kind === 'checkpoint') {
      const state = await loadCheckpoint(must(store, 'a height is stored'), context).catch(
        nullIfDamaged,
      )
      if (state !== null) return state
      continue
    }
    const file = must(
      files.find(({ epoch }) => epoch === source.epoch),
      'a source has a file',
    )
    const restored = await restoreSnapshot(file, options)
    if (restored === null) continue
    // In another configuration this validator may have voted from a log that it no longer has.
    const isOther =
      nextConfigurationNumber(restored.start.link.header) !== (options.configuration ?? 0)
    if (source.isAhead && isOther) {
      await options.folder.run({ kind: 'removeSnapshot', epoch: file.epoch })
      continue
    }
    if (source.isAhead) await options.join(restored.start)
    return startWithFilledStore(restored.ledger)
  }
  return startWithEmptyStore(
    Ledger.genesis(context.parameters, new Uint8Array(0), 0, tableHash),
    false,
  )
}

function nullIfDamaged(error: unknown): null {
  if (error instanceof StateStoreError) return null
  throw error
}

async function clearStore(
  store: StateStore | null,
  options: StateStoreOptions,
): Promise<StateStore> {
  if (store?.height === null) return store
  await store?.close()
  await StateStore.discard(options.directory)
  return StateStore.open(options)
}

async function loadCheckpoint(
  store: StateStore,
  { parameters }: SnapshotContext,
): Promise<OpenedState> {
  const roots = new RootsHistory()
  const events = new EventHistory()
  const { height, entries } = must(await store.load(), 'a height is stored')
  const results = new ResultHistory(height)
  const { notices, rest } = events.load(results.load(entries))
  const ledger = Ledger.restore(parameters, roots.load(rest), tableHash)
  const evmBlocks = new EvmHistory(store, await store.unloadedKeys())
  return { store, hasState: true, ledger, roots, events, results, evmBlocks, notices }
}

async function restoreSnapshot({ epoch, bytes }: SnapshotFile, options: StateOptions) {
  const { folder, context } = options
  const content = await folder
    .read(epoch, 0, bytes)
    .catch((error: unknown) => Promise.reject(asLogError(error, folder.pathOf(epoch))))
  try {
    const restored = readSnapshot(content, context, tableHash)
    const named = restored.start.link.header.epoch + 1
    if (named === epoch) return restored
    throw new LogError(
      'damaged',
      `${folder.pathOf(epoch)}: this is the snapshot of epoch ${named}; rename it, or move it away.`,
    )
  } catch (error) {
    if (!(error instanceof SnapshotError)) throw error
    const sentence = `${folder.pathOf(epoch)}: ${error.message}`
    const isOfFormerSeat = error.code === 'otherShard' && options.index.moved !== null
    if (!isOfFormerSeat && error.code !== 'damaged' && error.code !== 'unproved')
      throw new LogError(error.code === 'newerFormat' ? error.code : 'otherNetwork', sentence)
    if (!isOfFormerSeat) options.warn(`thrown away: ${sentence}`)
    await folder.run({ kind: 'removeSnapshot', epoch })
    return null
  }
}
