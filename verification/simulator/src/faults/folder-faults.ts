import type { Random } from '@shardnet/protocol/primitives'
import type { Machine } from '../world/machine.ts'
import { JOIN_EDGES } from './edge-crash.ts'
import { mayImpair, type InjectionTargets } from './fault-targets.ts'
import { crashKind, type MachineFaults } from './machine-faults.ts'

const POLL_MS = 250

/** Faults after which a machine needs a snapshot, its own or that of its peers. */
export class FolderFaults {
  readonly #targets: InjectionTargets
  readonly #machines: MachineFaults

  constructor(targets: InjectionTargets, machines: MachineFaults) {
    this.#targets = targets
    this.#machines = machines
  }

  /**
   * An empty disk, often once more soon after: answers to the previous incarnation are still under
   * way.
   */
  wipe(machine: Machine, random: Random): void {
    const { checkers, later } = this.#targets
    if (!this.#stop(machine, 'wipe', random)) return
    machine.disk.erase()
    machine.folder.erase()
    machine.folder.inheritedRoots = null
    checkers.onWiped(machine)
    if (random.chance(0.3)) later(random.exponential(1_500), () => this.wipe(machine, random))
  }

  /** Checkpoint and snapshots go, the log with its votes stays. */
  loseState(machine: Machine, random: Random): void {
    if (!this.#stop(machine, 'lost state', random)) return
    machine.folder.erase()
    this.#targets.checkers.folders.onDamaged(machine, 'all')
  }

  /** With its checkpoint the machine does not notice, and serves the file to peers. */
  rotSnapshot(machine: Machine, random: Random): void {
    const { folder } = machine
    if (folder.files().length === 0 || !this.#stop(machine, 'rotten snapshot', random)) return
    const { epoch, bytes } = random.pick(folder.files())
    const byte = folder.snapshots.read(epoch, random.below(bytes), 1)
    byte[0] = (byte[0] ?? 0) ^ (1 << random.below(8))
    if (random.chance(0.7)) folder.dropCheckpoint()
    this.#targets.checkers.folders.onDamaged(machine, epoch)
  }

  /** The small writes of the log still succeed. */
  refuseSnapshots(machine: Machine, random: Random): void {
    machine.folder.snapshots.isFull = true
    this.#targets.later(random.exponential(3_000), () => {
      machine.folder.snapshots.isFull = false
      machine.start()
    })
  }

  /** Away until a peer has pruned its epoch; one at a time, so that the others get there. */
  keepAway(machine: Machine, random: Random): void {
    const { machines, counts, later } = this.#targets
    const peers = machines[machine.seat.shard] ?? []
    if (!peers.every(({ process }) => process?.replica.canVote)) return
    const epoch = machine.process?.replica.parameters.epoch ?? 0
    machine.crash(crashKind(random))
    const poll = (): void => {
      if (machine.state !== 'off') return
      if (peers.every(({ process }) => (process?.index.first.epoch ?? 0) <= epoch))
        return later(POLL_MS, poll)
      counts.add('long absence')
      this.#startSoon(machine, random)
    }
    poll()
  }

  /** False when the shard cannot spare the machine. */
  #stop(machine: Machine, fault: string, random: Random): boolean {
    if (!machine.isUp || !mayImpair(this.#targets, machine)) return false
    machine.crash('kill')
    machine.world.trace.line(() => `${machine.name} suffers: ${fault}`)
    this.#targets.counts.add(fault)
    this.#startSoon(machine, random)
    return true
  }

  /** Joins are too rare for a crash that is armed at any time. */
  #startSoon(machine: Machine, random: Random): void {
    this.#targets.later(random.exponential(200), () => machine.start())
    if (random.chance(0.5))
      this.#machines.crashAtEdge(machine, random, { edges: 1, name: random.pick(JOIN_EDGES) })
  }
}
