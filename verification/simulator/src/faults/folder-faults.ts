import type { Random } from '@shardnet/protocol/primitives'
import { isSameSeat } from '@shardnet/protocol/routing'
import { quorumOf, seatName } from '@shardnet/protocol/wire'
import type { Machine } from '../world/machine.ts'
import { JOIN_EDGES } from './edge-crash.ts'
import { mayImpair, type InjectionTargets } from './fault-targets.ts'
import { crashKind, type MachineFaults } from './machine-faults.ts'

const POLL_MS = 250
const COPY_AGE_MEAN_MS = 3_000
/** Epochs that a long absence lasts beyond the pruning of its own. */
const EPOCHS_MISSED = 4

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
    if (!this.#stop(machine, 'wipe', random)) return
    const { plan, checkers } = this.#targets
    if (plan.isLosingKeys === true && random.chance(0.7)) replaceKeys(machine, checkers)
    else eraseFolder(machine, checkers)
    if (random.chance(0.3))
      this.#targets.later(random.exponential(1_500), () => this.wipe(machine, random))
  }

  /** Copies the folder during a short stop, and puts the copy back some time later. */
  restoreLater(machine: Machine, random: Random): void {
    const { checkers, later } = this.#targets
    const { process, disk, folder } = machine
    if (process?.replica.canVote !== true || process.isStandby) return
    const { view, parameters } = process.replica
    const { epoch } = parameters
    const isBetweenEpochs =
      checkers.logs.epochOf(machine) !== epoch || folder.files().some((file) => file.epoch > epoch)
    if (isBetweenEpochs || checkers.isImpaired(machine)) return
    machine.crash('power')
    const restores = [disk.copy(), folder.copy(), checkers.onCopied(machine)]
    machine.start()
    later(random.exponential(COPY_AGE_MEAN_MS), () => {
      if (!this.#stop(machine, 'restored folder', random)) return
      for (const restore of restores) restore()
      this.#wipeUnlessWitnessed(machine, { epoch, view })
    })
  }

  /**
   * Keeps the assumption of protocol/docs/epochs.md true. Where a quorum would answer without a
   * vote that the copy lacks, the folder is emptied before the last of those answers arrives.
   */
  #wipeUnlessWitnessed(machine: Machine, copy: { epoch: number; view: number }): void {
    const { checkers, machines, plan, counts } = this.#targets
    const unaware = new Set<string>()
    machine.overhear = (from, frame) => {
      if (!checkers.folders.isRestored(machine)) return void (machine.overhear = null)
      const decoded = frame.decode()
      if (decoded.kind === 'malformed' || decoded.value.kind !== 'lastSigned') return
      const { vote } = decoded.value
      const { shard } = checkers.moves.configurations.seatOf(from, machine.configuration)
      const isHonest = machines.flat().some(({ id }) => isSameSeat(id, from))
      const isLacking = vote !== null && (vote.epoch - copy.epoch || vote.sum.view - copy.view) > 0
      if (shard !== machine.seat.shard || (isHonest && isLacking)) return
      if (unaware.add(seatName(from)).size + 1 < quorumOf(plan.size)) return
      counts.add('restored folder: no witness')
      if (machine.state === 'starting' || machine.isUp) machine.restart()
      eraseFolder(machine, this.#targets.checkers)
    }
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
    const own = machine.process?.replica.parameters.epoch ?? 0
    // Old snapshots are only worth offering to a member that has missed several.
    const isLong = this.#targets.plan.byzantine === 'composers' && random.chance(0.5)
    const epoch = own + (isLong ? EPOCHS_MISSED : 0)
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
    // Without its state it would join before anybody has answered.
    if (fault !== 'wipe' && this.#targets.checkers.folders.isRestored(machine)) return false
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

/** Empties the disk of a machine whose process has ended. */
export function eraseFolder(machine: Machine, checkers: InjectionTargets['checkers']): void {
  machine.disk.erase()
  machine.folder.erase()
  machine.folder.inheritedRoots = null
  machine.folder.membership = new Uint8Array(0)
  checkers.onWiped(machine)
}

/** The same for a disk that had the keys: new ones have signed nothing, and their log says so. */
export function replaceKeys(
  machine: Machine,
  checkers: InjectionTargets['checkers'],
  keys = machine.world.genesis.newKeys(),
): void {
  eraseFolder(machine, checkers)
  machine.disk.isFull = machine.disk.failsNextSync = false
  machine.keys = keys
  machine.initialise()
  machine.world.counts.add('reconfigure: lost keys')
}

/** A running machine loses its disk with its keys, and starts again with new ones. */
export function loseDisk(machine: Machine, checkers: InjectionTargets['checkers']): void {
  machine.restart()
  replaceKeys(machine, checkers)
}
