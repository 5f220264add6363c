/**
 * The process that runs a program's setup, or one of its validators, for `host.ts`. In a
 * validator's namespaces it also opens the sockets whose bytes the host carries.
 */
import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import { serveIpcCalls, sendToParent } from './calls.ts'
import { reapOrphans } from './orphans.ts'
import { type Script, ScriptRunner } from './script-runner.ts'

/**
 * A message that the process running a validator's script sends unasked: a port that accepted a
 * connection, or the script's process group.
 */
export interface Notice {
  readonly accepted?: number
  readonly group?: number | null
}

const runner = new ScriptRunner(process.pid === 1)

const methods = {
  async listen(port: number): Promise<void> {
    const server = createServer({ pauseOnConnect: true }, (socket) =>
      sendToParent({ accepted: port }, socket),
    )
    await once(server.listen(port, '127.0.0.1'), 'listening')
  },

  /** Connects to a local port; null if nothing listens there. */
  dial(port: number): Promise<Socket | null> {
    const socket = connect(port, '127.0.0.1').pause()
    return new Promise((resolve) =>
      socket.on('connect', () => resolve(socket)).on('error', () => resolve(null)),
    )
  },

  run(script: Script): Promise<number | string> {
    const ended = runner.run(script)
    sendToParent({ group: runner.group })
    return ended
  },

  signal: (name: NodeJS.Signals): void => runner.signal(name),

  async stop(name: 'SIGTERM' | 'SIGKILL'): Promise<boolean> {
    const wasForced = await runner.stop(name)
    sendToParent({ group: null })
    return wasForced
  },
}

/**
 * The IPC methods of an agent, the process that runs one script of `spec.program` for the program
 * host.
 */
export type AgentMethods = typeof methods

reapOrphans()
serveIpcCalls(methods, () => process.exit())
process.on('exit', () => runner.signal('SIGKILL'))
