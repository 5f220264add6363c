import type { Certificate, VoteKind } from '@shardnet/protocol/wire'
import { membersOf } from './committee-facts.ts'
import type { PartRecords } from './log-parts.ts'
import type { Verdict } from './verdict.ts'

/**
 * I10, accountability: two conflicting certificates share at least n - 2f signers, each of whom
 * signed what no honest member signs. Compares the certificates of all honest logs of a shard.
 */
export class Blame {
  /** Members proven guilty, by shard. */
  readonly guilty: readonly Set<number>[]
  readonly #verdict: Verdict
  /** By shard, then epoch. */
  readonly #known: Map<number, Certificate>[][]

  constructor(verdict: Verdict, shards: number) {
    this.#verdict = verdict
    this.guilty = Array.from({ length: shards }, () => new Set<number>())
    this.#known = Array.from({ length: shards }, () => [])
  }

  onDurable(shard: number, { epoch, records }: PartRecords): void {
    for (const record of records)
      if (record.kind === 'certificate') this.#take(shard, epoch, record.certificate)
  }

  #take(shard: number, epoch: number, certificate: Certificate): void {
    const { kind, view, value } = certificate
    const epochs = this.#known[shard] ?? []
    const known = (epochs[epoch] ??= new Map<number, Certificate>())
    const same = known.get(placeOf(kind, view))
    if (same === undefined) known.set(placeOf(kind, view), certificate)
    else if (same.value !== value) this.#contradict(shard, same, certificate)
    if (kind === 'prepare') return
    const excluded = known.get(placeOf(kind === 'commit' ? 'skip' : 'commit', view))
    if (excluded !== undefined) this.#contradict(shard, excluded, certificate)
  }

  #contradict(shard: number, first: Certificate, second: Certificate): void {
    const signers = new Set(membersOf(second.signers))
    for (const signer of membersOf(first.signers))
      if (signers.has(signer)) this.guilty[shard]?.add(signer)
    this.#verdict.report(
      'I1 agreement',
      `shard ${shard}, view ${first.view}: certificates exclude each other, ${first.kind} ${first.value} and ${second.kind} ${second.value}`,
    )
  }
}

const KINDS: readonly VoteKind[] = ['prepare', 'commit', 'skip']

function placeOf(kind: VoteKind, view: number): number {
  return view * KINDS.length + KINDS.indexOf(kind)
}
