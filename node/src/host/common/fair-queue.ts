import { must } from '@shardnet/protocol/primitives'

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
/** The end of the name of a group that gets an eighth of another group's time while both wait. */
export const BULK = ' bulk'
const BULK_WEIGHT = 1 / 8
/** Above this many groups, those without waiting work are forgotten. */
const GROUPS_MAX = 1_024

/**
 * Start-time fair queueing (Goyal et al., 1996) on two levels: the group that has used least time
 * is next, and within it the client that has. So one that asks for little hardly waits, and a group
 * gains nothing by having more clients. A client names its group by a property `group`, which may
 * change; all clients without one form one group. It reads no clock.
 */
export class FairQueue<Work> {
  readonly #rules: TurnRules
  /** By client, its work in order of arrival, and the group in which it waits. */
  readonly #waiting = new Map<object, { readonly pieces: Work[]; group: Group }>()
  readonly #groups = new Map<unknown, Group>()
  readonly #turns = new LeastServed<Group>()
  /** By client, the group in which it had its latest turn. */
  readonly #payers = new WeakMap<object, Group>()
  #creditMs: number
  #creditAtMs = 0

  constructor(rules: TurnRules) {
    this.#rules = rules
    this.#creditMs = rules.burstMs
  }

  /** Whether all waiting work is that of {@link BULK} groups. */
  get hasOnlyBulk(): boolean {
    return this.#turns.waiting.values().every(({ weight }) => weight === BULK_WEIGHT)
  }

  add(client: object, work: Work): void {
    const waiting = this.#waiting.get(client)
    if (waiting !== undefined) waiting.pieces.push(work)
    else this.#waiting.set(client, { pieces: [work], group: this.#enter(client) })
  }

  /** Takes out all work of the clients that match, whoever's turn it is. */
  takeAll(isMeant: (client: object) => boolean): Work[] {
    const taken: Work[][] = []
    for (const [client, { pieces, group }] of this.#waiting) {
      if (!isMeant(client)) continue
      taken.push(pieces)
      this.#waiting.delete(client)
      group.waiting.delete(client)
      if (group.waiting.size === 0) this.#turns.waiting.delete(group)
    }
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
    const group = this.#turns.take()
    const client = group.take()
    const waiting = must(this.#waiting.get(client), 'a client in a group has work')
    const work = must(waiting.pieces.shift(), 'a client in a group has work')
    this.#payers.set(client, group)
    // Who still waits goes behind its equals.
    if (group.waiting.size > 0) this.#turns.waiting.add(group)
    if (waiting.pieces.length > 0) waiting.group = this.#enter(client)
    else this.#waiting.delete(client)
    return { kind: 'turn', client, work }
  }

  charge(client: object, { elapsedMs, processorMs }: Spent): void {
    const group = this.#payers.get(client) ?? this.#groupOf(client)
    group.charge(client, elapsedMs)
    this.#turns.charge(group, elapsedMs / group.weight)
    // One long piece must not silence everybody for long.
    this.#creditMs = Math.max(-this.#rules.burstMs, this.#creditMs - processorMs)
  }

  #enter(client: object): Group {
    const group = this.#groupOf(client)
    group.waiting.add(client)
    this.#turns.waiting.add(group)
    return group
  }

  #groupOf(client: object): Group {
    const name = 'group' in client ? client.group : null
    const known = this.#groups.get(name)
    if (known !== undefined) return known
    if (this.#groups.size >= GROUPS_MAX + this.#turns.waiting.size)
      for (const [each, { waiting }] of this.#groups)
        if (waiting.size === 0) this.#groups.delete(each)
    const group = new Group(typeof name === 'string' && name.endsWith(BULK) ? BULK_WEIGHT : 1)
    this.#groups.set(name, group)
    return group
  }
}

/** One level of a {@link FairQueue}: which of its members is next. */
class LeastServed<Member extends object> {
  /** In order of arrival. */
  readonly waiting = new Set<Member>()
  /** Milliseconds that each member had. */
  readonly #had = new WeakMap<Member, number>()
  /** What newcomers are taken to have had, so that a long rest saves nothing up. */
  #floorMs = 0
  #mostMs = 0
  #newcomers = 0

  /** Takes the next member out. One must be waiting. */
  take(): Member {
    const isOldestDue = this.#newcomers >= NEWCOMERS_MAX
    if (isOldestDue) this.#newcomers = 0
    const next = must(isOldestDue ? this.waiting.keys().next().value : this.#least(), 'one waits')
    this.waiting.delete(next)
    // Time that nobody else waited for is no debt towards those who come later.
    if (this.waiting.size === 0) this.#floorMs = this.#mostMs
    return next
  }

  charge(member: Member, ms: number): void {
    if (!this.#had.has(member)) this.#newcomers++
    const hadMs = this.#hadBy(member) + ms
    this.#had.set(member, hadMs)
    this.#mostMs = Math.max(this.#mostMs, hadMs)
  }

  #least(): Member | undefined {
    let least: Member | undefined
    let leastMs = Infinity
    for (const member of this.waiting) {
      const hadMs = this.#hadBy(member)
      if (hadMs >= leastMs) continue
      least = member
      leastMs = hadMs
    }
    this.#floorMs = Math.max(this.#floorMs, leastMs - AHEAD_MS)
    return least
  }

  #hadBy(member: Member): number {
    return Math.max(this.#floorMs, this.#had.get(member) ?? 0)
  }
}

class Group extends LeastServed<object> {
  readonly weight: number

  constructor(weight: number) {
    super()
    this.weight = weight
  }
}
