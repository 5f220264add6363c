import { PauseMeter } from '@shardnet/node/follow'
import type { CommitEvent } from '@shardnet/protocol/wire'
import type { KnownNetworks } from '../ports.ts'

/** Measures the pauses of the reshardings whose blocks this process has followed. */
export class Pauses {
  readonly #archive: KnownNetworks
  /** By the id of the network that a resharding ends. */
  readonly #meters = new Map<string, PauseMeter>()

  constructor(archive: KnownNetworks) {
    this.#archive = archive
  }

  onBlock(networkId: string, event: CommitEvent): void {
    this.#meters.getOrInsertComputed(networkId, () => new PauseMeter()).onPredecessorEvent(event)
    this.#findMeterBefore(networkId)?.onSuccessorEvent(event)
  }

  /**
   * The length of the pause that a network began with; null if there was none, or it was not seen.
   */
  lengthMsBefore(networkId = ''): number | null {
    const shards = this.#archive.get(networkId)?.genesis.shards ?? 0
    return this.#findMeterBefore(networkId)?.lengthMs(shards) ?? null
  }

  #findMeterBefore(networkId: string): PauseMeter | undefined {
    return this.#meters.get(this.#archive.get(networkId)?.genesis.predecessor ?? '')
  }
}
