import { faultyMaxOf } from '@shardnet/protocol/wire'

/** A time in which fewer than f + 1 validators of a shard were seen to agree. */
export interface Unseen {
  readonly shard: number
  readonly fromMs: number
  /** Null while it lasts. */
  readonly untilMs: number | null
  /** The validators whose addresses were known, those that answered, and f + 1. */
  readonly given: number
  readonly answered: number
  readonly needed: number
}

/** The polls within which a block that a validator has reported must be confirmed. */
const LOOKS_BEHIND_MAX = 20
/** The shortest unobserved period that is recorded; shorter ones are reconnections. */
const UNSEEN_MS_MIN = 1_000
/** The most unobserved periods that are kept; later ones extend the last. */
const UNSEEN_MAX = 16

/** The state of one validator at a poll. */
export interface Witness {
  readonly isAnswering: boolean
  /** The highest height that it says it has. */
  readonly height: number
}

/**
 * Distinguishes a stalled shard from one that cannot be observed. A shard is observable while f + 1
 * validators answer, and either its blocks get confirmed or f + 1 of them have no further block:
 * every quorum has one of these, so the shard has stalled. It counts polls, not time, so that a
 * generator that was itself delayed blames nobody.
 */
export class ShardSight {
  readonly #shard: number
  /** The number of the shard's validators whose addresses are known. */
  given = 0
  readonly #ended: (Unseen & { untilMs: number })[] = []
  #open: Unseen | null = null
  #looks = 0
  #confirmed = { height: -1, look: 0 }
  /** By validator: a height that it has reported and that is not confirmed, and since when. */
  readonly #ahead = new Map<number, { readonly height: number; readonly look: number }>()

  constructor(shard: number) {
    this.#shard = shard
  }

  get unseen(): readonly Unseen[] {
    return this.#open === null ? this.#ended : [...this.#ended, this.#open]
  }

  /** Called a few times a second with the confirmed height and the whole committee. */
  look(nowMs: number, height: number, witnesses: readonly Witness[]): void {
    const look = ++this.#looks
    if (height !== this.#confirmed.height) this.#confirmed = { height, look }
    const needed = faultyMaxOf(witnesses.length) + 1
    let [answered, level] = [0, 0]
    for (const [validator, witness] of witnesses.entries()) {
      const isLevel = this.#isLevel(validator, witness.height)
      if (witness.isAnswering) answered += 1
      if (witness.isAnswering && isLevel) level += 1
    }
    const isMoving = look - this.#confirmed.look < LOOKS_BEHIND_MAX
    if ((isMoving ? answered : level) >= needed) return this.#onSeen(nowMs)
    const fromMs = this.#open?.fromMs ?? nowMs
    this.#open = { shard: this.#shard, fromMs, untilMs: null, given: this.given, answered, needed }
  }

  /** Whether the shard is observable now, and was for most of the time since `fromMs`. */
  wasWatched(fromMs: number, nowMs: number): boolean {
    if (this.#open !== null) return false
    const unseenMs = this.#ended.reduce(
      (sum, each) => sum + Math.max(0, each.untilMs - Math.max(fromMs, each.fromMs)),
      0,
    )
    return unseenMs <= (nowMs - fromMs) / 2
  }

  #isLevel(validator: number, claimed: number): boolean {
    const ahead = this.#ahead.get(validator)
    if (ahead !== undefined && ahead.height > this.#confirmed.height && ahead.height <= claimed)
      return this.#looks - ahead.look < LOOKS_BEHIND_MAX
    this.#ahead.set(validator, { height: claimed, look: this.#looks })
    return true
  }

  #onSeen(nowMs: number): void {
    const open = this.#open
    this.#open = null
    if (open === null || nowMs - open.fromMs < UNSEEN_MS_MIN) return
    const last = this.#ended[UNSEEN_MAX - 1]
    if (last === undefined) this.#ended.push({ ...open, untilMs: nowMs })
    else last.untilMs = nowMs
  }
}
