import type { Effect, Replica } from '@shardnet/protocol/consensus'
import type { Hash } from '@shardnet/protocol/primitives'
import {
  blockHashOf,
  importDigestOf,
  seatName,
  type ImportBundle,
  type PeerMessage,
  type Seat,
} from '@shardnet/protocol/wire'
import { AGGREGATE_CHECKS } from '../world/charged-crypto.ts'
import { Bucket } from './bucket.ts'
import type { Peaks } from './peaks.ts'
import type { Step } from './step.ts'

/** The figures of docs/reference/resource-limits.md#work, in Ed25519 checks. */
const MEMBERS_PER_SECOND = 800
const MEMBER_BURST = 250
const BUNDLES_PER_SECOND = 500
const BUNDLES_BURST = 1_500
/** What one block may name is fetched whatever the budget says. */
const NAMED_BURST = 32 * AGGREGATE_CHECKS
const MESSAGES_PER_CHECK = 50
const MEMBER_METER = "work: a member's checks, +1 message of each kind"

/**
 * I26 for one process: the work that faulty members cause, and that gets the shard nowhere, stays
 * within their budgets. A budget is looked at before a message is read, so one message of each
 * kind may exceed it; I15 bounds these.
 */
export class WorkMeter {
  readonly #replica: Replica
  readonly #peaks: Peaks
  readonly #isHonest: (seat: Seat) => boolean
  /** What the shard's final blocks name. */
  readonly #ordered: ReadonlySet<Hash>
  readonly #buckets = new Map<string, Bucket>()
  /** By member: the kinds of messages that were checked since it is beyond its budget. */
  readonly #beyond = new Map<number, PeerMessage['kind'][]>()
  readonly #viewsWithBlock = new Set<string>()
  /** The replica's entries of bundles: a new one shows that a bundle was hashed. */
  readonly #entries = new WeakSet<object>()
  /** What was charged for a bundle, until it is ordered. */
  readonly #charges = new Map<Hash, readonly [Bucket, number]>()
  /** By source: each message is hashed once for free. */
  readonly #reached = new Map<number, number>()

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
    if (input.kind === 'foreignImport') {
      const { bundle, from } = input
      const sender = { shard: bundle.header.shard, validator: from }
      const checks = this.#isNewlyHeld(bundle) ? this.#priceOf(bundle) : step.checks
      return this.#isHonest(sender) ? null : this.#onBundle(bundle, checks, seatName(sender))
    }
    if (input.kind !== 'message') return null
    const { from, message } = input
    const { shard, faultyMax } = this.#replica.parameters
    const isHonest = this.#isHonest({ shard, validator: from })
    if (message.kind !== 'import' || !this.#isNewlyHeld(message.bundle))
      return isHonest || step.checks === 0 ? null : this.#onMessage(from, message, step)
    const { bundle } = message
    const through = isHonest ? 'honest members' : `${shard}/${from}`
    const payer = `shard ${bundle.header.shard} through ${through}`
    return this.#onBundle(bundle, this.#priceOf(bundle) / (isHonest ? faultyMax : 1), payer)
  }

  onOrdered(digest: Hash): void {
    const [bucket, checks = 0] = this.#charges.get(digest) ?? []
    bucket?.add(-checks, this.#replica.nowMs)
    this.#charges.delete(digest)
  }

  #onMessage(from: number, message: PeerMessage, step: Step): string | null {
    const { shard, size } = this.#replica.parameters
    const checks = this.#fillsSlot(message, step) ? 0 : step.checks - usefulChecksOf(step.effects)
    if (checks <= 0) return null
    const bucket = this.#bucketOf(`${shard}/${from}`, MEMBERS_PER_SECOND / size)
    const level = Math.round(bucket.add(checks, this.#replica.nowMs))
    const isBeyond = this.#peaks.exceeds(MEMBER_METER, level, MEMBER_BURST)
    const kinds = isBeyond ? (this.#beyond.get(from) ?? []) : []
    this.#beyond.set(from, isBeyond ? [...kinds, message.kind] : [])
    if (!kinds.includes(message.kind)) return null
    return `a ${message.kind} of ${shard}/${from}, ${level} checks ahead of the rate`
  }

  #onBundle(bundle: ImportBundle, checks: number, payer: string): string | null {
    const digest = importDigestOf(bundle)
    if (checks === 0 || this.#ordered.has(digest)) return null
    const bucket = this.#bucketOf(payer, BUNDLES_PER_SECOND)
    const level = Math.round(bucket.add(checks, this.#replica.nowMs))
    this.#charges.set(digest, [bucket, checks])
    if (!this.#peaks.exceeds('work: checks of bundles', level, BUNDLES_BURST + NAMED_BURST))
      return null
    return `a bundle of ${payer}, ${level} checks ahead of the rate`
  }

  #isNewlyHeld(bundle: ImportBundle): boolean {
    const entry = this.#replica.imports.get(importDigestOf(bundle))
    return entry !== undefined && !this.#entries.has(entry)
  }

  #priceOf(bundle: ImportBundle): number {
    const { header, first, count } = bundle
    this.#entries.add(this.#replica.imports.get(importDigestOf(bundle)) ?? bundle)
    const reached = this.#reached.get(header.shard) ?? 0
    if (count > 0) this.#reached.set(header.shard, Math.max(reached, first + count))
    return AGGREGATE_CHECKS + Math.min(count, Math.max(0, reached - first)) / MESSAGES_PER_CHECK
  }

  /** The first block of a view, or final blocks that were missing. */
  #fillsSlot(message: PeerMessage, { effects }: Step): boolean {
    const isRefused = effects.some((one) => one.kind === 'note' && one.note.kind === 'refused')
    if (message.kind === 'blocks') return !isRefused
    if (message.kind !== 'proposal') return false
    const slot = `${message.proposal.header.epoch}/${message.proposal.header.view}`
    if (this.#viewsWithBlock.has(slot) || !this.#isHeld(message)) return false
    this.#viewsWithBlock.add(slot)
    return true
  }

  #isHeld({ proposal }: Extract<PeerMessage, { kind: 'proposal' }>): boolean {
    return this.#replica.blocks.has(blockHashOf(proposal.header))
  }

  #bucketOf(payer: string, perSecond: number): Bucket {
    const bucket = this.#buckets.get(payer) ?? new Bucket(perSecond)
    this.#buckets.set(payer, bucket)
    return bucket
  }
}

/** The checks of a step that brought a new certificate or a new batch. */
function usefulChecksOf(effects: readonly Effect[]): number {
  const records = effects.flatMap((effect) => (effect.kind === 'persist' ? effect.records : []))
  const proofs = records.filter(({ kind }) => kind === 'certificate' || kind === 'link')
  return (
    proofs.length * AGGREGATE_CHECKS + effects.filter(({ kind }) => kind === 'checkBatch').length
  )
}
