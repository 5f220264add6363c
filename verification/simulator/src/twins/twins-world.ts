/**
 * A Twins scenario tests consensus alone, after Bano et al., "Twins: BFT Systems Made Robust"
 * (OPODIS 2021). Byzantine behaviour that is written by hand covers the attacks that its author
 * thought of. Here f validators instead run twice with the same key, and partitions show the two
 * copies different parts of the network. Together they can equivocate and vote twice, without
 * malicious code.
 *
 * The nodes are the real replicas without ledger, codecs or files (`twins-node.ts`), so a scenario
 * is far cheaper than a world. Its number decides the committee, the rounds with their partitions
 * and losses, and the rates of restarts and batches (`twins-plan.ts`). After the last round the
 * network heals, and each node without a twin must commit further blocks. `twins-check.ts` checks
 * the invariants of consensus on those nodes, and counts what the twins really did.
 *
 * `npm run sim -- --twins` runs ranges of scenarios, and some searches for seeded bugs run them
 * too. Twins in whole worlds are in `adversary/twins.ts`.
 */

import { Trace } from '@shardnet/model/parts'
import { ownBatchCapacity } from '@shardnet/protocol/consensus'
import { EventQueue } from '@shardnet/protocol/memory'
import { hashOfBytes, Random } from '@shardnet/protocol/primitives'
import type { PeerMessage } from '@shardnet/protocol/wire'
import { FaultCounts } from '../faults/fault-counts.ts'
import { Verdict, type Violation } from '../checkers/verdict.ts'
import { describePeerMessage } from '../world/describe-message.ts'
import { digestOfMessage } from './message-digest.ts'
import { roundKindsOf } from './round-kinds.ts'
import { TwinsCheck } from './twins-check.ts'
import { twinsGenesisOf } from './twins-genesis.ts'
import { TwinsNode } from './twins-node.ts'
import type { TwinsPlan } from './twins-plan.ts'

/** The outcome of one Twins scenario. */
export interface TwinsResult {
  readonly index: number
  readonly violation: Violation | null
  readonly events: number
  readonly height: number
  /** Views that honest nodes skipped. */
  readonly skips: number
  /** Nodes that were killed and came back. */
  readonly restarts: number
  /** Kinds and views in which the halves of a validator signed different values. */
  readonly equivocations: number
  /** Times that a node found evidence. */
  readonly accused: number
  readonly dropped: number
  readonly cut: number
  /** Partitions by kind, drawn and fired, and what twins did in their roles. */
  readonly happened: Readonly<Record<string, number>>
}

const DELAY_MIN_MS = 0.5
const BODY_BYTES = 80
/** Heights that every node must add after the partitions are over. */
const HEIGHTS_OWED = 2
/** As long as the longest views of a committee of seven in a row (`computeViewTimeoutMs`). */
const RECOVERY_MS_MAX = 240_000

export class TwinsWorld {
  readonly #plan: TwinsPlan
  readonly #print: ((line: string) => void) | null
  readonly #queue = new EventQueue()
  readonly #random: Random
  readonly #verdict = new Verdict(() => this.#queue.nowMs)
  readonly #check: TwinsCheck
  readonly #nodes: readonly TwinsNode[]
  /** Nodes of each seat. */
  readonly #nodesOf: readonly (readonly TwinsNode[])[]
  #groupOf: readonly number[] = []
  #dropRate = 0
  readonly #counts = new FaultCounts()
  readonly #trace = new Trace()
  #skips = 0
  #restarts = 0
  #dropped = 0
  #cut = 0

  constructor(plan: TwinsPlan, print: ((line: string) => void) | null = null) {
    this.#plan = plan
    this.#print = print
    this.#random = new Random(plan.index, 'twins world')
    const genesis = twinsGenesisOf(plan.size)
    const twice = new Set(plan.seatOf.slice(plan.size))
    const epochLimits = { epochBlocks: plan.epochBlocks, epochBytes: Infinity }
    this.#check = new TwinsCheck(this.#verdict, genesis, {
      isTwin: (validator) => twice.has(validator),
      counts: this.#counts,
      epochLimits,
    })
    const ports = {
      queue: this.#queue,
      random: this.#random,
      check: this.#check,
      send: (from: TwinsNode, to: 'all' | readonly number[], message: PeerMessage) =>
        this.#send(from, to, message),
      onSkipped: () => void (this.#skips += 1),
    }
    this.#nodes = plan.seatOf.map((validator, node) => {
      const options = { ...genesis.replicaOptionsOf({ shard: 0, validator }), epochLimits }
      return new TwinsNode({ node, isTwin: twice.has(validator) }, options, ports)
    })
    this.#nodesOf = Array.from({ length: plan.size }, (_, seat) =>
      this.#nodes.filter((node) => node.seat.validator === seat),
    )
  }

  /** I14, for a share of the scenarios: a second run leaves the same trace. */
  run(): TwinsResult {
    const result = this.#runOnce()
    if (!this.#plan.isRepeated || result.violation !== null) return result
    const again = new TwinsWorld(this.#plan)
    again.#runOnce()
    const { nowMs: atMs } = this.#queue
    const message = 'a second run left another trace'
    if (again.#trace.hash !== this.#trace.hash)
      return { ...result, violation: { invariant: 'I14 replayable', message, atMs } }
    this.#counts.add('run twice with the same trace')
    return { ...result, happened: this.#counts.entries() }
  }

  #runOnce(): TwinsResult {
    const { rounds, batchRate, restartRate } = this.#plan
    for (const node of this.#nodes) node.boot()
    let endMs = 0
    this.#counts.add(`committee of ${this.#plan.size}`)
    for (const round of rounds) {
      const { forMs, groupOf, dropRate } = round
      const undisturbed = this.#cut + this.#dropped
      this.#groupOf = groupOf
      this.#dropRate = dropRate
      this.#print?.(`${this.#queue.nowMs.toFixed(1)} groups ${groupOf.join('')} drop ${dropRate}`)
      for (const node of this.#nodes) {
        if (this.#random.chance(restartRate)) this.#restart(node)
        if (this.#random.chance(batchRate)) this.#pack(node)
      }
      endMs += forMs
      while (this.#verdict.isClean && this.#queue.runNext(endMs));
      this.#queue.nowMs = endMs
      const hasFired = this.#cut + this.#dropped > undisturbed
      for (const kind of roundKindsOf(round, this.#plan.seatOf, this.#plan.size)) {
        this.#counts.add(kind)
        if (hasFired) this.#counts.add(`${kind}, fired`)
      }
    }
    this.#groupOf = this.#nodes.map(() => 0)
    this.#dropRate = 0
    if (this.#verdict.isClean) this.#recover()
    return this.#result()
  }

  /** Everybody hears everybody: new heights are required, and all in step. */
  #recover(): void {
    this.#print?.(`${this.#queue.nowMs.toFixed(1)} the partitions are over`)
    const wanted = this.#check.height + HEIGHTS_OWED
    const endMs = this.#queue.nowMs + RECOVERY_MS_MAX
    const honest = this.#nodes.filter(({ isTwin }) => !isTwin)
    const isDone = () => honest.every(({ committed }) => committed.length >= wanted)
    while (this.#verdict.isClean && !isDone() && this.#queue.runNext(endMs));
    if (!this.#verdict.isClean || isDone()) return
    const heights = honest.map(({ committed }) => committed.length).join(', ')
    this.#verdict.report(
      'I11 liveness',
      `heights ${heights} after ${RECOVERY_MS_MAX} ms without partitions, where ${wanted} is required`,
    )
  }

  #result(): TwinsResult {
    return {
      index: this.#plan.index,
      violation: this.#verdict.violations[0] ?? null,
      events: this.#queue.count,
      height: this.#check.height,
      skips: this.#skips,
      restarts: this.#restarts,
      equivocations: this.#check.equivocations,
      accused: this.#check.accused,
      dropped: this.#dropped,
      cut: this.#cut,
      happened: this.#counts.entries(),
    }
  }

  /**
   * Killed, and back with what its disk holds: its votes and certificates are all that it knows.
   */
  #restart(node: TwinsNode): void {
    if (!node.isAlive) return
    this.#restarts += 1
    if (node.isTwin) this.#counts.add('twin: restart of a half')
    this.#print?.(`${this.#queue.nowMs.toFixed(1)} ${node.node} restarts`)
    this.#check.onRestart(node)
    node.boot()
  }

  #pack(node: TwinsNode): void {
    if (ownBatchCapacity(node.replica) === 0) return
    const body = this.#random.bytes(BODY_BYTES)
    const bodyHash = hashOfBytes(this.#random.bytes(32))
    node.feed({ kind: 'packed', body, bodyHash, count: 1 })
  }

  #send(from: TwinsNode, to: 'all' | readonly number[], message: PeerMessage): void {
    this.#check.onSent(from, message)
    const seats = to === 'all' ? this.#nodesOf.keys() : to
    for (const seat of seats)
      if (seat !== from.seat.validator)
        for (const node of this.#nodesOf[seat] ?? []) this.#sendTo(from, node, message)
  }

  #sendTo(from: TwinsNode, to: TwinsNode, message: PeerMessage): void {
    if (this.#groupOf[from.node] !== this.#groupOf[to.node]) {
      this.#cut += 1
      return
    }
    if (this.#dropRate > 0 && this.#random.chance(this.#dropRate)) {
      this.#dropped += 1
      return
    }
    const delayMs = DELAY_MIN_MS + this.#random.exponential(this.#plan.delayMeanMs)
    this.#queue.at(delayMs, () => {
      if (this.#plan.isRepeated) this.#mix(from, to, message)
      this.#print?.(
        `${this.#queue.nowMs.toFixed(1)} ${from.node} -> ${to.node} ${describePeerMessage(message)}`,
      )
      to.feed({ kind: 'message', from: from.seat.validator, message })
    })
  }

  #mix(from: TwinsNode, to: TwinsNode, message: PeerMessage): void {
    this.#trace.mix(this.#queue.nowMs * 1_000)
    this.#trace.mix(from.node * 64 + to.node)
    this.#trace.mix(digestOfMessage(message))
  }
}
