import { must } from '@shardnet/protocol/primitives'
import {
  type Driver,
  type DriverContext,
  type DriverEnd,
  type DueArrivals,
  type InFlight,
  NOTHING_DUE,
  type OpenDriver,
} from '../../engine/driver.ts'
import { mergeObservations } from '../../analysis/chain.ts'
import { mergeChainEvents } from '../chain/block-gaps.ts'
import { RpcNodeWatch } from './rpc-node-watch.ts'

const NO_ARRIVALS: DueArrivals = { take: () => NOTHING_DUE }

/** The Ethereum chains of a testnet that take a load. */
export interface LoadedChains {
  readonly rpcNodeUrl: string
  /** The number of the testnet's shards when the load began. */
  readonly shards: number
  /**
   * The chains with their drivers. Each driver counts its transactions under the shard whose number
   * is its index in this list.
   */
  readonly chains: readonly { readonly index: number; readonly open: OpenDriver }[]
}

/**
 * Spreads one load evenly over the Ethereum chains of a testnet, each with a driver of its own. The
 * engine sees a chain as a shard, so a resharding changes nothing for it.
 */
export class EvmTestnetDriver implements Driver {
  readonly #loaded: LoadedChains
  readonly #lanes: readonly { readonly driver: Driver; sent: number }[]
  readonly #inFlightMax: number
  readonly #watch: RpcNodeWatch

  constructor(loaded: LoadedChains, context: DriverContext) {
    const { length } = loaded.chains
    const { demand: whole } = context
    const inFlightMax = Math.ceil(context.inFlightMax / length)
    // A driver checks that its senders can pay for their share of the arrivals.
    const demand =
      whole.mode === 'open'
        ? { ...whole, share: { ...whole.share, of: whole.share.of * length } }
        : whole
    this.#loaded = loaded
    this.#inFlightMax = inFlightMax
    this.#lanes = loaded.chains.map(({ open }) => {
      return { driver: open({ ...context, demand, inFlightMax }), sent: 0 }
    })
    const indexes = loaded.chains.map(({ index }) => index)
    this.#watch = new RpcNodeWatch(loaded.rpcNodeUrl, indexes, context.clock)
  }

  /** The testnet's present number of shards. */
  get shards(): number {
    return this.#watch.shards ?? this.#loaded.shards
  }

  async prepare(): Promise<void> {
    await Promise.all(this.#lanes.map(({ driver }) => driver.prepare()))
  }

  /**
   * Gives all due arrivals to the chain that has received the fewest so far, so that they make one
   * request.
   */
  send(due: DueArrivals): boolean {
    const [next] = this.#lanes
      .filter(({ driver }) => driver.inFlight().count < this.#inFlightMax)
      .sort((one, other) => one.sent - other.sent)
    const counted = (nowMs: number): number => {
      const scheduledMs = due.take(nowMs)
      if (next !== undefined && scheduledMs !== NOTHING_DUE) next.sent += 1
      return scheduledMs
    }
    return this.#lanes
      .map((lane) => lane.driver.send(lane === next ? { take: counted } : NO_ARRIVALS))
      .every(Boolean)
  }

  sweep(): void {
    for (const { driver } of this.#lanes) driver.sweep()
    this.#watch.sweep()
  }

  drain(): boolean {
    return this.#lanes.map(({ driver }) => driver.drain()).every(Boolean)
  }

  heights(): readonly number[] {
    return this.#lanes.flatMap(({ driver }) => driver.heights())
  }

  inFlight(): InFlight {
    const lanes = this.#lanes.map(({ driver }) => driver.inFlight())
    const count = lanes.reduce((sum, lane) => sum + lane.count, 0)
    return { count, acknowledged: 0, receipts: 0, isFull: lanes.every(({ isFull }) => isFull) }
  }

  *listWaiting(): Iterable<number> {
    for (const { driver } of this.#lanes) yield* driver.listWaiting()
  }

  end(sentByMs: number): DriverEnd {
    const { shards, chains } = this.#loaded
    const ends = this.#lanes.map(({ driver }) => driver.end(sentByMs))
    const seen = ends.map(({ chain }) => must(chain, 'the driver of a chain observes it'))
    const events = mergeChainEvents(
      chains.map(({ index }, place) => ({ index, events: seen[place]?.events ?? [] })),
    )
    const { behindShare, committees } = this.#watch
    return {
      ...must(ends[0], 'a load has a chain'),
      heightsFirst: ends.flatMap(({ heightsFirst }) => heightsFirst),
      connectionsLost: Math.max(...ends.map(({ connectionsLost }) => connectionsLost)),
      unseen: ends.flatMap(({ unseen = [] }, shard) => unseen.map((each) => ({ ...each, shard }))),
      committees,
      chain: {
        ...seen.reduce(mergeObservations),
        events: [...events, ...this.#watch.events],
        testnet: { shards, chains: chains.map(({ index }) => index), behindShare },
      },
    }
  }

  async close(): Promise<void> {
    this.#watch.close()
    await Promise.all(this.#lanes.map(({ driver }) => driver.close()))
  }
}
