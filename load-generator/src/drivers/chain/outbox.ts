import { must } from '@shardnet/protocol/primitives'
import type { Answer, Signed } from './chain.ts'

/**
 * The number of blocks with room that may leave out a sender's oldest transaction before it is sent
 * again: at first, and at most.
 */
const PATIENCE = { first: 3, max: 12 }
/** The maximum size of a request: half of the body that CometBFT accepts. */
const REQUEST_BYTES_MAX = 500_000

/** A transaction of the load, from its arrival until its final status. */
export interface Flight {
  readonly signed: Signed
  readonly scheduledMs: number
  readonly queuedMs: number
  /**
   * The transaction's sending state. `probe`: it waits to be sent again, to see whether the node
   * still has it.
   */
  state: 'waiting' | 'probe' | 'submitted'
  attempts: number
  /** Whether a node may hold the transaction: one accepted it, or did not answer. */
  mayBeHeld: boolean
  /**
   * Whether the transaction got an unknown error or met a limit, which a proxy may report after
   * forwarding it.
   */
  isInDoubt: boolean
  answer: Answer | null
  /**
   * The number of block rounds (blocks with room, or timeouts) that had passed when a node last
   * answered a transaction. It decides when to resend.
   */
  round: number
}

interface Sender {
  readonly home: number
  /** The sender's transactions that are in no block, sorted by nonce. */
  readonly open: Flight[]
  isBusy: boolean
  /**
   * Whether the sender has changed endpoints during its pending request, whose answers then mean
   * nothing.
   */
  hasMoved: boolean
  /**
   * The number of block rounds (blocks with room, or timeouts) that had passed when a block last
   * included one of a sender's transactions.
   */
  round: number
  patience: number
}

/** The transactions that are sent to an endpoint in one request, with their senders. */
export interface Request {
  readonly flights: readonly Flight[]
  readonly senders: readonly Sender[]
}

/**
 * Holds the transactions that are in no block, and decides which are sent next. A sender has one
 * request under way, so its nonces arrive in order. Only the same bytes are sent again, never a
 * replacement. It has no clock and no connection.
 */
export class Outbox {
  readonly flights = new Map<string, Flight>()
  /**
   * The number of times that a node accepted a resent transaction as new, which shows that it had
   * dropped it.
   */
  dropped = 0
  readonly #senders = new Map<number, Sender>()
  /** By endpoint, the senders that have something to send, in the order of their turns. */
  readonly #ready: readonly Set<Sender>[]
  /**
   * The senders whose transactions a node refused for now, and that wait until they may try again.
   */
  readonly #resting = new Set<Sender>()
  readonly #extraRounds: number
  /** The answers that end a transaction which no node may hold. */
  readonly #endingKinds: readonly Answer['kind'][]
  #round = 0

  /** @param keepsUsed whether a transaction stays although its nonce is said to be used. */
  constructor(endpoints: number, extraRounds: number, keepsUsed = false) {
    this.#endingKinds = keepsUsed ? ['invalid'] : ['invalid', 'nonceUsed']
    this.#ready = Array.from({ length: endpoints }, () => new Set())
    this.#extraRounds = extraRounds
  }

  add(signed: Signed, scheduledMs: number, queuedMs: number): void {
    this.reopen({
      signed,
      scheduledMs,
      queuedMs,
      round: this.#round,
      state: 'waiting',
      attempts: 0,
      mayBeHeld: false,
      isInDoubt: false,
      answer: null,
    })
  }

  /** Queues a transaction for sending, also again after its block has left the chain. */
  reopen(flight: Flight): void {
    const { id, sender: number, nonce } = flight.signed
    const sender = this.#senders.get(number) ?? {
      home: number % this.#ready.length,
      open: [],
      isBusy: false,
      hasMoved: false,
      round: this.#round,
      patience: PATIENCE.first,
    }
    flight.state = 'waiting'
    sender.open.splice(
      sender.open.findLastIndex((each) => each.signed.nonce < nonce) + 1,
      0,
      flight,
    )
    this.#senders.set(number, sender)
    this.flights.set(id, flight)
    this.#enqueue(sender)
  }

  /** Removes a transaction by id and returns it; null if it is not in the outbox. */
  remove(id: string): Flight | null {
    const flight = this.flights.get(id)
    if (flight === undefined) return null
    const sender = this.#senderOf(flight)
    this.flights.delete(id)
    sender.open.splice(sender.open.indexOf(flight), 1)
    sender.round = this.#round
    sender.patience = Math.min(sender.patience, PATIENCE.first)
    if (sender.open.length === 0) this.#senders.delete(flight.signed.sender)
    return flight
  }

  /**
   * Takes the next batch of transactions to send to an endpoint; null if nothing waits. `onAnswers`
   * has to follow.
   */
  take(home: number, callsMax: number): Request | null {
    const request = { flights: [] as Flight[], senders: [] as Sender[] }
    let bytes = 0
    const isFull = () => request.flights.length >= callsMax || bytes >= REQUEST_BYTES_MAX
    const ready = must(this.#ready[home], 'an endpoint of the run')
    for (const sender of ready) {
      if (isFull()) break
      ready.delete(sender)
      for (const flight of sender.open) {
        if (flight.state === 'submitted' || isPromised(flight)) continue
        sender.isBusy = true
        flight.attempts += 1
        bytes += flight.signed.wire.length
        request.flights.push(flight)
        // A refused transaction is retried alone: the later nonces are of no use without it.
        if (isFull() || isDeferred(flight.answer)) break
      }
      if (sender.isBusy) request.senders.push(sender)
    }
    return request.flights.length === 0 ? null : request
  }

  /**
   * Applies a node's answers to the transactions of a request.
   * @param answers none if the request failed.
   * @returns the transactions that are refused for good, which are removed.
   */
  onAnswers({ flights, senders }: Request, answers: readonly Answer[]): readonly Flight[] {
    const refused = flights.filter((flight, index) => !this.#onAnswer(flight, answers[index]))
    for (const { signed } of refused) this.remove(signed.id)
    for (const sender of senders) {
      if (sender.hasMoved) this.#resend(sender)
      sender.isBusy = sender.hasMoved = false
      if (sender.open.some(({ state }) => state !== 'submitted')) this.#enqueue(sender)
    }
    return refused
  }

  /** Lets the senders whose transactions a node refused for now try again. */
  wake(): void {
    for (const sender of this.#resting) {
      this.#resting.delete(sender)
      this.#enqueue(sender)
    }
  }

  /**
   * Counts a block with room, or a timeout, and queues a resend for the senders whose transactions
   * were left out too often.
   */
  onRound(): void {
    this.#round += 1
    for (const sender of this.#senders.values()) {
      const since = Math.max(sender.round, sender.open[0]?.round ?? 0)
      if (sender.isBusy || this.#round - since < sender.patience + this.#extraRounds) continue
      sender.patience = Math.min(PATIENCE.max, 2 * sender.patience)
      for (const flight of sender.open) {
        if (flight.state === 'submitted') flight.state = 'probe'
        if (flight.answer?.kind !== 'nonceUsed') break
      }
      this.#enqueue(sender)
    }
  }

  /** Resends all open transactions of an endpoint's senders, since its pool may have been lost. */
  resendAll(home: number): void {
    for (const sender of this.#senders.values()) {
      if (sender.home !== home) continue
      sender.hasMoved = sender.isBusy
      this.#resend(sender)
    }
  }

  /**
   * Whether a transaction waits behind an earlier nonce of its sender that is in no block either.
   */
  isBehind(flight: Flight): boolean {
    return this.#senderOf(flight).open[0] !== flight
  }

  /** Applies a node's answer to a transaction, and returns false if it is refused for good. */
  #onAnswer(flight: Flight, answer: Answer | undefined): boolean {
    const wasHeld = flight.mayBeHeld || flight.isInDoubt
    flight.isInDoubt ||= answer?.kind === 'other' || answer?.kind === 'limited'
    flight.mayBeHeld ||= answer === undefined || ['accepted', 'known'].includes(answer.kind)
    flight.answer = answer ?? flight.answer
    if (answer === undefined || this.flights.get(flight.signed.id) !== flight) return true
    // After a rate limit the endpoint's throttle delays the retry, so the sender need not wait.
    if (answer.kind === 'limited') return true
    if (!wasHeld && this.#endingKinds.includes(answer.kind)) return false
    const sender = this.#senderOf(flight)
    flight.round = this.#round
    if (isDeferred(answer)) {
      this.#resting.add(sender)
      return true
    }
    if (flight.state === 'probe' && answer.kind === 'accepted') {
      // Nodes drop the later nonces of a sender with it.
      this.dropped += 1
      sender.patience = 1
      this.#resend(sender)
    }
    flight.state = 'submitted'
    return true
  }

  #resend(sender: Sender): void {
    for (const flight of sender.open) flight.state = 'waiting'
    this.#enqueue(sender)
  }

  #enqueue(sender: Sender): void {
    if (!sender.isBusy && !this.#resting.has(sender)) this.#ready[sender.home]?.add(sender)
  }

  #senderOf({ signed }: Flight): Sender {
    return must(this.#senders.get(signed.sender), 'an open transaction has a sender')
  }
}

/** Whether a node has vouched for a transaction's commit, so that it is never sent again. */
export function isPromised({ answer }: Flight): boolean {
  return answer?.kind === 'accepted' && answer.isPromise === true
}

function isDeferred(answer: Answer | null): boolean {
  return answer !== null && !['accepted', 'known', 'nonceUsed', 'limited'].includes(answer.kind)
}
