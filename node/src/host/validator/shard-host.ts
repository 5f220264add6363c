import { randomInt } from 'node:crypto'
import { type LogRecord, encodeLogRecord, type Moved } from '@shardnet/protocol/wire'
import { computeEvmBlockBudget } from '../../config/disk-budget.ts'
import { type NodeSetup, buildTransactionFormRules } from '../../config/node-setup.ts'
import type { Execution } from '../../runtime/chain/block-executor.ts'
import type { CommitEffect } from '../../runtime/chain/final-block.ts'
import type { TransportPort } from '../../runtime/ports.ts'
import { Runtime, type RuntimeListener } from '../../runtime/runtime.ts'
import { BufferCollector } from './buffer-collector.ts'
import { CertifiedHeaders } from '../chain/certified-headers.ts'
import { ChainReader } from '../chain/chain-reader.ts'
import { DecisionCache } from '../chain/decision-cache.ts'
import { restoreReplicaAndLedger, type OpenedChain } from '../chain/opened-chain.ts'
import { PeerAnswers } from '../chain/peer-answers.ts'
import { ReceiptCache } from '../chain/receipt-cache.ts'
import { RelayHost } from './relay-host.ts'
import { LocalApi } from './local-api.ts'
import type { SeatedShard } from '../membership/mover.ts'
import type { ProcessServices } from './process-services.ts'
import { createDrainLogger } from '../rpc/drain-status.ts'
import { CommitRing, RING_RULES } from '../rpc/commit-ring.ts'
import { createRuntimePorts } from './runtime-ports.ts'
import { createPeerFrameHandlers } from './shard-frames.ts'
import type { WatchedShard } from './validator-metrics.ts'
import type { FramePorts } from './peer-frames.ts'
import { DiskHost } from './disk-host.ts'
import { SnapshotHost } from './snapshot-host.ts'

/**
 * Size of the cache of batch bodies: twice what one block may name. Others are read from the log.
 */
const BODY_BYTES_MAX = 8 * 1_048_576

/**
 * Hosts a {@link Runtime} for one seat in a shard. It gives it the process's ports, and connects it
 * to relay, snapshots, metrics and the caches that the RPC server reads.
 * Its lifecycle is `open`, `catchUp`, `start`, `stopIntake`, `stopConsensus`, `close`, once each.
 */
export class ShardHost {
  /** The API that the RPC server calls. */
  readonly api: LocalApi
  /** The handlers of peers' frames. */
  readonly frames: FramePorts
  readonly #services: ProcessServices
  readonly #chain: OpenedChain
  readonly #ring = new CommitRing(RING_RULES)
  readonly #buffers = new BufferCollector()
  readonly #decisions = new DecisionCache()
  readonly #headers = new CertifiedHeaders()
  readonly #receipts: ReceiptCache
  readonly #relay: RelayHost
  readonly #runtime: Runtime
  readonly #transport: TransportPort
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
    this.#answers = this.#createPeerAnswers(reader)
    this.#receipts = new ReceiptCache(reader, networkId, chain.results, ledger)
    this.#snapshots = new SnapshotHost(setup, chain, services)
    this.#disk = new DiskHost(chain, {
      logger: services.logger,
      feed: (input) => this.#runtime.driver.feed(input),
      prune: () => this.#snapshots.work(),
      join: () => this.#join(),
    })
    this.#logDrain = createDrainLogger(ledger, services.logger)
    this.#relay = new RelayHost(chain, services, setup)
    const ports = createRuntimePorts(chain, services, { reader, disk: this.#disk })
    this.#transport = ports.transport
    this.#runtime = new Runtime(
      {
        replica,
        ledger,
        index: chain.index,
        rules: buildTransactionFormRules(setup),
        batchAgeMs: genesis.protocol.batchAgeMs,
        pendingTransactionsMax: config.limits.pendingTransactionsMax,
        bodyBytesMax: BODY_BYTES_MAX,
        hasDirectPath: true,
      },
      ports,
      this.#createListener(),
    )
    if (!chain.hasState) this.#runtime.stop()
    const parts = { driver: this.#runtime.driver, relay: this.#relay, answers: this.#answers }
    const storage = { snapshots: this.#snapshots, disk: this.#disk.guard }
    const isRunning = () => this.#isRunning
    this.frames = createPeerFrameHandlers({ ...parts, ...storage, isRunning }, services)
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
      chain,
      ...storage,
      move: () => this.#move,
      runtime: this.#runtime,
    })
  }

  /**
   * Opens the data folder, and restores replica and ledger from it.
   * @param previous the closed host that this one replaces.
   * @throws LogError or StateFolderError, with one sentence for the operator.
   */
  static async open(setup: NodeSetup, services: ProcessServices, previous?: ShardHost) {
    const { metrics, logger, resources, membership } = services
    const warn = (sentence: string) => logger.warn(sentence)
    const hasMoved = previous?.isMoving ?? false
    const copied = previous ? previous.#snapshots.copied : null
    const options = { ...resources, configurations: membership?.configurations, hasMoved, copied }
    const chain = await restoreReplicaAndLedger(
      setup,
      (group) => metrics.onSync(group),
      warn,
      options,
    )
    return new ShardHost(services, chain)
  }

  /**
   * Resolves when a fetched state is durable, or when the validator moves to another seat. Only a
   * new `ShardHost` can continue.
   */
  get ended(): Promise<void> {
    return Promise.race([this.#snapshots.joined, this.#left.promise])
  }

  /** Whether the validator belongs to a successor and began without a state. */
  get isStandby(): boolean {
    return this.#snapshots.isStandby
  }

  /** Whether the validator is leaving its seat, or has arrived at it without a state. */
  get isMoving(): boolean {
    return (this.#move ?? this.#chain.index.moved) !== null
  }

  /** The view of this shard host through which a `Mover` reads and steers it. */
  get seated(): SeatedShard {
    return {
      replica: this.#chain.replica,
      index: this.#chain.index,
      isJoining: () => this.#snapshots.joining !== null,
      feed: (input) => this.#runtime.driver.feed(input),
      move: (record) => {
        const { kind: _, ...to } = record
        this.#services.logger.info({ to }, 'moving')
        this.#move = record
        this.stopConsensus()
        this.#left.resolve()
      },
    }
  }

  /**
   * The parts of a shard host (chain, admission queue, disk guard) that the metrics read at every
   * scrape.
   */
  get watched(): WatchedShard {
    const chain = this.#chain
    const transactions = this.#runtime.admission
    const disk = this.#disk.guard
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
    if (hasState)
      await new Promise<void>((done, failed) => this.#runtime.executor.catchUp({ done, failed }))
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
    if (this.#chain.hasState) this.#relay.start(this.#chain)
    else this.#join()
    this.#runtime.start({ nonce: randomInt(2 ** 48 - 1) })
    if (this.#chain.hasState) this.#disk.start()
  }

  /** Takes no more transactions or frames, and relays no more bundles. */
  stopIntake(): void {
    this.#isRunning = false
    this.#runtime.admission.close()
    this.#relay.stop()
  }

  /** Stops the replica and its timers. Call it before the network stops. */
  stopConsensus(): void {
    this.#runtime.driver.stop()
    this.#disk.stop()
  }

  /** Stops writing the log as a crash would, so that no checkpoint is saved either. */
  abandonFiles(): void {
    this.#chain.log.abandon()
  }

  /** Finishes the block in execution, saves a checkpoint, logs a move, and closes the folder. */
  async close(): Promise<void> {
    const { store, log } = this.#chain
    await new Promise<void>((done) => this.#runtime.executor.stop(done))
    await this.#snapshots.stop()
    await store.close()
    try {
      if (this.#move === null) return
      await log.append([encodeLogRecord(this.#move)], 'newSegment')
      // Now, so that the next host need not read it.
      while (log.earlier.length > 0) await log.prune()
    } finally {
      await log.close()
    }
  }

  #createListener(): RuntimeListener {
    const { metrics, logger, onFatal } = this.#services
    return {
      onLogged: (records) => {
        for (const record of records) this.#onLogged(record)
      },
      onCommitted: (effect) => this.#onCommitted(effect),
      onExecuted: (execution) => this.#onExecuted(execution),
      onRequest: ({ to, request }) => void this.#answers.answer(to, request),
      onStateNeeded: () => this.#join(),
      onReconfiguration: (effect) => this.#services.membership?.mover.onEffect(effect),
      onFatal,
      onPrepared: ({ header, hash }) => {
        metrics.onPrepared(header, hash)
        this.api.announcePrepared({ height: header.height, view: header.view, blockHash: hash })
      },
      onNote: (note) => metrics.onNote(note, logger),
      onStepped: (seconds) => metrics.onStep(seconds),
      onPacked: (count) => metrics.onPacked(count),
      onBatchChecked: (answer) => metrics.onChecked(answer),
      onTransactionsChecked: (valid, invalid) => metrics.onSignatures(valid + invalid, invalid),
      onOwnBatchExecuted: (ageMs) => {
        metrics.onOwnBatchOrdered(ageMs)
        if (this.#isRunning) this.api.onOwnBatchOrdered(ageMs)
      },
    }
  }

  #onLogged(record: LogRecord): void {
    if (record.kind === 'batch') this.#buffers.onBatch(record.body.length)
    if (record.kind !== 'epochStart') return
    this.#snapshots.onEpochStart(record)
    this.#services.membership?.mover.onEpochStart(record.link)
  }

  #onCommitted(effect: CommitEffect): void {
    this.#services.metrics.onCommitted(effect)
    this.#warmUpSignatures()
  }

  #warmUpSignatures(): void {
    this.#services.signatures.warmUp(this.#chain.ledger.parameters.evm !== undefined)
  }

  /** Publishes an executed block: its commit event to clients, and its messages to other shards. */
  #onExecuted(execution: Execution): void {
    const { metrics } = this.#services
    const { executed, notice, proposal, certificate } = execution
    if (certificate !== null) this.#headers.add({ header: proposal.header, certificate })
    this.#receipts.add(execution)
    this.#decisions.add(executed.event)
    this.#keepEvmBlocks(executed)
    this.#ring.push(notice)
    this.#chain.roots.add({ height: executed.height, roots: executed.roots })
    this.#chain.events.add(notice)
    metrics.onExecuted(execution)
    this.#logDrain()
    this.#snapshots.onExecuted(proposal)
    if (!this.#isRunning) return
    this.api.onExecuted(execution)
    this.#relay.onExecuted(execution)
  }

  /**
   * Stores a block's Ethereum blocks, which stay as long as the log has that block, if they fit.
   */
  #keepEvmBlocks({ height, evm }: Execution['executed']): void {
    if (evm === undefined) return
    const { evmBlocks, index, seated } = this.#chain
    evmBlocks.add(height, evm.blocks)
    evmBlocks.prune(
      index.lowestHeight,
      computeEvmBlockBudget(seated.genesis, seated.config.diskBytesMax),
    )
  }

  #createPeerAnswers(reader: ChainReader): PeerAnswers {
    const { logger, onFatal } = this.#services
    return new PeerAnswers(reader, {
      reply: (to, message) => {
        if (this.#isRunning) this.#runtime.send([to], 'sync', message)
      },
      unreadable: (error) =>
        logger.error({ err: error }, 'a peer asked for a record that is damaged here'),
      fatal: (error) => this.#isRunning && onFatal(error),
    })
  }

  /** Leaves consensus, and fetches a snapshot from the peers. */
  #join(): void {
    this.stopConsensus()
    this.#runtime.admission.close()
    this.#snapshots.join((to, frame) => this.#transport.send([to], 'sync', frame))
    this.#services.membership?.mover.advance()
    // Now, and not when the successor's first transactions wait for it.
    if (this.isStandby) this.#warmUpSignatures()
  }
}
