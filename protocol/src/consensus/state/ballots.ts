import { mustHold } from '../../primitives/errors.ts'
import type { Hash } from '../../primitives/hash.ts'
import type { VoteKind } from '../../wire/certificate.ts'
import type { Vote } from '../../wire/peer-message.ts'

/** What we signed in one view; never changed afterwards. Only durable ballots may be sent. */
class OwnBallot {
  #prepare: Hash | null = null
  #commit: Hash | null = null
  #skip = false
  #proposed: Hash | null = null
  #refused: Hash | null = null
  readonly #durable = new Map<VoteKind, Vote>()

  get prepare(): Hash | null {
    return this.#prepare
  }

  get commit(): Hash | null {
    return this.#commit
  }

  get skip(): boolean {
    return this.#skip
  }

  /** Our own proposal of the view. */
  get proposed(): Hash | null {
    return this.#proposed
  }

  /** Votes that are on disk. */
  get durable(): ReadonlyMap<VoteKind, Vote> {
    return this.#durable
  }

  /** Decides a vote, by the rules that keep a member from contradicting itself. */
  decide(kind: VoteKind, value: Hash): void {
    // mutant: skip-after-commit-4
    if (kind === 'prepare')
      mustHold(this.#prepare === null && !this.#skip, 'one PREPARE in a view, none after SKIP')
    else if (kind === 'commit')
      // mutant: commit-after-skip-2
      mustHold(this.#commit === null && !this.#skip, 'one COMMIT in a view, none after SKIP')
    else mustHold(this.#commit === null && !this.#skip, 'no SKIP after COMMIT')
    this.#record(kind, value)
  }

  propose(hash: Hash): void {
    this.#proposed = hash
  }

  /** The proposal of the view breaks a rule; false when that was known. */
  refuse(hash: Hash): boolean {
    if (this.#refused === hash) return false
    this.#refused = hash
    return true
  }

  /** A vote of ours is on disk. */
  onDurable(vote: Vote): void {
    this.#durable.set(vote.kind, vote)
  }

  /** A vote that this validator logged before it restarted. */
  restore(vote: Vote): void {
    this.#record(vote.kind, vote.value)
    // mutant: lost-votes
    this.onDurable(vote)
  }

  #record(kind: VoteKind, value: Hash): void {
    if (kind === 'prepare') this.#prepare = value
    else if (kind === 'commit') this.#commit = value
    else this.#skip = true
  }
}

/**
 * What this validator signed in the views above its final chain's tip, and whether it may sign
 * more. Views up to the committed one take no votes; they are kept while their blocks are fetched,
 * whose certificates show what this key signed there.
 */
export class OwnBallots {
  readonly #ofView = new Map<number, OwnBallot>()
  #forgottenView = 0
  #hasUnknownVote = false
  // mutant: no-activation-record
  #canVote = false

  /**
   * False for a folder without its activation record, and once our key turned out to have signed
   * something that is missing from the log. Such a replica follows and never signs.
   */
  get canVote(): boolean {
    return this.#canVote
  }

  /** Applies an activation record: voting is allowed if the record names this validator. */
  onActivation(isOurs: boolean): void {
    this.#canVote = isOurs
  }

  stop(): void {
    this.#canVote = false
  }

  of(view: number): OwnBallot | undefined {
    return this.#ofView.get(view)
  }

  /** The ballot of a view, to be filled in. */
  open(view: number): OwnBallot {
    let ballot = this.#ofView.get(view)
    if (ballot === undefined) {
      ballot = new OwnBallot()
      this.#ofView.set(view, ballot)
    }
    return ballot
  }

  /** Our ballots, by view. */
  get all(): ReadonlyMap<number, OwnBallot> {
    return this.#ofView
  }

  /** Whether we have no record of this vote of ours; always false after the first such proof. */
  isFirstUnknown({ kind, view, value }: Pick<Vote, 'kind' | 'view' | 'value'>): boolean {
    if (this.#hasUnknownVote || view <= this.#forgottenView) return false
    const own = this.of(view)
    return kind === 'skip' ? own?.skip !== true : own?.[kind] !== value
  }

  onUnknownVote(): void {
    this.#hasUnknownVote = true
  }

  forgetThrough(view: number): void {
    this.#forgottenView = view
    for (const at of this.#ofView.keys()) if (at <= view) this.#ofView.delete(at)
  }
}

/**
 * Votes of the members, ours included, in the views that are still open. One of a kind counts for
 * each member.
 */
export class BallotBox {
  readonly #votes = new Map<number, Map<VoteKind, Map<number, Vote>>>()
  readonly #suspects = new Set<number>()

  /** Members that once sent a vote with a bad signature: their votes are checked one by one. */
  get suspects(): ReadonlySet<number> {
    return this.#suspects
  }

  of(view: number, kind: VoteKind): ReadonlyMap<number, Vote> {
    return this.#votes.get(view)?.get(kind) ?? NO_VOTES
  }

  /** Counts a vote unless the member has one of the kind already, which is returned. */
  add(signer: number, vote: Vote): Vote | null {
    const known = this.of(vote.view, vote.kind).get(signer)
    if (known !== undefined) return known
    const ofView = this.#votes.get(vote.view) ?? new Map<VoteKind, Map<number, Vote>>()
    const ofKind = ofView.get(vote.kind) ?? new Map<number, Vote>()
    this.#votes.set(vote.view, ofView.set(vote.kind, ofKind.set(signer, vote)))
    return null
  }

  /** Takes a vote out whose signature is wrong. */
  refuse(signer: number, { view, kind }: Pick<Vote, 'view' | 'kind'>): void {
    this.#votes.get(view)?.get(kind)?.delete(signer)
    this.#suspects.add(signer)
  }

  closeThrough(view: number): void {
    for (const at of this.#votes.keys()) if (at <= view) this.#votes.delete(at)
  }
}

const NO_VOTES: ReadonlyMap<number, Vote> = new Map()
