import { chooseEntrySeats } from '@shardnet/load-generator/counting'
import { EventQueue } from '@shardnet/protocol/memory'
import { decodeWith, must, mustHold } from '@shardnet/protocol/primitives'
import { type ImportBundle, readPeerMessage, type Seat } from '@shardnet/protocol/wire'
import { Clients } from './clients.ts'
import type { InjectedFault } from './faults.ts'
import { Trace } from './trace.ts'
import { Links } from './links.ts'
import { Member } from './member.ts'
import { Meter, type Usage } from './meter.ts'
import { Processor } from './resources.ts'
import { ShardChain } from './shard-chain.ts'
import type { Activity, CrossFrame, MemberFrame, ShardContext } from './shard-context.ts'
import type { LargeScaleGenesis } from './genesis.ts'
import {
  APART_MS_MIN,
  computeMinLinkDelayMs,
  type LargeScalePlan,
  findSimulatedReceiverShard,
  computeShardStartMs,
  computeSyncWindowMs,
} from './plan.ts'
import { StandIn } from './stand-in.ts'
import {
  createThreadTallyAndDraws,
  type DebitSums,
  type ReportedBlock,
  ShardTally,
} from './tally.ts'

/** The outcome of one shard. */
export interface ShardOutcome {
  readonly shard: number
  readonly blocks: readonly ReportedBlock[]
  readonly debits: DebitSums
  readonly usage: Usage
  readonly activity: Activity
  /** A hash over every step of a shard's replicas, followed by the hash of its last block. */
  readonly trace: string
  /**
   * The sum of a shard's balances at the end of a run. `totalOut` and `totalIn` are the amounts
   * ever sent to and taken from each shard.
   */
  readonly balances: bigint
  readonly totalOut: readonly bigint[]
  readonly totalIn: readonly bigint[]
}

/**
 * The simulation of one shard, with its own clock. Other shards reach it only through `accept`.
 *
 * If all links are slow, each member has its own clock too, and runs alone for the minimum link
 * delay while its memory is in the processor's cache.
 */
export class ShardRun implements ShardContext {
  readonly plan: LargeScalePlan
  readonly genesis: LargeScaleGenesis
  readonly shard: number
  readonly trace = new Trace()
  readonly activity: Activity = { steps: 0, frames: {}, refusals: {}, skippedViews: 0 }
  readonly tally: ShardTally
  readonly chain: ShardChain
  /** The event queue that all members of a simulated shard share; null if each has its own. */
  readonly #queue: EventQueue | null
  readonly #members: readonly Member[]
  readonly #clients: Clients
  readonly #meter: Meter
  readonly #links: Links
  readonly #windowMs: number
  /** The bundles with the most recently received header, by source shard. */
  readonly #lastOfSource = new Map<number, readonly ImportBundle[]>()
  readonly #standIns = new Map<number, StandIn>()
  #outgoing: CrossFrame[] = []
  #nowMs = 0

  constructor(
    plan: LargeScalePlan,
    genesis: LargeScaleGenesis,
    shard: number,
    shared = createThreadTallyAndDraws(plan, [shard]),
  ) {
    const { size, entries, cores, sharedCores } = plan
    this.plan = plan
    this.genesis = genesis
    this.shard = shard
    this.tally = new ShardTally(plan, shared, shard)
    this.chain = new ShardChain(genesis, shard, this.tally, plan.outboxWindow)
    this.#windowMs = computeSyncWindowMs(plan)
    this.#links = new Links(plan, shard)
    const common = sharedCores === null ? null : new Processor(cores * size)
    const isApart = common === null && computeMinLinkDelayMs(plan) >= APART_MS_MIN
    this.#queue = isApart ? null : new EventQueue()
    const seats = chooseEntrySeats(size, entries)
    this.#members = Array.from({ length: size }, (_, self) => {
      // With faults, clients may resend a transfer to any validator.
      const isEntry = seats.includes(self) || plan.faults.length > 0
      const processor = common ?? new Processor(cores)
      return new Member(this, { self, isEntry, processor, queue: this.#queue ?? new EventQueue() })
    })
    this.#clients = new Clients(this, shared.draws, this.#members)
    this.#meter = new Meter(this, this.#members)
    const startMs = computeShardStartMs(plan, shard)
    for (const member of this.#members) member.at(startMs, () => member.start())
  }

  get members(): readonly Member[] {
    return this.#members
  }

  /** The highest consensus view of any member of a simulated shard. */
  get view(): number {
    return Math.max(...this.#members.map(({ replica }) => replica.view))
  }

  /** Applies a fault to its targets in this shard. */
  apply({ steps, forMs }: InjectedFault): void {
    for (const step of steps) {
      if (step.target.shard !== this.shard) continue
      this.#members[step.target.validator]?.faults?.apply(step, forMs)
      if (step.kind === 'kill') this.#closeConnections(step.target)
    }
  }

  /**
   * Tells the other members that a killed member's connections have closed, after its last frames.
   */
  #closeConnections(killed: Seat): void {
    const from = killed.validator
    const { queue, thread, uplink } = must(this.#members[from], 'a seat has a member')
    const busyMs = uplink.take(Math.max(queue.nowMs, thread.freeAtMs), 0) - queue.nowMs
    for (const [to, member] of this.#members.entries()) {
      if (to === from) continue
      const close = () => member.feed({ kind: 'disconnected', from }, 0)
      member.queue.at(busyMs + this.#links.delayMsOf(from, this.shard, to), () =>
        member.faults?.receive(killed, 'consensus', close),
      )
    }
  }

  deliver(to: number, frame: MemberFrame, sentMs: number): void {
    const arrivesAtMs = sentMs + this.#links.delayMsOf(frame.input.from, this.shard, to)
    if (this.#queue === null) return this.#links.add(to, frame, arrivesAtMs)
    const member = must(this.#members[to], 'a receiver is a member')
    this.#queue.at(arrivesAtMs - this.#queue.nowMs, () => this.#deliverToMember(member, frame))
  }

  #deliverToMember(member: Member, frame: MemberFrame): void {
    if (member.faults === null) return member.receive(frame)
    const from = { shard: this.shard, validator: frame.input.from }
    member.faults.receive(from, frame.purpose, () => member.receive(frame))
  }

  deliverAcross(from: number, to: Seat, bytes: Uint8Array, sentMs: number): void {
    const linkMs = this.#links.delayMsOf(from, to.shard, to.validator)
    const delayMs = Math.max(this.#windowMs, linkMs)
    const partner = findSimulatedReceiverShard(this.plan, this.shard, to.shard)
    const standIn = partner === to.shard ? null : this.#ensureStandInShard(to.shard)
    this.#outgoing.push({
      from: { shard: standIn === null ? this.shard : to.shard, validator: from },
      to: { shard: partner, validator: to.validator },
      arrivesAtMs: sentMs + delayMs + (standIn?.lagMs ?? 0),
      bytes: standIn?.rewriteFrame(bytes) ?? bytes,
    })
  }

  accept(frame: CrossFrame): void {
    const member = must(this.#members[frame.to.validator], 'a receiver is a member')
    mustHold(frame.arrivesAtMs >= this.#nowMs, 'no frame arrives in the past')
    const bundle = this.plan.routing === 'xor' ? null : this.#decodeBundle(frame)
    const handle = () => {
      const arrived = bundle === null ? member.receiveRoutedBundle(frame) : frame
      if (arrived !== null) member.receiveAcross(arrived, bundle ?? this.#decodeBundle(arrived))
    }
    const { queue, faults } = member
    const shaped = faults && (() => faults.receive(frame.from, 'crossshard', handle))
    queue.at(frame.arrivesAtMs - queue.nowMs, shaped ?? handle)
  }

  /**
   * Simulates one shard up to a given time, and returns the frames sent to other shards meanwhile,
   * in order.
   */
  runUntil(endMs: number): CrossFrame[] {
    this.#clients.send(this.#nowMs, endMs)
    while (this.#nowMs < endMs) {
      const untilMs = Math.min(endMs, this.#meter.nextMs)
      if (this.#queue === null) this.#runApart(Math.min(untilMs, this.#nowMs + this.#windowMs))
      else runQueue(this.#queue, (this.#nowMs = untilMs))
      this.chain.settle(this.#nowMs)
      if (this.#nowMs === this.#meter.nextMs) this.#meter.read()
    }
    const outgoing = this.#outgoing
    this.#outgoing = []
    return outgoing
  }

  outcome(): ShardOutcome {
    const { shard, activity, chain } = this
    const { balances, totalOut, totalIn } = chain.ledger.supplyParts()
    const trace = `${this.trace.hash} ${chain.log.final.at(-1) ?? ''}`
    const { blocks, debits } = this.tally
    const { usage } = this.#meter
    return { shard, blocks, debits, usage, activity, trace, balances, totalOut, totalIn }
  }

  #ensureStandInShard(shard: number): StandIn {
    const standIn = this.#standIns.get(shard) ?? new StandIn(this, shard)
    this.#standIns.set(shard, standIn)
    return standIn
  }

  /**
   * Decodes a frame's bundle. Equal bundles become one object, so that their receivers share its
   * cached hashes.
   */
  #decodeBundle({ from, bytes }: CrossFrame): ImportBundle {
    const decoded = decodeWith(bytes, readPeerMessage)
    mustHold(decoded.kind === 'value' && decoded.value.kind === 'import', 'relays push bundles')
    const { bundle } = decoded.value
    const last = this.#lastOfSource.get(from.shard) ?? []
    const alike = last.filter(({ header }) => header.height === bundle.header.height)
    const same = alike.find(({ first, count }) => first === bundle.first && count === bundle.count)
    if (same === undefined) this.#lastOfSource.set(from.shard, [...alike, bundle])
    return same ?? bundle
  }

  #runApart(endMs: number): void {
    const { times, frames, rows } = this.#links.takeUntil(endMs)
    for (const [self, member] of this.#members.entries()) {
      for (const row of rows[self] ?? []) {
        const atMs = times[row] ?? 0
        mustHold(atMs >= this.#nowMs, 'no frame arrives in the past')
        runQueue(member.queue, atMs)
        this.#deliverToMember(member, must(frames[row], 'a row has a frame'))
      }
      runQueue(member.queue, endMs)
    }
    this.#nowMs = endMs
  }
}

function runQueue(queue: EventQueue, endMs: number): void {
  while (queue.runNext(endMs));
  queue.nowMs = endMs
}
