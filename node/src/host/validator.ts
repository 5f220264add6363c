import { randomInt } from 'node:crypto'
import type { Logger } from 'pino'
import manifest from '../../package.json' with { type: 'json' }
import { type NodeSetup, formRulesOf } from '../config/node-setup.ts'
import {
  batchDigestOf,
  importDigestOf,
  type ImportBundle,
  type LogRecord,
  type FormRules,
  encodePeerMessage,
  type Seat,
} from '@shardnet/protocol/wire'
import { FaultApi } from './admin/fault-api.ts'
import { BatchChecker } from './batches/batch-checker.ts'
import { AdmissionQueue } from './batches/admission-queue.ts'
import { BufferCollector } from './buffer-collector.ts'
import { BlockExecutor, type Execution } from './chain/block-executor.ts'
import { BodyCache } from './chain/body-cache.ts'
import { ChainReader } from './chain/chain-reader.ts'
import { DecisionCache } from './chain/decision-cache.ts'
import { decodeStoredEvent } from './chain/event-history.ts'
import { executedInputOf } from './chain/final-block.ts'
import { openChain, type OpenedChain } from './chain/opened-chain.ts'
import { PeerAnswers } from './chain/peer-answers.ts'
import { ReceiptCache } from './chain/receipt-cache.ts'
import { RelayHost } from './chain/relay-host.ts'
import { blockDueAtMs, secondsSinceArrival } from './consensus/arrival.ts'
import { ReplicaDriver, type DriverPorts } from './consensus/replica-driver.ts'
import { LiveStats } from './live/live-stats.ts'
import { dataFoldersOf } from './data-folders.ts'
import { LocalApi } from './local-api.ts'
import type { FinderHost } from './network/finder-host.ts'
import { parseHostPort } from './network/peer-address.ts'
import type { PeerNetwork } from './network/peer-network.ts'
import type { Purpose } from './network/purpose.ts'
import { watchUplink } from './network/watch-uplink.ts'
import { CommitRing, RING_RULES } from './rpc/commit-ring.ts'
import { RpcServer } from './rpc/rpc-server.ts'
import { SignaturePool } from './signatures/signature-pool.ts'
import { ValidatorMetrics } from './validator-metrics.ts'
import { createNetwork, type FramePorts } from './peer-frames.ts'
import { SnapshotHost } from './snapshot/snapshot-host.ts'

/** Twice what one block may name: what is executed later than that comes from the log. */
const BODY_BYTES_MAX = 8 * 1_048_576
const SIGNATURE_JOBS_MAX = 1_024

/** One validator, wired: log, ledger, replica, network, servers. Started once, stopped once. */
export class Validator {
  readonly #setup: NodeSetup
  readonly #logger: Logger
  readonly #chain: OpenedChain
  readonly #fatal: (error: unknown) => void
  readonly #metrics: ValidatorMetrics
  readonly #pool: SignaturePool
  readonly #bodies = new BodyCache<Uint8Array>(BODY_BYTES_MAX)
  readonly #bundles = new BodyCache<ImportBundle>(BODY_BYTES_MAX)
  readonly #ring = new CommitRing(RING_RULES)
  readonly #live = new LiveStats()
  readonly #buffers = new BufferCollector()
  readonly #decisions = new DecisionCache()
  readonly #receipts: ReceiptCache
  readonly #reader: ChainReader
  readonly #executor: BlockExecutor
  readonly #network: PeerNetwork
  readonly #finder: FinderHost
  readonly #relay: RelayHost
  readonly #transactions: AdmissionQueue
  readonly #driver: ReplicaDriver
  readonly #api: LocalApi
  readonly #rpc: RpcServer
  readonly #checker: BatchChecker
  readonly #faults: FaultApi
  readonly #answers: PeerAnswers
  readonly #snapshots: SnapshotHost
  #isRunning = false

  private constructor(
    setup: NodeSetup,
    chain: OpenedChain,
    metrics: ValidatorMetrics,
    context: ValidatorContext & { readonly faults: FaultApi },
  ) {
    const { config, networkId } = setup
    this.#setup = setup
    this.#chain = chain
    this.#metrics = metrics
    this.#logger = context.logger
    this.#fatal = context.onFatal
    this.#faults = context.faults
    this.#pool = SignaturePool.start({
      workers: 1,
      jobsMax: SIGNATURE_JOBS_MAX,
      onAnswered: (seconds) => metrics.onSignaturesAnswered(seconds),
    })
    const rules = formRulesOf(setup)
    this.#checker = new BatchChecker(this.#pool, networkId, rules)
    this.#reader = new ChainReader(chain.log, chain.index)
    this.#answers = new PeerAnswers(this.#reader, {
      reply: (to, message) => {
        if (this.#isRunning) this.#send([to], 'sync', encodePeerMessage(message))
      },
      unreadable: (error) =>
        this.#logger.error({ err: error }, 'a peer asked for a record that is damaged here'),
      fatal: (error) => this.#isRunning && this.#fatal(error),
    })
    this.#receipts = new ReceiptCache(this.#reader, networkId, chain.ledger.roots.result)
    this.#executor = new BlockExecutor({
      ledger: chain.ledger,
      reader: this.#reader,
      bodies: this.#bodies,
      bundles: this.#bundles,
      executed: (execution) => this.#onExecuted(execution),
      fatal: this.#fatal,
    })
    this.#snapshots = new SnapshotHost(setup, chain, context)
    const { network, finder } = createNetwork(setup, this.#faults.shaper, this.#framePorts())
    this.#network = network
    this.#finder = finder
    this.#relay = new RelayHost(chain.ledger, finder, setup)
    this.#driver = new ReplicaDriver(chain.replica, this.#driverPorts())
    this.#transactions = this.#createAdmissionQueue(rules)
    this.#api = this.#createApi()
    this.#rpc = new RpcServer({
      api: this.#api,
      metrics: metrics.metrics,
      listen: parseHostPort(config.listen.http),
      limits: { connectionsMax: config.limits.clientConnectionsMax },
      onError: (error) => this.#logger.error({ err: error }, 'a client could not be served'),
    })
    metrics.watch({
      chain,
      network: this.#network,
      shaper: this.#faults.shaper,
      signatures: this.#pool,
      transactions: this.#transactions,
      diskBytesMax: config.diskBytesMax,
      logFolder: dataFoldersOf(config.dataDirectory).log,
    })
  }

  /**
   * Opens the data folder, catches up with its own log and joins the network.
   * @throws the world's errors (LogError, NetworkError, RpcError, StateFolderError): one sentence
   * each.
   */
  static async start(setup: NodeSetup, context: ValidatorContext): Promise<Validator> {
    const metrics = new ValidatorMetrics(setup)
    const faults = await FaultApi.open(setup, context.logger)
    const warn = (sentence: string) => context.logger.warn(sentence)
    const chain = await openChain(setup, (group) => metrics.onSync(group), warn)
    const validator = new Validator(setup, chain, metrics, { ...context, faults })
    await validator.#begin()
    return validator
  }

  /** Where clients and peers find it. */
  get addresses(): { readonly http: string; readonly p2p: string } {
    const { address } = this.#rpc
    const { host, port } = this.#network.listenAddress
    return { http: `${address.host}:${address.port}`, p2p: `${host}:${port}` }
  }

  /**
   * An orderly end: nothing is lost that was not lost by `kill -9` either, only the next start is
   * quicker.
   */
  async stop(): Promise<void> {
    this.#isRunning = false
    this.#transactions.close()
    this.#relay.stop()
    this.#finder.stop()
    await this.#rpc.stop()
    await this.#faults.stop()
    this.#driver.stop()
    await this.#network.stop()
    await this.#executor.stop()
    await this.#snapshots.stop()
    await this.#chain.store.close()
    await this.#chain.log.close()
    await this.#pool.close()
    this.#metrics.close()
  }

  /** Resolves when a state came from peers: stop this validator, and start it again. */
  get joined(): Promise<void> {
    return this.#snapshots.joined
  }

  updateAddressBook(peers: NodeSetup['peers']): void {
    if (this.#isRunning) this.#finder.updateAddressBook(peers)
  }

  async #begin(): Promise<void> {
    const { summary, hasState, replica } = this.#chain
    if (summary.tornBytes > 0)
      this.#logger.warn(
        { bytes: summary.tornBytes },
        'dropped a cut-off write at the end of the log',
      )
    for (const notice of this.#chain.notices) {
      this.#ring.push(notice)
      this.#decisions.add(decodeStoredEvent(notice.event))
    }
    await this.#executor.catchUp()
    this.#snapshots.work()
    this.#logger.info(
      { ...summary, height: replica.tip.height, view: replica.view, votes: replica.canVote },
      'log read',
    )
    if (!replica.canVote)
      this.#logger.warn(
        'this validator only observes: its log has no activation record, or is missing what its key signed',
      )
    await this.#network.start()
    this.#finder.start(this.#setup.peers)
    this.#isRunning = true
    if (hasState) this.#relay.start()
    else this.#join()
    this.#driver.feed({ kind: 'start', nonce: randomInt(2 ** 48 - 1) })
    await this.#rpc.start()
    await this.#faults.start()
  }

  #join(): void {
    this.#driver.stop()
    this.#transactions.close()
    this.#snapshots.join((to, frame) => this.#send([to], 'sync', frame))
  }

  #framePorts(): FramePorts {
    const isMember = ({ shard }: Seat) => shard === this.#setup.config.shard
    return {
      isHeard: (from) =>
        this.#isRunning && (!isMember(from) || this.#driver.isHeard(from.validator)),
      message: (from, message) => {
        if (message.kind === 'state') return this.#snapshots.onState(from, message.bytes)
        if (message.kind !== 'fetchState')
          return this.#driver.feed({ kind: 'message', from, message })
        void this.#answers.answerWith(from, 'state', () => this.#snapshots.answer(message.bytes))
      },
      bundle: (from, bundle) => {
        this.#metrics.onBundle()
        this.#relay.onBundle(bundle)
        this.#driver.feed({ kind: 'foreignImport', from, bundle })
      },
      envelope: (from, frame) => this.#relay.onEnvelope(from, frame),
      refused: (code) => this.#metrics.onEnvelopeRefused(code, this.#logger),
      malformed: (from, bytes) => {
        if (isMember(from)) this.#driver.feed({ kind: 'undecodable', from: from.validator, bytes })
        this.#metrics.onMalformed()
      },
    }
  }

  #driverPorts(): DriverPorts {
    return {
      append: (records, beginsSegment) => this.#chain.log.append(records, beginsSegment),
      logged: (record, position) => this.#onLogged(record, position),
      send: (to, purpose, frame) => this.#send(to, purpose, frame),
      checkBatch: (effect) => void this.#checkBatch(effect),
      commit: (effect) => {
        this.#chain.index.addFinal({ height: effect.proposal.header.height, hash: effect.hash })
        this.#metrics.onCommitted(effect)
        this.#live.onCommitted(secondsSinceArrival(this.#chain.replica, effect.hash))
        this.#executor.enqueue(effect)
        this.#pool.warmUp()
        this.#transactions.tryPack()
      },
      prepared: ({ header, hash }) => {
        this.#metrics.onPrepared(header, hash)
        this.#api.announcePrepared({ height: header.height, view: header.view, blockHash: hash })
      },
      serve: ({ to, request }) => void this.#answers.answer(to, request),
      batchLogged: ({ digest, replaces }) => this.#transactions.onBatchLogged(digest, replaces),
      needState: () => this.#join(),
      note: (note) => this.#metrics.onNote(note, this.#logger),
      stepped: (seconds) => this.#metrics.onStep(seconds),
      fatal: this.#fatal,
    }
  }

  #send(to: 'all' | readonly number[], purpose: Purpose, frame: Uint8Array): void {
    const { shard, validator } = this.#setup.config
    const { size } = this.#chain.replica.parameters
    const seats = to === 'all' ? Array.from({ length: size }, (_, index) => index) : to
    for (const index of seats)
      if (index !== validator) this.#network.send({ shard, validator: index }, purpose, frame)
  }

  async #checkBatch(effect: Parameters<DriverPorts['checkBatch']>[0]): Promise<void> {
    try {
      const { verdict, signatures } = await this.#checker.check(effect)
      if (verdict !== 'unchecked') this.#metrics.onBatchChecked(verdict, signatures)
      this.#driver.feed({ kind: 'batchChecked', digest: effect.digest, verdict })
    } catch (error) {
      if (this.#isRunning) this.#fatal(error)
    }
  }

  /** What is on disk can be served, and will be executed soon. */
  #onLogged(record: LogRecord, position: number): void {
    this.#chain.index.add(record, position)
    if (record.kind === 'epochStart') this.#snapshots.onEpochStart(record)
    if (record.kind === 'batch') {
      this.#bodies.put(batchDigestOf(record.signed.header), record.body, record.body.length)
      this.#buffers.onBatch(record.body.length)
    }
    if (record.kind === 'import')
      this.#bundles.put(
        importDigestOf(record.bundle),
        record.bundle,
        record.bundle.messages.length + 2048,
      )
  }

  #onExecuted(execution: Execution): void {
    const { executed, notice } = execution
    this.#receipts.add(execution)
    this.#decisions.add(executed.event)
    this.#ring.push(notice)
    this.#chain.roots.add({ height: executed.height, roots: executed.roots })
    this.#chain.events.add(notice)
    this.#metrics.onExecuted(execution)
    this.#snapshots.onExecuted(execution.proposal)
    if (!this.#isRunning) return this.#chain.noteExecuted(executed.height, executed.roots)
    this.#driver.feed(executedInputOf(executed))
    this.#live.onExecuted(execution)
    this.#relay.onExecuted(execution)
    const { validator } = this.#setup.config
    for (const [at, { author, results }] of executed.event.batches.entries()) {
      const digest = execution.proposal.body.batches[at]?.digest
      if (author !== validator || digest === undefined) continue
      const ageMs = this.#transactions.onBatchExecuted(digest, results)
      if (ageMs === null) continue
      this.#metrics.onOwnBatchOrdered(ageMs)
      this.#live.onOwnBatch(ageMs)
    }
  }

  #createAdmissionQueue(rules: FormRules): AdmissionQueue {
    const { config, genesis, networkId } = this.#setup
    const { batchBytesMax, batchAgeMs } = genesis.protocol
    const { pendingTransactionsMax } = config.limits
    const uplink = watchUplink(this.#network, this.#faults.shaper, this.#chain.replica.parameters)
    return new AdmissionQueue(
      { networkId, rules, batchBytesMax, batchAgeMs, pendingTransactionsMax },
      {
        pool: this.#pool,
        pack: (packed) => {
          this.#metrics.onPacked(packed.count)
          this.#driver.feed({ kind: 'packed', ...packed, uplink: uplink() })
        },
        capacity: () => this.#driver.capacity,
        blockDueAtMs: () => blockDueAtMs(this.#chain.replica),
        executedHeight: () => this.#chain.ledger.height,
        checkNonce: (view, at, nonce) => this.#chain.ledger.checkNonce(view, at, nonce),
        observe: this.#metrics.admissionObserver(),
        fatal: this.#fatal,
      },
    )
  }

  #createApi(): LocalApi {
    const { config, genesis, networkId } = this.#setup
    const { shard, validator } = config
    const { shards, validatorsPerShard } = genesis
    return new LocalApi({
      identity: {
        networkId,
        shard,
        validator,
        shards,
        validatorsPerShard,
        softwareVersion: manifest.version,
      },
      replica: this.#chain.replica,
      ledger: this.#chain.ledger,
      network: this.#network,
      reader: this.#reader,
      receipts: this.#receipts,
      decisions: this.#decisions,
      ring: this.#ring,
      live: this.#live,
      joining: () => this.#snapshots.joining,
      transactions: this.#transactions,
      genesis,
    })
  }
}

/** What the process around a validator provides. */
export interface ValidatorContext {
  readonly logger: Logger
  /** The validator cannot go on; called at most a few times, the first one counts. */
  readonly onFatal: (error: unknown) => void
}
