import { performance } from 'node:perf_hooks'
import { setTimeout as delay } from 'node:timers/promises'
import { concatStateEntries, type Ledger } from '@shardnet/protocol/ledger'
import type { StateStore } from '../storage/state-store.ts'
import type { WriteAheadLog } from '../storage/write-ahead-log.ts'
import type { OpenedChain } from './opened-chain.ts'

const PAUSE_MS = 5_000
const BLOCKS_MAX = 512
/** Minimum blocks between two checkpoints, so that a sleeping shard does not save after each. */
const BLOCKS_MIN = 4
/** The pause between two slices of an inherited ledger, each of which takes some 20 ms. */
const SLICE_PAUSE_MS = 100

/**
 * Saves the executed state periodically, so that a restart executes only the last seconds again. A
 * save waits for the log to sync: a block may be executed while the record of its certificate still
 * waits for the disk, and a state ahead of its log would be of no use after a crash.
 */
export class Checkpointer {
  readonly #ledger: Ledger
  readonly #store: StateStore
  readonly #histories: Pick<OpenedChain, 'roots' | 'events' | 'results' | 'evmBlocks'>
  readonly #log: Pick<WriteAheadLog, 'synced'>
  readonly #fatal: (error: unknown) => void
  #saving = Promise.resolve()
  /** Whether a checkpoint is being saved, or the state store compacted after that. */
  #isBusy = false
  /** Whether the store lacks the accounts and cells that the ledger began with. */
  #isUnstored: boolean
  #isFinishing = false
  #savedHeight: number
  #savedAtMs = performance.now()

  constructor(
    chain: Pick<
      OpenedChain,
      'ledger' | 'store' | 'roots' | 'events' | 'results' | 'evmBlocks' | 'isUnstored'
    > & {
      readonly log: Pick<WriteAheadLog, 'synced'>
    },
    fatal: (error: unknown) => void,
  ) {
    const { ledger, store, log } = chain
    this.#ledger = ledger
    this.#store = store
    this.#log = log
    this.#histories = chain
    this.#fatal = fatal
    this.#isUnstored = chain.isUnstored === true
    this.#savedHeight = store.height ?? 0
  }

  /** Called after each executed block; starts a save when one is due and none is under way. */
  saveIfDue(): void {
    const { height } = this.#ledger
    const isDue =
      performance.now() - this.#savedAtMs >= PAUSE_MS || height - this.#savedHeight >= BLOCKS_MAX
    if (this.#isBusy || !isDue || height - this.#savedHeight < BLOCKS_MIN) return
    this.#isBusy = true
    // After the rows, a later call saves: an epoch end may hold checkpoints back by then.
    this.#saving = this.#isUnstored ? this.#storeRows().catch(this.#fatal) : this.#save()
    // A shutdown does not wait for this, because it may be queued behind other validators' stores.
    void this.#saving
      .then(() => this.#histories.evmBlocks.compact())
      .then(() => (this.#isBusy = false), this.#fatal)
  }

  /** Saves a last checkpoint at shutdown, unless a restart has to execute an epoch end again. */
  async finish(isHeld = false): Promise<void> {
    this.#isFinishing = true
    await this.#saving
    if (isHeld || this.#isUnstored) return
    if (this.#ledger.height > this.#savedHeight) await this.#save()
  }

  /** Blocks execute between the slices, and the save that follows has all rows that they change. */
  async #storeRows(): Promise<void> {
    for (const slice of this.#ledger.rowEntries()) {
      if (this.#isFinishing) return
      await this.#store.putAhead(slice)
      await delay(SLICE_PAUSE_MS)
    }
    this.#isUnstored = false
  }

  async #save(): Promise<void> {
    const changes = this.#ledger.takeDirty()
    // Taken without an await, so all are of one height: blocks keep executing while the disk works.
    const events = this.#histories.events.takeChanges()
    const results = this.#histories.results.takeChanges()
    const evmBlocks = this.#histories.evmBlocks.takeChanges()
    const roots = this.#histories.roots.stored()
    this.#savedHeight = changes.height
    this.#savedAtMs = performance.now()
    try {
      await this.#log.synced()
      await this.#store.save({
        ...changes,
        puts: concatStateEntries(changes.puts, events.puts, results.puts, evmBlocks.puts, [roots]),
        deletes: [...changes.deletes, ...events.deletes, ...results.deletes, ...evmBlocks.deletes],
      })
    } catch (error) {
      this.#fatal(error)
    }
  }
}
