/** What a load's pod may ask of an agent, as `POST /v1/METHOD` with JSON in a tunnel. */
import { createServer, type Server } from 'node:http'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { errorMessage } from '../common/error-message.ts'
import { Tunnels } from './tunnels.ts'
import { runOneScript } from './one-script.ts'
import { buildScript, loadFunder, loadKey, readTextIfThere, resolveDataPaths } from './place.ts'
import type { AgentParts } from './agent-parts.ts'

const READ_BYTES_MAX = 4 * 2 ** 20
/** The time after which cut links are restored, in case the load's pod is gone. */
const CUT_MS_MAX = 60_000

/** Creates the methods of a validator's agent. */
export function createControlMethods(parts: AgentParts) {
  const { place, history, links, supervisor, bypasses, masks } = parts
  const { log } = supervisor
  let cutTimer: NodeJS.Timeout | undefined
  return {
    /**
     * Returns the script's runs on this disk, and the counts since the agent's start. Times are
     * Unix milliseconds by the agent's clock.
     */
    state: () => ({
      nowMs: Date.now(),
      startedMs: parts.startedMs,
      runs: history.runs,
      logBytes: log.bytes,
      heard: links.heard,
      idleRules: [...links.idleRules],
      bypasses: [...bypasses],
      /** The time for which the agent, and so the relay, was busy. */
      busyMs: performance.eventLoopUtilization().active,
      cpuMs: supervisor.usage.cpuMs,
    }),

    /** Stops the script, if it still runs, and starts it with further variables. */
    upgrade({ env }: { readonly env: Readonly<Record<string, string>> | undefined }) {
      masks.add([{ spec: { program: { env } } }])
      return supervisor.script.upgrade(env)
    },

    /** Cuts the validator's links for at most a minute, or restores them. */
    cut({ isCut }: { readonly isCut: boolean }): void {
      clearTimeout(cutTimer)
      links.cut(isCut)
      if (isCut) cutTimer = setTimeout(() => links.cut(false), CUT_MS_MAX).unref()
    },

    /** Asks the script to stop, and answers when it has. It starts again `forMs` later. */
    shutDown: ({ forMs }: { readonly forMs: number }) => supervisor.shutDown(forMs),

    /** Runs `spec.program.check` with the URLs of all validators. */
    check: () => runCheck(parts),

    /** Reads at most 4 MiB of the log, masked. `from` is later than asked if that was dropped. */
    readLog({ from: asked }: { readonly from: number }) {
      const from = Math.max(asked, log.read(asked, asked).from)
      const { bytes } = log.read(from, Math.min(log.bytes, from + READ_BYTES_MAX))
      // A part that ends within a line may end in half of a private text.
      const length = bytes.lastIndexOf('\n') + 1 || bytes.length
      return { from, base64: masks.maskBytes(bytes.subarray(0, length)).toBase64() }
    },

    /** Returns the funder's private key and the file of signed transactions, if there are any. */
    inputs: () => ({
      funder: loadFunder(place)?.secret,
      signed: readTextIfThere(join(resolveDataPaths(place).net, 'signed.ndjson')),
    }),
  }
}

/** The methods that an agent serves to a load's pod. */
export type ControlMethods = ReturnType<typeof createControlMethods>

async function runCheck({ place, agents, masks }: AgentParts) {
  const { check } = place.config.program
  if (check === undefined) throw new RangeError('its pod has no spec.program.check')
  const key = loadKey(place)
  const clients = agents.map((each) => new Tunnels(key, each.validator, each.findAddress))
  try {
    const ports = await Promise.all(clients.map((each) => each.forwardRpc(place.loopback)))
    const ENDPOINTS = ports.map((port) => `http://${place.loopback}:${port}`).join(' ')
    const log = join(resolveDataPaths(place).own, 'check.log')
    const ended = await runOneScript('check', buildScript(place, check, log, { ENDPOINTS }))
    return { ...ended, log: masks.maskText(ended.log) }
  } finally {
    for (const client of clients) client.close()
  }
}

/** Creates a server of these methods. It listens nowhere, and gets its connections from tunnels. */
export function createControlServer(methods: ControlMethods): Server {
  const routes = new Map(Object.entries(methods).map(([name, run]) => [`/v1/${name}`, run]))
  return createServer({ keepAliveTimeout: 60_000 }, (request, response) => {
    const run = routes.get(request.url ?? '')
    if (run === undefined) return void response.writeHead(404).end('it has no such method')
    json(request)
      .then((argument): unknown => run(argument as never))
      .then(
        (result) => response.end(JSON.stringify({ result })),
        (error: unknown) => response.writeHead(500).end(errorMessage(error)),
      )
  })
}
