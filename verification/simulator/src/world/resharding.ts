import { Random } from '@shardnet/protocol/primitives'
import { isStopped } from '@shardnet/protocol/wire'
import type { Machine } from './machine.ts'
import { Owner, type OwnerWorld } from './owner.ts'
import type { ReshardPlan } from './reshard-plan.ts'

/** Faults still hit the snapshots of a decision for so long. */
const FAULTS_AFTER_DECISION_MS = 500
/** Several resends of a relay at their longest pause, and less than a long epoch. */
const BLOCKS_MAX = 400
const WAIT_MS_MAX = 1_200_000
/** Where the links stay slow, each of the blocks may also take this many of their delays. */
const DELAYS_PER_BLOCK = 3

interface ReshardingWorld extends OwnerWorld {
  /** Runs to a time, or until something is found or reached; true if it is reached. */
  runUntil(endMs: number, isReached: () => boolean): boolean
}

/** Takes a world to its decision, and demands on the way what I24 promises. */
export class Resharding {
  readonly owner: Owner
  readonly #world: ReshardingWorld
  readonly #plan: ReshardPlan
  readonly #random: Random
  #decidedAtMs = Infinity

  constructor(world: ReshardingWorld, plan: ReshardPlan) {
    this.owner = new Owner(world, plan)
    this.#world = world
    this.#plan = plan
    this.#random = new Random(world.plan.seed, 'resharding')
  }

  /** Whether more faults would only meet empty blocks. */
  isFaultPhaseOver(): boolean {
    const { checkers, queue } = this.#world
    if (checkers.drains.isDecided) this.#decidedAtMs = Math.min(this.#decidedAtMs, queue.nowMs)
    return queue.nowMs >= this.#decidedAtMs + FAULTS_AFTER_DECISION_MS
  }

  /** After the faults. The `frozen` machines, up to f of each shard, take no part. */
  finish(frozen: ReadonlySet<Machine>): void {
    const { checkers } = this.#world
    const { ending } = this.#plan
    const isTakenBack = ending === 'takenBack' || ending === 'standing'
    if (isTakenBack && !checkers.drains.isDecided) this.#takeBack(frozen)
    this.owner.pursue('decided')
    const unmet = () =>
      checkers.drains.isDecided ? this.#missingSnapshot(frozen) : 'shard 0 has not decided'
    if (ending === 'timed') this.#demandAtOnce(unmet)
    this.#demand(unmet)
  }

  /** A view that only some members skip lasts its whole timeout, whatever work there is. */
  #demandAtOnce(unmet: () => string | null): void {
    const { queue, plan, counts, machines } = this.#world
    const boundMs = plan.timing.idleBlockIntervalMs / 3
    if (this.#world.runUntil(queue.nowMs + boundMs, () => unmet() === null))
      return counts.add('reshard: drains that ended before any idle block')
    const replicas = machines.flat().flatMap(({ process }) => process?.replica ?? [])
    if (replicas.some(({ own, view }) => own.all.get(view)?.skip === true))
      return counts.add('reshard: drains that could not be timed')
    this.#fail(`${unmet()} after ${boundMs} ms without faults, idle blocks or full epochs`)
  }

  #takeBack(frozen: ReadonlySet<Machine>): void {
    const { checkers, queue, machines, counts } = this.#world
    const { drains } = checkers
    const random = this.#random
    const mayStand = this.#plan.ending === 'standing' && machines.length > 1
    const standing = mayStand ? 1 + random.below(machines.length - 1) : -1
    const down = (machines[standing] ?? []).filter((machine) => !frozen.has(machine))
    const runFor = (ms: number) => this.#world.runUntil(queue.nowMs + ms, () => drains.isDecided)
    this.owner.pursue('decided')
    runFor(random.between(0, 300))
    for (const machine of down) machine.crash('power')
    if (mayStand) runFor(random.between(0, 1_000))
    this.owner.pursue('open')
    const others = [...machines.keys()].filter((shard) => shard !== standing)
    const isExcused = () => others.some((shard) => this.#lacksQuorum(shard, down, frozen))
    const isSettled = () => drains.isDecided || this.owner.isSettled
    this.#demand(() => (isSettled() ? null : 'no cancel succeeds'), isExcused)
    if (!drains.isDecided) {
      this.#demandResumed(others, isExcused)
      counts.add(`reshard: resumed ${mayStand ? 'beside a standing shard' : 'after the faults'}`)
    }
    for (const machine of down) machine.start()
  }

  /**
   * Whether a draw has given machines that are `down` so many seats in this shard that it has more
   * than f faulty members. The fault budget cannot foresee that.
   */
  #lacksQuorum(shard: number, down: readonly Machine[], frozen: ReadonlySet<Machine>): boolean {
    const { checkers, machines, plan, faultyMax } = this.#world
    const { configurations } = checkers.moves
    return [checkers.moves.configurationOf(shard), configurations.newest].some((number) => {
      const members = Array.from({ length: plan.size }, (_, validator) => {
        const id = configurations.idAt({ shard, validator }, number)
        return machines[id.shard]?.find((machine) => machine.id.validator === id.validator)
      })
      const faulty = members.filter(
        (each) => !each || down.includes(each) || frozen.has(each) || checkers.isImpaired(each),
      )
      return faulty.length > faultyMax && down.some((machine) => members.includes(machine))
    })
  }

  /** Each shard takes what shard 0 has sent by now, is open then, and executes a transaction. */
  #demandResumed(shards: readonly number[], isExcused: () => boolean): void {
    const { checkers, genesis } = this.#world
    const { drains, reExecution } = checkers
    const sent = genesis.committees.map((_, shard) => reExecution.transit(0, shard).sent)
    this.#demand(() => {
      const late = shards.find(
        (shard) =>
          reExecution.transit(0, shard).taken < (sent[shard] ?? 0) || isStopped(drains.of(shard)),
      )
      return late === undefined ? null : `shard ${late} has not resumed after a cancel`
    }, isExcused)
    const before = genesis.committees.map((_, shard) => drains.admittedOf(shard))
    const withClients = shards.filter((shard) => genesis.accounts[shard]?.length)
    this.#demand(() => {
      const idle = withClients.find((shard) => drains.admittedOf(shard) === before[shard])
      return idle === undefined ? null : `shard ${idle} executes no transaction after a cancel`
    }, isExcused)
  }

  #missingSnapshot(frozen: ReadonlySet<Machine>): string | null {
    const { machines, checkers } = this.#world
    const without = machines.flat().find((machine) => {
      if (frozen.has(machine) || checkers.isImpaired(machine)) return false
      const newest = machine.process?.snapshots.retention.files.at(-1)?.epoch ?? 0
      return !checkers.drains.isOfDecision(machine.seat.shard, newest)
    })
    return without === undefined ? null : `${without.name} has no snapshot of the decision`
  }

  #demand(unmet: () => string | null, isExcused = () => false): void {
    const { checkers, queue, plan } = this.#world
    const slowMs = BLOCKS_MAX * DELAYS_PER_BLOCK * (plan.lasting?.network.linkDelayMs ?? 0)
    const heightMax = checkers.agreement.heightOf(0) + BLOCKS_MAX
    const isOver = () => unmet() === null || checkers.agreement.heightOf(0) > heightMax
    this.#world.runUntil(queue.nowMs + WAIT_MS_MAX + slowMs, isOver)
    const left = unmet()
    if (left !== null && !isExcused()) this.#fail(`${left}, long after the faults`)
  }

  #fail(message: string): void {
    const { verdict } = this.#world.checkers
    if (verdict.isClean) verdict.report('I24 resharding ends', message)
  }
}
