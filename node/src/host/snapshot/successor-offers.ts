import type { Ledger } from '@shardnet/protocol/ledger'
import { isInLastDrainRound } from '@shardnet/protocol/wire'
import type { ChainIndex } from '../../runtime/chain/chain-index.ts'
import type { Retention, SnapshotFile } from './retention.ts'

/**
 * Maximum number of successors' requests that wait, each with a timer. Further ones are answered
 * at once.
 */
const WAITING_MAX = 4_096

interface Sources {
  readonly ledger: Pick<Ledger, 'roots' | 'parameters'>
  readonly index: Pick<ChainIndex, 'partOf'>
  readonly retention: Pick<Retention, 'files'>
}

/**
 * Selects the snapshots that are offered to a successor, and lets its validators wait for one,
 * or for the end of their early copy.
 *
 * None is pinned against pruning: from the last round on every snapshot of a shard has the same
 * accounts and cells, so a fetch goes on with the next one and keeps its pieces.
 */
export class SuccessorOffers {
  readonly #sources: Sources
  /** The successors' requests that wait: the callback that ends each wait, with its condition. */
  readonly #waiting = new Map<() => void, () => boolean>()

  constructor(sources: Sources) {
    this.#sources = sources
  }

  /**
   * The snapshots to offer a successor: those that show the drain's last round of the present
   * resharding attempt. A cancelled attempt may have left others.
   */
  selectFiles(successor: string): SnapshotFile[] {
    const { ledger, index, retention } = this.#sources
    const { drain } = ledger.roots
    const { shard } = ledger.parameters
    if (!isInLastDrainRound(drain, shard) || drain.successor !== successor) return []
    return retention.files.filter(({ epoch }) => {
      const shown = index.partOf(epoch)?.link?.header.executed.roots.drain
      return isInLastDrainRound(shown, shard) && shown.attempt === drain.attempt
    })
  }

  /** Resolves when there is a snapshot for a successor network, or after a timeout. */
  wait(successor: string, waitMs: number): Promise<void> {
    return this.waitUntil(() => this.selectFiles(successor).length > 0, waitMs)
  }

  /** Resolves when `isDue` holds, now or at a call of `wake`, or after a timeout. */
  waitUntil(isDue: () => boolean, waitMs: number): Promise<void> {
    const isFull = this.#waiting.size >= WAITING_MAX
    if (waitMs === 0 || isFull || isDue()) return Promise.resolve()
    return new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(timer)
        this.#waiting.delete(end)
        resolve()
      }
      const timer = setTimeout(end, waitMs).unref()
      this.#waiting.set(end, isDue)
    })
  }

  /**
   * Ends the waits that are due. Call it after a block, an epoch start and a snapshot. Nothing is
   * due before the drain's last round, so waiting requests cost a running shard nothing.
   */
  wake(): void {
    const { roots, parameters } = this.#sources.ledger
    if (!isInLastDrainRound(roots.drain, parameters.shard)) return
    for (const [end, isDue] of this.#waiting) if (isDue()) end()
  }
}
