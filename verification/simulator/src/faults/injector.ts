/**
 * Injects the faults of `plan.faults` during a world's fault phase. The plan gives each kind a mean
 * pause, and each kind has a random stream of its own, so that leaving one out while a failure is
 * shrunk disturbs the others little. Stopping the injector undoes no fault: healing machines and
 * links is then up to the world.
 *
 * A new fault is named in `fault-plan.ts` and dispatched here. `network-faults.ts` and
 * `partition.ts` act on links, `machine-faults.ts` on processes, clocks and disks, and
 * `folder-faults.ts` on data folders and snapshots, for example by a wipe. `edge-crash.ts`
 * chooses between which two acts a process dies, and `freeze.ts` chooses the machines that stay
 * faulty while the others must make progress.
 *
 * Lasting damage to a disk counts in f together with the Byzantine validators, so such a fault has
 * to ask `fault-targets.ts` whether the shard can bear it. A fault that nothing runs into tests
 * nothing, so `fault-counts.ts` counts those that really happened.
 */

import type { Machine } from '../world/machine.ts'
import type { EventQueue } from '@shardnet/protocol/memory'
import { Random } from '@shardnet/protocol/primitives'
import { FIRST_START_EDGES } from './edge-crash.ts'
import { isEpochFault, type EpochFaultKind, type FaultKind } from './fault-plan.ts'
import type { FaultTargets, InjectionTargets } from './fault-targets.ts'
import { FolderFaults } from './folder-faults.ts'
import { MachineFaults } from './machine-faults.ts'
import { NetworkFaults } from './network-faults.ts'
import type { PartitionShape, ShardPartitionShape } from './partition.ts'

const SHAPES = {
  'partition minority': 'minority',
  'partition majority': 'majority',
  'partition without quorum': 'noQuorum',
  'partition bridge': 'bridge',
  'partition ring': 'ring',
  'partition one-way': 'oneWay',
} as const satisfies Partial<Record<FaultKind, PartitionShape>>

/** What happens to one machine that runs. */
type MachineFaultKind = Extract<
  FaultKind,
  | 'gray node'
  | 'crash at an edge'
  | 'crash in recovery'
  | 'pause'
  | 'wall clock jump'
  | 'failing sync'
  | 'full disk'
  | 'slow disk'
  | 'bit flip'
>

const SHARD_SHAPES = {
  'shards apart': 'apart',
  'shards apart one-way': 'oneWay',
  'shards joined by one relay': 'oneRelay',
} as const satisfies Partial<Record<FaultKind, ShardPartitionShape>>

export class Injector {
  readonly #targets: InjectionTargets
  readonly #queue: EventQueue
  readonly #network: NetworkFaults
  readonly #machine: MachineFaults
  readonly #folder: FolderFaults
  #isOver = false

  constructor(queue: EventQueue, targets: FaultTargets) {
    const later = (delayMs: number, run: () => void) =>
      queue.at(delayMs, () => {
        if (!this.#isOver) run()
      })
    this.#queue = queue
    this.#targets = { ...targets, later }
    this.#network = new NetworkFaults(this.#targets)
    this.#machine = new MachineFaults(this.#targets)
    this.#folder = new FolderFaults(this.#targets, this.#machine)
  }

  /**
   * Each kind has a stream of its own, so that a world without one of them keeps the others where
   * they were.
   */
  start(): void {
    const { plan } = this.#targets
    for (const [kind, pauseMs] of plan.faults)
      this.#schedule(kind, pauseMs, new Random(plan.seed, `fault ${kind}`))
  }

  /**
   * A successor's first start is over before most faults come, so it gets some of its own: machines
   * that are late, crashes, and wiped or full disks.
   */
  disturbFirstStart(): void {
    const { plan, machines, later } = this.#targets
    const random = new Random(plan.seed, 'first start')
    const share = plan.faults.size === 0 ? 0 : random.pick([0, 0.25, 0.25, 0.8])
    for (const machine of machines.flat().filter(() => random.chance(share))) {
      const kind = random.pick(['late', 'late', 'crash', 'crash', 'wipe', 'state', 'full'] as const)
      const soon = (run: () => void) => later(random.exponential(200), run)
      if (kind === 'wipe') soon(() => this.#folder.wipe(machine, random))
      else if (kind === 'state') soon(() => this.#folder.loseState(machine, random))
      else if (kind === 'full') this.#folder.refuseSnapshots(machine, random)
      else if (kind === 'crash')
        this.#machine.crashAtEdge(machine, random, {
          edges: 1,
          name: random.pick(FIRST_START_EDGES),
        })
      else {
        machine.crash('kill')
        later(random.exponential(1_500), () => machine.start())
      }
    }
  }

  /**
   * No fault begins any more, and those that would outlast the fault phase are undone by the world.
   */
  stop(): void {
    this.#isOver = true
  }

  #schedule(kind: FaultKind, pauseMs: number, random: Random): void {
    this.#queue.at(random.exponential(pauseMs), () => {
      if (this.#isOver) return
      this.#fire(kind, random)
      this.#schedule(kind, pauseMs, random)
    })
  }

  #fire(kind: FaultKind, random: Random): void {
    const { machines, faultyMax } = this.#targets
    const shard = random.below(machines.length)
    const ofShard = machines[shard] ?? []
    if (isEpochFault(kind)) return this.#fireOfEpochs(kind, random.pick(ofShard), random)
    switch (kind) {
      case 'partition minority':
      case 'partition majority':
      case 'partition without quorum':
      case 'partition bridge':
      case 'partition ring':
      case 'partition one-way':
        return this.#network.partition(kind, SHAPES[kind], shard, random)
      case 'shards apart':
      case 'shards apart one-way':
      case 'shards joined by one relay':
        return this.#network.partitionShards(kind, SHARD_SHAPES[kind], random)
      case 'isolated proposer':
        return this.#network.isolateProposer(shard, random)
      case 'flapping link':
        return this.#network.flap(shard, random)
      case 'slow link':
        return this.#network.slowLink(shard, random)
      case 'slow shard':
        return this.#network.slowShard(shard, random)
      case 'crash of one':
        return this.#machine.crash({ kind, shard, count: 1 }, random)
      case 'crash of f':
        return this.#machine.crash({ kind, shard, count: faultyMax }, random)
      case 'crash of f + 1':
        return this.#machine.crash({ kind, shard, count: faultyMax + 1 }, random)
      case 'crash of all':
        return this.#machine.crash({ kind, shard, count: ofShard.length }, random)
      case 'wall clock jump of all':
        return this.#machine.jumpWallClocks(ofShard, random)
      case 'gray node':
      case 'crash at an edge':
      case 'crash in recovery':
      case 'pause':
      case 'wall clock jump':
      case 'failing sync':
      case 'full disk':
      case 'slow disk':
      case 'bit flip':
        return this.#fireAt(kind, ofShard, random)
    }
  }

  #fireOfEpochs(kind: EpochFaultKind, machine: Machine, random: Random): void {
    switch (kind) {
      case 'crash of all at an edge':
        return this.#machine.crashAllAtEdge(machine.seat.shard, random)
      case 'long absence':
        return this.#folder.keepAway(machine, random)
      case 'wipe':
        return this.#folder.wipe(machine, random)
      case 'restored folder':
        return this.#folder.restoreLater(machine, random)
      case 'lost state':
        return this.#folder.loseState(machine, random)
      case 'rotten snapshot':
        return this.#folder.rotSnapshot(machine, random)
      case 'no space for a snapshot':
        return this.#folder.refuseSnapshots(machine, random)
    }
  }

  /** A fault of one machine that runs. */
  #fireAt(kind: MachineFaultKind, machines: readonly Machine[], random: Random): void {
    const running = machines.filter((machine) => machine.isUp)
    if (running.length === 0) return
    const machine = random.pick(running)
    switch (kind) {
      case 'gray node':
        return this.#network.slowDown(machine, random)
      case 'crash at an edge':
        return this.#machine.crashAtEdge(machine, random)
      case 'crash in recovery':
        return this.#machine.crashInRecovery(machine, random)
      case 'pause':
        return this.#machine.pause(machine, random)
      case 'wall clock jump':
        return this.#machine.jumpWallClock(machine, random)
      case 'failing sync':
        return this.#machine.failSync(machine, random)
      case 'full disk':
        return this.#machine.fillDisk(machine, random)
      case 'slow disk':
        return this.#machine.slowDisk(machine, random)
      case 'bit flip':
        return this.#machine.flipBit(machine, random)
    }
  }
}
