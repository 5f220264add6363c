import {
  computeBaseViewTimeoutMs,
  type Replica,
  findFirstVotingEpoch,
} from '@shardnet/protocol/consensus'
import { isSameSeat } from '@shardnet/protocol/routing'
import { decisionNameOf, type Moved, resultCode, type Seat } from '@shardnet/protocol/wire'
import { LinkSurvey, excludeLoopback } from '../../client/observe/link-survey.ts'
import type { Execution } from '../../runtime/chain/block-executor.ts'
import type { Runtime } from '../../runtime/runtime.ts'
import type { OpenedChain } from '../chain/opened-chain.ts'
import { readConfigurationStatus } from '../rpc/configuration-lookups.ts'
import type { Transport } from '../network/transport.ts'
import { formatDrain } from '../rpc/drain-status.ts'
import { CachedValue } from '../common/cached-value.ts'
import { chainCatalogue } from '../metrics/chain-catalogue.ts'
import { cpuWaitShare } from '../metrics/cpu-wait.ts'
import {
  type LookupSources,
  createReadOnlyRpcHandlers,
  findLowestResultHeight,
} from '../rpc/lookups.ts'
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

/** The parts of a shard host that {@link LocalApi} reads from. */
export interface LocalApiParts extends Omit<LookupSources, 'status' | 'peers' | 'configurations'> {
  readonly replica: Replica
  readonly network: Transport
  readonly runtime: Runtime
  readonly chain: OpenedChain
  readonly snapshots: SnapshotHost
  readonly disk: DiskGuard
  /** The move to another seat that the validator is about to make; null while it keeps its seat. */
  move(): Moved | null
}

/** Heights that a validator may lag behind its own committed tip and still call itself ready. */
const READY_LAG_MAX = 8
const ORDER_SECONDS = [...chainCatalogue.batchOrderSeconds.buckets, Infinity]
const NOT_ACTIVATED = 'it could not vote, because its log has no activation record'

/** Why a validator is not ready, as a code and as a clause. */
type NotReady = readonly [code: NonNullable<ValidatorStatus['notReadyCode']>, text: string]

function createSurvey({ identity, network }: LocalApiParts): LinkSurvey {
  const { id, shards, validatorsPerShard } = identity
  const findAddress = (peer: Seat): string | null =>
    isSameSeat(peer, id) ? null : excludeLoopback(network.addresses.findListed(peer))
  const start = id.shard * validatorsPerShard + id.validator
  return new LinkSurvey({ shards, validatorsPerShard, findAddress }, start)
}

/** Implements the RPC server's `ValidatorApi` over the parts of a shard host. */
export class LocalApi implements ValidatorApi {
  readonly lookups: Lookups
  readonly #parts: LocalApiParts
  /** The cached list of peers. There may be thousands, and anybody may ask for it. */
  readonly #peers: CachedValue<readonly PeerAnswer[]>
  readonly #preparedListeners = new Set<(notice: PreparedNotice) => void>()
  /** The subscribers to commits that keep the shard awake. */
  readonly #activeListeners = new Set<object>()
  readonly #counters = { blocks: 0, results: 0, committed: 0, batches: ORDER_SECONDS.map(() => 0) }
  #quietSinceMs = performance.now()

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
    const survey = createSurvey(parts)
    const status = () => ({ ...this.status(), unreachable: survey.read() })
    this.lookups = createReadOnlyRpcHandlers({ ...parts, peers, configurations, status })
  }

  get identity(): ValidatorIdentity {
    return this.#parts.identity
  }

  status(): ValidatorStatus {
    const { replica, ledger, chain, reader, ring } = this.#parts
    const { inherited } = chain
    const [notReadyCode = null, notReady = null] =
      this.#joining() ?? this.#notReady() ?? this.#observing() ?? []
    return {
      view: replica.view,
      committedHeight: replica.tip.height,
      executedHeight: ledger.height,
      quietMs: Math.round(performance.now() - this.#quietSinceMs),
      timeoutMs: Math.round(computeBaseViewTimeoutMs(replica)),
      lowestBlockHeight: reader.index.lowestHeight,
      lowestResultHeight: findLowestResultHeight(this.#parts),
      lowestEventHeight:
        ring.from(0)?.height ?? Math.max(ledger.height + 1, reader.index.lowestHeight),
      epoch: replica.parameters.epoch,
      epochStartHeight: replica.parameters.base.height,
      votesFromEpoch: chain.index.moved === null ? findFirstVotingEpoch(replica) : null,
      disk: this.#parts.disk.state,
      cpuWait: cpuWaitShare(),
      notReady,
      notReadyCode,
      counters: this.#counters,
      accounts: chain.hasState ? ledger.accountCount : null,
      ...readConfigurationStatus(chain),
      drain: this.#drain(),
      standby: this.#standby(),
      inherited: inherited && {
        accounts: inherited.accounts,
        cells: inherited.cells,
        balance: inherited.balance,
      },
    }
  }

  async syncLog(): Promise<void> {
    // A failed log stops the validator by itself, and its files are worth reading until then.
    await this.#parts.chain.log.synced().catch(() => {})
  }

  keepAwake(): void {
    this.#parts.runtime.keepAwake()
  }

  joining(): string | null {
    return this.#joining()?.[1] ?? null
  }

  succession(): string | null {
    return this.#parts.chain.inherited?.decision ?? null
  }

  awaitOffer(successor: string, waitMs: number): Promise<void> {
    return this.#parts.snapshots.awaitOffer(successor, waitMs)
  }

  awaitCopy(request: Uint8Array, successor: string, waitMs: number): Promise<void> {
    return this.#parts.snapshots.awaitCopy(request, successor, waitMs)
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

  /** Counts an executed block, and keeps the shard awake if subscribers need the next one. */
  onExecuted({ executed: { resultCounts, event } }: Execution): void {
    const settled = event.decisions.filter(({ code }) => decisionNameOf(code) === 'SETTLED')
    this.#quietSinceMs = performance.now()
    this.#counters.blocks += 1
    for (const count of resultCounts) this.#counters.results += count
    this.#counters.committed += (resultCounts[resultCode.ok] ?? 0) + settled.length
    if (this.#activeListeners.size + this.#preparedListeners.size > 0) this.keepAwake()
  }

  onOwnBatchOrdered(ageMs: number): void {
    const { batches } = this.#counters
    const bucket = ORDER_SECONDS.findIndex((bound) => ageMs <= 1_000 * bound)
    batches[bucket] = (batches[bucket] ?? 0) + 1
  }

  /** Notifies subscribers that a block has its prepare certificate. */
  announcePrepared(notice: PreparedNotice): void {
    for (const listener of this.#preparedListeners) listener(notice)
  }

  #joining(): NotReady | null {
    const { joining } = this.#parts.snapshots
    const move = this.#parts.move() ?? this.#parts.chain.index.moved
    if (move !== null) {
      const seat = `shard ${move.shard}, its seat in configuration ${move.configuration}`
      return ['joining', `${joining ?? 'joining: 0 % of the state'} of ${seat}`]
    }
    const standby = this.#standby()
    if (standby !== null) return ['standby', `standby: ${standby.waitsFor}`]
    return joining === null ? null : ['joining', joining]
  }

  #drain(): ValidatorStatus['drain'] {
    const { ledger } = this.#parts
    const { drain } = ledger.roots
    if (drain === undefined) return null
    const { attempt, round, successor, escrows, overfullShard } = formatDrain(drain)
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
  #observing(): NotReady | null {
    const { replica } = this.#parts
    if (replica.logCheck.isPending)
      return ['starting', 'starting: a quorum has yet to confirm its log']
    if (replica.canVote) return null
    if (replica.parameters.epochLimits.epochBlocks === 0)
      return ['observing', 'observing: without epochs it does not vote again']
    const epoch = findFirstVotingEpoch(replica)
    return epoch === null
      ? ['observing', 'observing: a quorum has yet to confirm the current epoch']
      : ['observing', `observing: votes from epoch ${epoch}`]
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

  #notReady(): NotReady | null {
    const { replica, ledger, chain, disk } = this.#parts
    const unconnected = this.#unconnected()
    if (unconnected !== null) return ['unconnected', unconnected]
    // Whoever counts ready validators before removing the predecessor counts copies of the ledger.
    if (replica.parameters.isSuccessor === true && chain.snapshots.retention.files.length === 0)
      return ['starting', 'starting: the first snapshot of this network is not durable yet']
    const lag = replica.tip.height - ledger.height
    // As long as it follows the chain it votes, and the end of the epoch needs that.
    if (disk.state === 'exhausted' || (disk.state === 'full' && lag > READY_LAG_MAX))
      return ['disk', DISK_SENTENCES[disk.state]]
    return lag > READY_LAG_MAX
      ? ['lagging', `executing: ${lag} blocks behind the committed tip`]
      : null
  }
}
