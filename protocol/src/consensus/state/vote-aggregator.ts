import type { Certificate, VoteKind } from '../../wire/certificate.ts'
import type { Vote } from '../../wire/peer-message.ts'

type Round = Pick<Vote, 'kind' | 'view'>

/** A vote of ours that went into the tree. Times are monotonic milliseconds. */
export interface Climb {
  readonly vote: Vote
  readonly fallbackAtMs: number
  /** When a head sends what it has; Infinity for the other members. */
  readonly sumAtMs: number
  /** Signers of the last partial that we sent. */
  readonly summed: number
}

/** The tree of votes at one replica: its own votes on their way, and what heads sent to it. */
export class VoteAggregator {
  readonly #climbs = new Map<string, Climb>()
  readonly #partials = new Map<number, Map<VoteKind, Map<number, Certificate>>>()

  get climbs(): readonly Climb[] {
    return [...this.#climbs.values()]
  }

  climbOf(round: Round): Climb | undefined {
    return this.#climbs.get(nameOf(round))
  }

  setClimb(climb: Climb): void {
    this.#climbs.set(nameOf(climb.vote), climb)
  }

  endClimb(round: Round): void {
    this.#climbs.delete(nameOf(round))
  }

  /** The number of views with partials. */
  get size(): number {
    return this.#partials.size
  }

  /** The partials of a round, by head. Their signatures may be unchecked. */
  of({ view, kind }: Round): ReadonlyMap<number, Certificate> {
    return this.#partials.get(view)?.get(kind) ?? NO_PARTIALS
  }

  /** Replaces the head's earlier partial: a later one has its votes too. */
  set(head: number, partial: Certificate): void {
    const ofView = this.#partials.get(partial.view) ?? new Map<VoteKind, Map<number, Certificate>>()
    const ofKind = ofView.get(partial.kind) ?? new Map<number, Certificate>()
    this.#partials.set(partial.view, ofView.set(partial.kind, ofKind.set(head, partial)))
  }

  /** Takes a head's partial out; false when there was none. */
  refuse(head: number, { view, kind }: Round): boolean {
    return this.#partials.get(view)?.get(kind)?.delete(head) ?? false
  }

  closeThrough(view: number): void {
    for (const at of this.#partials.keys()) if (at <= view) this.#partials.delete(at)
  }
}

function nameOf({ kind, view }: Round): string {
  return `${kind} ${view}`
}

const NO_PARTIALS: ReadonlyMap<number, Certificate> = new Map()
