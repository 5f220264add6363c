import type { MachineHost } from './machine-watch.ts'
import type { OpenedFolder } from './open-folder.ts'

const SAVE_MEAN_MS = 20

/** Saves the executed state of one process now and then, as the host's `Checkpointer` does. */
export class MachineCheckpoints {
  readonly #machine: MachineHost
  readonly #opened: OpenedFolder
  #isSaving = false
  #savedAtMs = 0

  constructor(machine: MachineHost, opened: OpenedFolder) {
    this.#machine = machine
    this.#opened = opened
  }

  /** Begins a checkpoint, unless one is being saved or the last one is too recent. */
  saveIfDue(): void {
    const machine = this.#machine
    const { ledger, roots, log } = this.#opened
    const { process } = machine
    const { checkpointMs } = machine.world.plan
    if (checkpointMs === null || this.#isSaving) return
    if (machine.monotonicMs() - this.#savedAtMs < checkpointMs) return
    this.#isSaving = true
    this.#savedAtMs = machine.monotonicMs()
    const changes = ledger.takeDirty()
    const history = roots.stored()
    // A state ahead of its log would be of no use after a power cut.
    log.synced(() => {
      if (machine.process !== process) return
      const delayMs = machine.random.exponential(SAVE_MEAN_MS) * machine.disk.slowness
      machine.later(delayMs, () => {
        if (machine.edge('checkpoint written')) return
        machine.world.counts.add('checkpoint')
        machine.ports.watch.onFolder(machine, { kind: 'checkpoint', height: changes.height })
        machine.folder.saveCheckpoint({ ...changes, puts: [...changes.puts, history] })
        this.#isSaving = false
        machine.edge('checkpoint saved')
      })
    })
  }
}
