import { AGGREGATE_CHECKS } from '@shardnet/model/parts'
import type { Effect, Replica } from '@shardnet/protocol/consensus'
import type { Hash } from '@shardnet/protocol/primitives'
import { blockHashOf, importDigestOf, type PeerMessage, type Seat } from '@shardnet/protocol/wire'
import { Bucket } from './bucket.ts'
import type { Peaks } from './peaks.ts'
import type { Step } from './step.ts'

/** The figures of docs/reference/resource-limits.md#work, in Ed25519 checks. */
const MEMBERS_PER_SECOND = 800
const MEMBER_BURST = 250
const BUNDLES_PER_SECOND = 500
const BUNDLES_BURST = 2_000
/** 39 % of a core on which a check takes 0.3 ms. */
const ALL_PER_SECOND = 1_300
const MESSAGES_PER_CHECK = 50
const MEMBER_METER = "work: a member's checks, +1 message of each kind"

/**
 * I26 for one process. Work that gets the shard nowhere stays within the budget of each faulty
 * member, within one budget for the bundles of all senders, and in sum within a fixed share of the
 * thread. A budget is looked at before a message is read, so one message of each kind may exceed
 * it; I15 bounds these.
 */
export class WorkMeter {
  readonly #replica: Replica
  readonly #peaks: Peaks
  readonly #isHonest: (seat: Seat) => boolean
  /** What the shard's final blocks name. */
  readonly #ordered: ReadonlySet<Hash>
  readonly #members = new Map<number, Bucket>()
  readonly #bundles = new Bucket(BUNDLES_PER_SECOND)
  readonly #all = new Bucket(ALL_PER_SECOND)
  /** By member: the kinds of messages that were checked since it is beyond its budget. */
  readonly #beyond = new Map<number, PeerMessage['kind'][]>()
  readonly #viewsWithBlock = new Set<string>()
  /** The replica's entries of bundles: a new one shows that a bundle was hashed. */
  readonly #entries = new WeakSet<object>()
  /** What was charged for a bundle, until it is ordered. */
  readonly #charges = new Map<Hash, number>()

  constructor(
    replica: Replica,
    isHonest: (seat: Seat) => boolean,
    ordered: ReadonlySet<Hash>,
    peaks: Peaks,
  ) {
    this.#peaks = peaks
    this.#replica = replica
    this.#isHonest = isHonest
    this.#ordered = ordered
  }

  /** Returns what is beyond its limit; null when nothing is. */
  take(step: Step): string | null {
    const { input } = step
    if (this.#mayServeBundles(step)) return this.#onBundles(step)
    if (input.kind !== 'message' || step.checks === 0) return null
    const sender = { shard: this.#replica.parameters.shard, validator: input.from }
    return this.#isHonest(sender) ? null : this.#onMessage(input.from, input.message, step)
  }

  onOrdered(digest: Hash): void {
    const checks = this.#charges.get(digest) ?? 0
    for (const bucket of [this.#bundles, this.#all]) bucket.add(-checks, this.#replica.nowMs)
    this.#charges.delete(digest)
  }

  /** A false answer to the request for a named bundle is a message of its sender like any other. */
  #mayServeBundles({ input }: Step): boolean {
    if (input.kind === 'timer') return input.name === 'imports'
    if (input.kind !== 'message') return input.kind === 'foreignImport'
    if (input.message.kind !== 'import') return input.message.kind === 'importAck'
    const digest = importDigestOf(input.message.bundle)
    return this.#replica.imports.get(digest) !== undefined || !this.#isNamed(digest)
  }

  #onMessage(from: number, message: PeerMessage, step: Step): string | null {
    const { shard, size } = this.#replica.parameters
    const checks = this.#fillsSlot(message, step) ? 0 : step.checks - usefulChecksOf(step.effects)
    if (checks <= 0) return null
    const bucket = this.#members.getOrInsertComputed(
      from,
      () => new Bucket(MEMBERS_PER_SECOND / size),
    )
    const level = Math.round(bucket.add(checks, this.#replica.nowMs))
    const isBeyond = this.#peaks.exceeds(MEMBER_METER, level, MEMBER_BURST)
    const kinds = isBeyond ? (this.#beyond.get(from) ?? []) : []
    this.#beyond.set(from, isBeyond ? [...kinds, message.kind] : [])
    if (!kinds.includes(message.kind)) return this.#addToSum(checks)
    return `a ${message.kind} of ${shard}/${from}, ${level} checks ahead of the rate`
  }

  /** Charges the bundles that a step took although no block names them, or found invalid. */
  #onBundles({ checks: verified, effects }: Step): string | null {
    let checks = effects.some(isRefusal) ? verified : 0
    for (const entry of this.#replica.imports.entries()) {
      if (this.#entries.has(entry)) continue
      this.#entries.add(entry)
      const { digest, count } = entry.range
      if (entry.status !== 'held' || this.#ordered.has(digest) || this.#isNamed(digest)) continue
      const price = AGGREGATE_CHECKS + count / MESSAGES_PER_CHECK
      this.#charges.set(digest, price)
      checks += price
    }
    if (checks === 0) return null
    const level = Math.round(this.#bundles.add(checks, this.#replica.nowMs))
    if (!this.#peaks.exceeds('work: checks of all bundles', level, BUNDLES_BURST))
      return this.#addToSum(checks)
    return `bundles, ${level} checks ahead of the rate for all senders together`
  }

  #addToSum(checks: number): string | null {
    const burst = BUNDLES_BURST + this.#replica.parameters.size * MEMBER_BURST
    const level = Math.round(this.#all.add(checks, this.#replica.nowMs))
    if (!this.#peaks.exceeds('work: the sum of all budgets', level, burst)) return null
    return `messages and bundles, ${level} checks ahead of their share of the thread`
  }

  #isNamed(digest: Hash): boolean {
    const blocks = this.#replica.blocks.values()
    return blocks.some(({ body }) => body.imports.some((one) => one.digest === digest))
  }

  /** The first block of a view, or final blocks that were missing. */
  #fillsSlot(message: PeerMessage, { effects }: Step): boolean {
    if (message.kind === 'blocks') return !effects.some(isRefusal)
    if (message.kind !== 'proposal') return false
    const slot = `${message.proposal.header.epoch}/${message.proposal.header.view}`
    if (this.#viewsWithBlock.has(slot) || !this.#isHeld(message)) return false
    this.#viewsWithBlock.add(slot)
    return true
  }

  #isHeld({ proposal }: Extract<PeerMessage, { kind: 'proposal' }>): boolean {
    return this.#replica.blocks.has(blockHashOf(proposal.header))
  }
}

function isRefusal(effect: Effect): boolean {
  return effect.kind === 'note' && effect.note.kind === 'refused'
}

/** The checks of a step that brought a new certificate or a new batch. */
function usefulChecksOf(effects: readonly Effect[]): number {
  const records = effects.flatMap((effect) => (effect.kind === 'persist' ? effect.records : []))
  const proofs = records.filter(({ kind }) => kind === 'certificate' || kind === 'link')
  return (
    proofs.length * AGGREGATE_CHECKS + effects.filter(({ kind }) => kind === 'checkBatch').length
  )
}
