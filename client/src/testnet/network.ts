import { type Hash, must } from '@shardnet/protocol/primitives'
import { faultyMaxOf, shardOfKey } from '@shardnet/protocol/wire'
import type { Genesis } from '../genesis/genesis-document.ts'
import { hasConfigurations } from '../genesis/network-id.ts'
import { computeStallTimeoutMs } from '../genesis/protocol-parameters.ts'
import type { GenesisTrust } from '../proofs/commit-proof.ts'
import { shuffled } from '../waiting.ts'
import type { Directory } from './directory.ts'
import { type Access, Validator } from './validator.ts'

/** Interval between polls for new configurations in a network whose validators do not move. */
const KEYS_CHECK_MS = 60_000
/** The time for which a report of a resharding's pause holds. */
const PAUSE_KNOWN_MS = 2_000
/** The time for which all calls ask a committee's members in the same order. */
const ORDER_KEPT_MS = 1_000
/** The maximum milliseconds by which the local clock may be ahead of the validators' clocks. */
const CLOCK_SKEW_MS_MAX = 60_000

/**
 * The client's view of one generation of a testnet, from its genesis and its proved configurations.
 */
export class Network {
  readonly id: Hash
  readonly genesis: Genesis
  readonly trust: GenesisTrust
  readonly directory: Directory
  /**
   * The resharding attempt in which this network gave its ledger to a successor; null until that is
   * proved.
   */
  decidedAttempt: number | null = null
  /** Aborted as `decidedAttempt` is set, for the polls that wait for a resharding to end. */
  readonly handedOver = new AbortController()
  /** The time at which f + 1 validators last reported that a resharding had stopped their shard. */
  pausedAtMs = -Infinity
  /** The time at which the client last asked for a shard's validator addresses, by shard. */
  readonly lookedAtMs = new Map<number, number>()
  /**
   * The running searches for a shard's validator addresses, by shard. Each resolves with false if
   * the call that began it was aborted.
   */
  readonly discoveries = new Map<number, Promise<boolean>>()
  /** The time at which a validator last reported the newest configuration. */
  followedAtMs = -Infinity
  readonly #access: Access
  readonly #committees = new Map<number, { configuration: number; members: readonly Validator[] }>()
  readonly #orders = new WeakMap<readonly Validator[], { order: Validator[]; untilMs: number }>()
  readonly #floors = new Map<number, number>()
  /** By shard, the time of the newest header whose certificate was verified. */
  readonly #headerTimesMs = new Map<number, number>()

  constructor(genesis: Genesis, trust: GenesisTrust, access: Omit<Access, 'networkId'>) {
    this.genesis = genesis
    this.trust = trust
    this.id = this.trust.networkId
    this.directory = access.directory
    this.#access = { ...access, networkId: this.id }
  }

  /** The number of equal answers that are needed, f + 1, so that one of them is honest. */
  get needed(): number {
    return faultyMaxOf(this.genesis.validatorsPerShard) + 1
  }

  shardOf(key: Uint8Array): number {
    return shardOfKey(key, this.genesis.shards)
  }

  /** The number of the newest configuration that has been proved. */
  get configuration(): number {
    return this.trust.configurations.newest
  }

  /** Whether a resharding has stopped this network, and no successor is proved yet. */
  get awaitsSuccessor(): boolean {
    return this.decidedAttempt === null && performance.now() - this.pausedAtMs < PAUSE_KNOWN_MS
  }

  /** Whether seats or keys may have changed since a validator was last asked. */
  get mayBeOutdated(): boolean {
    const pauseMs = this.genesis.protocol.reconfigureEveryMs / 2 || KEYS_CHECK_MS
    return hasConfigurations(this.genesis) && performance.now() - this.followedAtMs > pauseMs
  }

  /**
   * Returns a shard's committee under the newest configuration. If the shard has not applied that
   * yet, at most f of these members are missing, so f + 1 honest ones are present. A member that
   * keeps its seat keeps its object.
   */
  committee(shard: number): readonly Validator[] {
    const { configuration, trust } = this
    const before = this.#committees.get(shard)
    if (before?.configuration === configuration) return before.members
    const committee = must(
      trust.configurations.committeeOf(shard, configuration),
      'a shard has a committee',
    )
    const members = committee.members.map(({ peerKey }, validator) => {
      const id = trust.configurations.idAt({ shard, validator }, configuration)
      const former = before?.members[validator]
      return former?.peerKey === peerKey ? former : new Validator(id, shard, peerKey, this.#access)
    })
    this.#committees.set(shard, { configuration, members })
    return members
  }

  /**
   * Returns a shard's committee in the order in which to ask it: random, but with those last that
   * were too slow. Concurrent calls get the same order, so that they can share their requests.
   */
  listInAskingOrder(shard: number): Validator[] {
    const members = this.committee(shard)
    const nowMs = performance.now()
    const kept = this.#orders.get(members)
    const isKept = kept !== undefined && nowMs < kept.untilMs
    const drawn = isKept ? kept : { order: shuffled(members), untilMs: nowMs + ORDER_KEPT_MS }
    this.#orders.set(members, drawn)
    return drawn.order.toSorted((a, b) => a.outrunAtMs - b.outrunAtMs)
  }

  /**
   * The maximum age at which a header counts as recent. A healthy shard, idle or not, always has a
   * younger one.
   */
  get headerAgeMsMax(): number {
    const { protocol, validatorsPerShard } = this.genesis
    const timeoutMs = Math.max(protocol.viewTimeoutMs, protocol.idleBlockIntervalMs)
    return computeStallTimeoutMs(timeoutMs, validatorsPerShard) + CLOCK_SKEW_MS_MAX
  }

  /**
   * Whether equal answers of f + 1 members of `committee(shard)` can be trusted: either committees
   * never change, or a recent header has shown that the shard is under no later configuration than
   * ours.
   */
  isCommitteeCurrent(shard: number): boolean {
    if (!hasConfigurations(this.genesis)) return true
    // The wall clock, because the monotonic one stops while a machine sleeps.
    return Date.now() - (this.#headerTimesMs.get(shard) ?? -Infinity) <= this.headerAgeMsMax
  }

  /** Records the time of a shard's certified header. A time in the future counts as now. */
  noteHeader(shard: number, timeMs: number): void {
    this.#headerTimesMs.set(shard, Math.min(timeMs, Date.now()))
  }

  /**
   * Lists the shards in the validator ids of a committee's members. Their addresses are listed
   * under these shards.
   */
  listMemberIdShards(shard: number): number[] {
    return [...new Set(this.committee(shard).map(({ id }) => id.shard))]
  }

  /**
   * The highest height of a shard that this client has seen confirmed. No read returns an older
   * state.
   */
  floorOf(shard: number): number {
    return this.#floors.get(shard) ?? 0
  }

  raiseFloor(shard: number, height: number): void {
    this.#floors.set(shard, Math.max(height, this.floorOf(shard)))
  }
}
