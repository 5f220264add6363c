import type { VoteEvidence } from '../../wire/log-record.ts'

/** Evidence that was logged: one pair of signatures for each member and pair of kinds. */
export class EvidencePool {
  readonly #seen = new Set<string>()

  get size(): number {
    return this.#seen.size
  }

  /** Notes a pair; false when there is one of these kinds against the member. */
  add(
    validator: number,
    first: Pick<VoteEvidence, 'kind'>,
    second: Pick<VoteEvidence, 'kind'>,
  ): boolean {
    const pair = `${validator}/${first.kind}/${second.kind}`
    if (this.#seen.has(pair)) return false
    this.#seen.add(pair)
    return true
  }
}
