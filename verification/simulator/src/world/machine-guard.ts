import { DISK_TICK_MS, DiskGuard } from '@shardnet/node/parts'
import type { Input, Replica } from '@shardnet/protocol/consensus'
import type { MachineLog } from './machine-log.ts'
import type { MachineSnapshots } from './machine-snapshots.ts'
import type { MachineHost } from './machine-watch.ts'

/** What the guard needs of its process. */
interface GuardedProcess {
  readonly machine: MachineHost
  readonly replica: Replica
  readonly snapshots: MachineSnapshots
  feed(input: Input): void
}

/**
 * Starts the node's own guard of the disk, as `DiskHost` does; null in a world with large disks.
 * @param join after it the guard rests, as the replica does.
 */
export function startDiskGuard(
  process: GuardedProcess,
  log: MachineLog,
  join: () => void,
): DiskGuard | null {
  const { machine, replica, snapshots } = process
  const { plan, counts } = machine.world
  if (plan.epochs.disks === undefined) return null
  let isJoining = false
  const guard = new DiskGuard({
    reserve: plan.epochs.disks.reserve,
    retention: snapshots.retention,
    replica,
    waitingBytes: () => log.bytesWaiting,
    changed: (level, state) => {
      counts.add(`disk: ${state}`)
      machine.world.trace.line(() => `${machine.name} has its disk ${state}`)
      process.feed({ kind: 'disk', level })
    },
    prune: () => snapshots.work(),
    join: () => {
      isJoining = true
      counts.add('disk: join')
      join()
    },
  })
  const tickLater = (): void =>
    machine.later(DISK_TICK_MS / machine.drift, () => {
      machine.guarded(() => guard.tick())
      if (!isJoining) tickLater()
    })
  tickLater()
  guard.check()
  return guard
}
