import { randomBytes } from 'node:crypto'
import { decodeWith, type Hash, hashOfBytes } from '@shardnet/protocol/primitives'
import {
  batchDigestOf,
  blockHashOf,
  type Certificate,
  EMPTY_BODY,
  encodePeerMessage,
  findMessageEpoch,
  OUTBOX_MESSAGE_BYTES,
  type PeerMessage,
  type Proposal,
  readPeerMessage,
  stampEpoch,
  type Seat,
} from '@shardnet/protocol/wire'
import type { FrameHandler, PeerNetwork, Purpose } from '@shardnet/node/peers'
import type { AttackAction } from './attack-loop.ts'
import { FalseReferences, IMPOSSIBLE_HEIGHT } from './false-references.ts'
import { type Batch, Forger, type MemberSetup } from './forger.ts'

/** As many as one message may carry. */
const CERTIFICATES = 12
const BLOCKS = 64
/** An author may have so many batches under way; a block may name far more. */
const BATCHES_ALLOWED = 8
const BATCHES_NAMED = 255
/** A wrong answer costs it the turn, and its short batches are to be ordered. */
const ANSWERS_PER_WRONG_ONE = 32
const SMALL_MESSAGES = 64
/** A bundle from another shard may have so many messages. */
const BUNDLE_MESSAGES = 4_096
/** Each round begins without floods: peers do not read a member that is over its budget. */
const ROUND_MS = 15_000
const QUIET_MS = 10_000
/** Peers take votes for so many turns of each member ahead. */
const TURNS_AHEAD = 4

const SECOND_BATCHES = 'second batches named as other data'
/** What it makes of every third turn as proposer. An empty block and an honest one follow. */
const TURNS = [
  SECOND_BATCHES,
  'far blocks named as bundles',
  SECOND_BATCHES,
  'unavailable batches',
  'batches over the quota',
  'impossible heights',
] as const
const DECOYS = 'long batches at the places of short ones'
const ANNOUNCEMENTS = 'announcements of second batches'

/** The part of the peer network that the attacker intercepts. */
export type Network = Pick<PeerNetwork, 'onFrame' | 'send'>

/**
 * A Byzantine validator. The unchanged validator follows the chain, while this class rewrites its
 * outgoing messages, signs them with its key, and adds floods of its own.
 */
export class HostileMember {
  readonly #setup: MemberSetup
  readonly #forger: Forger
  readonly #references: FalseReferences
  readonly #peers: readonly Seat[]
  readonly #changes = new Map<string, number>()
  /** The highest sequence of each author that a block of this epoch has named. */
  readonly #named: number[]
  /** What each peer gets in the place of the newest honest proposal, also when that is repeated. */
  #forged: { readonly hash: Hash; readonly proposals: readonly Proposal[] } | null = null
  #turns = 0
  #handler: FrameHandler | null = null
  #network: Network | null = null
  #send: Network['send'] | null = null
  #isAttacking = false
  #answers = 0
  #oldest: Certificate | null = null
  #proposal: Proposal | null = null
  #vote: Uint8Array | null = null
  #sequence = 0
  #view = 0
  #votedView = 0
  #epoch = 0

  constructor(setup: MemberSetup) {
    const { config, genesis } = setup
    this.#setup = setup
    this.#forger = new Forger(setup)
    this.#references = new FalseReferences(this.#forger)
    this.#named = Array.from({ length: genesis.validatorsPerShard }, () => 0)
    this.#peers = Array.from({ length: genesis.validatorsPerShard }, (_, validator) => ({
      shard: config.shard,
      validator,
    })).filter(({ validator }) => validator !== config.validator)
  }

  /** Starts the attack, and returns its actions by name. */
  begin(nowMs = () => performance.now()): ReadonlyMap<string, AttackAction> {
    this.#isAttacking = true
    const sinceMs = nowMs()
    const flood = (action: AttackAction) => () =>
      (nowMs() - sinceMs) % ROUND_MS < QUIET_MS ? 0 : action()
    return new Map<string, AttackAction>([
      ['old certificates', flood(() => this.#toAll(this.#oldCertificates(), CERTIFICATES))],
      ['false blocks', flood(() => this.#toAll(this.#falseBlocks(), BLOCKS))],
      ['small messages', flood(() => this.#smallMessages())],
      ['long repetitions', flood(() => this.#longRepetitions())],
      ['contrary votes for views ahead', () => this.#contraryVotes()],
      ...[...TURNS, DECOYS, ANNOUNCEMENTS, 'wrong answers'].map((name): [string, AttackAction] => [
        name,
        () => this.#takeCount(name),
      ]),
    ])
  }

  /** Ends the attack; messages pass unchanged again. */
  end(): void {
    this.#isAttacking = false
  }

  /** Stands between the validator and its network. */
  onNetwork(network: Network, send: Network['send'], handler: FrameHandler): void {
    this.#handler = handler
    this.#network = network
    this.#send = send
  }

  /** Remembers what can be used against others, and answers requests for what it made up. */
  hear(from: Seat, frame: Uint8Array): void {
    const message = messageIn(frame)
    const answer = message && this.#references.answerTo(message)
    if (answer !== null) this.#sendTo(from, 'sync', encodePeerMessage(answer))
    if (message?.kind !== 'proposal') return
    const { proposal } = message
    this.#oldest ??= proposal.commitCertificate
    if (proposal.parentCertificate !== null) this.#proposal = proposal
    this.#noteNamed(proposal)
  }

  /** What goes out in the place of what the validator wanted to send; null for nothing. */
  instead({ validator }: Seat, purpose: Purpose, frame: Uint8Array): Uint8Array | null {
    const message = messageIn(frame)
    if (message !== null) this.#follow(findMessageEpoch(message) ?? 0)
    if (message?.kind === 'vote') {
      this.#vote = frame
      this.#view = message.vote.view
    }
    if (message?.kind === 'batch') this.#onBatch(message)
    if (message?.kind === 'proposal' && !this.#isAttacking) this.#noteNamed(message.proposal)
    if (!this.#isAttacking) return frame
    const at = this.#peers.findIndex((peer) => peer.validator === validator)
    // One of the others has to ask for it.
    if (message?.kind === 'batch' && at === 0) {
      if (purpose === 'data') return null
      if (this.#answers++ % ANSWERS_PER_WRONG_ONE !== BATCHES_ALLOWED) return frame
      this.#count('wrong answers')
      return encodePeerMessage({ ...message, body: message.body.toReversed() })
    }
    if (message?.kind !== 'proposal') return frame
    if (message.proposal.header.proposer !== this.#setup.config.validator) return frame
    const proposal = this.#forgedFrom(message.proposal)[at]
    return proposal === undefined ? frame : encodePeerMessage({ kind: 'proposal', proposal })
  }

  #noteNamed({ header, body }: Proposal): void {
    if (header.epoch !== this.#epoch) return
    for (const { author, sequence } of body.batches)
      this.#named[author] = Math.max(sequence, this.#named[author] ?? 0)
  }

  /**
   * Before a new batch of its validator, each peer gets another long one for that place, and the
   * announcement of its neighbour's. The validator is told that all have the short one, so that it
   * names that in its turn.
   */
  #onBatch({ signed: { header } }: Batch): void {
    const { author, epoch, sequence } = header
    const isOwn = author === this.#setup.config.validator && epoch === this.#epoch
    if (!isOwn || sequence <= this.#sequence) return
    this.#sequence = sequence
    if (!this.#isAttacking) return
    const ackOf = (digest: Hash) => this.#encode({ kind: 'batchAck', author, sequence, digest })
    const decoys = this.#peers.map((peer) => ({ peer, ...this.#forger.longBatch(epoch, sequence) }))
    for (const [at, { peer, message }] of decoys.entries()) {
      const other = decoys.at(at - 1)?.digest
      if (other !== undefined) this.#count(ANNOUNCEMENTS, this.#sendTo(peer, 'data', ackOf(other)))
      this.#count(DECOYS, this.#sendTo(peer, 'data', encodePeerMessage(message())))
      void this.#handler?.(peer, 'consensus', ackOf(batchDigestOf(header)))
    }
  }

  /** Follows the epoch, because peers drop messages of an earlier one unread. */
  #follow(epoch: number): void {
    if (epoch <= this.#epoch) return
    this.#epoch = epoch
    this.#sequence = this.#votedView = 0
    this.#named.fill(0)
    this.#oldest = null
  }

  #encode(message: PeerMessage): Uint8Array {
    return encodePeerMessage(stampEpoch(message, this.#epoch))
  }

  /** One for each peer; none where the honest one goes out. */
  #forgedFrom(honest: Proposal): readonly Proposal[] {
    const hash = blockHashOf(honest.header)
    if (honest.header.view < this.#view) return []
    if (this.#forged?.hash !== hash) this.#forged = { hash, proposals: this.#forge(honest) }
    return this.#forged.proposals
  }

  #forge(honest: Proposal): readonly Proposal[] {
    const forAll = (proposal: Proposal) => this.#peers.map(() => proposal)
    if (honest.body.mark !== undefined) return []
    const at = this.#turns++
    // Peers stop waiting for a proposer that always fails.
    if (at % 3 === 1) return forAll(this.#forger.proposal(honest, EMPTY_BODY))
    const turn = at % 3 === 0 ? (TURNS[(at / 3) % TURNS.length] ?? null) : null
    if (turn !== null) this.#count(turn)
    switch (turn) {
      case SECOND_BATCHES:
        // Other batches for each peer: what a quorum has logged would get ordered.
        return this.#peers.map(() => this.#references.secondBatches(honest, this.#named))
      case 'unavailable batches':
        return forAll(this.#naming(honest, BATCHES_ALLOWED))
      case 'batches over the quota':
        return forAll(this.#naming(honest, BATCHES_NAMED))
      case 'impossible heights':
        return forAll(this.#forger.proposal(honest, honest.body, { height: IMPOSSIBLE_HEIGHT }))
      case 'far blocks named as bundles':
        this.#noteNamed(honest)
        return [this.#references.farBlocks(honest, this.#named.length)]
      case null:
        this.#noteNamed(honest)
        return []
    }
  }

  /**
   * Within the quota it names batches that it never sends; over the quota it sends them all at
   * once.
   */
  #naming(proposal: Proposal, count: number): Proposal {
    const { validator: author } = this.#setup.config
    const isSent = count > BATCHES_ALLOWED
    const batches = Array.from({ length: count }, (_, index) => {
      const batch = this.#forger.invalidBatch(this.#epoch, this.#sequence + 1 + index)
      if (isSent) this.#toAll(encodePeerMessage(batch), 1)
      const { header } = batch.signed
      const { sequence, length } = header
      return { author, sequence, length, digest: batchDigestOf(header) }
    })
    return this.#forger.proposal(proposal, { imports: [], batches })
  }

  /** Each pair is evidence, and two signatures to check. */
  #contraryVotes(): number {
    const last = this.#view + TURNS_AHEAD * this.#named.length
    let sent = 0
    for (let view = Math.max(this.#view, this.#votedView) + 1; view <= last; view++)
      for (const vote of this.#forger.contraryVotes(this.#epoch, view))
        sent += this.#toAll(this.#encode({ kind: 'vote', vote }), 1)
    this.#votedView = Math.max(this.#votedView, last)
    return sent
  }

  #oldCertificates(): Uint8Array | null {
    const certificate = this.#oldest
    if (certificate === null) return null
    const certificates = Array.from({ length: CERTIFICATES }, () => certificate)
    return this.#encode({ kind: 'certificates', certificates })
  }

  /**
   * A chain of blocks above what everybody has, with certificates whose signatures hold for
   * something else.
   */
  #falseBlocks(): Uint8Array | null {
    const proposal = this.#proposal
    const certificate = proposal?.parentCertificate ?? null
    if (proposal === null || certificate === null) return null
    const proposals = [proposal]
    for (let above = 1; above < BLOCKS; above++) {
      const parent = proposals[above - 1] ?? proposal
      const parentHash = blockHashOf(parent.header)
      const { view, height } = parent.header
      const header = { ...parent.header, view: view + 1, height: height + 1 }
      const parentCertificate = { ...certificate, view, value: parentHash }
      proposals.push({
        ...parent,
        header: { ...header, parentHash, parentView: view },
        parentCertificate,
      })
    }
    const { header } = proposals.at(-1) ?? proposal
    const last = { ...certificate, view: header.view, value: blockHashOf(header) }
    return encodePeerMessage({ kind: 'blocks', proposals, certificate: last })
  }

  /** Long to read and of no use: a known block, and a bundle that nobody asked for. */
  #longRepetitions(): number {
    const proposal = this.#proposal
    const certificate = proposal?.parentCertificate ?? null
    if (proposal === null || certificate === null) return 0
    const { header } = proposal
    const unknownHash = hashOfBytes(randomBytes(32))
    const bundle = {
      header,
      certificate,
      destination: header.shard,
      pair: {
        accumulator: unknownHash,
        outSequence: 0,
        inNext: 0,
        totalOut: 0,
        totalIn: 0,
        acknowledged: 0,
      },
      pairPath: [],
      first: 0,
      count: BUNDLE_MESSAGES,
      messages: new Uint8Array(BUNDLE_MESSAGES * OUTBOX_MESSAGE_BYTES),
      proof: [],
    }
    const messages: readonly PeerMessage[] = [
      { kind: 'proposal', proposal },
      { kind: 'fetchProposal', hash: blockHashOf(header) },
      { kind: 'import', bundle },
    ]
    return messages.reduce((sent, each) => sent + this.#toAll(encodePeerMessage(each), 1), 0)
  }

  /** Valid messages, at a rate that no honest validator reaches. */
  #smallMessages(): number {
    const hash = hashOfBytes(randomBytes(32))
    const { validator: author } = this.#setup.config
    const messages = [
      ...(this.#vote === null ? [] : [this.#vote]),
      encodePeerMessage({ kind: 'fetchBlocks', fromHeight: 1 }),
      this.#encode({ kind: 'askEpochOpen', nonce: 1 }),
      encodePeerMessage({ kind: 'fetchLink', epoch: Math.max(0, this.#epoch - 1) }),
      this.#encode({ kind: 'fetchCertificates', first: 1, last: CERTIFICATES }),
      encodePeerMessage({ kind: 'fetchBatch', digest: hash }),
      this.#encode({ kind: 'batchAck', author, sequence: this.#sequence, digest: hash }),
    ]
    let sent = 0
    for (let turn = 0; turn < SMALL_MESSAGES; turn++)
      sent += this.#toAll(messages[turn % messages.length] ?? null, 1)
    return sent
  }

  /** Returns how many things reached the others' queues. */
  #toAll(frame: Uint8Array | null, things: number): number {
    if (frame === null) return 0
    return things * this.#peers.reduce((sum, peer) => sum + this.#sendTo(peer, 'sync', frame), 0)
  }

  /** 1 if the frame reached the peer's queue, else 0. */
  #sendTo(peer: Seat, purpose: Purpose, frame: Uint8Array): number {
    if (this.#network === null || this.#send === null) return 0
    return Number(Reflect.apply(this.#send, this.#network, [peer, purpose, frame]))
  }

  #count(name: string, count = 1): void {
    this.#changes.set(name, (this.#changes.get(name) ?? 0) + count)
  }

  #takeCount(name: string): number {
    const count = this.#changes.get(name) ?? 0
    this.#changes.delete(name)
    return count
  }
}

function messageIn(frame: Uint8Array): PeerMessage | null {
  const decoded = decodeWith(frame, readPeerMessage)
  return decoded.kind === 'value' ? decoded.value : null
}

/** Patches the network class of this process, so that all frames pass through `member`. */
export function takeOver(prototype: Network, member: HostileMember): void {
  const { onFrame, send } = prototype
  prototype.onFrame = function (this: Network, handler: FrameHandler): void {
    member.onNetwork(this, send, handler)
    const hearing: FrameHandler = (from, purpose, frame) => {
      if (purpose !== 'data') member.hear(from, frame)
      return handler(from, purpose, frame)
    }
    Reflect.apply(onFrame, this, [hearing])
  }
  prototype.send = function (this: Network, to: Seat, purpose: Purpose, frame): boolean {
    const instead = member.instead(to, purpose, frame)
    return instead === null || Reflect.apply(send, this, [to, purpose, instead])
  }
}
