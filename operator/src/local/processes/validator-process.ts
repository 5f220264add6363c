import {
  START_GATE_VARIABLE,
  allocatorEnvironment,
  validatorNodeFlags,
  ValidatorReport,
} from '@shardnet/node/config'
import { type ChildProcess, spawn, type SpawnOptions } from 'node:child_process'
import { closeSync, openSync } from 'node:fs'
import { LocalError } from '../state/local-error.ts'
import {
  endProcesses,
  identityOf,
  type ProcessIdentity,
  signal,
} from '../state/process-identity.ts'

/** The time that a validator gets to shut down before it is killed. */
export const END_GRACE_MS = 10_000

/** What a runner tells of one validator. */
export interface RunListener {
  readonly onReport: (report: ValidatorReport) => void
  /** Called once when it exits. @param how a text such as an exit code or a signal. */
  readonly onEnd: (how: string) => void
}

/** One validator from a start to its end. It never outlives the supervisor. */
export interface ValidatorRun {
  /** Its process, which in dense mode it shares with other validators. */
  readonly identity: ProcessIdentity
  /** Lets it go on after it has reported `prepared`. */
  begin(): void
  kill(): void
  /** Suspends the validator. Returns false if it is not running. */
  pause(): boolean
  resume(): void
  /** Stops the validator, gracefully if possible, and resolves when it has exited. */
  stop(): Promise<void>
}

/** Runs the validators of one generation. */
export interface Runner {
  /** Prepares for validators that will be started soon. */
  warmUp(): void
  /**
   * Starts a validator. The folder of `logFile` must exist.
   * @throws {LocalError} when no process can be started.
   */
  start(files: { configFile: string; logFile: string }, listener: RunListener): ValidatorRun
  /** Stops the runner's shared process, if it has one and no validator runs in it. */
  release(): Promise<void>
}

/** Runs each validator as `main.ts run CONFIG`, which exits when its IPC channel closes. */
export function processRunner(program: string): Runner {
  return {
    warmUp: () => {},
    release: async () => {},
    start({ configFile, logFile }, listener) {
      const log = openSync(logFile, 'a')
      try {
        const started = startNode([...validatorNodeFlags, program, 'run', configFile], {
          env: { ...allocatorEnvironment, [START_GATE_VARIABLE]: '1', ...process.env },
          stdio: ['ignore', log, log, 'ipc'],
        })
        return runOf(started, listener)
      } finally {
        closeSync(log)
      }
    },
  }
}

function runOf({ child, identity }: StartedNode, listener: RunListener): ValidatorRun {
  child.on('message', (message) => {
    const parsed = ValidatorReport.safeParse(message)
    if (parsed.success) listener.onReport(parsed.data)
  })
  child.once('exit', (code, signalName) => listener.onEnd(exitText(code, signalName)))
  return {
    identity,
    // An error means that it has ended, which `exit` tells.
    begin: () => void child.send({ kind: 'begin' }, () => {}),
    kill: () => void signal(identity, 'SIGKILL'),
    pause: () => signal(identity, 'SIGSTOP'),
    resume: () => void signal(identity, 'SIGCONT'),
    stop: async () => {
      await endProcesses([identity], END_GRACE_MS)
    },
  }
}

/** A child process. */
export interface StartedNode {
  readonly child: ChildProcess
  readonly identity: ProcessIdentity
}

/** Starts the Node that runs us. @throws {LocalError} when it cannot be started at all. */
export function startNode(words: readonly string[], options: SpawnOptions): StartedNode {
  const child = spawn(process.execPath, words, options)
  const { pid } = child
  if (pid === undefined)
    throw new LocalError('launchFailed', `${process.execPath} cannot be started.`)
  // A child that already ended is a zombie until we hear of it, and has no identity any more.
  return { child, identity: identityOf(pid) ?? { pid, startTime: 'ended' } }
}

/** How a process ended, in words. */
export function exitText(code: number | null, signalName: NodeJS.Signals | null): string {
  return signalName === null ? `exit code ${code}` : `signal ${signalName}`
}
