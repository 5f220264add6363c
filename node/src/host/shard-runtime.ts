import { randomInt } from 'node:crypto'
import { type NodeSetup, formRulesOf } from '../config/node-setup.ts'
import {
  batchDigestOf,
  importDigestOf,
  type ImportBundle,
  type LogRecord,
  encodePeerMessage,
  encodeLogRecord,
  type Moved,
} from '@shardnet/protocol/wire'
import { BatchChecker } from '../runtime/batches/batch-checker.ts'
import type { AdmissionQueue } from '../runtime/batches/admission-queue.ts'
import { createAdmissionQueue } from './create-admission-queue.ts'
import { BufferCollector } from './buffer-collector.ts'
import { BlockExecutor, type Execution } from '../runtime/chain/block-executor.ts'
import { BodyCache } from '../runtime/chain/body-cache.ts'
import { CertifiedHeaders } from './chain/certified-headers.ts'
import { ChainReader } from './chain/chain-reader.ts'
import { DecisionCache } from './chain/decision-cache.ts'
import { type CommitEffect, executedInputOf } from '../runtime/chain/final-block.ts'
import { openChain, type OpenedChain } from './chain/opened-chain.ts'
import { PeerAnswers } from './chain/peer-answers.ts'
import { ReceiptCache } from './chain/receipt-cache.ts'
import { RelayHost } from './chain/relay-host.ts'
import { secondsSinceArrival } from '../runtime/consensus/arrival.ts'
import { createProcessorBudget } from './consensus/processor-budget.ts'
import { ReplicaDriver, type DriverPorts } from '../runtime/consensus/replica-driver.ts'
import { LiveStats } from './live/live-stats.ts'
import { LocalApi } from './local-api.ts'
import type { SeatedShard } from './membership/mover.ts'
import type { Purpose } from './network/purpose.ts'
import type { ProcessServices } from './process-services.ts'
import { logDrain } from './resharding/drain-status.ts'
import { CommitRing, RING_RULES } from './rpc/commit-ring.ts'
import { createFramePorts } from './shard-frames.ts'
import type { WatchedShard } from './validator-metrics.ts'
import type { FramePorts } from './peer-frames.ts'
import { DiskHost } from './snapshot/disk-host.ts'
import { SnapshotHost } from './snapshot/snapshot-host.ts'

/** Twice what one block may name: what is executed later than that comes from the log. */
const BODY_BYTES_MAX = 8 * 1_048_576

/**
 * A validator's part in one shard: log, ledger, replica and relay, with their caches and timers.
 * Its lifecycle is `open`, `catchUp`, `start`, `stopIntake`, `stopConsensus`, `close`, once each.
 *
 * A transaction enters through `api.submit`; the steps below are numbered as in ARCHITECTURE.md.
 */
export class ShardRuntime {
  /** What the RPC server calls. */
  readonly api: LocalApi
  /** Where the frames of peers go. */
  readonly frames: FramePorts
  readonly #services: ProcessServices
  readonly #chain: OpenedChain
  readonly #bodies = new BodyCache<Uint8Array>(BODY_BYTES_MAX)
  readonly #bundles = new BodyCache<ImportBundle>(BODY_BYTES_MAX)
  readonly #ring = new CommitRing(RING_RULES)
  readonly #live = new LiveStats()
  readonly #buffers = new BufferCollector()
  readonly #decisions = new DecisionCache()
  readonly #headers = new CertifiedHeaders()
  readonly #receipts: ReceiptCache
  readonly #executor: BlockExecutor
  readonly #relay: RelayHost
  readonly #transactions: AdmissionQueue
  readonly #driver: ReplicaDriver
  readonly #checker: BatchChecker
  readonly #answers: PeerAnswers
  readonly #snapshots: SnapshotHost
  readonly #disk: DiskHost
  readonly #logDrain: () => void
  readonly #left = Promise.withResolvers<void>()
  #move: Moved | null = null
  #isRunning = false

  private constructor(services: ProcessServices, chain: OpenedChain) {
    const { ledger, replica, seated: setup } = chain
    const { networkId, genesis, config } = setup
    const reader = new ChainReader(chain.log, chain.index)
    this.#services = services
    this.#chain = chain
    this.#checker = new BatchChecker(services.signatures, networkId, formRulesOf(setup))
    this.#answers = this.#createPeerAnswers(reader)
    this.#receipts = new ReceiptCache(reader, networkId, chain.results, ledger)
    this.#executor = new BlockExecutor({
      ledger,
      reader,
      bodies: this.#bodies,
      bundles: this.#bundles,
      executed: (execution) => this.#onExecuted(execution),
      fatal: services.onFatal,
    })
    this.#snapshots = new SnapshotHost(setup, chain, services)
    this.#disk = new DiskHost(chain, {
      logger: services.logger,
      feed: (input) => this.#driver.feed(input),
      prune: () => this.#snapshots.work(),
      join: () => this.#join(),
    })
    this.#logDrain = logDrain(ledger, services.logger)
    this.#relay = new RelayHost(chain, services, setup)
    this.#driver = new ReplicaDriver(replica, this.#driverPorts(), createProcessorBudget(setup))
    this.#transactions = createAdmissionQueue(setup, services, chain, this.#driver)
    const parts = { driver: this.#driver, relay: this.#relay, answers: this.#answers }
    const storage = { snapshots: this.#snapshots, disk: this.#disk.guard }
    const isRunning = () => this.#isRunning
    this.frames = createFramePorts({ ...parts, ...storage, isRunning }, services)
    this.api = new LocalApi({
      identity: { ...services.identity, shard: config.shard, validator: config.validator },
      network: services.network,
      genesis,
      replica,
      ledger,
      reader,
      receipts: this.#receipts,
      decisions: this.#decisions,
      headers: this.#headers,
      ring: this.#ring,
      live: this.#live,
      chain,
      ...storage,
      move: () => this.#move,
      transactions: this.#transactions,
      awaitBlock: () => this.#driver.feed({ kind: 'awaited' }),
    })
  }

  /**
   * Opens the data folder, and restores replica and ledger from it.
   * @throws LogError or StateFolderError, with one sentence for the operator.
   */
  static async open(setup: NodeSetup, services: ProcessServices, hasMoved = false) {
    const { metrics, logger, resources, membership } = services
    const warn = (sentence: string) => logger.warn(sentence)
    const options = { ...resources, configurations: membership?.configurations, hasMoved }
    const chain = await openChain(setup, (group) => metrics.onSync(group), warn, options)
    return new ShardRuntime(services, chain)
  }

  /** Resolves when a fetched state is durable, or at a move. Only a new runtime can continue. */
  get ended(): Promise<void> {
    return Promise.race([this.#snapshots.joined, this.#left.promise])
  }

  /** Whether it is of a successor and began without a state. */
  get isStandby(): boolean {
    return this.#snapshots.isStandby
  }

  /** Whether it leaves its seat, or has come to it without a state. */
  get isMoving(): boolean {
    return (this.#move ?? this.#chain.index.moved) !== null
  }

  /** What the rules of a move read and call. */
  get seated(): SeatedShard {
    return {
      replica: this.#chain.replica,
      index: this.#chain.index,
      isJoining: () => this.#snapshots.joining !== null,
      feed: (input) => this.#driver.feed(input),
      move: (record) => {
        const { kind: _, ...to } = record
        this.#services.logger.info({ to }, 'moving')
        this.#move = record
        this.stopConsensus()
        this.#left.resolve()
      },
    }
  }

  /** What the metrics read at every scrape. */
  get watched(): WatchedShard {
    const [chain, transactions, disk] = [this.#chain, this.#transactions, this.#disk.guard]
    return { chain, transactions, disk, isStandby: () => this.isStandby }
  }

  /** Executes the committed blocks that the log holds above the ledger's height. */
  async catchUp(): Promise<void> {
    const { logger } = this.#services
    const { summary, replica, hasState, inherited, notices, results } = this.#chain
    if (summary.tornBytes > 0)
      logger.warn({ bytes: summary.tornBytes }, 'dropped a cut-off write at the end of the log')
    for (const notice of notices) this.#ring.push(notice)
    for (const block of results.all()) this.#decisions.add(block)
    if (inherited !== null && replica.tip.height === 0)
      logger.info({ ...inherited, configurations: undefined }, 'ledger inherited')
    if (hasState) await this.#executor.catchUp()
    this.#snapshots.work()
    logger.info(
      { ...summary, height: replica.tip.height, view: replica.view, votes: replica.canVote },
      'log read',
    )
    if (!replica.canVote)
      logger.warn(
        'this validator only observes: its log has no activation record, or is missing what its key signed',
      )
  }

  /** Starts consensus and relay, or a join if there is no state. The network must be running. */
  start(): void {
    this.#isRunning = true
    if (this.#chain.hasState) this.#relay.start()
    else this.#join()
    this.#driver.feed({ kind: 'start', nonce: randomInt(2 ** 48 - 1) })
    if (this.#chain.hasState) this.#disk.start()
  }

  /** Takes no more transactions or frames, and relays no more bundles. */
  stopIntake(): void {
    this.#isRunning = false
    this.#transactions.close()
    this.#relay.stop()
  }

  /** Stops the replica and its timers. Call it before the network stops. */
  stopConsensus(): void {
    this.#driver.stop()
    this.#disk.stop()
  }

  /** Nothing more is logged, and so no checkpoint is saved either. */
  abandonFiles(): void {
    this.#chain.log.abandon()
  }

  /** Finishes the block in execution, saves a checkpoint, logs a move, and closes the folder. */
  async close(): Promise<void> {
    const { store, log } = this.#chain
    await this.#executor.stop()
    await this.#snapshots.stop()
    await store.close()
    try {
      if (this.#move === null) return
      await log.append([encodeLogRecord(this.#move)], true)
      // Now, so that the next runtime need not read it.
      while (log.earlier.length > 0) await log.prune()
    } finally {
      await log.close()
    }
  }

  /** Steps 2 to 5: the replica logs the batch, sends it, and orders it. These are its effects. */
  #driverPorts(): DriverPorts {
    const { metrics, logger, onFatal } = this.#services
    return {
      append: (records, beginsSegment) => this.#disk.append(records, beginsSegment),
      logged: (record, position) => this.#onLogged(record, position),
      send: (to, purpose, frame) => this.#send(to, purpose, frame),
      check: (effect) => void this.#check(effect),
      parcelEnded: (effect) => this.#transactions.onParcelEnded(effect),
      commit: (effect) => this.#onCommitted(effect),
      prepared: ({ header, hash }) => {
        metrics.onPrepared(header, hash)
        this.api.announcePrepared({ height: header.height, view: header.view, blockHash: hash })
      },
      serve: ({ to, request }) => void this.#answers.answer(to, request),
      batchLogged: ({ digest, replaces }) => this.#transactions.onBatchLogged(digest, replaces),
      needState: () => this.#join(),
      reconfigure: (effect) => this.#services.membership?.mover.onEffect(effect),
      note: (note) => {
        metrics.onNote(note, logger)
        if (note.kind === 'logConfirmed') this.#transactions.tryPack()
      },
      stepped: (seconds) => metrics.onStep(seconds),
      fatal: onFatal,
    }
  }

  /**
   * Steps 2, 3: a record is durable. It can be served to peers, and its body is kept for execution.
   */
  #onLogged(record: LogRecord, position: number): void {
    this.#chain.index.add(record, position)
    if (record.kind === 'epochStart') {
      this.#snapshots.onEpochStart(record)
      this.#services.membership?.mover.onEpochStart(record.link)
    }
    if (record.kind === 'batch') {
      this.#bodies.put(batchDigestOf(record.signed.header), record.body, record.body.length)
      this.#buffers.onBatch(record.body.length)
    }
    if (record.kind !== 'import') return
    const { bundle } = record
    this.#bundles.put(importDigestOf(bundle), bundle, bundle.messages.length + 2048)
  }

  /** Step 6: a block is committed, and waits for the executor. */
  #onCommitted(effect: CommitEffect): void {
    const { metrics, signatures } = this.#services
    this.#chain.index.addFinal({ height: effect.proposal.header.height, hash: effect.hash })
    metrics.onCommitted(effect)
    this.#live.onCommitted(secondsSinceArrival(this.#chain.replica, effect.hash))
    this.#executor.enqueue(effect)
    signatures.warmUp()
    this.#transactions.tryPack()
  }

  /**
   * Steps 7, 8: a block is executed. Clients get its commit event, and other shards its messages.
   */
  #onExecuted(execution: Execution): void {
    const { metrics } = this.#services
    const { executed, notice, proposal, certificate } = execution
    if (certificate !== null) this.#headers.add({ header: proposal.header, certificate })
    this.#receipts.add(execution)
    this.#decisions.add(executed.event)
    this.#ring.push(notice)
    this.#chain.roots.add({ height: executed.height, roots: executed.roots })
    this.#chain.events.add(notice)
    metrics.onExecuted(execution)
    this.#logDrain()
    this.#snapshots.onExecuted(proposal)
    if (!this.#isRunning) return this.#chain.noteExecuted(executed.height, executed.roots)
    this.api.onExecuted()
    this.#driver.feed(executedInputOf(executed))
    this.#live.onExecuted(execution)
    this.#relay.onExecuted(execution)
    for (const [at, { results }] of executed.event.batches.entries()) {
      const digest = proposal.body.batches[at]?.digest
      if (digest === undefined) continue
      const ageMs = this.#transactions.onBatchExecuted(digest, results)
      if (ageMs === null) continue
      metrics.onOwnBatchOrdered(ageMs)
      this.#live.onOwnBatch(ageMs)
    }
  }

  #createPeerAnswers(reader: ChainReader): PeerAnswers {
    const { logger, onFatal } = this.#services
    return new PeerAnswers(reader, {
      reply: (to, message) => {
        if (this.#isRunning) this.#send([to], 'sync', encodePeerMessage(message))
      },
      unreadable: (error) =>
        logger.error({ err: error }, 'a peer asked for a record that is damaged here'),
      fatal: (error) => this.#isRunning && onFatal(error),
    })
  }

  /** Checks another member's batch or parcel, and gives the replica the verdict. */
  async #check(effect: Parameters<DriverPorts['check']>[0]): Promise<void> {
    try {
      const answer = await this.#checker.answer(effect)
      this.#services.metrics.onChecked(answer)
      this.#driver.feed(answer.input)
    } catch (error) {
      if (this.#isRunning) this.#services.onFatal(error)
    }
  }

  #send(to: 'all' | readonly number[], purpose: Purpose, frame: Uint8Array): void {
    const { network, membership } = this.#services
    const { shard, self, size } = this.#chain.replica.parameters
    const seats = to === 'all' ? Array.from({ length: size }, (_, index) => index) : to
    const others = seats.filter((index) => index !== self)
    if (membership !== null) return membership.send(shard, others, purpose, frame)
    for (const validator of others) network.send({ shard, validator }, purpose, frame)
  }

  /** Leaves consensus, and fetches a snapshot from the peers. */
  #join(): void {
    this.stopConsensus()
    this.#transactions.close()
    this.#snapshots.join((to, frame) => this.#send([to], 'sync', frame))
    this.#services.membership?.mover.advance()
    // Now, and not when the successor's first transactions wait for it.
    if (this.isStandby) this.#services.signatures.warmUp()
  }
}
