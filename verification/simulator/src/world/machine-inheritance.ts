import { decodeWith } from '@shardnet/protocol/primitives'
import { EarlyCopy, Inheritance, readCopyAnswer, type CopyCall } from '@shardnet/protocol/snapshot'
import type { Seat } from '@shardnet/protocol/wire'
import type { MachineHost } from './machine-watch.ts'
import type { ServedState } from './predecessor.ts'
import type { StateFolder } from './state-folder.ts'

const TICK_MS = 100
const TIMEOUT_MS = 2_000
const POLL_MS = 250
const COPY_POLL_MS = 50

/**
 * Copies the predecessor's state, or else fetches its snapshots, as `Standby` does. The next start
 * reads either from the folder.
 */
export class MachineInheritance {
  readonly #machine: MachineHost
  readonly #copy: EarlyCopy
  readonly #inheritance: Inheritance
  /**
   * The file of the copy. No start reads it while it is unfinished, so it dies with the process.
   */
  #pages: Uint8Array[] = []
  #hasByzantinePages = false

  constructor(machine: MachineHost) {
    const { genesis } = machine.world
    const context = { ...genesis.inheritanceOf(machine.seat), timeoutMs: TIMEOUT_MS }
    const own = { validator: machine.seat.validator, hash: genesis.tableHash() }
    this.#machine = machine
    this.#copy = new EarlyCopy({ ...context, ...own, pollMs: COPY_POLL_MS })
    this.#inheritance = new Inheritance({ ...context, pollMs: POLL_MS })
  }

  start(): void {
    this.#request()
    this.#machine.later(TICK_MS, () => this.#machine.guarded(() => this.start()))
  }

  #request(): void {
    const machine = this.#machine
    const { world, name: asker } = machine
    const nowMs = machine.monotonicMs()
    for (const call of this.#copy.requests(nowMs)) {
      const answer = world.askPredecessor(asker, call.to, call.bytes, 'copy')
      // A call without an answer is refused at once, or lost.
      if (answer === null && machine.random.chance(0.2)) continue
      machine.later(answer?.delayMs ?? 1, () =>
        machine.guarded(() => this.#onCopyAnswer(call, answer)),
      )
    }
    if (this.#copy.isPromising(nowMs)) return
    for (const { to, bytes } of this.#inheritance.requests(nowMs)) {
      const answer = world.askPredecessor(asker, to, bytes, 'snapshot')
      if (answer === null) continue
      machine.later(answer.delayMs, () => machine.guarded(() => this.#onAnswer(to, answer.bytes)))
    }
  }

  #onCopyAnswer(call: CopyCall, answer: ServedState | null): void {
    const machine = this.#machine
    const copy = this.#copy
    const before = { isDecided: copy.isDecided, barred: copy.barred.length }
    this.#hasByzantinePages ||= answer?.isByzantine === true && isPage(answer.bytes)
    copy.onAnswer(call, answer?.bytes ?? null, machine.monotonicMs())
    if (copy.barred.length > before.barred) this.#onWrongCopy()
    const { isFresh, pages } = copy.takeWrite()
    this.#pages = [...(isFresh ? [] : this.#pages), ...pages]
    if (pages.length > 0 && machine.edge('copy stored')) return
    if (copy.isDecided && !before.isDecided && machine.edge('decision learned')) return
    if (copy.finished === null) return this.#request()
    const { ledger, ...proof } = copy.finished
    machine.ports.watch.onFolder(machine, { kind: 'inherited', ledger })
    if (machine.edge('copy verified')) return
    machine.world.counts.add('reshard: validators that inherited by an early copy')
    this.#save({ ...proof, pages: this.#pages })
  }

  #onWrongCopy(): void {
    const machine = this.#machine
    const when = this.#copy.isDecided ? 'after' : 'before'
    machine.world.counts.add(`reshard: wrong copies found ${when} the decision`)
    machine.ports.watch.onFolder(machine, { kind: 'wrongCopy', isLiedTo: this.#hasByzantinePages })
    this.#hasByzantinePages = false
  }

  #onAnswer(from: Seat, bytes: Uint8Array): void {
    const machine = this.#machine
    this.#inheritance.onAnswer(from, bytes, machine.monotonicMs())
    const files = this.#inheritance.files()
    if (files === null) return this.#request()
    machine.world.counts.add('reshard: validators that inherited whole snapshots')
    this.#save(files)
  }

  #save(files: StateFolder['inheritedFiles']): void {
    const machine = this.#machine
    machine.folder.inheritedFiles = files
    if (!machine.edge('inheritance saved')) machine.restart()
  }
}

function isPage(bytes: Uint8Array): boolean {
  const decoded = decodeWith(bytes, readCopyAnswer)
  return decoded.kind === 'value' && decoded.value.kind === 'page'
}
