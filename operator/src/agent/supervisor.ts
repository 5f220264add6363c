/** Runs a validator's script in its pod as the faults and a load's upgrades require. */
import type { HoldStore } from '@shardnet/node/admin'
import { RotatingLog } from '@shardnet/node/rotating-log'
import { join } from 'node:path'
import { listDescendants, mapChildProcesses, readCpuMs } from '../program/executables.ts'
import { readResidentBytes } from '../program/executables.ts'
import { appendLogMark } from '../program/log-mark.ts'
import { ScriptRunner } from '../program/script-runner.ts'
import { type ScriptRun, ValidatorScript } from '../program/validator-script.ts'
import { type History, saveHistory } from './disk.ts'
import { OUTPUT_BYTES_MAX, type ScriptEnd } from './one-script.ts'
import { buildScript, resolveDataPaths, type ValidatorPlace } from './place.ts'

export class Supervisor {
  readonly log: RotatingLog
  readonly script: ValidatorScript
  /** The CPU time of the script's processes since the agent's start, and their memory now. */
  readonly usage = { cpuMs: 0, residentBytes: 0 }
  readonly #history: History
  readonly #holds: HoldStore
  readonly #earlierRuns: ReadonlySet<ScriptRun>
  #pausedUntilMs = 0
  #stoppedUntilMs = 0
  #ending: 'kill' | 'shutdown' | null = null
  #timer: NodeJS.Timeout | undefined
  #lastCpuMs = 0

  constructor(place: ValidatorPlace, history: History, holds: HoldStore) {
    const { validator, config } = place
    const paths = resolveDataPaths(place)
    const log = new RotatingLog(paths.log)
    const runner = new ScriptRunner(process.pid === 1)
    const name = String(validator)
    const own = { INDEX: name, DIR: join(paths.net, name) }
    for (const run of history.runs) run.exit ??= describeLostRun(run, log)
    this.log = log
    this.#history = history
    this.#holds = holds
    this.#earlierRuns = new Set(history.runs)
    this.script = new ValidatorScript(
      { name, validator, log: log.file, runs: history.runs, isHashed: true },
      {
        run: (env) =>
          runner.run(buildScript(place, config.program.script, log.file, { ...env, ...own })),
        signal: (signal) => runner.signal(signal),
        stop: (signal) => runner.stop(signal),
        mark: (text) => markLog(log, text),
        listProcesses: (children) => listDescendants(children, process.pid),
        want: () => this.wanted,
        onChange: () => {
          history.upgraded = this.script.upgraded
          saveHistory(place, history)
        },
      },
    )
    this.script.upgraded = history.upgraded
  }

  get wanted(): 'run' | 'pause' | 'kill' | 'shutdown' {
    if (this.#ending !== null) return this.#ending
    if (this.#holds.restMs > 0) return 'kill'
    if (Date.now() < this.#stoppedUntilMs) return 'shutdown'
    return Date.now() < this.#pausedUntilMs ? 'pause' : 'run'
  }

  /** The end of the script, if it has exited by itself in this pod and was not started again. */
  findCrash(): ScriptEnd | null {
    const run = this.#history.runs.at(-1)
    if (!run?.exit || run.stop !== null || this.#earlierRuns.has(run)) return null
    const { end, atByte } = run.exit
    const from = Math.max(run.fromByte, atByte - OUTPUT_BYTES_MAX)
    return { end, log: this.log.read(from, atByte).bytes.toString() }
  }

  /** Brings the script to its wanted state, now and whenever a hold, a pause or a stop ends. */
  settle(): Promise<unknown> {
    const untilMs = [this.#pausedUntilMs, this.#stoppedUntilMs]
    const restMs = [this.#holds.restMs, ...untilMs.map((ms) => ms - Date.now())]
    const nextMs = Math.min(...restMs.filter((ms) => ms > 0))
    clearTimeout(this.#timer)
    if (nextMs < Infinity) this.#timer = setTimeout(() => void this.settle(), nextMs).unref()
    return this.script.settle()
  }

  /** Kills the script if a hold was put, however short, and starts it when none is left. */
  async onHold(isPut: boolean): Promise<void> {
    if (isPut) await this.script.stop('kill')
    await this.settle()
  }

  pause(forMs: number): void {
    this.#pausedUntilMs = Math.max(this.#pausedUntilMs, Date.now() + forMs)
    void this.settle()
  }

  /** Asks the script to stop, and starts it again `forMs` after it has. */
  async shutDown(forMs: number): Promise<void> {
    this.#stoppedUntilMs = Infinity
    await this.script.settle()
    this.#stoppedUntilMs = Date.now() + forMs
    void this.settle()
  }

  /** Stops the script for good. */
  end(cause: 'kill' | 'shutdown'): Promise<unknown> {
    this.#ending = cause
    return this.settle()
  }

  /** Updates `usage`, and notes the programs that the script runs. */
  sample(): void {
    const children = mapChildProcesses()
    const pids = listDescendants(children, process.pid)
    const cpuMs = pids.reduce((sum, pid) => sum + readCpuMs(pid), 0)
    // The sum falls when processes end.
    this.usage.cpuMs += Math.max(0, cpuMs - this.#lastCpuMs)
    this.#lastCpuMs = cpuMs
    this.usage.residentBytes = pids.reduce((sum, pid) => sum + readResidentBytes(pid), 0)
    void this.script.noteExecutables(children)
  }
}

/** The end of a run that its agent did not see, as when the container ran out of memory. */
function describeLostRun({ stop }: ScriptRun, log: RotatingLog): ScriptRun['exit'] {
  const end = stop === null ? 'the end of its container' : 'SIGKILL'
  return { end, atMs: Date.now(), atByte: markLog(log, `ended with ${end}`) }
}

/** Adds a line of shardnet's own to a log, and returns the offset after it. */
function markLog(log: RotatingLog, text: string): number {
  appendLogMark(log.file, text)
  return log.bytes
}
