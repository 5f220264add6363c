import { Inheritance } from '@shardnet/protocol/snapshot'
import type { Seat } from '@shardnet/protocol/wire'
import type { MachineHost } from './machine-watch.ts'

const TICK_MS = 100
const TIMEOUT_MS = 2_000
const POLL_MS = 250

/** Fetches the predecessor's decision and snapshots, as `Standby` does, for the next start. */
export class MachineInheritance {
  readonly #machine: MachineHost
  readonly #inheritance: Inheritance

  constructor(machine: MachineHost) {
    const context = machine.world.genesis.inheritanceOf(machine.seat)
    this.#machine = machine
    this.#inheritance = new Inheritance({ ...context, timeoutMs: TIMEOUT_MS, pollMs: POLL_MS })
  }

  start(): void {
    this.#request()
    this.#machine.later(TICK_MS, () => this.#machine.guarded(() => this.start()))
  }

  #request(): void {
    const machine = this.#machine
    for (const { to, bytes } of this.#inheritance.requests(machine.monotonicMs())) {
      const answer = machine.world.askPredecessor(machine.name, to, bytes)
      if (answer === null) continue
      machine.later(answer.delayMs, () => machine.guarded(() => this.#onAnswer(to, answer.bytes)))
    }
  }

  #onAnswer(from: Seat, bytes: Uint8Array): void {
    const machine = this.#machine
    this.#inheritance.onAnswer(from, bytes, machine.monotonicMs())
    const files = this.#inheritance.files()
    if (files === null) return this.#request()
    machine.world.counts.add('reshard: validators that inherited')
    machine.folder.inheritedFiles = files
    if (!machine.edge('inheritance saved')) machine.restart()
  }
}
