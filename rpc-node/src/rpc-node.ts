import { join } from 'node:path'
import { assertFolderFormat, markFolderFormat } from '@shardnet/node/config'
import { LinkSurvey, UNREACHABLE_AFTER_MS, excludeLoopback } from '@shardnet/node/observe'
import type { Seat } from '@shardnet/protocol/wire'
import { Archive } from './archive.ts'
import { Calls } from './calls.ts'
import { Core } from './core.ts'
import { advanceDataMark, MARK_EVERY_MS } from './data-mark.ts'
import { DescriptionFile } from './description-file.ts'
import type { DataMark, RpcNodeReport } from './description.ts'
import { type ChainThread, startChainThreads } from './evm/chain-thread.ts'
import { Pauses } from './follow/pauses.ts'
import { processClock } from './host/clock.ts'
import { createLevelDisk } from './host/level-disk.ts'
import { createValidatorsPort } from './host/validators.ts'
import { Segments } from './index/segments.ts'
import { renderMetrics } from './metrics.ts'
import { type Ports, TICK_MS } from './ports.ts'
import { Server } from './server.ts'
import { Testnet } from './testnet.ts'

/** Options of {@link RpcNode}. */
export interface RpcNodeOptions {
  /** The JSON file with the `TestnetDescription`. It may appear later, and it may change. */
  readonly descriptionFile: string
  /** The folder of the index, the archive and the chains. It is created if it is missing. */
  readonly dataFolder: string
  readonly host: string
  /** The port to listen on; 0 takes a free one. */
  readonly port: number
  readonly log: (line: string) => void
}

/** The format of the data folder: of the index, the archive and the histories of the chains. */
const FOLDER_FORMAT = 1

type Machine = Pick<Ports, 'clock' | 'disk'>

/**
 * The server behind a testnet's stable URL. It forwards clients' calls to the validators, follows
 * and indexes their blocks, and serves the testnet's page and its Ethereum chains.
 */
export class RpcNode {
  readonly #core: Core<ChainThread>
  readonly #server: Server
  readonly #tick: () => void
  readonly #timers: NodeJS.Timeout[] = []
  #mark: DataMark | undefined
  /** The number of the serving generation, once the Ethereum chains have been given its genesis. */
  #serving: number | null = null
  #survey: { readonly networkId: string; readonly links: LinkSurvey } | null = null

  private constructor(options: RpcNodeOptions, machine: Machine, segments: Segments) {
    const { descriptionFile, dataFolder, log } = options
    const file = new DescriptionFile(descriptionFile, log)
    const archive = new Archive(join(dataFolder, 'networks'), log)
    const pauses = new Pauses(archive)
    const core: Core<ChainThread> = new Core(segments, {
      ...machine,
      validators: createValidatorsPort(),
      archive,
      log,
      startChains: (parameters) => startChainThreads(parameters, dataFolder, log),
      onBlock: (network, event, confirmedAtMs) => {
        testnet.onBlock(network, event, confirmedAtMs)
        pauses.onBlock(network.id, event)
        // Clients wait for the switch, so it does not wait for the timer.
        if (network === networks.successor && network.hasBlocks) queueMicrotask(this.#tick)
      },
      problemOf: (networkId, shard) => testnet.problemOf(networkId, shard),
    })
    const { networks, submissions, search, chains } = core
    const testnet: Testnet = new Testnet(networks, chains)
    const calls = new Calls({ networks, archive, submissions, search })
    this.#core = core
    const report = () => this.report()
    const metrics = () =>
      renderMetrics(chains.rows(), core.indexer.missed, pauses.lengthMsBefore(networks.serving?.id))
    this.#server = new Server({ testnet, calls, search, chains, report, metrics, log })
    this.#tick = () => {
      const description = file.read()
      core.tick(description)
      testnet.tick(description)
      const { serving } = networks
      this.#serving = serving && archive.get(serving.id) ? serving.description.generation : null
      for (const network of networks.all)
        archive.updateFromNetwork(network, network === networks.successor)
    }
  }

  /**
   * Opens the data folder and binds the port.
   * @throws RpcError or StoreError if another process has one of them.
   * @throws ConfigError if the data folder has an unknown format.
   */
  static async start(options: RpcNodeOptions): Promise<RpcNode> {
    const { dataFolder, log } = options
    await assertFolderFormat(dataFolder, FOLDER_FORMAT)
    await markFolderFormat(dataFolder, FOLDER_FORMAT, log)
    const disk = createLevelDisk(dataFolder, { compression: false, cacheSize: 2 ** 20 })
    const machine = { clock: processClock, disk }
    const node = new RpcNode(options, machine, await Segments.open({ ...machine, log }))
    await node.#advanceMark(options)
    await node.#server.listen(options.host, options.port)
    node.#tick()
    node.#timers.push(
      setInterval(node.#tick, TICK_MS),
      setInterval(() => void node.#advanceMark(options), MARK_EVERY_MS),
    )
    return node
  }

  /** A failure is only logged, so that the RPC node serves on a full disk too. */
  async #advanceMark({ dataFolder, log }: RpcNodeOptions): Promise<void> {
    try {
      this.#mark = await advanceDataMark(dataFolder)
    } catch (error) {
      log(`The mark of the data folder cannot be written: ${String(error)}`)
    }
  }

  /** The port on which the RPC node listens. */
  get port(): number {
    return this.#server.port
  }

  /** Builds the status report for the supervisor or operator. */
  report(): RpcNodeReport {
    const { networks, chains, generation } = this.#core
    return {
      serving: this.#serving,
      generation,
      isFollowing: networks.serving?.isFollowed !== false,
      unreachable: this.#listUnreachable(),
      ...(this.#mark && { data: this.#mark }),
      chains: chains.rows().map(({ index, failure, gap }) => ({ index, failure, gap })),
    }
  }

  #listUnreachable(): RpcNodeReport['unreachable'] {
    const { networks } = this.#core
    if (networks.serving === undefined) return []
    const { networkId, shards, validatorsPerShard } = networks.serving.description
    if (this.#survey?.networkId !== networkId) {
      const findAddress = (id: Seat) => excludeLoopback(networks.serving?.addressOf(id) ?? null)
      const links = new LinkSurvey({ shards, validatorsPerShard, findAddress }, 0)
      this.#survey = { networkId, links }
    }
    return this.#survey.links
      .read()
      .flatMap(({ forMs, ...peer }) => (forMs < UNREACHABLE_AFTER_MS ? [] : [peer]))
  }

  /** Closes all connections, and flushes the index to disk. */
  async stop(): Promise<void> {
    for (const timer of this.#timers) clearInterval(timer)
    this.#server.stop()
    await this.#core.stop()
  }
}
