/**
 * A world is one simulated testnet: machines, network, clients, faults and checkers on one event
 * queue. A test with real processes tries few schedules and cannot repeat the one that failed. Here
 * nothing waits for real time, and random choices come from seeded streams, so a run can be
 * repeated exactly. Code in a world must therefore not let the real clock or unseeded randomness
 * decide anything. Deliveries are mixed into the hash of a trace, by which two runs are compared
 * (I14).
 *
 * `world-plan.ts` draws a plan from the seed. Each seed enables its own subset of the faults, at
 * its own rates (swarm testing). `lasting-plan.ts` gives some worlds links that never heal, and
 * `tight-plan.ts` gives others small budgets, because a world is too short to use up those of the
 * real size.
 *
 * A run begins with a fault phase, and a safety run ends with it. A liveness run then demands
 * progress (I11). In some of these, up to f machines of each shard first stay faulty, and the
 * others must get on alone. Then the world heals what can be healed, and waits for the obligations
 * of `checkers/liveness.ts`, such as a target height for each shard. A world stops at its first
 * violation, unless it is meant to fork.
 *
 * `machine.ts` tells how a validator runs in a world. `network.ts` loses, delays and repeats
 * frames, `load.ts` and `deal-load.ts` send payments and deals, and `genesis.ts` makes the keys and
 * accounts. In a world that reshards, `owner.ts` requests and cancels the drain, and
 * `resharding.ts` takes it to its decision. `createWorld` in `adversary/byzantine-world.ts` builds
 * a world with the Byzantine validators of its plan.
 */

import { Trace } from '@shardnet/model/parts'
import { isStopped, type Seat, seatName } from '@shardnet/protocol/wire'
import { withRepeatedMessages } from '../adversary/repeating-relay.ts'
import { BlockGaps } from '../checkers/block-gaps.ts'
import { measureBesideSlowMember } from '../checkers/block-rate.ts'
import { demandFullBudgets } from '../checkers/budgets.ts'
import { Checkers } from '../checkers/checkers.ts'
import { currentObligations, firstUnmet, type Obligations } from '../checkers/liveness.ts'
import { rogueKeyAccepted } from '../checkers/rogue-key.ts'
import { demandCapacity } from '../checkers/full-tables.ts'
import { Verdict } from '../checkers/verdict.ts'
import { Pool } from '../composer/pool.ts'
import { ContractLoad } from '../contracts/contract-load.ts'
import { FaultCounts } from '../faults/fault-counts.ts'
import type { FaultTargets } from '../faults/fault-targets.ts'
import { freezeMachines } from '../faults/freeze.ts'
import { Injector } from '../faults/injector.ts'
import { cutRelays } from '../faults/relay-outage.ts'
import type { Actor } from './actor.ts'
import type { DealWorld } from './deal-load.ts'
import type { ClientMemory } from './client-transfer.ts'
import { EventQueue } from '@shardnet/protocol/memory'
import { createGenesis, type SimulatedGenesis } from './genesis.ts'
import { Intruder } from './intruder.ts'
import { Load } from './load.ts'
import { Machine } from './machine.ts'
import { Network } from './network.ts'
import { HEALTHY_NETWORK } from './network-plan.ts'
import type { Predecessor } from './predecessor.ts'
import { PredecessorLink } from './predecessor-link.ts'
import { Registrar } from './registrar.ts'
import { Resharding } from './resharding.ts'
import { Random } from '@shardnet/protocol/primitives'
import { describeMessage } from './describe-message.ts'
import type { Frame } from './frame.ts'
import type { RunResult } from './run-result.ts'
import type { WorldPlan } from './world-plan.ts'

/** Replaces the honest validator of a seat with an actor that has its keys. */
export interface Adversary {
  readonly seat: Seat
  readonly create: (world: World, seat: Seat) => Actor
}

/**
 * Longest simulated time of the recovery phase; reached only by a world that does not get anywhere.
 */
const RECOVERY_MS_MAX = 1_200_000
const CHECK_EVERY_MS = 250
/** By then validators are up, and few clients have been there. */
const MANY_ESCROWS_AT_MS = 150
const STOPPED_ONE_IN = 4
/** While a resharding waits for timeouts and resends, a busy load would only add blocks. */
const ENDING_PAUSE_FACTOR = 4

export class World {
  readonly plan: WorldPlan
  readonly queue = new EventQueue()
  readonly counts = new FaultCounts()
  readonly trace: Trace
  readonly genesis: SimulatedGenesis
  readonly checkers: Checkers
  readonly network: Network
  /** By the shard where they sit; adversaries' seats are missing. */
  readonly machines: (readonly Machine[])[]
  readonly faultyMax: number
  /** Null unless the plan has a successor. */
  readonly resharding: Resharding | null
  /** What its composers have met. */
  readonly pool: Pool
  readonly contracts: ContractLoad | null
  readonly #link: PredecessorLink | null
  readonly #intruder: Intruder | null
  readonly #actors: (Actor | null)[]
  readonly #adversarySeats: ReadonlySet<string>
  #isLoadOver = false
  #idleUntilMs = 0
  /** Arrivals of clients at stopped shards. */
  #stopped = 0
  readonly #load: Load
  readonly #verdict: Verdict

  constructor(
    plan: WorldPlan,
    print: ((line: string) => void) | null = null,
    adversaries: readonly Adversary[] = [],
    predecessor: Predecessor | null = null,
  ) {
    this.plan = plan
    this.trace = new Trace(print)
    this.genesis = createGenesis(plan, predecessor)
    this.pool = new Pool(predecessor?.pool ?? null)
    this.faultyMax = Math.trunc((plan.size - 1) / 3)
    this.#verdict = new Verdict(() => this.queue.nowMs)
    this.#actors = Array.from({ length: plan.shards * plan.size }, () => null)
    this.#adversarySeats = new Set(adversaries.map(({ seat }) => seatName(seat)))
    this.checkers = new Checkers(
      this.#verdict,
      this,
      (seat) => this.#adversarySeats.size === 0 || !this.#adversarySeats.has(seatName(seat)),
      predecessor,
    )
    this.network = new Network({
      plan: plan.network,
      queue: this.queue,
      random: new Random(plan.seed, 'network'),
      counts: this.counts,
      shards: plan.shards,
      size: plan.size,
      deliver: (from, to, frame) => this.#deliver(from, to, frame),
    })
    this.machines = this.#createMachines()
    const byzantine = adversaries.map(({ seat, create }) => create(this, seat))
    for (const actor of byzantine) this.#seat(actor)
    this.#load = new Load(plan, this.genesis, this.#dealWorld(), predecessor?.clients)
    const { queue, genesis } = this
    const parts = { ...this.#targets(), queue, genesis, runUntil: this.#runUntil.bind(this) }
    const old = predecessor?.clients.sent ?? []
    this.resharding = plan.reshard ? new Resharding(parts, plan.reshard) : null
    this.#link = predecessor && new PredecessorLink(predecessor, parts)
    this.#intruder = plan.reshard || predecessor ? new Intruder(parts, byzantine, old) : null
    this.contracts = plan.evm ? new ContractLoad(parts, plan.evm, byzantine) : null
  }

  /** Runs the fault phase and, unless it is a mere safety run, the recovery phase. */
  run(isFaultPhaseOver = () => this.resharding?.isFaultPhaseOver() === true): RunResult {
    const { plan } = this
    const runUntil = this.#runUntil.bind(this)
    const injector = this.start()
    if (plan.slowMemberDelayMs !== undefined) {
      const problem = measureBesideSlowMember(this, plan.slowMemberDelayMs, runUntil)
      if (problem !== null) this.#verdict.report('I39 rate of blocks', problem)
    }
    this.#runUntil(plan.faultPhaseMs, isFaultPhaseOver)
    injector.stop()
    if (plan.kind === 'liveness') {
      if (this.#verdict.isClean) this.#endFaults()
      if (this.#verdict.isClean) this.#recover()
      if (this.#verdict.isClean) this.contracts?.demandIdle()
      demandFullBudgets(this, runUntil)
      if (plan.hasTableFilling && this.#verdict.isClean)
        demandCapacity(this, this.#actors, runUntil)
    }
    return this.result()
  }

  /** Starts validators, clients and faults, which last until their injector is stopped. */
  start(): Injector {
    const { plan } = this
    if (plan.hasRogueKey) this.#offerRogueKey()
    for (const actor of this.#actors) actor?.start()
    this.machines.forEach((_, shard) => this.#arriveLater(shard))
    this.#load.planFloods(this)
    if (plan.relayOutageMs !== undefined) cutRelays(this.queue, this.#targets(), plan.relayOutageMs)
    const injector = new Injector(this.queue, this.#targets())
    injector.start()
    if (this.genesis.isSuccessor) injector.disturbFirstStart()
    this.#intruder?.start()
    if (plan.isLosingKeys === true) new Registrar(this).start()
    this.resharding?.owner.start()
    if (plan.reshard?.hasManyEscrows === true)
      this.queue.at(MANY_ESCROWS_AT_MS, () => this.#load.openManyEscrows(this.machines))
    return injector
  }

  endLoad(): void {
    this.#isLoadOver = true
  }

  clientMemory(): ClientMemory {
    return this.#load.memory()
  }

  /** Clients pay many payees in another shard at each honest validator; returns how many paid. */
  payAtAll(shard: number): number {
    const height = this.checkers.agreement.heightOf(shard)
    return this.#load.payAtAll(shard, this.machines[shard] ?? [], height)
  }

  askPredecessor(asker: string, to: Seat, request: Uint8Array, about: 'copy' | 'snapshot') {
    return this.#link?.ask({ asker, to, request, nowMs: this.queue.nowMs }, about) ?? null
  }

  #targets(): FaultTargets {
    const { plan, network, counts, checkers, machines, faultyMax } = this
    const adversariesOf = (shard: number) => this.#adversariesOf(shard)
    return { plan, network, counts, checkers, machines, faultyMax, adversariesOf }
  }

  onKilled({ shard, validator }: Seat): void {
    const closed = { kind: 'disconnected', from: validator } as const
    for (const machine of this.machines[shard] ?? []) {
      if (machine.seat.validator === validator) continue
      machine.later(0, () => machine.guarded(() => machine.process?.feed(closed)))
    }
  }

  onReseated(): void {
    const all = this.machines.flat()
    for (const shard of this.machines.keys())
      this.machines[shard] = all.filter(({ seat }) => seat.shard === shard)
  }

  /** A message goes from one validator id to another. */
  send(from: Seat, to: Seat, frame: Frame): void {
    const isReplayed = this.plan.deals.isReplayed === true && from.shard !== to.shard
    const relay = isReplayed ? this.#actors[from.shard * this.plan.size + from.validator] : null
    const ledger = relay instanceof Machine ? relay.process?.ledger : undefined
    this.network.send(from, to, ledger ? withRepeatedMessages(frame, ledger) : frame)
  }

  /** What no running network can make good: keys that its genesis should not have. */
  #offerRogueKey(): void {
    const problem = rogueKeyAccepted(new Random(this.plan.seed, 'founding'))
    this.counts.add('rogue key offered')
    if (problem !== null) this.#verdict.report('I3 certified', problem)
  }

  #createMachines(): Machine[][] {
    const { shards, size } = this.plan
    return Array.from({ length: shards }, (_, shard) =>
      Array.from({ length: size }, (_, validator) => ({ shard, validator }))
        .filter((seat) => !this.#adversarySeats.has(seatName(seat)))
        .map((seat) => {
          const send = (to: Seat, frame: Frame): void => {
            this.checkers.meters.onSent(machine, to, frame)
            machine.post(to, frame)
          }
          const machine: Machine = new Machine(seat, this, { send, watch: this.checkers })
          machine.initialise()
          this.#seat(machine)
          return machine
        }),
    )
  }

  #deliver(from: Seat, to: Seat, frame: Frame): void {
    const actor = this.#actors[to.shard * this.plan.size + to.validator]
    const { trace } = this
    trace.mix(this.queue.nowMs * 1_000)
    trace.mix(frame.bytes.length * 4_096 + from.validator * 64 + to.validator)
    trace.mix(frame.digest)
    if (trace.isPrinting)
      trace.line(() => `${seatName(from)} -> ${seatName(to)} ${describeMessage(frame)}`)
    actor?.onFrame(from, frame)
  }

  #seat(actor: Actor): void {
    this.#actors[actor.seat.shard * this.plan.size + actor.seat.validator] = actor
  }

  #adversariesOf(shard: number): number {
    return [...this.#adversarySeats].filter((name) => name.startsWith(`${shard}/`)).length
  }

  #dealWorld(): DealWorld {
    const { agreement, reExecution } = this.checkers
    const random = new Random(this.plan.seed, 'locks')
    return {
      heightOf: (shard) => agreement.heightOf(shard),
      balanceOf: ({ shard, address }) => reExecution.balanceOf(shard, address),
      submitLater: (delayMs, lock) =>
        this.queue.at(delayMs, () => {
          if (!this.#isSilent()) random.pick(this.machines[lock.shard] ?? []).submit([lock])
        }),
    }
  }

  #isSilent(): boolean {
    return this.#isLoadOver || this.queue.nowMs >= (this.plan.load.silentFromMs ?? Infinity)
  }

  #arriveLater(shard: number): void {
    const isEnding = this.resharding !== null && this.queue.nowMs > this.plan.faultPhaseMs
    this.queue.at(this.#load.nextPauseMs() * (isEnding ? ENDING_PAUSE_FACTOR : 1), () => {
      if (this.#isSilent()) return
      const { agreement, drains } = this.checkers
      // Admission refuses most of what comes to a stopped shard, but a slow validator takes some.
      const isTaken = !isStopped(drains.of(shard)) || this.#stopped++ % STOPPED_ONE_IN === 0
      if (isTaken && this.queue.nowMs >= this.#idleUntilMs) {
        this.#load.arrive(shard, this.machines[shard] ?? [], agreement.heightOf(shard))
        this.contracts?.arrive(shard)
      }
      this.#arriveLater(shard)
    })
  }

  /** Runs to a time, or until something is found or reached. */
  #runUntil(endMs: number, isReached: () => boolean): boolean {
    let checkAtMs = 0
    while (this.#goesOn() && this.queue.runNext(endMs)) {
      if (this.queue.nowMs < checkAtMs) continue
      checkAtMs = this.queue.nowMs + CHECK_EVERY_MS
      this.checkers.meters.onTime(this.queue.nowMs)
      if (isReached()) return true
    }
    return isReached()
  }

  /** A world that has to fork goes on behind it: what follows is what has to be seen. */
  #goesOn(): boolean {
    return this.plan.kind === 'fork' || this.#verdict.isClean
  }

  /**
   * In some worlds faults outside of a healthy quorum freeze: up to f machines of each shard stay
   * as they are. Everybody else is well, and must make progress alone: a resharding, or else a new
   * block in time, a turn of every proposer, and all that was acknowledged until now.
   */
  #endFaults(): void {
    const { checkers, machines, plan, resharding } = this
    const random = new Random(plan.seed, 'freeze')
    const frozen = plan.isFrozen ? freezeMachines(this.#targets(), random) : new Set<Machine>()
    if (frozen.size === 0 && resharding === null) return
    const isExcused = (machine: Machine) => frozen.has(machine)
    this.heal(isExcused)
    this.trace.line(() => `frozen: ${[...frozen].map(({ name }) => name).join(', ') || 'nobody'}`)
    if (resharding !== null) return resharding.finish(frozen)
    const obligations = currentObligations(checkers, machines, { heights: plan.size, isExcused })
    this.#demand(obligations, 'with the faults frozen')
  }

  /** All links heal, who can start starts. Then all of it is obligations. */
  #recover(): void {
    const { machines, plan } = this
    const { agreement, clients, reExecution, moves, drains } = this.checkers
    this.heal()
    this.trace.line(() => 'the faults are over')
    const obligations: Obligations = {
      heights: machines.map(
        (_, of) => plan.targetHeight + (plan.lasting ? agreement.heightOf(of) : 0),
      ),
      configuration: moves.targetAfter(1),
      sentOf: (shard, other) => moves.clientMessagesOf(shard, other),
      transfers: () => [...clients.openOf(({ isUp }) => isUp), ...(this.contracts?.open() ?? [])],
      escrowsOf: (shard) => reExecution.openEscrowsOf(shard),
      // A network that has handed its ledger on seats no further key.
      isExcused: ({ process }) => drains.isDecided && process?.membership?.isWaiting === true,
    }
    this.#demand(obligations, 'after the faults', () => this.endLoad())
    if (this.#verdict.isClean) this.checkers.deals.checkAtRest()
  }

  /** Where the links stay slow, an idle spell follows. */
  heal(stays: (machine: Machine) => boolean = () => false): void {
    const { lasting } = this.plan
    const machines = this.machines.flat()
    const left = new Set(machines.filter(stays).map(({ name }) => name))
    this.network.heal(lasting?.network ?? HEALTHY_NETWORK, (seat) => left.has(seatName(seat)))
    for (const machine of machines) if (!stays(machine)) machine.makeHealthy()
    if (lasting === undefined) return
    this.counts.add('links that never heal')
    this.#idleUntilMs = this.queue.nowMs + lasting.idleMs
    this.#runUntil(this.#idleUntilMs, () => false)
  }

  /** A new block of every shard, its heights, and then everything else, with no gap too long. */
  #demand(obligations: Obligations, when: string, onHeights: () => void = () => {}): void {
    const { checkers, machines, plan, queue } = this
    const { agreement } = checkers
    const gaps = new BlockGaps(plan, agreement, queue.nowMs)
    const heights = obligations.heights.map((at, of) => Math.max(at, agreement.heightOf(of) + 1))
    // A wiped validator waits for the epoch's end, and every other idle view may be skipped.
    const viewMs = plan.timing.idleBlockIntervalMs + 3 * (plan.lasting?.network.linkDelayMs ?? 0)
    const endMs =
      queue.nowMs + gaps.boundMs + RECOVERY_MS_MAX + 2 * plan.epochs.epochBlocks * viewMs
    const stalled = () => gaps.firstStalled(queue.nowMs)
    const reach = (isMet: () => boolean) =>
      this.#runUntil(endMs, () => stalled() !== null || isMet())
    reach(() => heights.every((height, shard) => agreement.heightOf(shard) >= height))
    onHeights()
    const unmet = () => firstUnmet({ ...obligations, heights }, checkers, machines, plan)
    reach(() => unmet() === null)
    const problem = this.#verdict.isClean ? (stalled() ?? unmet()) : null
    if (problem !== null) this.#verdict.report('I11 liveness', `${problem} ${when}`)
  }

  result(): RunResult {
    const { plan, checkers, queue } = this
    const heights = this.machines.map((_, shard) => checkers.agreement.heightOf(shard))
    for (const value of [queue.count, ...heights]) this.trace.mix(value)
    return {
      seed: plan.seed,
      kind: plan.kind,
      violation: this.#verdict.violations[0] ?? null,
      traceHash: this.trace.hash,
      events: queue.count,
      simulatedMs: queue.nowMs,
      heightMin: Math.min(...heights),
      heights: heights.reduce((sum, height) => sum + height, 0),
      votes: checkers.logs.votes.reduce((sum, { count }) => sum + count, 0),
      submitted: this.#load.submitted,
      acknowledged: checkers.clients.acknowledged,
      committed: checkers.clients.committed,
      faults: this.counts.entries(),
      peaks: checkers.meters.peaks.readings,
    }
  }
}
