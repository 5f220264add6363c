import type { Seat } from '@shardnet/protocol/wire'
import { z } from 'zod'
import { formatExpectedGot } from '../config/problems.ts'
import {
  HoldAnswer,
  includesPeer,
  LinkRules,
  type LinkRule,
  type LinkRuleOrder,
  PingAnswer,
} from './link-rule.ts'

const ANSWER_MS = 5_000

const Refusal = z.looseObject({
  message: z.string(),
  problems: z
    .array(z.looseObject({ path: z.string(), expected: z.string(), got: z.string() }))
    .default([]),
})

/**
 * The error of an admin API call that failed or was refused. `message` has a line for each problem.
 */
export class AdminCallError extends Error {
  override readonly name = 'AdminCallError'
  /** HTTP status; null when there was no answer. */
  readonly status: number | null

  constructor(status: number | null, message: string, options?: ErrorOptions) {
    super(message, options)
    this.status = status
  }
}

/**
 * Client of a validator's admin API, which injects link faults and pauses. Every call throws {@link
 * AdminCallError} if it is refused, or not answered within 5 s.
 */
export class AdminClient {
  readonly #base: string
  readonly #token: string

  /** Creates a client for the admin port at `host:port`, with that validator's admin token. */
  constructor(address: string, token: string) {
    this.#base = `http://${address}`
    this.#token = token
  }

  /** Fetches the link rules (injected network faults) that are in force. */
  links(): Promise<readonly LinkRule[]> {
    return this.#call('GET', '/v1/links', undefined)
  }

  /** Adds link rules, or replaces those of the same id. Returns the rules now in force. */
  putLinks(rules: readonly LinkRuleOrder[]): Promise<readonly LinkRule[]> {
    return this.#call('PUT', '/v1/links', { rules })
  }

  /**
   * Adds link rules on a validator of any version. One of 0.5.0 refuses `allExcept`, and then gets
   * a list of the committees' members that each rule applies to.
   */
  async putLinksAmong(
    committees: readonly { readonly shard: number; readonly size: number }[],
    rules: readonly LinkRuleOrder[],
  ): Promise<readonly LinkRule[]> {
    try {
      return await this.putLinks(rules)
    } catch (error) {
      if (!(error instanceof AdminCallError) || error.status !== 400) throw error
    }
    const all = committees.flatMap(({ shard, size }) =>
      Array.from({ length: size }, (_, validator) => ({ shard, validator })),
    )
    const list = (peers: LinkRuleOrder['peers']) =>
      peers === 'all' ? peers : all.filter((peer) => includesPeer(peers, peer))
    return this.putLinks(rules.map((rule) => ({ ...rule, peers: list(rule.peers) })))
  }

  /** Removes the link rule with this id, or all without an id. Returns the rules still in force. */
  clearLinks(id?: string): Promise<readonly LinkRule[]> {
    return this.#call('DELETE', id === undefined ? '/v1/links' : `/v1/links/${id}`, undefined)
  }

  /** Freezes the validator for `forMs`, at most a minute. It resumes by itself. */
  async pause(forMs: number): Promise<void> {
    await this.#ask('POST', '/v1/pause', { forMs })
  }

  /** Makes the validator ping these peers. Returns each round trip in ms, or null if unanswered. */
  async ping(peers: readonly Seat[]): Promise<readonly (number | null)[]> {
    const ids = peers.map(({ shard, validator }) => ({ shard, validator }))
    const answer = PingAnswer.safeParse(await this.#ask('POST', '/v1/pings', { peers: ids }))
    if (answer.success) return answer.data.roundTripsMs
    throw new AdminCallError(200, 'an answer that is not about pings')
  }

  /**
   * Places a hold: if the validator's process is restarted within `forMs`, at most a day, it waits
   * instead of running the validator. The present process is not affected. `isRunning` is false if
   * the present process is itself waiting.
   */
  async hold(id: string, forMs: number): Promise<{ readonly isRunning: boolean }> {
    const answer = HoldAnswer.safeParse(await this.#ask('PUT', `/v1/holds/${id}`, { forMs }))
    if (answer.success) return answer.data
    throw new AdminCallError(200, 'an answer that is not about holds')
  }

  /**
   * Removes a hold, which keeps a restarted validator from starting, before it expires. An unknown
   * id is ignored.
   */
  async release(id: string): Promise<void> {
    await this.#ask('DELETE', `/v1/holds/${id}`, undefined)
  }

  async #call(method: string, path: string, body: unknown): Promise<readonly LinkRule[]> {
    const answer = LinkRules.safeParse(await this.#ask(method, path, body))
    if (answer.success) return answer.data.rules
    throw new AdminCallError(200, 'an answer that is no list of rules')
  }

  /**
   * Sends a request to a validator's admin API and returns the answer's JSON.
   * @throws AdminCallError
   */
  async #ask(method: string, path: string, body: unknown): Promise<unknown> {
    let response: Response
    let answer: unknown
    try {
      response = await fetch(`${this.#base}${path}`, {
        method,
        headers: {
          authorization: `Bearer ${this.#token}`,
          // A connection of its own: one that a killed validator left half-open must not be used
          // again.
          connection: 'close',
        },
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
        signal: AbortSignal.timeout(ANSWER_MS),
      })
      answer = await response.json()
    } catch (error) {
      throw new AdminCallError(null, `no answer from the admin API ${this.#base}`, {
        cause: error,
      })
    }
    if (response.ok) return answer
    const refusal = Refusal.safeParse(answer)
    const problems = refusal.success
      ? refusal.data.problems.map((problem) => `${problem.path}: ${formatExpectedGot(problem)}`)
      : []
    const message = refusal.success ? refusal.data.message : `status ${response.status}`
    throw new AdminCallError(response.status, [message, ...problems].join('\n'))
  }
}
