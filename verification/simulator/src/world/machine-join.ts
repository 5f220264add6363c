import { Join, type SnapshotContext, type SnapshotDraft } from '@shardnet/protocol/snapshot'
import type { PeerMessage } from '@shardnet/protocol/wire'
import type { MachineHost } from './machine-watch.ts'

const TICK_MS = 100
const TIMEOUT_MS = 2_000

interface JoinPorts {
  readonly context: SnapshotContext
  readonly epochMin: number
  readonly configuration: number
  send(to: number, message: PeerMessage): void
  save(draft: SnapshotDraft): void
}

/** Fetches a snapshot from peers, as `JoinHost` does. */
export class MachineJoin {
  readonly join: Join
  readonly #machine: MachineHost
  readonly #ports: JoinPorts
  #isFetched = false

  constructor(machine: MachineHost, ports: JoinPorts) {
    const { context, epochMin, configuration } = ports
    const seats = { self: machine.seat.validator, size: machine.world.plan.size }
    this.#machine = machine
    this.#ports = ports
    this.join = new Join({ ...context, ...seats, epochMin, configuration, timeoutMs: TIMEOUT_MS })
    machine.world.trace.line(() => `${machine.name} fetches a state from epoch ${epochMin} on`)
    machine.ports.watch.onFolder(machine, { kind: 'joining' })
    if (machine.folder.pieces.length > 0) machine.world.counts.add('join resumed')
    for (const piece of machine.folder.pieces) this.join.restore(piece)
    this.#tick()
  }

  onAnswer(from: number, bytes: Uint8Array): void {
    if (this.#isFetched) return
    const machine = this.#machine
    const piece = this.join.onAnswer(from, bytes, machine.monotonicMs())
    if (piece !== null) {
      machine.folder.pieces.push(piece)
      if (machine.edge('join piece')) return
    }
    this.#advance()
  }

  #tick(): void {
    if (this.#isFetched) return
    this.#advance()
    this.#machine.later(TICK_MS, () => this.#machine.guarded(() => this.#tick()))
  }

  /** Time alone may end a join, when it has waited long enough for silent peers. */
  #advance(): void {
    const machine = this.#machine
    for (const { to, bytes } of this.join.requests(machine.monotonicMs()))
      this.#ports.send(to, { kind: 'fetchState', bytes })
    const { draft } = this.join
    if (draft === null) return
    this.#isFetched = true
    machine.ports.watch.onFolder(machine, { kind: 'fetched', epoch: draft.epoch })
    this.#ports.save(draft)
  }
}
