/**
 * Follows the blocks of one generation of a testnet. One validator may lie or be down, so a block
 * counts only when f + 1 members of its shard have reported the same commit event. The port `Feed`
 * counts that over streams to the validators, and a network of more than 1,024 validators
 * is not followed. This file makes the decisions that the feed cannot. If a shard is more than
 * 1,000 blocks ahead, if its validators have pruned the next event, or if that has not come for two
 * minutes although they have later ones, it skips forward and reports a gap to its listener.
 *
 * `networks.ts` keeps one `Network` for each generation whose validators run, and `../core.ts`
 * passes their blocks on to the index and the chains. The other files derive the page's data, for
 * `../testnet.ts`: `activity.ts` has the rates and latencies, `health.ts` the states of shards and
 * validators, and `periods.ts` the recent faults and reshardings. `pauses.ts` measures the pause of
 * a resharding for the metrics.
 */
import { nullIfCallFailed } from '@shardnet/client/rpc'
import type { Hash } from '@shardnet/protocol/primitives'
import { type CommitEvent, faultyMaxOf, type Seat } from '@shardnet/protocol/wire'
import { findValidatorAddress, type NetworkDescription } from '../description.ts'
import type { Feed, Ports, ValidatorClient } from '../ports.ts'

/** The largest network whose blocks are followed, since its page polls each validator. */
export const FOLLOWED_VALIDATORS_MAX = 1_024
/** The lag in blocks above which a shard's follower skips to the present height. */
const LAG_BLOCKS_MAX = 1_000
/**
 * The numbers of ticks that a followed shard may be stuck while its validators have a later block:
 * until they are asked whether they still have the next one, and until it is skipped whatever they
 * say.
 */
const STUCK_TICKS = { ask: 20, most: 480 }

/** A listener for the confirmed blocks and the gaps of a {@link Network}'s shards. */
export interface BlockListener {
  /** Returns the height above which the RPC node is to follow a shard's blocks. */
  startHeightOf(networkId: Hash, shard: number): number
  /**
   * Receives a confirmed block.
   * @param confirmedAtMs null for a block from before the connection, whose time is unknown.
   */
  onBlock(network: Network, event: CommitEvent, confirmedAtMs: number | null): void
  /**
   * Reports that some blocks of the shard, up to `height`, were skipped and will never be reported.
   */
  onGap(network: Network, shard: number, height: number): void
}

/** One generation whose validators run: their addresses and seats, and their confirmed blocks. */
export class Network {
  readonly id: Hash
  readonly description: NetworkDescription
  readonly startedAtMs: number
  readonly #listener: BlockListener
  readonly #ports: Pick<Ports, 'clock' | 'validators'>
  #feed: Feed | null = null
  /** By shard, the ticks since its last confirmed block in which the validators had a later one. */
  readonly #stuckTicks: number[] = []
  /** The number of times that each shard's addresses were rotated. */
  readonly #turns: number[] = []

  constructor(
    description: NetworkDescription,
    listener: BlockListener,
    ports: Pick<Ports, 'clock' | 'validators'>,
  ) {
    this.id = description.networkId as Hash
    this.description = description
    this.startedAtMs = ports.clock.wallMs()
    this.#listener = listener
    this.#ports = ports
    if (description.shards * description.validatorsPerShard > FOLLOWED_VALIDATORS_MAX) return
    this.#feed = ports.validators.createFeed(description, (event) => this.#onConfirmed(event))
    for (const shard of this.shards)
      this.#feed.followFrom(shard, listener.startHeightOf(this.id, shard))
    this.#feed.open()
  }

  /** The indexes of the network's shards. */
  get shards(): number[] {
    return Array.from({ length: this.description.shards }, (_, shard) => shard)
  }

  /**
   * Whether the network's blocks are followed. Calls are forwarded even to a network that is too
   * large.
   */
  get isFollowed(): boolean {
    return this.#feed !== null
  }

  /**
   * The number of the network's newest proved configuration; null if its blocks are not followed.
   */
  get configuration(): number | null {
    return this.#feed?.seating.newest ?? null
  }

  /** Whether each of the network's shards has a confirmed block. */
  get hasBlocks(): boolean {
    return this.#feed?.heights().every((height) => height > 0) ?? false
  }

  /** The height that f + 1 connected validators of the shard have; null if fewer are connected. */
  reachedBy(shard: number): number | null {
    return this.#feed?.reachedBy(shard)?.now ?? null
  }

  /** The ids of a shard's present members, by seat. */
  membersOf(shard: number): Seat[] {
    const size = this.description.validatorsPerShard
    const numbers = this.#feed?.seating.membersOf(shard, this.#feed.seating.newest)
    return Array.from({ length: size }, (_, seat) => {
      const number = numbers?.[seat] ?? shard * size + seat
      return { shard: Math.floor(number / size), validator: number % size }
    })
  }

  /** The `host:port` of the validator with this id; null if it has none. */
  addressOf(id: Seat): string | null {
    return findValidatorAddress(this.description, id)
  }

  /** The `host:port` of each member of a shard that has one, by seat. */
  listSeatedAddresses(shard: number): string[] {
    return this.membersOf(shard).flatMap((id) => this.addressOf(id) ?? [])
  }

  /**
   * Lists the addresses of a shard's validators whose height stands still while the shard commits.
   */
  listBehind(shard: number): string[] {
    const behind = this.membersOf(shard).filter((_, seat) => this.#feed?.isBehind(shard, seat))
    return behind.flatMap((id) => this.addressOf(id) ?? [])
  }

  /**
   * Lists a shard's addresses, rotated by one more at each call to spread the load. Validators that
   * are behind come last.
   */
  rotateAddresses(shard: number): string[] {
    const behind = this.listBehind(shard)
    const fit = this.listSeatedAddresses(shard).filter((address) => !behind.includes(address))
    const turn = (this.#turns[shard] = (this.#turns[shard] ?? 0) + 1)
    return [...fit.splice(turn % fit.length), ...fit, ...behind]
  }

  /**
   * Returns a JSON-RPC client for some validator of a shard, which is not trusted; null if none has
   * an address.
   */
  pickClient(shard: number): ValidatorClient | null {
    const [address] = this.rotateAddresses(shard)
    return address === undefined ? null : this.#ports.validators.clientOf(address)
  }

  /** Asks for missing blocks, and skips those that the validators no longer have. */
  tick(): void {
    this.#feed?.tick(this.#ports.clock.nowMs())
    for (const [shard, height] of this.#feed?.heights().entries() ?? []) {
      const reached = this.reachedBy(shard) ?? 0
      const ticks = reached > height ? (this.#stuckTicks[shard] ?? 0) + 1 : 0
      this.#stuckTicks[shard] = ticks
      if (ticks > STUCK_TICKS.most || reached - height > LAG_BLOCKS_MAX) this.#skip(shard, reached)
      else if (ticks > 0 && ticks % STUCK_TICKS.ask === 0) void this.#skipPruned(shard, height)
    }
  }

  close(): void {
    this.#feed?.close()
    this.#feed = null
  }

  /**
   * Skips a shard's pruned commit events, to the first that f + 1 validators still have, if n − f
   * report their lowest event.
   */
  async #skipPruned(shard: number, height: number): Promise<void> {
    const size = this.description.validatorsPerShard
    const asked = this.listSeatedAddresses(shard).map((address) =>
      this.#ports.validators
        .clientOf(address)
        .call('shardnet_status', {}, { timeoutMs: 5_000, answerBytesMax: 16_384 })
        .catch(nullIfCallFailed),
    )
    const lowest = (await Promise.all(asked))
      .flatMap((status) => status?.lowestEventHeight ?? [])
      .sort((a, b) => a - b)
    if (lowest.length < size - faultyMaxOf(size) || this.#feed?.heights()[shard] !== height) return
    const last = Math.min((lowest[faultyMaxOf(size)] ?? 0) - 1, this.reachedBy(shard) ?? 0)
    if (last > height) this.#skip(shard, last)
  }

  #skip(shard: number, height: number): void {
    this.#stuckTicks[shard] = 0
    this.#listener.onGap(this, shard, height)
    this.#feed?.followFrom(shard, height)
  }

  #onConfirmed(event: CommitEvent): void {
    const isLive = event.height > (this.#feed?.reachedBy(event.shard)?.atWelcome ?? Infinity)
    this.#stuckTicks[event.shard] = 0
    this.#listener.onBlock(this, event, isLive ? this.#ports.clock.wallMs() : null)
  }
}
