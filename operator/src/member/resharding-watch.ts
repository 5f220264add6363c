import { nullIfCallFailed, RpcCallError, RpcClient } from '@shardnet/client/rpc'
import { isDeepStrictEqual } from 'node:util'
import type { Shard } from '../api/shard.ts'
import type { ShardStatus } from '../api/testnet-status.ts'
import { fetchResumeTime } from '../common/pause-times.ts'
import { PORTS, validatorHost } from '../objects/names.ts'
import { toShardPlan } from '../plan/network/shard-object.ts'
import type { ReshardingReport } from '../plan/shard/shard-phase.ts'
import { listShardValidators } from '../plan/network/shard-plan.ts'
import { findAgreedInheritance, summariseStandby } from '../plan/resharding/validator-reports.ts'
import { DrainWatch, type GenesisTrustCache } from './drain-watch.ts'

export interface ReshardingWatchOptions {
  readonly namespace: string
  readonly trusts: GenesisTrustCache
  /** Called when a Shard's resharding report has changed. */
  readonly wake: () => void
  /**
   * Overrides the RPC client by which the operator polls the validator at a host during a
   * resharding.
   */
  readonly clientOf?: ((host: string) => Pick<RpcClient, 'call'>) | undefined
}

const ANSWER_MS = 5_000
/**
 * The poll interval per validator, so that all Shards of a network together make at most 200
 * requests a second.
 */
const PAUSE_MS_PER_VALIDATOR = 5
const PAUSE_MS_MIN = 250
/**
 * The largest factor by which the poll interval of a successor's Shard in standby grows while
 * nothing changes.
 */
const STANDBY_BACK_OFF_MAX = 8
/**
 * The largest factor by which the poll interval of a successor's activated Shard grows, since late
 * or fake validators never report their inherited state.
 */
const INHERITED_BACK_OFF_MAX = 2_048

/**
 * Follows one Shard through a resharding: as a predecessor by its drain, as a successor by its
 * standby and inheritance. Validators are asked in the background, so that one that does not answer
 * delays no reconciliation.
 */
export class ReshardingWatch {
  readonly #options: ReshardingWatchOptions
  readonly #drain: DrainWatch
  #successor: Pick<ReshardingReport, 'standby' | 'inherited'> = {}
  #isAsking = false
  #askedMs = Number.NEGATIVE_INFINITY
  #backOff = 1
  #ready = 0
  #failure: { readonly error: unknown } | null = null
  /** Milliseconds until the next request about a Shard's resharding is due. */
  dueInMs = Number.POSITIVE_INFINITY

  constructor(options: ReshardingWatchOptions) {
    this.#options = options
    this.#drain = new DrainWatch({ ...options, run: (work) => this.#run(work) })
  }

  /**
   * Starts the due requests to a Shard's validators, and returns the current resharding report.
   * @param heirs the pods that inherit the shard, unless they are those of its set.
   * @throws the error of an earlier request, other than a validator's failure to answer.
   */
  advance(
    shard: Shard,
    before: ShardStatus,
    ready: number,
    heirs?: readonly string[],
  ): ReshardingReport {
    const failure = this.#failure
    this.#failure = null
    if (failure !== null) throw failure.error
    const { network, drain } = shard.spec
    const { activated = false } = before
    const inherited = before.inherited ?? this.#successor.inherited
    const isOpen = network.predecessor !== undefined && !(activated && inherited !== undefined)
    const pauseMs = Math.max(
      PAUSE_MS_MIN,
      PAUSE_MS_PER_VALIDATOR * network.shards * network.validatorsPerShard,
    )
    const members = drain === undefined ? [] : this.#listValidators(shard, before.committee)
    const clients = members.map(([, client]) => client)
    const drained = this.#drain.advance(shard, before, clients, pauseMs)
    if (ready !== this.#ready) this.#backOff = 1
    this.#ready = ready
    const standbyInMs = isOpen ? this.#askWhenDue({ shard, heirs }, pauseMs, activated) : Infinity
    this.dueInMs = Math.min(standbyInMs, this.#drain.dueInMs)
    const standby = activated ? undefined : (this.#successor.standby ?? before.standby)
    return { ...drained, ...(standby && { standby }), ...(inherited && { inherited }) }
  }

  #listValidators(shard: Shard, committee?: readonly string[]): readonly Validator[] {
    const { namespace, clientOf = createHttpClient } = this.#options
    const names = committee ?? listShardValidators(toShardPlan(shard)).map(({ name }) => name)
    return names.map((name) => [name, clientOf(validatorHost(name, namespace))])
  }

  #askWhenDue(successor: Successor, pauseMs: number, isActivated: boolean): number {
    const dueInMs = this.#askedMs + this.#backOff * pauseMs - performance.now()
    if (dueInMs > 0) return dueInMs
    if (!this.#isAsking) {
      this.#isAsking = true
      this.#askedMs = performance.now()
      const most = isActivated ? INHERITED_BACK_OFF_MAX : STANDBY_BACK_OFF_MAX
      this.#run(() => this.#ask(successor, most).finally(() => (this.#isAsking = false)))
    }
    return this.#backOff * pauseMs
  }

  #fetchReports(shard: Shard, committee?: readonly string[]) {
    return Promise.all(
      this.#listValidators(shard, committee).map(async ([name, client]) => {
        const status = await client.call('shardnet_status', {}).catch(nullIfCallFailed)
        return [name, status, client] as const
      }),
    )
  }

  async #ask({ shard, heirs }: Successor, backOffMax: number): Promise<void> {
    const ofSet = await this.#fetchReports(shard)
    const reports = heirs === undefined ? ofSet : await this.#fetchReports(shard, heirs)
    const standby = summariseStandby(ofSet.map(([name, status]) => [name, status]))
    const taken = findAgreedInheritance(reports.map(([, status]) => status))
    const witnesses = reports.map(([, status, client]) => {
      return { height: status?.committedHeight ?? 0, client }
    })
    const before = this.#successor
    this.#successor = { ...before, standby }
    if (taken !== null && before.inherited === undefined) {
      const resumed = await fetchResumeTime(witnesses)
      if (resumed !== null) this.#successor = { standby, inherited: { ...taken, ...resumed } }
    }
    const isSame = isDeepStrictEqual(before, this.#successor)
    this.#backOff = isSame ? Math.min(backOffMax, 2 * this.#backOff) : 1
    if (!isSame) this.#options.wake()
  }

  #run(work: () => Promise<void>): void {
    work().catch((error: unknown) => {
      if (!(error instanceof RpcCallError)) this.#failure = { error }
    })
  }
}

interface Successor {
  readonly shard: Shard
  readonly heirs: readonly string[] | undefined
}

type Validator = readonly [name: string, client: Pick<RpcClient, 'call'>]

function createHttpClient(host: string): RpcClient {
  return new RpcClient(`${host}:${PORTS.http}`, { timeoutMs: ANSWER_MS })
}
