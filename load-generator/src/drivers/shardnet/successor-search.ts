import type { Target, ConnectionPool } from '@shardnet/node/follow'
import { setTimeout as delay } from 'node:timers/promises'
import type { Hash } from '@shardnet/protocol/primitives'
import type { FindSuccessor, LoadNetwork } from '../../common/network.ts'

const ASK_AGAIN_MS = 250

/** A network with the connections to its validators. */
export interface Connected {
  readonly network: LoadNetwork
  readonly targets: readonly Target[]
  readonly connections: ConnectionPool
}

/**
 * The inputs of a `SuccessorSearch`: both networks, the address lookup and the factory of
 * connections.
 */
export interface SearchParts {
  readonly predecessor: Hash
  /**
   * The successor network of a resharding, as shard 0's decision names it; the size of its
   * committees is not known yet.
   */
  readonly successor: Omit<LoadNetwork, 'validatorsPerShard'>
  readonly find: FindSuccessor
  readonly createPool: (network: LoadNetwork, targets: readonly Target[]) => ConnectionPool
}

/**
 * Asks again and again for the validator addresses of a resharding's successor network, and
 * connects to the latest ones.
 */
export class SuccessorSearch {
  readonly #parts: SearchParts
  readonly #stop = new AbortController()
  #candidate: Connected | null = null
  #problem = 'no validator of the successor is known'

  constructor(parts: SearchParts) {
    this.#parts = parts
    void this.#run()
  }

  /**
   * Returns the connections to the successor network, and ends the search for it, once each of its
   * shards has a confirmed block and `isReady` holds for their heights; null until then.
   */
  take(nowMs: number, isReady: (heights: readonly number[]) => boolean): Connected | null {
    const candidate = this.#candidate
    if (candidate === null || candidate.connections.pollUnstartedShards(nowMs).length > 0)
      return null
    if (!isReady(candidate.connections.heights())) return null
    this.#candidate = null
    this.close()
    return candidate
  }

  waitsFor(nowMs: number): string {
    const shards = this.#candidate?.connections.pollUnstartedShards(nowMs)
    if (shards === undefined) return this.#problem
    return `f + 1 validators have reported no block in shard ${shards.join(', ')} of the successor`
  }

  close(): void {
    this.#stop.abort()
    this.#candidate?.connections.close()
  }

  async #run(): Promise<void> {
    const { find, predecessor, successor } = this.#parts
    const { signal } = this.#stop
    while (!signal.aborted) {
      try {
        const targets = await find(predecessor, signal, successor.networkId)
        if (!signal.aborted) this.#try(targets)
      } catch (error) {
        // Whoever knows the addresses may be busy with the resharding: the next answer may do.
        const why = error instanceof Error ? error.message : String(error)
        this.#problem = `the successor's validators could not be looked up (${why})`
      }
      await delay(ASK_AGAIN_MS, undefined, { signal }).catch(() => undefined)
    }
  }

  #try(targets: readonly Target[]): void {
    const { successor, createPool } = this.#parts
    const validatorsPerShard = targets.length / successor.shards
    const isSeat = ({ shard, validator }: Target): boolean =>
      shard < successor.shards && validator < validatorsPerShard
    // A part of a committee would make f, and with it the confirmations that are needed, too small.
    if (targets.length === 0 || !Number.isInteger(validatorsPerShard) || !targets.every(isSeat))
      return
    if (JSON.stringify(targets) === JSON.stringify(this.#candidate?.targets)) return
    this.#candidate?.connections.close()
    const network = { ...successor, validatorsPerShard }
    this.#candidate = { network, targets, connections: createPool(network, targets) }
    this.#candidate.connections.open()
  }
}
