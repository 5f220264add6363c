/**
 * The event loop of a replica. Running an effect can cause the next input at once, while the
 * effects of the last step are still being run. So `feed` queues inputs, and steps the next one
 * only after all effects of the one before.
 *
 * The driver itself appends records to the log and reports them as `persisted`, keeps one timer of
 * each name, and turns `halt` into a `HaltError`. All other effects go to `Runtime`, which owns it.
 * A halt, a failed write or an exception in a step stops the driver for good, because a replica
 * that went on could contradict its log.
 *
 * It also times the steps. After each final block, pace.ts turns the cost of blocks on this machine
 * into the pause between blocks, which the replica gets as the input `paced`. arrival.ts tells the
 * admission queue when the next block is due and when a parcel should leave.
 */
import {
  ownBatchCapacity,
  parcelCapacity,
  type Effect,
  type Input,
  type TimerName,
  type Replica,
} from '@shardnet/protocol/consensus'
import { chooseAppendMode } from '@shardnet/protocol/log'
import { encodeLogRecord, type LogRecord, kindOfFrame } from '@shardnet/protocol/wire'
import type { RuntimePorts, Timer } from '../ports.ts'
import { releaseBytes } from '../release-bytes.ts'
import { HaltError } from './halt-error.ts'
import { isBlockMessage, Pace } from './pace.ts'

export type EffectOf<K extends Effect['kind']> = Extract<Effect, { kind: K }>

type DriverPorts = Pick<RuntimePorts, 'clock' | 'processor'> & {
  readonly log: Pick<RuntimePorts['log'], 'append'>
}

/** The callbacks through which the driver hands effects and events to the runtime. */
interface DriverListener {
  /** Is called when records are on disk, with their positions. */
  logged(records: readonly LogRecord[], positions: readonly number[]): void
  /**
   * Runs an effect of the replica, other than persisting, setting a timer and halting, which its
   * driver does itself.
   */
  run(effect: Exclude<Effect, EffectOf<'persist' | 'setTimer' | 'halt'>>): void
  stepped(input: Input, seconds: number): void
  /**
   * Is called when the process must stop: the log failed, or the replica found an invariant
   * violated.
   */
  fatal(error: unknown): void
}

export class ReplicaDriver {
  readonly replica: Replica
  readonly #ports: DriverPorts
  readonly #listener: DriverListener
  readonly #pace: Pace
  readonly #timers = new Map<TimerName, Timer>()
  readonly #inputs: Input[] = []
  #isStepping = false
  #isStopped = false

  constructor(replica: Replica, ports: DriverPorts, listener: DriverListener) {
    this.replica = replica
    this.#ports = ports
    this.#listener = listener
    const { timing, faultyMax } = replica.parameters
    this.#pace = new Pace(timing.blockIntervalMs, faultyMax)
  }

  get isStopped(): boolean {
    return this.#isStopped
  }

  /**
   * The number of further own batches that may be made, less those that still wait in the replica's
   * input queue.
   */
  get capacity(): number {
    const waiting = this.#inputs.filter(({ kind }) => kind === 'packed' || kind === 'parcel').length
    return this.#isStopped ? 0 : Math.max(0, ownBatchCapacity(this.replica) - waiting)
  }

  /** The bytes of transactions that may be sent to the proposer as a parcel now. */
  get parcelCapacity(): number {
    if (this.capacity === 0 || this.#inputs.some(({ kind }) => kind === 'parcel')) return 0
    return parcelCapacity(this.replica, Math.floor(this.#ports.clock.nowMs()))
  }

  /**
   * Whether to read a member's frame. It is false if its frames of this kind have recently cost too
   * much.
   */
  isHeard(member: number, frame: Uint8Array): boolean {
    const kind = kindOfFrame(frame) ?? 'undecodable'
    return !this.replica.budgets.isOver(member, kind, Math.floor(this.#ports.clock.nowMs()))
  }

  /**
   * Queues an input for the replica and runs the replica's step for it; inputs that arise during a
   * step wait their turn.
   */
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
      this.#fail(error)
    } finally {
      this.#isStepping = false
    }
  }

  /** Stops the replica's driver. It takes no input and fires no timer afterwards. */
  stop(): void {
    this.#isStopped = true
    this.#inputs.length = 0
    for (const timer of this.#timers.values()) timer.cancel()
  }

  #fail(error: unknown): void {
    this.stop()
    this.#listener.fatal(error)
  }

  #step(input: Input): void {
    const { clock, processor } = this.#ports
    const startMs = clock.nowMs()
    const now = { monotonicMs: Math.floor(startMs), wallMs: clock.wallMs() }
    for (const effect of processor.step(this.replica, input, now)) this.#run(effect)
    const tookMs = clock.nowMs() - startMs
    if (isBlockMessage(input)) this.#pace.spend(input.from, tookMs)
    this.#listener.stepped(input, tookMs / 1000)
  }

  #run(effect: Effect): void {
    if (effect.kind === 'persist') return this.#persist(effect)
    if (effect.kind === 'setTimer') return this.#setTimer(effect)
    if (effect.kind === 'halt') return this.#fail(new HaltError(effect.reason, effect.certificates))
    if (effect.kind === 'commit') this.#setPace()
    this.#listener.run(effect)
  }

  /** Updates the pause between blocks, after each final block. */
  #setPace(): void {
    const { direct, pacemaker, parameters, nowMs } = this.replica
    const { budget } = this.#ports.processor
    this.#pace.onBlock(budget.takeSpentMs(direct.measureBytesPerSecond(nowMs)))
    const stretch = direct.isLight(nowMs)
      ? this.#pace.lightStretch(budget.isCrowded)
      : this.#pace.stretch
    // Timers count whole milliseconds, so a smaller change is not worth a step.
    const changeMs = (stretch - pacemaker.stretch) * parameters.timing.blockIntervalMs
    if (Math.abs(changeMs) >= 1) this.feed({ kind: 'paced', stretch })
  }

  /**
   * Appends records to the log, and feeds `persisted` once they are durable. Groups are synced in
   * the order of their effects, so those inputs ascend.
   */
  #persist({ id, records }: EffectOf<'persist'>): void {
    const encoded = records.map(encodeLogRecord)
    this.#ports.log.append(encoded, chooseAppendMode(records), {
      done: (positions) => {
        for (const bytes of encoded) releaseBytes(bytes)
        this.#listener.logged(records, positions)
        this.feed({ kind: 'persisted', id })
      },
      failed: (error) => {
        if (!this.#isStopped) this.#fail(error)
      },
    })
  }

  #setTimer({ name, sequence, delayMs }: EffectOf<'setTimer'>): void {
    const fire = () => this.feed({ kind: 'timer', name, sequence })
    this.#timers.get(name)?.cancel()
    this.#timers.set(name, this.#ports.clock.setTimer(delayMs, fire))
  }
}
