import type { Replica } from '@shardnet/protocol/consensus'
import {
  bytesOfHash,
  ZERO_HASH,
  hashOfBytes,
  type CryptoPort,
  type Hash,
  Random,
} from '@shardnet/protocol/primitives'
import { isRoutedBundleFrame } from '@shardnet/protocol/routing'
import {
  batchDigestOf,
  blockHashOf,
  encodePeerMessage,
  type Seat,
  seatName,
  stampEpoch,
  votePreimage,
  type Certificate,
  type PeerMessage,
  type Proposal,
  type Vote,
} from '@shardnet/protocol/wire'
import { CommitteeFacts } from '../checkers/committee-facts.ts'
import type { Actor } from '../world/actor.ts'
import type { ClientTransfer } from '../world/client-transfer.ts'
import { Frame } from '../world/frame.ts'
import { Machine } from '../world/machine.ts'
import type { World } from '../world/world.ts'
import { type Behaviour, drawBehaviour } from './forger-behaviour.ts'
import { CrossContextSigner, type ForeignContext } from './cross-context-signer.ts'
import { TableFiller } from './table-filler.ts'
import { falseAnswerTo, withWrongDrain, withWrongMark, withWrongPiece } from './epoch-attacks.ts'
import { drawFlood, drawOfEpochs } from './flood.ts'
import { passedOn } from './byzantine-forwarder.ts'
import { ChunkForger } from './chunk-forger.ts'
import { fieldName, fieldsOf, withOneField, type FieldKeys } from './one-field.ts'
import { WrongResponder, type BatchMessage } from './wrong-responder.ts'
import { spoilContribution } from './lying-contributor.ts'
import { falsifyLosses } from './lying-proposer.ts'
import { onUncertifiedParent } from './uncertified-parent.ts'
import { UNWATCHED } from './unwatched.ts'

/** Of each kind. */
const HEARD_MAX = 16
/**
 * Votes and proposals go by all the time; of what is seldom sent, so many forgeries go along at
 * once.
 */
const FORGERIES_OF_SELDOM = 12
/** A forger that fills tables checks this often whether they have space again. */
const REFILL_PAUSE_MS = 50
/** Messages of a burst. */
const FLOOD = 40
const OFTEN: ReadonlySet<PeerMessage['kind']> = new Set([
  'vote',
  'proposal',
  'certificate',
  'batch',
  'batchAck',
  'chunk',
])

const CONTEXTS: readonly ForeignContext[] = ['epoch', 'shard']
/** Views around the own one that cross-context certificates are on. */
const VIEWS_AROUND = 3

/**
 * A Byzantine validator that runs the real protocol and tampers with what it sends. It changes one
 * field of a message, with a valid signature (equivocation, votes for other views) or without
 * (forged bitmaps, certificates and proofs). It also withholds, replays and floods.
 */
export class Forger implements Actor {
  readonly #world: World
  readonly #machine: Machine
  readonly #random: Random
  readonly #behaviour: Behaviour
  readonly #facts: CommitteeFacts
  readonly #crypto: CryptoPort
  readonly #crossContext: CrossContextSigner
  readonly #wrongResponder: WrongResponder
  readonly #tableFiller: TableFiller
  readonly #chunkForger: ChunkForger
  #isFillingTables = false
  readonly #heard = new Map<PeerMessage['kind'], PeerMessage[]>()
  /** The turns that each field has had. One with the fewest is next, such as a rare one. */
  readonly #turns = new Map<string, number>()
  /** One message is forged for many receivers, and long ones have thousands of fields. */
  readonly #places = new WeakMap<PeerMessage, readonly [string, readonly FieldKeys[]][]>()

  constructor(seat: Seat, world: World) {
    this.#world = world
    this.#random = new Random(world.plan.seed, `forger ${seatName(seat)}`)
    this.#behaviour = drawBehaviour(this.#random, world.plan.shards)
    const options = world.genesis.replicaOptionsOf(seat)
    this.#facts = new CommitteeFacts(world.genesis, seat.shard)
    this.#crypto = options.crypto
    this.#crossContext = new CrossContextSigner(world.genesis, seat)
    this.#wrongResponder = new WrongResponder(seat, world)
    this.#tableFiller = new TableFiller(seat, world)
    this.#chunkForger = new ChunkForger(seat, world)
    const send = (to: Seat, frame: Frame): void => this.#send(to, frame)
    this.#machine = new Machine(seat, world, { send, watch: UNWATCHED })
    this.#machine.initialise()
    this.#machine.isLogChecked = false
  }

  get seat(): Seat {
    return this.#machine.seat
  }

  start(): void {
    this.#machine.start()
  }

  onFrame(from: Seat, frame: Frame): void {
    const decoded = frame.decode()
    if (decoded.kind === 'value') this.#hear(this.#machine.seatOf(from), decoded.value)
    // An honest validator stops voting when it meets a signature that it never made; a forger goes
    // on.
    const replica = this.#machine.process?.replica
    if (replica !== undefined) replica.own.onActivation(true)
    spoilContribution(replica)
    falsifyLosses(replica, this.#world.plan)
    this.#machine.onFrame(from, frame)
  }

  submit(transfers: readonly ClientTransfer[]): void {
    this.#machine.serve((clients) => clients.packUnchecked(transfers))
  }

  fillTables(): void {
    this.#isFillingTables = true
    const { process } = this.#machine
    const batches = this.#heard.get('batch') ?? []
    if (process !== null) this.#tableFiller.fill(process, batches)
    this.#world.queue.at(REFILL_PAUSE_MS, () => this.fillTables())
  }

  #hear(from: Seat, message: PeerMessage): void {
    const answer = this.#behaviour.answersWrongly ? falseAnswerTo(message) : null
    if (answer !== null) this.#attack(from, `false ${answer.kind}`, answer)
    this.#chunkForger.hear(message, this.#machine.process)
    const heard = this.#heard.getOrInsertComputed(message.kind, () => [])
    if (heard.length < HEARD_MAX) heard.push(message)
    else heard[this.#random.below(HEARD_MAX)] = message
  }

  #send(to: Seat, frame: Frame): void {
    if (this.#behaviour.isCounterfeiter && to.shard !== this.seat.shard)
      return this.#counterfeit(to, frame)
    const { withholdRate, replayRate } = this.#behaviour
    const random = this.#random
    const { counts } = this.#world
    if (random.chance(replayRate) && this.#heard.size > 0) {
      // What is seldom heard as often as the rest.
      const kinds = [...this.#heard.values(), [this.#question()], [drawOfEpochs(random)]]
      const heard = random.pick(random.pick(kinds))
      const message = random.chance(0.5) ? heard : this.#stamped(heard)
      counts.add('byzantine: replayed')
      this.#sendOrForge(to, message, this.#frameOf(encodePeerMessage(message)))
      if (message.kind === 'import') this.#certify(to, 'blocks of another shard', message.bundle)
    }
    if (random.chance(this.#behaviour.floodRate)) this.#flood(to)
    if (random.chance(this.#behaviour.crossContextRate)) this.#sendCrossContext(to)
    if (random.chance(withholdRate)) return counts.add('byzantine: withheld')
    if (isRoutedBundleFrame(frame.bytes))
      return this.#machine.post(to, passedOn(frame, this.#behaviour.forgeRate, random))
    const decoded = frame.decode()
    if (decoded.kind === 'malformed') return
    const asked = decoded.value
    if (this.#behaviour.answersWrongly && asked.kind === 'batch' && !this.#isOwn(asked)) {
      const wrong = this.#wrongResponder.answer(to, asked, this.#random)
      return this.#machine.post(to, this.#frameOf(encodePeerMessage(wrong)))
    }
    const piece = this.#behaviour.answersWrongly ? withWrongPiece(asked, random) : null
    if (piece !== null) return this.#attack(to, 'wrong piece', piece)
    const outgoing = this.#chunkForger.forgeFor(to, asked, this.#machine.process?.replica) ?? asked
    const message = this.#isFillingTables
      ? this.#tableFiller.overfull(outgoing)
      : this.#misbuilt(outgoing)
    this.#sendOrForge(
      to,
      message,
      message === asked ? frame : this.#frameOf(encodePeerMessage(message)),
    )
  }

  /**
   * In two turns of three it builds on a block without a certificate, ends an epoch wrongly, or
   * shows a round of a drain that its shard is not in.
   */
  #misbuilt(message: PeerMessage): PeerMessage {
    const replica = this.#machine.process?.replica
    if (message.kind !== 'proposal' || replica === undefined) return message
    const { proposer, view } = message.proposal.header
    const turn = Math.floor(view / this.#world.plan.size)
    if (proposer !== this.seat.validator || turn % 3 === 2) return message
    if (this.#world.plan.reshard && turn % 3 === 1) {
      this.#world.counts.add('byzantine: wrong drain')
      return this.#signed({ kind: 'proposal', proposal: withWrongDrain(message.proposal) })
    }
    const moved = onUncertifiedParent(replica, message.proposal)
    const proposal = moved ?? withWrongMark(message.proposal)
    if (proposal === null) return message
    const mark = message.proposal.body.mark?.kind === 'end' ? 'epoch end' : 'closing mark'
    this.#world.counts.add(moved ? 'byzantine: uncertified parent' : `byzantine: wrong ${mark}`)
    return this.#signed({ kind: 'proposal', proposal })
  }

  #isOwn({ signed }: BatchMessage): boolean {
    return signed.header.author === this.seat.validator
  }

  /**
   * A true certificate that proves nothing here: of another shard, as it came with a bundle, or of
   * another epoch.
   */
  #certify(to: Seat, whose: string, { certificate }: { certificate: Certificate }): void {
    this.#attack(to, `certificate of ${whose}`, this.#stamped({ kind: 'certificate', certificate }))
  }

  /**
   * What a quorum of these very keys signed in another context, of a block of this shard or of
   * none.
   */
  #sendCrossContext(to: Seat): void {
    const random = this.#random
    const replica = this.#machine.process?.replica
    if (replica === undefined) return
    const kind = random.pick(['prepare', 'commit', 'skip'] as const)
    const view = Math.max(1, replica.view + random.below(2 * VIEWS_AROUND) - VIEWS_AROUND)
    const known = replica.tree.ofView.get(view) ?? hashOfBytes(random.bytes(32))
    const place = random.pick(CONTEXTS)
    const value = kind === 'skip' ? ZERO_HASH : known
    const { epoch } = replica.parameters
    const certificate = this.#crossContext.certificate(place, { epoch, kind, view, value }, random)
    this.#certify(to, `another ${place}`, { certificate })
    const proposals = kind === 'commit' ? blocksToTip(replica, known) : []
    if (proposals.length > 0)
      this.#attack(to, 'blocks that are not final', { kind: 'blocks', proposals, certificate })
  }

  /** As if it were of the current epoch. */
  #stamped(message: PeerMessage): PeerMessage {
    return stampEpoch(message, this.#machine.process?.replica.parameters.epoch ?? 0)
  }

  #attack(to: Seat, name: string, message: PeerMessage): void {
    this.#world.counts.add(`byzantine: ${name}`)
    this.#machine.post(to, this.#frameOf(encodePeerMessage(message)))
  }

  #flood(to: Seat): void {
    const replica = this.#machine.process?.replica
    if (replica === undefined) return
    this.#world.counts.add('byzantine: flood')
    const { size, shards } = this.#world.plan
    const flooded = { view: replica.view, height: replica.tip.height, size, shards }
    for (let i = 0; i < FLOOD; i++) {
      const message = this.#stamped(drawFlood(this.#random, flooded))
      this.#machine.post(to, this.#frameOf(encodePeerMessage(this.#signed(message))))
    }
  }

  /** Nobody who is in step asks for certificates of views: asked for nothing. */
  #question(): PeerMessage {
    const first = this.#random.below(40)
    return this.#stamped({ kind: 'fetchCertificates', first, last: first + this.#random.below(40) })
  }

  /** The message as it is, or what the forger makes of it. */
  #sendOrForge(to: Seat, message: PeerMessage, frame: Frame): void {
    if (!this.#random.chance(this.#behaviour.forgeRate)) return this.#machine.post(to, frame)
    if (message.kind === 'import' && this.#random.chance(0.5))
      return this.#sendForgedBundle(to, message)
    const forgeries = OFTEN.has(message.kind) ? 1 : FORGERIES_OF_SELDOM
    for (let i = 0; i < forgeries; i++) this.#machine.post(to, this.#forged(message) ?? frame)
  }

  /**
   * A bundle that is true in all but its messages, or whose header proves them and was committed
   * in another epoch. It comes alone: a member of another shard is not listened to for a while
   * after a forgery, and a cheaper check would find most others.
   */
  #sendForgedBundle(to: Seat, message: PeerMessage): void {
    const changed = withOneField(message, ['bundle', 'messages'], this.#random)
    if (changed?.kind !== 'import') return
    const isProved = this.#random.chance(0.5)
    const bundle = isProved
      ? this.#crossContext.bundle(changed.bundle, this.#random)
      : changed.bundle
    if (bundle === null) return
    const name = `money that nobody ${isProved ? 'committed' : 'sent'}`
    this.#attack(to, name, { kind: 'import', bundle })
  }

  #counterfeit(to: Seat, frame: Frame): void {
    const decoded = frame.decode()
    if (decoded.kind === 'value' && decoded.value.kind === 'import')
      this.#sendForgedBundle(to, decoded.value)
  }

  #frameOf(bytes: Uint8Array): Frame {
    return new Frame(bytes, !this.#world.plan.isDecodingApart)
  }

  /**
   * Null where there is no field, as in an empty answer, where chance left it as it was, or no
   * bytes stand for what it became.
   */
  #forged(message: PeerMessage): Frame | null {
    const random = this.#random
    const places = this.#placesOf(message)
    if (places.length === 0) return null
    const turnsOf = (field: string) => this.#turns.get(field) ?? 0
    const fewest = Math.min(...places.map(([field]) => turnsOf(field)))
    const [name, all] = random.pick(places.filter(([field]) => turnsOf(field) === fewest))
    this.#turns.set(name, fewest + 1)
    const changed = withOneField(message, random.pick(all), random)
    if (changed === null) return null
    const isSigned = this.#random.chance(this.#behaviour.signRate)
    const bytes = encoded(() => (isSigned ? this.#signed(changed) : changed))
    if (bytes === null) return null
    this.#world.counts.add(`forged: ${name}`)
    if (isSigned) this.#world.counts.add('byzantine: signed anew')
    return this.#frameOf(bytes)
  }

  #placesOf(message: PeerMessage): readonly [string, readonly FieldKeys[]][] {
    const known = this.#places.get(message)
    if (known !== undefined) return known
    const places = [...Map.groupBy(fieldsOf(message), (keys) => fieldName(message.kind, keys))]
    this.#places.set(message, places)
    return places
  }

  /** With true signatures where they are the forger's own to give. */
  #signed(message: PeerMessage): PeerMessage {
    if (message.kind === 'vote') {
      const signature = this.#signatureOf(message.vote, message.epoch ?? 0)
      return { ...message, vote: { ...message.vote, signature } }
    }
    if (message.kind === 'proposal' && message.proposal.header.proposer === this.seat.validator) {
      const signature = this.#crypto.signPeer(bytesOfHash(blockHashOf(message.proposal.header)))
      return { kind: 'proposal', proposal: { ...message.proposal, signature } }
    }
    if (message.kind === 'batch' && this.#isOwn(message)) {
      const signature = this.#crypto.signPeer(bytesOfHash(batchDigestOf(message.signed.header)))
      return { ...message, signed: { ...message.signed, signature } }
    }
    return message
  }

  #signatureOf({ kind, view, value }: Vote, epoch: number): Uint8Array {
    const own = this.#machine.process?.replica.parameters
    const { context } = own?.epoch === epoch ? own : this.#facts.at(epoch)
    if (!this.#random.chance(this.#behaviour.crossContextRate))
      return this.#crypto.signVote(votePreimage(context, kind, view, value))
    const place = this.#random.pick(CONTEXTS)
    this.#world.counts.add(`byzantine: vote of another ${place}`)
    return this.#crossContext.sign(place, { epoch, kind, view, value })
  }
}

/** From right above the executed tip to this block; empty when one of them is not here whole. */
function blocksToTip({ blocks, tip }: Replica, last: Hash): readonly Proposal[] {
  const proposals: Proposal[] = []
  for (let hash = last; hash !== tip.hash;) {
    const entry = blocks.get(hash)
    if (entry === undefined || entry.proposal === null || entry.height <= tip.height) return []
    proposals.unshift(entry.proposal)
    hash = entry.parentHash
  }
  return proposals
}

/**
 * Null for what no bytes stand for, such as a proposal without a header: the codec of an honest
 * program does not write it.
 */
function encoded(make: () => PeerMessage): Uint8Array | null {
  try {
    return encodePeerMessage(make())
  } catch (error) {
    if (error instanceof Error) return null
    throw error
  }
}
