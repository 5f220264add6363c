import { rm } from 'node:fs/promises'
import type { Logger } from 'pino'
import { LogError } from '@shardnet/protocol/log'
import { decodeWith } from '@shardnet/protocol/primitives'
import {
  answerCopyRequest,
  type CopySource,
  encodeCopyAnswer,
  isCopyRequestDue,
  Join,
  readCopyRequest,
  type SnapshotDraft,
} from '@shardnet/protocol/snapshot'
import {
  encodePeerMessage,
  isInLastDrainRound,
  type EpochStart,
  type PeerMessage,
  type Proposal,
} from '@shardnet/protocol/wire'
import type { NodeSetup } from '../../config/node-setup.ts'
import { Checkpointer } from '../chain/checkpointer.ts'
import type { OpenedChain } from '../chain/opened-chain.ts'
import { resolveDataPaths } from '../storage/data-folders.ts'
import { asLogError } from '../storage/disk-error.ts'
import { readSeatAssignment } from '../membership/mover.ts'
import { InheritanceFiles, type InheritedLedger } from '../snapshot/inheritance-files.ts'
import { Standby, type StandbyStatus } from '../snapshot/standby.ts'
import { SuccessorOffers } from '../snapshot/successor-offers.ts'
import { JoinHost } from '../snapshot/join-host.ts'
import { SnapshotManager } from '../snapshot/snapshot-manager.ts'
import { computeJoinFileLimit } from '../../config/disk-budget.ts'
import { hasPassedMidEpoch, SnapshotPace } from '../snapshot/snapshot-pace.ts'

/** A peer's timeout for a piece of the state, in network delays; at least `TIMEOUT_MIN_MS`. */
const TIMEOUT_DELAYS = 20
const TIMEOUT_MIN_MS = 2_000
/**
 * The pause between two snapshot requests of a validator that has just moved to its shard: its
 * committee is writing the snapshot just now.
 */
const ARRIVAL_POLL_MS = 50
/** The pause before another try at a snapshot that a resharding or a newcomer waits for. */
const RETRY_MS = 1_000
/**
 * How long the snapshot of a handover is put off, so that it does not lengthen the pause. The old
 * network cannot see the pause end, while a successor counts from its first certified block.
 */
const PUT_OFF_MS = { predecessor: 5_000, successor: 1_000 }
/** How long a request for a snapshot keeps it urgent: longer than any request may wait. */
const ASKED_MS = 15_000

interface Reports {
  readonly logger: Logger
  readonly onFatal: (error: unknown) => void
}

/**
 * Persists a running validator's state in checkpoints and snapshots, serves it, and fetches it from
 * peers or from the predecessor.
 */
export class SnapshotHost {
  readonly #setup: NodeSetup
  readonly #chain: OpenedChain
  readonly #reports: Reports
  readonly #manager: SnapshotManager
  readonly #checkpointer: Checkpointer
  readonly #joined = Promise.withResolvers<void>()
  readonly #offers: SuccessorOffers
  #join: JoinHost | null = null
  #standby: Standby | null = null
  /**
   * A promise that settles when a standby, which fetches the predecessor's state, writes no more
   * files.
   */
  #inheriting: Promise<unknown> = Promise.resolve()
  /** The files fetched from the predecessor; null once a snapshot has made them unnecessary. */
  #inheritance: InheritanceFiles | null
  #retry: NodeJS.Timeout | undefined
  #copied: InheritedLedger | null = null
  /** The last time at which a successor waited for a snapshot, or an RPC node asked for one. */
  #askedAtMs = -Infinity
  /** The time until which the snapshot of a handover is put off; null if none is due. */
  #putOffUntilMs: number | null = null
  #isStopped = false

  constructor(setup: NodeSetup, chain: OpenedChain, reports: Reports) {
    this.#setup = setup
    this.#chain = chain
    this.#reports = reports
    const { retention } = chain.snapshots
    const dueEpoch = () => (retention.files.at(-1)?.epoch ?? 0) + 1
    const pace = new SnapshotPace(
      () =>
        this.#join !== null ||
        retention.isShort ||
        (this.#findUnhurriedSide() === null &&
          (retention.isOwing || hasPassedMidEpoch(dueEpoch(), chain.replica))),
      () => this.#findUnhurriedSide() === 'successor',
    )
    this.#offers = new SuccessorOffers({ ...chain, retention })
    this.#inheritance = setup.genesis.predecessor === undefined ? null : new InheritanceFiles(setup)
    this.#manager = new SnapshotManager(chain.snapshots, pace, (sentence) =>
      reports.logger.warn(sentence),
    )
    this.#checkpointer = new Checkpointer(chain, reports.onFatal)
  }

  /** Resolves when a state that came from peers or from the predecessor is durable. */
  get joined(): Promise<void> {
    return this.#joined.promise
  }

  /** The ledger that a standby has copied and made durable, for the next shard host; or null. */
  get copied(): InheritedLedger | null {
    return this.#copied
  }

  /** The progress of a join, as a sentence; null without one. */
  get joining(): string | null {
    return this.#join?.sentence ?? null
  }

  get isStandby(): boolean {
    return this.#standby !== null
  }

  /**
   * Whether the validator is fetching the first state of its seat: in a standby, or after a move.
   */
  get isArriving(): boolean {
    return this.isStandby || this.#chain.index.moved !== null
  }

  /** The standby's status; null unless this is a successor's validator without a state. */
  get standby(): StandbyStatus | null {
    if (this.#standby === null || this.#join === null) return null
    if (this.#join.progress === 0) return this.#standby.status
    return { phase: 'inheriting', waitsFor: `its committee has the state; ${this.#join.sentence}` }
  }

  /** Starts the snapshot writes and the pruning that are due, in the background. */
  work(): void {
    const putOffMs = this.#computePutOffMs()
    if (putOffMs > 0) return this.#workLater(putOffMs)
    this.#manager
      .work()
      .then(() => this.#afterWork())
      .catch(this.#reports.onFatal)
  }

  /** Starts a snapshot or a checkpoint if one is due. Call it right after each executed block. */
  onExecuted(proposal: Proposal): void {
    const { retention } = this.#chain.snapshots
    retention.onExecuted(proposal)
    this.#offers.wake()
    if (proposal.body.mark?.kind === 'end') this.work()
    if (!retention.isHoldingCheckpoint) this.#checkpointer.saveIfDue()
  }

  /** Handles a durable epoch start, which lets the epoch's snapshot be written. */
  onEpochStart({ link: { header } }: EpochStart): void {
    const facts = {
      epoch: header.epoch + 1,
      height: header.height,
      votes: this.#chain.replica.canVote,
    }
    this.#reports.logger.info(facts, 'epoch begun')
    this.#offers.wake()
    this.work()
    // Left by a join that was interrupted, if the next start needed none.
    if (this.#join === null)
      rm(resolveDataPaths(this.#setup.config.dataDirectory).join, { force: true }).catch(
        (error: unknown) => this.#reports.logger.warn({ err: error }, 'the file of a join stays'),
      )
  }

  /** Answers a member's `fetchState`. @throws LogError if a snapshot cannot be read. */
  answer(request: Uint8Array): Promise<PeerMessage | null> {
    return this.#manager.answer(request)
  }

  /** Resolves when a snapshot can be offered to a successor network, or after a timeout. */
  awaitOffer(successor: string, waitMs: number): Promise<void> {
    if (waitMs > 0) this.#hurry()
    return this.#offers.wait(successor, waitMs)
  }

  /** Resolves when a standby's request for its early copy is due, or after a timeout. */
  async awaitCopy(request: Uint8Array, successor: string, waitMs: number): Promise<void> {
    const decoded = decodeWith(request, readCopyRequest)
    if (decoded.kind === 'malformed') return
    const isDue = () => isCopyRequestDue(decoded.value, successor, this.#copySource())
    await this.#offers.waitUntil(isDue, waitMs)
  }

  /** Answers a standby's request for its early copy; null if the request is malformed. */
  answerCopy(request: Uint8Array, successor: string): Uint8Array | null {
    const decoded = decodeWith(request, readCopyRequest)
    if (decoded.kind === 'malformed') return null
    return encodeCopyAnswer(answerCopyRequest(decoded.value, successor, this.#copySource()))
  }

  /**
   * Answers the state request of a client or a successor with the payload of a `state`; null if
   * there is none to give.
   */
  async answerCall(request: Uint8Array, successor?: string): Promise<Uint8Array | null> {
    if (successor === undefined) this.#hurry()
    const offered = successor === undefined ? undefined : this.#offers.selectFiles(successor)
    try {
      return (await this.#manager.answer(request, offered))?.bytes ?? null
    } catch (error) {
      if (!(error instanceof LogError)) throw error
      this.#reports.logger.error({ err: error }, 'a client asked for a snapshot that is damaged')
      return null
    }
  }

  /**
   * Starts a join, because this validator has lost its state, its peers have pruned its epoch, or
   * it belongs to a successor and never had a state. In the last case it asks both its committee
   * and the predecessor, which may be gone.
   */
  join(send: (to: number, frame: Uint8Array) => void): void {
    const { config, genesis } = this.#setup
    const { snapshots, replica, index, hasState } = this.#chain
    const { self, size, epoch } = replica.parameters
    const timeoutMs = Math.max(TIMEOUT_MIN_MS, TIMEOUT_DELAYS * genesis.protocol.networkDelayMs)
    const epochMin = hasState ? epoch + 1 : index.first.epoch
    const lacking = snapshots.retention.isShort
      ? 'there is no space for the rest of'
      : 'the peers have pruned'
    const why = hasState ? `${lacking} epoch ${epoch}` : 'no state here fits the log'
    const isResharded = genesis.predecessor !== undefined && genesis.snapshots === undefined
    const isStandby = isResharded && epochMin === 0 && index.moved === null
    if (isStandby) this.#standBy()
    else if (index.moved === null) this.#reports.logger.warn(`joining from a snapshot: ${why}`)
    // A committee may stand by for long, and all that time no member has a snapshot.
    const poll = this.isArriving ? { pollMs: isStandby ? timeoutMs : ARRIVAL_POLL_MS } : {}
    const { configuration } = readSeatAssignment(this.#chain)
    const options = { self, size, epochMin, configuration, timeoutMs, ...poll }
    this.#join = new JoinHost(new Join({ ...snapshots.context, ...options }), {
      file: resolveDataPaths(config.dataDirectory).join,
      fileBytesMax: computeJoinFileLimit(this.#chain.seated.genesis, config.diskBytesMax),
      send: (to, bytes) => send(to, encodePeerMessage({ kind: 'fetchState', bytes })),
      save: (draft) => this.#save(draft),
    })
    this.#join.run().then(
      (isDone) => isDone && this.#joined.resolve(),
      (error: unknown) =>
        this.#isStopped || this.#reports.onFatal(asLogError(error, config.dataDirectory)),
    )
  }

  onState(from: number, bytes: Uint8Array): void {
    this.#join?.onAnswer(from, bytes)
  }

  /** Stops all work, and saves a last checkpoint. Call it after the last executed block. */
  async stop(): Promise<void> {
    const isHeld = this.#chain.snapshots.retention.isHoldingCheckpoint || this.#join !== null
    this.#isStopped = true
    clearTimeout(this.#retry)
    this.#join?.stop()
    this.#standby?.stop()
    await this.#inheriting
    await this.#manager.stop()
    await this.#checkpointer.finish(isHeld)
  }

  #standBy(): void {
    const { logger, onFatal } = this.#reports
    logger.info({ predecessor: this.#setup.genesis.predecessor }, 'standing by')
    this.#standby = new Standby(this.#setup, logger)
    this.#inheriting = this.#standby.run().then((outcome) => {
      this.#copied = outcome?.copied ?? null
      return outcome && this.#joined.resolve()
    }, onFatal)
  }

  #copySource(): CopySource {
    const { ledger, index } = this.#chain
    return { ledger, link: index.parts.at(-1)?.link ?? null }
  }

  /**
   * The side of a handover that this validator is on, if nobody waits for its snapshot: standbys
   * with an early copy need none. Null at other times.
   */
  #findUnhurriedSide(): keyof typeof PUT_OFF_MS | null {
    const { ledger, snapshots, isUnstored } = this.#chain
    if (performance.now() < this.#askedAtMs + ASKED_MS) return null
    if (isUnstored && snapshots.retention.files.length === 0) return 'successor'
    return isInLastDrainRound(ledger.roots.drain, ledger.parameters.shard) ? 'predecessor' : null
  }

  #computePutOffMs(): number {
    const { retention } = this.#chain.snapshots
    const side = this.#findUnhurriedSide()
    if (side === null || !retention.isHoldingCheckpoint || retention.isShort) {
      this.#putOffUntilMs = null
      return 0
    }
    this.#putOffUntilMs ??= performance.now() + PUT_OFF_MS[side]
    return this.#putOffUntilMs - performance.now()
  }

  #hurry(): void {
    this.#askedAtMs = performance.now()
    if (this.#putOffUntilMs !== null) this.work()
  }

  #workLater(delayMs: number): void {
    clearTimeout(this.#retry)
    if (!this.#isStopped) this.#retry = setTimeout(() => this.work(), delayMs)
  }

  async #afterWork(): Promise<void> {
    const { retention } = this.#chain.snapshots
    if (this.#isStopped) return
    this.#offers.wake()
    if (retention.isOwing) this.#workLater(RETRY_MS)
    const inheritance = this.#inheritance
    if (inheritance === null || retention.files.length === 0) return
    this.#inheritance = null
    await inheritance.removeFetched()
  }

  async #save(draft: SnapshotDraft): Promise<void> {
    const { retention, folder } = this.#chain.snapshots
    retention.onJoined(draft)
    await this.#manager.work()
    if (retention.files.some(({ epoch }) => epoch >= draft.epoch))
      return this.#reports.logger.info({ epoch: draft.epoch }, 'state fetched')
    const remedy = 'free some space and start the validator again'
    throw new LogError(
      'inputOutput',
      `${folder.path}: the fetched state cannot be written; ${remedy}.`,
    )
  }
}
