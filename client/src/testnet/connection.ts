import { bytesOfHex, decodeWith, type Hash } from '@shardnet/protocol/primitives'
import { readEpochLink, type Trust } from '@shardnet/protocol/wire'
import type { Genesis } from '../genesis/genesis-document.ts'
import { hasConfigurations } from '../genesis/network-id.ts'
import { createTrust, type GenesisTrust, provesLedgerHandover } from '../proofs/commit-proof.ts'
import {
  fetchGenesis,
  followConfigurations,
  fetchPredecessorConfigurations,
} from '../proofs/light-client.ts'
import { RpcCallError, RpcClient } from '../rpc/rpc-client.ts'
import type { RpcReply } from '../rpc/rpc-methods.ts'
import { createPortableTrust } from '../trust.ts'
import { raceStaggered, withAbortGrace } from '../waiting.ts'
import { ClientError } from './client-error.ts'
import { type AddressMap, Directory } from './directory.ts'
import type { ProxyClients } from './proxy.ts'
import { Network } from './network.ts'

/** Maximum size of an answer with endpoints: the largest committee with the longest addresses. */
const ENDPOINTS_BYTES_MAX = 262_144
const STAGGER_MS = 1_000
const DENIED = 'access is denied: check the user and token of the URL, and the option headers'
const NO_SERVER = 'no validator is ready behind this URL'
const STATUS_HINTS: Readonly<Record<number, string>> = {
  401: DENIED,
  403: DENIED,
  413: 'a proxy finds the request too large',
  502: NO_SERVER,
  503: NO_SERVER,
  504: NO_SERVER,
}

type Endpoints = RpcReply<'shardnet_getEndpoints'>

/** The validated options of `connect`. */
export interface ConnectionOptions {
  readonly urls: readonly string[]
  readonly networkId: Hash | null
  readonly mapAddress: AddressMap | undefined
  readonly fetch: typeof fetch | undefined
  readonly proxyClients: ProxyClients
  readonly bls: Pick<Trust, 'verifyAggregate'> | undefined
}

/**
 * Tracks the network that currently serves a testnet. It switches to a successor only when the
 * present network has certified the handover.
 */
export class Connection {
  readonly #options: ConnectionOptions
  readonly #predecessors = new Set<string>()
  /** The caller's URLs that have answered as an RPC node. */
  readonly #rpcNodes = new Set<string>()
  #network: Network

  private constructor(options: ConnectionOptions, genesis: Genesis) {
    this.#options = options
    this.#network = this.#createNetwork(genesis)
  }

  /**
   * Connects through the first URL that supplies the network's genesis.
   * @throws ClientError when no URL leads to the network.
   */
  static async open(options: ConnectionOptions, parent: AbortSignal): Promise<Connection> {
    try {
      const limits = { signal: parent, staggerMs: STAGGER_MS }
      return await raceStaggered(options.urls, limits, async (url, signal) => {
        const client = options.proxyClients.createClient(url)
        const reply = await fetchEndpoints(client, 0, signal)
        const networkId = options.networkId ?? (reply.networkId as Hash)
        if (reply.networkId !== networkId) throw wrongNetworkError(originOf(url), reply, networkId)
        const found = await fetchGenesis(networkId, { client, signal })
        if (found.kind === 'invalid') {
          const code = found.code === 'wrongGenesis' ? 'wrongNetwork' : 'unreachable'
          throw new ClientError(code, `${originOf(url)}: ${found.reason}`)
        }
        const connection = new Connection(options, found.genesis)
        connection.#noteRpcNode(url, reply)
        connection.network.directory.recordEndpoints(url, 0, reply)
        return connection
      })
    } catch (error) {
      throw error instanceof AggregateError ? connectFailedError(options.urls, error) : error
    }
  }

  get network(): Network {
    return this.#network
  }

  get proxyClients(): ProxyClients {
    return this.#options.proxyClients
  }

  /**
   * Returns, for each RPC node among the caller's URLs, a function that creates its client for a
   * network id.
   */
  rpcNodes(): ((networkId: string) => RpcClient)[] {
    return [...this.#rpcNodes].map((url) => (networkId) => this.#createClient(url, networkId))
  }

  /**
   * Creates the trust anchor that verifies a network's certificates, with the caller's BLS
   * implementation if there is one.
   */
  buildTrust(genesis: Genesis): GenesisTrust {
    const { bls } = this.#options
    return bls ? createTrust(genesis, bls) : createPortableTrust(genesis)
  }

  /** Whether this client has followed the network with this id to its successor. */
  hasFollowed(networkId: string): boolean {
    return this.#predecessors.has(networkId)
  }

  /**
   * Asks some validators for the addresses of a shard's validators, and whether there is a newer
   * configuration or a successor.
   * @returns for each validator asked, whether its answer was usable.
   */
  refreshEndpoints(network: Network, shard: number, signal: AbortSignal): Promise<boolean>[] {
    network.lookedAtMs.set(shard, performance.now())
    return network.directory.listDiscoveryUrls().map(async (url) => {
      try {
        const client = this.#createClient(url, network.id)
        const reply = await fetchEndpoints(client, shard, signal)
        this.#noteRpcNode(url, reply)
        if (reply.networkId !== network.id)
          return await this.#switchToSuccessor(network, url, reply, signal)
        network.directory.recordEndpoints(url, shard, reply)
        if (!hasConfigurations(network.genesis)) return true
        const problem = await followConfigurations(
          network.trust,
          { client, signal },
          reply.newestConfiguration,
        )
        if (problem !== null) return false
        network.followedAtMs = performance.now()
        return true
      } catch (error) {
        if (signal.aborted) return false
        if (!(error instanceof RpcCallError)) throw error
        network.directory.recordFailure(url)
        return false
      }
    })
  }

  /**
   * Switches the client to a successor network. The proof of the handover is verified first, so
   * nobody makes us download a genesis of their choice.
   */
  async #switchToSuccessor(
    old: Network,
    url: string,
    reply: Endpoints,
    signal: AbortSignal,
  ): Promise<boolean> {
    if (old !== this.#network || reply.succession === null) return false
    const link = decodeWith(bytesOfHex(reply.succession), readEpochLink)
    if (link.kind === 'malformed') return false
    const { executed, configuration } = link.value.header
    const { drain } = executed.roots
    const client = this.#createClient(url, reply.networkId)
    if (
      (await fetchPredecessorConfigurations(old.trust, { client, signal }, configuration)) !== null
    )
      return false
    if (drain === undefined || !provesLedgerHandover(link.value, reply.networkId, old.trust))
      return false
    const found = await fetchGenesis(drain.successor, { client, signal })
    if (found.kind === 'invalid' || old !== this.#network) return false
    this.#network = this.#createNetwork(found.genesis, [url, ...old.directory.entryPoints()])
    this.#predecessors.add(old.id)
    old.decidedAttempt = drain.attempt
    old.handedOver.abort()
    return true
  }

  #createNetwork(genesis: Genesis, entryPoints: readonly string[] = []): Network {
    const { urls, mapAddress } = this.#options
    const trust = this.buildTrust(genesis)
    return new Network(genesis, trust, {
      directory: new Directory([...new Set([...entryPoints, ...urls])], mapAddress),
      clientOf: (url) => this.#createClient(url, trust.networkId),
    })
  }

  #noteRpcNode(url: string, { shard }: Endpoints): void {
    if (shard === null && this.#options.urls.includes(url)) this.#rpcNodes.add(url)
  }

  /**
   * Creates the client for a URL. An RPC node serves several networks of a testnet, so its URL gets
   * the network id.
   */
  #createClient(url: string, networkId: string): RpcClient {
    const { urls, proxyClients, fetch } = this.#options
    if (!urls.includes(url)) return new RpcClient(url, { fetch })
    if (!this.#rpcNodes.has(url)) return proxyClients.createClient(url)
    const named = new URL(url)
    named.searchParams.set('network', networkId)
    return proxyClients.createClient(named.href)
  }
}

/** Returns scheme, host and port, which a message may show. The rest of a URL may be secret. */
function originOf(url: string): string {
  return new URL(url).origin
}

function fetchEndpoints(client: RpcClient, shard: number, signal: AbortSignal): Promise<Endpoints> {
  const answerBytesMax = ENDPOINTS_BYTES_MAX
  return withAbortGrace(signal, (late) =>
    client.call('shardnet_getEndpoints', { shard }, { signal: late, answerBytesMax }),
  )
}

function wrongNetworkError(
  origin: string,
  { networkId, succession }: Endpoints,
  expected: string,
): ClientError {
  const hint =
    succession === null ? '' : '; it says that it results from a resharding, which changes the id'
  return new ClientError(
    'wrongNetwork',
    `${origin}: belongs to the network ${networkId}, not ${expected}${hint}`,
  )
}

function connectFailedError(urls: readonly string[], cause: AggregateError): ClientError {
  const errors: readonly unknown[] = cause.errors
  const lines = errors.map((error, index) => {
    if (error instanceof ClientError) return error.message
    if (!(error instanceof RpcCallError)) throw error
    const { failure } = error
    if (failure.kind === 'unreachable' || failure.kind === 'timeout') return error.message
    const hint = failure.kind === 'http' ? STATUS_HINTS[failure.status] : undefined
    if (hint !== undefined) return `${error.message}, ${hint}`
    const status = failure.kind === 'http' ? ` (HTTP ${failure.status})` : ''
    return `${originOf(urls[index] ?? '')}: does not answer as a validator of this version does${status}`
  })
  const isOther = errors.some(
    (error) => error instanceof ClientError && error.code === 'wrongNetwork',
  )
  return new ClientError(isOther ? 'wrongNetwork' : 'unreachable', lines.join('\n'), { cause })
}
