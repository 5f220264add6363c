/**
 * The Kubernetes client of the end-to-end suites, which shares no code with the operator under
 * test. Unlike `@kubernetes/client-node`, it sends invalid bodies unchanged and returns refusals,
 * so a test can see what an API server does with them. `ask` returns an answer of any status, and
 * `must` retries for a while if the server is busy, and throws on a refusal. `kubeconfig.ts` writes
 * and reads the access to a cluster, and `kind-schemas.ts` writes the JSON schemas of the kinds
 * that a server has.
 */

import { Agent, request } from 'node:https'
import { setTimeout as delay } from 'node:timers/promises'

/** How to reach one API server as one user. */
export interface ApiAccess {
  readonly url: string
  /** PEM of who signed the server's certificate. */
  readonly certificateAuthority: string
  readonly token: string
}

export interface ApiAnswer {
  readonly status: number
  /** Parsed JSON, or the text of an answer that is none. */
  readonly body: unknown
}

export interface ApiRequest {
  readonly method?: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'
  readonly path: string
  readonly body?: unknown
  readonly contentType?: string
}

const TIMEOUT_MS = 60_000
const BUSY_MS = 500
const BUSY_TRIES_MAX = 60
const APPLY = 'application/apply-patch+yaml'

export class ApiClient {
  readonly access: ApiAccess
  readonly #agent: Agent

  constructor(access: ApiAccess) {
    this.access = access
    this.#agent = new Agent({ keepAlive: true, maxSockets: 8, ca: access.certificateAuthority })
  }

  /** Asks once; an answer of any status is an answer. Rejects when there is none. */
  ask({ method = 'GET', path, body, contentType = 'application/json' }: ApiRequest) {
    const { promise, resolve, reject } = Promise.withResolvers<ApiAnswer>()
    const headers = { authorization: `Bearer ${this.access.token}`, 'content-type': contentType }
    const url = new URL(path, this.access.url)
    const sent = request(url, { method, headers, agent: this.#agent, timeout: TIMEOUT_MS })
    sent.on('timeout', () => sent.destroy(new Error(`${method} ${path}: no answer`)))
    sent.on('error', reject)
    sent.on('response', (answer) => {
      let text = ''
      answer.setEncoding('utf8').on('data', (part: string) => (text += part))
      answer.on('error', reject)
      answer.on('end', () => {
        resolve({ status: answer.statusCode ?? 0, body: jsonOrText(text) })
      })
    })
    sent.end(body === undefined ? undefined : JSON.stringify(body))
    return promise
  }

  /**
   * Asks until the API server is not busy (429: a new kind's storage comes up, say).
   * @throws {ApiError} on any status but 2xx.
   */
  async must(wanted: ApiRequest): Promise<unknown> {
    let answer = await this.ask(wanted)
    for (let tries = 0; answer.status === 429 && tries < BUSY_TRIES_MAX; tries++) {
      await delay(BUSY_MS)
      answer = await this.ask(wanted)
    }
    if (answer.status >= 200 && answer.status < 300) return answer.body
    throw new ApiError(`${wanted.method ?? 'GET'} ${wanted.path}`, answer)
  }

  /** The objects of a list; their form is not checked. */
  async list<Item>(path: string): Promise<readonly Item[]> {
    return ((await this.must({ path })) as { readonly items: readonly Item[] }).items
  }

  /** Sends a JSON merge patch. */
  merge(path: string, body: object): Promise<unknown> {
    return this.must({ method: 'PATCH', path, body, contentType: 'application/merge-patch+json' })
  }

  /** Server-side apply as one field manager. */
  apply(path: string, object: unknown, manager = 'e2e'): Promise<unknown> {
    const query = `${path.includes('?') ? '&' : '?'}fieldManager=${manager}&force=true`
    return this.must({ method: 'PATCH', path: path + query, body: object, contentType: APPLY })
  }

  close(): void {
    this.#agent.destroy()
  }
}

/** An API server refused a request that a test or the harness relies on. */
class ApiError extends Error {
  override readonly name = 'ApiError'

  constructor(what: string, { status, body }: ApiAnswer) {
    const isStatus = typeof body === 'object' && body !== null && 'message' in body
    super(`${what}: ${status}: ${isStatus ? String(body.message) : JSON.stringify(body)}`)
  }
}

function jsonOrText(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    if (error instanceof SyntaxError) return text
    throw error
  }
}
