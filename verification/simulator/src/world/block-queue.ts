import type { Input, Recovery } from '@shardnet/protocol/consensus'
import type { Ledger } from '@shardnet/protocol/ledger'
import {
  executedInputOf,
  executeFinal,
  findUnexecuted,
  gatherBlock,
  type CommitEffect,
  type Lookup,
  type RelayPusher,
  type RootsHistory,
} from '@shardnet/node/parts'
import type { MachineSnapshots } from './machine-snapshots.ts'
import type { MachineHost } from './machine-watch.ts'

const SAVE_MEAN_MS = 20

/** The process whose blocks these are, with what `gatherBlock` reads. */
type BlockOwner = Parameters<typeof gatherBlock>[1] & {
  readonly machine: MachineHost
  readonly ledger: Ledger
  readonly roots: RootsHistory
  readonly relay: RelayPusher
  readonly snapshots: MachineSnapshots
  readonly api: { tryPack(): void }
  feed(input: Input): void
  lookUp<Result>(lookup: Lookup<Result>): Result
  whenLogged(done: () => void): void
}

/**
 * Executes final blocks one after the other, and saves the executed state now and then, as the host
 * does.
 */
export class BlockQueue {
  readonly #process: BlockOwner
  readonly #waiting: CommitEffect[] = []
  #isDraining = false
  #isSaving = false
  #savedAtMs = 0

  constructor(process: BlockOwner) {
    this.#process = process
  }

  enqueue(effect: CommitEffect): void {
    this.#waiting.push(effect)
    if (this.#isDraining) return
    this.#isDraining = true
    this.#executeSoon()
  }

  /** Executes the final blocks that the log has above the ledger, before the process begins. */
  catchUp(recovery: Recovery): void {
    const { machine, ledger, roots, index, snapshots } = this.#process
    for (const known of [...roots.entries, ledger]) recovery.executed(known.height, known.roots)
    for (;;) {
      const effect = this.#process.lookUp(findUnexecuted(index, ledger))
      if (effect === null) return
      const block = this.#process.lookUp(gatherBlock(effect, this.#process))
      const { executed, notice } = executeFinal(ledger, block)
      roots.add({ height: executed.height, roots: executed.roots })
      machine.ports.watch.onCommit(machine, effect)
      machine.ports.watch.onExecuted(machine, { block, effect, executed, notice })
      snapshots.onExecuted(effect.proposal)
      recovery.executed(executed.height, executed.roots)
    }
  }

  #executeSoon(): void {
    const { machine } = this.#process
    const { executeMs } = machine.world.plan
    machine.later(machine.random.exponential(executeMs) * machine.slowness, () => {
      const effect = this.#waiting.shift()
      if (effect !== undefined) machine.guarded(() => this.#execute(effect))
      this.#isDraining = this.#waiting.length > 0
      if (this.#isDraining && machine.process === this.#process) this.#executeSoon()
    })
  }

  #execute(effect: CommitEffect): void {
    const { machine, ledger, roots, relay } = this.#process
    const block = this.#process.lookUp(gatherBlock(effect, this.#process))
    if (machine.edge('execute')) return
    const { executed, notice } = executeFinal(ledger, block)
    roots.add({ height: executed.height, roots: executed.roots })
    machine.ports.watch.onExecuted(machine, { block, effect, executed, notice })
    this.#process.snapshots.onExecuted(effect.proposal)
    this.#process.feed(executedInputOf(executed))
    if (machine.process !== this.#process || machine.edge('executed')) return
    const { proposal, certificate } = effect
    relay.onExecuted({ proposal, certificate, imports: block.imports })
    this.#process.api.tryPack()
    if (!this.#process.snapshots.retention.isHoldingCheckpoint) this.#considerSaving()
  }

  #considerSaving(): void {
    const { machine, ledger, roots } = this.#process
    const { checkpointMs } = machine.world.plan
    if (checkpointMs === null || this.#isSaving) return
    if (machine.monotonicMs() - this.#savedAtMs < checkpointMs) return
    this.#isSaving = true
    this.#savedAtMs = machine.monotonicMs()
    const changes = ledger.takeDirty()
    const history = roots.stored()
    // As `Checkpointer` does: a state ahead of its log would be of no use after a power cut.
    this.#process.whenLogged(() => {
      if (machine.process !== this.#process) return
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
