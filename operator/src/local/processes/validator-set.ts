/**
 * The child processes of a supervisor. A `ValidatorSet` is to a shard's validators on this machine
 * what a StatefulSet is in a cluster. It knows of each whether it runs, how it last ended, and when
 * it may start again. `planValidators` decides from that, and `../network/local-backend.ts` starts
 * those that are due. A validator that exits by itself is due again after a delay that doubles from
 * 250 ms to 30 seconds while it keeps exiting early (`back-off.ts`). A kill by a fault adds no such
 * delay. The faults that keep a validator down or paused are remembered by id, so that the end of
 * one does not lift another.
 *
 * A `Runner` hides how a validator runs: as a process of its own (`validator-process.ts`), or with
 * the others of its generation in one process (`dense-runner.ts`). Either process reports on an IPC
 * channel to the supervisor, and takes its closing as a request to stop. `supervised-run.ts`
 * follows the reports of one start, and `start-gate.ts` lets validators that start together wait
 * briefly for each other. `status-probe.ts` polls a validator for the status that a resharding
 * needs.
 *
 * `rpc-node-process.ts` runs the testnet's RPC node, with the same back-off, and kills it if it
 * falls silent.
 */

import { toShardPlan } from '../../plan/network/shard-object.ts'
import { planValidators, type ValidatorsPlan } from '../../plan/network/plan-validators.ts'
import type { ShardPlan } from '../../plan/network/shard-plan.ts'
import { advanceRestartBackOff, type BackOff, INITIAL_BACK_OFF } from './back-off.ts'
import { LOCAL_HOST } from '../state/ports.ts'
import { LocalError } from '../state/local-error.ts'
import { removeShardnetFiles } from '../state/own-files.ts'
import type { ProcessIdentity } from '../state/process-identity.ts'
import { StatusProbe, type ValidatorReport } from './status-probe.ts'
import {
  type StartContext,
  startValidator,
  type SupervisedRun,
  type ValidatorEnd,
} from './supervised-run.ts'
import { DATA_FILES } from '../state/testnet-files.ts'
import { type TestnetFolder, validatorFiles } from '../state/testnet-folder.ts'
import type { SetState, ValidatorState } from '../state/testnet-state.ts'
import type { ValidatorStatus } from '../state/testnet-status.ts'

/**
 * The testnet folder, validator program and change callback that a `ValidatorSet` gets from its
 * supervisor.
 */
export interface SetContext {
  readonly folder: TestnetFolder
  /** The path of `main.ts`, the program that a validator's process runs. */
  readonly program: string
  /** Called when a validator became ready, reported something new, or ended. */
  readonly onChange: () => void
}

interface SupervisedValidator {
  readonly state: ValidatorState
  process: SupervisedRun | null
  /** The probe that polls the status of a validator's current process. */
  probe: StatusProbe | null
  backOff: BackOff
  notBeforeMs: number
  lastEnd: string | null
  /** The start time of a validator's current process, on the monotonic clock. */
  startedAtMs?: number
  exitedAtMs?: number | undefined
  wasKilled?: boolean
  /**
   * Whether the supervisor itself is ending a validator's process, to initialise and start it
   * again.
   */
  isRestarting?: boolean
  /** The ids of the faults that keep the validator down, each with its end time. */
  readonly heldBy: Map<string, number>
  /** The ids of the faults that keep the validator's process suspended. */
  readonly pausedBy: Set<string>
  /** Whether a fault has killed a validator's current process. */
  isKilled: boolean
  /** Whether the validator's data folder is emptied before its next start. */
  isToBeEmptied: boolean
}

/** Supervises the processes of one shard's validators on this machine, as a StatefulSet would. */
export class ValidatorSet {
  readonly state: SetState
  readonly #context: SetContext & StartContext
  readonly #seats: readonly SupervisedValidator[]
  #isStopping = false

  constructor(context: SetContext & StartContext, state: SetState) {
    this.#context = context
    this.state = state
    this.#seats = state.validators.map((each) => {
      return {
        state: each,
        process: null,
        probe: null,
        backOff: INITIAL_BACK_OFF,
        notBeforeMs: 0,
        lastEnd: null,
        heldBy: new Map(),
        pausedBy: new Set(),
        isKilled: false,
        isToBeEmptied: false,
      }
    })
  }

  /** The plan that was last applied to one shard's local validators. */
  get plan(): ShardPlan {
    return toShardPlan(this.state.object)
  }

  get readyCount(): number {
    return this.#seats.filter(isUp).length
  }

  /**
   * Whether one of a shard's local validators is still in its first start since the testnet's
   * launch.
   */
  get isStarting(): boolean {
    return this.#seats.some(
      (seat) => !isUp(seat) && seat.lastEnd === null && seat.process?.registration === undefined,
    )
  }

  /**
   * Counts a shard's validator processes that were started after a given time, and do not accept
   * clients yet.
   */
  countLoading(sinceMs: number): number {
    return this.#seats.filter(
      (seat) => seat.process !== null && !isUp(seat) && (seat.startedAtMs ?? 0) > sinceMs,
    ).length
  }

  /**
   * Polls the status of the validators that are up: all of them, or only those of a successor that
   * may still lack a state. Returns whether any was polled.
   * @param isStandby whether a resharding waits for its new validators.
   */
  probe(isAll: boolean, isStandby: boolean): boolean {
    const asked = this.#seats.filter((seat) => isUp(seat) && (isAll || this.#mayLackState(seat)))
    for (const seat of asked) {
      seat.probe ??= new StatusProbe(formatHttpAddress(seat), this.#context.onChange)
      void seat.probe.ask(isStandby)
    }
    return asked.length > 0
  }

  /** Whether all validators that are up have been seen to execute no transaction. */
  get isIdle(): boolean {
    return this.#seats.filter(isUp).every(({ probe }) => probe?.isIdle === true)
  }

  /** Lists the validators' latest answers to `probe`, except of those that a fault has paused. */
  reports(): readonly { readonly address: string; readonly report: ValidatorReport }[] {
    return this.#seats.flatMap((seat) => {
      const report = seat.pausedBy.size === 0 ? (seat.probe?.report ?? null) : null
      return report === null ? [] : [{ address: formatHttpAddress(seat), report }]
    })
  }

  #mayLackState({ probe }: SupervisedValidator): boolean {
    return this.plan.network.predecessor !== undefined && probe?.report?.standby !== null
  }

  /**
   * The reason why one of a successor shard's local validators has not reached standby; undefined
   * if there is none.
   */
  get obstacle(): string | undefined {
    if (this.hasUnregistered)
      return 'it has lost its keys, and new keys cannot be registered before the network starts; undo the change, then repeat it'
    return this.#seats.flatMap(({ probe }) => probe?.obstacle ?? []).at(0)
  }

  /** Whether one of a shard's local validators has new keys that are not registered yet. */
  get hasUnregistered(): boolean {
    return this.#seats.some(({ process }) => process?.registration !== undefined)
  }

  /** Records the progress of a validator's key registration, if it still waits for that. */
  recordRegistration(validator: number, registration: ValidatorStatus['registration']): void {
    const { process } = this.#requireSeat(validator)
    if (process?.registration !== undefined) process.registration = registration
  }

  /** Kills a validator, and starts it with an empty data folder once no fault keeps it down. */
  replace(validator: number): void {
    const seat = this.#requireSeat(validator)
    seat.isToBeEmptied = true
    seat.backOff = INITIAL_BACK_OFF
    seat.notBeforeMs = 0
    seat.isKilled = seat.process !== null
    seat.isRestarting = seat.isKilled
    seat.process?.kill()
    this.#context.onChange()
  }

  /**
   * Plans which of a shard's local validators to initialise or start now, and when to look again.
   */
  planNextSteps(nowMs: number): ValidatorsPlan {
    const observed = this.#seats.map((seat) => {
      return {
        validator: seat.state.validator,
        isRunning: seat.process !== null,
        isActivated: seat.state.isActivated,
        notBeforeMs: earliestStartMs(seat),
      }
    })
    return planValidators(this.plan, observed, nowMs)
  }

  /** The paths of one validator's files. */
  filesOf(validator: number): ReturnType<typeof validatorFiles> {
    return validatorFiles(
      this.#context.folder,
      this.plan.network.generation,
      this.plan.shard,
      validator,
    )
  }

  /**
   * Records that a validator has its activation record. The caller saves the state before starting
   * it.
   */
  markActivated(validator: number): void {
    this.#requireSeat(validator).state.isActivated = true
  }

  /**
   * Kills the standby validators that lack an activation record, so that they are initialised
   * again. Call it only for a successor that is known to have no decision: its validators have
   * signed nothing.
   */
  reactivate(): void {
    if (this.plan.network.keys === 'Distributed') return
    for (const seat of this.#seats) {
      const { state, probe, process } = seat
      const report = probe?.report
      if (!report?.standby || report.votesFromEpoch === 0 || process === null) continue
      if (state.isActivated) console.log(`${this.plan.name}-${state.validator} has lost its disk`)
      state.isActivated = false
      seat.isRestarting = true
      process.kill()
    }
  }

  /**
   * Prepares the runner of validator processes for a shard's validators that will be started soon.
   */
  warmUp(): void {
    this.#context.runner.warmUp()
  }

  /**
   * Starts one validator and records its process in the testnet's state, which the caller saves at
   * once.
   */
  start(validator: number): void {
    const seat = this.#requireSeat(validator)
    if (seat.isToBeEmptied) removeShardnetFiles(this.filesOf(validator).dataDirectory, DATA_FILES)
    seat.isToBeEmptied = false
    const process = startValidator(this.#context, this.filesOf(validator), {
      onChange: this.#context.onChange,
      onEnd: (end) => this.#onEnd(seat, end),
    })
    seat.process = process
    seat.startedAtMs = performance.now()
    seat.state.process = process.identity
  }

  #onEnd(seat: SupervisedValidator, end: ValidatorEnd): void {
    const isByFault = seat.isKilled
    seat.isKilled = false
    seat.process = null
    seat.probe = null
    seat.pausedBy.clear()
    seat.state.process = null
    if (!this.#isStopping) seat.state.restarts += 1
    seat.lastEnd = end.reason
    seat.exitedAtMs = this.#isStopping || seat.isRestarting === true ? undefined : Date.now()
    seat.wasKilled = isByFault
    seat.isRestarting = false
    // A deliberate kill is no reason to delay the next start.
    seat.backOff = isByFault ? INITIAL_BACK_OFF : advanceRestartBackOff(seat.backOff, end.ranForMs)
    seat.notBeforeMs = performance.now() + seat.backOff.delayMs
    this.#context.onChange()
  }

  /**
   * Whether a validator, given by shard and index, is among those that this `ValidatorSet`
   * supervises.
   */
  has({ shard, validator }: { readonly shard: number; readonly validator: number }): boolean {
    return (
      this.plan.shard === shard && this.#seats.some(({ state }) => state.validator === validator)
    )
  }

  /** The `host:port` of a validator's admin API. */
  adminAddressOf(validator: number): string {
    return `${LOCAL_HOST}:${this.#requireSeat(validator).state.adminPort}`
  }

  /**
   * Kills a local validator for a fault, and keeps it down for a given time, after which it is
   * restarted.
   */
  kill(by: string, validator: number, downForMs: number): void {
    const seat = this.#requireSeat(validator)
    if (downForMs > 0) seat.heldBy.set(by, performance.now() + downForMs)
    if (seat.process === null) {
      if (downForMs === 0)
        throw new LocalError('notRunning', `${this.plan.name}-${validator} is down.`)
      return
    }
    seat.isKilled = true
    seat.process.kill()
  }

  /** Ends the hold by which a kill fault keeps a local validator down, so that it may restart. */
  release(by: string, validator: number): void {
    this.#requireSeat(validator).heldBy.delete(by)
    this.#context.onChange()
  }

  /**
   * Suspends a local validator's process for a fault, until all faults that paused it have resumed
   * it.
   * @throws {LocalError} when it does not run.
   */
  pause(by: string, validator: number): ProcessIdentity {
    const seat = this.#requireSeat(validator)
    if (seat.process === null || !seat.process.pause())
      throw new LocalError('notRunning', `${this.plan.name}-${validator} is down.`)
    seat.pausedBy.add(by)
    return seat.process.identity
  }

  /**
   * Ends one fault's pause of a local validator. Its process resumes once no other fault keeps it
   * suspended.
   */
  resume(by: string, validator: number): void {
    const seat = this.#requireSeat(validator)
    const wasPaused = seat.pausedBy.delete(by)
    if (wasPaused && seat.pausedBy.size === 0) seat.process?.resume()
  }

  /** Stops all validator processes of one shard, gracefully if possible. */
  async stop(): Promise<void> {
    this.#isStopping = true
    await Promise.all(this.#seats.flatMap(({ process }) => process?.stop() ?? []))
    await this.#context.runner.release()
  }

  status(): readonly ValidatorStatus[] {
    const { name, shard, network } = this.plan
    return this.#seats.map((seat) => {
      const { validator, p2pPort, restarts } = seat.state
      const { dataDirectory, logFile } = this.filesOf(validator)
      const waitMs = earliestStartMs(seat) - performance.now()
      return {
        name: `${name}-${validator}`,
        generation: network.generation,
        shard,
        validator,
        state: deriveProcessState(seat, this.#mayLackState(seat)),
        pid: seat.process?.identity.pid ?? null,
        httpAddress: formatHttpAddress(seat),
        p2pAddress: `${LOCAL_HOST}:${p2pPort}`,
        restarts,
        deathsInRow: seat.backOff.deaths,
        upAtMs: seat.process?.upAtMs ?? null,
        startsAtMs: seat.process === null && waitMs > 0 ? Math.round(Date.now() + waitMs) : null,
        lastEnd: seat.lastEnd,
        exitedAtMs: seat.exitedAtMs,
        wasKilled: seat.wasKilled,
        registration: seat.process?.registration,
        dataDirectory,
        logFile,
      }
    })
  }

  #requireSeat(validator: number): SupervisedValidator {
    const seat = this.#seats.find((each) => each.state.validator === validator)
    if (seat === undefined)
      throw new RangeError(`set ${this.plan.name} has no validator ${validator}`)
    return seat
  }
}

/**
 * The earliest restart time of a local validator: after its back-off and after all faults that keep
 * it down.
 */
function earliestStartMs({ notBeforeMs, heldBy }: SupervisedValidator): number {
  return Math.max(notBeforeMs, ...heldBy.values())
}

function isUp({ process, isToBeEmptied }: SupervisedValidator): boolean {
  return process !== null && process.upAtMs !== null && !isToBeEmptied
}

function formatHttpAddress({ state }: SupervisedValidator): string {
  return `${LOCAL_HOST}:${state.httpPort}`
}

function deriveProcessState(
  seat: SupervisedValidator,
  mayLackState: boolean,
): ValidatorStatus['state'] {
  if (seat.pausedBy.size > 0) return 'paused'
  if (seat.probe?.report?.standby) return 'standby'
  if (seat.process !== null) return isUp(seat) && !mayLackState ? 'running' : 'starting'
  if (earliestStartMs(seat) > Math.max(seat.notBeforeMs, performance.now())) return 'down'
  return seat.lastEnd === null ? 'stopped' : 'waiting'
}
