/** Networks of `spec.program` on this machine. `host.ts` explains how they run. */
import { resolveProgramPath } from '@shardnet/node/config'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { LocalError } from '../local/state/local-error.ts'
import { type Caller, createIpcCaller } from './calls.ts'
import type { HostMethods } from './host.ts'

export type { ScriptRun } from './validator-script.ts'
export { LOG_MARK } from './log-mark.ts'
export { findMissingNamespaceSupport } from './namespaces.ts'

/**
 * The report after a load on `spec.program`: the faults as they took place, and the CPU use of the
 * validators and of the process that relays their links.
 */
export type EndedLoad = Awaited<ReturnType<HostMethods['endLoad']>>

/**
 * A handle on the child process that runs the validators of one `spec.program`. That ends with this
 * process at the latest.
 */
export interface ProgramHost {
  /**
   * Calls a method of the process that runs the validators of `spec.program`.
   * @throws {LocalError} if the host has ended.
   */
  readonly call: Caller<HostMethods>
  /** Stops the program's host process and all its validators, and waits for that. */
  readonly stop: () => Promise<unknown>
}

/**
 * Starts the process that runs the validators of `spec.program`, in a process group of its own so
 * that Ctrl-C leaves them running.
 */
export function startProgramHost(): ProgramHost {
  const child = spawn(process.execPath, [resolveProgramPath('operator/src/program/host.ts')], {
    detached: true,
    stdio: ['pipe', 'ignore', 'inherit', 'ipc'],
  })
  const ended = once(child, 'exit')
  const call = createIpcCaller<HostMethods>(child, 'the process that held its validators')
  return {
    call: (method, ...argument) =>
      call(method, ...argument).catch((error: Error) => {
        throw new LocalError('launchFailed', `The program cannot go on: ${error.message}.`)
      }),
    stop: () => (child.stdin?.destroy(), ended),
  }
}
