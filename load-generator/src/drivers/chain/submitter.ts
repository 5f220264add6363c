import { CODE_LENGTH_MAX } from '../../counting/tally.ts'
import { must } from '@shardnet/protocol/primitives'
import { LatencyHistogram } from '../../counting/latency-histogram.ts'
import type { DriverContext } from '../../engine/driver.ts'
import type { Answer } from './chain.ts'
import { type Endpoint, RpcError, catchRpcError } from './endpoint.ts'
import type { Network } from './network.ts'
import type { Flight, Outbox, Request } from './outbox.ts'

/** The pause in sending to an endpoint after a failed request or a full pool. */
const PAUSE_MS = 200
/**
 * The most by which a node behind an endpoint's URL may lag: this time or these blocks, whichever
 * is longer.
 */
const LAG = { ms: 2_000, blocks: 5 }
/**
 * The delay before a node that has become ready is trusted, since it shows a block before its
 * application has it.
 */
const SETTLE_MS = 2_000
/** The time for which a node that refused gets no transactions: at first, and at most. */
const AVOID_MS = { first: 1_000, max: 60_000 }
const NOT_AVOIDED = { avoidedUntilMs: 0, avoidMs: AVOID_MS.first }
/** The maximum number of distinct error texts that a result counts separately. */
const CODES_MAX = 32

interface Link {
  readonly endpoint: Endpoint
  requests: number
  /**
   * The limit on concurrent send requests to an endpoint: one after a refusal, and one more with
   * each success.
   */
  requestsMax: number
  pausedUntilMs: number
  /** The index of the endpoint to which this endpoint's senders currently send. */
  route: number
  /** The last time at which the endpoint was seen not to be ready. */
  unreadyMs: number
  wasStarting: boolean
  /** Until when other endpoints take its senders, because it refused their transactions. */
  avoidedUntilMs: number
  /** The length of that time after its next refusal. */
  avoidMs: number
}

/** Sends the queued transactions of a load to a chain's endpoints, and counts their answers. */
export class Submitter {
  /** The times from the arrival of a transaction to the first answer of a node. */
  readonly answerTimes = new LatencyHistogram()
  readonly #network: Network
  readonly #context: DriverContext
  readonly #outbox: Outbox
  readonly #onRefused: (flight: Flight) => void
  readonly #links: readonly Link[]
  readonly #codes = new Set<string>()
  readonly #underWay = new Set<Request>()
  #isClosed = false

  constructor(
    network: Network,
    context: DriverContext,
    outbox: Outbox,
    onRefused: (flight: Flight) => void,
  ) {
    this.#network = network
    this.#context = context
    this.#outbox = outbox
    this.#onRefused = onRefused
    this.#links = network.endpoints.map((endpoint, route) => {
      return {
        endpoint,
        route,
        requests: 0,
        requestsMax: Infinity,
        pausedUntilMs: 0,
        unreadyMs: -Infinity,
        wasStarting: false,
        ...NOT_AVOIDED,
      }
    })
  }

  /**
   * Moves the senders of an endpoint that is not ready, or that refuses them, to another, and back.
   * With none to move to, they send everything again when it is ready, since it may have lost its
   * pool.
   * @param isStarting whether an endpoint that is not ready may have been restarted.
   */
  reroute(isReady: (endpoint: number) => boolean, isStarting: (endpoint: number) => boolean): void {
    const ready = this.#listWilling(isReady)
    for (const [home, link] of this.#links.entries()) {
      const route =
        [home, link.route].find((each) => ready.includes(each)) ??
        ready[home % ready.length] ??
        link.route
      const isBack = this.#links[route]?.wasStarting === true && !isStarting(route)
      if (route !== link.route || isBack) this.#outbox.resendAll(home)
      link.route = route
    }
    for (const [index, link] of this.#links.entries()) {
      link.wasStarting = isStarting(index)
      if (!isReady(index)) link.unreadyMs = this.#context.clock.nowMs()
    }
  }

  /** Starts every waiting request for which there is a connection; endpoints take turns. */
  flush(): void {
    const nowMs = this.#context.clock.nowMs()
    for (let hasMore = !this.#isClosed; hasMore;) {
      hasMore = false
      for (const [home, { route }] of this.#links.entries()) {
        const link = must(this.#links[route], 'a route leads to an endpoint')
        const requestsMax = Math.min(link.requestsMax, link.endpoint.sendsMax)
        if (link.requests >= requestsMax || nowMs < link.pausedUntilMs) continue
        const request = this.#outbox.take(home, link.endpoint.callsMax)
        if (request !== null) void this.#submit(link, request)
        hasMore ||= request !== null
      }
    }
  }

  /** Maps a node's error text to a counter key; beyond `CODES_MAX` texts, to `other errors`. */
  toCounterKey(text: string): string {
    const code = text.slice(0, CODE_LENGTH_MAX)
    if (this.#codes.size < CODES_MAX) this.#codes.add(code)
    return this.#codes.has(code) ? code : 'other errors'
  }

  /** Stops sending transactions to a chain, and treats the pending requests as unanswered. */
  close(): void {
    if (!this.#isClosed) for (const request of this.#underWay) this.#outbox.onAnswers(request, [])
    this.#isClosed = true
  }

  /** Lists the ready endpoints that are not avoided. If all are, each gets a new chance. */
  #listWilling(isReady: (endpoint: number) => boolean): readonly number[] {
    const nowMs = this.#context.clock.nowMs()
    const ready = [...this.#links.entries()].filter(([index]) => isReady(index))
    const willing = ready.filter(([, link]) => link.avoidedUntilMs <= nowMs)
    if (willing.length > 0) return willing.map(([index]) => index)
    for (const link of this.#links) Object.assign(link, NOT_AVOIDED)
    return ready.map(([index]) => index)
  }

  /** Avoids an endpoint that refused a whole request, for twice as long each time. */
  #noteRefusals(link: Link, answers: readonly Answer[]): void {
    const nowMs = this.#context.clock.nowMs()
    if (!this.#network.chain.hasOwnRefusals || link.avoidedUntilMs > nowMs) return
    const isRefused = answers.every(({ kind }) => kind === 'other')
    link.avoidedUntilMs = isRefused ? nowMs + link.avoidMs : 0
    link.avoidMs = isRefused ? Math.min(AVOID_MS.max, 2 * link.avoidMs) : AVOID_MS.first
  }

  async #submit(link: Link, request: Request): Promise<void> {
    const { tally, clock } = this.#context
    const transactions = request.flights.map(({ signed }) => signed)
    const leftMs = clock.nowMs()
    link.requests += 1
    this.#underWay.add(request)
    const reply = await this.#network.chain.submit(link.endpoint, transactions).catch(catchRpcError)
    this.#underWay.delete(request)
    link.requests -= 1
    if (this.#isClosed) return
    const answers =
      reply instanceof RpcError
        ? []
        : reply.map((each) => this.#reclassifyRefusal(each, link, leftMs))
    if (reply instanceof RpcError)
      tally.onRefusal(this.toCounterKey(`request failed: ${reply.message}`))
    this.#noteRefusals(link, answers)
    const isHeldUp = answers.every(({ kind }) => ['full', 'fee', 'other', 'early'].includes(kind))
    link.requestsMax = isHeldUp ? 1 : link.requestsMax + 1
    if (answers.every(({ kind }) => kind === 'full')) link.pausedUntilMs = clock.nowMs() + PAUSE_MS
    for (const [index, flight] of request.flights.entries()) this.#count(flight, answers[index])
    for (const flight of this.#outbox.onAnswers(request, answers)) this.#onRefused(flight)
    if (!isHeldUp) this.flush()
  }

  /**
   * Makes a refusal temporary if its node was not ready, or if it is for lack of funds at the start
   * of a run, when a node behind the same URL may not have seen the payment to the sender yet.
   */
  #reclassifyRefusal(answer: Answer, link: Link, leftMs: number): Answer {
    if (answer.kind !== 'invalid') return answer
    const isAtStart = leftMs < Math.max(LAG.ms, LAG.blocks * this.#network.blockMs)
    const isUnfunded = isAtStart && /funds|balance/i.test(answer.text)
    return isUnfunded || leftMs < link.unreadyMs + SETTLE_MS ? { ...answer, kind: 'early' } : answer
  }

  #count(flight: Flight, answer: Answer | undefined): void {
    const { tally, clock } = this.#context
    tally.clientBytes += flight.signed.bytes
    if (answer === undefined || answer.kind === 'limited') return
    if (flight.attempts > 1) tally.resent += 1
    if (flight.answer === null || flight.answer.kind === 'limited')
      this.answerTimes.recordMs(clock.nowMs() - flight.queuedMs)
    if (answer.kind === 'full') tally.busy += 1
    else if (answer.kind === 'accepted') tally.acknowledged += flight.mayBeHeld ? 0 : 1
    else if (answer.kind !== 'known') tally.onRefusal(this.toCounterKey(answer.text))
  }
}
