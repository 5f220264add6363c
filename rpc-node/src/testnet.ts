import { stallAfterMsOf } from '@shardnet/client/genesis'
import { reachedByAThird } from '@shardnet/node/commit-state'
import type { CommitEvent } from '@shardnet/protocol/wire'
import type { Archive } from './archive.ts'
import type { TestnetDescription } from './description.ts'
import type { ChainGroup, Chains } from './evm/chains.ts'
import { Activity } from './follow/activity.ts'
import {
  type SeenShard,
  type ShardHealth,
  shardHealthOf,
  testnetHealthOf,
} from './follow/health.ts'
import { FOLLOWED_VALIDATORS_MAX, type Network } from './follow/network.ts'
import type { Networks } from './follow/networks.ts'
import { Periods } from './follow/periods.ts'
import { StatusPoller } from './follow/status-poller.ts'
import type { ChainRow, Overview } from './views.ts'

/** Above this many shards the page has no time axis, and gets only the last blocks of each. */
const ROWS_MAX = 16
const GRID_BLOCKS = 8
/** The stall limit until the genesis is known, which needs a validator that answers. */
const FIRST_STALL_MS = 30_000

/** The state of the testnet, as the RPC node's page shows it. */
export class Testnet {
  readonly #archive: Archive
  readonly #chains: Chains<ChainGroup>
  readonly #networks: Networks
  readonly #activity = new Activity()
  readonly #periods = new Periods()
  readonly #pollers = new Map<Network, StatusPoller>()
  /** By shard of the serving network, its last known messages sent minus those imported. */
  #balances = { networkId: '', byShard: new Map<number, number>() }
  #description: TestnetDescription | null = null

  constructor(archive: Archive, networks: Networks, chains: Chains<ChainGroup>) {
    this.#archive = archive
    this.#networks = networks
    this.#chains = chains
  }

  /** The generation that serves; undefined before the testnet has one. */
  get serving(): Network | undefined {
    return this.#networks.serving
  }

  get corsOrigins(): readonly string[] {
    return this.#description?.corsOrigins ?? []
  }

  onBlock(network: Network, event: CommitEvent, confirmedAtMs: number | null): void {
    this.#activity.add(network.id, event, confirmedAtMs)
  }

  /** Takes the present description, after the networks have. */
  tick(description: TestnetDescription): void {
    if (description !== this.#description) this.#update(description)
    const { serving } = this
    const isFollowing = serving?.shards.some((shard) => serving.reachedBy(shard) !== null) ?? false
    this.#activity.observe(Date.now(), isFollowing)
  }

  /** Polls the validators if that is due, and resolves when {@link overview} is current. */
  async refresh(): Promise<void> {
    const { serving } = this
    if (serving !== undefined) await this.#pollers.get(serving)?.refresh()
  }

  /** The state of the testnet, by the answers of the last `refresh`. */
  overview(): Overview {
    const { serving } = this
    const nowMs = Date.now()
    const seen = serving?.isFollowed ? serving.shards.map((each) => this.#seen(serving, each)) : []
    const around = this.#circumstances(nowMs)
    const shards = seen.map((shard) => shardHealthOf(shard, around))
    const blocksOf = (shard: number) =>
      seen[shard]?.activity?.blocks.slice(seen.length > ROWS_MAX ? -GRID_BLOCKS : 0) ?? []
    const { addresses: _, ...network } = serving?.description ?? { addresses: null }
    const health = serving?.isFollowed
      ? testnetHealthOf(shards, around)
      : unfollowedHealthOf(serving)
    const chains = this.#chains.rows()
    return {
      name: this.#description?.name ?? '',
      nowMs,
      ...withChainFailures(health, chains),
      network: 'networkId' in network ? network : null,
      figures: { ...this.#activity.figuresAt(nowMs), inFlight: this.#inFlight(seen) },
      shards: shards.map(({ shard, state, height, validators }) => {
        return { shard, state, height, validators, blocks: blocksOf(shard) }
      }),
      chains,
      series: this.#activity.seriesAt(nowMs),
      periods: this.#periods.at(nowMs),
    }
  }

  /** The state of one shard of the serving network; null for any other network. */
  healthOf(networkId: string, shard: number): ShardHealth | null {
    const { serving } = this
    if (serving?.id !== networkId || !serving.isFollowed) return null
    return shardHealthOf(this.#seen(serving, shard), this.#circumstances(Date.now()))
  }

  #update(description: TestnetDescription): void {
    this.#description = description
    this.#periods.update(description, Date.now())
    const { all } = this.#networks
    for (const network of this.#pollers.keys())
      if (!all.includes(network) && this.#pollers.delete(network)) this.#activity.forget(network.id)
    for (const network of all)
      if (!this.#pollers.has(network)) this.#pollers.set(network, new StatusPoller(network))
  }

  #circumstances(nowMs: number) {
    const { serving } = this
    const { faults = [], resharding = null } = this.#description ?? {}
    const genesis = serving && this.#archive.genesisOf(serving.id)
    const stallAfterMs = genesis
      ? stallAfterMsOf(genesis.protocol, genesis.validatorsPerShard)
      : FIRST_STALL_MS
    return { faults, resharding, nowMs, sinceMs: serving?.startedAtMs ?? nowMs, stallAfterMs }
  }

  #seen(network: Network, shard: number): SeenShard {
    const poller = this.#pollers.get(network)
    const members = network.membersOf(shard).map((id) => ({ id, status: poller?.statusOf(id) }))
    return { shard, members, activity: this.#activity.shardOf(network.id, shard) }
  }

  /** A shard that does not answer keeps its last counts, so what is sent to it stays in flight. */
  #inFlight(shards: readonly SeenShard[]): number | null {
    const networkId = this.serving?.id ?? ''
    if (networkId !== this.#balances.networkId) this.#balances = { networkId, byShard: new Map() }
    const { byShard } = this.#balances
    for (const { shard, members } of shards) {
      const counts = members.flatMap(({ status }) =>
        status?.kind === 'answered' && status.messages ? [status.messages] : [],
      )
      const sent = reachedByAThird(counts, (each) => each.sent)?.sent
      const imported = reachedByAThird(counts, (each) => each.imported)?.imported
      if (sent !== undefined && imported !== undefined) byShard.set(shard, sent - imported)
    }
    if (shards.length === 0 || byShard.size < shards.length) return null
    return Math.max(
      0,
      [...byShard.values()].reduce((sum, balance) => sum + balance),
    )
  }
}

type Health = Pick<Overview, 'state' | 'sentence'>

function withChainFailures({ state, sentence }: Health, chains: readonly ChainRow[]): Health {
  const failed = chains.find(({ failure }) => failure !== null)
  if (failed === undefined) return { state, sentence }
  return {
    state: state === 'Available' ? 'Degraded' : state,
    sentence: `${sentence} The RPC node does not serve chain ${failed.index}: ${failed.failure}.`,
  }
}

function unfollowedHealthOf(serving: Network | undefined): Health {
  if (serving === undefined) return { state: 'Starting', sentence: 'No validator runs yet.' }
  const sentence = `The RPC node follows at most ${FOLLOWED_VALIDATORS_MAX} validators, so it only forwards calls to this testnet. The Grafana dashboards show its state.`
  return { state: 'Unknown', sentence }
}
