/**
 * One process that stands in for all validators of a testnet. It answers probes, status calls,
 * metrics, commit streams and the admin API's link rules in their real formats, and tells by the
 * address of a connection which validator is meant. It checks no signature and keeps no log, so it
 * shows what a large testnet costs everybody else, and nothing about its validators.
 *
 * Each shard makes a block a second (`shard-chain.ts`), which `validator.ts` reports. `POST
 * /stall` on a validator's admin port stops its shard for good. `../load` starts this program, with
 * the folder of the genesis and the number of its parts.
 */
import { loadMountedGenesis } from '@shardnet/node/cluster-book'
import { LinkRuleOrders } from '@shardnet/node/client'
import { computeNetworkId, parseGenesis } from '@shardnet/node/config'
import { chooseMetricsProfile } from '@shardnet/node/metrics'
import { buildGenesisPage } from '@shardnet/node/rpc'
import { must } from '@shardnet/protocol/primitives'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { json } from 'node:stream/consumers'
import { WebSocketServer } from 'ws'
import { numberOfAddress, PORTS, requireIsolation } from '../load/network.ts'
import { createMetricsText } from './metrics-text.ts'
import { ShardChain } from './shard-chain.ts'
import { StandInValidator } from './validator.ts'

const BLOCK_MS = 1_000
const METHOD_NOT_FOUND = -32_601

requireIsolation()
const [folder = '', parts] = process.argv.slice(2)
const genesis = parseGenesis(await loadMountedGenesis(folder, Number(parts)))
const { shards, validatorsPerShard } = genesis
const network = { networkId: computeNetworkId(genesis), shards, validatorsPerShard }
const chains: ShardChain[] = []
const validators = Array.from({ length: shards }).flatMap((_, shard) => {
  const chain = new ShardChain(shard, chains)
  chains.push(chain)
  const committee = Array.from(
    { length: validatorsPerShard },
    (__, validator) => new StandInValidator(network, { shard, validator }, chain),
  )
  const step = (): void => {
    if (chain.isStalled) return
    for (const each of committee) each.offer()
    chain.makeBlock()
    for (const each of committee) each.catchUp()
  }
  setTimeout(() => setInterval(step, BLOCK_MS), (BLOCK_MS * shard) / shards)
  return committee
})
const metricsTexts = {
  full: await createMetricsText('full'),
  lean: await createMetricsText('lean'),
  minimal: await createMetricsText('minimal'),
}

function findValidator({ socket }: IncomingMessage): StandInValidator {
  return must(validators[numberOfAddress(socket.localAddress ?? '')], 'a validator has the address')
}

interface Call {
  readonly id: number
  readonly method: string
  readonly params?: { readonly fromShard?: number }
}

function answerCall(validator: StandInValidator, { id, method, params }: Call): object {
  const { height } = validator
  const account = { height, balance: '1000000000', nonceBase: 0, nonceBitmap: '0x0', proof: null }
  const answer = (result: object) => ({ jsonrpc: '2.0', id, result })
  if (method === 'shardnet_status') return answer(validator.status())
  if (method === 'shardnet_getAccount') return answer(account)
  if (method === 'shardnet_getGenesis')
    return answer(buildGenesisPage(genesis, params?.fromShard ?? 0))
  return { jsonrpc: '2.0', id, error: { code: METHOD_NOT_FOUND, message: `no ${method} here` } }
}

async function serveClient(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const validator = findValidator(request)
  if (request.method === 'POST') {
    const body = (await json(request)) as Call | Call[]
    const answer = (call: Call) => answerCall(validator, call)
    return sendJson(response, Array.isArray(body) ? body.map(answer) : answer(body))
  }
  if (request.url?.startsWith('/metrics') !== true) return void response.end('ok\n')
  const metrics = { profile: request.url.endsWith('profile=full') ? 'full' : 'auto' } as const
  const profile = chooseMetricsProfile({ metrics, ...validator.seat }, network)
  // One process may not keep a connection open for each validator beside the streams.
  response.writeHead(200, { 'content-type': 'text/plain; version=0.0.4', connection: 'close' })
  response.end(metricsTexts[profile](validator))
}

async function serveAdmin(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { rules, chain } = findValidator(request)
  const { method, url = '' } = request
  if (url === '/stall') chain.isStalled = true
  else if (!url.startsWith('/v1/links')) response.statusCode = 404
  else if (method === 'DELETE') rules.delete(url.slice(url.lastIndexOf('/') + 1))
  else if (method === 'PUT')
    for (const { forMs = 0, ...rule } of LinkRuleOrders.parse(await json(request)).rules)
      rules.set(rule.id, { ...rule, untilMs: Date.now() + forMs })
  sendJson(response, { rules: [...rules.values()] })
}

function sendJson(response: ServerResponse, body: object): void {
  response.setHeader('content-type', 'application/json').end(JSON.stringify(body))
}

function listen(port: number, serve: typeof serveClient) {
  return createServer((request, response) => {
    serve(request, response).catch((error: unknown) => {
      console.error(error)
      response.destroy()
    })
  }).listen({ port, host: '0.0.0.0', backlog: 16_384 })
}

listen(PORTS.admin, serveAdmin)
new WebSocketServer({ server: listen(PORTS.http, serveClient) }).on(
  'connection',
  (socket, request) => findValidator(request).serveStream(socket),
)
