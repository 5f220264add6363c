import { type Replica, votingEpochOf } from '@shardnet/protocol/consensus'
import type { Moved } from '@shardnet/protocol/wire'
import { LAGGING } from '../../client/commit-state.ts'
import type { Runtime } from '../../runtime/runtime.ts'
import type { OpenedChain } from '../chain/opened-chain.ts'
import { configurationStatusOf } from '../rpc/configuration-lookups.ts'
import type { Transport } from '../network/transport.ts'
import { drainView } from '../rpc/drain-status.ts'
import { CachedValue } from '../common/cached-value.ts'
import { cpuWaitShare } from '../metrics/cpu-wait.ts'
import { type LookupSources, lookupsOf, lowestResultHeightOf } from '../rpc/lookups.ts'
import type { CommitNotice } from '../../runtime/chain/final-block.ts'
import type { Lookups, PreparedNotice, Unsubscribe, ValidatorApi } from '../rpc/validator-api.ts'
import type { PeerAnswer, ValidatorIdentity, ValidatorStatus } from '../common/validator-status.ts'
import type {
  ClientConnection,
  Submission,
  SubmitAnswer,
} from '../../runtime/batches/submission.ts'
import type { DiskGuard } from '../snapshot/disk-guard.ts'
import { DISK_SENTENCES } from './disk-host.ts'
import type { SnapshotHost } from './snapshot-host.ts'

/** The parts that the API reads from. */
export interface LocalApiParts extends Omit<LookupSources, 'status' | 'peers' | 'configurations'> {
  readonly replica: Replica
  readonly network: Transport
  readonly runtime: Runtime
  readonly chain: OpenedChain
  readonly snapshots: SnapshotHost
  readonly disk: DiskGuard
  /** Where the validator is about to go; null while it keeps its seat. */
  move(): Moved | null
}

/** Heights that a validator may lag behind its own committed tip and still call itself ready. */
const READY_LAG_MAX = 8
const COMMIT_TIMES_KEPT = 5
const NOT_ACTIVATED = 'it could not vote, because its log has no activation record'

/** Implements the RPC server's `ValidatorApi` over the parts of a shard host. */
export class LocalApi implements ValidatorApi {
  readonly lookups: Lookups
  readonly #parts: LocalApiParts
  /** The cached list of peers. There may be thousands, and anybody may ask for it. */
  readonly #peers: CachedValue<readonly PeerAnswer[]>
  readonly #preparedListeners = new Set<(notice: PreparedNotice) => void>()
  /** The subscribers to commits that keep the shard awake. */
  readonly #activeListeners = new Set<object>()
  #commitTimesMs: number[] = []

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
    const { configurations } = parts.replica.parameters
    this.lookups = lookupsOf({ ...parts, peers, configurations, status: () => this.status() })
  }

  get identity(): ValidatorIdentity {
    return this.#parts.identity
  }

  status(): ValidatorStatus {
    const { replica, ledger, chain, reader, ring } = this.#parts
    const { inherited } = chain
    return {
      view: replica.view,
      committedHeight: replica.tip.height,
      executedHeight: ledger.height,
      commitTimesMs: this.#commitTimesMs,
      lowestBlockHeight: reader.index.lowestHeight,
      lowestResultHeight: lowestResultHeightOf(this.#parts),
      lowestEventHeight:
        ring.from(0)?.height ?? Math.max(ledger.height + 1, reader.index.lowestHeight),
      epoch: replica.parameters.epoch,
      votesFromEpoch: chain.index.moved === null ? votingEpochOf(replica) : null,
      disk: this.#parts.disk.state,
      cpuWait: cpuWaitShare(),
      notReady: this.joining() ?? this.#notReady() ?? this.#observing(),
      accounts: chain.hasState ? ledger.accountCount : null,
      ...configurationStatusOf(chain),
      drain: this.#drain(),
      standby: this.#standby(),
      inherited: inherited && {
        accounts: inherited.accounts,
        cells: inherited.cells,
        balance: inherited.balance,
      },
    }
  }

  keepAwake(): void {
    this.#parts.runtime.keepAwake()
  }

  joining(): string | null {
    const move = this.#parts.move() ?? this.#parts.chain.index.moved
    if (move !== null) {
      const progress = this.#parts.snapshots.joining ?? 'joining: 0 % of the state'
      return `${progress} of shard ${move.shard}, its seat in configuration ${move.configuration}`
    }
    const standby = this.#standby()
    return standby === null ? this.#parts.snapshots.joining : `standby: ${standby.waitsFor}`
  }

  succession(): string | null {
    return this.#parts.chain.inherited?.decision ?? null
  }

  awaitOffer(successor: string, waitMs: number): Promise<void> {
    return this.#parts.snapshots.awaitOffer(successor, waitMs)
  }

  submit(submission: Submission): SubmitAnswer {
    return this.#parts.runtime.submit(submission)
  }

  roomFor(client: ClientConnection, length: number): number {
    return this.#parts.runtime.admission.roomFor(client, length)
  }

  eventFrom(height: number): CommitNotice | null {
    return this.#parts.ring.from(height)
  }

  event(height: number): CommitNotice | null {
    return this.#parts.ring.at(height)
  }

  subscribeCommits(listener: (notice: CommitNotice) => void, isPassive = false): Unsubscribe {
    const unsubscribe = this.#parts.ring.subscribe(listener)
    if (isPassive) return unsubscribe
    this.keepAwake()
    this.#activeListeners.add(listener)
    return () => {
      this.#activeListeners.delete(listener)
      unsubscribe()
    }
  }

  subscribePrepared(listener: (notice: PreparedNotice) => void): Unsubscribe {
    this.keepAwake()
    this.#preparedListeners.add(listener)
    return () => void this.#preparedListeners.delete(listener)
  }

  /** A block is executed. Subscribers need the next one too. */
  onExecuted(): void {
    this.#commitTimesMs = [Date.now(), ...this.#commitTimesMs].slice(0, COMMIT_TIMES_KEPT)
    if (this.#activeListeners.size + this.#preparedListeners.size > 0) this.keepAwake()
  }

  /** A block got its prepare certificate. */
  announcePrepared(notice: PreparedNotice): void {
    for (const listener of this.#preparedListeners) listener(notice)
  }

  #drain(): ValidatorStatus['drain'] {
    const { ledger } = this.#parts
    const { drain } = ledger.roots
    if (drain === undefined) return null
    const { attempt, round, successor, escrows, overfullShard } = drainView(drain)
    return { attempt, round, successor, escrows, overfullShard, waitsFor: ledger.drainWaitsFor() }
  }

  /**
   * The status of a standby. The predecessor's decision is final, so this reports `standingBy` only
   * if the validator could start and vote.
   */
  #standby(): ValidatorStatus['standby'] {
    const { snapshots, replica } = this.#parts
    const { standby } = snapshots
    if (standby?.phase !== 'standingBy') return standby
    const waitsFor = replica.canVote ? this.#unconnected() : NOT_ACTIVATED
    return waitsFor === null ? standby : { phase: 'connecting', waitsFor }
  }

  /**
   * Why the validator only observes, or null. An observer is not ready: it makes no batches for
   * clients, and whoever counts ready validators before taking one down has to count voters.
   */
  #observing(): string | null {
    const { replica } = this.#parts
    if (replica.logCheck.isPending) return 'starting: a quorum has yet to confirm its log'
    if (replica.canVote) return null
    if (replica.parameters.epochLimits.epochBlocks === 0)
      return 'observing: without epochs it does not vote again'
    const epoch = votingEpochOf(replica)
    return epoch === null
      ? 'observing: a quorum has yet to confirm the current epoch'
      : `observing: votes from epoch ${epoch}`
  }

  #unconnected(): string | null {
    const { network, replica } = this.#parts
    const peers = this.#peers
      .get()
      .filter((peer) => peer.isConnected && network.committee.has(peer)).length
    const needed = replica.parameters.quorum - 1
    return peers < needed
      ? `connected to ${peers} of the ${needed} peers that a quorum needs`
      : null
  }

  #notReady(): string | null {
    const { replica, ledger, chain, disk } = this.#parts
    const unconnected = this.#unconnected()
    if (unconnected !== null) return unconnected
    // Whoever counts ready validators before removing the predecessor counts copies of the ledger.
    if (replica.parameters.isSuccessor === true && chain.snapshots.retention.files.length === 0)
      return 'starting: the first snapshot of this network is not durable yet'
    const lag = replica.tip.height - ledger.height
    // As long as it follows the chain it votes, and the end of the epoch needs that.
    if (disk.state === 'exhausted' || (disk.state === 'full' && lag > READY_LAG_MAX))
      return DISK_SENTENCES[disk.state]
    return lag > READY_LAG_MAX ? `${LAGGING} ${lag} blocks behind the committed tip` : null
  }
}
