import { RpcClient } from '@shardnet/client/rpc'
import { ConnectionPool, openWebSocketStream } from '@shardnet/load-generator/following'
import type { Hash } from '@shardnet/protocol/primitives'
import type { CommitEvent, Seat } from '@shardnet/protocol/wire'
import { addressOfValidator, type NetworkDescription } from '../description.ts'

/** The largest network whose blocks are followed, since that takes a stream to each validator. */
export const FOLLOWED_VALIDATORS_MAX = 1_024
/** A shard is followed from its present height if it is further ahead than this many blocks. */
const LAG_BLOCKS_MAX = 1_000
/** A shard is also followed from its present height after lagging for this many ticks. */
const STUCK_TICKS_MAX = 20

/** Receives what a {@link Network} sees of its shards. */
export interface BlockListener {
  /** The height of the shard's last block that needs no following. */
  startHeightOf(networkId: Hash, shard: number): number
  /** @param confirmedAtMs null for a block from before the connection, whose time is unknown. */
  onBlock(network: Network, event: CommitEvent, confirmedAtMs: number | null): void
  /** Some blocks of the shard, up to `height`, will never be reported. */
  onGap(network: Network, shard: number, height: number): void
}

/** One generation whose validators run: their addresses and seats, and their confirmed blocks. */
export class Network {
  readonly id: Hash
  readonly description: NetworkDescription
  readonly startedAtMs = Date.now()
  readonly #listener: BlockListener
  readonly #pool: ConnectionPool | null = null
  /** By shard, the ticks since its last confirmed block in which the validators had a later one. */
  readonly #stuckTicks: number[] = []

  constructor(description: NetworkDescription, listener: BlockListener) {
    const { shards, validatorsPerShard } = description
    this.id = description.networkId as Hash
    this.description = description
    this.#listener = listener
    if (shards * validatorsPerShard > FOLLOWED_VALIDATORS_MAX) return
    const targets = this.shards
      .flatMap((shard) => this.membersOf(shard))
      .flatMap((id) => {
        const address = this.addressOf(id)
        // A passive stream lets an idle shard sleep.
        return address === null ? [] : [{ ...id, httpAddress: `http://${address}/?passive` }]
      })
    const layout = { networkId: this.id, shards, validatorsPerShard }
    this.#pool = new ConnectionPool(layout, targets, openWebSocketStream, {
      onConfirmed: (event) => this.#onConfirmed(event),
      onAnswer: () => undefined,
      onLost: () => undefined,
    })
    for (const shard of this.shards)
      this.#pool.followFrom(shard, listener.startHeightOf(this.id, shard))
    this.#pool.open()
  }

  /** The indexes of its shards. */
  get shards(): number[] {
    return Array.from({ length: this.description.shards }, (_, shard) => shard)
  }

  /** Whether its blocks are followed. Calls are forwarded even to a network that is too large. */
  get isFollowed(): boolean {
    return this.#pool !== null
  }

  /** The newest configuration that was proved; null if the network is not followed. */
  get configuration(): number | null {
    return this.#pool?.seating.newest ?? null
  }

  /** Whether f + 1 validators of the shard are connected, so that its blocks would be seen. */
  sees(shard: number): boolean {
    return (this.#pool?.reachedBy(shard) ?? null) !== null
  }

  /** The ids of a shard's present members, by seat. */
  membersOf(shard: number): Seat[] {
    const size = this.description.validatorsPerShard
    const numbers = this.#pool?.seating.membersOf(shard, this.#pool.seating.newest)
    return Array.from({ length: size }, (_, seat) => {
      const number = numbers?.[seat] ?? shard * size + seat
      return { shard: Math.floor(number / size), validator: number % size }
    })
  }

  /** The `host:port` of the validator with this id; null if it has none. */
  addressOf(id: Seat): string | null {
    return addressOfValidator(this.description, id)
  }

  /** The `host:port` of each member of a shard, rotated at random to spread the calls. */
  addressesOf(shard: number): string[] {
    const all = this.membersOf(shard).flatMap((id) => this.addressOf(id) ?? [])
    const first = Math.floor(Math.random() * all.length)
    return [...all.slice(first), ...all.slice(0, first)]
  }

  /** A client of some member of the shard, which is not trusted; null if none has an address. */
  anyClientOf(shard: number): RpcClient | null {
    const [address] = this.addressesOf(shard)
    return address === undefined ? null : new RpcClient(address, { timeoutMs: 3_000 })
  }

  /** Asks for missing blocks, and skips those that the validators no longer have. */
  tick(): void {
    const pool = this.#pool
    if (pool === null) return
    pool.tick(performance.now())
    for (const [shard, height] of pool.heights().entries()) {
      const reached = pool.reachedBy(shard)?.now ?? 0
      const ticks = reached > height ? (this.#stuckTicks[shard] ?? 0) + 1 : 0
      this.#stuckTicks[shard] = ticks
      if (ticks <= STUCK_TICKS_MAX && reached - height <= LAG_BLOCKS_MAX) continue
      this.#stuckTicks[shard] = 0
      this.#listener.onGap(this, shard, reached)
      pool.followFrom(shard, reached)
    }
  }

  close(): void {
    this.#pool?.close()
  }

  #onConfirmed(event: CommitEvent): void {
    const isLive = event.height > (this.#pool?.reachedBy(event.shard)?.atWelcome ?? Infinity)
    this.#stuckTicks[event.shard] = 0
    this.#listener.onBlock(this, event, isLive ? Date.now() : null)
  }
}
