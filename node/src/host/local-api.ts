import { type Replica, votingEpochOf } from '@shardnet/protocol/consensus'
import { DRAIN_ROUND_NAMES } from '@shardnet/protocol/wire'
import { refusalCode } from '../client/refusal-code.ts'
import type { AdmissionQueue } from './batches/admission-queue.ts'
import type { LiveStats } from './live/live-stats.ts'
import type { PeerNetwork } from './network/peer-network.ts'
import type { CommitRing } from './rpc/commit-ring.ts'
import { CachedValue } from './shares/cached-value.ts'
import { type LookupSources, lookupsOf } from './rpc/lookups.ts'
import type {
  CommitNotice,
  LiveReading,
  Lookups,
  PeerAnswer,
  PreparedNotice,
  Submission,
  SubmitAnswer,
  Unsubscribe,
  ValidatorApi,
  ValidatorIdentity,
  ValidatorStatus,
} from './rpc/validator-api.ts'

/** The parts that the API reads from. */
export interface LocalApiParts extends Omit<LookupSources, 'status' | 'peers'> {
  readonly replica: Replica
  readonly network: PeerNetwork
  readonly ring: CommitRing
  readonly live: LiveStats
  readonly transactions: AdmissionQueue
  /** How far a join is, as a sentence; null without one. */
  readonly joining: () => string | null
}

/** Heights that a validator may lag behind its own committed tip and still call itself ready. */
const READY_LAG_MAX = 8

/** Implements the RPC server's `ValidatorApi` over the parts of a shard runtime. */
export class LocalApi implements ValidatorApi {
  readonly lookups: Lookups
  readonly #parts: LocalApiParts
  /** There may be thousands, and anybody may ask. */
  readonly #peers: CachedValue<readonly PeerAnswer[]>
  readonly #preparedListeners = new Set<(notice: PreparedNotice) => void>()

  constructor(parts: LocalApiParts) {
    this.#parts = parts
    this.#peers = new CachedValue(() =>
      parts.network
        .peers()
        .map(({ shard, validator, address, isConnected, queuedBytes, lastError }) => {
          return { shard, validator, address, isConnected, queuedBytes, lastError }
        }),
    )
    const peers = () => this.#peers.get()
    this.lookups = lookupsOf({ ...parts, peers, status: () => this.status() })
  }

  get identity(): ValidatorIdentity {
    return this.#parts.identity
  }

  status(): ValidatorStatus {
    const { replica, ledger } = this.#parts
    return {
      view: replica.view,
      committedHeight: replica.tip.height,
      executedHeight: ledger.height,
      epoch: replica.parameters.epoch,
      votesFromEpoch: votingEpochOf(replica),
      notReady: this.#parts.joining() ?? this.#notReady() ?? this.#observing(),
      accounts: ledger.accountCount,
      drain: this.#drain(),
      standby: null,
      inherited: null,
    }
  }

  joining(): string | null {
    return this.#parts.joining()
  }

  submit(submission: Submission): SubmitAnswer {
    const { replica, joining, transactions } = this.#parts
    if (replica.canVote && joining() === null) return transactions.submit(submission)
    // Not `busy`, after which a client comes back: this may last for an epoch.
    const { count, firstReference, listener } = submission
    for (let index = 0; index < count; index++)
      listener.onRefused((firstReference + index) >>> 0, refusalCode.NOT_VOTING)
    return { kind: 'taken' }
  }

  live(): LiveReading {
    const { identity, ledger, live } = this.#parts
    const others = Array.from({ length: identity.shards }, (_, shard) => shard).filter(
      (shard) => shard !== identity.shard,
    )
    return {
      identity,
      status: this.status(),
      timeMs: Date.now(),
      record: live.record,
      peers: this.#peers.get(),
      outboxes: others.map((shard) => ({ shard, inFlight: ledger.unacknowledgedOf(shard) })),
    }
  }

  eventFrom(height: number): CommitNotice | null {
    return this.#parts.ring.from(height)
  }

  event(height: number): CommitNotice | null {
    return this.#parts.ring.at(height)
  }

  subscribeCommits(listener: (notice: CommitNotice) => void): Unsubscribe {
    return this.#parts.ring.subscribe(listener)
  }

  subscribePrepared(listener: (notice: PreparedNotice) => void): Unsubscribe {
    this.#preparedListeners.add(listener)
    return () => void this.#preparedListeners.delete(listener)
  }

  /** A block got its prepare certificate. */
  announcePrepared(notice: PreparedNotice): void {
    for (const listener of this.#preparedListeners) listener(notice)
  }

  #drain(): ValidatorStatus['drain'] {
    const { ledger } = this.#parts
    if (ledger.roots.drain === undefined) return null
    const { attempt, round, successor, escrows, overfullShard } = ledger.roots.drain
    const waitsFor = ledger.drainWaitsFor()
    return { attempt, round: DRAIN_ROUND_NAMES[round], successor, escrows, overfullShard, waitsFor }
  }

  /**
   * An observer is not ready: it makes no batches for clients, and whoever counts ready validators
   * before taking one down has to count those that vote.
   */
  #observing(): string | null {
    const { replica } = this.#parts
    if (replica.canVote) return null
    if (replica.parameters.epochLimits.epochBlocks === 0)
      return 'observing: without epochs it does not vote again'
    const epoch = votingEpochOf(replica)
    return epoch === null
      ? 'observing: a quorum has yet to confirm the current epoch'
      : `observing: votes from epoch ${epoch}`
  }

  #notReady(): string | null {
    const { identity, replica, ledger } = this.#parts
    const peers = this.#peers
      .get()
      .filter(({ shard, isConnected }) => shard === identity.shard && isConnected).length
    const needed = replica.parameters.quorum - 1
    if (peers < needed) return `connected to ${peers} of the ${needed} peers that a quorum needs`
    const lag = replica.tip.height - ledger.height
    return lag > READY_LAG_MAX ? `executing: ${lag} blocks behind the committed tip` : null
  }
}
