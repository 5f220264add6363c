import { join } from 'node:path'
import { Archive } from './archive.ts'
import { Calls } from './calls.ts'
import { DescriptionFile } from './description-file.ts'
import { Chains } from './evm/chains.ts'
import { Indexer } from './index/indexer.ts'
import { Search } from './index/search.ts'
import { Segments } from './index/segments.ts'
import { Submissions } from './index/submissions.ts'
import { Server } from './server.ts'
import { Testnet } from './testnet.ts'

/** Options of {@link RpcNode}. */
export interface RpcNodeOptions {
  /** The JSON file with the `TestnetDescription`. It may appear later, and it may change. */
  readonly descriptionFile: string
  /** The folder of the index, the archive and the chains. It is created if it is missing. */
  readonly dataFolder: string
  readonly host: string
  /** Port 0 takes a free one. */
  readonly port: number
  readonly log: (line: string) => void
}

const TICK_MS = 250

/**
 * The lasting address of a testnet: it forwards clients' calls to the validators, follows and
 * indexes their blocks, and serves the testnet's page and its Ethereum chains.
 */
export class RpcNode {
  readonly #segments: Segments
  readonly #indexer: Indexer
  readonly #testnet: Testnet
  readonly #chains: Chains
  readonly #server: Server
  readonly #tick: () => void
  #timer: NodeJS.Timeout | undefined

  private constructor({ descriptionFile, dataFolder, log }: RpcNodeOptions, segments: Segments) {
    const file = new DescriptionFile(descriptionFile, log)
    const archive = new Archive(join(dataFolder, 'networks'), log)
    const submissions = new Submissions()
    const indexer = new Indexer(segments, { archive, submissions, log })
    const chains = new Chains(join(dataFolder, 'evm'), archive, log)
    const testnet = new Testnet(archive, indexer, chains)
    const search = new Search(segments, { archive, submissions, indexer, testnet })
    const calls = new Calls({ testnet, archive, submissions, search })
    this.#segments = segments
    this.#indexer = indexer
    this.#testnet = testnet
    this.#chains = chains
    this.#server = new Server({ testnet, calls, search, chains, log })
    this.#tick = () => {
      testnet.tick(file.read())
      for (const network of testnet.networks) archive.learnFrom(network)
      indexer.tick(testnet.networks)
      chains.tick(testnet.networks, testnet.serving)
    }
  }

  /**
   * Opens the data folder and binds the port.
   * @throws RpcError or FolderInUseError if another process has one of them.
   */
  static async start(options: RpcNodeOptions): Promise<RpcNode> {
    const node = new RpcNode(options, await Segments.open(join(options.dataFolder, 'index')))
    await node.#server.listen(options.host, options.port)
    node.#tick()
    node.#timer = setInterval(node.#tick, TICK_MS)
    return node
  }

  /** The port on which it listens. */
  get port(): number {
    return this.#server.port
  }

  /** The generation before which its Ethereum chains lack no block; 0 while that is unknown. */
  get generation(): number {
    return this.#chains.generation
  }

  /** Closes all connections, and writes what the index still holds in memory. */
  async stop(): Promise<void> {
    clearInterval(this.#timer)
    this.#server.stop()
    this.#testnet.stop()
    await Promise.all([this.#indexer.stop(), this.#chains.stop()])
    await this.#segments.close()
  }
}
