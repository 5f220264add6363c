import type { EpochLimits } from '@shardnet/protocol/consensus'
import type { Hash } from '@shardnet/protocol/primitives'
import {
  blockHashOf,
  findMessageEpoch,
  type LogRecord,
  type PeerMessage,
  type Seat,
  type VoteKind,
} from '@shardnet/protocol/wire'
import { type CommitEffect } from '@shardnet/node/runtime'
import { Agreement } from '../checkers/agreement.ts'
import { CommitteeFacts } from '../checkers/committee-facts.ts'
import { EpochOrder } from '../checkers/epoch-order.ts'
import { ShardVoteRules } from '../checkers/vote-rules.ts'
import type { FaultCounts } from '../faults/fault-counts.ts'
import type { Verdict } from '../checkers/verdict.ts'
import type { SimulatedGenesis } from '../world/genesis.ts'

type Statement = VoteKind | 'proposal'

/**
 * Kind, view and epoch as one number, because every message that is sent and every record is looked
 * up by it.
 */
const STATEMENTS: readonly Statement[] = ['prepare', 'commit', 'skip', 'proposal']
const placeOf = (kind: Statement, view: number, epoch: number) =>
  2 ** 20 * epoch + 4 * view + STATEMENTS.indexOf(kind)

/** One process, as the checks know it. */
export interface WatchedNode {
  readonly name: string
  readonly seat: Seat
  /** Its validator is there twice. */
  readonly isTwin: boolean
}

interface Saying {
  readonly epoch: number
  readonly kind: Statement
  readonly view: number
  readonly value: Hash
}

interface Scenario {
  readonly isTwin: (validator: number) => boolean
  readonly counts: FaultCounts
  readonly epochLimits: EpochLimits
}

/**
 * Checks the invariants of consensus (I1, I3, I9, I10 and I18 of verification/docs/testing.md) on
 * the nodes that have no twin.
 */
export class TwinsCheck {
  readonly #verdict: Verdict
  readonly #facts: CommitteeFacts
  readonly #agreement: Agreement
  readonly #votes: ShardVoteRules
  readonly #epochs: EpochOrder
  /** The epoch that each node's log has reached. */
  readonly #logEpochs = new Map<WatchedNode, number>()
  readonly #counts: FaultCounts
  readonly #isTwin: (validator: number) => boolean
  /** What each node has in its log, and so may show. */
  readonly #durable = new Map<string, Map<number, Hash>>()
  /** What either half of a validator that is there twice signed. */
  readonly #twinSayings: Map<number, Hash>[] = []
  equivocations = 0
  accused = 0

  constructor(
    verdict: Verdict,
    genesis: SimulatedGenesis,
    { isTwin, counts, epochLimits }: Scenario,
  ) {
    this.#verdict = verdict
    this.#facts = new CommitteeFacts(genesis, 0)
    this.#agreement = new Agreement(verdict, 1)
    this.#votes = new ShardVoteRules(verdict, this.#facts.genesisHash)
    this.#epochs = new EpochOrder(verdict, this.#facts, epochLimits, counts)
    this.#isTwin = isTwin
    this.#counts = counts
  }

  /** Height of the longest honest chain. */
  get height(): number {
    return this.#agreement.heightOf(0)
  }

  /** A node begins anew: it commits again what its log holds. */
  onRestart(node: WatchedNode): void {
    this.#agreement.onBoot(node)
  }

  onDurable(node: WatchedNode, records: readonly LogRecord[]): void {
    if (!node.isTwin) this.#votes.onDurable(node.name, records)
    for (const record of records) {
      if (record.kind === 'epochStart') {
        this.#logEpochs.set(node, record.link.header.epoch + 1)
        if (!node.isTwin) this.#epochs.onStart(node.name, record)
      }
      if (record.kind !== 'vote' && record.kind !== 'proposal') continue
      const own = ownSayingOf(record, node, this.#logEpochs.get(node) ?? 0)
      if (own === null) continue
      if (node.isTwin) this.#count(node, own)
      else this.#say(node, own)
    }
  }

  onSent(node: WatchedNode, message: PeerMessage): void {
    const own = node.isTwin ? null : ownSayingOf(message, node, findMessageEpoch(message) ?? 0)
    if (own === null) return
    const isOnDisk = this.#durableOf(node).get(placeOf(own.kind, own.view, own.epoch)) === own.value
    this.#verdict.check(
      isOnDisk,
      'I9 durable before shown',
      () => `${node.name} shows its ${own.kind} of view ${own.view}, which is not on its disk`,
    )
  }

  onCommit(node: WatchedNode, effect: CommitEffect): void {
    if (node.isTwin) return
    if (this.#agreement.onCommit(node, effect)) this.#epochs.onFinal(effect)
    const { certificate, hash } = effect
    this.#verdict.check(
      certificate === null || this.#facts.isProofOf(certificate, effect.proposal.header),
      'I3 certified',
      () => `${node.name} commits ${hash} with a certificate that does not prove it`,
    )
  }

  onEvidence(node: WatchedNode, accused: number): void {
    this.accused += 1
    this.#verdict.check(
      this.#isTwin(accused),
      'I10 blame',
      () => `${node.name} has evidence against ${accused}, which is there once`,
    )
  }

  onHalt(node: WatchedNode, reason: string): void {
    if (!node.isTwin) this.#verdict.report('I10 halt', `${node.name} halts: ${reason}`)
  }

  onDefect(node: WatchedNode, error: Error): void {
    // A half may find that its own key said something else; what it then asserts is not
    // checked.
    if (!node.isTwin) this.#verdict.report('own assertion', `${node.name}: ${error.message}`)
  }

  #say(node: WatchedNode, { epoch, kind, view, value }: Saying): void {
    const durable = this.#durableOf(node)
    const earlier = durable.get(placeOf(kind, view, epoch))
    durable.set(placeOf(kind, view, epoch), value)
    this.#verdict.check(
      earlier === undefined || earlier === value,
      'I9 one key, one value',
      () => `${node.name} signs two values: ${kind} ${view}`,
    )
    const excluded = excludedBy(kind)
    this.#verdict.check(
      excluded === null || !durable.has(placeOf(excluded, view, epoch)),
      'I9 COMMIT or SKIP',
      () => `${node.name} signs COMMIT and SKIP in view ${view}`,
    )
  }

  /** What both halves of a validator signed shows that they did what this is about. */
  #count(node: WatchedNode, { epoch, kind, view, value }: Saying): void {
    const durable = this.#durableOf(node)
    const said = (this.#twinSayings[node.seat.validator] ??= new Map())
    const other = said.get(placeOf(kind, view, epoch))
    const excluded = excludedBy(kind)
    if (kind === 'proposal' && !durable.has(placeOf(kind, view, epoch)))
      this.#counts.add('twin: proposal of a half')
    durable.set(placeOf(kind, view, epoch), value)
    if (other !== undefined && other !== value) {
      this.equivocations += 1
      this.#counts.add(`twin: two values, ${kind}`)
    }
    if (excluded !== null && other === undefined && said.has(placeOf(excluded, view, epoch)))
      this.#counts.add('twin: COMMIT and SKIP in one view')
    said.set(placeOf(kind, view, epoch), value)
  }

  #durableOf({ name }: WatchedNode): Map<number, Hash> {
    return this.#durable.getOrInsertComputed(name, () => new Map<number, Hash>())
  }
}

function excludedBy(kind: Statement): Statement | null {
  return kind === 'commit' ? 'skip' : kind === 'skip' ? 'commit' : null
}

/** The vote or proposal of its own in what a node logs or sends. */
function ownSayingOf(message: PeerMessage, { seat }: WatchedNode, epoch: number): Saying | null {
  if (message.kind === 'vote') {
    const { kind, view, value } = message.vote
    return { epoch, kind, view, value }
  }
  if (message.kind !== 'proposal' || message.proposal.header.proposer !== seat.validator)
    return null
  const { header } = message.proposal
  return { epoch, kind: 'proposal', view: header.view, value: blockHashOf(header) }
}
