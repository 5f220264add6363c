/** How much of a processor all clients may have together. */
export interface TurnRules {
  /** Part of its time, above 0, at a time in milliseconds. */
  readonly shareAt: (nowMs: number) => number
  /** Milliseconds that they may have at once after a rest. */
  readonly burstMs: number
}

/**
 * What a piece of work took: time on the clock, and of the processor, which had others to serve
 * meanwhile.
 */
export interface Spent {
  readonly elapsedMs: number
  readonly processorMs: number
}

/** Whose turn it is, or in how many milliseconds to ask again. */
export type NextTurn<Work> =
  | { readonly kind: 'turn'; readonly client: object; readonly work: Work }
  | { readonly kind: 'wait'; readonly forMs: number }

/**
 * Maximum lead of a client that has used less time than the others. A newcomer is served first
 * until it has used that much.
 */
const AHEAD_MS = 20
/**
 * Maximum newcomers in a row, after which the client that has waited longest gets a turn. Otherwise
 * a new connection for each request would always come first.
 */
const NEWCOMERS_MAX = 8

/**
 * Start-time fair queueing (Goyal et al., 1996): the client that has used least time is next, so
 * one that asks for little hardly waits. It reads no clock.
 */
export class FairQueue<Work> {
  readonly #rules: TurnRules
  /** In order of arrival, by client. */
  readonly #waiting = new Map<object, Work[]>()
  /** Milliseconds that each client had. */
  readonly #had = new WeakMap<object, number>()
  /** What the last one in turn had: newcomers start near it, and a long rest saves nothing up. */
  #level = 0
  #newcomers = 0
  #creditMs: number
  #creditAtMs = 0

  constructor(rules: TurnRules) {
    this.#rules = rules
    this.#creditMs = rules.burstMs
  }

  add(client: object, work: Work): void {
    const queue = this.#waiting.get(client)
    if (queue === undefined) this.#waiting.set(client, [work])
    else queue.push(work)
  }

  /** Takes out all work of the clients that match, whoever's turn it is. */
  takeAll(isMeant: (client: object) => boolean): Work[] {
    const taken: Work[][] = []
    for (const [client, queue] of this.#waiting)
      if (isMeant(client) && this.#waiting.delete(client)) taken.push(queue)
    return taken.flat()
  }

  /** Takes the next piece of work out; null when nobody waits. */
  next(nowMs: number): NextTurn<Work> | null {
    if (this.#waiting.size === 0) return null
    const { burstMs } = this.#rules
    const share = this.#rules.shareAt(nowMs)
    const earnedMs = Math.max(0, nowMs - this.#creditAtMs) * share
    this.#creditMs = Math.min(burstMs, this.#creditMs + earnedMs)
    this.#creditAtMs = nowMs
    if (this.#creditMs <= 0) return { kind: 'wait', forMs: Math.max(1, -this.#creditMs / share) }
    if (this.#newcomers < NEWCOMERS_MAX) return this.#takeLeast()
    this.#newcomers = 0
    return this.#take(this.#waiting.keys().next().value ?? null)
  }

  charge(client: object, { elapsedMs, processorMs }: Spent): void {
    if (!this.#had.has(client)) this.#newcomers++
    this.#had.set(client, this.#hadBy(client) + elapsedMs)
    // One long piece must not silence everybody for long.
    this.#creditMs = Math.max(-this.#rules.burstMs, this.#creditMs - processorMs)
  }

  #takeLeast(): NextTurn<Work> | null {
    let least: object | null = null
    let leastMs = Infinity
    for (const client of this.#waiting.keys()) {
      const hadMs = this.#hadBy(client)
      if (hadMs >= leastMs) continue
      least = client
      leastMs = hadMs
    }
    if (least !== null) this.#level = Math.max(this.#level, leastMs)
    return this.#take(least)
  }

  #take(client: object | null): NextTurn<Work> | null {
    const queue = client === null ? undefined : this.#waiting.get(client)
    const work = queue?.shift()
    if (client === null || queue === undefined || work === undefined) return null
    // Who still waits goes behind its equals.
    this.#waiting.delete(client)
    if (queue.length > 0) this.#waiting.set(client, queue)
    return { kind: 'turn', client, work }
  }

  #hadBy(client: object): number {
    return Math.max(this.#level - AHEAD_MS, this.#had.get(client) ?? 0)
  }
}
