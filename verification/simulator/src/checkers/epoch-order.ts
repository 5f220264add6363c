import type { CommitEffect } from '@shardnet/node/runtime'
import type { EpochLimits } from '@shardnet/protocol/consensus'
import type { Hash } from '@shardnet/protocol/primitives'
import { blockHashOf, type Drain, type EpochStart, type Proposal } from '@shardnet/protocol/wire'
import type { FaultCounts } from '../faults/fault-counts.ts'
import type { CommitteeFacts } from './committee-facts.ts'
import type { Verdict } from './verdict.ts'

/**
 * I18: checks, with its own copy of the rules, that the epochs of a shard close and end correctly.
 */
export class EpochOrder {
  readonly #verdict: Verdict
  readonly #facts: CommitteeFacts
  readonly #limits: EpochLimits
  readonly #counts: FaultCounts
  /** By the epoch that they end. `carried`: the counters in the first epoch start behind it. */
  readonly #ends: { readonly hash: Hash; readonly height: number; carried?: string }[] = []
  #closedAt: number | null
  /** The attempt whose last round the latest epoch end shows. */
  #finished: number | null = null
  #bytes = 0

  constructor(verdict: Verdict, facts: CommitteeFacts, limits: EpochLimits, counts: FaultCounts) {
    this.#verdict = verdict
    this.#facts = facts
    this.#limits = limits
    // The first epoch of a successor orders nothing.
    this.#closedAt = facts.isSuccessor ? 0 : null
    this.#counts = counts
  }

  /** The newest epoch that an honest member may have begun. */
  get epoch(): number {
    return this.#ends.length
  }

  /** The epoch of the block above a final height. */
  epochAfter(height: number): number {
    return this.#ends.findLastIndex((end) => end.height <= height) + 1
  }

  /** Takes each final block once, in order. */
  onFinal({ hash, proposal }: CommitEffect): void {
    const { height, shard, executed } = proposal.header
    const finished = finishedAttemptOf(executed.roots.drain, shard)
    const { batches, imports, mark, draw, proof, lostBytes = 0 } = proposal.body
    const fault = this.#faultOf(proposal)
    this.#verdict.check(fault === null, 'I18 epochs', () => `the final block ${height} ${fault}`)
    if (mark?.kind === 'end') {
      this.#counts.add('epoch end')
      this.#facts.onEnd(proposal.header)
      this.#ends.push({ hash, height })
      this.#closedAt = null
      this.#bytes = 0
      this.#finished = finished
      return
    }
    const { epochBlocks, epochBytes } = this.#limits
    if (this.#closedAt !== null) return this.#counts.add('epoch end: closing block before it')
    if (epochBlocks === 0) return
    if (finished !== null && finished !== this.#finished) {
      this.#closedAt = height
      return this.#counts.add('epoch end: by a drain')
    }
    if (proof || (executed.roots.next?.number ?? 0) > proposal.header.configuration) {
      this.#closedAt = height
      return this.#counts.add('epoch end: by a configuration')
    }
    if (draw) this.#bytes += 512 * (draw.kind === 'void' ? draw.shares.length : 1)
    this.#bytes += lostBytes
    for (const { length } of batches) this.#bytes += length + 256
    for (const { count } of imports) this.#bytes += 96 * count + 3_072
    const isLong = height === (this.#ends.at(-1)?.height ?? 0) + epochBlocks
    if (!isLong && this.#bytes < epochBytes) return
    if (!isLong) this.#counts.add('epoch end: by bytes')
    this.#closedAt = height
  }

  /** All begin an epoch alike, whether they come from the one before or from a snapshot. */
  onStart(name: string, { link, inNext, acknowledged }: EpochStart): void {
    const { header, filler, certificate } = link
    if (filler !== null) this.#counts.add('epoch start: proved by a filler')
    this.#verdict.check(
      this.#facts.isProofOf(certificate, filler ?? header),
      'I3 certified',
      () => {
        return `${name} leaves epoch ${header.epoch} with a link that proves nothing`
      },
    )
    const end = this.#ends[header.epoch]
    // A Byzantine validator's snapshot may be ahead of every honest member.
    if (end === undefined) return
    const carried = [...inNext, ...acknowledged].join()
    const isSame = end.hash === blockHashOf(header) && (end.carried ??= carried) === carried
    this.#verdict.check(isSame, 'I1 agreement', () => {
      return `${name} begins epoch ${header.epoch + 1} with another block or other counters`
    })
  }

  #faultOf({ header, body: { batches, imports, mark } }: Proposal): string | null {
    if (header.epoch !== this.epoch) return `is of epoch ${header.epoch}, not ${this.epoch}`
    if (header.configuration !== this.#facts.configurationOf(header.epoch))
      return 'names another configuration than the end before it'
    if (this.#closedAt === null) return mark ? `is an open epoch's ${mark.kind}` : null
    if (batches.length + imports.length > 0) return 'orders something in a closed epoch'
    if (header.executed.height < this.#closedAt)
      return mark?.kind === 'closing' ? null : 'is no closing block, and its epoch cannot end yet'
    if (mark?.kind !== 'end') return 'does not end its epoch'
    if (mark.previous !== (this.#ends.at(-1)?.hash ?? this.#facts.genesisHash))
      return 'names another end before it'
    return null
  }
}

/** The attempt in whose last round a shard is: decided for shard 0, drained for the others. */
export function finishedAttemptOf(drain: Drain | undefined, shard: number): number | null {
  return drain?.round === (shard === 0 ? 4 : 3) ? drain.attempt : null
}
