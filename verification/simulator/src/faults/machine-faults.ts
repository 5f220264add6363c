import type { CrashKind, Machine } from '../world/machine.ts'
import type { Random } from '@shardnet/protocol/primitives'
import { drawEdgeCrash, EPOCH_EDGES } from './edge-crash.ts'
import type { FaultKind } from './fault-plan.ts'
import { mayImpair, type InjectionTargets } from './fault-targets.ts'

/** Faults of processes, clocks and disks. Each is counted when a machine runs into it. */
export class MachineFaults {
  readonly #targets: InjectionTargets

  constructor(targets: InjectionTargets) {
    this.#targets = targets
  }

  /** So many of a shard die at once; it counts when that many are down then. */
  crash(
    { kind, shard, count }: { kind: FaultKind; shard: number; count: number },
    random: Random,
  ): void {
    const machines = this.#targets.machines[shard] ?? []
    const running = machines.filter((machine) => machine.isUp)
    if (running.length === 0) return
    const how = crashKind(random)
    for (const machine of random.sample(running, Math.min(count, running.length))) {
      machine.crash(how)
      this.#startLater(machine, random)
    }
    if (machines.filter((machine) => !machine.isUp).length >= count) this.#targets.counts.add(kind)
  }

  crashAtEdge(
    machine: Machine,
    random: Random,
    at = drawEdgeCrash(this.#targets.plan, random),
  ): void {
    machine.armCrash(at, crashKind(random), (edge) => {
      this.#countCrash('crash at an edge', edge)
      this.#startLater(machine, random)
    })
  }

  /** Each machine of a shard dies at the same edge of an epoch end, or all with the first one. */
  crashAllAtEdge(shard: number, random: Random): void {
    const machines = this.#targets.machines[shard] ?? []
    const at = { edges: 1, name: random.pick(EPOCH_EDGES) }
    const isAtOnce = random.chance(0.5)
    for (const machine of machines) {
      machine.armCrash(at, crashKind(random), (edge) => {
        this.#countCrash('crash of all at an edge', edge)
        this.#startLater(machine, random)
        if (!isAtOnce) return
        // A frozen machine stays armed after the fault phase, and must take nobody with it then.
        this.#targets.later(0, () => {
          for (const other of machines) other.disarmCrash()
          this.crash({ kind: 'crash of all', shard, count: machines.length }, random)
        })
      })
    }
  }

  /** Dies, and dies again while it reads its log, a few times. */
  crashInRecovery(machine: Machine, random: Random): void {
    machine.crash(crashKind(random))
    const again = (left: number): void => {
      machine.start()
      if (left === 0) return
      const crash = { edges: 1 + random.below(6), name: null }
      machine.armCrash(crash, crashKind(random), (edge) => {
        this.#countCrash('crash in recovery', edge)
        this.#targets.later(random.exponential(100), () => again(left - 1))
      })
    }
    again(1 + random.below(3))
  }

  pause(machine: Machine, random: Random): void {
    machine.pause('pause')
    this.#targets.later(random.exponential(4_000), () => machine.resume())
  }

  jumpWallClock(machine: Machine, random: Random): void {
    machine.jumpWallClock(random.between(-3_600_000, 3_600_000))
    this.#targets.later(random.exponential(5_000), () => machine.jumpWallClock(0))
  }

  /** Whom a shard's clocks follow is wrong for a while: they agree, and all of them are wrong. */
  jumpWallClocks(machines: readonly Machine[], random: Random): void {
    // Block time then stands until the true time has caught up. Draws go by it, and so do the empty
    // Ethereum blocks for which an RPC node waits after a gap.
    const { reconfigureEveryMs, rpcNode } = this.#targets.plan
    const aheadMaxMs = reconfigureEveryMs || rpcNode ? 90_000 : 3_600_000
    const offsetMs = random.between(-aheadMaxMs, aheadMaxMs)
    for (const machine of machines) machine.jumpWallClock(offsetMs)
    this.#targets.counts.add('wall clock jump of all')
    this.#targets.later(random.exponential(5_000), () => {
      for (const machine of machines) machine.jumpWallClock(0)
    })
  }

  /**
   * The process stops on the failed sync; the disk is well afterwards, and what it gave up may be
   * lost while it is written again.
   */
  failSync(machine: Machine, random: Random): void {
    machine.disk.failsNextSync = true
    this.#targets.later(random.exponential(3_000), () => {
      if (random.chance(0.5)) this.crashInRecovery(machine, random)
      else machine.start()
    })
  }

  fillDisk(machine: Machine, random: Random): void {
    machine.disk.isFull = machine.folder.snapshots.isFull = true
    this.#targets.later(random.exponential(3_000), () => {
      machine.disk.isFull = machine.folder.snapshots.isFull = false
      machine.start()
    })
  }

  slowDisk(machine: Machine, random: Random): void {
    machine.slowDisk(random.pick([20, 200, 1_000]))
    this.#targets.later(random.exponential(5_000), () => machine.slowDisk(1))
  }

  /**
   * Rot below the last group, so that it is damage and not a torn tail; at most f validators of a
   * shard may lose their disk.
   */
  flipBit(machine: Machine, random: Random): void {
    const { checkers, counts } = this.#targets
    if (!mayImpair(this.#targets, machine)) return
    machine.crash('kill')
    if (machine.disk.flipBit()) {
      counts.add('bit flip')
      checkers.rotten.add(machine)
    }
    this.#startLater(machine, random)
  }

  #countCrash(kind: FaultKind, edge: string): void {
    this.#targets.counts.add(kind)
    this.#targets.counts.add(`edge: ${edge}`)
  }

  /** Back after a moment, or much later. */
  #startLater(machine: Machine, random: Random): void {
    const delayMs = random.chance(0.7) ? 200 : 8_000
    this.#targets.later(random.exponential(delayMs), () => machine.start())
  }
}

export function crashKind(random: Random): CrashKind {
  return random.chance(0.5) ? 'kill' : 'power'
}
