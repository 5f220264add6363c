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
 * briefly for each other. `status-probe.ts` polls a validator for what a resharding has to know.
 *
 * `rpc-node-process.ts` runs the testnet's RPC node, with the same back-off, and kills it if it
 * falls silent.
 */

import { shardPlanOf } from '../../plan/network/shard-object.ts'
import { planValidators, type ValidatorsPlan } from '../../plan/network/plan-validators.ts'
import type { ShardPlan } from '../../plan/network/shard-plan.ts'
import { afterDeath, type BackOff, NO_DEATHS } from './back-off.ts'
import { LOCAL_HOST } from '../state/ports.ts'
import { LocalError } from '../state/local-error.ts'
import { removeOwn } from '../state/own-files.ts'
import type { ProcessIdentity } from '../state/process-identity.ts'
import { StatusProbe, type ValidatorReport } from './status-probe.ts'
import {
  type Starter,
  startValidator,
  type SupervisedRun,
  type ValidatorEnd,
} from './supervised-run.ts'
import { DATA_FILES } from '../state/testnet-files.ts'
import { type TestnetFolder, validatorFiles } from '../state/testnet-folder.ts'
import type { SetState, ValidatorState } from '../state/testnet-state.ts'
import type { ValidatorStatus } from '../state/testnet-status.ts'

/** What a set needs of its supervisor. */
export interface SetContext {
  readonly folder: TestnetFolder
  /** Path of the validator's main.ts. */
  readonly program: string
  /** Called when a validator became ready, reported something new, or ended. */
  readonly onChange: () => void
}

interface SupervisedValidator {
  readonly state: ValidatorState
  process: SupervisedRun | null
  /** The status probe of the current process. */
  probe: StatusProbe | null
  backOff: BackOff
  notBeforeMs: number
  lastEnd: string | null
  /** When its present process was started, on the monotonic clock. */
  startedAtMs?: number
  exitedAtMs?: number | undefined
  wasKilled?: boolean
  /** Whether the supervisor itself is ending its process, to start it in another way. */
  isRestarting?: boolean
  /** Faults that keep it down, and until when each. */
  readonly heldBy: Map<string, number>
  /** Faults that keep its process stopped. */
  readonly pausedBy: Set<string>
  /** Whether a fault has killed that process. */
  isKilled: boolean
  /** Its next start is with an empty data folder. */
  isToBeEmptied: boolean
}

/** The validators of one set on this machine. */
export class ValidatorSet {
  readonly state: SetState
  readonly #context: SetContext & Starter
  readonly #seats: readonly SupervisedValidator[]
  #isStopping = false

  constructor(context: SetContext & Starter, state: SetState) {
    this.#context = context
    this.state = state
    this.#seats = state.validators.map((each) => {
      return {
        state: each,
        process: null,
        probe: null,
        backOff: NO_DEATHS,
        notBeforeMs: 0,
        lastEnd: null,
        heldBy: new Map(),
        pausedBy: new Set(),
        isKilled: false,
        isToBeEmptied: false,
      }
    })
  }

  /** What the set was last told to be. */
  get plan(): ShardPlan {
    return shardPlanOf(this.state.object)
  }

  get readyCount(): number {
    return this.#seats.filter(isUp).length
  }

  /** Whether one of its validators is still in its first start since the launch. */
  get isStarting(): boolean {
    return this.#seats.some(
      (seat) => !isUp(seat) && seat.lastEnd === null && seat.process?.registration === undefined,
    )
  }

  /** The number of its processes that were started after `sinceMs`, and are not up yet. */
  countLoading(sinceMs: number): number {
    return this.#seats.filter(
      (seat) => seat.process !== null && !isUp(seat) && (seat.startedAtMs ?? 0) > sinceMs,
    ).length
  }

  /**
   * Asks its validators for their status: all, or only those of a successor that are not known to
   * have a state. Returns whether there is any to ask.
   */
  probe(isAll: boolean): boolean {
    const asked = this.#seats.filter((seat) => isUp(seat) && (isAll || this.#mayLackState(seat)))
    for (const seat of asked) {
      seat.probe ??= new StatusProbe(httpAddressOf(seat), this.#context.onChange)
      void seat.probe.ask()
    }
    return asked.length > 0
  }

  /** What its validators last answered to `probe`, but for those that a fault has paused. */
  reports(): readonly { readonly address: string; readonly report: ValidatorReport }[] {
    return this.#seats.flatMap((seat) => {
      const report = seat.pausedBy.size === 0 ? (seat.probe?.report ?? null) : null
      return report === null ? [] : [{ address: httpAddressOf(seat), report }]
    })
  }

  #mayLackState({ probe }: SupervisedValidator): boolean {
    return this.plan.network.predecessor !== undefined && probe?.report?.standby !== null
  }

  /** What keeps one of its validators from standing by. */
  get obstacle(): string | undefined {
    if (this.hasUnregistered)
      return 'it has lost its keys, and new keys cannot be registered before the network starts; undo the change, then repeat it'
    return this.#seats.flatMap(({ probe }) => probe?.obstacle ?? []).at(0)
  }

  /** Whether one of its validators has keys that no configuration has. */
  get hasUnregistered(): boolean {
    return this.#seats.some(({ process }) => process?.registration !== undefined)
  }

  /** Says how far the registration of a validator's keys is, if it still waits for that. */
  noteRegistration(validator: number, registration: ValidatorStatus['registration']): void {
    const { process } = this.#seatOf(validator)
    if (process?.registration !== undefined) process.registration = registration
  }

  /** Kills a validator, and starts it with an empty data folder once no fault keeps it down. */
  replace(validator: number): void {
    const seat = this.#seatOf(validator)
    seat.isToBeEmptied = true
    seat.backOff = NO_DEATHS
    seat.notBeforeMs = 0
    seat.isKilled = seat.process !== null
    seat.isRestarting = seat.isKilled
    seat.process?.kill()
    this.#context.onChange()
  }

  /** Next steps for this set. */
  planAt(nowMs: number): ValidatorsPlan {
    const observed = this.#seats.map((seat) => {
      return {
        validator: seat.state.validator,
        isRunning: seat.process !== null,
        isActivated: seat.state.isActivated,
        notBeforeMs: startableAt(seat),
      }
    })
    return planValidators(this.plan, observed, nowMs)
  }

  /** Files of one validator. */
  filesOf(validator: number): ReturnType<typeof validatorFiles> {
    return validatorFiles(
      this.#context.folder,
      this.plan.network.generation,
      this.plan.shard,
      validator,
    )
  }

  /**
   * Notes that validators have their activation record; the caller saves the state before it starts
   * them.
   */
  markActivated(validator: number): void {
    this.#seatOf(validator).state.isActivated = true
  }

  /**
   * Ends those that stand by without an activation record, so that they are initialised again.
   * Only for a successor that is known to have no decision: its validators have signed nothing.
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

  /** Prepares the runner for validators that will be started soon. */
  warmUp(): void {
    this.#context.runner.warmUp()
  }

  /** Starts one validator; it is remembered in the state, which the caller saves at once. */
  start(validator: number): void {
    const seat = this.#seatOf(validator)
    if (seat.isToBeEmptied) removeOwn(this.filesOf(validator).dataDirectory, DATA_FILES)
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
    // A death that was ordered says nothing against the next start.
    seat.backOff = isByFault ? NO_DEATHS : afterDeath(seat.backOff, end.ranForMs)
    seat.notBeforeMs = performance.now() + seat.backOff.delayMs
    this.#context.onChange()
  }

  /** Whether this set has that validator. */
  has({ shard, validator }: { readonly shard: number; readonly validator: number }): boolean {
    return (
      this.plan.shard === shard && this.#seats.some(({ state }) => state.validator === validator)
    )
  }

  /** Where a validator takes orders about links, `host:port`; null when it has no admin API. */
  adminAddressOf(validator: number): string | null {
    const { adminPort } = this.#seatOf(validator).state
    return adminPort === null ? null : `${LOCAL_HOST}:${adminPort}`
  }

  /** Kills a validator and keeps it down for `downForMs`, after which it is restarted. */
  kill(by: string, validator: number, downForMs: number): void {
    const seat = this.#seatOf(validator)
    if (downForMs > 0) seat.heldBy.set(by, performance.now() + downForMs)
    if (seat.process === null) {
      if (downForMs === 0)
        throw new LocalError('notRunning', `${this.plan.name}-${validator} is down.`)
      return
    }
    seat.isKilled = true
    seat.process.kill()
  }

  /** Lets a validator start that a kill keeps down. */
  release(by: string, validator: number): void {
    this.#seatOf(validator).heldBy.delete(by)
    this.#context.onChange()
  }

  /**
   * Suspends a validator for the fault `by`, until all such faults have resumed it.
   * @throws {LocalError} when it does not run.
   */
  pause(by: string, validator: number): ProcessIdentity {
    const seat = this.#seatOf(validator)
    if (seat.process === null || !seat.process.pause())
      throw new LocalError('notRunning', `${this.plan.name}-${validator} is down.`)
    seat.pausedBy.add(by)
    return seat.process.identity
  }

  /** Takes one pause back; the process goes on when no other keeps it stopped. */
  resume(by: string, validator: number): void {
    const seat = this.#seatOf(validator)
    const wasPaused = seat.pausedBy.delete(by)
    if (wasPaused && seat.pausedBy.size === 0) seat.process?.resume()
  }

  /** Stops all of its processes, gracefully if possible. */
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
      const waitMs = startableAt(seat) - performance.now()
      return {
        name: `${name}-${validator}`,
        generation: network.generation,
        shard,
        validator,
        state: processStateOf(seat, this.#mayLackState(seat)),
        pid: seat.process?.identity.pid ?? null,
        httpAddress: httpAddressOf(seat),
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

  #seatOf(validator: number): SupervisedValidator {
    const seat = this.#seats.find((each) => each.state.validator === validator)
    if (seat === undefined)
      throw new RangeError(`set ${this.plan.name} has no validator ${validator}`)
    return seat
  }
}

/** The earliest restart time: after its back-off and after all faults that keep it down. */
function startableAt({ notBeforeMs, heldBy }: SupervisedValidator): number {
  return Math.max(notBeforeMs, ...heldBy.values())
}

function isUp({ process, isToBeEmptied }: SupervisedValidator): boolean {
  return process !== null && process.upAtMs !== null && !isToBeEmptied
}

function httpAddressOf({ state }: SupervisedValidator): string {
  return `${LOCAL_HOST}:${state.httpPort}`
}

function processStateOf(
  seat: SupervisedValidator,
  mayLackState: boolean,
): ValidatorStatus['state'] {
  if (seat.pausedBy.size > 0) return 'paused'
  if (seat.probe?.report?.standby) return 'standby'
  if (seat.process !== null) return isUp(seat) && !mayLackState ? 'running' : 'starting'
  if (startableAt(seat) > Math.max(seat.notBeforeMs, performance.now())) return 'down'
  return seat.lastEnd === null ? 'stopped' : 'waiting'
}
