/**
 * Connects the parts of the host into one validator, and starts and stops them in order.
 * `run-validator.ts` calls it, for a process of its own or for a seat in a dense one
 * (`process-resources.ts`).
 *
 * A validator has two parts, because its shard can change while its peers have to stay connected.
 * `Validator` owns the parts that do not depend on a chain, such as the identity, peer network, RPC
 * server, signature checks and metrics. `shard-host.ts` owns the log, the ledger and the runtime of
 * one seat, and gives the runtime its ports (`runtime-ports.ts`). It connects the runtime to the
 * relay, the snapshots and the disk guard, through `relay-host.ts`, `snapshot-host.ts` and
 * `disk-host.ts`.
 *
 * No transaction or message passes through this class. Frames of peers reach the shard host through
 * `peer-frames.ts` and `shard-frames.ts`, calls of clients through `local-api.ts`, and scrapes
 * through `validator-metrics.ts`.
 *
 * A fetched state is never swapped into a running runtime. It is written to the disk, and a new
 * shard host continues from there, as after a crash. For a move to a new seat or a standby
 * (`snapshot/standby.ts`), only the shard host is replaced, and `held-frames.ts` keeps recent
 * frames that arrive before the state does. A standby's early copy is durable too, but its ledger
 * is handed on in memory. After fetching a state for another reason, the whole validator is opened
 * again, so that the old ledger is freed before the next is read.
 *
 * `run-validator.ts` records a `HaltError` in a file that prevents a restart (`halt-file.ts`).
 */
import type { Logger } from 'pino'
import { computeStallTimeoutMs } from '@shardnet/client/genesis'
import manifest from '../../../package.json' with { type: 'json' }
import type { NodeSetup } from '../../config/node-setup.ts'
import type { AddressBook } from '../../config/node-config.ts'
import { createPeerSigner } from '../crypto/peer-signatures.ts'
import { CommitteeCalls } from '../rpc/committee-calls.ts'
import { FaultApi } from '../admin/fault-api.ts'
import { Membership } from '../membership/membership.ts'
import { parseHostPort } from '../network/peer-address.ts'
import { createPeerNetworking, routeFrames, type FramePorts } from './peer-frames.ts'
import type { ProcessResources } from './process-resources.ts'
import type { ProcessServices } from './process-services.ts'
import { DataExport } from '../rpc/data-export.ts'
import { RpcServer } from '../rpc/rpc-server.ts'
import { ShardHost } from './shard-host.ts'
import { activeSignatureKernel } from '../crypto/kernel.ts'
import { ValidatorMetrics } from './validator-metrics.ts'
import { describeWaitReason } from './wait-reason.ts'

/**
 * The logger, resources and failure handler that the surrounding program gives a {@link Validator}.
 */
export interface ValidatorContext {
  readonly logger: Logger
  readonly resources: ProcessResources
  /** Is called when the validator cannot go on. Only the first call counts. */
  readonly onFatal: (error: unknown) => void
}

/** A validator, which is started once and stopped once. */
export class Validator {
  readonly #setup: NodeSetup
  readonly #services: ProcessServices
  readonly #faults: FaultApi
  readonly #rpc: RpcServer
  readonly #committee: CommitteeCalls
  readonly #useFrames: (ports: FramePorts) => void
  readonly #joined = Promise.withResolvers<void>()
  #shard: ShardHost
  /** Settles when no runtime is being replaced. */
  #replacing = Promise.resolve()
  #isRunning = false
  #isAbandoned = false

  private constructor(
    setup: NodeSetup,
    services: ProcessServices,
    faults: FaultApi,
    shard: ShardHost,
  ) {
    const { config } = setup
    this.#setup = setup
    this.#services = services
    this.#faults = faults
    this.#shard = shard
    // The process reaches the shard in three ways: frames of peers, calls of clients, and scrapes.
    this.#useFrames = routeFrames(services, setup, shard.frames)
    const { peers, entryPoints, keys } = setup
    this.#committee = new CommitteeCalls(
      { peers, entryPoints },
      createPeerSigner(keys.peerSeed.reveal()),
    )
    this.#rpc = new RpcServer({
      api: shard.api,
      committee: this.#committee,
      corsOrigins: config.corsOrigins,
      metrics: services.metrics.metrics,
      listen: parseHostPort(config.listen.http),
      limits: { connectionsMax: config.limits.clientConnectionsMax },
      data: config.admin && new DataExport(config.dataDirectory, config.admin.tokenHashes.data),
      onError: (error) => services.logger.error({ err: error }, 'a client could not be served'),
    })
    services.metrics.watch(services)
    services.metrics.watchShard(shard.watched)
  }

  /**
   * Creates a validator, and opens its data folder.
   * @throws LogError, StateFolderError or ConfigError, each with one sentence for the operator.
   */
  static async open(setup: NodeSetup, context: ValidatorContext): Promise<Validator> {
    const { resources } = context
    const faults = await FaultApi.open(setup, context.logger, resources.pause)
    const peers = createPeerNetworking(setup, faults.shaper, resources.createTransport)
    faults.pings = peers.pings
    const membership = await Membership.load(setup, { ...peers, onFatal: context.onFatal })
    const metrics = new ValidatorMetrics(setup, resources.use)
    const services: ProcessServices = {
      ...context,
      ...peers,
      membership,
      identity: buildIdentity(setup),
      shaper: faults.shaper,
      metrics,
      signatures: resources.openSignatures({
        onAnswered: (seconds) => metrics.onSignaturesAnswered(seconds),
        onLanesOff: (defect) =>
          context.logger.error(
            { defect, kernel: activeSignatureKernel().name },
            'the vector arithmetic of the signature kernel is wrong and was switched off; please report it',
          ),
      }),
    }
    try {
      return new Validator(setup, services, faults, await ShardHost.open(setup, services))
    } catch (error) {
      metrics.close()
      throw error
    }
  }

  /** The addresses at which clients and peers reach the validator, each as `host:port`. */
  get addresses(): { readonly http: string; readonly p2p: string } {
    const { address } = this.#rpc
    const { host, port } = this.#services.network.listenAddress
    return { http: `${address.host}:${address.port}`, p2p: `${host}:${port}` }
  }

  /** Resolves when a snapshot from peers is durable: stop this validator, and start a new one. */
  get joined(): Promise<void> {
    return this.#joined.promise
  }

  /**
   * Describes the event that the running validator waits for, as a clause; null while it is ready
   * and commits.
   */
  waitsFor(): string | null {
    const status = this.#shard.api.status()
    const limitMs = computeStallTimeoutMs(status.timeoutMs, this.#setup.genesis.validatorsPerShard)
    return describeWaitReason(status, status.quietMs > limitMs, this.#services.network)
  }

  updateAddressBook(book: AddressBook): void {
    const { membership } = this.#services
    this.#committee.book = book
    if (membership !== null) membership.fetcher.peers = book.peers
    if (this.#isRunning) this.#services.finder.updateAddressBook(book.peers)
  }

  /**
   * Pauses or resumes the RPC server. While it is paused, clients can connect, but get no answer.
   */
  pauseClients(isPaused: boolean): void {
    this.#rpc.setPaused(isPaused)
  }

  /** Leaves the data folder as `kill -9` would now: `stop` then only frees ports and files. */
  abandonFiles(): void {
    this.#isAbandoned = true
    this.#shard.abandonFiles()
  }

  /** Shuts down in order. `kill -9` is as safe; this only makes the next start quicker. */
  async stop(): Promise<void> {
    const { network, finder, signatures, metrics } = this.#services
    this.#isRunning = false
    await this.#replacing
    await this.#services.membership?.leave()
    this.#shard.stopIntake()
    finder.stop()
    await this.#rpc.stop()
    await this.#faults.stop()
    this.#shard.stopConsensus()
    await network.stop()
    await this.#shard.close()
    await signatures.close()
    metrics.close()
  }

  /**
   * Executes the blocks in the log, joins the network and serves clients.
   * @param awaitPeers is awaited with the p2p port bound, before it joins the network.
   * @throws LogError, NetworkError, RpcError or AdminError, with one sentence for the operator.
   */
  async start(awaitPeers: () => Promise<unknown>): Promise<void> {
    const { network, finder } = this.#services
    await this.#services.membership?.open()
    await this.#shard.catchUp()
    await network.start(awaitPeers)
    finder.start(this.#setup.peers)
    this.#isRunning = true
    this.#startShard()
    await this.#rpc.start()
    await this.#faults.start()
  }

  #startShard(): void {
    const { membership } = this.#services
    membership?.seat(this.#shard.seated)
    if (membership?.isNewcomer(this.#shard.seated) === true) this.#shard.stopConsensus()
    else this.#shard.start()
    void this.#shard.ended.then(() => this.#onEnded())
    this.#useFrames(this.#shard.frames)
    membership?.start()
  }

  #onEnded(): void {
    // Its ledger may be large, and must be gone before the next one is read.
    if (!this.#shard.isStandby && !this.#shard.isMoving) this.#joined.resolve()
    else if (this.#isRunning) this.#replacing = this.#replaceShard().catch(this.#services.onFatal)
  }

  /** Replaces the shard host with a new one, which continues from the disk as after a crash. */
  async #replaceShard(): Promise<void> {
    this.#shard.stopIntake()
    await this.#services.membership?.leave()
    await this.#shard.close()
    this.#shard = await ShardHost.open(this.#setup, this.#services, this.#shard)
    if (this.#isAbandoned) return this.#shard.abandonFiles()
    this.#services.metrics.watchShard(this.#shard.watched)
    await this.#shard.catchUp()
    this.#startShard()
    this.#rpc.use(this.#shard.api)
  }
}

function buildIdentity({ config, genesis, networkId }: NodeSetup): ProcessServices['identity'] {
  const { shards, validatorsPerShard } = genesis
  const id = { shard: config.shard, validator: config.validator }
  return { networkId, id, shards, validatorsPerShard, softwareVersion: manifest.version }
}
