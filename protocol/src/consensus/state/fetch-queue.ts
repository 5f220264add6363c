import type { Hash } from '../../primitives/hash.ts'

/** Something we miss. */
export interface Missing {
  readonly kind: 'batch' | 'import' | 'proposal'
  readonly hash: Hash
}

/** The members that may have it. */
interface Want extends Missing {
  /** Validators likely to have it, best first. */
  readonly holders: number[]
  /** Members that sent something else: they are not asked again. */
  readonly excluded: Set<number>
  /** The member whose claim alone made us want it; undefined when nobody may have it. */
  readonly broughtBy: number | undefined
  /** Only the proposal of this view names it, so it is forgotten with the view. */
  isNamed: boolean
  attempts: number
  askAgainAtMs: number
}

/** Requests sent at once; the rest waits for the next step. */
const ASKED_AT_ONCE_MAX = 64
const WANTS_MAX = 4096
/** After this many requests an item is dropped; a rule that still needs it requests it anew. */
const ATTEMPTS_MAX = 64

/**
 * Missing items, bounded. Each item is requested from one holder at a time, and from the next one
 * after a pause or a wrong answer, until it arrives.
 */
export class FetchQueue {
  readonly #wants = new Map<Hash, Want>()
  /** By member: how many items are wanted on its claim alone. */
  readonly #brought = new Map<number, number>()
  readonly #perMemberMax: number
  /**
   * Before this time nothing is due and nothing is dropped: every step checks, and the list may be
   * long.
   */
  #quietUntilMs = Number.NEGATIVE_INFINITY

  /**
   * Where any member may claim to have something, `members` share the capacity, so that false
   * claims displace nobody else's.
   */
  constructor(members = 1) {
    this.#perMemberMax = Math.floor(WANTS_MAX / members)
  }

  isWanted(hash: Hash): boolean {
    return this.#wants.has(hash)
  }

  /** The members that may have the item. */
  holdersOf(hash: Hash): readonly number[] {
    return this.#wants.get(hash)?.holders ?? []
  }

  /** True when a quorum certified the block that names the item, and not only a proposal. */
  isCertified(hash: Hash): boolean {
    return this.#wants.get(hash)?.isNamed === false
  }

  get size(): number {
    return this.#wants.size
  }

  want(kind: Missing['kind'], hash: Hash, holders: readonly number[]): void {
    const known = this.#wants.get(hash)
    if (known === undefined) return this.#add({ kind, hash, isNamed: false }, holders)
    known.isNamed = false
    if (known.holders.length === 0) this.#quietUntilMs = Number.NEGATIVE_INFINITY
    for (const holder of holders)
      if (!known.holders.includes(holder) && !known.excluded.has(holder)) known.holders.push(holder)
  }

  /** Wants what nothing but the proposal of this view names. */
  wantNamed(kind: Missing['kind'], hash: Hash, holders: readonly number[]): void {
    if (!this.#wants.has(hash)) this.#add({ kind, hash, isNamed: true }, holders)
  }

  /** Forgets what only the proposal of the view named that we leave. */
  forgetNamed(): void {
    for (const { hash, isNamed } of this.#wants.values()) if (isNamed) this.settle(hash)
  }

  clear(): void {
    this.#wants.clear()
    this.#brought.clear()
  }

  /** The item is here and was verified: an answer alone ends no search. */
  settle(hash: Hash): void {
    const broughtBy = this.#wants.get(hash)?.broughtBy
    if (broughtBy !== undefined) this.#brought.set(broughtBy, this.#broughtBy(broughtBy) - 1)
    this.#wants.delete(hash)
  }

  /**
   * A member sent something else: it is not asked for this item any more, and the next holder is
   * asked at once. Without another holder the item is dropped. An item that only a proposal names
   * stays: it would be wanted anew, and its proposer asked again, as long as the view lasts.
   */
  excludeHolder(hash: Hash, member: number): void {
    const want = this.#wants.get(hash)
    const at = want?.holders.indexOf(member) ?? -1
    if (want === undefined || at < 0) return
    // mutant: forgiving-retry-1
    want.excluded.add(member)
    // mutant: forgiving-retry-2
    want.holders.splice(at, 1)
    if (want.holders.length === 0 && !want.isNamed) return this.settle(hash)
    want.askAgainAtMs = 0
    this.#quietUntilMs = Number.NEGATIVE_INFINITY
  }

  #add(
    { kind, hash, isNamed }: Pick<Want, 'kind' | 'hash' | 'isNamed'>,
    holders: readonly number[],
  ): void {
    if (this.#wants.size >= WANTS_MAX) return
    const broughtBy = holders.find((holder) => this.#broughtBy(holder) < this.#perMemberMax)
    if (broughtBy === undefined && holders.length > 0) return
    if (broughtBy !== undefined) this.#brought.set(broughtBy, this.#broughtBy(broughtBy) + 1)
    const search = { holders: [...holders], excluded: new Set<number>(), broughtBy }
    this.#wants.set(hash, { kind, hash, isNamed, ...search, attempts: 0, askAgainAtMs: 0 })
    this.#quietUntilMs = Number.NEGATIVE_INFINITY
  }

  #broughtBy(member: number): number {
    return this.#brought.get(member) ?? 0
  }

  /** The items that are due, each with the validator to ask now; marks them as requested. */
  due(nowMs: number, pauseMs: number): { readonly want: Missing; readonly ask: number }[] {
    const due: { readonly want: Missing; readonly ask: number }[] = []
    if (this.#wants.size === 0 || nowMs < this.#quietUntilMs) return due
    let nextMs = Number.POSITIVE_INFINITY
    for (const want of this.#wants.values()) {
      if (due.length >= ASKED_AT_ONCE_MAX) {
        nextMs = nowMs
        break
      }
      if (want.attempts >= ATTEMPTS_MAX) this.settle(want.hash)
      const ask = want.holders[want.attempts % Math.max(1, want.holders.length)]
      if (ask === undefined) continue
      if (want.askAgainAtMs <= nowMs) {
        want.attempts++
        want.askAgainAtMs = nowMs + pauseMs * Math.min(8, want.attempts)
        due.push({ want, ask })
      }
      nextMs = Math.min(nextMs, want.attempts < ATTEMPTS_MAX ? want.askAgainAtMs : nowMs)
    }
    this.#quietUntilMs = nextMs
    return due
  }
}
