import type { IncomingMessage, Server as HttpServer, ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import {
  answerRpc,
  CachedValue,
  Connections,
  createHttpServer,
  FairScheduler,
  errorResult,
  type HttpClient,
  resolveRpcLimits,
  listen,
  MESSAGE_MS,
  readRequestPath,
  rpcErrorCode,
  sendText,
  serveRpcRoute,
} from '@shardnet/node/rpc'
import type { Caller, Calls } from './calls.ts'
import type { RpcNodeReport } from './description.ts'
import { findEthereumTransaction } from './evm/calls/follow.ts'
import type { ChainThread } from './evm/chain-thread.ts'
import type { Chains } from './evm/chains.ts'
import { parseChainPath, EvmRoutes } from './evm/routes.ts'
import type { Search } from './index/search.ts'
import { loadPageFiles } from './page/files.ts'
import { SearchTurns } from './search-turns.ts'
import type { Testnet } from './testnet.ts'
import type { SearchResult } from './views.ts'

interface ServerParts {
  readonly testnet: Testnet
  readonly calls: Calls
  readonly search: Search
  readonly chains: Chains<ChainThread>
  readonly report: () => RpcNodeReport
  readonly metrics: () => Promise<string>
  readonly log: (line: string) => void
}

/**
 * The validator's limits, with more connections for HTTP, because Ethereum's clients open one for
 * each call under way. The chains' WebSockets have a bound of their own.
 */
const LIMITS = resolveRpcLimits({
  connectionsMax: 4_096,
  subscribersMax: 0,
  streamsMax: 0,
  bufferBytesMax: 64 * 2 ** 20,
})
/**
 * The share of the main thread's time for all clients' requests. The rest is for following the
 * testnet's blocks.
 */
const CLIENTS = { share: { least: 0.6, most: 0.6 }, burstMs: 200 }
const JSON_TYPE = 'application/json'
const METRICS_TYPE = 'text/plain; version=0.0.4; charset=utf-8'
const NO_SUCH_ID = 'No transaction, deal or account with this id is known: check its digits.'
const PAGE_POLICY = "default-src 'self'; base-uri 'none'; form-action 'self'"

/**
 * The RPC node's HTTP server: JSON-RPC, the page with its data, and probes. No route changes
 * anything.
 */
export class Server {
  readonly #parts: ServerParts
  readonly #turns = new FairScheduler(CLIENTS)
  readonly #connections = new Connections(LIMITS, this.#turns, (socket) => socket.destroy())
  readonly #http: HttpServer = createHttpServer(LIMITS, this.#connections)
  readonly #searches = new SearchTurns()
  readonly #files = loadPageFiles()
  readonly #evm: EvmRoutes
  readonly #overview: CachedValue<Buffer>
  readonly #metrics = new CachedValue(() => this.#parts.metrics())

  constructor(parts: ServerParts) {
    this.#parts = parts
    this.#overview = new CachedValue(() => Buffer.from(JSON.stringify(parts.testnet.overview())))
    this.#http.on('request', (request, response) => this.#onRequest(request, response))
    this.#evm = new EvmRoutes(parts.chains)
    // Java's HTTP client offers an upgrade to HTTP/2 with each POST, which has to be ignored.
    const shouldUpgradeCallback = ({ headers }: IncomingMessage) =>
      headers.upgrade?.toLowerCase() === 'websocket'
    Object.assign(this.#http, { shouldUpgradeCallback })
    this.#http.on('upgrade', (request, _socket, head) => {
      void this.#evm.upgrade(request, () => this.#connections.onUpgrade(request.socket, head))
    })
  }

  get port(): number {
    // Only a server on a pipe has another kind of address.
    return (this.#http.address() as AddressInfo).port
  }

  /**
   * Binds the port and starts to listen.
   * @throws RpcError when the port cannot be bound.
   */
  listen(host: string, port: number): Promise<void> {
    return listen(this.#http, host, port)
  }

  stop(): void {
    this.#parts.calls.stop()
    this.#evm.stop()
    this.#http.close()
    this.#http.closeAllConnections()
    this.#connections.stop()
  }

  #onRequest(request: IncomingMessage, response: ServerResponse): void {
    const client = this.#connections.onRequest(request.socket, response)
    // A connection may have one request at a time, which bounds its memory.
    if (client === null) return void request.socket.destroy()
    this.#turns
      .run(
        client,
        () => (client.isOpen ? this.#serve(client, request, response) : undefined),
        MESSAGE_MS,
      )
      .catch((error: unknown) => {
        this.#logFailure(error)
        request.socket.destroy()
      })
  }

  async #serve(client: HttpClient, request: IncomingMessage, response: ServerResponse) {
    const { testnet } = this.#parts
    const path = readRequestPath(request)
    const chain = parseChainPath(path)
    if (chain !== null) return this.#evm.serve(chain, client, [request, response])
    const query = new URLSearchParams(request.url?.slice(path.length))
    if (request.method !== 'GET' && request.method !== 'HEAD') {
      if (path !== '/') return sendText(response, 404, 'not found; POST / speaks JSON-RPC 2.0\n')
      const answer = (body: Uint8Array) => this.#answer(client, query, body)
      const route = { answer, limits: LIMITS, corsOrigins: testnet.corsOrigins }
      return serveRpcRoute(route, request, response)
    }
    if (path === '/livez' || path === '/readyz') return sendText(response, 200, 'ok\n')
    if (path === '/metrics') return sendText(response, 200, await this.#metrics.get(), METRICS_TYPE)
    if (path === '/api/report')
      return sendText(response, 200, JSON.stringify(this.#parts.report()), JSON_TYPE)
    if (path === '/api/overview') {
      await testnet.refresh()
      return this.#turns.run(client, () => sendText(response, 200, this.#overview.get(), JSON_TYPE))
    }
    if (path === '/api/search') {
      const found = await this.#find(client, query)
      return sendText(response, 200, JSON.stringify(found), JSON_TYPE)
    }
    const file = this.#files.get(path)
    if (file === undefined) return sendText(response, 404, 'not found; GET / is the page\n')
    response.setHeader('content-security-policy', PAGE_POLICY)
    sendText(response, 200, file.body, file.type)
  }

  /**
   * Answers a search. Validators are asked before and after the search's turn, so that a slow
   * validator does not occupy one of the few slots for searches.
   */
  async #find(client: HttpClient, query: URLSearchParams): Promise<SearchResult | null> {
    const { testnet, search, calls } = this.#parts
    const typed = query.get('q')?.trim() ?? ''
    const caller = this.#createCaller(client, query)
    const text = caller.charged(() => calls.findFundedAddress(typed)) ?? typed
    await testnet.refresh()
    const found = query.has('ethereum')
      ? ({ kind: 'unknown', coverage: '' } as const)
      : await caller.search((charged) => search.find(text, charged))
    if (found?.kind !== 'address' && found?.kind !== 'unknown') return found
    const onChains = await this.#findOnChains(text, client)
    if (onChains?.found.length) return { kind: 'ethereum', found: onChains.found }
    if (found.kind === 'address') {
      const account = await calls.fetchBalance(found, caller)
      const mayExist = account.isSilent || account.balance !== null
      if (mayExist || found.transactions.length > 0) return { ...found, ...account }
    }
    const { coverage } = found.kind === 'unknown' ? found : search.unknown()
    const lack = found.kind === 'address' ? NO_SUCH_ID : ''
    const sentences = [lack, coverage, onChains?.coverage]
    return { kind: 'unknown', coverage: sentences.filter(Boolean).join(' ') }
  }

  /**
   * Searches the Ethereum chains for a transaction hash. Null if the text is not a hash, or the
   * testnet has no chains.
   */
  async #findOnChains(text: string, client: HttpClient) {
    const digits = /^(?:0x)?([0-9a-f]{64})$/.exec(text.trim().toLowerCase())?.[1]
    const chains = this.#parts.chains.rows()
    if (digits === undefined || chains.length === 0) return null
    return findEthereumTransaction(`0x${digits}`, {
      chains,
      shardStates: () => this.#parts.testnet.overview().shards.map(({ state }) => state),
      ask: (chain, method, params) => this.#evm.ask(chain, client, method, params),
    })
  }

  #createCaller(client: HttpClient, query: URLSearchParams): Caller {
    const shard = query.get('shard')
    return {
      client,
      networkId: query.get('network'),
      shard: shard === null ? null : /^\d{1,5}$/.test(shard) ? Number(shard) : -1,
      charged: (work) => this.#turns.timed(client, work),
      search: (work) => this.#searches.run(client, work),
      findEthereum: async (hash) =>
        (await this.#findOnChains(hash, client))?.found[0]?.outcome ?? null,
    }
  }

  #answer(client: HttpClient, query: URLSearchParams, body: Uint8Array) {
    const caller = this.#createCaller(client, query)
    const dispatch = (method: string, params: unknown) =>
      this.#parts.calls.call(method, params, caller).catch((error: unknown) => {
        this.#logFailure(error)
        return errorResult(rpcErrorCode.internal, 'internal error')
      })
    return this.#turns.run(client, () =>
      client.isOpen
        ? answerRpc(body, LIMITS.batchCallsMax, dispatch, client.batches)
        : { body: null, retryAfterMs: null },
    )
  }

  #logFailure(error: unknown): void {
    this.#parts.log(`A request failed: ${error instanceof Error ? error.stack : String(error)}`)
  }
}
