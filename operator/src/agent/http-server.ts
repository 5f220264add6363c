/** An agent's open port. It changes nothing, and leads to nothing of the program but metrics. */
import { LinkSurvey } from '@shardnet/node/observe'
import { readBody } from '@shardnet/node/read-body'
import { createServer, type IncomingMessage, type Server } from 'node:http'
import { z } from 'zod'
import { errorMessage } from '../common/error-message.ts'
import { fetchText } from '../common/fetch-text.ts'
import { METRICS_PODS } from '../objects/labels.ts'
import type { AgentParts } from './agent-parts.ts'
import { createAgentMetrics } from './metrics.ts'
import { buildStatus, explainNotReady } from './status.ts'

type Reply = readonly [status: number, body: string]

const CALL_BYTES_MAX = 4_096
const REQUEST_MS_MAX = 10_000
const CONNECTIONS_MAX = 256
const REQUESTS_PER_CONNECTION_MAX = 100
const Call = z.object({ id: z.union([z.int(), z.string()]), method: z.literal('shardnet_status') })

/** Creates the server of probes, status and metrics. */
export function createHttpServer(parts: AgentParts): Server {
  const { place, agents } = parts
  const render = createAgentMetrics(parts)
  const findAddress = ({ validator }: { readonly validator: number }) =>
    validator === place.validator ? null : (agents[validator]?.findAddress() ?? null)
  const network = { shards: 1, validatorsPerShard: agents.length, findAddress }
  const survey = new LinkSurvey(network, place.validator)
  let scrape: Promise<string> | undefined
  const answer = async (request: IncomingMessage): Promise<Reply> => {
    if (request.method === 'POST')
      return answerCall(request, () => buildStatus(parts, survey.read()))
    switch (request.url ?? '') {
      case '/livez':
        return [200, 'ok']
      case '/readyz': {
        const reason = explainNotReady(parts)
        return reason === null ? [200, 'ok'] : [503, reason]
      }
      case '/metrics':
        return [200, await render()]
      case METRICS_PODS.program.path:
        // Callers share one scrape, so that they cannot load the measured program.
        scrape ??= fetchProgramMetrics(parts).finally(() => (scrape = undefined))
        return [200, await scrape]
      default:
        return [404, 'not found']
    }
  }
  const server = createServer({ requestTimeout: REQUEST_MS_MAX }, (request, response) => {
    const type = request.method === 'POST' ? 'application/json' : 'text/plain; version=0.0.4'
    void answer(request)
      .catch((error: unknown): Reply => [503, errorMessage(error)])
      .then(([status, body]) => response.writeHead(status, { 'content-type': type }).end(body))
  })
  server.maxConnections = CONNECTIONS_MAX
  server.maxRequestsPerSocket = REQUESTS_PER_CONNECTION_MAX
  return server.setTimeout(2 * REQUEST_MS_MAX)
}

async function answerCall(request: IncomingMessage, readStatus: () => object): Promise<Reply> {
  const body = await readBody(request, CALL_BYTES_MAX)
  const call = body.kind === 'body' ? Call.safeParse(JSON.parse(body.bytes.toString())).data : null
  const message = 'the agent of a program answers only shardnet_status'
  const answer = call
    ? { id: call.id, result: readStatus() }
    : { id: null, error: { code: -32_601, message } }
  return [200, JSON.stringify({ jsonrpc: '2.0', ...answer })]
}

async function fetchProgramMetrics({ place: { config, validator, loopback } }: AgentParts) {
  const { metrics, ports } = config.program
  if (metrics === undefined) return ''
  const port = metrics.port + ports.step * validator
  const target = { host: loopback, port, path: metrics.path ?? '/metrics' }
  return fetchText(target, AbortSignal.timeout(REQUEST_MS_MAX))
}
