import { createNativeTrust } from '@shardnet/node/client'
import type { RpcClient } from '@shardnet/client/rpc'
import { fetchGenesis, type GenesisTrust, verifyDrain } from '@shardnet/client/proofs'
import { type Hash, must } from '@shardnet/protocol/primitives'
import { setTimeout as delay } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import type { ProvedDrain } from '../api/resharding.ts'
import type { Shard } from '../api/shard.ts'
import type { ShardStatus } from '../api/testnet-status.ts'
import { StopSearch } from '../common/pause-times.ts'
import {
  compareDrains,
  chooseDrainSubmission,
  drainTimeoutMs,
  hasDrainOutcome,
} from '../plan/resharding/drain.ts'
import type { ReshardingReport } from '../plan/shard/shard-phase.ts'
import { updateKnownDrain, toProvedDrain } from '../plan/resharding/validator-reports.ts'

type Client = Pick<RpcClient, 'call'>

const SUBMIT_AGAIN_MS = 2_000
const PROOF_MS = 10_000
const SEARCH_MS = 8_000
const TRUSTS_MAX = 4

/** Caches the verified genesis of each network, so that its Shards share one download. */
export class GenesisTrustCache {
  readonly #known = new Map<string, Promise<GenesisTrust | null>>()

  /**
   * Returns a network's verified genesis. It is fetched from the given validator only if all
   * earlier downloads have failed. Null if that validator sent a wrong genesis.
   * @throws RpcCallError
   */
  get(networkId: string, client: Client): Promise<GenesisTrust | null> {
    const earlier = this.#known.get(networkId)
    const [oldest = ''] = this.#known.keys()
    if (earlier === undefined && this.#known.size >= TRUSTS_MAX) this.#known.delete(oldest)
    const trust = Promise.resolve(earlier).then((known) => known ?? download(networkId, client))
    const settled = trust.catch(() => null)
    this.#known.set(networkId, settled)
    return trust
  }
}

async function download(networkId: string, client: Client): Promise<GenesisTrust | null> {
  const found = await fetchGenesis(networkId as Hash, { client, timeoutMs: PROOF_MS })
  return found.kind === 'trusted' ? createNativeTrust(found.genesis) : null
}

export interface DrainWatchOptions {
  readonly trusts: GenesisTrustCache
  readonly wake: () => void
  /**
   * Runs in the background the requests that submit a drain to a Shard's validators and poll its
   * progress.
   */
  readonly run: (work: () => Promise<void>) => void
}

/**
 * Carries out the `spec.drain` of a predecessor's Shard: submits the request or its cancel, and
 * proves the shard's drain. It needs no hub, and a new leader continues from the Shard's status.
 */
export class DrainWatch {
  readonly #options: DrainWatchOptions
  #drain: ProvedDrain | undefined
  #seen: ShardStatus['drainSeen']
  #search: StopSearch | undefined
  #submitted = { bytes: '', atMs: 0 }
  /** The indexes of the Shard's validators that have yet to answer a poll about the drain. */
  readonly #asked = new Set<number>()
  #turn = 0
  #askedMs = Number.NEGATIVE_INFINITY
  /** Milliseconds until the next request about a Shard's drain is due. */
  dueInMs = Number.POSITIVE_INFINITY

  constructor(options: DrainWatchOptions) {
    this.#options = options
  }

  /**
   * Starts the due requests to a draining Shard's validators, and returns the drain's state as far
   * as it is proved by now.
   */
  advance(
    { spec }: Shard,
    before: ShardStatus,
    clients: readonly Client[],
    pauseMs: number,
  ): Pick<ReshardingReport, 'drain' | 'drainSeen'> {
    const { drain: order, shard, network } = spec
    this.#drain = updateKnownDrain(this.#drain, before.drain, null, network.shards)
    this.dueInMs = Number.POSITIVE_INFINITY
    // The hub numbers the next attempt by shard 0's last outcome. Any other round would go stale.
    const isOutcome = shard === 0 && hasDrainOutcome(this.#drain?.attempt ?? 0, this.#drain)
    if (order === undefined && !isOutcome) this.#drain = undefined
    const drain = this.#drain && { drain: this.#drain }
    if (order === undefined) return { ...drain }
    const { attempt } = order
    const seen = [before.drainSeen, this.#seen].find((each) => each?.attempt === attempt)
    const drainSeen = seen ?? { attempt, atMs: Date.now() }
    this.#seen = drainSeen
    if (hasDrainOutcome(attempt, this.#drain)) return { ...drain, drainSeen }
    const isOverdue = Date.now() - drainSeen.atMs >= drainTimeoutMs(network)
    const submission = shard === 0 ? chooseDrainSubmission(order, this.#drain, isOverdue) : null
    if (submission !== null) this.#submit(order[submission], clients)
    if (performance.now() - this.#askedMs >= pauseMs) this.#askNext(spec, clients)
    this.dueInMs = pauseMs
    return { ...drain, drainSeen }
  }

  /**
   * Submits a drain request or its cancellation to all validators of the Shard, since any of them
   * may be faulty.
   */
  #submit(transaction: string, clients: readonly Client[]): void {
    const { bytes, atMs } = this.#submitted
    if (bytes === transaction && performance.now() - atMs < SUBMIT_AGAIN_MS) return
    this.#submitted = { bytes: transaction, atMs: performance.now() }
    for (const client of clients) {
      this.#options.run(async () => {
        await client.call('shardnet_sendTransaction', { transaction })
      })
    }
  }

  /**
   * Polls the next validator about the drain without waiting for earlier ones, so that a slow one
   * delays nothing.
   */
  #askNext(spec: Shard['spec'], clients: readonly Client[]): void {
    const turns = clients.map((_, step) => (this.#turn + step) % clients.length)
    const index = turns.find((each) => !this.#asked.has(each))
    if (index === undefined) return
    this.#turn = index + 1
    this.#askedMs = performance.now()
    this.#asked.add(index)
    const client = must(clients[index], 'a validator of the set')
    this.#options.run(() => this.#ask(spec, client).finally(() => this.#asked.delete(index)))
  }

  async #ask(spec: Shard['spec'], client: Client): Promise<void> {
    const { drain: said, shard } = await client.call('shardnet_status', {})
    // The validator has not moved to this shard yet, or has left it.
    if (shard !== spec.shard) return
    const isNews = said !== null && (!this.#drain || compareDrains(said, this.#drain) > 0)
    const proved = isNews ? await this.#prove(spec, client) : undefined
    if (!isNews && said?.attempt === this.#search?.attempt) void this.#search?.ask(client)
    const before = this.#drain
    this.#drain = updateKnownDrain(before, proved, said, spec.network.shards)
    if (!isDeepStrictEqual(before, this.#drain)) this.#options.wake()
  }

  async #prove(spec: Shard['spec'], client: Client): Promise<ProvedDrain | undefined> {
    const trust = await this.#options.trusts.get(spec.networkId ?? '', client)
    if (trust === null) return undefined
    // An old proof is as good as a new one, so the clocks need not agree.
    const source = { client, timeoutMs: PROOF_MS, ageMsMax: Number.POSITIVE_INFINITY }
    const verdict = await verifyDrain(spec.shard, trust, source)
    if (verdict.kind !== 'proved' || verdict.drain === null) return undefined
    const proved = toProvedDrain(verdict.drain)
    const { attempt, round } = proved
    if (spec.shard !== 0 || round === 'open') return proved
    // It begins with the drain, so that it seldom delays the news of the decision.
    if (this.#search?.attempt !== attempt)
      this.#search = new StopSearch(attempt, verdict.header.height)
    const search = this.#search
    // The first answer may be the failure of a validator that was asked before.
    const found = search.ask(client).then((atMs) => atMs ?? search.ask(client))
    if (round !== 'decided') return proved
    const stoppedAtMs = await Promise.race([found, delay(SEARCH_MS, null, { ref: false })])
    return stoppedAtMs === null ? proved : { ...proved, stoppedAtMs }
  }
}
