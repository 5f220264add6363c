/**
 * The agent, which runs `spec.program` in a cluster as process 1 of the user's own image. It needs
 * no privilege. An init container of shardnet's image copies it into the pod (`install.ts`).
 *
 * In the hub's Job it runs the script `setup`, and prints the files sealed (`setup.ts`,
 * `archive.ts`). The hub keeps them where a genesis would be, and so they reach every cluster.
 *
 * In a validator's pod it unpacks them once (`disk.ts`), runs the script `start` (`supervisor.ts`)
 * and carries its connections to the other pods (`peer-links.ts`, `tunnel.ts`). To the operator it
 * is a validator: it serves the same admin API, probes, status and metrics (`run-agent.ts`,
 * `http-server.ts`), so faults, placement and rollouts know nothing of programs. A load's pod
 * reaches the program's RPC and the methods of `control.ts` through `agent-client.ts`.
 */
import { parseJson, parseWithSchema } from '@shardnet/node/config'
import { parsePodOrdinal } from '@shardnet/node/pod'
import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { pino } from 'pino'
import { AGENT_PATHS, AGENT_VARIABLE, AgentConfig } from '../api/agent-config.ts'
import { GRACEFUL_MARK, POD_IP_VARIABLE } from '../api/agent-config.ts'
import { errorMessage } from '../common/error-message.ts'
import { reapOrphans } from '../program/orphans.ts'
import { AgentError } from './agent-error.ts'
import { installAgent } from './install.ts'
import { checkImage } from './one-script.ts'
import { runAgent } from './run-agent.ts'
import { runSetup } from './setup.ts'

const TERMINATION_MESSAGE = '/dev/termination-log'

async function run(command: string | undefined): Promise<void> {
  if (command === 'install') return installAgent(AGENT_PATHS.runtime)
  const text = parseJson(AGENT_VARIABLE, process.env[AGENT_VARIABLE] ?? '')
  const place = { ...AGENT_PATHS, config: parseWithSchema(AGENT_VARIABLE, AgentConfig, text) }
  checkImage()
  reapOrphans()
  if (command === 'setup') {
    // The first process of a container gets no default handler.
    process.once('SIGTERM', () => process.exit(143))
    return runSetup(place, (line) => process.stdout.write(`${line}\n`))
  }
  const { promise: stopped, resolve } = Promise.withResolvers<'kill' | 'shutdown'>()
  rmSync(GRACEFUL_MARK, { force: true })
  process.on('SIGTERM', () => resolve(existsSync(GRACEFUL_MARK) ? 'shutdown' : 'kill'))
  const validator = parsePodOrdinal(hostname())
  const host = process.env[POD_IP_VARIABLE] ?? ''
  return runAgent(
    { ...place, validator, host, loopback: '127.0.0.1' },
    { stopped, print: (bytes) => process.stdout.write(bytes), logger: pino({ base: null }) },
  )
}

try {
  await run(process.argv[2])
} catch (error) {
  process.stderr.write(`${errorMessage(error)}\n`)
  if (existsSync(TERMINATION_MESSAGE)) writeFileSync(TERMINATION_MESSAGE, errorMessage(error))
  process.exitCode = error instanceof AgentError ? error.exitCode : 1
}
// Open tunnels would keep the process.
process.stdout.write('', () => process.exit())
