import { request as httpRequest, type IncomingMessage } from 'node:http'
import { request as httpsRequest, type RequestOptions } from 'node:https'
import { setTimeout as delay } from 'node:timers/promises'
import { errorMessage } from '../common/error-message.ts'
import type { KubernetesObject } from '../api/kubernetes-object.ts'
import { ApiError, createResponseError, isApiError } from './api-error.ts'
import type { ClusterAccess } from './cluster-access.ts'
import { collectionPath, objectPath, type Resource } from './resource.ts'

/** An operation on a Kubernetes resource, as RBAC and metrics name it. */
export type Verb = 'get' | 'list' | 'watch' | 'create' | 'patch' | 'update' | 'delete'

export interface ApiRequest {
  readonly verb: Verb
  readonly path: string
  readonly query?: Readonly<Record<string, string>>
  readonly body?: unknown
  readonly contentType?: string
  /** The `Accept` header; by default JSON of whole objects. */
  readonly accept?: string
  readonly signal?: AbortSignal
}

/** A callback after each request, for metrics. Status 0 means that there was no response. */
export type OnCall = (verb: Verb, status: number, milliseconds: number) => void

export interface ApiClientOptions {
  readonly onCall?: OnCall
  readonly userAgent?: string
  /**
   * The most retries of a request that gets a 429 with `Retry-After`; 10 by default, as in
   * client-go.
   */
  readonly busyRetriesMax?: number
}

const METHOD_OF = {
  get: 'GET',
  list: 'GET',
  watch: 'GET',
  create: 'POST',
  patch: 'PATCH',
  update: 'PUT',
  delete: 'DELETE',
} as const

const ANSWER_MS = 30_000
const BODY_BYTES_MAX = 256 * 2 ** 20

/**
 * A client of one API server that sends and receives plain JSON for every kind. The generated
 * clients of `@kubernetes/client-node` have one method per kind and verb, and convert objects to
 * their models. The controllers need one path for all kinds, with server-side apply, a deadline and
 * size limit on each response, `Retry-After`, and a metric per request. The library still supplies
 * kubeconfigs, authentication and types.
 */
export class ApiClient {
  readonly #access: ClusterAccess
  readonly #options: ApiClientOptions

  constructor(access: ClusterAccess, options: ApiClientOptions = {}) {
    this.#access = access
    this.#options = options
  }

  get server(): string {
    return this.#access.server
  }

  /**
   * Sends a request and returns the response's parsed JSON.
   * @throws {ApiError} for an error status, and when there is no response.
   */
  async request(request: ApiRequest): Promise<unknown> {
    const body = await this.text(request)
    try {
      return JSON.parse(body)
    } catch (error) {
      throw asApiError(error, this.#access.server)
    }
  }

  /**
   * Reads one object; null if it does not exist.
   * @throws {ApiError} as `request`.
   */
  async find<Found = KubernetesObject>(
    resource: Resource,
    named: Parameters<typeof objectPath>[1],
  ): Promise<Found | null> {
    try {
      return (await this.request({ verb: 'get', path: objectPath(resource, named) })) as Found
    } catch (error) {
      if (isApiError(error, 404)) return null
      throw error
    }
  }

  /**
   * Lists the items of one page, which lack `apiVersion` and `kind`.
   * @throws {ApiError} as `request`.
   */
  async list<Item = KubernetesObject>(
    resource: Resource,
    namespace: string,
    query: Readonly<Record<string, string>>,
  ): Promise<readonly Item[]> {
    const path = collectionPath(resource, namespace)
    const page = await this.request({ verb: 'list', path, query })
    return (page as { readonly items?: readonly Item[] }).items ?? []
  }

  /** Sends a request and returns the response's body. @throws {ApiError} as `request`. */
  async text(request: ApiRequest): Promise<string> {
    // The reason for a deletion may not outlast the wait, and a deletion cannot be taken back.
    const retriesMax = request.verb === 'delete' ? 0 : (this.#options.busyRetriesMax ?? 10)
    for (let left = retriesMax; ; left--) {
      try {
        return await this.#textOnce(request)
      } catch (error) {
        // An API server answers so while the cache of a newly installed kind is being filled.
        const waitMs = isApiError(error, 429) ? error.retryAfterMs : null
        if (left === 0 || waitMs === null || waitMs > ANSWER_MS) throw error
        await delay(waitMs, null, { signal: request.signal }).catch(() => Promise.reject(error))
      }
    }
  }

  async #textOnce(request: ApiRequest): Promise<string> {
    const startedAt = performance.now()
    let status = 0
    try {
      const timeout = AbortSignal.timeout(ANSWER_MS)
      const signal =
        request.signal === undefined ? timeout : AbortSignal.any([timeout, request.signal])
      const response = await this.#send(request, signal)
      status = response.statusCode ?? 0
      const body = await readBody(response)
      if (status >= 400) throw createResponseError(status, body, response.headers['retry-after'])
      return body
    } catch (error) {
      throw asApiError(error, this.#access.server)
    } finally {
      this.#options.onCall?.(request.verb, status, performance.now() - startedAt)
    }
  }

  /**
   * Yields the lines of a watch as they arrive, until the server ends it.
   * @throws {ApiError}
   */
  async *watch(path: string, query: Readonly<Record<string, string>>, signal: AbortSignal) {
    const startedAt = performance.now()
    const request: ApiRequest = { verb: 'watch', path, query: { ...query, watch: 'true' } }
    let status = 0
    try {
      const response = await this.#send(request, signal)
      status = response.statusCode ?? 0
      if (status >= 400) {
        throw createResponseError(status, await readBody(response), response.headers['retry-after'])
      }
      for await (const line of readLines(response)) yield line
    } catch (error) {
      throw asApiError(error, this.#access.server)
    } finally {
      this.#options.onCall?.('watch', status, performance.now() - startedAt)
    }
  }

  async #send(request: ApiRequest, signal: AbortSignal): Promise<IncomingMessage> {
    const pool = request.verb === 'watch' ? 'watches' : 'calls'
    const options = await this.#access.requestOptions(pool)
    const url = new URL(this.#access.server + request.path)
    for (const [key, value] of Object.entries(request.query ?? {})) {
      url.searchParams.set(key, value)
    }
    const body = request.body === undefined ? null : JSON.stringify(request.body)
    const all: RequestOptions = {
      ...options,
      method: METHOD_OF[request.verb],
      signal,
      headers: {
        ...options.headers,
        accept: request.accept ?? 'application/json, */*',
        'user-agent': this.#options.userAgent ?? 'shardnet-operator',
        ...(body === null
          ? {}
          : {
              'content-type': request.contentType ?? 'application/json',
              'content-length': Buffer.byteLength(body),
            }),
      },
    }
    return new Promise((resolve, reject) => {
      const send = url.protocol === 'http:' ? httpRequest : httpsRequest
      const sent = send(url, all, resolve)
      sent.once('error', reject)
      sent.end(body ?? undefined)
    })
  }
}

async function readBody(response: IncomingMessage): Promise<string> {
  const parts: Buffer[] = []
  let length = 0
  for await (const part of response as AsyncIterable<Buffer>) {
    length += part.length
    if (length > BODY_BYTES_MAX) {
      response.destroy()
      throw new Error(`an answer of more than ${BODY_BYTES_MAX} bytes`)
    }
    parts.push(part)
  }
  return Buffer.concat(parts).toString('utf8')
}

async function* readLines(response: IncomingMessage): AsyncGenerator<string> {
  response.setEncoding('utf8')
  let rest = ''
  for await (const part of response as AsyncIterable<string>) {
    const lines = (rest + part).split('\n')
    rest = lines.pop() ?? ''
    if (rest.length > BODY_BYTES_MAX) throw new Error('a watch event that exceeds the size limit')
    for (const line of lines) if (line !== '') yield line
  }
}

function asApiError(error: unknown, server: string): ApiError {
  if (error instanceof ApiError) return error
  const message = `the API server at ${server} does not answer: ${errorMessage(error)}`
  return new ApiError({ status: 0, reason: 'Unreachable', message }, { cause: error })
}
