import {
  AVAILABILITIES,
  Poller,
  findHighestReachedByAThird,
  type ShardVerdict,
  describeTestnetHealth,
} from '@shardnet/node/observe'
import { type CommitEvent, seatName } from '@shardnet/protocol/wire'
import { setTimeout as delay } from 'node:timers/promises'
import type { TestnetDescription } from './description.ts'
import type { ChainGroup, Chains } from './evm/chains.ts'
import { Activity } from './follow/activity.ts'
import {
  type HealthContext,
  buildValidatorMarks,
  judgeFollowedShard,
  judgeTestnetHealth,
} from './follow/health.ts'
import { FOLLOWED_VALIDATORS_MAX, type Network } from './follow/network.ts'
import type { Networks } from './follow/networks.ts'
import { Periods } from './follow/periods.ts'
import type { Overview } from './views.ts'

/**
 * The number of shards above which the page has no time axis, and gets only the last blocks of
 * each.
 */
const ROWS_MAX = 16
const GRID_BLOCKS = 8
/** The time between two rounds of polling the validators, which grows with their number. */
const PERIOD_MS = { least: 900, perValidator: 8, most: 4_000 }
/**
 * The maximum time that an overview waits for a round of polls, so that a validator that hangs does
 * not hold it up.
 */
const WAIT_MS = 300

/** The state of the testnet, as the RPC node's page shows it. */
export class Testnet {
  readonly #chains: Chains<ChainGroup>
  readonly #networks: Networks
  readonly #activity = new Activity()
  readonly #periods = new Periods()
  readonly #pollers = new Map<Network, Poller>()
  #round = { atMs: -Infinity, settled: Promise.resolve() }
  /** Each shard's health verdict in the last overview. */
  #verdicts: readonly ShardVerdict[] = []
  /** By shard of the serving network, its last known messages sent minus those imported. */
  #balances = { networkId: '', byShard: new Map<number, number>() }
  #description: TestnetDescription | null = null

  constructor(networks: Networks, chains: Chains<ChainGroup>) {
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

  /**
   * Applies the testnet's current description to the page's state. Call it after `Networks.tick`.
   */
  tick(description: TestnetDescription): void {
    if (description !== this.#description) this.#update(description)
    const { serving } = this
    const isFollowing = serving?.shards.some((shard) => serving.reachedBy(shard) !== null) ?? false
    this.#activity.observe(Date.now(), isFollowing)
  }

  /**
   * Polls the validators if that is due, and so only while somebody looks at the page. Resolves
   * when their answers are here, or after a short time.
   */
  refresh(): Promise<void> {
    const { serving } = this
    const poller = serving?.isFollowed ? this.#pollers.get(serving) : undefined
    if (serving === undefined || poller === undefined) return Promise.resolve()
    const { least, perValidator, most } = PERIOD_MS
    const { shards, validatorsPerShard } = serving.description
    const periodMs = Math.min(most, Math.max(least, perValidator * shards * validatorsPerShard))
    const atMs = performance.now()
    if (atMs - this.#round.atMs < periodMs) return this.#round.settled
    const targets = serving.shards
      .flatMap((shard) => serving.membersOf(shard))
      .flatMap((id) => {
        const address = serving.addressOf(id)
        return address === null ? [] : [{ name: seatName(id), address, networkId: serving.id }]
      })
    const waited = delay(WAIT_MS, undefined, { ref: false })
    this.#round = { atMs, settled: Promise.race([poller.poll(targets), waited]) }
    return this.#round.settled
  }

  /** Builds the overview of the testnet from the answers of the last `refresh`. */
  overview(): Overview {
    const { serving } = this
    const nowMs = Date.now()
    const around = this.#buildHealthContext(nowMs)
    const shards = serving?.isFollowed
      ? serving.shards.map((each) => this.#judge(serving, each, around))
      : []
    this.#verdicts = shards
    const { addresses: _, ...network } = serving?.description ?? { addresses: null }
    const chains = this.#chains.rows()
    return {
      name: this.#description?.name ?? '',
      nowMs,
      ...(serving?.isFollowed
        ? judgeTestnetHealth(shards, chains, around)
        : describeUnfollowed(serving)),
      network: 'networkId' in network ? network : null,
      figures: { ...this.#activity.computeFigures(nowMs), inFlight: this.#countInFlight(shards) },
      shards: shards.map((verdict) => {
        const { shard, reason } = verdict
        const { height = null, blocks = [] } =
          this.#activity.shardOf(serving?.id ?? '', shard) ?? {}
        return {
          shard,
          state: AVAILABILITIES[reason].row,
          height,
          validators: buildValidatorMarks(verdict, around),
          blocks: blocks.slice(shards.length > ROWS_MAX ? -GRID_BLOCKS : 0),
        }
      }),
      chains,
      series: this.#activity.buildSeries(nowMs),
      periods: this.#periods.at(nowMs),
    }
  }

  /**
   * Describes why a shard of the serving network does not commit; null if it does, or if that is
   * unknown.
   */
  problemOf(networkId: string, shard: number): string | null {
    const { serving } = this
    if (serving?.id !== networkId || !serving.isFollowed) return null
    const verdict = this.#judge(serving, shard, this.#buildHealthContext(Date.now()))
    return AVAILABILITIES[verdict.reason].status === 'False'
      ? describeTestnetHealth([verdict])
      : null
  }

  #update(description: TestnetDescription): void {
    this.#description = description
    this.#periods.update(description, Date.now())
    const { all } = this.#networks
    for (const network of this.#pollers.keys())
      if (!all.includes(network) && this.#pollers.delete(network)) this.#activity.forget(network.id)
    for (const network of all)
      if (!this.#pollers.has(network)) this.#pollers.set(network, new Poller())
  }

  #buildHealthContext(nowMs: number): HealthContext {
    const { serving } = this
    const { faults = [], links } = this.#description ?? {}
    // The description has yet to learn that the successor serves.
    const isOver =
      serving !== undefined && serving.description.generation !== this.#description?.serving
    const resharding = isOver ? null : (this.#description?.resharding ?? null)
    const histories = (serving && this.#pollers.get(serving)?.histories) ?? new Map()
    return { faults, resharding, links, histories, nowMs, sinceMs: serving?.startedAtMs ?? nowMs }
  }

  #judge(network: Network, shard: number, around: HealthContext): ShardVerdict {
    const names = network.membersOf(shard).map(seatName)
    const confirmedAtMs = this.#activity.shardOf(network.id, shard)?.confirmedAtMs
    const wasStarved = this.#verdicts[shard]?.problem === 'CpuStarved'
    return judgeFollowedShard({ shard, names, confirmedAtMs, wasStarved }, around)
  }

  /**
   * Counts the messages in flight between shards. A shard that does not answer keeps its last
   * counts, so messages sent to it stay in flight.
   */
  #countInFlight(shards: readonly ShardVerdict[]): number | null {
    const networkId = this.serving?.id ?? ''
    if (networkId !== this.#balances.networkId) this.#balances = { networkId, byShard: new Map() }
    const { byShard } = this.#balances
    for (const { shard, members } of shards) {
      const counts = members.flatMap(({ state, answer }) =>
        state === 'silent' || state === 'moving' ? [] : (answer?.messages ?? []),
      )
      const sent = findHighestReachedByAThird(counts, (each) => each.sent)?.sent
      const imported = findHighestReachedByAThird(counts, (each) => each.imported)?.imported
      if (sent !== undefined && imported !== undefined) byShard.set(shard, sent - imported)
    }
    if (shards.length === 0 || byShard.size < shards.length) return null
    return Math.max(
      0,
      [...byShard.values()].reduce((sum, balance) => sum + balance),
    )
  }
}

function describeUnfollowed(serving: Network | undefined) {
  if (serving === undefined)
    return { state: 'Starting', reasons: [], sentence: 'No validator runs yet.' } as const
  const sentence = `The RPC node follows at most ${FOLLOWED_VALIDATORS_MAX} validators, so it only forwards calls to this testnet. The Grafana dashboards show its state.`
  return { state: 'Unknown', reasons: ['NotObserved'], sentence } as const
}
