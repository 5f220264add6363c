import { type Input, Recovery, type Replica, step } from '@shardnet/protocol/consensus'
import { bytesOfHash, type Hash, must, Random, ZERO_HASH } from '@shardnet/protocol/primitives'
import {
  blockHashOf,
  type BlockHeader,
  bodyRootOf,
  type Certificate,
  EMPTY_BODY,
  type LogRecord,
  type PeerMessage,
  type Vote,
  type VoteKind,
  votePreimage,
} from '@shardnet/protocol/wire'
import { CommitteeFacts } from '../checkers/committee-facts.ts'
import { ShardVoteRules } from '../checkers/vote-rules.ts'
import { Verdict } from '../checkers/verdict.ts'
import { twinsGenesisOf } from '../twins/twins-genesis.ts'

const SIZE = 4
const OTHERS = [1, 2, 3]
const MOVES = 60
const WALL_MS = 1_800_000_000_000

/** A block that others can be built on. */
type Parent = Pick<BlockHeader, 'view' | 'height'> & { readonly hash: Hash }

/**
 * One honest replica against an adversary that holds all other keys, fires its timers and cuts its
 * power. Such a shard may fork, but the rules of the safety proof concern one member and must hold
 * whatever the others sign. This reaches rules, such as the alarm, that f Byzantine validators
 * never trigger. Each violation names its rule in verification/proof/Rules.v.
 * @example
 * const { violations } = new LoneVoter(7).run().verdict
 */
export class LoneVoter {
  readonly verdict = new Verdict(() => this.#nowMs)
  readonly votes: ShardVoteRules
  readonly #genesis = twinsGenesisOf(SIZE)
  readonly #facts = new CommitteeFacts(this.#genesis, 0)
  readonly #options = this.#genesis.replicaOptionsOf({ shard: 0, validator: 0 })
  readonly #random: Random
  readonly #disk: LogRecord[] = []
  readonly #blocks: Parent[]
  #unsynced: { readonly id: number; readonly records: readonly LogRecord[] }[] = []
  #deadline: Input | null = null
  #replica: Replica
  #nowMs = 0

  constructor(seed: number) {
    const { genesisHash } = this.#facts
    const { networkId } = this.#options
    this.#random = new Random(seed, 'lone voter')
    this.votes = new ShardVoteRules(this.verdict, genesisHash)
    this.#blocks = [{ hash: genesisHash, view: 0, height: 0 }]
    // The others have lost their disk.
    if (this.#random.chance(0.95))
      this.#write([{ kind: 'activation', networkId, shard: 0, validator: 0, epoch: 0 }])
    this.#replica = this.#recover()
  }

  run(): this {
    this.#feed({ kind: 'start' })
    for (let move = 0; move < MOVES; move++) {
      this.#nowMs += 1_000
      const draw = this.#random.float()
      if (draw < 0.45) this.#propose()
      else if (draw < 0.75) this.#certify()
      else if (draw < 0.87) this.#feed(this.#deadline)
      else {
        this.#replica = this.#recover()
        this.#feed({ kind: 'start' })
      }
      if (this.#random.chance(0.8)) this.#sync()
    }
    return this
  }

  /** Sends the voter a proposal, usually valid and sometimes with a flaw. */
  #propose(): void {
    const random = this.#random
    const { view } = this.#replica
    // The adversary does not have the voter's key.
    if (view % SIZE === 0) return this.#show(this.#certificate('skip', view, ZERO_HASH))
    const earlier = this.#blocks.filter((block) => block.view < view)
    const certified = earlier.findLast(
      (block) => this.#replica.certificates.forParent(block.view)?.value === block.hash,
    )
    const parent = (random.chance(0.7) ? certified : undefined) ?? random.pick(earlier.slice(-4))
    const header = this.#headerOn(parent, view, parent.height + (random.chance(0.9) ? 1 : 2))
    const hash = blockHashOf(header)
    this.votes.headersOf(0).set(hash, header)
    // Blocks with a wrong height are offered and never certified: the final chain asserts heights.
    if (header.height === parent.height + 1) this.#blocks.push({ ...header, hash })
    const hasProof = parent.view > 0 && random.chance(0.8)
    const proposal = {
      header,
      body: EMPTY_BODY,
      parentCertificate: hasProof ? this.#certificate('prepare', parent.view, parent.hash) : null,
      skipCertificates: [],
      commitCertificate: null,
      signature: this.#keyOf(header.proposer).signPeer(bytesOfHash(hash)),
    }
    this.#send({ kind: 'proposal', proposal })
  }

  #headerOn(parent: Parent, view: number, height: number): BlockHeader {
    return {
      context: this.#facts.at(0).context,
      shard: 0,
      epoch: 0,
      configuration: 0,
      view,
      height,
      parentHash: parent.hash,
      parentView: parent.view,
      proposer: view % SIZE,
      timeMs: WALL_MS + this.#nowMs,
      executed: { height: 0, roots: this.#options.genesisRoots },
      lastCommitted: { view: 0, hash: this.#facts.genesisHash },
      bodyRoot: bodyRootOf(EMPTY_BODY),
    }
  }

  #certify(): void {
    const random = this.#random
    const kind = random.pick(['prepare', 'prepare', 'commit', 'skip'] as const)
    const { view, hash } =
      kind === 'skip'
        ? { view: this.#replica.view - random.pick([0, 0, 0, 1]), hash: ZERO_HASH }
        : random.pick(this.#blocks.slice(random.chance(0.8) ? -2 : -8))
    if (view === 0) return
    const { signature } = this.#certificate(kind, view + (random.chance(0.05) ? 1 : 0), hash)
    this.#show({ ...this.#certificate(kind, view, hash), signature })
  }

  #certificate(kind: VoteKind, view: number, value: Hash): Certificate {
    const preimage = votePreimage(this.#facts.at(0).context, kind, view, value)
    const sum = this.#keyOf(1).aggregate(OTHERS.map((one) => this.#keyOf(one).signVote(preimage)))
    const signature = must(sum, 'true signatures have a sum')
    return { kind, view, value, signers: Uint8Array.of(0b1110), signature }
  }

  #keyOf(validator: number) {
    return this.#genesis.replicaOptionsOf({ shard: 0, validator }).crypto
  }

  #show(certificate: Certificate): void {
    this.#send({ kind: 'certificate', certificate })
  }

  #send(message: PeerMessage): void {
    this.#feed({ kind: 'message', from: this.#random.pick(OTHERS), message })
  }

  /** Simulates a power cut: drops unsynced records, and rebuilds the replica from its log. */
  #recover(): Replica {
    this.#unsynced = []
    const recovery = new Recovery(this.#options, [])
    for (const record of this.#disk) recovery.take(record)
    return recovery.finish()
  }

  #feed(input: Input | null): void {
    if (input === null) return
    const clock = { monotonicMs: this.#nowMs, wallMs: WALL_MS + this.#nowMs }
    for (const effect of step(this.#replica, input, clock)) {
      if (effect.kind === 'persist') this.#unsynced.push(effect)
      if (effect.kind === 'setTimer' && effect.name === 'view')
        this.#deadline = { kind: 'timer', name: 'view', sequence: effect.sequence }
      if (effect.kind === 'send' && effect.message.kind === 'vote')
        this.#onSent(effect.message.vote)
    }
  }

  #sync(): void {
    for (const { id, records } of this.#unsynced.splice(0)) {
      this.#write(records)
      this.#feed({ kind: 'persisted', id })
    }
  }

  #write(records: readonly LogRecord[]): void {
    this.#disk.push(...records)
    this.votes.onDurable('the voter', records)
    for (const record of records) {
      if (record.kind === 'vote' && this.#disk[0]?.kind !== 'activation')
        this.verdict.report('I9 vote rules', 'a vote from an empty folder breaks activation_record')
      if (record.kind === 'certificate' && this.#facts.faultOf(record.certificate, 0) !== null)
        this.verdict.report('I3 certified', 'a forgery in the log breaks certificate_checked')
    }
  }

  #onSent(vote: Vote): void {
    const isDurable = this.#disk.some((record) => record.kind === 'vote' && record.vote === vote)
    this.verdict.check(isDurable, 'I9 durable before shown', () => {
      return `${vote.kind} in view ${vote.view} breaks durable_before_it_counts`
    })
  }
}
