import { isSameSeat } from '@shardnet/protocol/routing'
import type { Seat } from '@shardnet/protocol/wire'
import { LinkFault, linksBetween, type Link } from '../world/link-fault.ts'
import type { Machine } from '../world/machine.ts'
import { must, type Random } from '@shardnet/protocol/primitives'
import type { FaultKind } from './fault-plan.ts'
import type { InjectionTargets } from './fault-targets.ts'
import {
  drawPartition,
  drawShardPartition,
  type PartitionShape,
  type ShardPartitionShape,
} from './partition.ts'

const PARTITION_MEAN_MS = 8_000
const SLOW_MEAN_MS = 10_000

/**
 * Faults of links. They affect Byzantine validators as they do honest ones.
 */
export class NetworkFaults {
  readonly #targets: InjectionTargets

  constructor(targets: InjectionTargets) {
    this.#targets = targets
  }

  /** A committee falls apart. */
  partition(kind: FaultKind, shape: PartitionShape, shard: number, random: Random): void {
    const { plan, faultyMax } = this.#targets
    const links = drawPartition(shape, plan.size, faultyMax, random)
    const ids = this.#idsOf(shard)
    const idAt = (seat: number): Seat => must(ids[seat], 'a seat is taken')
    const fault = new LinkFault(
      kind,
      links.map(([from, to]): Link => [idAt(from), idAt(to)]),
    )
    this.#imposeFor(fault, random.exponential(PARTITION_MEAN_MS))
  }

  /** What a shard sends to another one, its relays' bundles, does not arrive. */
  partitionShards(kind: FaultKind, shape: ShardPartitionShape, random: Random): void {
    const { plan } = this.#targets
    if (plan.shards === 1) return
    const shards = Array.from({ length: plan.shards }, (_, shard) => this.#idsOf(shard))
    const [some = [], others = []] = random.sample(shards, 2)
    const fault = new LinkFault(kind, drawShardPartition(shape, some, others, random))
    this.#imposeFor(fault, random.exponential(PARTITION_MEAN_MS))
  }

  /** Cuts off whoever proposes, view after view, for a while. */
  isolateProposer(shard: number, random: Random, turns = 1 + random.below(6)): void {
    const { machines, network, later } = this.#targets
    const views = (machines[shard] ?? []).map((machine) => machine.process?.replica.view ?? 0)
    const seats = this.#idsOf(shard)
    const proposer = seats[Math.max(0, ...views) % seats.length]
    if (proposer === undefined) return
    const others = seats.filter((seat) => seat !== proposer)
    const fault = new LinkFault('isolated proposer', linksBetween(proposer, others))
    network.impose(fault)
    later(random.between(300, 3_000), () => {
      network.lift(fault)
      if (turns > 1) this.isolateProposer(shard, random, turns - 1)
    })
  }

  flap(shard: number, random: Random): void {
    const { network, later } = this.#targets
    const fault = new LinkFault('flapping link', [this.#drawLink(shard, random)])
    const toggle = (left: number, isCut: boolean): void => {
      if (isCut) network.impose(fault)
      else network.lift(fault)
      if (left > 0 || isCut) later(random.exponential(200), () => toggle(left - 1, !isCut))
    }
    toggle(10, true)
  }

  slowLink(shard: number, random: Random): void {
    const link = this.#drawLink(shard, random)
    const fault = new LinkFault('slow link', [link], random.pick([10, 100]))
    this.#imposeFor(fault, random.exponential(SLOW_MEAN_MS))
  }

  /** All links of a committee take about a view timeout, so blocks come and get too few votes. */
  slowShard(shard: number, random: Random): void {
    const { timing, network } = this.#targets.plan
    const ids = this.#idsOf(shard)
    const links = ids.flatMap((id, at) => linksBetween(id, ids.slice(0, at)))
    const delayMs = random.between(0.5, 1.5) * timing.viewTimeoutMs
    const factor = delayMs / (network.delayMinMs + network.delayMeanMs)
    this.#imposeFor(new LinkFault('slow shard', links, factor), random.exponential(SLOW_MEAN_MS))
  }

  /** Slow in all that it does and says. */
  slowDown(machine: Machine, random: Random): void {
    const factor = 10
    const { seat, id } = machine
    const others = this.#idsOf(seat.shard).filter((other) => !isSameSeat(other, id))
    machine.slowness = factor
    const links = others.map((other): Link => [id, other])
    const forMs = random.exponential(SLOW_MEAN_MS)
    this.#imposeFor(new LinkFault('gray node', links, factor), forMs)
    this.#targets.later(forMs, () => (machine.slowness = 1))
  }

  #imposeFor(fault: LinkFault, forMs: number): void {
    const { network, later } = this.#targets
    network.impose(fault)
    later(forMs, () => network.lift(fault))
  }

  #drawLink(shard: number, random: Random): Link {
    const [from, to] = random.sample(this.#idsOf(shard), 2)
    if (from === undefined || to === undefined) throw new RangeError('a committee of one')
    return [from, to]
  }

  /** Links are between validator ids. */
  #idsOf(shard: number): Seat[] {
    return this.#targets.checkers.moves.idsOf(shard)
  }
}
