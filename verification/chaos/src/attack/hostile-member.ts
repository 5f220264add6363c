import { randomBytes } from 'node:crypto'
import type { NodeSetup } from '@shardnet/node/config'
import {
  bytesOfHash,
  type CryptoPort,
  decodeWith,
  type Hash,
  hashOfBytes,
  sha256,
} from '@shardnet/protocol/primitives'
import {
  batchDigestOf,
  blockHashOf,
  bodyRootOf,
  type Certificate,
  encodePeerMessage,
  epochOf,
  OUTBOX_MESSAGE_BYTES,
  type PeerMessage,
  type Proposal,
  readPeerMessage,
  stamped,
  type Seat,
} from '@shardnet/protocol/wire'
import { createCrypto } from '@shardnet/node/parts'
import type { FrameHandler, PeerNetwork, Purpose } from '@shardnet/node/peers'
import type { AttackAction } from './attack-loop.ts'

/** As many as one message may carry. */
const CERTIFICATES = 12
const BLOCKS = 64
/** An author may have so many batches under way; a block may name far more. */
const BATCHES_ALLOWED = 8
const BATCHES_NAMED = 255
const SMALL_MESSAGES = 64
/** A bundle from another shard may have so many messages. */
const BUNDLE_MESSAGES = 4_096
const IMPOSSIBLE_HEIGHT = 2 ** 50

/** The part of the peer network that the attacker intercepts. */
export type Network = Pick<PeerNetwork, 'onFrame' | 'send'>
type Batch = Extract<PeerMessage, { kind: 'batch' }>

/**
 * A Byzantine validator. The unchanged validator follows the chain, while this class rewrites its
 * outgoing messages, signs them with its key, and adds floods of its own.
 */
export class HostileMember {
  readonly #setup: Omit<NodeSetup, 'provenKeys' | 'loadAccounts'>
  readonly #crypto: CryptoPort
  readonly #peers: readonly Seat[]
  readonly #changes = new Map<string, number>()
  /** Forged proposals by the hash of the honest ones, so that all peers get the same forgery. */
  readonly #forged = new Map<Hash, PeerMessage>()
  #network: Network | null = null
  #send: Network['send'] | null = null
  #isAttacking = false
  #oldest: Certificate | null = null
  #proposal: Proposal | null = null
  #vote: Uint8Array | null = null
  #sequence = 0
  #epoch = 0

  constructor(setup: Omit<NodeSetup, 'provenKeys' | 'loadAccounts'>) {
    const { config, genesis, keys } = setup
    this.#setup = setup
    this.#crypto = createCrypto(keys)
    this.#peers = Array.from({ length: genesis.validatorsPerShard }, (_, validator) => ({
      shard: config.shard,
      validator,
    })).filter(({ validator }) => validator !== config.validator)
  }

  /** Starts the attack, and returns its actions by name. */
  begin(): ReadonlyMap<string, AttackAction> {
    this.#isAttacking = true
    return new Map<string, AttackAction>([
      ['old certificates', () => this.#toAll(this.#oldCertificates(), CERTIFICATES)],
      ['false blocks', () => this.#toAll(this.#falseBlocks(), BLOCKS)],
      ['small messages', () => this.#smallMessages()],
      ['long repetitions', () => this.#longRepetitions()],
      ...[
        'unavailable batches',
        'batches over the quota',
        'impossible heights',
        'wrong answers',
      ].map((name): [string, AttackAction] => [name, () => this.#takeCount(name)]),
    ])
  }

  /** Ends the attack; messages pass unchanged again. */
  end(): void {
    this.#isAttacking = false
  }

  /** Stands between the validator and its network. */
  onNetwork(network: Network, send: Network['send']): void {
    this.#network = network
    this.#send = send
  }

  /** Remembers what can be used against others. */
  hear(frame: Uint8Array): void {
    const message = messageIn(frame)
    if (message?.kind !== 'proposal') return
    const { proposal } = message
    this.#oldest ??= proposal.commitCertificate
    if (proposal.parentCertificate !== null) this.#proposal = proposal
  }

  /** What goes out in the place of what the validator wanted to send; null for nothing. */
  instead({ validator }: Seat, purpose: Purpose, frame: Uint8Array): Uint8Array | null {
    const message = messageIn(frame)
    if (message !== null) this.#follow(epochOf(message) ?? 0)
    if (message?.kind === 'vote') this.#vote = frame
    const { validator: self } = this.#setup.config
    const isOwnBatch = message?.kind === 'batch' && message.signed.header.author === self
    if (isOwnBatch && epochOf(message) === this.#epoch)
      this.#sequence = Math.max(this.#sequence, message.signed.header.sequence)
    if (!this.#isAttacking) return frame
    if (message?.kind === 'batch') {
      // One of the others has to ask for it.
      if (purpose === 'data') return validator === this.#peers[0]?.validator ? null : frame
      this.#count('wrong answers')
      return encodePeerMessage({ ...message, body: message.body.toReversed() })
    }
    if (message?.kind === 'proposal' && message.proposal.header.proposer === self)
      return encodePeerMessage(this.#forgedFrom(message.proposal))
    return frame
  }

  /** Follows the epoch, because peers drop messages of an earlier one unread. */
  #follow(epoch: number): void {
    if (epoch <= this.#epoch) return
    this.#epoch = epoch
    this.#sequence = 0
    this.#oldest = null
  }

  #encode(message: PeerMessage): Uint8Array {
    return encodePeerMessage(stamped(message, this.#epoch))
  }

  /**
   * Every fourth proposal is honest, because peers stop waiting for a proposer that always fails.
   */
  #forgedFrom(proposal: Proposal): PeerMessage {
    const { header, body } = proposal
    const hash = blockHashOf(header)
    const known = this.#forged.get(hash)
    if (known !== undefined) return known
    const turn = this.#forged.size % 4
    let forged: Proposal = proposal
    if (turn === 0) forged = this.#naming(proposal, BATCHES_ALLOWED)
    if (turn === 1) forged = this.#naming(proposal, BATCHES_NAMED)
    if (turn === 2) {
      forged = this.#signed(proposal, { ...header, height: IMPOSSIBLE_HEIGHT }, body)
      this.#count('impossible heights')
    }
    const message: PeerMessage = { kind: 'proposal', proposal: forged }
    this.#forged.set(hash, message)
    return message
  }

  /**
   * Within the quota it names batches that it never sends; over the quota it sends them all at
   * once.
   */
  #naming(proposal: Proposal, count: number): Proposal {
    const { validator: author } = this.#setup.config
    const isSent = count > BATCHES_ALLOWED
    const batches = Array.from({ length: count }, (_, index) => {
      const batch = this.#batch(this.#sequence + 1 + index)
      if (isSent) this.#toAll(encodePeerMessage(batch), 1)
      const { header } = batch.signed
      return {
        author,
        sequence: header.sequence,
        length: header.length,
        digest: batchDigestOf(header),
      }
    })
    this.#count(isSent ? 'batches over the quota' : 'unavailable batches', count)
    const body = { imports: [], batches }
    return this.#signed(proposal, { ...proposal.header, bodyRoot: bodyRootOf(body) }, body)
  }

  #signed(proposal: Proposal, header: Proposal['header'], body: Proposal['body']): Proposal {
    const signature = this.#crypto.signPeer(bytesOfHash(blockHashOf(header)))
    return { ...proposal, header, body, signature }
  }

  #batch(sequence: number): Batch {
    const { config, networkId } = this.#setup
    const body = randomBytes(200)
    const header = {
      networkId,
      shard: config.shard,
      epoch: this.#epoch,
      author: config.validator,
      sequence,
      count: 1,
      length: body.length,
      bodyHash: hashOfBytes(sha256(body)),
    }
    const signature = this.#crypto.signPeer(bytesOfHash(batchDigestOf(header)))
    return { kind: 'batch', signed: { header, signature }, body }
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
    const network = this.#network
    const send = this.#send
    if (frame === null || network === null || send === null) return 0
    const taken = this.#peers.filter((peer) => Reflect.apply(send, network, [peer, 'sync', frame]))
    return taken.length * things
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
    member.onNetwork(this, send)
    const hearing: FrameHandler = (from, purpose, frame) => {
      if (purpose === 'consensus') member.hear(frame)
      return handler(from, purpose, frame)
    }
    Reflect.apply(onFrame, this, [hearing])
  }
  prototype.send = function (this: Network, to: Seat, purpose: Purpose, frame): boolean {
    const instead = member.instead(to, purpose, frame)
    return instead === null || Reflect.apply(send, this, [to, purpose, instead])
  }
}
