/**
 * The life of one validator's `start` script, on this machine and in a pod alike: it is started,
 * paused, killed and upgraded, one step at a time, and each run is recorded for the verdict.
 */
import type { Program } from '../api/program.ts'
import { type Executable, hashExecutables, mapChildProcesses } from './executables.ts'

/** One run of a validator's `start` script of `spec.program`. Times are Unix milliseconds. */
export interface ScriptRun {
  readonly name: string
  readonly validator: number
  readonly log: string
  readonly startedMs: number
  /** The size of the validator's log file when this run of its script started. */
  readonly fromByte: number
  /** The number of upgrades of the validator before this run. */
  readonly upgrades: number
  /**
   * The programs that the script was last seen to run; recorded only if the validator has an
   * upgrade.
   */
  executables: readonly Executable[]
  /**
   * Why the validator's script was asked to stop, and the size of its log then; null without such a
   * request.
   */
  stop: { readonly cause: 'kill' | 'upgrade' | 'shutdown'; readonly atByte: number } | null
  /**
   * The exit code or signal of a validator's script, and the size of its log then; null while it
   * runs.
   */
  exit: { readonly end: number | string; readonly atMs: number; readonly atByte: number } | null
}

type StopCause = NonNullable<ScriptRun['stop']>['cause']

/** The validator whose script it is, and the list that gets its runs. */
export interface ScriptOwner extends Pick<ScriptRun, 'name' | 'validator' | 'log'> {
  readonly runs: ScriptRun[]
  /** Whether the programs that it runs are recorded. */
  readonly isHashed: boolean
}

/** The means to run a validator's script, as `ScriptRunner` has them, and to follow it. */
export interface ScriptPorts {
  /** @param env the variables of its upgrades. */
  run(env: Program['env']): Promise<number | string>
  signal(name: NodeJS.Signals): unknown
  stop(name: 'SIGTERM' | 'SIGKILL'): Promise<boolean>
  /** Adds a line to the log, and returns the log's size. */
  mark(text: string): number
  listProcesses(children: ReturnType<typeof mapChildProcesses>): readonly number[]
  /** Says whether the script should run now, be paused, or be stopped for this cause. */
  want(): 'run' | 'pause' | 'kill' | 'shutdown'
  /** Is called when a run has begun or ended, and after an upgrade. */
  onChange?(): void
}

/** Runs one validator's script. A script that has exited by itself is not started again. */
export class ValidatorScript {
  /** The variables of its upgrades so far, and their number. */
  upgraded: { readonly env: NonNullable<Program['env']>; readonly count: number } = {
    env: {},
    count: 0,
  }
  readonly #owner: ScriptOwner
  readonly #ports: ScriptPorts
  /** The current run; null while the script is stopped on purpose. */
  #current: { readonly run: ScriptRun; readonly ended: Promise<number | string> } | null = null
  #queue: Promise<unknown> = Promise.resolve()

  constructor(owner: ScriptOwner, ports: ScriptPorts) {
    this.#owner = owner
    this.#ports = ports
  }

  /** Starts, stops, pauses or resumes the script, as is wanted now. */
  settle(): Promise<unknown> {
    return this.#enqueue(async () => {
      const wanted = this.#ports.want()
      if (wanted === 'kill' || wanted === 'shutdown') return this.#stop(wanted)
      if (this.#current === null) this.#run()
      await this.#ports.signal(wanted === 'pause' ? 'SIGSTOP' : 'SIGCONT')
    })
  }

  async upgrade(env: Program['env']): Promise<void> {
    await this.#enqueue(async () => {
      await this.#stop('upgrade')
      this.upgraded = { env: { ...this.upgraded.env, ...env }, count: this.upgraded.count + 1 }
      this.#ports.onChange?.()
    })
    await this.settle()
  }

  /** Stops the script until the next `settle` that wants it to run. */
  stop(cause: 'kill' | 'shutdown'): Promise<unknown> {
    return this.#enqueue(() => this.#stop(cause))
  }

  async noteExecutables(children = mapChildProcesses()): Promise<void> {
    const run = this.#current?.run
    if (run?.exit !== null || run.stop !== null || !this.#owner.isHashed) return
    const found = await hashExecutables(this.#ports.listProcesses(children))
    if (found.length > 0) run.executables = found
  }

  #enqueue(work: () => Promise<void>): Promise<unknown> {
    // An error means that the agent has ended, which its run records.
    return (this.#queue = this.#queue.then(work).catch(() => undefined))
  }

  async #stop(cause: StopCause): Promise<void> {
    if (this.#current === null) return
    const { run, ended } = this.#current
    if (cause !== 'kill' && run.executables.length === 0) await this.noteExecutables()
    const signal = cause === 'kill' ? 'SIGKILL' : 'SIGTERM'
    this.#current = null
    if (run.exit === null) run.stop = { cause, atByte: this.#ports.mark(`${signal} (${cause})`) }
    this.#ports.onChange?.()
    const wasForced = await this.#ports.stop(signal).catch(() => false)
    if (run.exit === null) this.#recordExit(run, wasForced ? 'SIGKILL' : await ended)
  }

  #run(): void {
    const { name, validator, log, runs } = this.#owner
    const run: ScriptRun = {
      name,
      validator,
      log,
      startedMs: Date.now(),
      fromByte: this.#ports.mark(`validator ${name} starts`),
      upgrades: this.upgraded.count,
      executables: [],
      stop: null,
      exit: null,
    }
    runs.push(run)
    this.#ports.onChange?.()
    const ended = this.#ports.run(this.upgraded.env).catch((error: Error) => error.message)
    this.#current = { run, ended }
    void ended.then((end) => run.stop ?? this.#recordExit(run, end))
  }

  #recordExit(run: ScriptRun, end: number | string): void {
    const how = typeof end === 'number' ? `exit code ${end}` : end
    run.exit = { end, atMs: Date.now(), atByte: this.#ports.mark(`ended with ${how}`) }
    this.#ports.onChange?.()
  }
}
