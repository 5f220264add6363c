import type { Ordering, Replica } from '@shardnet/protocol/consensus'
import {
  bytesOfHash,
  type CryptoPort,
  type Hash,
  hashOfBytes,
  must,
  Random,
  ZERO_HASH,
} from '@shardnet/protocol/primitives'
import {
  batchDigestOf,
  blockHashOf,
  bodyRootOf,
  encodePeerMessage,
  proposerOf,
  type Seat,
  seatName,
  stampEpoch,
  votePreimage,
  type PeerMessage,
  type Proposal,
} from '@shardnet/protocol/wire'
import { Frame } from '../world/frame.ts'
import type { ValidatorProcess } from '../world/validator-process.ts'
import type { World } from '../world/world.ts'

/**
 * What a member may have under way at an honest one; the rules of the protocol, written down once
 * more.
 */
const BATCHES_MAX = 8
const DIGESTS_PER_PLACE = 4
const WANTS_MAX = 4_096
const VIEWS_AHEAD_PER_MEMBER = 4
/**
 * Bundles of one source that wait at a validator, and how many a Byzantine validator sends at most.
 */
const BUNDLES_MAX = 256
const BUNDLES_SENT = 300
const IMPORTS_PER_BLOCK = 32
const PROPOSALS_PER_VIEW = 3
/** Thousands of announcements in each short epoch would cost more than the rest of a world. */
const ANNOUNCING_HEIGHTS = 10

/**
 * The resource-exhaustion attack of I16. One member fills every bounded table of the honest
 * validators with validly signed entries: batches that differ for each receiver, announcements,
 * bundles, votes, and proposals that name data which nobody has.
 */
export class TableFiller {
  readonly #seat: Seat
  readonly #world: World
  readonly #random: Random
  readonly #crypto: CryptoPort
  #epoch = 0
  /** Newest own batch that was sent. */
  #sequence = 0
  /** Up to where votes and proposals went out. */
  #view = 0
  /** Height of the base of the last epoch in which it announced bundles. */
  #announcedAt = -Infinity
  /** Of the newest process of its own. */
  #replica: Replica | null = null
  /** By destination: messages that went out in all bundles that can be made of them. */
  readonly #exposed = new Map<number, number>()
  readonly #overfull = new Map<Hash, Proposal>()

  constructor(seat: Seat, world: World) {
    this.#seat = seat
    this.#world = world
    this.#random = new Random(world.plan.seed, `crowd ${seatName(seat)}`)
    const options = world.genesis.replicaOptionsOf(seat)
    this.#crypto = options.crypto
  }

  /**
   * Sends whatever there is space for, as this process of its own sees the shard; `heard` are
   * batches of others.
   */
  fill(process: ValidatorProcess, heard: readonly PeerMessage[]): void {
    const { replica } = process
    this.#replica = replica
    const { epoch, base, context } = replica.parameters
    if (epoch !== this.#epoch) this.#sequence = this.#view = 0
    this.#epoch = epoch
    this.#sendBatches(replica, heard)
    this.#sendBundles(process)
    if (base.height >= this.#announcedAt + ANNOUNCING_HEIGHTS) {
      this.#announcedAt = base.height
      this.#announceImports(replica)
    }
    const last = replica.view + VIEWS_AHEAD_PER_MEMBER * replica.parameters.size
    const first = Math.max(this.#view, replica.committedView) + 1
    // A few views at a time.
    if (last < first + replica.parameters.size) return
    this.#announceBatches(replica)
    for (let view = first; view <= last; view++) {
      this.#vote(context, view)
      if (proposerOf(view, replica.parameters.size) === this.#seat.validator)
        this.#propose(replica, view)
    }
    this.#view = last
  }

  /** The proposal of an own turn names as much as a block may, and nobody has it. */
  overfull(message: PeerMessage): PeerMessage {
    if (message.kind !== 'proposal') return message
    const { proposal } = message
    if (proposal.header.proposer !== this.#seat.validator) return message
    const hash = blockHashOf(proposal.header)
    const known = this.#overfull.getOrInsertComputed(hash, () => this.#overfill(proposal))
    return { kind: 'proposal', proposal: known }
  }

  #overfill(proposal: Proposal): Proposal {
    const { parentHash, shard } = proposal.header
    const parent = this.#replica?.blocks.get(parentHash)?.ordering
    const final = this.#orderingOf(this.#replica)
    if (parent === undefined || parent === null || final === null) return proposal
    const batches = parent.lastSequence.flatMap((last, author) => {
      const end = must(final.lastSequence[author], 'an author is a member') + BATCHES_MAX
      return placesOf(last + 1, end).map((sequence) => {
        return { author, sequence, length: 200, digest: this.#digest() }
      })
    })
    const sources = parent.inNext.length - 1
    const imports = parent.inNext.flatMap((next, source) => {
      if (source === shard) return []
      return placesOf(next, next + Math.trunc(IMPORTS_PER_BLOCK / sources) - 1).map((first) => {
        return { source, first, count: 1, acknowledged: 0, digest: this.#digest() }
      })
    })
    this.#world.counts.add('table full: wants of a proposal')
    return this.#signed({ ...proposal, body: { imports, batches } })
  }

  /** The proposal with what its header has to say of its body, and a true signature. */
  #signed(proposal: Proposal): Proposal {
    const header = { ...proposal.header, bodyRoot: bodyRootOf(proposal.body) }
    const signature = this.#crypto.signPeer(bytesOfHash(blockHashOf(header)))
    return { ...proposal, header, signature }
  }

  /** Other bytes for each member, so that no quorum gets a batch and its place stays taken. */
  #sendBatches(replica: Replica, heard: readonly PeerMessage[]): void {
    const author = this.#seat.validator
    const ordered = this.#orderingOf(replica)?.lastSequence[author] ?? 0
    const bodies = heard.filter((message) => message.kind === 'batch')
    if (bodies.length === 0) return
    for (const sequence of placesOf(Math.max(this.#sequence, ordered) + 1, ordered + BATCHES_MAX)) {
      this.#sequence = sequence
      for (const [at, to] of this.#others(this.#seat.shard).entries()) {
        const like = bodies[(sequence + at) % bodies.length]
        if (like === undefined) continue
        const header = { ...like.signed.header, epoch: this.#epoch, author, sequence }
        const signature = this.#crypto.signPeer(bytesOfHash(batchDigestOf(header)))
        this.#send([to], { kind: 'batch', signed: { header, signature }, body: like.body })
      }
    }
  }

  #announceBatches(replica: Replica): void {
    const { lastSequence } = this.#orderingOf(replica) ?? { lastSequence: [] }
    for (const [author, last] of lastSequence.entries())
      // Those behind the first eight are refused; remembered, they would be more than one member
      // may have.
      for (const sequence of placesOf(last + 1, last + 3 * BATCHES_MAX))
        for (let again = 0; again < DIGESTS_PER_PLACE; again++)
          this.#broadcast({ kind: 'batchAck', author, sequence, digest: this.#digest() })
  }

  /**
   * Byzantine validators together announce as many bundles that nobody has as a fetch queue holds.
   */
  #announceImports(replica: Replica): void {
    const { inNext } = this.#orderingOf(replica) ?? { inNext: [] }
    const { faultyMax, shard } = replica.parameters
    const count = Math.ceil(WANTS_MAX / faultyMax / Math.max(1, inNext.length - 1))
    for (const [source, next] of inNext.entries()) {
      if (source === shard) continue
      for (let ahead = 1; ahead <= count; ahead++) {
        const range = { source, first: next + ahead, count: 1, acknowledged: 0 }
        this.#broadcast({ kind: 'importAck', reference: { ...range, digest: this.#digest() } })
      }
    }
  }

  /**
   * Messages that are on their way to another shard can be proved in as many ranges as there are
   * pairs of them. Those without the next one are valid, and no block can take them before an
   * honest bundle brings it.
   */
  #sendBundles({ replica, ledger }: ValidatorProcess): void {
    const block = replica.blocks.get(replica.tip.hash)
    if (!block?.proposal || block.certificate === null) return
    const { header } = block.proposal
    const { certificate } = block
    for (const destination of this.#world.genesis.committees.keys()) {
      if (destination === this.#seat.shard) continue
      const pair = ledger.pairAt(header.executed.height, destination)
      if (pair === null || pair.outSequence <= (this.#exposed.get(destination) ?? 0)) continue
      this.#exposed.set(destination, pair.outSequence)
      const next = ledger.acknowledgedOf(destination)
      let left = BUNDLES_SENT
      for (const first of placesOf(next + 1, pair.outSequence - 1).toReversed())
        for (const last of placesOf(first, pair.outSequence - 1)) {
          const count = last - first + 1
          const range = ledger.bundleRange(header.executed.height, destination, first, count)
          if (range === null || left-- <= 0) continue
          const bundle = { ...range, header, certificate, destination }
          this.#send(this.#others(destination), { kind: 'import', bundle })
        }
      if (left <= BUNDLES_SENT - BUNDLES_MAX) this.#world.counts.add('table full: bundles')
    }
  }

  #vote(context: Hash, view: number): void {
    for (const kind of ['prepare', 'commit', 'skip'] as const) {
      const value = kind === 'skip' ? ZERO_HASH : this.#digest()
      const signature = this.#crypto.signVote(votePreimage(context, kind, view, value))
      this.#broadcast({ kind: 'vote', vote: { kind, view, value, executedHeight: 0, signature } })
    }
  }

  /** Blocks for an own turn that is still to come. */
  #propose(replica: Replica, view: number): void {
    const last = replica.blocks.get(replica.tip.hash)?.proposal
    if (!last) return
    const proposer = this.#seat.validator
    for (let again = 1; again <= PROPOSALS_PER_VIEW; again++) {
      const header = { ...last.header, view, proposer, timeMs: last.header.timeMs + again }
      this.#broadcast({ kind: 'proposal', proposal: this.#signed({ ...last, header }) })
    }
  }

  #orderingOf(replica: Replica | null): Ordering | null {
    return replica?.blocks.get(replica.tip.hash)?.ordering ?? null
  }

  #digest(): Hash {
    return hashOfBytes(this.#random.bytes(32))
  }

  #others(shard: number): Seat[] {
    return Array.from({ length: this.#world.plan.size }, (_, validator) => ({
      shard,
      validator,
    })).filter((seat) => seatName(seat) !== seatName(this.#seat))
  }

  #broadcast(message: PeerMessage): void {
    this.#send(this.#others(this.#seat.shard), message)
  }

  #send(to: readonly Seat[], message: PeerMessage): void {
    const bytes = encodePeerMessage(stampEpoch(message, this.#epoch))
    const frame = new Frame(bytes, !this.#world.plan.isDecodingApart)
    for (const seat of to) this.#world.send(this.#seat, seat, frame)
  }
}

/** first .. last; empty when there is none. */
function placesOf(first: number, last: number): number[] {
  return Array.from({ length: Math.max(0, last - first + 1) }, (_, at) => first + at)
}
