import { Retention, type DiskStep } from '@shardnet/node/parts'
import { SnapshotError, StateServer, type SnapshotDraft } from '@shardnet/protocol/snapshot'
import type { PeerMessage, Proposal } from '@shardnet/protocol/wire'
import { DiskError, NEW_SEGMENT } from './disk.ts'
import type { FolderEvent, MachineHost } from './machine-watch.ts'
import type { OpenedFolder } from './open-folder.ts'

/** The edge behind each step. */
export const STEP_EDGES = {
  create: 'snapshot begun',
  write: 'snapshot written',
  sync: 'snapshot synced',
  rename: 'snapshot renamed',
  syncNames: 'snapshot durable',
  removeSnapshot: 'old snapshot removed',
  removeSegment: 'segment removed',
} as const

const DISK_BYTES_MAX = 1_000_000_000
const RETRY_MS = 1_000

type Steps = ReturnType<Retention['steps']>

/**
 * Carries out what `Retention` decides on a simulated disk, and reads snapshots for peers, as
 * `SnapshotManager` does.
 */
export class MachineSnapshots {
  readonly retention: Retention
  readonly #machine: MachineHost
  readonly #opened: OpenedFolder
  readonly #server: StateServer
  #isRunning = false
  #isDue = false
  #isRetrying = false
  #joined: { readonly epoch: number; readonly done: () => void } | null = null

  constructor(machine: MachineHost, opened: OpenedFolder) {
    const { context, index, ledger, log } = opened
    const { partsMax, disks } = machine.world.plan.epochs
    const diskBytesMax = disks?.bytesMax[machine.seat.validator] ?? DISK_BYTES_MAX
    const limits = { diskBytesMax, partsMax, pruneBytes: disks?.reserve.prune ?? 0 }
    const options = { context, index, ledger, log: log.tail, ...limits }
    this.retention = new Retention(options, machine.folder.files())
    this.#machine = machine
    this.#opened = opened
    this.#server = new StateServer(context)
  }

  onExecuted(proposal: Proposal): void {
    this.retention.onExecuted(proposal)
    if (proposal.body.mark?.kind === 'end') this.work()
  }

  /** Writes a state that came from peers; the process stops if it cannot. */
  save(draft: SnapshotDraft, done: () => void): void {
    this.retention.onJoined(draft)
    this.#joined = { epoch: draft.epoch, done }
    this.work()
  }

  /** Writes and prunes what is due, beside everything else. */
  work(): void {
    this.#isDue = this.#isRunning
    if (this.#isRunning) return
    this.#isRunning = true
    this.#advance(this.retention.steps())
  }

  /** The answer to a `fetchState`: of a member, or of a successor that is offered some files. */
  answer(request: Uint8Array, offered = this.retention.files): PeerMessage | null {
    const { snapshots } = this.#machine.folder
    let epoch = 0
    try {
      const search = this.#server.answer(request, offered)
      let step = search.next(new Uint8Array(0))
      while (step.done !== true) {
        epoch = step.value.epoch
        step = search.next(snapshots.read(epoch, step.value.offset, step.value.length))
      }
      return step.value && { kind: 'state', bytes: step.value }
    } catch (error) {
      if (!(error instanceof SnapshotError)) throw error
      this.#report({ kind: 'unreadable', epoch, message: error.message })
      return null
    }
  }

  #advance(steps: Steps): void {
    const machine = this.#machine
    const before = this.retention.files
    const next = steps.next()
    for (const file of this.retention.files)
      if (!before.includes(file)) this.#report({ kind: 'saved', ...file })
    if (this.retention.files.length > 0) machine.folder.inheritedFiles = null
    if (next.done === true) return this.#endRun()
    // Into the page cache, which takes no time.
    if (next.value.kind === 'write') return this.#take(next.value, steps)
    const delayMs = machine.random.exponential(machine.world.plan.syncMs) * machine.disk.slowness
    machine.later(delayMs, () => machine.guarded(() => this.#take(next.value, steps)))
  }

  #take(step: DiskStep, steps: Steps): void {
    const machine = this.#machine
    if (step.kind === 'overBudget') throw new RangeError('the reserve has no space for a snapshot')
    try {
      this.#carryOut(step)
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      steps.return()
      machine.folder.snapshots.remove(NEW_SEGMENT)
      this.#report({ kind: 'leftOut' })
      return this.#endRun()
    }
    const isJoined = step.kind === 'rename' && step.epoch === this.#joined?.epoch
    if (machine.edge(isJoined ? 'join renamed' : STEP_EDGES[step.kind])) return
    if (step.kind === 'removeSegment') machine.disk.syncNames()
    this.#advance(steps)
  }

  #carryOut(step: Exclude<DiskStep, { kind: 'overBudget' }>): void {
    const { snapshots } = this.#machine.folder
    switch (step.kind) {
      case 'create':
        return snapshots.create(NEW_SEGMENT)
      case 'write':
        if (step.bytes.length === 0) return
        return snapshots.write(NEW_SEGMENT, step.offset, [step.bytes])
      case 'sync':
        return snapshots.sync(NEW_SEGMENT)
      case 'rename':
        return snapshots.rename(NEW_SEGMENT, step.epoch)
      case 'syncNames':
        return snapshots.syncNames()
      case 'removeSnapshot':
        return snapshots.remove(step.epoch)
      case 'removeSegment':
        this.#machine.world.counts.add('segment pruned')
        return this.#opened.log.removeFirstSegment()
    }
  }

  #endRun(): void {
    this.#isRunning = false
    if (this.#isDue) return this.work()
    if (this.retention.isOwing) this.#retryLater()
    const joined = this.#joined
    if (joined === null) return this.#report({ kind: 'idle' })
    if (this.retention.files.some(({ epoch }) => epoch >= joined.epoch)) return joined.done()
    this.#machine.stop({ kind: 'disk', code: 'diskFull', message: 'no space for a fetched state' })
  }

  /** A resharding waits for a snapshot that the disk refused. */
  #retryLater(): void {
    if (this.#isRetrying) return
    this.#isRetrying = true
    this.#machine.later(RETRY_MS, () => {
      this.#isRetrying = false
      this.#machine.guarded(() => this.work())
    })
  }

  #report(event: FolderEvent): void {
    this.#machine.ports.watch.onFolder(this.#machine, event)
  }
}
