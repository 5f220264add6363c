/**
 * The state of one validator in consensus, as parts whose classes are in state/. A part writes its
 * own fields and imports no rule, and the rules change it through its methods; `npm run check`
 * enforces that.
 *
 * The parts that `createEpochParts` makes, such as blocks, votes, certificates and batches, are
 * replaced when an epoch begins. The others, such as the budgets of peers and the measured turns of
 * proposers, are kept across epochs. New state has to be put into one of these two groups.
 */
import { must } from '../primitives/errors.ts'
import type { Hash } from '../primitives/hash.ts'
import type { Certificate } from '../wire/certificate.ts'
import type { LogRecord } from '../wire/log-record.ts'
import { type PeerMessage, stampEpoch } from '../wire/peer-message.ts'
import type { Effect, Purpose } from './effect.ts'
import type { Clock, DiskLevel, TimerName } from './input.ts'
import {
  computeDirectBytesMax,
  deriveParameters,
  type ReplicaOptions,
  type ReplicaParameters,
  deriveNextParameters,
} from './parameters.ts'
import { Announcements } from './state/announcements.ts'
import { AuthorStanding } from './state/author-standing.ts'
import { BallotBox, OwnBallots } from './state/ballots.ts'
import { type BatchEntry, BatchPool } from './state/batch-pool.ts'
import { BatchTransit } from './state/batch-transit.ts'
import { type BlockEntry, BlockTree } from './state/block-tree.ts'
import { CatchUp } from './state/catch-up.ts'
import { CertificateStore } from './state/certificate-store.ts'
import { ChunkAssembler } from './state/chunk-assembler.ts'
import { DirectPath } from './state/direct-path.ts'
import { DiskShares } from './state/disk-shares.ts'
import { DrawShares } from './state/draw-shares.ts'
import { PeerBudgets } from './state/peer-budgets.ts'
import { EvidencePool } from './state/evidence-pool.ts'
import { ExecutionState } from './state/execution-state.ts'
import { FailureDetector } from './state/failure-detector.ts'
import { FetchQueue } from './state/fetch-queue.ts'
import { type FinalBlock, FinalChain } from './state/final-chain.ts'
import { HeldAcks } from './state/held-acks.ts'
import { ImportPool } from './state/import-pool.ts'
import { ImportQueue } from './state/import-queue.ts'
import { LogCheck } from './state/log-check.ts'
import { Pacemaker } from './state/pacemaker.ts'
import { VoteAggregator } from './state/vote-aggregator.ts'
import { SignatureChecks } from './state/signature-checks.ts'
import { Sleep } from './state/sleep.ts'
import { type AfterPersist, StepOutput } from './state/step-output.ts'
import { ProposerStats } from './state/proposer-stats.ts'
import { UplinkLoad } from './state/uplink-load.ts'
import { Handover } from './state/handover.ts'
import { createEpochProgress } from './state/epoch-progress.ts'
import { createGenesisOrderingState, type Ordering } from './state/ordering.ts'
import type { EpochStart } from '../wire/epoch-link.ts'

/** The number of epoch ends that a replica remembers in order to detect a fork. */
const RECENT_EPOCHS = 1_024

/**
 * One validator's protocol state: plain data that `step` changes in place. Safety rests on `own`
 * (our signed messages), `committedView` (below it nobody votes) and the three certificate maps.
 */
export class Replica {
  #epoch: ReturnType<typeof createEpochParts>
  #clock: Clock = { monotonicMs: 0, wallMs: 0 }
  #epochBeganAtMs = 0
  #isHalted = false
  #diskLevel: DiskLevel = 'ample'
  #nonce: number | null = null
  readonly #ends = new Map<number, Hash>()

  readonly execution: ExecutionState
  readonly imports = new ImportPool()
  readonly importQueue: ImportQueue
  readonly standing = new AuthorStanding()
  readonly detector = new FailureDetector()
  readonly direct: DirectPath
  readonly load = new UplinkLoad()
  readonly logCheck = new LogCheck()
  readonly pacemaker = new Pacemaker()
  readonly shares = new DrawShares()
  readonly sleep = new Sleep()
  readonly proposerStats: ProposerStats
  /** The crypto port through which all signatures are checked; also `parameters.crypto`. */
  readonly checks: SignatureChecks
  readonly budgets: PeerBudgets
  readonly output = new StepOutput()

  constructor(options: ReplicaOptions) {
    this.checks = new SignatureChecks(options.crypto, options.testing?.isLean === true)
    const parameters = { ...deriveParameters(options), crypto: this.checks }
    this.#epoch = createEpochParts(parameters, {})
    this.budgets = new PeerBudgets(parameters.size, this.checks, options.testing?.budgets?.share)
    this.direct = new DirectPath(computeDirectBytesMax(parameters))
    this.execution = new ExecutionState(parameters.size, parameters.genesisRoots)
    this.proposerStats = new ProposerStats(parameters.size, parameters.faultyMax)
    this.importQueue = new ImportQueue(parameters.size, options.testing?.budgets?.share)
  }

  /** Begins the epoch after the given epoch end. Voting in it needs a new activation record. */
  beginEpoch({ link, inNext, acknowledged }: EpochStart): void {
    // mutant: filler-as-base
    const parameters = deriveNextParameters(this.parameters, link.header)
    if (parameters.configuration !== this.parameters.configuration) this.#reconfigure(parameters)
    this.#epoch = createEpochParts(parameters, { inNext, acknowledged })
    this.#epochBeganAtMs = this.nowMs
    this.#ends.set(link.header.epoch, parameters.base.hash)
    this.#ends.delete(link.header.epoch - RECENT_EPOCHS)
    this.imports.dropNamed()
    this.pacemaker.resumeIn(parameters.base.view)
    this.output.endEpoch()
  }

  /** Forgets the penalties and statistics of each seat whose holder has changed. */
  #reconfigure({ committee, configuration }: ReplicaParameters): void {
    this.imports.dropBelow(configuration - 1)
    for (const [seat, { peerKey }] of this.parameters.committee.members.entries()) {
      if (peerKey === committee.members[seat]?.peerKey) continue
      for (const part of [this.standing, this.proposerStats, this.logCheck]) part.forget(seat)
      this.budgets.forget(seat, this.nowMs)
    }
  }

  /** The monotonic time at which the current epoch began at this replica. */
  get epochBeganAtMs(): number {
    return this.#epochBeganAtMs
  }

  /** Hashes of the last epoch ends that this replica passed, by the epoch that they end. */
  get ends(): ReadonlyMap<number, Hash> {
    return this.#ends
  }

  /**
   * The replica's parameters for the current epoch. The getters below it also return state that
   * begins anew with each epoch.
   */
  get parameters(): ReplicaParameters {
    return this.#epoch.parameters
  }

  get tree(): BlockTree {
    return this.#epoch.tree
  }

  get certificates(): CertificateStore {
    return this.#epoch.certificates
  }

  get votes(): BallotBox {
    return this.#epoch.votes
  }

  get partials(): VoteAggregator {
    return this.#epoch.partials
  }

  get own(): OwnBallots {
    return this.#epoch.own
  }

  get final(): FinalChain {
    return this.#epoch.final
  }

  get batches(): BatchPool {
    return this.#epoch.batches
  }

  get chunks(): ChunkAssembler {
    return this.#epoch.chunks
  }

  /**
   * The members that announced each batch. An honest proposer names only batches that a quorum
   * announced.
   */
  get batchAcks(): Announcements {
    return this.#epoch.batchAcks
  }

  /** The members that acknowledged each bundle that has not reached us yet. */
  get importAcks(): Announcements {
    return this.#epoch.importAcks
  }

  get transit(): BatchTransit {
    return this.#epoch.transit
  }

  get diskShares(): DiskShares {
    return this.#epoch.diskShares
  }

  get diskLevel(): DiskLevel {
    return this.#diskLevel
  }

  setDiskLevel(level: DiskLevel): void {
    this.#diskLevel = level
  }

  get heldAcks(): HeldAcks {
    return this.#epoch.heldAcks
  }

  /** The queue of missing data that a vote or a final block is waiting for. */
  get fetches(): FetchQueue {
    return this.#epoch.fetches
  }

  /**
   * The fetch queue for batches that peers have only announced. It is separate, so that false
   * claims cannot displace `fetches`.
   */
  get hints(): FetchQueue {
    return this.#epoch.hints
  }

  get evidence(): EvidencePool {
    return this.#epoch.evidence
  }

  get catchUp(): CatchUp {
    return this.#epoch.catchUp
  }

  get handover(): Handover {
    return this.#epoch.handover
  }

  /** The random value that marks this process's questions on whether it may vote, or null. */
  get nonce(): number | null {
    return this.#nonce
  }

  setNonce(nonce: number | null): void {
    this.#nonce = nonce
  }

  /** The current monotonic time in milliseconds, for pacing and deadlines. */
  get nowMs(): number {
    return this.#clock.monotonicMs
  }

  /** The wall-clock time in milliseconds since 1970, used only for block headers. */
  get wallMs(): number {
    return this.#clock.wallMs
  }

  setClock(clock: Clock): void {
    this.#clock = clock
  }

  get canVote(): boolean {
    return this.own.canVote
  }

  /**
   * Whether our votes and acknowledgements go to everybody, and not only to proposers. While a
   * member is absent a quorum has few votes to spare, and only those who hear all can repair a loss
   * early.
   */
  get isAllToAll(): boolean {
    const { isSmall, isLarge } = this.parameters
    return isSmall || (!isLarge && this.proposerStats.hasAbsent)
  }

  /** True once the replica has seen proof of a safety violation; it then ignores all input. */
  get isHalted(): boolean {
    return this.#isHalted
  }

  /**
   * Stops this replica because safety is violated, which at most f faulty members cannot cause.
   * The host keeps it from starting again.
   */
  halt(reason: string, certificates: readonly Certificate[]): void {
    // mutant: no-alarm
    if (this.#isHalted) return
    this.#isHalted = true
    this.emit({ kind: 'halt', reason, certificates })
  }

  get view(): number {
    return this.pacemaker.view
  }

  get blocks(): ReadonlyMap<Hash, BlockEntry> {
    return this.tree.blocks
  }

  /** Newest block of the final chain. */
  get tip(): FinalBlock {
    return this.final.tip
  }

  /** The ordering state after the newest final block. */
  get finalOrdering(): Ordering {
    return must(this.blocks.get(this.tip.hash)?.ordering, 'the tip has its ordering')
  }

  /** View of the newest commit certificate that we hold; no vote at or below it. */
  get committedView(): number {
    return this.certificates.committedView
  }

  /** Queues an effect of the current step. */
  emit(effect: Effect): void {
    this.output.emit(effect)
  }

  send(to: 'all' | readonly number[], purpose: Purpose, message: PeerMessage): void {
    this.emit({ kind: 'send', to, purpose, message: stampEpoch(message, this.parameters.epoch) })
  }

  /** Queues a record for the log, to be persisted with the others of this step. */
  log(record: LogRecord, after?: AfterPersist): void {
    this.output.log(record, after)
  }

  logBatch(entry: BatchEntry): void {
    const { signed, body, digest } = entry
    entry.startLogging()
    this.log({ kind: 'batch', signed, body }, { kind: 'batch', digest })
  }

  /**
   * Logs a block once, after the batches and imports it names that are only in memory, and charges
   * its proposer's disk allowance. Data that arrives later is logged by the next call.
   */
  logBlock(entry: BlockEntry): void {
    const { proposal, body, hash } = entry
    if (this.#diskLevel !== 'full') {
      for (const { digest } of body.imports) {
        const bundle = this.imports.startLogging(digest)
        if (bundle !== null) this.log({ kind: 'import', bundle }, { kind: 'import', digest })
      }
      for (const { digest } of body.batches) {
        const batch = this.batches.get(digest)
        if (batch?.status === 'held') this.logBatch(batch)
      }
    }
    if (proposal === null || !entry.startLogging()) return
    this.diskShares.chargeProposer(proposal.header, body)
    this.log({ kind: 'proposal', proposal }, { kind: 'proposal', hash })
  }

  setTimer(name: TimerName, delayMs: number): void {
    this.output.setTimer(name, delayMs)
  }
}

/** Creates the parts of a replica's state that begin anew with each epoch. */
function createEpochParts(parameters: ReplicaParameters, carried: Partial<Ordering>) {
  const { base, size, committees, testing } = parameters
  const epoch = createEpochProgress(parameters)
  return {
    parameters,
    tree: new BlockTree(base, {
      ...createGenesisOrderingState(size, committees.length),
      ...carried,
      epoch,
    }),
    certificates: new CertificateStore(base),
    votes: new BallotBox(),
    partials: new VoteAggregator(),
    own: new OwnBallots(),
    final: new FinalChain(base),
    batches: new BatchPool(),
    chunks: new ChunkAssembler(),
    batchAcks: new Announcements(),
    importAcks: new Announcements(),
    transit: new BatchTransit(),
    diskShares: new DiskShares(parameters),
    heldAcks: new HeldAcks(),
    fetches: new FetchQueue(1, testing?.budgets?.share),
    hints: new FetchQueue(size, testing?.budgets?.share),
    evidence: new EvidencePool(),
    catchUp: new CatchUp(),
    handover: new Handover(),
  } as const
}
