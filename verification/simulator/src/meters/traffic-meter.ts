import type { Hash } from '@shardnet/protocol/primitives'
import type { PeerMessage } from '@shardnet/protocol/wire'
import { hashOf, requestedBy } from '../world/message-hash.ts'
import type { WorldPlan } from '../world/world-plan.ts'
import { Bucket } from './bucket.ts'
import type { Peaks } from './peaks.ts'

/** The figures of verification/docs/bounds.md#traffic. */
const ASKED_AGAIN_MAX = 3
const VIEW_BYTES = 8_192
const TICK_BYTES = 8_192
const TICK_BYTES_PER_MEMBER = 1_024
const TICK_BYTES_PER_SOURCE = 16_384
const BURST_TICKS = 8

const REQUESTS: ReadonlySet<PeerMessage['kind']> = new Set([
  'fetchBatch',
  'fetchImport',
  'fetchProposal',
  'fetchBlocks',
  'fetchCertificates',
  'fetchLink',
  'fetchState',
])
const ANSWERS: ReadonlySet<PeerMessage['kind']> = new Set([
  'batch',
  'import',
  'proposal',
  'blocks',
  'certificates',
  'link',
  'state',
])

/** What one process sends to one member. */
interface Link {
  readonly bucket: Bucket
  /** Requests of the member that have no answer yet. */
  owed: number
  /** Own batches that went out unasked. */
  readonly pushed: Set<Hash>
}

/** The requests for one batch, bundle or block, until a member that was asked sends it. */
interface Round {
  /** The members asked in this round. Late answers of others belong to an earlier round. */
  readonly asked: Set<number>
  hasCome: boolean
  /** How often the same item was already requested and received. */
  readonly again: number
}

/**
 * I27 for one process and the honest members of its shard. It sends them one answer for a request,
 * each own batch once, and little else; and it does not ask again and again for what they sent.
 * Losses and delays change nothing about either.
 */
export class TrafficMeter {
  readonly #self: number
  readonly #peaks: Peaks
  readonly #tickBytes: number
  readonly #tickMs: number
  readonly #links = new Map<number, Link>()
  /** The latest round of requests for each batch, bundle or block, by its hash. */
  readonly #requests = new Map<Hash, Round>()

  constructor({ size, shards, timing }: WorldPlan, self: number, peaks: Peaks) {
    this.#peaks = peaks
    this.#self = self
    this.#tickBytes =
      TICK_BYTES + size * TICK_BYTES_PER_MEMBER + (shards - 1) * TICK_BYTES_PER_SOURCE
    this.#tickMs = 4 * timing.networkDelayMs
  }

  /** A message of an honest member is read. */
  onReceived(from: number, message: PeerMessage): void {
    if (REQUESTS.has(message.kind)) this.#linkTo(from).owed++
    const hash = this.#requests.size === 0 ? null : hashOf(message)
    const request = hash === null ? undefined : this.#requests.get(hash)
    if (request?.asked.has(from)) request.hasCome = true
  }

  /** The host had no capacity to check this batch: it is as if it had not come. */
  onUnchecked(digest: Hash): void {
    const request = this.#requests.get(digest)
    if (request !== undefined) request.hasCome = false
  }

  onView(nowMs: number): void {
    for (const { bucket } of this.#links.values()) bucket.add(-VIEW_BYTES, nowMs)
  }

  /** Returns what is beyond its limit; null when nothing is. */
  onSent(to: number, message: PeerMessage, bytes: number, nowMs: number): string | null {
    const link = this.#linkTo(to)
    // Parcels have a meter of their own.
    if (message.kind === 'parcel' || this.#isFirstPush(link, message)) return null
    if (ANSWERS.has(message.kind) && link.owed > 0) {
      link.owed--
      return null
    }
    const level = Math.round(link.bucket.add(bytes, nowMs))
    if (
      this.#peaks.exceeds('traffic: bytes ahead of the rate', level, BURST_TICKS * this.#tickBytes)
    )
      return `sends member ${to} a ${message.kind}, ${level} bytes ahead of its rate`
    const hash = requestedBy(message)
    return hash === null ? null : this.#onRequest(to, hash, message.kind)
  }

  #onRequest(to: number, hash: Hash, kind: string): string | null {
    const known = this.#requests.get(hash)
    const again = known === undefined ? 0 : known.again + (known.hasCome ? 1 : 0)
    const asked = known?.hasCome === false ? known.asked : new Set<number>()
    this.#requests.set(hash, { asked: asked.add(to), hasCome: false, again })
    if (!this.#peaks.exceeds('traffic: requests for what has come', again, ASKED_AGAIN_MAX))
      return null
    return `sends a ${kind} for what honest members have sent it ${again} times: ${hash}`
  }

  #isFirstPush({ pushed }: Link, message: PeerMessage): boolean {
    const isOwn = message.kind === 'batch' && message.signed.header.author === this.#self
    const digest = isOwn ? hashOf(message) : null
    if (digest === null || pushed.has(digest)) return false
    pushed.add(digest)
    return true
  }

  #linkTo(member: number): Link {
    const link = this.#links.get(member) ?? {
      bucket: new Bucket((1_000 * this.#tickBytes) / this.#tickMs),
      owed: 0,
      pushed: new Set<Hash>(),
    }
    this.#links.set(member, link)
    return link
  }
}
