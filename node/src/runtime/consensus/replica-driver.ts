import { performance } from 'node:perf_hooks'
import { must } from '@shardnet/protocol/primitives'
import {
  ownBatchCapacity,
  parcelCapacity,
  type Effect,
  type Note,
  type Input,
  type TimerName,
  type Replica,
  step,
} from '@shardnet/protocol/consensus'
import {
  encodeLogRecord,
  type LogRecord,
  encodePeerMessage,
  kindOfFrame,
} from '@shardnet/protocol/wire'

import { releaseBytes } from '../release-bytes.ts'
import { HaltError } from './halt-error.ts'
import { isOfBlock, Pace } from './pace.ts'
import type { ProcessorBudget } from '../../host/consensus/processor-budget.ts'

type EffectOf<K extends Effect['kind']> = Extract<Effect, { kind: K }>

/** The handlers of a replica's effects. */
export interface DriverPorts {
  append(records: readonly Uint8Array[], beginsSegment: boolean): Promise<readonly number[]>
  /** A record is on disk at a position. */
  logged(record: LogRecord, position: number): void
  send(to: EffectOf<'send'>['to'], purpose: EffectOf<'send'>['purpose'], frame: Uint8Array): void
  check(effect: EffectOf<'checkBatch' | 'checkParcel'>): void
  parcelEnded(effect: EffectOf<'parcelOrdered' | 'parcelReturned'>): void
  commit(effect: EffectOf<'commit'>): void
  prepared(effect: EffectOf<'prepared'>): void
  serve(effect: EffectOf<'serve'>): void
  batchLogged(effect: EffectOf<'batchLogged'>): void
  needState(): void
  reconfigure(effect: EffectOf<'needConfiguration' | 'leave'>): void
  note(note: Note): void
  stepped(seconds: number): void
  /** The process must stop: the log failed, or the replica found an invariant violated. */
  fatal(error: unknown): void
}

/** The event loop of a replica: it steps inputs one at a time, and runs their effects in order. */
export class ReplicaDriver {
  readonly replica: Replica
  readonly #ports: DriverPorts
  readonly #pace: Pace
  readonly #budget: ProcessorBudget
  readonly #timers = new Map<TimerName, NodeJS.Timeout>()
  readonly #inputs: Input[] = []
  #isStepping = false
  #isStopped = false

  constructor(replica: Replica, ports: DriverPorts, budget: ProcessorBudget) {
    this.replica = replica
    this.#ports = ports
    this.#budget = budget
    const { timing, faultyMax } = replica.parameters
    this.#pace = new Pace(timing.blockIntervalMs, faultyMax)
  }

  /** Batches of our own that may still be made. The replica has not seen those that wait here. */
  get capacity(): number {
    const waiting = this.#inputs.filter(({ kind }) => kind === 'packed' || kind === 'parcel').length
    return this.#isStopped ? 0 : Math.max(0, ownBatchCapacity(this.replica) - waiting)
  }

  /** Bytes that may take the direct path now. */
  get parcelCapacity(): number {
    if (this.capacity === 0 || this.#inputs.some(({ kind }) => kind === 'parcel')) return 0
    return parcelCapacity(this.replica, Math.floor(performance.now()))
  }

  /** False for a member whose frames of this kind cost too much of late: they are not even read. */
  isHeard(member: number, frame: Uint8Array): boolean {
    const kind = kindOfFrame(frame) ?? 'undecodable'
    return !this.replica.budgets.isOver(member, kind, Math.floor(performance.now()))
  }

  /** Takes an input; inputs that arise while one is stepped wait their turn. */
  feed(input: Input): void {
    if (this.#isStopped) return
    this.#inputs.push(input)
    if (this.#isStepping) return
    this.#isStepping = true
    try {
      for (
        let next = this.#inputs.shift();
        next !== undefined && !this.#isStopped;
        next = this.#inputs.shift()
      )
        this.#step(next)
    } catch (error) {
      this.#stopWith(error)
    } finally {
      this.#isStepping = false
    }
  }

  /** No input is taken and no timer fires afterwards. */
  stop(): void {
    this.#isStopped = true
    this.#inputs.length = 0
    for (const timer of this.#timers.values()) clearTimeout(timer)
  }

  #stopWith(error: unknown): void {
    this.stop()
    this.#ports.fatal(error)
  }

  #step(input: Input): void {
    const startMs = performance.now()
    const effects = step(this.replica, input, {
      monotonicMs: Math.floor(startMs),
      wallMs: Date.now(),
    })
    for (const effect of effects) this.#run(effect)
    const tookMs = performance.now() - startMs
    if (isOfBlock(input)) this.#pace.spend(input.from, tookMs)
    this.#ports.stepped(tookMs / 1000)
  }

  #run(effect: Effect): void {
    const ports = this.#ports
    switch (effect.kind) {
      case 'persist':
        return void this.#persist(effect)
      case 'send':
        return ports.send(effect.to, effect.purpose, encodePeerMessage(effect.message))
      case 'checkBatch':
      case 'checkParcel':
        return ports.check(effect)
      case 'parcelOrdered':
      case 'parcelReturned':
        return ports.parcelEnded(effect)
      case 'setTimer':
        return this.#setTimer(effect)
      case 'commit':
        this.#setPace()
        return ports.commit(effect)
      case 'prepared':
        return ports.prepared(effect)
      case 'serve':
        return ports.serve(effect)
      case 'batchLogged':
        return ports.batchLogged(effect)
      case 'needState':
        return ports.needState()
      case 'needConfiguration':
      case 'leave':
        return ports.reconfigure(effect)
      case 'note':
        return ports.note(effect.note)
      case 'halt':
        return this.#stopWith(new HaltError(effect.reason, effect.certificates))
    }
  }

  /** After each final block. */
  #setPace(): void {
    const { direct, nowMs } = this.replica
    this.#pace.onBlock(this.#budget.takeSpentMs())
    const stretch = direct.isLight(nowMs)
      ? this.#pace.lightStretch(this.#budget.isCrowded)
      : this.#pace.stretch
    this.feed({ kind: 'paced', stretch })
  }

  /** Groups are synced in the order of their effects, so `persisted` inputs ascend. */
  async #persist({ id, records }: EffectOf<'persist'>): Promise<void> {
    try {
      const encoded = records.map(encodeLogRecord)
      const positions = await this.#ports.append(encoded, records[0]?.kind === 'epochStart')
      for (const bytes of encoded) releaseBytes(bytes)
      for (const [index, record] of records.entries())
        this.#ports.logged(record, must(positions[index], 'each record has a position'))
      this.feed({ kind: 'persisted', id })
    } catch (error) {
      if (!this.#isStopped) this.#stopWith(error)
    }
  }

  #setTimer({ name, sequence, delayMs }: EffectOf<'setTimer'>): void {
    const earlier = this.#timers.get(name)
    if (earlier !== undefined) clearTimeout(earlier)
    this.#timers.set(
      name,
      setTimeout(() => this.feed({ kind: 'timer', name, sequence }), delayMs),
    )
  }
}
