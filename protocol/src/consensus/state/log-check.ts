import { ZERO_HASH } from '../../primitives/hash.ts'
import type { Certificate } from '../../wire/certificate.ts'
import type { Vote } from '../../wire/peer-message.ts'
import { RateLimit } from './rate-limit.ts'

/** Where a log ended when its process started: the key should have signed nothing beyond. */
export interface LogEnd {
  /** See `placeOf`. */
  readonly votePlace: number
  readonly proposedView: number
}

/** A vote of one member, alone or in a certificate. */
interface SeenVote {
  readonly epoch: number
  readonly place: number
  readonly vote: Vote | Certificate
}

/** Orders the votes of one member in an epoch: within a view, PREPARE comes first. */
export function placeOf({ kind, view }: Pick<Vote, 'kind' | 'view'>): number {
  return 2 * view + (kind === 'prepare' ? 0 : 1)
}

/** The state of the check that a log is no old copy, for our own log and for others'. */
export class LogCheck {
  readonly questions = new RateLimit()
  readonly answers = new RateLimit()
  readonly #seen: (SeenVote | undefined)[] = []
  readonly #answered = new Set<number>()
  #end: LogEnd | null = null

  /** Null unless the check of our own log is under way. Meanwhile nothing is signed. */
  get end(): LogEnd | null {
    return this.#end
  }

  get isPending(): boolean {
    return this.#end !== null
  }

  /** Members whose answer showed nothing that our log lacks. */
  get answered(): ReadonlySet<number> {
    return this.#answered
  }

  begin(end: LogEnd): void {
    this.#end = end
    this.#answered.clear()
  }

  onAnswer(member: number): void {
    this.#answered.add(member)
  }

  finish(): void {
    this.#end = null
  }

  /** The newest vote of a member that came here, or is in a certificate of our log. */
  seenOf(member: number): SeenVote | undefined {
    return this.#seen[member]
  }

  /** Forgets a member's newest vote, when another validator takes its seat. */
  forget(member: number): void {
    this.#seen[member] = undefined
  }

  onVote(signers: readonly number[], epoch: number, vote: Vote | Certificate): void {
    // Single votes are unchecked, and one of a Byzantine member may not fit a certificate's form.
    if ((vote.kind === 'skip') !== (vote.value === ZERO_HASH)) return
    const seen = { epoch, place: placeOf(vote), vote }
    for (const signer of signers) {
      const known = this.#seen[signer]
      if (known === undefined || (epoch - known.epoch || seen.place - known.place) > 0)
        this.#seen[signer] = seen
    }
  }
}
