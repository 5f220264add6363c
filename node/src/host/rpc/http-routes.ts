import type { IncomingMessage, ServerResponse } from 'node:http'
import { KNOWN_BYTES_MAX } from '../../client/data-chunks.ts'
import { DATA_PATH } from '../../client/data-copy.ts'
import { readBody } from '../common/read-body.ts'
import type { DataExport } from './data-export.ts'
import type { RpcReply } from './json-rpc.ts'
import type { RpcLimits } from './rpc-limits.ts'
import type { ValidatorApi } from './validator-api.ts'

/** The services and settings behind the plain HTTP routes of the RPC port. */
export interface HttpParts {
  readonly api: ValidatorApi
  /** Answers the body of a JSON-RPC request. */
  readonly answer: (body: Uint8Array) => Promise<RpcReply>
  readonly data: DataExport | undefined
  readonly limits: RpcLimits
  readonly corsOrigins: readonly string[]
  /** Renders the metrics for a scrape. */
  readonly renderMetrics: (isFull: boolean) => Promise<string>
}

/**
 * The reply to a JSON-RPC request over HTTP, whose body may be encoded already, and which may have
 * its own HTTP status.
 */
interface HttpReply extends Omit<RpcReply, 'body'> {
  readonly body: string | Uint8Array | null
  readonly status?: number
}

interface RpcRouteParts extends Pick<HttpParts, 'limits' | 'corsOrigins'> {
  readonly answer: (body: Uint8Array) => Promise<HttpReply>
}

const JSON_TYPES = new Set(['application/json', 'application/json-rpc', 'application/jsonrequest'])
const PREFLIGHT_SECONDS = 600
const TEXT = 'text/plain; charset=utf-8'
const METRICS_TEXT = 'text/plain; version=0.0.4; charset=utf-8'
const USAGE = 'a shardnet validator: POST / speaks JSON-RPC 2.0; GET /livez /readyz /metrics'

type GetHandler = (
  parts: HttpParts,
  request: IncomingMessage,
  response: ServerResponse,
) => void | Promise<void>

/** The handlers of GET and HEAD, by path. */
const GET_HANDLERS = new Map<string, GetHandler>([
  ['/', (_parts, _request, response) => sendText(response, 200, `${USAGE}\n`)],
  ['/livez', (_parts, _request, response) => sendText(response, 200, 'ok\n')],
  ['/readyz', ({ api }, _request, response) => serveReadiness(api, response)],
  [
    '/metrics',
    async (parts, { url = '' }, response) => {
      const isFull = new URLSearchParams(url.split('?')[1]).get('profile') === 'full'
      sendText(response, 200, await parts.renderMetrics(isFull), METRICS_TEXT)
    },
  ],
  ['/caller', (_parts, request, response) => sendText(response, 200, `${nameCaller(request)}\n`)],
  [DATA_PATH, serveData],
])

/** The address from which a request came, before any proxy. It decides nothing here. */
function nameCaller({ headers, socket }: IncomingMessage): string {
  return String(headers['x-forwarded-for'] ?? socket.remoteAddress).replace(/,.*/, '')
}

/** Every plain HTTP request that the RPC port serves, as method and path. */
export const HTTP_ROUTES: readonly string[] = [
  'POST /',
  `POST ${DATA_PATH}`,
  ...[...GET_HANDLERS.keys()].flatMap((path) => [`GET ${path}`, `HEAD ${path}`]),
]

/** Answers one HTTP request. */
export async function serveHttp(
  parts: HttpParts,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const path = readRequestPath(request)
  const isRead = request.method === 'GET' || request.method === 'HEAD'
  if (path === '/' && !isRead) return serveRpcRoute(parts, request, response)
  if (path === DATA_PATH && request.method === 'POST') return serveData(parts, request, response)
  const serve = GET_HANDLERS.get(path)
  if (serve === undefined) return sendText(response, 404, `not found; this is ${USAGE}\n`)
  if (!isRead) return refuseMethod(response, 'GET')
  return serve(parts, request, response)
}

/**
 * Answers a request to `/` that is no GET or HEAD: JSON-RPC, or its CORS preflight. No other route
 * answers CORS, so no page of another origin reads metrics or files.
 */
export async function serveRpcRoute(
  parts: RpcRouteParts,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const isShared = isAllowedOrigin(request, parts.corsOrigins)
  if (isShared) setCorsHeaders(request, response)
  else if (isSameOrigin(request)) return sendText(response, 403, 'not among the corsOrigins\n')
  if (isShared && request.method === 'OPTIONS') return void response.writeHead(204).end()
  if (request.method === 'POST') return serveRpc(parts, request, response)
  refuseMethod(response, 'GET, POST')
}

/** Path of a request's target, without its query. */
export function readRequestPath({ url = '/' }: IncomingMessage): string {
  const end = url.indexOf('?')
  return end === -1 ? url : url.slice(0, end)
}

/** Whether the request has an `Origin` header that is among the allowed origins. */
export function isAllowedOrigin(
  { headers: { origin } }: IncomingMessage,
  allowed: readonly string[],
): boolean {
  return origin !== undefined && (allowed.includes('*') || allowed.includes(origin))
}

/**
 * Whether a browser treats the request as same-origin, and so applies no CORS. Any site can cause
 * that by resolving its own name to this machine (DNS rebinding).
 */
function isSameOrigin({ headers: { origin, host } }: IncomingMessage): boolean {
  // A page can withhold its origin by its referrer policy.
  return origin === 'null' || (origin !== undefined && URL.parse(origin)?.host === host)
}

/** Sets the CORS headers, for a preflight request and for the call itself. */
function setCorsHeaders({ headers }: IncomingMessage, response: ServerResponse): void {
  response.setHeader('access-control-allow-origin', headers.origin ?? '')
  response.setHeader('access-control-allow-methods', 'POST')
  response.setHeader('access-control-allow-headers', 'content-type')
  response.setHeader('access-control-expose-headers', 'retry-after')
  response.setHeader('access-control-max-age', PREFLIGHT_SECONDS)
  response.setHeader('vary', 'origin')
}

function serveReadiness(api: ValidatorApi, response: ServerResponse): void {
  const { notReady } = api.status()
  if (notReady === null) sendText(response, 200, 'ok\n')
  else sendText(response, 503, `${notReady}\n`)
}

async function serveData(
  { data, api }: HttpParts,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  if (data?.isAllowed(request) !== true)
    return sendText(response, 401, 'expected Authorization: Bearer TOKEN\n')
  const known = request.method === 'POST' ? await readBody(request, KNOWN_BYTES_MAX) : null
  if (known?.kind === 'gone') return
  if (known?.kind === 'tooLarge')
    return sendText(response, 413, `at most ${KNOWN_BYTES_MAX} bytes\n`)
  const { executedHeight: height } = api.status()
  // The newest commit certificate may still wait for the log's next write.
  await api.syncLog()
  await data.serve(response, { shard: api.identity.shard, height }, known?.bytes ?? null)
}

async function serveRpc(
  parts: RpcRouteParts,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const type = (request.headers['content-type'] ?? '').split(';', 1)[0]?.trim().toLowerCase()
  // A web page of another origin cannot send these types without asking first.
  if (!JSON_TYPES.has(type ?? ''))
    return sendText(response, 415, 'expected Content-Type: application/json\n')
  const body = await readBody(request, parts.limits.bodyBytesMax)
  if (body.kind === 'gone') return
  if (body.kind === 'tooLarge')
    return sendText(response, 413, `at most ${parts.limits.bodyBytesMax} bytes\n`)
  const reply = await parts.answer(body.bytes)
  if (reply.retryAfterMs !== null)
    response.setHeader('retry-after', Math.max(1, Math.ceil(reply.retryAfterMs / 1000)))
  if (reply.body === null) {
    response.writeHead(204).end()
    return
  }
  const status = reply.status ?? (reply.retryAfterMs === null ? 200 : 429)
  sendText(response, status, reply.body, 'application/json')
}

function refuseMethod(response: ServerResponse, allowed: string): void {
  response.setHeader('allow', allowed)
  sendText(response, 405, `only ${allowed}\n`)
}

/** Sends a whole response that no cache keeps. */
export function sendText(
  response: ServerResponse,
  status: number,
  text: string | Uint8Array,
  type = TEXT,
): void {
  response.writeHead(status, {
    'content-type': type,
    'content-length': Buffer.byteLength(text),
    'cache-control': 'no-store',
    'x-content-type-options': 'nosniff',
  })
  response.end(text)
}
